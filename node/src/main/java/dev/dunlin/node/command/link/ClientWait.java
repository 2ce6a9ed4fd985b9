// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.link;

import dev.dunlin.node.resp.ReplyWriter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The wait of a client that is blocked in a command.
///
/// Thread: called on the node's loop.
public interface ClientWait {
    /// Forgets the client, because it has disconnected or something else has unblocked it.
    void cancel();

    /// {@return whether the wait must end when the node stops being a primary}
    default boolean endsWithRole() {
        return false;
    }

    /// {@return whether the wait ends by itself after some time}
    default boolean hasTimeout() {
        return false;
    }

    /// {@return whether the client's command will run again, because it has found nothing so far}
    default boolean runsAgain() {
        return false;
    }

    /// {@return the reply that the client gets after its timeout, or null when CLIENT UNBLOCK cannot end this wait}
    default @Nullable Consumer<ReplyWriter> timedOut() {
        return null;
    }
}
