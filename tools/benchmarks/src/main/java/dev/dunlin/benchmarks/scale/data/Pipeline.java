// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.data;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.benchmarks.server.ControlClient;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/// Sends batches to the servers of their slots, and checks each reply. A server works on one batch while the one before is checked.
///
/// Thread: one.
public final class Pipeline implements Closeable {
    private final Connections connections = new Connections();
    private final IntUnaryOperator portOfSlot;
    private final boolean evicts;
    private List<Request> unanswered = List.of();
    private long evictedKeys;

    /// @param evicts whether a string may be missing
    public Pipeline(IntUnaryOperator portOfSlot, boolean evicts) {
        this.portOfSlot = portOfSlot;
        this.evicts = evicts;
    }

    /// Sends a batch, and checks the replies to the one before.
    public void send(List<Request> batch) throws IOException {
        for (Request request : batch) {
            connections.to(port(request.slot())).send(request.words());
        }
        connections.flush();
        for (Request request : unanswered) {
            evictedKeys += request.check(connections.to(port(request.slot())).read(), evicts);
        }
        unanswered = batch;
    }

    /// Checks the remaining replies.
    public void finish() throws IOException {
        send(List.of());
    }

    int port(int slot) {
        return portOfSlot.applyAsInt(slot);
    }

    /// {@return how many strings were missing}
    public long evictedKeys() {
        return evictedKeys;
    }

    long countKeys() throws IOException {
        long keys = 0;
        for (int port : IntStream.range(0, Slot.COUNT).map(portOfSlot).distinct().toArray()) {
            try (var control = new ControlClient(port)) {
                keys += Long.parseLong(control.ask("DBSIZE"));
            }
        }
        return keys;
    }

    @Override
    public void close() throws IOException {
        connections.close();
    }
}
