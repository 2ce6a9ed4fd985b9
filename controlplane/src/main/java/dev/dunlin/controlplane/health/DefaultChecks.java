// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import dev.dunlin.base.config.Declaration;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.health.Finding.Severity;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.workflow.plan.DefaultCopies;
import dev.dunlin.controlplane.workflow.plan.DurabilityChoice;
import java.util.List;

/// Finds a cluster that is less durable than a new one with the same nodes would be, although nobody has chosen that (ADR 129).
public final class DefaultChecks {
    /// The evidence of `ASYNC_NOT_CHOSEN`, which the production checklist also reports for caches.
    public static final String ASYNC_NOT_CHOSEN =
            "a failover can lose the last acknowledged writes, and nobody has chosen async mode";

    private DefaultChecks() {}

    public static List<Finding> run(ClusterSnapshot snapshot) {
        if (DefaultCopies.of(snapshot).isOverdue()) {
            return List.of(
                    new Finding(
                            Check.MIN_COPIES_LOWERED,
                            Severity.WARN,
                            "cluster",
                            "a plan has lowered min-copies to 1, so a write can be acknowledged with one copy, although every shard has two replicas again",
                            Remedy.clusterctl("durability lossless")
                                    .noting(
                                            "this returns it to 2; with --min-copies 1, it stays as your choice")));
        }
        if (couldBeLossless(snapshot) && !snapshot.declares(Declaration.ASYNC_CHOSEN)) {
            return List.of(
                    new Finding(
                            Check.ASYNC_NOT_CHOSEN,
                            Severity.INFO,
                            "cluster",
                            ASYNC_NOT_CHOSEN,
                            Remedy.clusterctl("durability lossless")
                                    .noting(
                                            "or async, which confirms the mode; in the Helm chart, set cluster.durability")));
        }
        return List.of();
    }

    /// Redis, Valkey and a node that is down show no declaration.
    private static boolean couldBeLossless(ClusterSnapshot snapshot) {
        if (ShardDurability.anyHasRecord(snapshot) || !snapshot.allShow(Declaration.ASYNC_CHOSEN)) {
            return false;
        }
        int shardSize =
                ShardDurability.all(snapshot).stream()
                        .filter(ShardDurability::hasSlots)
                        .mapToInt(shard -> shard.nodes().size())
                        .min()
                        .orElse(1);
        return DurabilityChoice.suitsLossless(
                snapshot.topology().nodes().stream().map(snapshot::infoOf).toList(), shardSize);
    }
}
