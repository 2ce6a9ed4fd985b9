// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.run;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.nodeclient.LinkError;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the steps of lossless mode, and releases nodes from the records of lossless shards.
///
/// Thread: that of the workflow.
public final class DurabilitySteps {
    private static final Logger LOG = LoggerFactory.getLogger(DurabilitySteps.class);

    /// A command that has had no effect is repeated after this time.
    private static final long REPEAT_NS = 1_000_000_000L;

    /// A node that has just joined needs a moment to reach its keepers. For this long its refusal is not final.
    private static final long GRACE_NS = 10_000_000_000L;

    private final StepContext context;
    private final long beganNs;
    private long dueNs;

    DurabilitySteps(StepContext context) {
        this.context = context;
        this.beganNs = context.pacer().nowNs();
        this.dueNs = beganNs;
    }

    void enableAof(Step.EnableAof step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        HostPort address = step.node().address();
        context.await(
                step.text(),
                () -> {
                    StepRunner.self(context, step.node());
                    if (!step.appendfsync().isEmpty()) {
                        context.client().setDirective(address, "appendfsync", step.appendfsync());
                    }
                    if (!"1".equals(context.client().info(address).get("aof_enabled"))) {
                        context.client().setDirective(address, "appendonly", "yes");
                    }
                    return null;
                });
        context.await(
                step.text(),
                () -> {
                    var info = context.client().info(address);
                    return "1".equals(info.get("aof_rewrite_in_progress"))
                                    || "1".equals(info.get("aof_rewrite_scheduled"))
                            ? address + " is writing its append-only file"
                            : null;
                });
    }

    void setDurability(Step.SetDurability step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        context.await(
                step.text(),
                () -> {
                    ShardDurability shard = step.shard().durability(context.snapshot());
                    HostPort primary = shard == null ? null : shard.primary().address();
                    if (shard == null || primary == null) {
                        return "the shard has no primary that answers";
                    }
                    if (shard.has(step.durability())
                            && (!shard.isLossless() || shard.atPrimary().holdsTerm())) {
                        return null;
                    }
                    try {
                        if (isDue()) {
                            context.client().setDurability(primary, step.durability());
                        }
                    } catch (NodeException e) {
                        if (e.reason() == NodeException.Reason.OTHER
                                && context.pacer().nowNs() - beganNs < GRACE_NS) {
                            return e.text();
                        }
                        throw e;
                    }
                    return primary + " has not switched yet";
                });
    }

    void awaitInSync(Step.AwaitInSync step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        context.await(
                step.text(),
                () -> {
                    ClusterSnapshot snapshot = context.snapshot();
                    ShardDurability shard = step.shard().durability(snapshot);
                    if (shard == null) {
                        return "the shard has no primary that answers";
                    }
                    return shard.missing().stream()
                            .filter(node -> snapshot.answerOf(node).isPresent())
                            .findFirst()
                            .map(node ->
                                    node.name()
                                            + " is not in the in-sync set yet"
                                            + LinkError.clause(
                                                    snapshot.answerOf(node).orElseThrow().info()))
                            .orElse(null);
                });
    }

    void acceptLoss(Step.AcceptLoss step)
            throws Failure.StepFailed, Failure.StepCancelled, InterruptedException {
        HostPort address = step.node().address();
        context.await(
                step.text(),
                () -> {
                    if (step.ofRestart()) {
                        context.client().acceptRestartLoss(address);
                        return null;
                    }
                    if (step.ofKeepers()) {
                        return replaceKeepers(step.node());
                    }
                    if (leads(step.node())) {
                        return null;
                    }
                    if (!DurabilityStatus.of(context.client().info(address)).hasRecord()) {
                        return address + " does not have the record of its shard yet";
                    }
                    try {
                        if (isDue()) {
                            LOG.warn("accepting the loss of acknowledged writes node={}", address);
                            context.client().acceptLoss(address);
                        }
                    } catch (NodeException e) {
                        // The node refuses a second command once the first has had its effect.
                        if (!leads(step.node())) {
                            throw e;
                        }
                    }
                    return address + " has not taken over yet";
                });
    }

    /// The command is sent only while it costs no write, because the plan has not warned of a loss.
    ///
    /// @return what is still missing, or null
    private @Nullable String replaceKeepers(Step.Member primary)
            throws NodeException, Failure.StepFailed {
        ClusterNode self = StepRunner.self(context, primary);
        var survivors = new Survivors(context.snapshot());
        ShardDurability shard = ShardDurability.of(survivors.snapshot(), self);
        if (!shard.atPrimary().holdsTerm()) {
            return shard.primary().name() + " does not hold a term";
        }
        if (!survivors.lacksKeepers(shard)) {
            return null;
        }
        if (self.isPrimary() && survivors.hasLostOnlyKeepers(shard) && isDue()) {
            try {
                context.client().acceptLoss(primary.address());
            } catch (NodeException e) {
                // The node refuses if it has got keepers meanwhile.
                if (!leads(primary)) {
                    throw e;
                }
            }
        }
        return primary.address() + " has no new keepers yet";
    }

    private boolean leads(Step.Member node) throws NodeException, Failure.StepFailed {
        ClusterNode self = StepRunner.self(context, node);
        ClusterSnapshot snapshot = context.snapshot();
        ShardDurability shard = ShardDurability.of(snapshot, self);
        return self.isPrimary()
                && shard.atPrimary().inSync()
                && shard.atPrimary().holdsTerm()
                && !new Survivors(snapshot).lacksKeepers(shard);
    }

    /// {@return whether it is time to send the command, or to repeat it}
    boolean isDue() {
        long nowNs = context.pacer().nowNs();
        if (nowNs - dueNs < 0) {
            return false;
        }
        dueNs = nowNs + REPEAT_NS;
        return true;
    }

    /// Asks the lossless ones of `shards` to do without `node`. A release expires, so it is repeated until the node has left.
    ///
    /// @return the shard that still needs the node, as text; null when none does
    static @Nullable String release(NodeClient client, List<ShardDurability> shards, NodeId node)
            throws NodeException {
        String needed = null;
        for (ShardDurability shard : shards) {
            HostPort primary = shard.primary().address();
            if (primary != null
                    && shard.atPrimary().hasRecord()
                    && !shard.primary().id().equals(node)) {
                try {
                    client.release(primary, node);
                } catch (NodeException e) {
                    // That primary has forgotten the node already.
                    if (e.reason() != NodeException.Reason.UNKNOWN_NODE) {
                        throw e;
                    }
                }
            }
            if (shard.hasSlots() && shard.newest().names(node)) {
                needed = "it is still a member or keeper of the shard of " + shard.primary().name();
            }
        }
        return needed;
    }
}
