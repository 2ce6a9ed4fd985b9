// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.network;

import dev.dunlin.clusterbus.model.ClusterView;
import java.util.List;
import java.util.regex.Pattern;

/// Says which peers a node has that is protected by a password, but whose bus is not (ADR 120).
final class PeerRules {
    /// The loopback addresses, and the unspecified ones, which lead there too.
    private static final Pattern LOCAL =
            Pattern.compile("(?i)(::ffff:)?127(\\.\\d{1,3}){3}|0\\.0\\.0\\.0|[0:]*:0*1?");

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
        return LOCAL.matcher(ip).matches();
    }
}
