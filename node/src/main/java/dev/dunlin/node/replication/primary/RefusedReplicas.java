// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.ClusterView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/// The nodes that have recently asked for a sync, although they are not in this node's cluster.
///
/// Thread: the node's loop.
final class RefusedReplicas {
    /// A refused replica retries every second.
    private static final long REMEMBERED_MS = 10_000;

    private static final int NODES_MAX = 16;

    private record Refusal(String address, long steadyMs) {}

    private final SequencedMap<NodeId, Refusal> refusals = new LinkedHashMap<>();

    /// {@return whether this is news, and not a retry}
    boolean add(NodeId node, String address, long steadyMs) {
        forgetOld(steadyMs);
        if (refusals.size() == NODES_MAX && !refusals.containsKey(node)) {
            return false;
        }
        return refusals.put(node, new Refusal(address, steadyMs)) == null;
    }

    /// Forgets those that have joined. A new node may ask before gossip has introduced it.
    void clusterChanged(ClusterView view) {
        if (!refusals.isEmpty()) {
            refusals.keySet().removeIf(node -> MemberMatching.isMember(view, node));
        }
    }

    List<String> addresses(long steadyMs) {
        forgetOld(steadyMs);
        return refusals.values().stream().map(Refusal::address).toList();
    }

    private void forgetOld(long steadyMs) {
        refusals.values().removeIf(refusal -> steadyMs - refusal.steadyMs() > REMEMBERED_MS);
    }
}
