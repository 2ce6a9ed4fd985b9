// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.move;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.traffic.Pace;
import dev.dunlin.chaos.traffic.Workers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Moves slots to and fro between two primaries of a new cluster, and measures what that costs them and their clients.
///
/// Thread: one owner.
public final class MoveTimer implements AutoCloseable {
    private static final Duration MOVING = Duration.ofMinutes(10);
    private static final int LOOKS_PER_SECOND = 500;

    /// How slots move.
    public enum Way {
        /// By CLUSTER MIGRATESLOTS.
        WHOLE,
        /// By `redis-cli --cluster reshard`.
        KEYS
    }

    /// One move, in milliseconds.
    ///
    /// @param processorMs of all nodes together
    /// @param pingMs the longest that a PING to the source or the target has waited
    /// @param writeMs the longest that a write to a moving slot has waited there, for its reply or its redirect
    public record Timing(long wallMs, long processorMs, long pingMs, long writeMs) {}

    private final Cluster cluster;
    private final DataSet data;
    private final String counter = AdminClient.tags(1).getFirst() + "counter";
    private AdminClient source;
    private AdminClient target;

    public MoveTimer(Cluster cluster, DataSet data) {
        this.cluster = cluster;
        this.data = data;
        source = new AdminClient(cluster, cluster.node("n1"));
        target = new AdminClient(cluster, cluster.node("n2"));
    }

    public boolean knows(Way way) {
        return way == Way.KEYS || source.attempt("CLUSTER", "GETSLOTMIGRATIONS").isOk();
    }

    public void load() {
        data.load(source);
        source.call("INCR", counter);
    }

    /// Moves the slots to the primary that does not have them.
    public Timing move(Way way) {
        var pingNs = new AtomicLong();
        var writeNs = new AtomicLong();
        try (var workers = new Workers()) {
            for (AdminClient end : List.of(source, target)) {
                watch(workers, end.node(), pingNs, "PING");
                watch(workers, end.node(), writeNs, "INCR", counter);
            }
            long processorMs = processorMs();
            long startNs = System.nanoTime();
            if (way == Way.WHOLE) {
                moveWhole();
            } else {
                moveKeys();
            }
            long wallNs = System.nanoTime() - startNs;
            if (!Cluster.await(MOVING, () -> source.number("DBSIZE") == 0)
                    || target.number("DBSIZE") != data.keys + 1L) {
                throw new HarnessException("not all keys have moved");
            }
            processorMs = processorMs() - processorMs;
            workers.stopAll();
            turnRound();
            return new Timing(
                    wallNs / 1_000_000,
                    processorMs,
                    pingNs.get() / 1_000_000,
                    writeNs.get() / 1_000_000);
        }
    }

    private void turnRound() {
        cluster.awaitConverged(AdminClient.TIMEOUT)
                .ifPresent(problem -> {
                    throw new HarnessException("after the move: " + problem);
                });
        AdminClient emptied = source;
        source = target;
        target = emptied;
    }

    private long processorMs() {
        return cluster.nodes().stream().mapToLong(node -> node.processorTime().toMillis()).sum();
    }

    private void watch(Workers workers, ChaosNode node, AtomicLong longestNs, String... command) {
        var client = new AdminClient(cluster, node);
        client.attempt(command);
        workers.start(
                command[0],
                stopped -> {
                    try (client) {
                        for (var pace = new Pace(LOOKS_PER_SECOND);
                                !stopped.getAsBoolean();
                                pace.await()) {
                            long startNs = System.nanoTime();
                            client.attempt(command);
                            longestNs.accumulateAndGet(System.nanoTime() - startNs, Math::max);
                        }
                    }
                });
    }

    private void moveWhole() {
        source.migrateSlots(data.slots, target);
        Cluster.await(MOVING, () -> AdminClient.hasEnded(source.latestMove("state")));
        if (!source.latestMove("state").equals("success")) {
            throw new HarnessException("the slots did not move: " + source.latestMove("message"));
        }
    }

    private void moveKeys() {
        try (var cli =
                cluster.target()
                        .startTool(
                                cluster.target().scratchDir().resolve("redis-cli.log"),
                                List.of(
                                        "redis-cli",
                                        "--cluster",
                                        "reshard",
                                        source.address(),
                                        "--cluster-from",
                                        source.id(),
                                        "--cluster-to",
                                        target.id(),
                                        "--cluster-slots",
                                        Integer.toString(data.slots),
                                        "--cluster-yes"))) {
            if (cli.await(MOVING) != 0) {
                throw new HarnessException("redis-cli --cluster reshard has failed");
            }
        }
    }

    @Override
    public void close() {
        source.close();
        target.close();
    }
}
