// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static dev.dunlin.node.resp.ReplyWriter.SHORT_BYTES_MAX;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// While queued commands take much memory, lets one long transaction at a time queue more. Otherwise parts of many could fill the
/// room, and none could end. The sockets of the others are not read meanwhile.
///
/// Thread: owned by the node's loop.
final class LongTransactions {
    /// The client of the leading transaction may itself wait for another one. So after this time without progress, the next takes the lead.
    private static final long IDLE_MS_MAX = 5_000;

    private final ClientMemory memory;
    private final LongSupplier steadyMs;
    private final SequencedSet<ClientConnection> waiting = new LinkedHashSet<>();
    private @Nullable ClientConnection leading;

    /// What the leading transaction took when it last made progress.
    private long leadingBytes;

    private long progressMs;

    LongTransactions(ClientMemory memory, LongSupplier steadyMs) {
        this.memory = memory;
        this.steadyMs = steadyMs;
    }

    /// {@return whether the client must wait before it queues more}
    @SuppressWarnings("ReferenceEquality") // A connection is equal only to itself.
    boolean mustWait(ClientConnection connection) {
        if (!isLong(connection)) {
            return false;
        }
        // This measures again if the clients may have grown much.
        var _ = memory.pressure(0, 0);
        if (!memory.hasQueuedMuch()) {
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
        if (!leadsOn()) {
            leading = null;
        }
        if (waiting.isEmpty()) {
            return;
        }
        if (!memory.hasQueuedMuch()) {
            List.copyOf(waiting).forEach(this::resume);
        } else if (leading == null) {
            ClientConnection next = waiting.getFirst();
            lead(next);
            resume(next);
        }
    }

    /// {@return false if the leading transaction has ended, or its client has stopped sending}
    private boolean leadsOn() {
        ClientConnection connection = leading;
        if (connection == null || queuedBytes(connection) < leadingBytes) {
            return false;
        }
        boolean waitsForNode = connection.client().blocked() != null || !connection.isReading();
        if (waitsForNode || queuedBytes(connection) > leadingBytes + SHORT_BYTES_MAX) {
            lead(connection);
        }
        return steadyMs.getAsLong() - progressMs <= IDLE_MS_MAX;
    }

    private static long queuedBytes(ClientConnection connection) {
        return connection.client().transaction().memoryBytes();
    }

    private static boolean isLong(@Nullable ClientConnection connection) {
        return connection != null && queuedBytes(connection) > SHORT_BYTES_MAX;
    }

    private void lead(ClientConnection connection) {
        leading = connection;
        leadingBytes = queuedBytes(connection);
        progressMs = steadyMs.getAsLong();
    }

    private void resume(ClientConnection connection) {
        // An earlier one's commands may have closed it.
        if (waiting.remove(connection)) {
            connection.client().unblock();
            connection.resume();
        }
    }
}
