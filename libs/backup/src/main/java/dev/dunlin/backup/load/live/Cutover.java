// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.live;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides when an import stops following its source.
///
/// Thread: any.
public final class Cutover {
    private final @Nullable Duration quiet;
    private volatile boolean inSync;
    private volatile boolean requested;

    /// @param quiet how long the source must go without a write for the import to end by itself;
    ///     null to wait for [#request]
    public Cutover(@Nullable Duration quiet) {
        this.quiet = quiet;
    }

    /// Asks the import to copy what has been written so far, and to end.
    ///
    /// @return false if it is too early for that, because the target has not caught up yet
    public boolean request() {
        requested = inSync;
        return requested;
    }

    void allow() {
        inSync = true;
    }

    boolean isDue(Duration sinceWrite) {
        return requested || (quiet != null && sinceWrite.compareTo(quiet) >= 0);
    }
}
