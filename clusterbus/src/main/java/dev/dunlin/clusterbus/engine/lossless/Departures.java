// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.state.Core;
import java.util.TreeMap;

/// The nodes that an operator is about to remove or to move to another shard. They are neither members nor keepers for a minute. A lost node never is.
final class Departures {
    private static final long DURATION_MS = 60_000;

    private final Core core;
    private final TreeMap<NodeId, Long> untilMs = new TreeMap<>();

    Departures(Core core) {
        this.core = core;
    }

    void add(NodeId node) {
        untilMs.values().removeIf(until -> until <= core.nowMs);
        untilMs.put(node, core.nowMs + DURATION_MS);
    }

    boolean contains(NodeId node) {
        return untilMs.getOrDefault(node, 0L) > core.nowMs || core.lost.contains(node);
    }
}
