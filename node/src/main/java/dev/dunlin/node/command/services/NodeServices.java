// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.services;

import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.audit.AuditLog;
import dev.dunlin.node.cluster.ClusterMember;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.stats.KeyspaceStats;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.config.BufferShares;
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
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.restart.RestartProbe;
import dev.dunlin.node.sentinel.Sentinel;
import dev.dunlin.node.stored.ConfigurationStore;
import dev.dunlin.node.tracking.Tracking;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The parts of a node that commands use besides the keyspace.
///
/// Thread: called on the node's loop.
public interface NodeServices {
    KeyspaceStats stats();

    /// {@return the account on which everything draws that the node keeps in the Java heap for its clients}
    HeapAccount heap();

    /// {@return whether this node may delete expired keys now} A replica leaves that to its primary. No node does it while
    /// writes are paused, while it loads its data set, or in `import-mode`.
    boolean mayExpire();

    /// {@return the same for keys that had expired before the time of the `ExpiryHolds`}
    default boolean mayExpireUnheld() {
        return mayExpire();
    }

    /// {@return whether another program copies a data set to this primary (`import-mode`)}
    boolean importsData();

    /// {@return whether this node is a replica on which clients may write (`replica-read-only no`)}
    boolean isWritableReplica();

    /// {@return the node's role, log, replicas and link to its primary}
    Replication replication();

    /// {@return the format with field TTLs that the connected replicas read, if any names one}
    default Optional<DataFormat> formatOfReplicas() {
        return replication().asPrimary().formatOfReplicas();
    }

    /// {@return whether this node follows a primary whose JSON commands have Valkey's rules}
    default boolean followsValkeyJson() {
        return replication().asReplica().followsValkeyJson();
    }

    /// {@return whether a Valkey replica is attached}
    default boolean feedsValkey() {
        return replication().asPrimary().feedsValkey();
    }

    /// Gives Valkey replicas the running write only as part of a snapshot.
    default void keepWriteFromValkey() {
        replication().asPrimary().keepWriteFromValkey();
    }

    /// {@return this node's part in lossless mode}
    InSyncMember inSync();

    /// {@return the part that sends keys to other nodes}
    Migrator migrator();

    /// {@return the part that migrates slots to and from other nodes}
    SlotMigrations slotMigrations();

    /// {@return whether the node can keep a migrated key that it has just built, without evicting}
    boolean hasRoomForMigratedKey(long payloadBytes);

    /// {@return the node's membership in its cluster; null without a cluster, and until the node has joined it}
    @Nullable ClusterMember cluster();

    /// Sends a command to another member, with this node's credentials.
    ///
    /// @param onFailure gets the reason if it has not succeeded
    void callPeer(NodeView peer, List<String> command, Consumer<String> onFailure);

    /// {@return whether the node belongs to a cluster}
    boolean clusterEnabled();

    /// {@return all connected clients}
    Collection<Client> clients();

    /// {@return the one of [#clients] that has this id, or null}
    @Nullable Client client(long id);

    CommandTable commands();

    /// {@return the commands of the Sentinel port}
    CommandTable sentinelCommands();

    /// {@return the node in its part as a Sentinel}
    Sentinel sentinel();

    /// {@return the values of all directives}
    Settings settings();

    /// {@return the fixed limits of buffers}
    BufferShares bufferShares();

    /// {@return what the node records about itself, such as the slow log and latency events}
    Observation observation();

    AuditLog auditLog();

    /// Pauses clients, for CLIENT PAUSE. If a pause is running, the later end counts, and a
    /// pause of all commands wins over one of writes.
    ///
    /// @param untilMs a time of [#steadyMs]
    void pauseClients(long untilMs, boolean onlyWrites);

    /// Ends a pause of [#pauseClients].
    void unpauseClients();

    /// {@return the time in milliseconds for durations and deadlines; unlike the machine's clock,
    /// this clock cannot be set}
    long steadyMs();

    /// {@return the date and time at this instant, by the clock that keys expire by}
    Instant exactTime();

    /// Runs `task` on the loop after `delayMs`, in a turn of its own.
    ///
    /// @return a timer that can cancel the task
    Timer after(long delayMs, Runnable task);

    /// Says that a script is still running. Otherwise the cluster would take the node for dead.
    ///
    /// @return whether the script is over `cluster-script-timeout`
    boolean scriptRuns(long runningMs, boolean hasWritten);

    /// Called when any script has ended.
    void scriptEnded();

    /// Serves other clients in the middle of a script that takes long. They get [BusyScript#error] for most commands.
    void serveOthers();

    /// Called when such a script has ended.
    void othersServed();

    /// Returns free memory to the operating system, in turns of its own.
    void purgeMemory();

    /// {@return all subscriptions of clients}
    PubSub pubSub();

    /// {@return the clients that hear of changed keys}
    Tracking tracking();

    /// {@return the data set on disk}
    Persistence persistence();

    SetAsideCopies setAside();

    /// {@return the append-only file}
    AppendOnly appendOnly();

    /// {@return the part that shuts the node down}
    Shutdown shutdown();

    /// {@return whether a data set is being loaded}
    boolean isLoading();

    /// {@return the node's copy of the cluster's stored configuration}
    ConfigurationStore storedConfiguration();

    RestartProbe restartProbe();

    Network network();

    ChangeFeed changeFeed();

    /// {@return whether a standby has memory for more writes of its source}
    boolean hasRoomForStandby();

    /// {@return whether the data takes more than the node allows, although it has evicted what it may}
    boolean isOverMemoryLimit();

    /// {@return false if a replica that could take over is attached, and would lose the receipts}
    default boolean replicasKeepReceipts() {
        return replication().asPrimary().replicasKeepReceipts();
    }

    HeldSlots heldSlots();

    NodeRecords records();

    /// Writes the libraries that the stored configuration has changed, if this node may change its data now.
    void writeStoredLibraries();
}
