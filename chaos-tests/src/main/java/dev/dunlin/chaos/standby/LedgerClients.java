// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.History;
import dev.dunlin.chaos.history.Recorder;
import dev.dunlin.chaos.nemesis.NotHealedException;
import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Evidence;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunContext;
import dev.dunlin.chaos.run.Workload;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// A writer for each [SlotLedger] on the active cluster, and a reader on the standby.
/// A writer that is refused tries the other cluster.
///
/// Thread: the runner's. Each client has a thread of its own.
final class LedgerClients implements Workload {
    static final int LEDGERS = 24;

    /// Begins the keys that only give migrations and copies something to do. They never change.
    private static final String FILLER = "filler";

    private static final int FILLER_KEYS = 3000;

    /// Amounts of different steps differ in the digits above these.
    private static final int AMOUNT_RANDOM_MAX = 1000;

    private static final Duration SECOND = Duration.ofSeconds(1);

    /// An acknowledged step, with times of `System.nanoTime`.
    record Acknowledgement(
            int ledger, String region, String node, long step, long sentNs, long answeredNs) {}

    final List<SlotLedger> ledgers;
    final List<LedgerHistory> histories;
    final LongAdder reads = new LongAdder();

    private final Regions regions;
    private final Findings findings;
    private final Duration writePeriod;
    private final LongAdder incompleteReads = new LongAdder();
    private final AtomicLong amounts = new AtomicLong();

    /// By ledger, the Unix time at which its reader last saw it change.
    private final AtomicLongArray changedMs = new AtomicLongArray(LEDGERS);

    /// @param rate steps a second of all writers together
    /// @param spanSlots see [SlotLedger]
    LedgerClients(Regions regions, int rate, boolean spanSlots, Findings findings) {
        this.regions = regions;
        this.findings = findings;
        writePeriod = Duration.ofSeconds(LEDGERS).dividedBy(rate);
        boolean lossless = regions.east.cluster().settings().isLossless();
        ledgers =
                IntStream.range(0, LEDGERS)
                        .mapToObj(number -> new SlotLedger(number, spanSlots))
                        .toList();
        histories = ledgers.stream().map(_ -> new LedgerHistory(lossless)).toList();
    }

    @Override
    public String name() {
        return "ledgers";
    }

    @Override
    public void start(RunContext run) {
        Cluster east = regions.east.cluster();
        try (var client = new SlotClient(east)) {
            ledgers.forEach(ledger -> client.require(ledger.create()));
        }
        int shards = east.settings().primaries();
        for (int shard = 0; shard < shards; shard++) {
            ChaosNode primary = regions.east.ownerOf(east.firstSlot(shard));
            try (NodeProbe probe = east.probe(primary, Regions.RECOVERY_TIME_MAX)) {
                SteadyWrites.send(
                        probe,
                        SteadyWrites.keysOf(east, shard, FILLER, FILLER_KEYS / shards).stream()
                                .map(key -> List.of("HSET", key, "field", key.repeat(10)))
                                .toList());
            }
        }
        startWriters(run, _ -> {});
    }

    /// @param listener is called on the writers' threads
    void startWriters(RunContext run, Consumer<Acknowledgement> listener) {
        IntStream.range(0, LEDGERS)
                .forEach(number ->
                        run.traffic()
                                .start(
                                        "writer-" + number,
                                        stopped ->
                                                write(number, run.recorder(), listener, stopped)));
    }

    /// Reads the west, which must have had its first copy.
    void startReaders(RunContext run, Duration period) {
        IntStream.range(0, LEDGERS)
                .forEach(number -> {
                    changedMs.set(number, System.currentTimeMillis());
                    run.traffic()
                            .start("reader-" + number, stopped -> read(number, period, stopped));
                });
    }

    /// {@return the Unix time since which some ledger has not changed on the standby} Thread: any.
    long standbyProgressMs() {
        return IntStream.range(0, LEDGERS).mapToLong(changedMs::get).min().orElseThrow();
    }

    /// Stops all clients, when each writer has had one more step acknowledged. That shows what failovers have lost.
    void stop(RunContext run) {
        List<Long> before = histories.stream().map(LedgerHistory::acknowledgedCount).toList();
        if (!Cluster.await(
                Regions.RECOVERY_TIME_MAX,
                SECOND,
                () ->
                        IntStream.range(0, LEDGERS)
                                .allMatch(i ->
                                        histories.get(i).acknowledgedCount() > before.get(i)))) {
            throw new NotHealedException("no cluster accepts all writes");
        }
        run.traffic().stopAll();
    }

    private void write(
            int number,
            Recorder recorder,
            Consumer<Acknowledgement> listener,
            BooleanSupplier stopped) {
        Regions.Region region = regions.east;
        SlotLedger ledger = ledgers.get(number);
        // The run's history gets one step a second, for the timeline. All would not fit.
        long stepsPerSample = Math.ceilDiv(SECOND.toNanos(), writePeriod.toNanos());
        try (var east = new SlotClient(regions.east.cluster());
                var west = new SlotClient(regions.west.cluster())) {
            for (long turn = 0; !stopped.getAsBoolean(); turn++) {
                SlotClient client = region.equals(regions.east) ? east : west;
                long amount =
                        amounts.incrementAndGet() * AMOUNT_RANDOM_MAX
                                + ThreadLocalRandom.current().nextInt(AMOUNT_RANDOM_MAX);
                Event sample =
                        turn % stepsPerSample == 0
                                ? recorder.invoke(
                                        recorder.newProcess(),
                                        name(),
                                        "step",
                                        "ledger" + number,
                                        "",
                                        region.name())
                                : null;
                long sentMs = System.currentTimeMillis();
                long sentNs = System.nanoTime();
                Outcome outcome = client.invoke(ledger.step(amount));
                long step = outcome instanceof Outcome.Ok(Reply.Int(long value)) ? value : 0;
                if (step > 0) {
                    listener.accept(
                            new Acknowledgement(
                                    number,
                                    region.name(),
                                    client.node().name(),
                                    step,
                                    sentNs,
                                    System.nanoTime()));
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
                if (sample != null) {
                    complete(recorder, sample, outcome);
                }
                Duration left = writePeriod.minusNanos(System.nanoTime() - sentNs);
                Cluster.await(left, left.compareTo(SECOND) < 0 ? left : SECOND, stopped);
            }
        }
    }

    private static void complete(Recorder recorder, Event sample, Outcome outcome) {
        switch (outcome) {
            case Outcome.Ok(Reply reply) ->
                    recorder.complete(sample, Event.Kind.OK, reply.asText(), Event.NO_ENTRY, null);
            case Outcome.Fail(String reason) ->
                    recorder.complete(sample, Event.Kind.FAIL, null, Event.NO_ENTRY, reason);
            case Outcome.Info(String reason) ->
                    recorder.complete(sample, Event.Kind.INFO, null, Event.NO_ENTRY, reason);
        }
    }

    private void read(int number, Duration period, BooleanSupplier stopped) {
        long steps = 0;
        try (var client = new SlotClient(regions.west.cluster())) {
            while (!stopped.getAsBoolean()) {
                Outcome outcome = client.invoke(ledgers.get(number).read());
                if (outcome instanceof Outcome.Ok(Reply reply)) {
                    reads.increment();
                    long seen = check("the standby", number, reply).steps();
                    if (seen != steps) {
                        steps = seen;
                        changedMs.set(number, System.currentTimeMillis());
                    }
                } else if (outcome instanceof Outcome.Fail(String reason)
                        && reason.contains("standby cluster")) {
                    incompleteReads.increment();
                }
                Cluster.pass(period);
            }
        }
    }

    /// {@return the state of each ledger in a cluster, which is checked on the way}
    List<SlotLedger.State> readAll(String where, Cluster cluster) {
        try (var client = new SlotClient(cluster)) {
            return IntStream.range(0, LEDGERS)
                    .mapToObj(number ->
                            check(where, number, client.require(ledgers.get(number).read())))
                    .toList();
        }
    }

    private SlotLedger.State check(String where, int number, Reply reply) {
        var state = new SlotLedger.State(reply.asText());
        histories.get(number).saw(state);
        state.flaw()
                .ifPresent(flaw ->
                        findings.violated(
                                Promise.PREFIX,
                                "%s in %s: %s: %s"
                                        .formatted(
                                                ledgers.get(number), where, flaw, state.text())));
        return state;
    }

    /// Compares all keys of both clusters. The writers must have stopped.
    ///
    /// @param meanwhile see [Regions#awaitSync]
    void compare(Regions.Region standby, Runnable meanwhile) {
        // A lag below a second then includes the last write, and the counters with a TTL are gone.
        Cluster.pass(Duration.ofMillis(1500));
        Regions.awaitSync(standby, meanwhile);
        Contents expected = Contents.of(regions.otherThan(standby).cluster());
        expected.difference(Contents.of(standby.cluster()))
                .ifPresent(what -> findings.violated(Promise.EQUAL, what));
        var _ = readAll(standby.name(), standby.cluster());
        findings.checked(Promise.EQUAL, expected.digests().size() + " keys");
    }

    @Override
    public void readBack(RunContext run) {
        IntStream.range(0, LEDGERS)
                .forEach(number ->
                        histories
                                .get(number)
                                .foreignStep()
                                .ifPresent(step ->
                                        findings.violated(
                                                Promise.PREFIX,
                                                ledgers.get(number) + ": " + step)));
        findings.checked(
                Promise.PREFIX,
                "%d reads of complete slots; %d of incomplete ones were refused"
                        .formatted(reads.sum(), incompleteReads.sum()));
    }

    @Override
    public List<Claim> judge(Evidence evidence) {
        evidence.measures().put(Measure.OPERATIONS, (double) acknowledged(evidence.history()));
        return List.of();
    }

    @Override
    public long acknowledged(History history) {
        return histories.stream().mapToLong(LedgerHistory::acknowledgedCount).sum();
    }
}
