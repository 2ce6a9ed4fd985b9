// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Names the replica or the disk that the commits of a lossless primary have waited for.
final class CommitChecks {
    /// Fewer slow commits in a minute are explained by one failure.
    private static final int SLOW_COMMITS_MAX = 10;

    private CommitChecks() {}

    static Optional<Finding> slow(ClusterSnapshot snapshot, ClusterNode primary) {
        Map<String, String> info = snapshot.infoOf(primary);
        long count = Info.number(info, "durability_slow_commits", 0);
        if (count == 0) {
            return Optional.empty();
        }
        String cause = cause(snapshot, primary, "durability_slow_commits_for");
        return Optional.of(
                new Finding(
                        Check.COMMITS_SLOW,
                        count >= SLOW_COMMITS_MAX ? Severity.WARN : Severity.INFO,
                        "shard of " + primary.name(),
                        "in the last minute, writes waited "
                                + Info.number(info, "durability_slow_commits_ms", 0)
                                + " ms in "
                                + (count == 1 ? "1 slow commit" : count + " slow commits")
                                + ", mostly for "
                                + cause,
                        Remedy.NONE.noting(
                                "if a node was down, that explains it; otherwise look at the CPU, the disk and the network of the shard's nodes")));
    }

    /// {@return the end of a sentence about these primaries; empty if they name nothing}
    static String waitsFor(ClusterSnapshot snapshot, List<HostPort> primaries) {
        String causes =
                snapshot.topology().nodes().stream()
                        .filter(node -> primaries.containsAll(snapshot.answering(node::equals)))
                        .map(node -> cause(snapshot, node, "durability_commit_waits_for"))
                        .filter(cause -> !cause.isEmpty())
                        .collect(Collectors.joining(", "));
        return causes.isEmpty() ? "" : "; they wait for " + causes;
    }

    private static String cause(ClusterSnapshot snapshot, ClusterNode primary, String field) {
        String word = snapshot.infoOf(primary).getOrDefault(field, "").strip();
        return switch (word) {
            case "" -> "";
            case "disk" -> "the disk of " + primary.name();
            case "copies" -> "more in-sync replicas of " + primary.name();
            default ->
                    Optional.ofNullable(NodeId.parse(word))
                            .flatMap(snapshot.topology()::node)
                            .map(replica -> "the replica " + replica.name())
                            .orElse("a former replica");
        };
    }
}
