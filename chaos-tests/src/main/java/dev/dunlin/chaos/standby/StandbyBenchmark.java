// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.cluster.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// One run of `chaos standby-lag`. It reports figures, and judges nothing.
///
/// Thread: the caller's.
public final class StandbyBenchmark {
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);
    private static final Duration WARM_UP = Duration.ofSeconds(15);
    private static final Duration PROBE_PERIOD = Duration.ofMillis(20);
    private static final int VALUE_BYTES = 1000;

    /// @param window the length of one measurement
    /// @param megabytes the smaller of the two data sets
    public record Plan(int rate, Duration window, int rounds, int megabytes) {}

    private final Regions regions;
    private final Cluster source;
    private final Plan plan;
    private final Consumer<String> out;
    private final List<ChaosNode> primaries;
    private final List<ChaosNode> replicas;

    public StandbyBenchmark(Regions regions, Plan plan, Consumer<String> out) {
        this.regions = regions;
        this.source = regions.east.cluster();
        this.plan = plan;
        this.out = out;
        primaries = source.nodes().subList(0, source.settings().primaries());
        replicas = source.nodes().subList(primaries.size(), source.nodes().size());
    }

    public void run() {
        try (var writes = new SteadyWrites(source, plan.rate());
                Tool follower = regions.follow(regions.west)) {
            awaitSync();
            measureLag(writes);
            measureCpu(writes, follower);
        }
        measureMemory(plan.megabytes());
        measureMemory(10 * plan.megabytes());
    }

    private void awaitSync() {
        require(
                Cluster.await(
                        WAIT_MAX, Duration.ofMillis(100), () -> Regions.isInSync(regions.west)),
                "the standby does not get in sync");
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new HarnessException(problem);
        }
    }

    // ---- Lag ----

    private void measureLag(SteadyWrites writes) {
        Path archive = regions.scratch("archive");
        try (Tool _ = regions.archive(List.of(), archive.toString(), "--base-hours", "1");
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Cluster.pass(WARM_UP.multipliedBy(2));
            long before = writes.written();
            Duration time = plan.window().multipliedBy(plan.rounds());
            long endNs = System.nanoTime() + time.toNanos();
            List<Long> archiveMs = new CopyOnWriteArrayList<>();
            Future<?> sampler = threads.submit(() -> sampleArchive(archive, endNs, archiveMs));
            List<Long> standbyMs = sampleStandby(endNs);
            Tasks.resultOf(sampler);
            out.accept("writes a second: " + (writes.written() - before) / time.toSeconds());
            out.accept("lag of the standby, ms: " + quantiles(standbyMs));
            out.accept("lag of the archive, ms: " + quantiles(archiveMs));
        }
    }

    /// Sets a key to a rising number at a fixed rate. {@return for each number, the time from its acknowledgement until the standby shows it}
    private List<Long> sampleStandby(long endNs) {
        List<Long> lagsMs = new ArrayList<>();
        List<Long> acknowledgedNs = new ArrayList<>();
        try (var writer = new SlotClient(source);
                var reader = new SlotClient(regions.west.cluster())) {
            while (System.nanoTime() - endNs < 0 || lagsMs.size() < acknowledgedNs.size()) {
                if (System.nanoTime() - endNs < 0
                        && (acknowledgedNs.isEmpty()
                                || System.nanoTime() - acknowledgedNs.getLast()
                                        >= PROBE_PERIOD.toNanos())) {
                    writer.require(
                            List.of("SET", "probe", Integer.toString(acknowledgedNs.size() + 1)));
                    acknowledgedNs.add(System.nanoTime());
                }
                int shown =
                        reader.require(List.of("GET", "probe")) instanceof Reply.Bulk(String text)
                                ? Integer.parseInt(text)
                                : 0;
                while (lagsMs.size() < shown) {
                    lagsMs.add((System.nanoTime() - acknowledgedNs.get(lagsMs.size())) / 1_000_000);
                }
                require(
                        System.nanoTime() - endNs < WAIT_MAX.toNanos(),
                        "the standby has stopped following");
                Cluster.pass(Duration.ofMillis(2));
            }
        }
        return lagsMs;
    }

    /// Every 50 ms: the age of the newest time that the files can restore.
    private static void sampleArchive(Path archive, long endNs, List<Long> agesMs) {
        Path read = archive;
        long untilMs = 0;
        while (System.nanoTime() - endNs < 0) {
            try (Stream<Path> files = Files.list(archive.resolve("log/00000000"))) {
                Path newest =
                        files.filter(file -> file.toString().endsWith(".gz"))
                                .max(Comparator.naturalOrder())
                                .orElseThrow();
                untilMs =
                        newest.equals(read)
                                ? untilMs
                                : LogObjects.untilMs(Files.readAllBytes(newest));
                read = newest;
            } catch (IOException e) {
                throw new HarnessException("cannot read the archive", e);
            }
            agesMs.add(System.currentTimeMillis() - untilMs);
            Cluster.pass(Duration.ofMillis(50));
        }
    }

    private static String quantiles(List<Long> samples) {
        List<Long> sorted = samples.stream().sorted().toList();
        return "median %d, p99 %d, most %d (%d samples)"
                .formatted(
                        sorted.get(sorted.size() / 2),
                        sorted.get(sorted.size() * 99 / 100),
                        sorted.getLast(),
                        sorted.size());
    }

    // ---- CPU time ----

    /// The feed stays on throughout, so the replicas get its marks too.
    private void measureCpu(SteadyWrites writes, Tool follower) {
        Map<String, List<Double>> micros = new LinkedHashMap<>();
        for (int round = 0; round < plan.rounds(); round++) {
            follower.signal("STOP");
            disconnectReaders();
            require(source.awaitConverged(WAIT_MAX).isEmpty(), "the replicas do not get in sync");
            sample("a replica", writes, micros);
            replicas.forEach(ChaosNode::pause);
            disconnectReaders();
            sample("neither", writes, micros);
            follower.signal("CONT");
            awaitSync();
            sample("a follower", writes, micros);
            replicas.forEach(ChaosNode::resume);
        }
        micros.forEach((name, samples) -> {
            Collections.sort(samples);
            out.accept(
                    String.format(
                            Locale.ROOT,
                            "CPU time of the primaries with %s, microseconds a write: %.1f (%.1f to %.1f)",
                            name,
                            samples.get(samples.size() / 2),
                            samples.getFirst(),
                            samples.getLast()));
        });
    }

    private void disconnectReaders() {
        for (ChaosNode primary : primaries) {
            try (NodeProbe probe = source.probe(primary)) {
                probe.invoke("CLIENT", "KILL", "TYPE", "replica");
            }
        }
    }

    private void sample(String name, SteadyWrites writes, Map<String, List<Double>> micros) {
        Cluster.pass(Duration.ofSeconds(1));
        long written = writes.written();
        long beforeNs = cpuNs();
        Cluster.pass(plan.window());
        micros.computeIfAbsent(name, _ -> new ArrayList<>())
                .add((cpuNs() - beforeNs) / 1e3 / (writes.written() - written));
    }

    private long cpuNs() {
        return primaries.stream().mapToLong(node -> node.processorTime().toNanos()).sum();
    }

    // ---- Memory ----

    /// The data is written while no follower runs, so the new one copies all of it.
    private void measureMemory(int megabytes) {
        int keys = megabytes * (1_000_000 / VALUE_BYTES) / primaries.size();
        var random = new SplittableRandom(megabytes);
        byte[] bytes = new byte[VALUE_BYTES * 3 / 4];
        for (int shard = 0; shard < primaries.size(); shard++) {
            try (NodeProbe probe = source.probe(primaries.get(shard), WAIT_MAX)) {
                probe.invoke(
                        "CONFIG", "SET", "change-feed-backlog-size", "0", "repl-spill-limit", "0");
                List<String> names = SteadyWrites.keysOf(source, shard, "large", keys);
                for (int first = 0; first < keys; first += 100) {
                    SteadyWrites.send(
                            probe,
                            names.subList(first, Math.min(keys, first + 100)).stream()
                                    .map(key -> {
                                        random.nextBytes(bytes);
                                        return List.of(
                                                "SET",
                                                key,
                                                Base64.getEncoder().encodeToString(bytes));
                                    })
                                    .toList());
                }
                probe.invoke("CONFIG", "SET", "repl-spill-limit", "4gb");
            }
        }
        long copies = regions.count("follow-west.log", "keys of the slots");
        long beganNs = System.nanoTime();
        try (Tool follower = regions.follow(regions.west)) {
            require(
                    Cluster.await(
                            WAIT_MAX,
                            Duration.ofMillis(100),
                            () ->
                                    regions.count("follow-west.log", "keys of the slots")
                                            >= copies + primaries.size()),
                    "the follower does not copy");
            out.accept(
                    "a follower that copies %d MB: %d s, peak resident memory %d MB"
                            .formatted(
                                    megabytes,
                                    Duration.ofNanos(System.nanoTime() - beganNs).toSeconds(),
                                    follower.peakResidentBytes() / 1_000_000));
        }
    }
}
