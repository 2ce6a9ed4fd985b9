// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.RestartLoss;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.nodeclient.Voting;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What must hold at the moment at which a step stops, resets, re-points or promotes a node (ADR 17).
///
/// A plan may be days older than its step. So `StepContext.await` asks this class before every attempt of every step. A step that has had
/// its effect has no obstacle.
public final class Preconditions {
    /// The cluster as it is now. It is read only for a step that has preconditions.
    public interface Cluster {
        ClusterSnapshot snapshot() throws NodeException;

        /// {@return the node's `min-replicas-to-write`; 0 if it does not say}
        int replicasMin(ClusterNode node) throws NodeException;
    }

    private static final String ONLY_RECORD =
            "it has lost data in a restart, and has the only record of that";

    private Preconditions() {}

    /// {@return what to do about a node that is down} If no replica can take its slots over, only a recovery helps.
    ///
    /// @param otherwise the advice if it has no slots, or a replica that answers
    static Advice whenDown(ClusterSnapshot snapshot, ClusterNode node, Advice otherwise) {
        boolean alone =
                snapshot.topology().replicasOf(node.id()).stream()
                        .noneMatch(replica -> snapshot.answerOf(replica).isPresent());
        return alone && !node.slots().isEmpty() && snapshot.answerOf(node).isEmpty()
                ? Advice.of(
                        "start it again, because no replica can take over; if it is gone for good: ",
                        clusterctl("recover"))
                : otherwise;
    }

    /// Refuses a plan that would end the finding `DATA_LOST` by removing its node.
    static void requireRemovable(ClusterSnapshot snapshot, ClusterNode node) throws Refused {
        if (hasRecordOfLoss(snapshot, node)) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    node.name()
                            + " cannot leave yet: "
                            + ONLY_RECORD
                            + ". Restore the keys or accept the loss first",
                    clusterctl("check"));
        }
    }

    private static boolean hasRecordOfLoss(ClusterSnapshot snapshot, ClusterNode node) {
        return !RestartLoss.of(snapshot.infoOf(node)).stream().allMatch(RestartLoss::isRoutine);
    }

    /// {@return why the step must not act now, or null}
    public static @Nullable String obstacle(Step step, Cluster cluster) throws NodeException {
        return switch (step) {
            case Step.RestartNode restart -> toRestart(restart, cluster);
            case Step.Promote promote -> toPromote(promote, cluster.snapshot());
            case Step.ForgetNode forget -> toForget(forget, cluster.snapshot());
            case Step.AttachReplica attach -> toAttach(attach, cluster.snapshot());
            case Step.AcceptLoss accept -> toAcceptLoss(accept, cluster.snapshot());
            case Step.DeclareLost declare -> toDeclareLost(declare, cluster.snapshot());
            case Step.TakeOver take -> toTakeOver(take, cluster.snapshot());
            case Step.TakeLostSlots take -> toTakeLostSlots(take, cluster.snapshot());
            case Step.AwaitClients await -> toBeIdle(await, cluster.snapshot());
            // These check each slot right before they touch it.
            case Step.MigrateSlots _, Step.DropOldKeys _ -> null;
            // These take neither data nor a role from a node.
            case Step.AssignSlots _,
                    Step.SetEpoch _,
                    Step.HoldSlots _,
                    Step.SetAside _,
                    Step.JoinNodes _,
                    Step.AwaitReplicas _,
                    Step.AwaitAgreement _,
                    Step.AwaitInSync _,
                    Step.EnableAof _,
                    Step.SetDurability _,
                    Step.CopyConfiguration _,
                    Step.StoreConfiguration _,
                    Step.Cordon _,
                    Step.Uncordon _,
                    Step.AllowReplicaMigration _ ->
                    null;
        };
    }

    /// The node's own health does not count, because it may be shutting down already.
    private static @Nullable String toRestart(Step.RestartNode step, Cluster cluster)
            throws NodeException {
        ClusterSnapshot snapshot = cluster.snapshot();
        ClusterNode node = member(snapshot, step.node());
        if (node == null) {
            return "it has left the cluster";
        }
        if (!step.runId().equals(snapshot.infoOf(node).getOrDefault("run_id", step.runId()))) {
            return null;
        }
        if (!step.asPrimary() && !node.slots().isEmpty()) {
            return "it has become a primary";
        }
        for (ClusterNode other : snapshot.topology().nodes()) {
            String problem = other.equals(node) ? null : RollingRestart.ownProblem(snapshot, other);
            if (problem != null) {
                return problem;
            }
        }
        if (step.asPrimary()) {
            return null;
        }
        var others = new TreeMap<>(snapshot.reports());
        others.remove(step.node().address());
        String problem =
                RollingRestart.disagreement(new ClusterSnapshot(snapshot.topology(), others));
        if (problem != null || step.allowDowntime()) {
            return problem;
        }
        ClusterNode primary = ShardDurability.of(snapshot, node).primary();
        return RollingRestart.downtime(snapshot, node, cluster.replicasMin(primary));
    }

    /// {@return whether the replica takes over without its primary} If the primary has come back since the plan, it hands over instead.
    public static boolean isForced(Step.Promote step, ClusterSnapshot snapshot) {
        ClusterNode primary = member(snapshot, step.primary());
        return step.force()
                && (step.primaryAnswered()
                        || primary == null
                        || snapshot.answerOf(primary).isEmpty());
    }

    private static @Nullable String toPromote(Step.Promote step, ClusterSnapshot snapshot) {
        ClusterNode replica = member(snapshot, step.replica());
        if (replica == null || !step.primary().id().equals(replica.primary())) {
            return null;
        }
        ShardDurability shard = ShardDurability.of(snapshot, replica);
        if (!isForced(step, snapshot)) {
            String problem = RollingRestart.ownProblem(snapshot, shard.primary());
            return problem != null ? problem : RollingRestart.ownProblem(snapshot, replica);
        }
        if (step.primaryAnswered() || hasData(snapshot.infoOf(replica))) {
            return null;
        }
        return others(shard, replica).stream()
                .filter(other -> hasData(snapshot.infoOf(other)))
                .findFirst()
                .map(other -> "it has no data, and " + other.name() + " has")
                .orElse(null);
    }

    private static @Nullable String toForget(Step.ForgetNode step, ClusterSnapshot snapshot) {
        ClusterNode node = member(snapshot, step.node());
        if (node == null) {
            return null;
        }
        if (hasRecordOfLoss(snapshot, node)) {
            return ONLY_RECORD;
        }
        return new Voting(snapshot).dependsOn(node)
                ? "without it, the nodes that answer are no majority"
                : toLeaveShard(snapshot, node, step.copiesLeft());
    }

    private static @Nullable String toAttach(Step.AttachReplica step, ClusterSnapshot snapshot) {
        ClusterNode node = member(snapshot, step.replica());
        if (node == null) {
            return null;
        }
        ShardDurability left = ShardDurability.of(snapshot, node);
        if (!left.hasSlots()
                || left.nodes().stream().anyMatch(each -> each.id().equals(step.primary().id()))) {
            return null;
        }
        if (node.isPrimary()) {
            return "it has become a primary";
        }
        return toLeaveShard(snapshot, node, 0);
    }

    /// A replica loses its data when it is reset or follows another primary. A node that is down is not touched.
    ///
    /// @param copiesLeft how many other nodes of the shard must be in service
    private static @Nullable String toLeaveShard(
            ClusterSnapshot snapshot, ClusterNode node, int copiesLeft) {
        ShardDurability shard = ShardDurability.of(snapshot, node);
        boolean down =
                snapshot.answerOf(node).isEmpty()
                        && (!node.isUsable() || node.flags().isSuspected());
        if (down || node.isPrimary() || !shard.hasSlots()) {
            return null;
        }
        String name = "the shard of " + shard.primary().name();
        if (mayHaveOnlyCopy(snapshot, shard, node)) {
            return "it may have the only copy of the data of " + name;
        }
        if (shard.inSync().contains(node) && shard.inSync().size() == shard.newest().copiesMin()) {
            return name + " would fall below min-copies " + shard.newest().copiesMin();
        }
        int copies = copiesBeside(snapshot, node);
        if (copies >= copiesLeft) {
            return null;
        }
        return name
                + " would keep "
                + copies
                + " of the planned "
                + copiesLeft
                + " nodes"
                + others(shard, node).stream()
                        .map(other -> RollingRestart.ownProblem(snapshot, other))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .map(problem -> ": " + problem)
                        .orElse("");
    }

    /// {@return how many other nodes of the shard of `node` are in service}
    static int copiesBeside(ClusterSnapshot snapshot, ClusterNode node) {
        return (int)
                others(ShardDurability.of(snapshot, node), node).stream()
                        .filter(other -> RollingRestart.ownProblem(snapshot, other) == null)
                        .count();
    }

    private static boolean mayHaveOnlyCopy(
            ClusterSnapshot snapshot, ShardDurability shard, ClusterNode replica) {
        Map<String, String> info = snapshot.infoOf(replica);
        boolean follows =
                "up".equals(info.get("master_link_status"))
                        && snapshot.answerOf(shard.primary()).isPresent();
        if (follows || snapshot.served().intersects(shard.primary().slots())) {
            return false;
        }
        return info.isEmpty()
                || (hasData(info)
                        && others(shard, replica).stream()
                                .map(snapshot::infoOf)
                                .noneMatch(
                                        other -> hasData(other) && offset(other) >= offset(info)));
    }

    private static @Nullable String toAcceptLoss(Step.AcceptLoss step, ClusterSnapshot snapshot) {
        ClusterNode node = member(snapshot, step.node());
        if (node == null || step.ofRestart()) {
            return null;
        }
        ShardDurability shard = ShardDurability.of(snapshot, node);
        var survivors = new Survivors(snapshot);
        if (step.ofKeepers()) {
            return !survivors.lacksKeepers(shard) || survivors.answersWithItsData(shard)
                    ? null
                    : "a node of the shard no longer answers with its data, so writes may be lost";
        }
        return shard.inSync().isEmpty()
                        || shard.inSync().contains(node)
                        || node.equals(survivors.shard(shard).best())
                ? null
                : shard.inSync().getFirst().name()
                        + " is back with all acknowledged writes, which would be lost";
    }

    private static @Nullable String toDeclareLost(Step.DeclareLost step, ClusterSnapshot snapshot) {
        return step.nodes().stream()
                .flatMap(each -> snapshot.topology().node(each.id()).stream())
                .filter(node -> snapshot.answerOf(node).isPresent())
                .findFirst()
                .map(node -> node.name() + " is back")
                .orElse(null);
    }

    private static @Nullable String toTakeOver(Step.TakeOver step, ClusterSnapshot snapshot) {
        ClusterNode replica = member(snapshot, step.replica());
        if (replica == null || replica.isPrimary()) {
            return null;
        }
        ShardDurability shard = ShardDurability.of(snapshot, replica);
        ClusterNode primary = shard.primary();
        return snapshot.answerOf(primary).isEmpty()
                        || new Survivors(snapshot).hasRestartedBehind(shard, replica)
                ? null
                : "its primary " + primary.name() + " answers";
    }

    private static @Nullable String toTakeLostSlots(
            Step.TakeLostSlots step, ClusterSnapshot snapshot) {
        return snapshot.topology().primaries().stream()
                .filter(owner ->
                        !owner.id().equals(step.node().id())
                                && owner.slots().intersects(step.slots()))
                .flatMap(owner -> snapshot.topology().shardOf(owner).stream())
                .filter(node -> snapshot.answerOf(node).isPresent())
                .findFirst()
                .map(node -> node.name() + " is back, and may have their keys")
                .orElse(null);
    }

    /// The operator stops these nodes, or the next step does, once no client asks them.
    private static @Nullable String toBeIdle(Step.AwaitClients step, ClusterSnapshot snapshot) {
        for (Step.Member each : step.nodes()) {
            ClusterNode node = member(snapshot, each);
            if (node != null && !node.slots().isEmpty()) {
                return node.name() + " owns slots again";
            }
        }
        return null;
    }

    private static @Nullable ClusterNode member(ClusterSnapshot snapshot, Step.Member node) {
        return snapshot.topology().node(node.id()).orElse(null);
    }

    private static List<ClusterNode> others(ShardDurability shard, ClusterNode node) {
        return shard.nodes().stream().filter(other -> !other.equals(node)).toList();
    }

    /// A replica that has never synced reports the offset 0 or 1.
    private static boolean hasData(Map<String, String> info) {
        return Info.keys(info) > 0 || offset(info) > 1;
    }

    private static long offset(Map<String, String> info) {
        return Info.number(info, "slave_repl_offset", Info.number(info, "master_repl_offset", 0));
    }
}
