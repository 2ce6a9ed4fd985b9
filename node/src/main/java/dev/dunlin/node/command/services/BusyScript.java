// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.services;

import dev.dunlin.node.resp.RespError;
import org.jspecify.annotations.Nullable;

/// Whether a script has run for longer than `busy-reply-threshold`. Until it ends, other clients get an error for most commands.
///
/// Thread: owned by the node's loop.
public final class BusyScript {
    private @Nullable RespError error;
    private boolean hasWritten;

    public BusyScript() {}

    /// Notes that the running script is over the threshold.
    ///
    /// @param errorForOthers the reply to other clients
    public void running(RespError errorForOthers, boolean scriptHasWritten) {
        error = errorForOthers;
        hasWritten = scriptHasWritten;
    }

    public void ended() {
        error = null;
        hasWritten = false;
    }

    public boolean isRunning() {
        return error != null;
    }

    /// {@return the reply to other clients; null if no script is over the threshold}
    public @Nullable RespError error() {
        return error;
    }

    /// {@return whether the script has made some of its writes, so that the data set must not be saved}
    public boolean hasWritten() {
        return hasWritten;
    }
}
