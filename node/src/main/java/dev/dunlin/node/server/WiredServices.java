// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.audit.AuditLog;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.cluster.PeerCall;
import dev.dunlin.node.cluster.PeerCredentials;
import dev.dunlin.node.command.services.Migrator;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.command.services.Shutdown;
import dev.dunlin.node.command.services.SlotMigrations;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.config.BufferShares;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.feed.ChangeFeed;
import dev.dunlin.node.heap.HeapAccount;
import dev.dunlin.node.loop.Timer;
import dev.dunlin.node.lossless.InSyncMember;
import dev.dunlin.node.network.Network;
import dev.dunlin.node.observe.Observation;
import dev.dunlin.node.persistence.api.AppendOnly;
import dev.dunlin.node.persistence.api.Persistence;
import dev.dunlin.node.persistence.api.SetAsideCopies;
import dev.dunlin.node.pubsub.PubSub;
import dev.dunlin.node.records.HeldSlots;
import dev.dunlin.node.records.NodeRecords;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.node.restart.RestartProbe;
import dev.dunlin.node.sentinel.Sentinel;
import dev.dunlin.node.stored.ConfigurationStore;
import dev.dunlin.node.tracking.Tracking;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The parts of a running node, as commands see them.
///
/// Thread: called on the node's loop.
final class WiredServices implements NodeServices {
    private final NodeParts parts;

    WiredServices(NodeParts parts) {
        this.parts = parts;
    }

    @Override
    public HeapAccount heap() {
        return parts.heap;
    }

    @Override
    public long steadyMs() {
        return parts.loop.steadyMs();
    }

    @Override
    public Instant exactTime() {
        return parts.wallClock.instant();
    }

    @Override
    public Timer after(long delayMs, Runnable task) {
        return parts.loop.timer(delayMs, task);
    }

    @Override
    public boolean scriptRuns(long runningMs, boolean hasWritten) {
        parts.loop.turn();
        return parts.longScripts.check(runningMs, hasWritten);
    }

    @Override
    public void scriptEnded() {
        parts.longScripts.ended();
    }

    @Override
    public void serveOthers() {
        // As in Redis, a script that is over the busy threshold sees changes of the cluster.
        parts.guards.releaseState();
        parts.connections.busy().serve();
        parts.longScripts.releaseClients();
    }

    @Override
    public void othersServed() {
        parts.connections.busy().end();
    }

    @Override
    public PubSub pubSub() {
        return parts.pubSub;
    }

    @Override
    public Tracking tracking() {
        return parts.tracking;
    }

    @Override
    public Shutdown shutdown() {
        return parts.shutdown;
    }

    @Override
    public void purgeMemory() {
        parts.defragmentation.purge();
    }

    @Override
    public boolean isLoading() {
        return parts.loadProgress.isLoading();
    }

    @Override
    public AppendOnly appendOnly() {
        return parts.appendOnly;
    }

    @Override
    public SetAsideCopies setAside() {
        return parts.setAside;
    }

    @Override
    public Persistence persistence() {
        return parts.persistence;
    }

    @Override
    public Observation observation() {
        return parts.observation;
    }

    @Override
    public AuditLog auditLog() {
        return parts.auditLog;
    }

    @Override
    public KeyspaceStats stats() {
        return parts.stats;
    }

    @Override
    public boolean clusterEnabled() {
        return parts.clustered;
    }

    @Override
    public @Nullable ClusterMember cluster() {
        return parts.membership.member();
    }

    @Override
    public void callPeer(NodeView peer, List<String> command, Consumer<String> onFailure) {
        int timeoutMs =
                (int)
                        Math.min(
                                Integer.MAX_VALUE,
                                parts.settings.get(Directives.CLUSTER_NODE_TIMEOUT));
        new PeerCall(
                        peer.id(),
                        PeerCredentials.of(parts.settings),
                        command,
                        timeoutMs,
                        _ -> {},
                        onFailure)
                .send(
                        parts.loop,
                        parts.network::toPeer,
                        peer.address().ip(),
                        peer.address().port());
    }

    @Override
    public Replication replication() {
        return parts.replication;
    }

    @Override
    public InSyncMember inSync() {
        return parts.inSync;
    }

    @Override
    public Migrator migrator() {
        return parts.migrator;
    }

    @Override
    public SlotMigrations slotMigrations() {
        return parts.slotMigrator;
    }

    @Override
    public boolean hasRoomForMigratedKey(long payloadBytes) {
        return parts.memoryLimit.hasRoomForMigratedKey(payloadBytes);
    }

    @Override
    public Collection<Client> clients() {
        if (!isLinkedToPrimary()) {
            return parts.clients.all();
        }
        List<Client> all = new ArrayList<>(parts.clients.all());
        all.add(parts.dataSet.primary());
        return all;
    }

    @Override
    public @Nullable Client client(long id) {
        return isLinkedToPrimary() && parts.dataSet.primary().id() == id
                ? parts.dataSet.primary()
                : parts.clients.find(id);
    }

    private boolean isLinkedToPrimary() {
        return parts.replication.asReplica().linkState() == LinkState.CONNECTED;
    }

    @Override
    public void pauseClients(long untilMs, boolean onlyWrites) {
        parts.guards.pauseClients(untilMs, onlyWrites, parts.loop.steadyMs());
    }

    @Override
    public void unpauseClients() {
        parts.guards.unpauseClients();
        // Not before the current batch is done: another client's commands
        // must not run in the middle of it.
        parts.loop.submit(() -> {
            parts.loop.turn();
            parts.retries.run();
        });
    }

    @Override
    public CommandTable commands() {
        return parts.commands;
    }

    @Override
    public Settings settings() {
        return parts.settings;
    }

    @Override
    public BufferShares bufferShares() {
        return parts.shares;
    }

    @Override
    public boolean mayExpire() {
        return parts.policy.mayExpire();
    }

    @Override
    public boolean mayExpireUnheld() {
        return parts.policy.mayExpireUnheld();
    }

    @Override
    public boolean importsData() {
        return parts.policy.importsData();
    }

    @Override
    public boolean isWritableReplica() {
        return parts.policy.isWritableReplica();
    }

    @Override
    public ConfigurationStore storedConfiguration() {
        return parts.storedConfiguration;
    }

    @Override
    public ChangeFeed changeFeed() {
        return parts.changeFeed;
    }

    @Override
    public boolean hasRoomForStandby() {
        return parts.memoryLimit.hasRoomForStandby();
    }

    @Override
    public boolean isOverMemoryLimit() {
        return !parts.memoryLimit.makeRoom();
    }

    @Override
    public HeldSlots heldSlots() {
        return parts.heldSlots;
    }

    @Override
    public NodeRecords records() {
        return parts.records;
    }

    @Override
    public RestartProbe restartProbe() {
        return parts.restartProbe;
    }

    @Override
    public Network network() {
        return parts.network;
    }

    @Override
    public void writeStoredLibraries() {
        parts.libraryWriter.write();
    }

    @Override
    public CommandTable sentinelCommands() {
        return parts.sentinelCommands;
    }

    @Override
    public Sentinel sentinel() {
        return parts.sentinel;
    }
}
