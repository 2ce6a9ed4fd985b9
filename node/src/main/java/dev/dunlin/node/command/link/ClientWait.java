// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.link;

import dev.dunlin.node.resp.ReplyWriter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Why none of a client's further commands may run.
///
/// Thread: called on the node's loop.
public interface ClientWait {
    /// The wait of a command that has nothing to cancel when its client disconnects.
    ClientWait UNTIL_ANSWERED = of(Kind.COMMAND, () -> {});

    /// The same for the other node of a slot migration, whose end must be noticed at once.
    ClientWait OF_MIGRATION = of(Kind.COMMAND, true, () -> {});

    enum Kind {
        /// Its command has begun, and gets its reply through [ClientLink#endWait].
        COMMAND,
        /// That reply exists, and is queued after the running batch.
        ANSWERED,
        /// Its next command has not begun or goes on later, for example because of a pause, a migration or the lease.
        HELD,
        /// Its next command has not begun, because it waits for memory.
        MEMORY;

        /// {@return whether a client that has this wait may get the next one} A command that has not begun cannot
        /// block, and a client that waits has no next command yet.
        public boolean mayBecome(Kind next) {
            return next == ANSWERED || (next == COMMAND && (this == COMMAND || this == ANSWERED));
        }
    }

    static ClientWait of(Kind kind, Runnable onCancel) {
        return of(kind, false, onCancel);
    }

    static ClientWait of(Kind kind, boolean endsWithInput, Runnable onCancel) {
        return new ClientWait() {
            @Override
            public boolean endsWithInput() {
                return endsWithInput;
            }

            @Override
            public Kind kind() {
                return kind;
            }

            @Override
            public void cancel() {
                onCancel.run();
            }
        };
    }

    Kind kind();

    /// Forgets the client, because it has disconnected or something else has unblocked it.
    void cancel();

    /// {@return whether the command is dropped when its client closes its sending side} That holds if it waits for other clients or
    /// nodes: its client has probably given up, and a late pop would lose a job. A wait for the node's own work goes on.
    default boolean endsWithInput() {
        return false;
    }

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
