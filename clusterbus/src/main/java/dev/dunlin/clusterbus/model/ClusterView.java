// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.model;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.cluster.BusHistory;
import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.RoleRecord;
import dev.dunlin.base.cluster.SlotSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The cluster as one node sees it at one instant: everything a data node needs to route commands
/// and to answer CLUSTER queries.
///
/// Immutable; consecutive views share what did not change, so publishing one costs little.
///
/// @param asOfMs when it was made
/// @param myself this node's id
/// @param nodes every known node including this one and those in handshake, ascending by id
/// @param owners what each slot is bound to
/// @param migrating slots of this node that are being migrated away, with their targets
/// @param importing slots that are being imported by this node, with their sources
/// @param health the state that `CLUSTER INFO` shows, and the reason for it
/// @param currentEpoch the cluster's logical clock as known here
/// @param lease until when this node may serve as a primary
/// @param writesPausedUntilMs end of the pause for a manual failover, 0 when there is none
/// @param messages bus messages counted by type
/// @param inSync the state of lossless mode in this node's shard
/// @param identity null until the cluster has an id, and in a blank node
/// @param role that of the cluster in a pair of clusters
/// @param history the failures and outages that this node has seen
public record ClusterView(
        long asOfMs,
        NodeId myself,
        SortedMap<NodeId, NodeView> nodes,
        SlotOwners owners,
        Map<Integer, NodeId> migrating,
        Map<Integer, NodeId> importing,
        ClusterHealth health,
        long currentEpoch,
        WriteLeaseView lease,
        long writesPausedUntilMs,
        MessageCounts messages,
        InSyncView inSync,
        @Nullable ClusterIdentity identity,
        RoleRecord role,
        BusHistory history) {
    /// {@return this node}
    public NodeView me() {
        NodeView me = nodes.get(myself);
        Invariant.check(me != null, "a view contains its own node", myself);
        return java.util.Objects.requireNonNull(me);
    }

    /// {@return the node with this id, or null}
    public @Nullable NodeView node(NodeId id) {
        return nodes.get(id);
    }

    /// {@return the primary that `slot` is bound to, or null}
    public @Nullable NodeView ownerOf(int slot) {
        NodeId owner = owners.owner(slot);
        return owner == null ? null : nodes.get(owner);
    }

    /// {@return whether `slot` is bound to this node}
    public boolean isMine(int slot) {
        return myself.equals(owners.owner(slot));
    }

    public boolean isPrimary() {
        return me().isPrimary();
    }

    /// {@return this node's primary, or null when it is one itself or does not know it}
    public @Nullable NodeView myPrimary() {
        NodeId primary = me().primary();
        return primary == null ? null : nodes.get(primary);
    }

    /// {@return the replicas of this node} Each of them may be elected in its place, also one that
    /// has failed and returns. So each must have the keys of a slot before this node takes that
    /// slot from another shard (ADR 21).
    public List<NodeView> myReplicas() {
        return nodes.values().stream().filter(node -> myself.equals(node.primary())).toList();
    }

    /// {@return a replica of this node that has failed, or null}
    public @Nullable NodeView myFailedReplica() {
        return myReplicas().stream()
                .filter(node -> node.flags().isFailed())
                .findFirst()
                .orElse(null);
    }

    /// {@return the slots of this node if it is a primary, else those of its primary}
    public SlotSet myShardSlots() {
        NodeView primary = myPrimary();
        return (primary == null ? me() : primary).slots();
    }

    /// {@return the node to which this node's primary port leads, or null} It is the primary of this node's shard. If the shard has
    /// no slots, as when a node is being added, it is the owner of the first slot.
    public @Nullable NodeView servingPrimary() {
        NodeView primary = myPrimary();
        NodeView head = primary == null ? me() : primary;
        return head.slots().isEmpty() ? ownerOf(0) : head;
    }
}
