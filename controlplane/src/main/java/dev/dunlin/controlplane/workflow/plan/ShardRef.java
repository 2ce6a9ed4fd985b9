// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow.plan;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One end of a move: a shard, whichever of its members is the primary when it is looked up.
///
/// A plan has to survive a failover, so a move names all members of the shard, not only the primary
/// at the time of the plan.
///
/// @param primary the primary when the plan was made
/// @param members all members then, the primary first
public record ShardRef(NodeId primary, List<NodeId> members) {
    /// Copies the list.
    public ShardRef {
        members = List.copyOf(members);
    }

    /// {@return the shard of this primary}
    public static ShardRef of(Topology topology, NodeId primary) {
        var members = new ArrayList<NodeId>();
        members.add(primary);
        topology.replicasOf(primary).forEach(node -> members.add(node.id()));
        return new ShardRef(primary, members);
    }

    /// {@return the member that leads the shard now: a usable primary, preferably one with slots}
    public Optional<ClusterNode> leader(Topology topology) {
        return members.stream()
                .flatMap(id -> topology.node(id).stream())
                .filter(ClusterNode::isUsablePrimary)
                .min(
                        Comparator.comparing((ClusterNode node) -> node.slots().isEmpty())
                                .thenComparingInt(node -> members.indexOf(node.id())));
    }

    /// {@return a sentence that says so, if all members have left the cluster or follow another primary} Waiting for a leader cannot help then.
    ///
    /// @param name how the plan calls the shard
    public Optional<String> dissolved(Topology topology, String name) {
        List<ClusterNode> left =
                members.stream().flatMap(id -> topology.node(id).stream()).toList();
        if (left.isEmpty()) {
            return Optional.of(name + " has left the cluster");
        }
        if (left.stream()
                .anyMatch(node -> node.primary() == null || members.contains(node.primary()))) {
            return Optional.empty();
        }
        return Optional.ofNullable(left.getFirst().primary())
                .flatMap(topology::node)
                .map(primary ->
                        left.getFirst().name() + " has become a replica of " + primary.name());
    }

    /// {@return the shard, or null while it has no primary that answers}
    public @Nullable ShardDurability durability(ClusterSnapshot snapshot) {
        return leader(snapshot.topology())
                .filter(leader -> snapshot.answerOf(leader).isPresent())
                .map(leader -> ShardDurability.of(snapshot, leader))
                .orElse(null);
    }
}
