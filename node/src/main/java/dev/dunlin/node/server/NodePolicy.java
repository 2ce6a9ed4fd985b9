// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.clusterbus.engine.CommitTracker.Stall;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.support.KeyRouting;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.lossless.InSyncMember;
import dev.dunlin.node.relay.PrimaryPort;
import dev.dunlin.node.replication.Failover;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.node.replication.sync.PrimaryAddress;
import dev.dunlin.node.resp.RespError;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What the node may do in its present state: expire keys, evict them, accept writes. The answers combine the role, pauses, loading, the
/// disk and memory.
///
/// Thread: called on the node's loop.
final class NodePolicy implements NodeState, PrimaryPort.Host {
    private final KeyRouting routing = new KeyRouting();
    private final NodeParts parts;

    NodePolicy(NodeParts parts) {
        this.parts = parts;
    }

    boolean mayExpire() {
        return mayExpireUnheld() && !parts.context.expiryHolds().isAny();
    }

    boolean mayExpireUnheld() {
        return mayChangeByItself() && !followsAnotherClock() && !isStandby();
    }

    boolean importsData() {
        return (followsAnotherClock() || parts.context.expiryHolds().isAny())
                && !parts.replication.isReplica();
    }

    /// {@return whether another server sends its writes here} They may be late, and must still find the keys that they change.
    private boolean followsAnotherClock() {
        return parts.settings.get(Directives.IMPORT_MODE)
                || parts.slotMigrator.importsFromRedis()
                || parts.guards.holdsOwnSlots();
    }

    boolean isWritableReplica() {
        return parts.replication.isReplica() && !parts.hotSettings.replicaReadOnly();
    }

    /// {@return whether the node may change its data without a command of a client or of its primary}
    boolean mayChangeByItself() {
        return !parts.replication.isReplica()
                && !parts.guards.isPaused(parts.loop.steadyMs())
                && !parts.loadProgress.isLoading()
                && mayChangeLosslessData();
    }

    /// In a lossless shard, only a primary that can commit changes data by itself.
    private boolean mayChangeLosslessData() {
        return holdsTermIfNeeded() && parts.inSync.stall() == Stall.NONE;
    }

    private boolean holdsTermIfNeeded() {
        return !parts.inSync.isLossless() || parts.inSync.isCommitting();
    }

    /// Stops counting the time for which clients wait for the lease, if that wait is over.
    void endLeaseWait() {
        if (parts.guards.mayServe() || !parts.guards.mayRecover()) {
            parts.stats.leaseWaits.end(parts.loop.steadyMs());
        }
    }

    boolean mayEvict() {
        return mayChangeLosslessData()
                && !parts.loadProgress.isLoading()
                && !parts.changeFeed.isReleasing()
                && !parts.guards.isPaused(parts.loop.steadyMs())
                && !(parts.replication.isReplica()
                        && parts.settings.get(Directives.REPLICA_IGNORE_MAX_MEMORY));
    }

    @Override
    public boolean isReplica() {
        return parts.replication.isReplica();
    }

    @Override
    public boolean isStandby() {
        return parts.changeFeed.refusesWrites();
    }

    @Override
    public boolean awaitsRole() {
        return parts.changeFeed.awaitsRole();
    }

    @Override
    public Optional<PrimaryAddress> primary() {
        return parts.clustered ? Optional.empty() : parts.replication.primary();
    }

    @Override
    public boolean isHandingOver() {
        return parts.replication.failoverState() == Failover.State.IN_PROGRESS;
    }

    @Override
    public boolean enoughReplicas() {
        return isReplica()
                || parts.replication
                        .asPrimary()
                        .acks()
                        .enoughForWrite(
                                parts.hotSettings.replicasToWriteMin(),
                                parts.hotSettings.replicasLagMaxSeconds(),
                                parts.loop.steadyMs());
    }

    @Override
    public boolean awaitsRepair() {
        return parts.loadProgress.files().damage() != null;
    }

    @Override
    public boolean isDataCurrent() {
        return !isReplica() || parts.replication.asReplica().linkState() == LinkState.CONNECTED;
    }

    @Override
    public boolean isLoading() {
        // Before it has joined its cluster, a node does not know where keys belong.
        return parts.loadProgress.isLoading()
                || (parts.clustered && parts.membership.member() == null);
    }

    @Override
    public @Nullable RespError writeError() {
        RespError error = parts.persistence.writeError();
        return error != null ? error : parts.appendOnly.refusal();
    }

    @Override
    public boolean holdsWrites() {
        return parts.appendOnly.holdsWrites()
                || parts.snapshots.holdsWrites()
                || parts.inSync.holdsWrites();
    }

    @Override
    public boolean holdsPublishers() {
        return parts.connections.replies().holdsPublishers();
    }

    @Override
    public InSyncMember inSync() {
        return parts.inSync;
    }

    @Override
    public boolean makeRoom() {
        return parts.memoryLimit.makeRoom();
    }

    @Override
    public boolean wasRefusedForMemory(Client client) {
        return parts.slotMigrator.wasRefusedForMemory(client);
    }

    @Override
    public boolean touchesKeysUnderWay(Client client, Command command, Args args) {
        return touchesLeavingKeys(client, command, args)
                || parts.slotMigrator.holdsWrites(client, command, args);
    }

    @Override
    public boolean touchesLeavingKeys(Client client, Command command, Args args) {
        return (parts.migrator.isSending()
                        && routing.mayUse(
                                parts.context,
                                client,
                                command,
                                args,
                                (database, its, key) ->
                                        parts.migrator.isSending(database, its.copy(key)),
                                parts.migrator::holdsScriptsOf))
                || parts.slotMigrator.holds(client, command, args);
    }

    @Override
    public boolean isLoadedPrimary() {
        return !isReplica() && !isLoading();
    }

    @Override
    public boolean mayWrite() {
        return parts.guards.mayServe() && holdsTermIfNeeded();
    }
}
