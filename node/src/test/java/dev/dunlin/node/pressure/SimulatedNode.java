// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summarizingLong;
import static org.assertj.core.api.Assertions.fail;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/// Runs simulated clients against the real [MemoryQueue] in virtual time, as `BackPressure` and `ClientMemory` do.
final class SimulatedNode implements Meter {
    static final int STEP_MS = 10;
    private static final int TICK_MS = 100;

    /// A node serves its queue about once in a millisecond.
    private static final int SERVES_PER_STEP = 10;

    /// Ways in which a node could bypass the queue. The checks must notice each.
    enum Bug {
        NONE,
        SCRIPTS_DO_NOT_ASK,
        UPLOADS_ASK_LATE,
        TRANSACTIONS_DO_NOT_ASK,
        MEDIUM_REPLIES_ALWAYS_OVERTAKE
    }

    final Bug bug;
    final MemoryQueue queue = new MemoryQueue(this, this::serveSoon);
    final List<SimulatedClient> clients = new ArrayList<>();

    /// What clients may take beyond their room, as a node with a memory limit allows it.
    private final long excessBytes;

    /// What the process really has free beyond that.
    long slackBytes;

    /// The node counts all traffic as growth until it measures, so it believes that clients take so much more than they do.
    private long errorBytes;

    long roomBytes;
    long borrowedBytes;
    long takenBytes;
    private long nowMs;
    private boolean scheduled;

    SimulatedNode(long roomBytes, Bug bug) {
        this.roomBytes = roomBytes;
        this.excessBytes = roomBytes / 12;
        this.bug = bug;
    }

    private void serveSoon() {
        scheduled = true;
    }

    @Override
    public PressureRules rules(long unqueuedBytes, long moreBytes) {
        long room = roomBytes - borrowedBytes;
        return new PressureRules(room, roomBytes, excessBytes, slackBytes, takenBytes + errorBytes);
    }

    @Override
    public long unaskedBytes() {
        return PressureRules.unaskedBytes(roomBytes - borrowedBytes, clients.size());
    }

    @Override
    public Collection<QueuePlace> places() {
        return clients.stream().map(client -> client.place).toList();
    }

    @Override
    public long nowMs() {
        return nowMs;
    }

    void step(Random random) {
        nowMs += STEP_MS;
        List<SimulatedClient> order = new ArrayList<>(clients);
        Collections.shuffle(order, random);
        errorBytes = random.nextBoolean() ? 0 : random.nextLong((roomBytes - borrowedBytes) / 32);
        order.forEach(SimulatedClient::step);
        errorBytes = 0;
        for (int i = 0; i < SERVES_PER_STEP && scheduled; i++) {
            scheduled = false;
            var _ = serve();
        }
        if (takenBytes > rules(0, 0).limitBytes()) {
            DisconnectRules.forLimit(this, _ -> false).forEach(this::disconnect);
        }
        if (takenBytes > rules(0, 0).hardLimitBytes()) {
            fail("memory is unbounded " + this);
        }
        if (nowMs % TICK_MS == 0) {
            queue.forgetOld();
            queue.withBacklog().forEach(holder -> ((SimulatedClient) holder).limitReading());
            DisconnectRules.forBlocked(serve(), this).forEach(this::disconnect);
        }
    }

    /// {@return what each group of clients holds and waits for}
    @Override
    public String toString() {
        Map<String, LongSummaryStatistics> groups =
                clients.stream()
                        .filter(client -> client.bufferBytes() > 0)
                        .collect(
                                groupingBy(
                                        SimulatedClient::state,
                                        TreeMap::new,
                                        summarizingLong(SimulatedClient::bufferBytes)));
        var text = new StringBuilder("at " + nowMs + " ms, " + rules(0, 0));
        groups.forEach((state, bytes) ->
                text.append(
                        "%n  %d %s hold %d, at most %d"
                                .formatted(
                                        bytes.getCount(), state, bytes.getSum(), bytes.getMax())));
        return text.toString();
    }

    private Blocked serve() {
        Round round = queue.serve();
        for (Holder holder = round.next(); holder != null; holder = round.next()) {
            ((SimulatedClient) holder).resume();
        }
        return round.blocked();
    }

    private void disconnect(DisconnectRules.Choice choice) {
        ((SimulatedClient) choice.holder()).disconnected(choice.reason().name());
    }
}
