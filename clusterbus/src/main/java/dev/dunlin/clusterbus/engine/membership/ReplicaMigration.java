// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.membership;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.clusterbus.engine.state.ClusterState;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Moves a spare replica to a primary that has lost all of its own (cluster spec, "Replica
/// migration").
///
/// One replica moves at a time: the one with the smallest id among all replicas of the primaries
/// that have the most.
public final class ReplicaMigration {
    private static final long ORPHANED_MS_MIN = 5000;

    private final Core core;
    private final ClusterState state;
    private final Roles roles;

    /// Since when a primary has had slots and no working replica.
    private final TreeMap<Node, Long> orphanedSinceMs = new TreeMap<>();

    public ReplicaMigration(Core core, ClusterState state, Roles roles) {
        this.core = core;
        this.state = state;
        this.roles = roles;
    }

    public void tick() {
        if (!orphanedSinceMs.isEmpty()) {
            orphanedSinceMs
                    .keySet()
                    .removeIf(node -> !core.table.contains(node) || !isOrphan(node));
        }
        for (Node node : core.table.nodes()) {
            if (isOrphan(node)) {
                orphanedSinceMs.putIfAbsent(node, core.nowMs);
            }
        }
        Node target = decide();
        if (target != null) {
            core.info("replica migrates target=" + target.id());
            roles.replicate(target);
        }
    }

    private static boolean isOrphan(Node node) {
        if (!node.leadsSlots() || node.isFailed() || !node.has(NodeFlags.MIGRATE_TO)) {
            return false;
        }
        for (Node replica : node.replicas) {
            if (!replica.isFailed()) {
                return false;
            }
        }
        return true;
    }

    private @Nullable Node decide() {
        Node myself = core.myself();
        Node primary = myself.primary;
        if (primary == null
                || !core.config.allowReplicaMigration()
                || !state.ok()
                || core.records.mine() != null
                || primary.workingReplicas() <= Math.max(1, core.config.migrationBarrier())) {
            return null;
        }
        int most = 0;
        Node orphan = null;
        for (Node node : core.table.nodes()) {
            if (!node.isPrimary() || node.isFailed()) {
                continue;
            }
            most = Math.max(most, node.workingReplicas());
            if (orphan == null
                    && core.nowMs - orphanedSinceMs.getOrDefault(node, core.nowMs)
                            > ORPHANED_MS_MIN) {
                orphan = node;
            }
        }
        if (orphan == null || primary.workingReplicas() != most) {
            return null;
        }
        for (Node node : core.table.nodes()) {
            if (node.isPrimary()
                    && node.workingReplicas() == most
                    && !node.replicas.isEmpty()
                    && node.replicas.getFirst().compareTo(myself) < 0) {
                return null;
            }
        }
        return orphan;
    }
}
