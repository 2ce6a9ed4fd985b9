// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/// A writer for each [SlotLedger] on the active cluster, and a reader on the standby. A writer that is refused tries the other cluster.
///
/// Thread: one owner. Each client has a thread of its own.
final class LedgerClients implements AutoCloseable {
    private static final Duration READ_PERIOD = Duration.ofMillis(40);

    /// Amounts of different steps differ in the digits above these.
    private static final int AMOUNT_RANDOM_MAX = 1000;

    /// An acknowledged step, with times of `System.nanoTime`.
    record Acknowledgement(int ledger, String region, long step, long sentNs, long answeredNs) {}

    final List<SlotLedger> ledgers;
    final List<LedgerHistory> histories;
    final Queue<Acknowledgement> acknowledgements = new ConcurrentLinkedQueue<>();
    final LongAdder reads = new LongAdder();
    final LongAdder incompleteReads = new LongAdder();

    private final Regions regions;
    private final Findings findings;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> running = new ArrayList<>();
    private final AtomicLong amounts = new AtomicLong();
    private volatile boolean stopping;

    LedgerClients(Regions regions, int count, Findings findings) {
        this.regions = regions;
        this.findings = findings;
        ClusterSettings settings = regions.east.cluster().settings();
        ledgers =
                IntStream.range(0, count)
                        .mapToObj(number -> new SlotLedger(number, settings.isOneShard()))
                        .toList();
        histories = ledgers.stream().map(_ -> new LedgerHistory(settings.isLossless())).toList();
    }

    /// @param rate steps a second of all writers together
    /// @param active the region that the writers try first
    void startWriters(int rate, Regions.Region active) {
        stopping = false;
        Duration period = Duration.ofSeconds(ledgers.size()).dividedBy(rate);
        IntStream.range(0, ledgers.size())
                .forEach(
                        number -> running.add(threads.submit(() -> write(number, period, active))));
    }

    void startReaders(Regions.Region standby) {
        IntStream.range(0, ledgers.size())
                .forEach(number -> running.add(threads.submit(() -> read(number, standby))));
    }

    private void write(int number, Duration period, Regions.Region first) {
        Regions.Region region = first;
        try (var east = new SlotClient(regions.east.cluster());
                var west = new SlotClient(regions.west.cluster())) {
            while (!stopping) {
                long amount =
                        amounts.incrementAndGet() * AMOUNT_RANDOM_MAX
                                + ThreadLocalRandom.current().nextInt(AMOUNT_RANDOM_MAX);
                long sentMs = System.currentTimeMillis();
                long sentNs = System.nanoTime();
                Outcome outcome =
                        (region.equals(regions.east) ? east : west)
                                .invoke(ledgers.get(number).step(amount));
                long step = outcome instanceof Outcome.Ok(Reply.Int(long value)) ? value : 0;
                if (step > 0) {
                    acknowledgements.add(
                            new Acknowledgement(
                                    number, region.name(), step, sentNs, System.nanoTime()));
                }
                if (outcome instanceof Outcome.Fail(String reason)) {
                    region =
                            reason.contains("standby cluster") ? regions.otherThan(region) : region;
                } else {
                    histories
                            .get(number)
                            .add(
                                    new LedgerHistory.Step(
                                            amount, step, sentMs, System.currentTimeMillis()));
                }
                Cluster.pass(period.minusNanos(System.nanoTime() - sentNs));
            }
        }
    }

    private void read(int number, Regions.Region standby) {
        try (var client = new SlotClient(standby.cluster())) {
            while (!stopping) {
                Outcome outcome = client.invoke(ledgers.get(number).read());
                if (outcome instanceof Outcome.Ok(Reply reply)) {
                    reads.increment();
                    check("the standby", number, new SlotLedger.State(reply.asText()));
                } else if (outcome instanceof Outcome.Fail(String reason)
                        && reason.contains("standby cluster")) {
                    incompleteReads.increment();
                }
                Cluster.pass(READ_PERIOD);
            }
        }
    }

    /// {@return the state of each ledger in a cluster, which is checked on the way}
    List<SlotLedger.State> readAll(String where, Cluster cluster) {
        try (var client = new SlotClient(cluster)) {
            return IntStream.range(0, ledgers.size())
                    .mapToObj(number ->
                            check(
                                    where,
                                    number,
                                    new SlotLedger.State(
                                            client.require(ledgers.get(number).read()).asText())))
                    .toList();
        }
    }

    private SlotLedger.State check(String where, int number, SlotLedger.State state) {
        histories.get(number).saw(state);
        state.flaw()
                .ifPresent(flaw ->
                        findings.broken(
                                ledgers.get(number)
                                        + " in "
                                        + where
                                        + " is no prefix of its history: "
                                        + flaw
                                        + ": "
                                        + state.text()));
        return state;
    }

    /// Waits for the end of all clients.
    void stop() {
        stopping = true;
        for (Future<?> client : running) {
            Findings.resultOf(client);
        }
        running.clear();
    }

    @Override
    public void close() {
        stopping = true;
        threads.close();
    }
}
