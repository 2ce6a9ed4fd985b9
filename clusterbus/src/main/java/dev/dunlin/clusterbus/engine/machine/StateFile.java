// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.machine;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.OpenSlot;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.state.ClusterTable;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.KeptRecord;
import dev.dunlin.clusterbus.model.PersistedNode;
import dev.dunlin.clusterbus.model.PersistedState;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Converts between the table and the part of it that nodes.conf keeps.
public final class StateFile {
    /// Flags that have no meaning after a restart.
    private static final int VOLATILE = NodeFlags.MEET | NodeFlags.HANDSHAKE;

    private StateFile() {}

    /// {@return the state of a node that was never started}
    static PersistedState fresh(EngineConfig config, RandomGenerator random) {
        var myself =
                new PersistedNode(
                        NodeId.random(random),
                        config.announced(),
                        config.humanNodename(),
                        ShardId.random(random),
                        NodeFlags.of(NodeFlags.MYSELF | NodeFlags.PRIMARY),
                        null,
                        0,
                        0,
                        0,
                        true,
                        SlotSet.EMPTY);
        return new PersistedState(0, 0, List.of(myself), List.of());
    }

    public static PersistedState save(
            ClusterTable table, List<KeptRecord> records, List<NodeId> lost) {
        var nodes = new ArrayList<PersistedNode>(table.size());
        for (Node node : table.nodes()) {
            if (node.inHandshake()) {
                continue;
            }
            nodes.add(
                    new PersistedNode(
                            node.id(),
                            node.address,
                            node.details.humanNodename,
                            node.shardId(),
                            NodeFlags.of(node.flags() & ~VOLATILE),
                            node.primary == null ? null : node.primary.id(),
                            node.pings.pingSentMs,
                            node.pings.pongReceivedMs,
                            node.claimEpoch(),
                            node.isMyself() || node.linked(),
                            node.slots()));
        }
        var openSlots = new ArrayList<OpenSlot>();
        table.migrating.forEach(
                (slot, node) -> openSlots.add(new OpenSlot.Migrating(slot, node.id())));
        table.importing.forEach(
                (slot, node) -> openSlots.add(new OpenSlot.Importing(slot, node.id())));
        openSlots.sort(java.util.Comparator.comparingInt(OpenSlot::slot));
        return new PersistedState(
                table.currentEpoch(), table.lastVoteEpoch(), nodes, openSlots, records, lost, null);
    }

    /// Rebuilds the table. All timers restart now, so nothing that was outstanding before counts
    /// against a node.
    public static ClusterTable load(PersistedState state, RandomGenerator random, long nowMs) {
        PersistedNode me = state.myself();
        var table = new ClusterTable(node(me, random, nowMs));
        for (PersistedNode saved : state.nodes()) {
            if (!saved.flags().isMyself()) {
                table.add(node(saved, random, nowMs));
            }
        }
        long maxEpoch = state.currentEpoch();
        for (PersistedNode saved : state.nodes()) {
            Node node = known(table, saved.id());
            table.bind(saved.slots(), node);
            node.shareSlots(saved.slots());
            maxEpoch = Math.max(maxEpoch, node.configEpoch);
            Node primary = table.find(saved.primary());
            if (node.isReplica() && primary != null && primary != node) {
                table.setPrimary(node, primary);
                node.shardId(primary.shardId());
            }
        }
        table.restoreEpochs(maxEpoch, state.lastVoteEpoch());
        for (OpenSlot open : state.openSlots()) {
            switch (open) {
                case OpenSlot.Migrating(int slot, NodeId target) -> {
                    if (table.find(target) != null) {
                        table.migrating.put(slot, known(table, target));
                    }
                }
                case OpenSlot.Importing(int slot, NodeId source) -> {
                    if (table.find(source) != null) {
                        table.importing.put(slot, known(table, source));
                    }
                }
            }
        }
        return table;
    }

    private static Node known(ClusterTable table, NodeId id) {
        Node node = table.find(id);
        Invariant.check(node != null, "a saved node is loaded", id);
        return java.util.Objects.requireNonNull(node);
    }

    private static Node node(PersistedNode saved, RandomGenerator random, long nowMs) {
        int flags = saved.flags().bits() & ~VOLATILE;
        if ((flags & NodeFlags.REPLICA) == 0) {
            flags |= NodeFlags.PRIMARY;
        }
        ShardId shardId = saved.shardId();
        var node =
                new Node(
                        saved.id(),
                        shardId == null ? ShardId.random(random) : shardId,
                        flags,
                        saved.address(),
                        nowMs);
        node.details.name(saved.humanNodename());
        node.configEpoch = node.isReplica() ? 0 : saved.configEpoch();
        if (saved.pongReceivedMs() != 0) {
            node.pings.answeredOthers(nowMs);
        }
        node.pings.heard(nowMs);
        node.failure.startTimers(node, nowMs);
        return node;
    }
}
