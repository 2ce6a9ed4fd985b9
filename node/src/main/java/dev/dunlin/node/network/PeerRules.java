// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.clusterbus.model.ClusterView;
import java.util.List;
import java.util.Set;

/// Says which peers a node has that is protected by a password, but whose bus is not (ADR 120).
final class PeerRules {
    /// The unspecified addresses, which lead to loopback too.
    private static final Set<String> UNSPECIFIED = Set.of("0.0.0.0", "::");

    private PeerRules() {}

    /// {@return whether the node is a member of a cluster that needs more than loopback} It keeps its peers, wherever they move.
    static boolean hasRemotePeers(ClusterView view) {
        return needsNetwork(
                view.nodes().values().stream()
                        .filter(node -> !node.flags().isHandshake())
                        .map(node -> node.address().ip())
                        .toList());
    }

    /// @param members the address of each member and of the node itself; empty where it is not known
    static boolean needsNetwork(List<String> members) {
        return members.size() > 1 && members.stream().anyMatch(ip -> !ip.isEmpty() && !isLocal(ip));
    }

    static boolean isLocal(String ip) {
        return Hosts.isLoopback(ip) || UNSPECIFIED.contains(Hosts.canonical(ip));
    }
}
