// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.Holds;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.workflow.migration.TargetShard;
import dev.dunlin.controlplane.workflow.plan.NodeProbe;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Compares the data that a plan sends to each node with that node's memory limit, before anything
/// changes.
///
/// Thread: the caller's; it asks the nodes and blocks.
final class PlanCheck {
    private final NodeClient client;
    private final ClusterSnapshot snapshot;
    private final Plan plan;
    private final Map<NodeId, List<Step.MigrateSlots>> movesByTarget;
    private final Map<NodeId, Long> incomingBytes = new HashMap<>();

    PlanCheck(NodeClient client, ClusterSnapshot snapshot, Plan plan) {
        this.client = client;
        this.snapshot = snapshot;
        this.plan = plan;
        this.movesByTarget =
                plan.moves().stream()
                        .collect(Collectors.groupingBy(move -> move.target().primary()));
    }

    /// Throws unless the replicas of all shards that get slots are in sync. A failed one may return
    /// and be elected (ADR 21).
    void requireReplicasInSync() throws NodeException {
        for (NodeId id : targets()) {
            TargetShard target = target(id);
            for (var replica : snapshot.topology().replicasOf(id)) {
                if (!replica.isUsable() && !target.lossless()) {
                    throw new NodeException(
                            target.primary(),
                            NodeException.Reason.REPLICA_NOT_IN_SYNC,
                            "its replica " + replica.name() + " has failed");
                }
            }
            target.requireReplicasInSync(info(target.primary()));
        }
    }

    /// {@return a warning for each shard that would be nearly full} Throws [Refused] if the slots
    /// do not fit, or are held.
    List<String> checkMoves() throws Refused, NodeException {
        SlotSet held = new Holds(snapshot).newest().slots();
        if (plan.moves().stream().anyMatch(move -> move.slots().intersects(held))) {
            throw new Refused(
                    Refused.Code.PRECONDITION,
                    "the slots " + held + " cannot move while they wait for a backup",
                    clusterctl("check"));
        }
        var warnings = new ArrayList<String>();
        for (NodeId id : targets()) {
            TargetShard target = target(id);
            NodeMemory memory = NodeMemory.of(info(target.primary()));
            if (!target.demand(memory, incomingBytesMax(id)).isTight() || incomingBytes(id) == 0) {
                continue;
            }
            var demand = target.demand(memory, incomingBytes(id));
            if (!demand.fits()) {
                throw noRoom(demand.text(), howToMakeRoom(memory));
            }
            if (demand.isTight()) {
                warnings.add("nearly full: " + demand.text());
            }
        }
        return warnings;
    }

    /// {@return a sentence for each node that the plan attaches or promotes, and whose limit is too
    /// low for its shard's data}
    List<String> smallReplicas() {
        var found = new ArrayList<String>();
        for (Step step : plan.steps()) {
            if (step instanceof Step.AttachReplica(Step.Member replica, Step.Member primary)) {
                tooSmall(replica, primary).ifPresent(found::add);
            } else if (step
                    instanceof Step.Promote(Step.Member replica, Step.Member primary, _, _)) {
                tooSmall(replica, primary).ifPresent(found::add);
            }
        }
        return found;
    }

    /// {@return what helps if one of these new nodes is among the [#smallReplicas]}
    static Advice howToEnlarge(List<NodeProbe> joining) {
        String node = joining.size() == 1 ? joining.getFirst().address().toString() : "that node";
        return Advice.of(
                joining.stream().anyMatch(each -> NodeMemory.of(each.info()).limitedByProcess())
                        ? "raise the memory limit (DUNLIN_MEMORY, or that of the container) of "
                                + node
                        : "raise maxmemory on " + node);
    }

    private Optional<String> tooSmall(Step.Member replica, Step.Member primary) {
        var answer = snapshot.topology().node(primary.id()).flatMap(snapshot::answerOf);
        if (answer.isEmpty()) {
            return Optional.empty();
        }
        try {
            NodeMemory memory = NodeMemory.of(answer.get().info());
            long limit = NodeMemory.of(info(replica.address())).limitBytes();
            // A cache is always full, and a replica of the same size is right for it.
            if (limit >= memory.limitBytes()) {
                return Optional.empty();
            }
            long bytes = memory.usedBytesWith(incomingBytes(primary.id()));
            return NodeMemory.fits(bytes, limit)
                    ? Optional.empty()
                    : Optional.of(
                            NodeMemory.comparison(replica.address(), bytes, limit)
                                    + ", so as a primary it would evict keys or refuse writes");
        } catch (NodeException _) {
            // The step itself waits for the node, or reports that it is down.
            return Optional.empty();
        }
    }

    /// A migration never evicts, so a full cache can shrink only after its limit was lowered for a moment.
    private Advice howToMakeRoom(NodeMemory memory) {
        if (memory.limitedByProcess()) {
            return Advice.of(NodeMemory.MORE_PROCESS_MEMORY);
        }
        long before = plan.shards().stream().filter(shard -> shard.slotsBefore() > 0).count();
        long after = plan.shards().stream().filter(shard -> shard.slotsAfter() > 0).count();
        if (after >= before) {
            return Advice.of(
                    "raise maxmemory on that node, delete keys, or add a shard (",
                    clusterctl("add-node"),
                    ")");
        }
        if (!memory.evicts() || memory.limitBytes() == NodeMemory.UNLIMITED) {
            return Advice.of("raise maxmemory on the nodes that stay, or delete keys");
        }
        // A tenth less than the share, because sizes are estimates.
        long kilobytes = memory.limitBytes() / 1024 * after / before * 9 / 10;
        return Advice.of(
                "to evict keys from all shards, run ",
                clusterctl("config set", "maxmemory=" + kilobytes + "kb"),
                " (then ",
                clusterctl("config rollback"),
                ", then this command again)");
    }

    static Refused noRoom(String text, Advice next) {
        return new Refused(Refused.Code.NO_ROOM, "not enough memory: " + text, next);
    }

    private List<NodeId> targets() {
        return plan.moves().stream()
                .map(move -> move.target().primary())
                .distinct()
                .filter(id -> !movesTo(id).isEmpty())
                .toList();
    }

    /// Leaves out the steps that only close the marks of slots that have arrived.
    private List<Step.MigrateSlots> movesTo(NodeId id) {
        return movesByTarget.getOrDefault(id, List.of()).stream()
                .filter(move ->
                        snapshot.topology()
                                .node(id)
                                .filter(target -> target.slots().containsAll(move.slots()))
                                .isEmpty())
                .toList();
    }

    /// {@return all that the sources have, which is known without sampling keys}
    private long incomingBytesMax(NodeId id) throws NodeException {
        long bytes = 0;
        for (Step.MigrateSlots move : movesTo(id)) {
            bytes += NodeMemory.of(info(address(move.source().primary()))).usedBytes();
        }
        return bytes;
    }

    private long incomingBytes(NodeId id) throws NodeException {
        Long known = incomingBytes.get(id);
        if (known != null) {
            return known;
        }
        long bytes = 0;
        for (Step.MigrateSlots move : movesTo(id)) {
            bytes += TargetShard.measure(client, address(move.source().primary()), move.slots());
        }
        incomingBytes.put(id, bytes);
        return bytes;
    }

    private TargetShard target(NodeId id) throws NodeException {
        return TargetShard.of(snapshot, id, address(id));
    }

    /// The node is a member, or joins in this plan.
    private HostPort address(NodeId id) throws NodeException {
        return snapshot.topology()
                .node(id)
                .map(ClusterNode::address)
                .or(() -> plan.joining(id).map(Step.Member::address))
                .orElseThrow(() ->
                        new NodeException(
                                snapshot.reports().keySet().iterator().next(),
                                NodeException.Reason.UNKNOWN_NODE,
                                "the address of " + id + " is not known"));
    }

    private Map<String, String> info(HostPort address) throws NodeException {
        var answer = snapshot.answered(address);
        return answer.isPresent() ? answer.get().info() : client.info(address);
    }
}
