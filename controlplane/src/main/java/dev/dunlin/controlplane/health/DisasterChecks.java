// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.nodeclient.Voting;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Names what keeps a cluster from healing by itself. `clusterctl recover` repairs each of these.
final class DisasterChecks {
    private DisasterChecks() {}

    static List<Finding> run(ClusterSnapshot snapshot, Remedy remedy) {
        var survivors = new Survivors(snapshot);
        var findings = new ArrayList<Finding>();
        for (Survivors.Shard shard : survivors.shards()) {
            ShardDurability durability = shard.durability();
            if (shard.need() == Survivors.Need.DATA) {
                findings.add(
                        new Finding(
                                Check.SHARD_LOST,
                                Severity.ERROR,
                                "slots " + shard.primary().slots(),
                                absence(survivors, durability.nodes()),
                                remedy));
            } else if (survivors.lacksKeepers(durability) && !survivors.lacksMajority()) {
                findings.add(keepersLost(survivors, durability, remedy));
            }
        }
        if (survivors.lacksMajority()) {
            List<ClusterNode> voters = new Voting(snapshot).voters();
            List<ClusterNode> down = voters.stream().filter(survivors::isDown).toList();
            String evidence =
                    "%d of %d voters are down, so no primary may serve and no replica can be elected: %s"
                            .formatted(down.size(), voters.size(), names(down));
            findings.add(
                    new Finding(Check.MAJORITY_LOST, Severity.ERROR, "cluster", evidence, remedy));
        }
        return findings;
    }

    private static String absence(Survivors survivors, List<ClusterNode> nodes) {
        List<String> taken =
                nodes.stream()
                        .flatMap(node -> survivors.takenAddressOf(node).stream())
                        .map(HostPort::toString)
                        .sorted()
                        .toList();
        return taken.size() == nodes.size()
                ? "every node that had them is gone, and a new node without their keys has its address: "
                        + String.join(", ", taken)
                : "every node that has them is down: " + names(nodes);
    }

    /// Without its keepers, a shard can neither elect a primary nor drop a member that is down.
    private static Finding keepersLost(Survivors survivors, ShardDurability shard, Remedy remedy) {
        boolean stopped =
                shard.isStopped()
                        || shard.nodes().stream()
                                .filter(node -> shard.newest().members().contains(node.id()))
                                .anyMatch(survivors::isDown);
        return new Finding(
                Check.KEEPERS_LOST,
                stopped ? Severity.ERROR : Severity.WARN,
                "shard of " + shard.primary().name(),
                "a majority of its keepers is down, so it "
                        + (stopped ? "commits no writes" : "stops if any of its nodes fails"),
                remedy);
    }

    private static String names(List<ClusterNode> nodes) {
        return nodes.stream().map(ClusterNode::name).sorted().collect(Collectors.joining(", "));
    }
}
