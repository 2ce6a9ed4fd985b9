// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.services;

import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.function.Consumer;

/// Sends keys to another node, for MIGRATE.
///
/// While keys are being sent, no client may change them: commands that use them wait (`Guards.admit`). When the other node has
/// confirmed a key, it is deleted here, unless the client asked for a copy.
///
/// Thread: called on the node's loop.
public interface Migrator {
    /// The outcome of MIGRATE.
    sealed interface Answer {
        /// The other node has all keys.
        record Done() implements Answer {}

        /// The other node refused a key, or could not be reached. Keys that it has confirmed are deleted here nevertheless.
        record Failed(RespError error) implements Answer {}

        /// Writes the outcome as a reply.
        default void write(ReplyWriter reply) {
            switch (this) {
                case Done _ -> reply.ok();
                case Failed(RespError error) -> reply.error(error);
            }
        }
    }

    /// Starts the transfer. `onDone` is called in any case, with the outcome.
    void send(MigrateRequest request, Consumer<Answer> onDone);

    /// Tries held commands again in the next turn of the loop, because a RESTORE among them has more to do.
    void retryHeldSoon();

    /// {@return how many connections are kept open for the next MIGRATE}
    int idleConnections();

    /// {@return whether any key is being sent}
    boolean isSending();

    /// {@return whether this key is being sent} No client may use it until the other node has
    /// answered.
    boolean isSending(int database, byte[] key);
}
