// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.machine;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.RoleRecord;
import dev.dunlin.clusterbus.engine.failover.ManualFailover;
import dev.dunlin.clusterbus.engine.liveness.HistoryRecorder;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.lossless.LosslessMode;
import dev.dunlin.clusterbus.engine.state.ClusterState;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Builds views. Each shares with the one before it whatever did not change.
final class ViewBuilder {
    /// Times and offsets in a view may be this old; everything that matters for routing is current.
    private static final long TIMES_MS = 100;

    private final Core core;
    private final ClusterState state;
    private final WriteLease lease;
    private final ManualFailover manualFailover;
    private final LosslessMode lossless;
    private final HistoryRecorder recorder;
    private SortedMap<NodeId, NodeView> nodes = Collections.emptySortedMap();
    private long timesAtMs;

    ViewBuilder(
            Core core,
            ClusterState state,
            WriteLease lease,
            ManualFailover manualFailover,
            LosslessMode lossless,
            HistoryRecorder recorder) {
        this.core = core;
        this.state = state;
        this.lease = lease;
        this.manualFailover = manualFailover;
        this.lossless = lossless;
        this.recorder = recorder;
    }

    /// {@return whether times and offsets are due for a refresh}
    boolean isDue() {
        // A large cluster gets a millisecond for each node, so that the work in a second does not
        // grow.
        return core.nowMs - timesAtMs >= Math.max(TIMES_MS, core.table.size());
    }

    ClusterView build() {
        if (isDue()) {
            timesAtMs = core.nowMs;
            core.myself().header.ownOffset(core.status.offset());
            for (Node node : core.table.nodes()) {
                node.touch();
            }
        }
        if (nodesStale()) {
            // Copying a sorted map takes no comparisons.
            var fresh = new TreeMap<>(nodes);
            if (!refresh(fresh)) {
                fresh.clear();
                for (Node node : core.table.nodes()) {
                    fresh.put(node.id(), node.view());
                }
            }
            nodes = Collections.unmodifiableSortedMap(fresh);
        }
        return new ClusterView(
                core.nowMs,
                core.myself().id(),
                nodes,
                core.table.ownersView(),
                marks(core.table.migrating),
                marks(core.table.importing),
                state.health(),
                core.table.currentEpoch(),
                lease.view(),
                manualFailover.writesPausedUntilMs(),
                core.outbox.counts(),
                lossless.view(),
                core.identity == null ? null : core.identity.identity(),
                core.identity == null ? RoleRecord.NONE : core.identity.role(),
                recorder.history());
    }

    /// {@return whether `views` has the same nodes as the table, so that all views could be replaced}
    private boolean refresh(Map<NodeId, NodeView> views) {
        if (views.size() != core.table.size()) {
            return false;
        }
        Iterator<Node> inOrder = core.table.nodes().iterator();
        for (Map.Entry<NodeId, NodeView> entry : views.entrySet()) {
            Node node = inOrder.next();
            if (!node.id().equals(entry.getKey())) {
                return false;
            }
            entry.setValue(node.view());
        }
        return true;
    }

    private boolean nodesStale() {
        if (nodes.size() != core.table.size()) {
            return true;
        }
        for (Node node : core.table.nodes()) {
            if (node.viewStale()) {
                return true;
            }
        }
        return false;
    }

    private static Map<Integer, NodeId> marks(SortedMap<Integer, Node> open) {
        if (open.isEmpty()) {
            return Collections.emptyMap();
        }
        var ids = new TreeMap<Integer, NodeId>();
        open.forEach((slot, node) -> ids.put(slot, node.id()));
        return Collections.unmodifiableMap(ids);
    }
}
