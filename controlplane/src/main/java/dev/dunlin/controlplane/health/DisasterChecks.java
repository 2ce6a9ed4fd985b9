// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.cluster.BackupStatus;
import dev.dunlin.base.cluster.ClusterNode;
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
    private static final String IF_GONE =
            "start the nodes that are down; only if they are gone for good";
    static final Remedy RECOVER = Remedy.clusterctl("recover").noting(IF_GONE);

    private DisasterChecks() {}

    static List<Finding> run(ClusterSnapshot snapshot) {
        var survivors = new Survivors(snapshot);
        var findings = new ArrayList<Finding>();
        Remedy remedy = RECOVER;
        for (Survivors.Shard shard : survivors.shards()) {
            ShardDurability durability = shard.durability();
            if (shard.need() == Survivors.Need.DATA) {
                BackupStatus backup = BackupChecks.status(snapshot);
                remedy =
                        backup.madeSeconds() > 0
                                ? BackupChecks.recoverFrom(backup).noting(IF_GONE)
                                : Remedy.clusterctl("recover --accept-data-loss")
                                        .noting(
                                                IF_GONE
                                                        + " (with a backup, use --from PLACE instead)");
                findings.add(
                        new Finding(
                                Check.SHARD_LOST,
                                Severity.ERROR,
                                "slots " + shard.primary().slots(),
                                "every node that has them is down: " + names(durability.nodes()),
                                remedy));
            } else if (!durability.isStopped()
                    && !survivors.lacksMajority()
                    && survivors.lacksKeepers(durability)) {
                findings.add(
                        new Finding(
                                Check.KEEPERS_LOST,
                                Severity.WARN,
                                "shard of " + shard.primary().name(),
                                "a majority of its keepers is down, so it stops if any of its nodes fails",
                                RECOVER));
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

    private static String names(List<ClusterNode> nodes) {
        return nodes.stream().map(ClusterNode::name).collect(Collectors.joining(", "));
    }
}
