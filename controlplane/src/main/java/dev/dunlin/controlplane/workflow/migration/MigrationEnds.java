// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.migration;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.OpenSlot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.DurabilityStatus;
import dev.dunlin.controlplane.nodeclient.NodeClient.SlotState;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import dev.dunlin.controlplane.workflow.context.StepContext;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.ShardRef;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The two primaries between which a step migrates slots, as of the latest [#refresh]. A failover may replace either of them.
///
/// Thread: that of the workflow.
final class MigrationEnds {
    /// What one slot needs, according to the latest [#refresh].
    enum Need {
        /// The source owns it: migrate it.
        MOVE,
        /// The target owns it, but some node still has it open.
        SETTLE,
        NOTHING
    }

    /// The state of a slot after its migration was given up.
    ///
    /// @param clean whether it is closed
    record Left(boolean clean, String text) {}

    private final StepContext context;
    private final Step.MigrateSlots step;
    private final MigrationRateLimit rateLimit;

    private ClusterNode source;
    private ClusterNode target;
    private List<HostPort> others = List.of();

    /// Null before the first [#refresh].
    private @Nullable TargetShard targetShard;

    /// Whether one of the two shards is lossless, according to the latest [#refresh].
    private boolean lossless;

    /// Whether the copy at the source is the newer one whenever both ends hold a key.
    ///
    /// True if this run opened the slot itself and the source has stayed up: then a key is at both
    /// ends only because an acknowledgement was lost. After a restart or a failover the source may
    /// have old copies of keys that were moved already.
    private boolean sourceIsNewer;

    /// Which run of the source opened the slots, empty while not known. If it restarts between two
    /// commands, none of them fails.
    private String sourceRun = "";

    MigrationEnds(StepContext context, Step.MigrateSlots step, MigrationRateLimit rateLimit) {
        this.context = context;
        this.step = step;
        this.source = placeholder(step.source().primary());
        this.target = placeholder(step.target().primary());
        this.rateLimit = rateLimit;
    }

    private static ClusterNode placeholder(NodeId id) {
        return new ClusterNode(
                id, null, null, 0, NodeFlags.NONE, null, 0, false, SlotSet.EMPTY, List.of());
    }

    ClusterNode source() {
        return source;
    }

    ClusterNode target() {
        return target;
    }

    HostPort sourceAddress() throws NodeException {
        return address(source);
    }

    HostPort targetAddress() throws NodeException {
        return address(target);
    }

    /// {@return the addresses of all other primaries that are up}
    List<HostPort> others() {
        return others;
    }

    TargetShard targetShard() {
        return Objects.requireNonNull(targetShard);
    }

    boolean isLossless() {
        return lossless;
    }

    boolean sourceIsNewer() {
        return sourceIsNewer;
    }

    void sourceIsNewer(boolean newer) {
        sourceIsNewer = newer;
    }

    String sourceRun() {
        return sourceRun;
    }

    void sourceRun(String runId) {
        sourceRun = runId;
    }

    /// The source has restarted, or another node has replaced it.
    void sourceChanged() {
        sourceIsNewer = false;
        sourceRun = "";
    }

    /// Reads the state of all nodes again, to find the primaries of both shards and all other
    /// primaries.
    ///
    /// Both ends have to answer, because only they know which slots they have open.
    Topology refresh(SlotSet slots) throws NodeException, Failure.StepFailed {
        ClusterSnapshot snapshot = context.snapshot();
        Topology topology = snapshot.topology();
        ClusterNode newTarget = leader(topology, step.target(), step.targetName());
        ClusterNode newSource = sourceOf(topology, slots, newTarget);
        requireAnswer(snapshot, newTarget);
        requireAnswer(snapshot, newSource);
        // Clients of the migrated slots would get CLUSTERDOWN. An open slot is finished anyway.
        if (snapshot.serves(newSource)
                && !snapshot.serves(newTarget)
                && newTarget.openSlots().isEmpty()
                && newSource.openSlots().isEmpty()) {
            throw new NodeException(
                    address(newTarget), Reason.CLUSTER_DOWN, "it does not serve yet");
        }
        if (!newSource.id().equals(source.id())) {
            sourceChanged();
        }
        lossless =
                DurabilityStatus.of(snapshot, newSource).hasRecord()
                        || DurabilityStatus.of(snapshot, newTarget).hasRecord();
        source = newSource;
        target = newTarget;
        targetShard = TargetShard.of(snapshot, target.id(), address(target));
        rateLimit.probe().watch(snapshot, List.of(source, target));
        var rest = new ArrayList<HostPort>();
        for (ClusterNode node : topology.primaries()) {
            if (node.isUsable()
                    && node.address() != null
                    && !node.id().equals(source.id())
                    && !node.id().equals(target.id())) {
                rest.add(node.address());
            }
        }
        others = rest;
        return topology;
    }

    private void requireAnswer(ClusterSnapshot snapshot, ClusterNode node) throws NodeException {
        var silence = snapshot.silence(address(node));
        if (silence.isPresent()) {
            throw silence.get();
        }
    }

    private ClusterNode leader(Topology topology, ShardRef shard, String name)
            throws NodeException, Failure.StepFailed {
        Optional<String> dissolved = shard.dissolved(topology, name);
        if (dissolved.isPresent()) {
            throw new Failure.StepFailed(
                    Refused.Code.STALE_PLAN.name(),
                    dissolved.get() + " since the plan was made, so it cannot take slots",
                    "the steps before it are done",
                    Advice.of(clusterctl("status"), " (then make a new plan)"));
        }
        var leader = shard.leader(topology);
        if (leader.isEmpty()) {
            throw new NodeException(
                    placeOf(topology, shard),
                    Reason.CLUSTER_DOWN,
                    "the shard of " + name + " has no primary that is up");
        }
        return leader.get();
    }

    /// {@return the node to move `slots` from. A source that has given away its last slot may be a
    /// replica of the target now, and is returned all the same}
    private ClusterNode sourceOf(Topology topology, SlotSet slots, ClusterNode otherwise)
            throws NodeException {
        for (NodeId id : step.source().members()) {
            var node = topology.node(id);
            if (node.isPresent() && node.get().slots().intersects(slots)) {
                if (!node.get().isUsable()) {
                    throw new NodeException(
                            placeOf(topology, step.source()),
                            Reason.CLUSTER_DOWN,
                            node.get().name() + " is down and no replica has taken over its slots");
                }
                return node.get();
            }
        }
        var leader = step.source().leader(topology);
        if (leader.isPresent()) {
            return leader.get();
        }
        return topology.node(step.source().primary())
                .filter(ClusterNode::isUsable)
                .orElse(otherwise);
    }

    Need need(Topology topology, int slot) throws Failure.StepFailed {
        var owner = topology.ownerOf(slot);
        if (owner.isPresent() && owner.get().id().equals(target.id())) {
            return isOpen(topology, slot) ? Need.SETTLE : Need.NOTHING;
        }
        if (owner.isPresent() && step.source().members().contains(owner.get().id())) {
            return Need.MOVE;
        }
        throw new Failure.StepFailed(
                "OWNER_CHANGED",
                "slot "
                        + slot
                        + " belongs to "
                        + owner.map(ClusterNode::name).orElse("nobody")
                        + ", neither to "
                        + step.sourceName()
                        + " nor to "
                        + step.targetName(),
                "slots moved so far stay with " + step.targetName(),
                clusterctl("check"));
    }

    static boolean isOpen(Topology topology, int slot) {
        return topology.nodes().stream().anyMatch(node -> node.isPrimary() && hasMark(node, slot));
    }

    static boolean hasMark(ClusterNode node, int slot) {
        for (OpenSlot open : node.openSlots()) {
            if (open.slot() == slot) {
                return true;
            }
        }
        return false;
    }

    /// Closes the slot if none of its keys has left the source. {@return the state it is in now}
    Left leave(int slot) {
        try {
            ClusterSnapshot snapshot = context.snapshot();
            var owner = snapshot.topology().ownerOf(slot);
            boolean closed =
                    snapshot.answerOf(source).isPresent()
                            && snapshot.answerOf(target).isPresent()
                            && !isOpen(snapshot.topology(), slot);
            if (closed && owner.isPresent() && owner.get().id().equals(source.id())) {
                return new Left(
                        true,
                        "slot "
                                + slot
                                + " and those after it stay with "
                                + source.name()
                                + "; none is half moved");
            }
            if (owner.isPresent() && owner.get().id().equals(target.id())) {
                return new Left(
                        !hasMark(owner.get(), slot),
                        "slot " + slot + " belongs to " + target.name());
            }
            long atTarget = context.client().countKeys(address(target), SlotSet.of(slot));
            if (atTarget == 0 && owner.isPresent() && owner.get().id().equals(source.id())) {
                context.client().setSlot(address(source), slot, new SlotState.Stable());
                context.client().setSlot(address(target), slot, new SlotState.Stable());
                return new Left(
                        true, "slot " + slot + " is closed again and belongs to " + source.name());
            }
            long atSource = context.client().countKeys(address(source), SlotSet.of(slot));
            return new Left(
                    false,
                    "slot "
                            + slot
                            + " is half moved: "
                            + atSource
                            + " keys at "
                            + source.name()
                            + ", "
                            + atTarget
                            + " at "
                            + target.name()
                            + "; clients are served all the time (ASK)");
        } catch (NodeException e) {
            return new Left(
                    false,
                    "slot "
                            + slot
                            + " may be half moved from "
                            + source.name()
                            + " to "
                            + target.name()
                            + "; its state cannot be read: "
                            + e.text());
        }
    }

    HostPort address(ClusterNode node) throws NodeException {
        HostPort address = node.address();
        if (address == null) {
            throw new NodeException(
                    someAddress(),
                    Reason.CLUSTER_DOWN,
                    "the address of " + node.id() + " is not known");
        }
        return address;
    }

    private HostPort placeOf(Topology topology, ShardRef shard) {
        return topology.node(shard.primary())
                .map(ClusterNode::address)
                .orElseGet(this::someAddress);
    }

    private HostPort someAddress() {
        return context.known().addresses().getFirst();
    }
}
