// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.OpenSlot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Everything a node must not forget about the cluster: the content of nodes.conf.
///
/// @param nodes one per known node except those in handshake, in no particular order; exactly one
///     of them is this node
/// @param openSlots this node's migrating and importing marks, ascending by slot
/// @param records what this node stores about lossless shards, ascending by shard
/// @param lost the nodes that an operator has declared lost, the oldest first
/// @param identity null until the cluster has an id
public record PersistedState(
        long currentEpoch,
        long lastVoteEpoch,
        List<PersistedNode> nodes,
        List<OpenSlot> openSlots,
        List<KeptRecord> records,
        List<NodeId> lost,
        @Nullable IdentityRecord identity) {
    public PersistedState {
        nodes = List.copyOf(nodes);
        openSlots = List.copyOf(openSlots);
        records = List.copyOf(records);
        lost = List.copyOf(lost);
    }

    /// The state of a node that has never heard of a lossless shard, or of an identity.
    public PersistedState(
            long currentEpoch,
            long lastVoteEpoch,
            List<PersistedNode> nodes,
            List<OpenSlot> openSlots) {
        this(currentEpoch, lastVoteEpoch, nodes, openSlots, List.of(), List.of(), null);
    }

    public PersistedState withIdentity(@Nullable IdentityRecord other) {
        return new PersistedState(
                currentEpoch, lastVoteEpoch, nodes, openSlots, records, lost, other);
    }

    /// {@return the line of the node that wrote the file}
    public PersistedNode myself() {
        for (PersistedNode node : nodes) {
            if (node.flags().isMyself()) {
                return node;
            }
        }
        throw new IllegalStateException("no node is myself");
    }
}
