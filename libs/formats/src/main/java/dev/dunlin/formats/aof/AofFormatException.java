// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.aof;

import java.io.IOException;

/// A file of commands contains something that is not a command, or does not match its checksums. That is damage, and not just the trace of an interrupted write.
public final class AofFormatException extends IOException {
    private static final long serialVersionUID = 1L;

    private final long offset;

    AofFormatException(long offset, String reason) {
        super(reason);
        this.offset = offset;
    }

    /// {@return the offset in the file at which the damage was found}
    public long offset() {
        return offset;
    }

    /// {@return what is wrong, in a few words}
    public String reason() {
        return String.valueOf(getMessage());
    }
}
