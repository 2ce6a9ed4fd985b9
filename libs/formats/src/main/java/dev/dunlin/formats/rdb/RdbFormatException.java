// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The bytes are not a valid RDB file or DUMP payload, exceed the limits, or hold data that Dunlin does not support.
///
/// Whatever the input is, reading throws only this, and the I/O errors of the source itself.
public final class RdbFormatException extends IOException {
    private final long offset;
    private final String reason;
    private final @Nullable String nextStep;

    RdbFormatException(long offset, String reason) {
        this(offset, reason, null);
    }

    RdbFormatException(long offset, String reason, @Nullable String nextStep) {
        super("at byte " + offset + ": " + reason + (nextStep == null ? "" : "; " + nextStep));
        this.nextStep = nextStep;
        this.offset = offset;
        this.reason = reason;
    }

    /// {@return how many bytes had been read from the source when the error was found}
    public long offset() {
        return offset;
    }

    /// {@return what is wrong, in a few words}
    public String reason() {
        return reason;
    }

    /// {@return what to do about input that is valid but cannot be loaded here; null when the input is damaged}
    public @Nullable String nextStep() {
        return nextStep;
    }
}
