// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.loop.TurnLoop;
import dev.dunlin.node.pressure.Blocked;
import dev.dunlin.node.pressure.DisconnectRules;
import dev.dunlin.node.pressure.Holder;
import dev.dunlin.node.pressure.MemoryQueue;
import dev.dunlin.node.pressure.QueuePlace;
import dev.dunlin.node.pressure.Round;
import java.util.concurrent.TimeUnit;

/// Serves the [MemoryQueue] soon after memory has become free, and at each tick.
///
/// Thread: owned by the node's loop.
public final class BackPressure {
    /// Serving measures all clients, which takes about a tenth of this for each.
    private static final long DELAY_NS_PER_CLIENT = 2_000;

    private final TurnLoop loop;
    private final ClientRegistry registry;
    private final ClientMemory memory;
    private final KeyspaceStats stats;
    private final ReadyClients ready;
    private final MemoryQueue queue;
    private boolean scheduled;

    BackPressure(
            TurnLoop loop,
            ClientRegistry registry,
            ClientMemory memory,
            KeyspaceStats stats,
            ReadyClients ready) {
        this.ready = ready;
        this.loop = loop;
        this.registry = registry;
        this.memory = memory;
        this.stats = stats;
        this.queue = new MemoryQueue(memory, this::serveSoon);
    }

    QueuePlace join(Holder holder) {
        return queue.join(holder);
    }

    MemoryQueue queue() {
        return queue;
    }

    /// {@return how much the replies of a batch may take before its commands have to ask} Cheap enough for each batch.
    long unaskedReplyBytes() {
        return queue.isEmpty() ? memory.plentyBytes() : -1;
    }

    /// {@return how much to read from a socket at once} What is read must be kept, even if its client has to wait for memory, for
    /// a slow script or for a pause. So a whole request is read without asking only while memory is plentiful.
    public int readBytesMax() {
        return unaskedReplyBytes() >= 0 && !ready.isSuspended()
                ? Integer.MAX_VALUE
                : (int) memory.unaskedBytes();
    }

    private void serveSoon() {
        if (!scheduled && !loop.isEnding()) {
            scheduled = true;
            loop.timer(
                    DELAY_NS_PER_CLIENT * registry.count(),
                    TimeUnit.NANOSECONDS,
                    () -> {
                        scheduled = false;
                        var _ = serve();
                    });
        }
    }

    private Blocked serve() {
        if (!queue.isEmpty()) {
            // During the round, a newcomer would not see all that it has to wait behind.
            ready.run();
            memory.measure();
        }
        Round round = queue.serve();
        for (Holder holder = round.next(); holder != null; holder = round.next()) {
            ConnectionRoom.of(holder).resume();
            ready.run();
        }
        stats.clientsWaitingForMemory = queue.size();
        return round.blocked();
    }

    /// See [MemoryQueue#takeLongestWait].
    public MemoryQueue.Waited takeLongestWait() {
        return queue.takeLongestWait();
    }

    public void tick() {
        queue.forgetOld();
        queue.withBacklog().forEach(holder -> ConnectionRoom.of(holder).limitReading());
        Blocked blocked = serve();
        DisconnectRules.forBlocked(blocked, memory).forEach(memory::disconnect);
        if (blocked.isStalled()) {
            memory.returnFreed();
            serveSoon();
        }
    }
}
