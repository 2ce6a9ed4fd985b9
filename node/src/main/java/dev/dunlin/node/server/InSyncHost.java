// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.clusterbus.engine.DiskWatch;
import dev.dunlin.clusterbus.engine.InSyncStatus;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.lossless.InSyncMember;
import dev.dunlin.node.lossless.UncommittedKeys;
import dev.dunlin.node.migration.SlotMigrator;
import dev.dunlin.node.persistence.AppendOnlyFile;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Connects lossless mode to the other parts of the node.
///
/// Thread: called on the node's loop.
final class InSyncHost implements InSyncMember.Host {
    private final Executor loop;
    private final Settings settings;
    private final CommandContext context;
    private final SlotMigrator slotMigrator;
    private final AppendOnlyFile appendOnly;
    private final Retries retries;
    private final Supplier<@Nullable ClusterMember> cluster;
    private boolean retryScheduled;

    InSyncHost(
            Executor loop,
            Settings settings,
            CommandContext context,
            SlotMigrator slotMigrator,
            AppendOnlyFile appendOnly,
            Retries retries,
            Supplier<@Nullable ClusterMember> cluster) {
        this.loop = loop;
        this.settings = settings;
        this.context = context;
        this.slotMigrator = slotMigrator;
        this.appendOnly = appendOnly;
        this.retries = retries;
        this.cluster = cluster;
    }

    @Override
    public void retrySoon() {
        if (!retryScheduled) {
            retryScheduled = true;
            loop.execute(() -> {
                retryScheduled = false;
                retries.run();
            });
        }
    }

    @Override
    public void termLost() {
        slotMigrator.roleChanged();
    }

    @Override
    public boolean holdsLease() {
        ClusterMember member = cluster.get();
        return member != null && member.mayServe() && member.isPrimary();
    }

    @Override
    public boolean mayRegainLease() {
        ClusterMember member = cluster.get();
        return member != null && member.isPrimary() && member.view().health().ok();
    }

    @Override
    public boolean isMigratingSlots() {
        return !slotMigrator.leaving().isEmpty() || !slotMigrator.coming().isEmpty();
    }

    @Override
    public boolean isInCommand() {
        return context.runner().isRunning() || context.busyScript().isRunning();
    }

    @Override
    public DiskWatch.State diskState() {
        if (appendOnly.isFailing()) {
            return DiskWatch.State.FAILING;
        }
        return appendOnly.holdsWrites() ? DiskWatch.State.BACKLOGGED : DiskWatch.State.WORKING;
    }

    @Override
    public long syncedOffset() {
        return appendOnly.syncedOffset();
    }

    @Override
    public long nodeTimeoutMs() {
        return settings.get(Directives.CLUSTER_NODE_TIMEOUT);
    }

    @Override
    public UncommittedKeys uncommittedKeys() {
        return context.listeners().uncommittedKeys();
    }

    @Override
    public void report(InSyncStatus status, boolean urgent) {
        ClusterMember member = cluster.get();
        if (member != null) {
            member.report(status);
            if (urgent) {
                member.bus().statusChanged();
            }
        }
    }
}
