// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.clusterbus.engine.DiskWatch;
import dev.dunlin.clusterbus.engine.InSyncStatus;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.lossless.InSyncMember;
import dev.dunlin.node.lossless.UncommittedKeys;

/// Connects lossless mode to the other parts of the node.
///
/// Thread: called on the node's loop.
final class InSyncHost implements InSyncMember.Host {
    private final NodeParts parts;
    private boolean retryScheduled;

    InSyncHost(NodeParts parts) {
        this.parts = parts;
    }

    @Override
    public void retrySoon() {
        if (!retryScheduled) {
            retryScheduled = true;
            parts.offer(() -> {
                retryScheduled = false;
                parts.retries.run();
            });
        }
    }

    @Override
    public void termLost() {
        parts.slotMigrator.roleChanged();
    }

    @Override
    public boolean isMigratingSlots() {
        return !parts.slotMigrator.leaving().isEmpty() || !parts.slotMigrator.coming().isEmpty();
    }

    @Override
    public boolean isInCommand() {
        return parts.runner.isRunning() || parts.context.busyScript().isRunning();
    }

    @Override
    public DiskWatch.State diskState() {
        if (parts.appendOnly.isFailing()) {
            return DiskWatch.State.FAILING;
        }
        return parts.appendOnly.holdsWrites()
                ? DiskWatch.State.BACKLOGGED
                : DiskWatch.State.WORKING;
    }

    @Override
    public long syncedOffset() {
        return parts.appendOnly.syncedOffset();
    }

    @Override
    public long nodeTimeoutMs() {
        return parts.settings.get(Directives.CLUSTER_NODE_TIMEOUT);
    }

    @Override
    public UncommittedKeys uncommittedKeys() {
        return parts.context.listeners().uncommittedKeys();
    }

    @Override
    public void report(InSyncStatus status, boolean urgent) {
        ClusterMember member = parts.membership.member();
        if (member != null) {
            member.report(status);
            if (urgent) {
                member.bus().statusChanged();
            }
        }
    }
}
