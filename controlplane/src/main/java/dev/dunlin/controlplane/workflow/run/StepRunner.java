// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.run;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.LinkRefusal;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.OpenSlot;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.LinkError;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.migration.SlotMigration;
import dev.dunlin.controlplane.workflow.plan.Preconditions;
import dev.dunlin.controlplane.workflow.plan.ShardRef;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Carries out one step: it checks the state of the nodes, does what is missing, and checks again.
///
/// [SlotMigration] does this for slot migration.
final class StepRunner {
    /// A CLUSTER MEET that had no effect is repeated after this time.
    private static final long REPEAT_NS = 2_000_000_000L;

    /// How long the bus links of a joining node may be refused. A node reads a corrected secret within a second.
    private static final long REFUSED_NS = 10_000_000_000L;

    private static final int DROPPED_KEYS_MAX = 100;

    private StepRunner() {}

    static void run(StepContext workflow, Step step, Set<NodeId> lost)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        StepContext context = workflow.of(step, lost);
        switch (step) {
            case Step.AssignSlots assign -> assignSlots(context, assign);
            case Step.SetEpoch set -> setEpoch(context, set);
            case Step.JoinNodes join -> joinNodes(context, join);
            case Step.AttachReplica attach -> attachReplica(context, attach);
            case Step.AwaitReplicas await -> awaitReplicas(context, await);
            case Step.AwaitAgreement await -> awaitAgreement(context, await);
            case Step.MigrateSlots move -> new SlotMigration(context, move).run();
            case Step.DropOldKeys drop -> dropOldKeys(context, drop);
            case Step.AwaitClients await -> MaintenanceSteps.awaitClients(context, await);
            case Step.RestartNode restart -> new NodeRestart(context, restart).run();
            case Step.AllowReplicaMigration allow ->
                    MaintenanceSteps.allowReplicaMigration(context, allow);
            case Step.Cordon cordon -> MaintenanceSteps.cordon(context, cordon);
            case Step.Uncordon uncordon -> MaintenanceSteps.uncordon(context, uncordon);
            case Step.StoreConfiguration store -> ConfigurationSteps.store(context, store);
            case Step.ForgetNode forget -> forgetNode(context, forget);
            case Step.Promote promote -> promote(context, promote);
            case Step.CopyConfiguration copy -> ConfigurationSteps.copy(context, copy);
            case Step.EnableAof enable -> new DurabilitySteps(context).enableAof(enable);
            case Step.SetDurability set -> new DurabilitySteps(context).setDurability(set);
            case Step.AwaitInSync await -> new DurabilitySteps(context).awaitInSync(await);
            case Step.DeclareLost declare -> RecoverySteps.declareLost(context, declare);
            case Step.SetAside aside -> new SetAsideStep(context, aside).run();
            case Step.TakeOver take -> RecoverySteps.takeOver(context, take);
            case Step.HoldSlots hold -> RecoverySteps.holdSlots(context, hold);
            case Step.TakeLostSlots take -> RecoverySteps.takeLostSlots(context, take);
            case Step.AcceptLoss accept -> new DurabilitySteps(context).acceptLoss(accept);
        }
    }

    private static void assignSlots(StepContext context, Step.AssignSlots step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        context.await(
                step.text(),
                () -> {
                    ClusterNode self = self(context, step.node());
                    var missing = step.slots().minus(self.slots());
                    if (missing.isEmpty()) {
                        return null;
                    }
                    try {
                        context.client().addSlots(step.node().address(), missing);
                    } catch (NodeException e) {
                        // A lossless primary changes its record for one thing at a time.
                        if (e.reason() != NodeException.Reason.TRY_AGAIN) {
                            throw e;
                        }
                        return e.text();
                    }
                    return "slots are being assigned";
                });
    }

    private static void setEpoch(StepContext context, Step.SetEpoch step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        context.await(
                step.text(),
                () -> {
                    // An epoch can be set only once, and only while the node knows no other.
                    // Later the nodes resolve equal epochs themselves.
                    var view = context.client().clusterNodes(step.node().address());
                    if (view.size() == 1 && view.getFirst().configEpoch() == 0) {
                        context.client().setConfigEpoch(step.node().address(), step.epoch());
                    }
                    return null;
                });
    }

    private static void joinNodes(StepContext context, Step.JoinNodes step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        context.known().addSeeds(step.nodes().stream().map(Step.Member::address).toList());
        context.known().addSeeds(List.of(step.peer().address()));
        ConfigurationSteps.giveStored(context, step);
        var askedNs = new HashMap<Step.Member, Long>();
        long startNs = context.pacer().nowNs();
        context.await(
                step.text(),
                () -> {
                    String missing = null;
                    for (Step.Member node : step.nodes()) {
                        if (!introduced(context, step, node, askedNs)) {
                            missing = node.address() + " is being introduced";
                            if (context.pacer().nowNs() - startNs >= REFUSED_NS) {
                                missing += refusedLinks(context, node);
                            }
                        }
                    }
                    if (missing != null) {
                        return missing;
                    }
                    return knownByAll(context, step);
                });
    }

    /// Fails if a secret or a certificate keeps a node from joining, because waiting would not help.
    ///
    /// @return the likely cause of the wait. A proxy closes the links of a node that restarts
    private static String refusedLinks(StepContext context, Step.Member node)
            throws NodeException, Failure.StepFailed {
        String closed = "";
        for (LinkRefusal refusal : LinkRefusal.lasting(context.client().info(node.address()))) {
            String text =
                    "its bus link to "
                            + refusal.peer()
                            + " fails: "
                            + refusal.reason().text()
                            + "; "
                            + refusal.reason().advice();
            if (refusal.reason() == LinkRefusal.Reason.CLOSED) {
                closed = ", but " + text;
            } else if (TimeUnit.MILLISECONDS.toNanos(refusal.ageMs()) < REPEAT_NS) {
                throw new Failure.StepFailed(
                        "BUS_LINK_REFUSED",
                        node.address() + " cannot join, because " + text,
                        "the steps before it are done; correct the nodes, and then continue",
                        clusterctl("workflow retry WORKFLOW"));
            }
        }
        return closed.isEmpty()
                ? "; if it was removed from this cluster, the members refuse it for cluster-blacklist-ttl, 60 s by default"
                : closed;
    }

    /// {@return whether `node` and the step's peer know each other; introduces them when not}
    ///
    /// One introduction may not be enough: a peer that has just accepted the node forgets it again
    /// if other nodes, which were told to forget it a moment ago, pass that on.
    private static boolean introduced(
            StepContext context,
            Step.JoinNodes step,
            Step.Member node,
            Map<Step.Member, Long> askedNs)
            throws NodeException, Failure.StepFailed {
        Step.Member peer = step.peer();
        if (knows(context, node, peer) && knows(context, peer, node)) {
            return true;
        }
        long nowNs = context.pacer().nowNs();
        Long asked = askedNs.get(node);
        if (asked == null || nowNs - asked >= REPEAT_NS) {
            self(context, node);
            if (step.busSecretFile() == null) {
                new BusSecretSteps(context).allowRemote(peer, node);
            }
            context.client().meet(node.address(), peer.address(), peer.busPort());
            askedNs.put(node, nowNs);
        }
        return false;
    }

    private static boolean knows(StepContext context, Step.Member node, Step.Member other)
            throws NodeException {
        return context.client().clusterNodes(node.address()).stream()
                .anyMatch(known -> known.id().equals(other.id()) && !known.flags().isHandshake());
    }

    private static @Nullable String knownByAll(StepContext context, Step.JoinNodes step)
            throws NodeException {
        ClusterSnapshot snapshot = context.snapshot();
        for (var report : snapshot.reports().entrySet()) {
            if (!(report.getValue() instanceof ClusterSnapshot.Report.Answered answered)) {
                continue;
            }
            for (Step.Member node : step.nodes()) {
                boolean known =
                        answered.view().stream()
                                .anyMatch(other ->
                                        other.id().equals(node.id())
                                                && !other.flags().isHandshake());
                if (!known) {
                    return report.getKey() + " does not know " + node.address() + " yet";
                }
            }
        }
        for (Step.Member node : step.nodes()) {
            if (snapshot.topology().node(node.id()).isEmpty()) {
                return node.address() + " is not in the cluster yet";
            }
        }
        return null;
    }

    private static void attachReplica(StepContext context, Step.AttachReplica step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        context.await(
                step.text(),
                () -> {
                    ClusterNode self = self(context, step.replica());
                    ClusterSnapshot snapshot = context.snapshot();
                    var topology = snapshot.topology();
                    // The primary may have failed over in the meantime; then the replica follows
                    // the new primary.
                    var leader = ShardRef.of(topology, step.primary().id()).leader(topology);
                    var wanted = leader.map(ClusterNode::id).orElse(step.primary().id());
                    if (wanted.equals(self.primary())) {
                        return null;
                    }
                    // Only the shard that it leaves releases it. The new one has to accept it at
                    // once.
                    ShardDurability left = ShardDurability.of(snapshot, self);
                    if (!left.primary().id().equals(wanted) && left.hasSlots()) {
                        String needed =
                                DurabilitySteps.release(context.client(), List.of(left), self.id());
                        if (needed != null) {
                            return needed;
                        }
                    }
                    context.client().replicate(step.replica().address(), wanted);
                    return "the replica is being attached";
                });
    }

    private static void awaitReplicas(StepContext context, Step.AwaitReplicas step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var progress = new SyncProgress();
        context.await(
                step.text(),
                context.retry().dataDeadline(),
                progress::takeAdvance,
                () -> {
                    String missing = null;
                    // All are asked, because one may wait for another's snapshot.
                    for (Step.Member replica : step.replicas()) {
                        var info = context.client().info(replica.address());
                        progress.observeTransfer(replica.id(), info);
                        // A node that was promoted in the meantime has no primary to catch up with.
                        if (missing == null
                                && "slave".equals(info.get("role"))
                                && !"up".equals(info.get("master_link_status"))) {
                            missing =
                                    replica.address()
                                            + " is not connected to its primary yet"
                                            + LinkError.clause(info);
                        }
                    }
                    return missing;
                });
    }

    private static void awaitAgreement(StepContext context, Step.AwaitAgreement step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        context.await(
                step.text(),
                () -> {
                    ClusterSnapshot snapshot = context.snapshot();
                    var disagreeing = snapshot.disagreeing();
                    if (!disagreeing.isEmpty()) {
                        return disagreeing.getFirst() + " does not agree with the others yet";
                    }
                    return snapshot.agreed() ? null : "not every node says that the cluster is ok";
                });
    }

    private static void dropOldKeys(StepContext context, Step.DropOldKeys step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        context.await(
                step.text(),
                () -> {
                    ClusterNode holder = self(context, step.holder());
                    if (!holder.isPrimary()) {
                        // A replica has its primary's keys, and its marks have no effect.
                        return null;
                    }
                    var both = new Topology(List.of(holder, self(context, step.owner())));
                    for (OpenSlot open : holder.openSlots()) {
                        if (!step.slots().contains(open.slot())) {
                            continue;
                        }
                        if (!both.isLeftOver(holder, open)) {
                            throw new Failure.StepFailed(
                                    "SLOT_IN_USE",
                                    "slot " + open.slot() + " is being moved, or has another owner",
                                    "its keys were not touched",
                                    clusterctl("check"));
                        }
                        if (!dropKeys(context, step.holder().address(), open.slot())) {
                            return "slot " + open.slot() + " still has keys";
                        }
                        context.client()
                                .setSlot(
                                        step.holder().address(),
                                        open.slot(),
                                        new NodeClient.SlotState.Stable());
                    }
                    return null;
                });
    }

    /// {@return whether the slot has no keys left at the node}
    private static boolean dropKeys(StepContext context, HostPort node, int slot)
            throws NodeException {
        for (int database : context.client().databases(node)) {
            var keys = context.client().keysInSlot(node, database, slot, DROPPED_KEYS_MAX);
            while (!keys.isEmpty()) {
                if (context.client().deleteKeys(node, database, keys) == 0) {
                    return false;
                }
                keys = context.client().keysInSlot(node, database, slot, DROPPED_KEYS_MAX);
            }
        }
        return true;
    }

    private static void forgetNode(StepContext context, Step.ForgetNode step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        context.await(
                step.text(),
                () -> {
                    ClusterSnapshot snapshot = context.snapshot();
                    requireRemovable(snapshot, step);
                    if (ShardDurability.anyHasRecord(snapshot)) {
                        String needed =
                                DurabilitySteps.release(
                                        context.client(),
                                        ShardDurability.all(snapshot),
                                        step.node().id());
                        if (needed != null) {
                            return needed;
                        }
                        // The node refuses a reset until it has heard of the new records. Once it
                        // is forgotten, it would never hear of them.
                        reset(context, step.node());
                    }
                    int holders = 0;
                    for (var report : snapshot.reports().entrySet()) {
                        if (report.getValue() instanceof ClusterSnapshot.Report.Answered answered
                                && !answered.isOf(step.node().id())
                                && answered.view().stream()
                                        .anyMatch(node -> node.id().equals(step.node().id()))) {
                            forget(context, report.getKey(), step.node());
                            holders++;
                        }
                    }
                    reset(context, step.node());
                    if (holders > 0) {
                        return holders + " nodes are being told to forget it";
                    }
                    return silence(snapshot, step.node());
                });
    }

    /// {@return why a member that counts as up did not answer, null when all did. If it still knows
    /// the leaving node, its gossip would bring that back}
    private static @Nullable String silence(ClusterSnapshot snapshot, Step.Member leaving) {
        for (ClusterNode node : snapshot.topology().nodes()) {
            var silence = snapshot.silence(node.address());
            if (silence.isPresent() && node.isUsable() && !node.id().equals(leaving.id())) {
                return silence.get().text();
            }
        }
        return null;
    }

    private static void forget(StepContext context, HostPort holder, Step.Member node)
            throws NodeException {
        try {
            context.client().forget(holder, node.id());
        } catch (NodeException e) {
            // That node has forgotten it already.
            if (e.reason() != Reason.UNKNOWN_NODE) {
                throw e;
            }
        }
    }

    /// A node that owns slots, or that others replicate, is never removed, whatever the plan says.
    private static void requireRemovable(ClusterSnapshot snapshot, Step.ForgetNode step)
            throws Failure.StepFailed {
        Optional<ClusterNode> node = snapshot.topology().node(step.node().id());
        if (node.isPresent() && !node.get().slots().isEmpty()) {
            throw new Failure.StepFailed(
                    "NODE_OWNS_SLOTS",
                    step.node().address() + " owns slots again: " + node.get().slots(),
                    "the node is still a member and serves these slots",
                    clusterctl("remove-node", step.node().address()));
        }
        var replicas = snapshot.topology().replicasOf(step.node().id());
        if (!replicas.isEmpty()) {
            throw new Failure.StepFailed(
                    "NODE_HAS_REPLICAS",
                    replicas.getFirst().name() + " replicates " + step.node().address(),
                    "the node is still a member and owns no slots",
                    clusterctl("remove-node", step.node().address()));
        }
    }

    /// The leaving node may be down; then there is nothing to reset.
    private static void reset(StepContext context, Step.Member node) throws NodeException {
        try {
            var view = context.client().clusterNodes(node.address());
            boolean same =
                    view.stream()
                            .anyMatch(other ->
                                    other.flags().isMyself() && other.id().equals(node.id()));
            if (same && view.size() > 1) {
                context.client().resetSoft(node.address());
            }
        } catch (NodeException e) {
            if (e.reason() != Reason.UNREACHABLE) {
                throw e;
            }
        }
    }

    private static void promote(StepContext context, Step.Promote step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        var askedNs = new long[] {Long.MIN_VALUE};
        var progress = new SyncProgress();
        context.await(
                step.text(),
                context.retry().deadline(),
                progress::takeAdvance,
                () -> {
                    ClusterNode self = self(context, step.replica());
                    if (self.isPrimary()) {
                        return null;
                    }
                    if (!step.primary().id().equals(self.primary())) {
                        throw new Failure.StepFailed(
                                "REPLICA_MOVED",
                                step.replica().address()
                                        + " no longer replicates "
                                        + step.primary().address(),
                                "no failover was started",
                                clusterctl("status"));
                    }
                    long nowNs = context.pacer().nowNs();
                    // A node gives up a failover after five seconds; then the command has to be
                    // repeated.
                    if (askedNs[0] == Long.MIN_VALUE || nowNs - askedNs[0] >= 3 * REPEAT_NS) {
                        ClusterSnapshot snapshot = context.snapshot();
                        boolean forced = Preconditions.isForced(step, snapshot);
                        String lag = forced ? null : progress.observe(snapshot, self.id());
                        if (lag != null) {
                            return lag;
                        }
                        NodeClient.FailoverMode mode =
                                forced
                                        ? NodeClient.FailoverMode.FORCE
                                        : NodeClient.FailoverMode.COORDINATED;
                        if (forced && !step.primaryAnswered()) {
                            LastResortFailover.send(
                                    context.client(), step.replica().address(), mode);
                        } else {
                            context.client().failover(step.replica().address(), mode);
                        }
                        askedNs[0] = nowNs;
                    }
                    return "the replica has not taken over yet";
                });
    }

    /// {@return the node's line about itself}
    ///
    /// Throws [Failure.StepFailed] when another node answers at this address now.
    static ClusterNode self(StepContext context, Step.Member node)
            throws NodeException, Failure.StepFailed {
        var self =
                context.client().clusterNodes(node.address()).stream()
                        .filter(other -> other.flags().isMyself())
                        .findFirst();
        if (self.isEmpty() || !self.get().id().equals(node.id())) {
            throw new Failure.StepFailed(
                    "WRONG_NODE",
                    "another node answers at "
                            + node.address()
                            + ": wanted "
                            + node.id()
                            + ", found "
                            + self.map(other -> other.id().value()).orElse("none"),
                    "this step changed nothing",
                    clusterctl("check"));
        }
        return self.get();
    }
}
