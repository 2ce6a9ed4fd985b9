// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.application;

import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.os.ProcessMemory;
import dev.dunlin.benchmarks.server.Cluster;
import dev.dunlin.benchmarks.server.ServerSpec;
import dev.dunlin.benchmarks.traffic.Mix;
import dev.dunlin.benchmarks.traffic.Target;
import dev.dunlin.benchmarks.traffic.TrafficGenerator;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/// One run: new nodes of one server in one [Setup], loaded as soon as they are ready.
///
/// Thread: the caller's is the generator. One more samples the CPU time, and one changes the cluster.
///
/// @param interval the real length of [ApplicationBenchmark#INTERVAL_SECONDS]
/// @param windowEndsSeconds the last one ends the run
record Trial(
        Setup setup,
        Pinning pinning,
        int rate,
        Duration interval,
        List<Integer> windowEndsSeconds) {
    /// @param startSeconds time from the start of the nodes to the first request
    /// @param startCpuSeconds their CPU time until then
    /// @param residentBytes of an average node at the end
    /// @param intervals the whole run, in short windows
    record Result(
            String setup,
            String server,
            String version,
            String mix,
            double startSeconds,
            double startCpuSeconds,
            long residentBytes,
            List<Window> windows,
            List<Window> intervals) {}

    Result run(ServerSpec spec, boolean dunlin, Mix mix) throws IOException, InterruptedException {
        // Garbage of earlier runs must not pause the generator.
        System.gc();
        try (var cluster = new Cluster(spec)) {
            var sampler = new CpuSampler(cluster);
            long beganNanos = System.nanoTime();
            Target target = deploy(cluster, dunlin);
            List<String> afterWrites =
                    setup == Setup.LOSSLESS && !dunlin
                            ? List.of("WAITAOF", "1", "1", "0")
                            : List.of();
            try (var generator = new TrafficGenerator(target, mix, afterWrites)) {
                generator.connect();
                double startCpuSeconds = sampler.next().nanos() / 1e9;
                double startSeconds = (System.nanoTime() - beganNanos) / 1e9;
                Measured measured = measure(cluster, generator, sampler);
                return new Result(
                        setup.toString(),
                        spec.name(),
                        cluster.version(),
                        mix.toString(),
                        startSeconds,
                        startCpuSeconds,
                        residentBytes(cluster),
                        measured.windows(windowEndsSeconds),
                        measured.intervals());
            }
        }
    }

    /// Starts the nodes as the Helm chart does.
    private Target deploy(Cluster cluster, boolean dunlin)
            throws IOException, InterruptedException {
        Map<String, String> directives =
                new HashMap<>(
                        Map.of(
                                "appendonly",
                                "yes",
                                "appendfsync",
                                setup == Setup.LOSSLESS ? "always" : "everysec",
                                "maxmemory",
                                "1gb",
                                "cluster-node-timeout",
                                "5000",
                                "cluster-allow-replica-migration",
                                "no"));
        if (dunlin) {
            directives.putAll(Map.of("io-transport", "epoll", "cluster-voters", "all"));
        }
        if (setup.shards == 1) {
            pinning.pinThisProcess();
        } else {
            pinning.shareBothCores();
        }
        if (setup == Setup.TLS) {
            cluster.useTls();
        }
        if (setup == Setup.COLD) {
            cluster.skipWarmUp();
        }
        cluster.form(
                setup.shards,
                setup == Setup.OWN_CORE ? pinning : Pinning.none(),
                setup == Setup.PROMOTION ? pinning : Pinning.none(),
                directives);
        if (setup == Setup.LOSSLESS && dunlin) {
            cluster.makeLossless();
        }
        return setup == Setup.TLS ? cluster.secureTarget() : cluster.plainTarget();
    }

    private record Measured(List<Histogram> latencies, List<CpuSampler.Used> cpu) {
        List<Window> windows(List<Integer> endsSeconds) {
            List<Window> windows = new ArrayList<>();
            int from = 0;
            for (int to : endsSeconds) {
                windows.add(Window.of(from, to, latencies, cpu));
                from = to;
            }
            return windows;
        }

        List<Window> intervals() {
            List<Integer> ends = new ArrayList<>();
            for (int i = 1; i <= cpu.size(); i++) {
                ends.add(i * ApplicationBenchmark.INTERVAL_SECONDS);
            }
            return windows(ends);
        }
    }

    private Measured measure(Cluster cluster, TrafficGenerator generator, CpuSampler sampler)
            throws IOException, InterruptedException {
        int intervals = windowEndsSeconds.getLast() / ApplicationBenchmark.INTERVAL_SECONDS;
        long startNanos = System.nanoTime();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            Future<List<CpuSampler.Used>> cpu =
                    threads.submit(() -> {
                        List<CpuSampler.Used> used = new ArrayList<>();
                        for (int i = 1; i <= intervals; i++) {
                            sleepUntil(startNanos, i * ApplicationBenchmark.INTERVAL_SECONDS);
                            used.add(sampler.next());
                        }
                        return used;
                    });
            Future<?> changes =
                    threads.submit(() -> {
                        for (Setup.Change change : setup.changes()) {
                            if (change.atSeconds() < windowEndsSeconds.getLast()) {
                                sleepUntil(startNanos, change.atSeconds());
                                change.action().run(cluster);
                            }
                        }
                        return null;
                    });
            List<Histogram> latencies = generator.run(startNanos, rate, interval, intervals);
            changes.get();
            return new Measured(latencies, cpu.get());
        } catch (ExecutionException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            threads.shutdownNow();
            threads.close();
        }
    }

    private void sleepUntil(long startNanos, int seconds) throws InterruptedException {
        long atNanos =
                startNanos + seconds * interval.toNanos() / ApplicationBenchmark.INTERVAL_SECONDS;
        TimeUnit.NANOSECONDS.sleep(atNanos - System.nanoTime());
    }

    private static long residentBytes(Cluster cluster) throws IOException {
        long sum = 0;
        for (long pid : cluster.pids()) {
            sum += ProcessMemory.residentBytes(pid);
        }
        return sum / cluster.pids().size();
    }
}
