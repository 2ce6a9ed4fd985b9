// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.HashSlot;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.cluster.Tool;
import dev.dunlin.chaos.run.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// One run of `chaos standby`: faults in both regions and on the link, then restores to random times, then switchovers.
///
/// Thread: the caller's, which waits for those of the clients and the faults.
public final class StandbyTrial implements AutoCloseable {
    private static final int LEDGERS = 24;

    /// Keys that only give migrations and copies something to do.
    private static final int FILLER_KEYS = 3000;

    private static final Duration SYNC_TIME_MAX = Duration.ofMinutes(3);
    private static final long PAUSE_MS_MAX = 2000;
    private static final double BASE_HOURS = 0.05;

    /// @param rate steps a second
    public record Plan(Duration faultTime, int restores, int switchovers, int rate, long seed) {}

    private final Regions regions;
    private final Plan plan;
    private final Findings findings;
    private final LedgerClients clients;
    private final SplittableRandom random;
    private final Map<String, Integer> faults = new ConcurrentSkipListMap<>();
    private final Path archive;
    private Tool follower;
    private Tool archiver;

    /// How many of the follower's questions were answered, and with which options.
    private long answered;

    private String[] answer = {};

    public StandbyTrial(Regions regions, Plan plan, Findings findings) {
        this.regions = regions;
        this.plan = plan;
        this.findings = findings;
        clients = new LedgerClients(regions, LEDGERS, findings);
        random = new SplittableRandom(plan.seed());
        archive = regions.scratch("archive");
        fill();
        follower = regions.follow(regions.west);
        archiver = regions.archive(archive, BASE_HOURS);
    }

    private void fill() {
        try (var client = new SlotClient(regions.east.cluster())) {
            clients.ledgers.forEach(ledger -> client.require(ledger.create()));
            IntStream.range(0, FILLER_KEYS)
                    .mapToObj(key -> "filler" + key)
                    .sorted(Comparator.comparingInt(HashSlot::of))
                    .forEach(key -> client.require(List.of("HSET", key, "field", key.repeat(10))));
        }
    }

    public void run() {
        awaitSync(regions.west);
        if (!Cluster.await(
                SYNC_TIME_MAX, () -> regions.count("archive.log", "made the base backup") > 0)) {
            findings.late("the archive gets no base backup");
        }
        if (plan.faultTime().isPositive() && isSound()) {
            long beganMs = System.currentTimeMillis();
            injectFaults();
            long endedMs = System.currentTimeMillis();
            compare(regions.east, regions.west);
            if (isSound()) {
                restore(beganMs, endedMs);
            }
        }
        archiver.close();
        if (plan.switchovers() > 0 && isSound()) {
            switchOver();
        }
        IntStream.range(0, LEDGERS)
                .forEach(number ->
                        clients.histories
                                .get(number)
                                .foreignStep()
                                .ifPresent(step ->
                                        findings.broken(
                                                clients.ledgers.get(number) + ": " + step)));
    }

    private boolean isSound() {
        return findings.verdict() == Verdict.PASS;
    }

    // ---- Faults ----

    private void injectFaults() {
        long endNs = System.nanoTime() + plan.faultTime().toNanos();
        BooleanSupplier goesOn = () -> System.nanoTime() - endNs < 0 && isSound();
        clients.startWriters(plan.rate(), regions.east);
        clients.startReaders(regions.west);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            SplittableRandom ofEast = random.split();
            SplittableRandom ofWest = random.split();
            List.of(
                            threads.submit(() -> breakRegion(regions.east, ofEast, goesOn)),
                            threads.submit(() -> breakRegion(regions.west, ofWest, goesOn)),
                            threads.submit(() -> breakFollowers(goesOn)))
                    .forEach(Findings::resultOf);
        }
        clients.stop();
        clients.acknowledgements.clear();
        findings.note("faults: " + faults);
        findings.note(
                "%d steps acknowledged; %d reads of complete slots checked, %d of incomplete ones refused; %d copies after the first"
                        .formatted(
                                clients.histories.stream()
                                        .mapToLong(LedgerHistory::acknowledgedCount)
                                        .sum(),
                                clients.reads.sum(),
                                clients.incompleteReads.sum(),
                                regions.count("follow-west.log", "keys of the slots")
                                        - regions.east.cluster().settings().primaries()));
        if (isSound() && (faults.isEmpty() || clients.reads.sum() == 0)) {
            findings.unproven("no fault has had an effect, or the standby has answered no read");
        }
    }

    private void breakRegion(Regions.Region region, SplittableRandom own, BooleanSupplier goesOn) {
        var nemesis = new RegionFaults(region.cluster(), own);
        while (goesOn.getAsBoolean()) {
            Cluster.pass(Duration.ofMillis(own.nextLong(1000, 8000)));
            nemesis.inject()
                    .ifPresent(name -> faults.merge(region.name() + " " + name, 1, Integer::sum));
            nemesis.awaitRecovery()
                    .ifPresent(problem ->
                            findings.late(region.name() + " does not recover: " + problem));
        }
    }

    private void breakFollowers(BooleanSupplier goesOn) {
        while (goesOn.getAsBoolean()) {
            Cluster.pass(Duration.ofMillis(random.nextLong(5000, 25_000)));
            answerFollower();
            Duration outage = Duration.ofMillis(random.nextLong(200, 12_000));
            String name =
                    switch (random.nextInt(4)) {
                        case 0 -> {
                            follower =
                                    restart(
                                            follower,
                                            "follower",
                                            outage,
                                            () -> regions.follow(regions.west, answer));
                            yield "kill-follower";
                        }
                        case 1 -> {
                            archiver =
                                    restart(
                                            archiver,
                                            "archiver",
                                            outage,
                                            () -> regions.archive(archive, BASE_HOURS));
                            yield "kill-archiver";
                        }
                        default -> {
                            regions.link.cut();
                            Cluster.pass(outage);
                            regions.link.heal(random.nextBoolean());
                            yield "cut-link";
                        }
                    };
            faults.merge(name, 1, Integer::sum);
        }
    }

    /// A shard whose nodes are all killed may lose writes that the standby has. No other fault may make the follower ask.
    private void answerFollower() {
        long asked = regions.count("follow-west.log", "--accept-source-until");
        if (asked > answered && faults.containsKey("east restart-shard")) {
            answered = asked;
            answer = new String[] {"--accept-source-until", Instant.now().toString()};
            follower =
                    restart(
                            follower,
                            "follower",
                            Duration.ZERO,
                            () -> regions.follow(regions.west, answer));
            faults.merge("accept-source", 1, Integer::sum);
        }
    }

    private Tool restart(Tool tool, String name, Duration outage, Supplier<Tool> start) {
        if (!tool.isAlive()) {
            findings.late("the " + name + " has ended by itself");
        }
        tool.close();
        Cluster.pass(outage.dividedBy(3));
        return start.get();
    }

    // ---- The end ----

    private void awaitSync(Regions.Region standby) {
        BooleanSupplier inSync =
                () -> {
                    answerFollower();
                    return Regions.isInSync(standby);
                };
        if (!Cluster.await(SYNC_TIME_MAX, Duration.ofMillis(100), inSync)) {
            findings.late(
                    standby.name()
                            + " does not get in sync; see follow-"
                            + standby.name()
                            + ".log");
        }
    }

    private void compare(Regions.Region active, Regions.Region standby) {
        // The standby's lag is below a second then, and the counters with a TTL have expired.
        Cluster.pass(Duration.ofMillis(1500));
        awaitSync(standby);
        if (!isSound()) {
            return;
        }
        Map<String, String> expected = contents(active.cluster());
        Map<String, String> found = contents(standby.cluster());
        Set<String> differing = new TreeSet<>(expected.keySet());
        differing.addAll(found.keySet());
        differing.removeIf(key -> Objects.equals(expected.get(key), found.get(key)));
        var _ = clients.readAll(standby.name(), standby.cluster());
        if (differing.isEmpty()) {
            findings.note("in the end, both clusters have the same " + expected.size() + " keys");
        } else {
            findings.broken(
                    "in the end "
                            + differing.size()
                            + " keys differ, such as "
                            + differing.iterator().next());
        }
    }

    /// {@return the digest of each key's value}
    private static Map<String, String> contents(Cluster cluster) {
        Map<String, String> digests = new HashMap<>();
        for (ChaosNode node : cluster.nodes()) {
            try (NodeProbe probe = cluster.probe(node, SYNC_TIME_MAX)) {
                NodeLine own =
                        probe.myself()
                                .orElseThrow(() -> new HarnessException(node + " does not answer"));
                if (own.leads()
                        && probe.invoke("KEYS", "*")
                                instanceof Outcome.Ok(Reply.Array(List<Reply> keys))) {
                    keys.stream()
                            .map(Reply::asText)
                            .filter(key -> own.owns(HashSlot.of(key)))
                            .forEach(key ->
                                    digests.put(
                                            key,
                                            probe.ask("DEBUG", "DIGEST-VALUE", key).orElse("?")));
                }
            }
        }
        return digests;
    }

    // ---- Restores ----

    private void restore(long beganMs, long endedMs) {
        if (plan.restores() == 0) {
            return;
        }
        List<long[]> intervals = new ArrayList<>();
        boolean caughtUp =
                Cluster.await(
                        SYNC_TIME_MAX,
                        Duration.ofSeconds(1),
                        () ->
                                intervals.addAll(restorable(intervals))
                                        && intervals.getLast()[1] >= endedMs);
        if (!caughtUp) {
            findings.late("the archive does not reach the end of the run; see archive.log");
            return;
        }
        long coveredMs =
                intervals.stream()
                        .mapToLong(each ->
                                Math.max(
                                        0, Math.min(endedMs, each[1]) - Math.max(beganMs, each[0])))
                        .sum();
        if (2 * coveredMs < endedMs - beganMs) {
            findings.late("less than half of the run is restorable; see archive.log");
            return;
        }
        Cluster target = regions.standalone();
        int refused = 0;
        for (int done = 0; done < plan.restores() && isSound(); ) {
            long timeMs = random.nextLong(beganMs, endedMs);
            boolean covered =
                    intervals.stream().anyMatch(each -> timeMs >= each[0] && timeMs <= each[1]);
            restoreTo(timeMs, covered, target);
            done += covered ? 1 : 0;
            refused += covered ? 0 : 1;
        }
        findings.note(
                String.format(
                        Locale.ROOT,
                        "%d restores to random times; %.1f%% of the run is restorable, in %d intervals; %d other times were refused",
                        plan.restores(),
                        100.0 * coveredMs / (endedMs - beganMs),
                        intervals.size(),
                        refused));
    }

    /// {@return the first and last time of each interval} It empties `earlier`.
    private List<long[]> restorable(List<long[]> earlier) {
        earlier.clear();
        return Pattern.compile("(?m)^(\\d{4}-\\S+Z) +(\\S+Z) ")
                .matcher(
                        regions.run(regions.east.cluster(), "backup", archive.toString(), "--list")
                                .output())
                .results()
                .map(row ->
                        new long[] {
                            Instant.parse(row.group(1)).toEpochMilli(),
                            Instant.parse(row.group(2)).toEpochMilli()
                        })
                .toList();
    }

    private void restoreTo(long timeMs, boolean covered, Cluster target) {
        String time = Instant.ofEpochMilli(timeMs).toString();
        Regions.Result result =
                regions.run(
                        target,
                        "restore",
                        archive.toString(),
                        "--to-time",
                        time,
                        "--flush",
                        "--yes");
        if (result.status() != (covered ? 0 : 4)) {
            findings.broken(
                    "the restore to "
                            + time
                            + " has ended with status "
                            + result.status()
                            + ": "
                            + result.output());
        } else if (covered) {
            List<SlotLedger.State> states = clients.readAll("the restore to " + time, target);
            for (int number = 0; number < LEDGERS; number++) {
                SlotLedger ledger = clients.ledgers.get(number);
                clients.histories
                        .get(number)
                        .flawAt(timeMs, states.get(number))
                        .ifPresent(flaw ->
                                findings.broken(
                                        ledger + " in the restore to " + time + ": " + flaw));
            }
        }
    }

    // ---- Switchovers ----

    private void switchOver() {
        Regions.Region active = regions.east;
        List<Long> pausesMs = new ArrayList<>();
        List<LedgerClients.Acknowledgement> all = new ArrayList<>();
        try (Tool _ = regions.follow(regions.east)) {
            clients.startWriters(plan.rate(), active);
            while (pausesMs.size() < plan.switchovers() && isSound()) {
                active = regions.otherThan(active);
                List<LedgerClients.Acknowledgement> during = switchTo(active, all);
                SwitchoverRules.overlap(during, active.name()).ifPresent(findings::broken);
                pausesMs.add(SwitchoverRules.pauseMs(during));
            }
            clients.stop();
            all.addAll(clients.acknowledgements);
            SwitchoverRules.loss(all).ifPresent(findings::broken);
            compare(active, regions.otherThan(active));
        }
        Collections.sort(pausesMs);
        findings.note(
                "%d switchovers, %d steps acknowledged; writes paused for %d ms (median), at most %d ms"
                        .formatted(
                                pausesMs.size(),
                                all.size(),
                                pausesMs.get(pausesMs.size() / 2),
                                pausesMs.getLast()));
        if (pausesMs.getLast() > PAUSE_MS_MAX) {
            findings.late("writes have paused for more than " + PAUSE_MS_MAX + " ms");
        }
    }

    /// {@return the acknowledgements from just before the switchover until each writer has used the new cluster}
    ///
    /// @param all gets all acknowledgements so far
    private List<LedgerClients.Acknowledgement> switchTo(
            Regions.Region promoted, List<LedgerClients.Acknowledgement> all) {
        awaitSync(promoted);
        int first = takeAcknowledgements(all).size();
        Regions.Result result = regions.switchover(promoted);
        if (result.status() != 0) {
            findings.late("a switchover has failed: " + result.output());
        } else if (!Cluster.await(
                SYNC_TIME_MAX,
                () ->
                        takeAcknowledgements(all).stream()
                                        .skip(first)
                                        .filter(each -> each.region().equals(promoted.name()))
                                        .map(LedgerClients.Acknowledgement::ledger)
                                        .distinct()
                                        .count()
                                == LEDGERS)) {
            findings.late(promoted.name() + " does not accept all writes");
        }
        return List.copyOf(all.subList(first, all.size()));
    }

    private List<LedgerClients.Acknowledgement> takeAcknowledgements(
            List<LedgerClients.Acknowledgement> all) {
        for (var each = clients.acknowledgements.poll();
                each != null;
                each = clients.acknowledgements.poll()) {
            all.add(each);
        }
        return all;
    }

    @Override
    public void close() {
        clients.close();
        follower.close();
        archiver.close();
    }
}
