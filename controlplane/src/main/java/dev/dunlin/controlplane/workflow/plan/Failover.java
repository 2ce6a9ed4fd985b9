// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Voting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Makes a replica the primary of its shard.
public final class Failover {
    private Failover() {}

    /// Plans a failover in the shard of `node`. If that is a replica, it is promoted; if it is a
    /// primary, the replica with the lowest `replica-priority` is, and among those the most advanced.
    public static Plan plan(ClusterSnapshot snapshot, ClusterNode node, boolean force)
            throws Refused {
        Topology topology = snapshot.topology();
        ClusterNode replica = node.isPrimary() ? mostAdvanced(snapshot, node, !force) : node;
        ClusterNode primary =
                topology.nodes().stream()
                        .filter(other -> other.id().equals(replica.primary()))
                        .findFirst()
                        .orElseThrow(() ->
                                new Refused(
                                        Refused.Code.PRECONDITION,
                                        replica.name() + " has no known primary",
                                        clusterctl("check")));
        Step.Member replicaMember = SlotChanges.member(replica);
        Step.Member primaryMember = SlotChanges.member(primary);
        boolean primaryAnswers = snapshot.answered(primaryMember.address()).isPresent();
        if (!new Voting(snapshot).hasMajorityWithout(voter -> snapshot.answerOf(voter).isEmpty())) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "no majority of the voters answers, so "
                            + replica.name()
                            + " cannot be elected",
                    Advice.of(
                            "start the nodes that are down (if they are gone for good: ",
                            clusterctl("recover"),
                            ")"));
        }
        if (!force && (!primary.isUsable() || !primaryAnswers)) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    primary.name()
                            + " is down, so a coordinated failover without data loss is not possible",
                    Advice.of(
                            clusterctl("failover", replica.name(), "--force", "--accept-data-loss")
                                    .asTyped(),
                            " (or wait: the replicas elect one of" + " themselves)"));
        }
        ShardDurability shard = ShardDurability.of(snapshot, primary);
        if (shard.missing().contains(replica)) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    replica.name()
                            + " is not in the in-sync set of its lossless shard, so it may lack acknowledged writes",
                    clusterctl("check"));
        }
        var warnings = new ArrayList<String>();
        if (force && !shard.isLossless()) {
            warnings.add(
                    "by force: writes that "
                            + replica.name()
                            + " has not received from "
                            + primary.name()
                            + " are lost");
        }
        return Plan.of(
                Plan.Kind.FAILOVER,
                topology.fingerprint(),
                List.of(
                        new Step.Promote(
                                replicaMember, primaryMember, force, force && primaryAnswers),
                        new Step.AwaitAgreement()),
                List.of(),
                warnings,
                0);
    }

    /// {@return the steps of a coordinated failover}
    static List<Step> steps(Step.Member replica, Step.Member primary) {
        return List.of(new Step.Promote(replica, primary, false), new Step.AwaitAgreement());
    }

    private static ClusterNode mostAdvanced(
            ClusterSnapshot snapshot, ClusterNode primary, boolean coordinated) throws Refused {
        List<ClusterNode> inSync = ShardDurability.of(snapshot, primary).inSync();
        return snapshot.topology().replicasOf(primary.id()).stream()
                .filter(ClusterNode::isUsable)
                .filter(replica ->
                        replica.address() != null
                                && snapshot.answered(replica.address()).isPresent())
                .max(
                        Comparator.<ClusterNode, Boolean>comparing(inSync::contains)
                                .thenComparing(
                                        coordinated ? byPriority(snapshot).reversed() : (_, _) -> 0)
                                .thenComparingLong(replica -> offset(snapshot, replica))
                                .thenComparing(ClusterNode::id, Comparator.reverseOrder()))
                .orElseThrow(() ->
                        new Refused(
                                Refused.Code.PRECONDITION,
                                primary.name() + " has no replica that is up",
                                Preconditions.whenDown(
                                        snapshot,
                                        primary,
                                        clusterctl(
                                                "add-node --replica --primary", primary.name()))));
    }

    /// {@return the order in which `replica-priority` wants replicas promoted: the lowest first, and 0 last} It holds only for a
    /// coordinated failover, in which any replica gets all writes first.
    static Comparator<ClusterNode> byPriority(ClusterSnapshot snapshot) {
        return Comparator.comparingLong(replica -> {
            long priority =
                    snapshot.answerOf(replica)
                            .map(report -> report.number("slave_priority", 0))
                            .orElse(0L);
            return priority == 0 ? Long.MAX_VALUE : priority;
        });
    }

    private static long offset(ClusterSnapshot snapshot, ClusterNode replica) {
        return replica.address() == null
                ? -1
                : snapshot.answered(replica.address())
                        .map(report -> report.number("slave_repl_offset", -1))
                        .orElse(-1L);
    }
}
