// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.Reply;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/// Injects one fault after another into one cluster, and waits until it has recovered from each.
///
/// Thread: one owner.
final class RegionFaults {
    private static final Duration RECOVERY_TIME_MAX = Duration.ofMinutes(3);

    /// A primary that gave away all its slots would become a replica.
    private static final int SLOTS_KEPT = 500;

    private final Cluster cluster;
    private final SplittableRandom random;

    RegionFaults(Cluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
    }

    /// {@return the name of the fault; empty if it has had no effect}
    Optional<String> inject() {
        int shard = random.nextInt(cluster.settings().primaries());
        Optional<ChaosNode> found = cluster.primaryOf(shard);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        ChaosNode primary = found.get();
        List<ChaosNode> replicas =
                cluster.members(shard).stream().filter(node -> !node.equals(primary)).toList();
        long timeoutMs = cluster.settings().nodeTimeoutMs();
        return switch (random.nextInt(cluster.settings().isOneShard() ? 6 : 12)) {
            case 0, 1 -> restart("kill-primary", List.of(primary), 2 * timeoutMs);
            case 2 -> restart("restart-shard", cluster.members(shard), 0);
            case 3 -> pause(primary, 2 * timeoutMs);
            case 4 ->
                    Optional.of("failover")
                            .filter(_ -> invoke(replicas.getFirst(), "CLUSTER", "FAILOVER").isOk());
            case 5 -> killAhead(primary, replicas);
            case 6 ->
                    migrate(primary)
                            .flatMap(target ->
                                    killDuringMigration(random.nextBoolean() ? primary : target));
            default ->
                    migrate(primary)
                            .filter(target -> hasSucceeded(primary))
                            .map(_ -> "migrate-slots");
        };
    }

    /// {@return what is still wrong after a long time}
    Optional<String> awaitRecovery() {
        return cluster.awaitConverged(RECOVERY_TIME_MAX);
    }

    private Optional<String> restart(String name, List<ChaosNode> nodes, long downMs) {
        nodes.forEach(ChaosNode::kill);
        Cluster.pass(Duration.ofMillis(downMs));
        nodes.forEach(ChaosNode::start);
        nodes.forEach(cluster::awaitServing);
        return Optional.of(name);
    }

    private static Optional<String> pause(ChaosNode node, long pauseMs) {
        node.pause();
        Cluster.pass(Duration.ofMillis(pauseMs));
        node.resume();
        return Optional.of("pause-primary");
    }

    /// The primary dies with writes that its replicas lack, and that a follower may have.
    private Optional<String> killAhead(ChaosNode primary, List<ChaosNode> replicas) {
        replicas.forEach(ChaosNode::pause);
        invoke(primary, "CLIENT", "KILL", "TYPE", "replica");
        Cluster.pass(Duration.ofMillis(cluster.settings().nodeTimeoutMs() / 2));
        primary.kill();
        replicas.forEach(ChaosNode::resume);
        return restart(
                "kill-primary-ahead", List.of(primary), 2 * cluster.settings().nodeTimeoutMs());
    }

    private Optional<String> killDuringMigration(ChaosNode node) {
        Cluster.pass(Duration.ofMillis(random.nextInt(150)));
        return restart("kill-in-migration", List.of(node), 2 * cluster.settings().nodeTimeoutMs());
    }

    /// Begins to migrate a part of a range. {@return the target}
    private Optional<ChaosNode> migrate(ChaosNode source) {
        int shards = cluster.settings().primaries();
        Optional<ChaosNode> target =
                cluster.primaryOf(
                        (cluster.shardOf(source) + 1 + random.nextInt(shards - 1)) % shards);
        Optional<NodeLine> from = myself(source).filter(line -> line.slots() > 2 * SLOTS_KEPT);
        Optional<NodeLine> to = target.flatMap(this::myself);
        if (from.isEmpty() || to.isEmpty()) {
            return Optional.empty();
        }
        NodeLine.Range range =
                from.get().ranges().stream()
                        .max(Comparator.comparingInt(each -> each.last() - each.first()))
                        .orElseThrow();
        int count =
                Math.min(range.last() - range.first() + 1, (from.get().slots() - SLOTS_KEPT) / 2);
        int first = random.nextBoolean() ? range.first() : range.last() - count + 1;
        return target.filter(_ ->
                invoke(
                                source,
                                "CLUSTER",
                                "MIGRATESLOTS",
                                "SLOTSRANGE",
                                "" + first,
                                "" + (first + count - 1),
                                "NODE",
                                to.get().id())
                        .isOk());
    }

    private boolean hasSucceeded(ChaosNode source) {
        Supplier<String> state =
                () ->
                        invoke(source, "CLUSTER", "GETSLOTMIGRATIONS")
                                                instanceof Outcome.Ok(Reply.Array(List<Reply> all))
                                        && !all.isEmpty()
                                ? all.getFirst().asText()
                                : "";
        return Cluster.await(
                        RECOVERY_TIME_MAX,
                        Duration.ofMillis(100),
                        () -> state.get().matches(".*text=(success|failed|cancelled)].*"))
                && state.get().contains("text=success]");
    }

    private Optional<NodeLine> myself(ChaosNode node) {
        try (NodeProbe probe = cluster.probe(node)) {
            return probe.myself();
        }
    }

    private Outcome invoke(ChaosNode node, String... command) {
        try (NodeProbe probe = cluster.probe(node)) {
            return probe.invoke(command);
        }
    }
}
