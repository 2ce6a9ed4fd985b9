// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.HashSlot;
import dev.dunlin.chaos.cluster.NodeProbe;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Sends SETs of 100 bytes at a fixed rate to the primaries that a cluster was formed with, a few in each millisecond.
///
/// Thread: one owner. Each primary has a thread of its own.
final class SteadyWrites implements AutoCloseable {
    private static final int KEYS = 10_000;
    private static final String VALUE = "v".repeat(100);

    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());
    private final List<Future<?>> running;
    private final LongAdder written = new LongAdder();
    private volatile boolean stopping;

    SteadyWrites(Cluster cluster, int rate) {
        int shards = cluster.settings().primaries();
        running =
                IntStream.range(0, shards)
                        .<Future<?>>mapToObj(shard ->
                                threads.submit(() -> write(cluster, shard, (double) rate / shards)))
                        .toList();
    }

    long written() {
        return written.sum();
    }

    private void write(Cluster cluster, int shard, double rate) {
        List<String> keys = keysOf(cluster, shard, "steady", KEYS);
        long beganNs = System.nanoTime();
        try (NodeProbe probe = cluster.probe(cluster.nodes().get(shard), Duration.ofSeconds(30))) {
            for (long sent = 0; !stopping; LockSupport.parkNanos(1_000_000)) {
                long due = (long) ((System.nanoTime() - beganNs) / 1e9 * rate);
                send(
                        probe,
                        LongStream.range(sent, due)
                                .mapToObj(number ->
                                        List.of("SET", keys.get((int) (number % KEYS)), VALUE))
                                .toList());
                written.add(due - sent);
                sent = due;
            }
        }
    }

    static List<String> keysOf(Cluster cluster, int shard, String prefix, int count) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> prefix + number)
                .filter(key ->
                        HashSlot.of(key) >= cluster.firstSlot(shard)
                                && HashSlot.of(key) <= cluster.lastSlot(shard))
                .limit(count)
                .toList();
    }

    static void send(NodeProbe probe, List<List<String>> commands) {
        probe.invokeAll(commands).stream()
                .filter(outcome -> !outcome.isOk())
                .findAny()
                .ifPresent(outcome -> {
                    throw new HarnessException("a write has failed: " + outcome);
                });
    }

    @Override
    public void close() {
        stopping = true;
        threads.close();
        running.forEach(Tasks::resultOf);
    }
}
