// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.RestartLoss;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Survivors;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Plans to start a stopped lossless shard from a node that may lack acknowledged writes, or to give up what a restart has lost.
public final class AcceptLoss {
    private AcceptLoss() {}

    /// Plans to start the shard of `node` with the data that this node has.
    ///
    /// @param olderCopy whether the operator has chosen it although another node has newer data
    public static Plan fromMember(ClusterSnapshot snapshot, ClusterNode node, boolean olderCopy)
            throws Refused {
        ShardDurability shard = ShardDurability.of(snapshot, node);
        if (snapshot.answerOf(node).isEmpty()) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    node.name() + " does not answer; name a node of its shard that does",
                    clusterctl("durability"));
        }
        List<RestartLoss> losses = RestartLoss.of(snapshot.infoOf(node));
        if (!losses.isEmpty() && (!shard.newest().hasRecord() || shard.atPrimary().holdsTerm())) {
            return ofRestarts(snapshot, node, losses);
        }
        requireStopped(snapshot, shard, node.id());
        var survivors = new Survivors(snapshot);
        ClusterNode best = Objects.requireNonNull(survivors.shard(shard).best());
        if (!olderCopy
                && survivors
                        .copyOf(shard, best)
                        .position()
                        .isAheadOf(survivors.copyOf(shard, node).position())) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    best.name() + " has newer data than " + node.name() + ", and would discard it",
                    Advice.of(clusterctl("recover"), " (or add --older-copy)"));
        }
        if (survivors.lacksMajority()) {
            return Recover.plan(
                    snapshot,
                    Plan.Kind.ACCEPT_LOSS,
                    new Recover.Request(Recover.Missing.REFUSE, List.of(), node));
        }
        List<Advice> warnings = new ArrayList<>();
        List<Step> steps =
                new ArrayList<>(DataChoice.setAsideOthers(survivors, shard, node, warnings));
        steps.addAll(DataChoice.setAsideDamaged(survivors, node, warnings));
        steps.add(new Step.AcceptLoss(SlotChanges.member(node)));
        return plan(
                        snapshot,
                        steps,
                        "slots "
                                + shard.primary().slots()
                                + ": acknowledged writes that "
                                + node.name()
                                + " does not have"
                                + Phrase.ARE_LOST
                                + " for good; the other nodes of its shard will discard them when they return"
                                + DataChoice.lastSize(survivors, shard))
                .withWarnings(warnings)
                .withCopies(Recover.copiesOf(survivors, shard, node));
    }

    private static Plan ofRestarts(
            ClusterSnapshot snapshot, ClusterNode node, List<RestartLoss> losses) throws Refused {
        return plan(
                        snapshot,
                        List.of(new Step.AcceptLoss(SlotChanges.member(node), true)),
                        "no key is changed, but check no longer reports DATA_LOST, and backup --keep may delete the last backup with the lost writes when its hold ends")
                .withWarnings(
                        losses.stream()
                                .map(loss ->
                                        "slots "
                                                + loss.slots()
                                                + ": the writes that a restart has dropped"
                                                + Phrase.ARE_LOST
                                                + " for good. "
                                                + node.name()
                                                + " "
                                                + loss.text())
                                .toList());
    }

    /// Plans to start the shard of `lost` without any data, on a blank node.
    public static Plan fromBlankNode(ClusterSnapshot snapshot, NodeProbe node, ClusterNode lost)
            throws Refused {
        ShardDurability shard = ShardDurability.of(snapshot, lost);
        var survivors = new Survivors(snapshot);
        if (survivors.shard(shard).need() == Survivors.Need.DATA
                && (survivors.lacksMajority() || !ShardDurability.anyHasRecord(snapshot))) {
            return Recover.plan(
                    snapshot,
                    Plan.Kind.ACCEPT_LOSS,
                    new Recover.Request(Recover.Missing.EMPTY, List.of(node), null));
        }
        requireStopped(snapshot, shard, node.id());
        node.requireEmpty();
        return plan(
                snapshot,
                List.of(
                        new Step.JoinNodes(
                                List.of(node.member()), FillPlace.peer(snapshot.topology())),
                        new Step.AttachReplica(
                                node.member(), Recover.departed(survivors, shard.primary())),
                        new Step.AcceptLoss(node.member())),
                "slots "
                        + shard.primary().slots()
                        + ": all data of "
                        + shard.primary().slots().count()
                        + " slots"
                        + Phrase.IS_LOST
                        + " for good"
                        + DataChoice.lastSize(survivors, shard));
    }

    private static void requireStopped(
            ClusterSnapshot snapshot, ShardDurability shard, NodeId chosen) throws Refused {
        String name = "the shard of " + shard.primary().name();
        if (!shard.newest().hasRecord()
                && !(shard.isUnknown() && ShardDurability.anyHasRecord(snapshot))) {
            throw new Refused(
                    Refused.Code.PRECONDITION, name + " is not lossless", clusterctl("recover"));
        }
        if (shard.atPrimary().holdsTerm() && !new Survivors(snapshot).lacksKeepers(shard)) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    name + " has a working primary, so there is no loss to accept",
                    clusterctl("check"));
        }
        if (!shard.inSync().isEmpty()
                && shard.inSync().stream().noneMatch(member -> member.id().equals(chosen))) {
            String member = shard.inSync().getFirst().name();
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    member
                            + " is in the in-sync set of "
                            + name
                            + " and answers, so it is the better choice",
                    Advice.of(
                            clusterctl("check"),
                            " (if the keepers are gone for good: ",
                            clusterctl("accept-data-loss", member),
                            ")"));
        }
    }

    private static Plan plan(ClusterSnapshot snapshot, List<Step> steps, String warning) {
        return Plan.of(
                Plan.Kind.ACCEPT_LOSS,
                snapshot.topology().fingerprint(),
                steps,
                List.of(),
                List.of(warning),
                0);
    }
}
