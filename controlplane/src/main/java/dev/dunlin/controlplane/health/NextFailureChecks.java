// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.FailoverObstacles;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.nodeclient.Voting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Checks what would go wrong if one more node failed, or at the next rewrite.
final class NextFailureChecks {
    private static final long MIB = 1 << 20;

    private NextFailureChecks() {}

    static List<Finding> run(ClusterSnapshot snapshot) {
        return Stream.of(
                        lastMajority(snapshot).stream(),
                        snapshot.topology().primaries().stream()
                                .flatMap(node -> FailoverObstacles.of(snapshot, node).stream())
                                .map(NextFailureChecks::finding),
                        snapshot.topology().nodes().stream()
                                .flatMap(node -> disk(node, snapshot.infoOf(node)).stream()))
                .flatMap(findings -> findings)
                .toList();
    }

    private static Optional<Finding> lastMajority(ClusterSnapshot snapshot) {
        List<ClusterNode> voters = new Voting(snapshot).voters();
        long down = voters.stream().filter(new Survivors(snapshot)::isDown).count();
        if (down == 0 || voters.size() - down != voters.size() / 2 + 1) {
            return Optional.empty();
        }
        return Optional.of(
                new Finding(
                        Check.MAJORITY_AT_RISK,
                        Severity.WARN,
                        "cluster",
                        "only %d of %d voters are up, so the cluster stops if one more fails"
                                .formatted(voters.size() - down, voters.size()),
                        Remedy.WATCH.noting(
                                new Survivors(snapshot).needsRecovery()
                                        ? "stop no other node before the outage has ended"
                                        : "start or replace the nodes that are down before you stop another")));
    }

    private static Finding finding(FailoverObstacles.Obstacle obstacle) {
        return new Finding(
                obstacle.kind() == FailoverObstacles.Kind.NO_MASTERAUTH
                        ? Check.MASTERAUTH_MISSING
                        : Check.FAILOVER_AT_RISK,
                Severity.WARN,
                "node " + obstacle.node().name(),
                obstacle.text(),
                Remedy.NONE.noting(obstacle.advice()));
    }

    /// The old file stays until the new one is complete. The size of the data in memory stands for that of the new file.
    private static Optional<Finding> disk(ClusterNode node, Map<String, String> info) {
        boolean rewrites = Info.number(info, "aof_enabled", 0) == 1;
        long freeBytes = Info.number(info, "dir_free_bytes", -1);
        long neededBytes = NodeMemory.of(info).dataBytes();
        // A file that is being written has taken a part of the room already.
        boolean writing =
                Info.number(info, "aof_rewrite_in_progress", 0) == 1
                        || Info.number(info, "rdb_bgsave_in_progress", 0) == 1;
        if (!(rewrites || Info.number(info, "save_points", 0) > 0)
                || writing
                || freeBytes < 0
                || freeBytes >= neededBytes) {
            return Optional.empty();
        }
        return Optional.of(
                new Finding(
                        Check.DISK_NEAR_LIMIT,
                        Severity.WARN,
                        "node " + node.name(),
                        "its next %s may need %d MiB, and its disk has %d MiB free"
                                .formatted(
                                        rewrites ? "AOF rewrite" : "save",
                                        Math.ceilDiv(neededBytes, MIB),
                                        freeBytes / MIB),
                        Remedy.NONE.noting(
                                "free or enlarge the disk of its dir; writes are refused when it is full")));
    }
}
