// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static dev.dunlin.node.resp.ReplyWriter.SHORT_BYTES_MAX;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// While queued commands make memory short, lets one long transaction at a time queue more. Otherwise parts of many could fill the
/// room, and none could end. The sockets of the others are not read meanwhile.
///
/// Thread: owned by the node's loop.
final class LongTransactions {
    /// The client of the leading transaction may itself wait for another one. So after this time, the next takes the lead.
    private static final long LEAD_MS_MAX = 5_000;

    private final ClientMemory memory;
    private final LongSupplier steadyMs;
    private final SequencedSet<ClientConnection> waiting = new LinkedHashSet<>();
    private @Nullable ClientConnection leading;
    private long leadingSinceMs;

    LongTransactions(ClientMemory memory, LongSupplier steadyMs) {
        this.memory = memory;
        this.steadyMs = steadyMs;
    }

    /// {@return whether the client must wait before it queues more}
    @SuppressWarnings("ReferenceEquality") // A connection is equal only to itself.
    boolean mustWait(ClientConnection connection) {
        if (!isLong(connection) || !takeTurns()) {
            return false;
        }
        if (waiting.isEmpty() && !isLong(leading)) {
            lead(connection);
        }
        return connection != leading;
    }

    void hold(ClientConnection connection) {
        waiting.add(connection);
        connection.client().block(() -> waiting.remove(connection));
    }

    int waitingCount() {
        return waiting.size();
    }

    void tick() {
        if (waiting.isEmpty()) {
            leading = isLong(leading) ? leading : null;
        } else if (!takeTurns()) {
            List.copyOf(waiting).forEach(this::resume);
        } else if (!isLong(leading) || steadyMs.getAsLong() - leadingSinceMs > LEAD_MS_MAX) {
            ClientConnection next = waiting.getFirst();
            lead(next);
            resume(next);
        }
    }

    private boolean takeTurns() {
        return memory.pressure(0, 0).transactionsTakeTurns(memory.queuedBytes());
    }

    private static boolean isLong(@Nullable ClientConnection connection) {
        return connection != null
                && connection.client().transaction().memoryBytes() > SHORT_BYTES_MAX;
    }

    private void lead(ClientConnection connection) {
        leading = connection;
        leadingSinceMs = steadyMs.getAsLong();
    }

    private void resume(ClientConnection connection) {
        // An earlier one's commands may have closed it.
        if (waiting.remove(connection)) {
            connection.client().unblock();
            connection.resume();
        }
    }
}
