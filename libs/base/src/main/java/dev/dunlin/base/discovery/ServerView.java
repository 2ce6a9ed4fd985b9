// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.discovery;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What the server at one address says about its cluster.
///
/// @param nodes its `CLUSTER NODES`; empty for a server without cluster mode, and for a cluster of which only an application's port can be reached
/// @param clusterInfo its `CLUSTER INFO`
public record ServerView(
        HostPort address, List<ClusterNode> nodes, Map<String, String> clusterInfo) {
    /// {@return whether the node with this `CLUSTER INFO` has heard that a recovery declared it lost}
    public static boolean isDeclaredLost(Map<String, String> clusterInfo) {
        return clusterInfo.containsKey("cluster_declared_lost");
    }

    public Optional<ClusterIdentity> identity() {
        return ClusterIdentity.of(clusterInfo);
    }

    /// {@return the addresses of all nodes that it lists, in order}
    public List<HostPort> members() {
        return Stream.concat(
                        self().map(own -> own.address() == null ? address : own.address()).stream(),
                        peerAddresses().stream())
                .distinct()
                .sorted()
                .toList();
    }

    /// {@return the addresses of the other nodes, the owners of slots first}
    List<HostPort> peerAddresses() {
        return peers().sorted(Comparator.comparing(node -> node.slots().isEmpty()))
                .flatMap(node -> Stream.ofNullable(node.address()))
                .distinct()
                .toList();
    }

    Stream<ClusterNode> peers() {
        return nodes.stream()
                .filter(node -> !node.flags().isMyself() && !node.flags().isHandshake());
    }

    private Optional<ClusterNode> self() {
        return nodes.stream().filter(node -> node.flags().isMyself()).findFirst();
    }

    Set<NodeId> nodeIds() {
        return nodes.stream().map(ClusterNode::id).collect(Collectors.toSet());
    }

    boolean lists(ServerView other) {
        return other.self().filter(node -> nodeIds().contains(node.id())).isPresent();
    }

    long currentEpoch() {
        return Info.number(clusterInfo, "cluster_current_epoch", 0);
    }

    boolean hasSlots() {
        return nodes.stream().anyMatch(node -> !node.slots().isEmpty());
    }

    /// {@return whether a recovery has left only this node} Unlike other nodes that are alone, it proves that no other is a member.
    boolean isOnlySurvivor() {
        return nodes.size() == 1 && hasSlots() && knowsOfRecovery();
    }

    boolean knowsOfRecovery() {
        return Info.number(clusterInfo, "cluster_lost_nodes", 0) > 0;
    }

    boolean isAmong(List<HostPort> addresses) {
        return addresses.contains(self().map(ClusterNode::address).orElse(address));
    }
}
