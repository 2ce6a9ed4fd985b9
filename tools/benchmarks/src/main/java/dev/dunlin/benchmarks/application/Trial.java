// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.application;

import static dev.dunlin.benchmarks.application.ApplicationBenchmark.INTERVAL_SECONDS;

import dev.dunlin.benchmarks.server.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/// Measures new nodes in one [Setup] without a pause, from when they are ready.
///
/// Thread: the caller's is the generator. For each server, one more samples the CPU time, and one changes the cluster.
///
/// @param interval the real length of [ApplicationBenchmark#INTERVAL_SECONDS]
/// @param windowEndsSeconds the last one ends the run
record Trial(Setup setup, int rate, Duration interval, List<Integer> windowEndsSeconds) {
    /// @param startSeconds time from the start of the nodes to the first request
    /// @param startCpuSeconds their CPU time until then
    /// @param residentBytes of an average node at the end
    /// @param betweenTurnsCpuSeconds CPU time while other servers had their turns, which is in no window
    /// @param intervals the whole run, in short windows
    record Result(
            String setup,
            String server,
            String version,
            String mix,
            double startSeconds,
            double startCpuSeconds,
            long residentBytes,
            double betweenTurnsCpuSeconds,
            List<Window> windows,
            List<Window> intervals) {}

    /// @param servers only one, unless the rate is 0
    List<Measured> measure(List<Deployment> servers) throws IOException, InterruptedException {
        int intervals = windowEndsSeconds.getLast() / INTERVAL_SECONDS;
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Deployment server : servers) {
                server.sampler.skip();
            }
            long startNanos = System.nanoTime();
            List<Future<List<CpuSampler.Used>>> cpu =
                    servers.stream()
                            .map(server ->
                                    threads.submit(
                                            () -> sample(server.sampler, startNanos, intervals)))
                            .toList();
            List<Measured> measured = new ArrayList<>();
            for (Deployment server : servers) {
                Future<?> changes =
                        threads.submit(() -> {
                            change(server.cluster, startNanos);
                            return null;
                        });
                List<Histogram> latencies =
                        server.generator().run(startNanos, rate, interval, intervals);
                changes.get();
                measured.add(
                        new Measured(
                                INTERVAL_SECONDS, latencies, cpu.get(measured.size()).get(), 0));
            }
            return measured;
        } catch (ExecutionException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            threads.shutdownNow();
            threads.close();
        }
    }

    private List<CpuSampler.Used> sample(CpuSampler sampler, long startNanos, int intervals)
            throws IOException, InterruptedException {
        List<CpuSampler.Used> used = new ArrayList<>();
        for (int i = 1; i <= intervals; i++) {
            sleepUntil(startNanos, i * INTERVAL_SECONDS);
            used.add(sampler.next());
        }
        return used;
    }

    private void change(Cluster cluster, long startNanos) throws IOException, InterruptedException {
        for (Setup.Change change : setup.changes()) {
            if (change.atSeconds() < windowEndsSeconds.getLast()) {
                sleepUntil(startNanos, change.atSeconds());
                change.action().run(cluster);
            }
        }
    }

    private void sleepUntil(long startNanos, int seconds) throws InterruptedException {
        long atNanos = startNanos + seconds * interval.toNanos() / INTERVAL_SECONDS;
        TimeUnit.NANOSECONDS.sleep(atNanos - System.nanoTime());
    }
}
