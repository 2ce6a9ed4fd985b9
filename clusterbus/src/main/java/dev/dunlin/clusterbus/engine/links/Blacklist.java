// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.links;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.wire.ext.ForgottenNodeExt;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Nodes that were forgotten and that gossip must not bring back for a while. A handshake still
/// brings them back.
public final class Blacklist {
    /// As many as a cluster can have nodes. When the list is full, a new entry replaces the one
    /// that expires first.
    static final int ENTRIES_MAX = 4096;

    private final TreeMap<NodeId, Long> expiryMs = new TreeMap<>();

    public void add(NodeId node, long untilMs, long nowMs) {
        expire(nowMs);
        if (expiryMs.size() >= ENTRIES_MAX && !expiryMs.containsKey(node)) {
            NodeId first = expiryMs.firstKey();
            for (var entry : expiryMs.entrySet()) {
                if (entry.getValue() < expiryMs.getOrDefault(first, Long.MAX_VALUE)) {
                    first = entry.getKey();
                }
            }
            expiryMs.remove(first);
        }
        expiryMs.put(node, untilMs);
    }

    public boolean contains(NodeId node, long nowMs) {
        Long until = expiryMs.get(node);
        return until != null && until > nowMs;
    }

    public void clear() {
        expiryMs.clear();
    }

    /// {@return the extensions that make other nodes forget the same nodes}
    List<ForgottenNodeExt> extensions(long nowMs) {
        if (expiryMs.isEmpty()) {
            return List.of();
        }
        expire(nowMs);
        var extensions = new ArrayList<ForgottenNodeExt>(expiryMs.size());
        expiryMs.forEach((node, until) -> {
            long ttlSeconds = (until - nowMs) / 1000;
            if (ttlSeconds > 0) {
                extensions.add(new ForgottenNodeExt(node, ttlSeconds));
            }
        });
        return extensions;
    }

    private void expire(long nowMs) {
        expiryMs.values().removeIf(until -> until <= nowMs);
    }
}
