// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigurationStamp;
import dev.dunlin.clusterbus.BusConfig;
import dev.dunlin.clusterbus.ClusterBus;
import dev.dunlin.clusterbus.ClusterHost;
import dev.dunlin.clusterbus.SteadyClock;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.engine.InSyncStatus;
import dev.dunlin.clusterbus.model.ClusterHealth;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.model.WriteLeaseView;
import dev.dunlin.clusterbus.store.NodesConfException;
import dev.dunlin.clusterbus.transport.BusTransport;
import dev.dunlin.clusterbus.wire.PublishBody;
import dev.dunlin.node.resp.RespError;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Connects the data node to the cluster bus: passes the bus's orders to the node's loop, and the node's status to the bus.
///
/// ```
///   node loop                                      bus loop
///   route(), view(), execute() ---- asks ----->    ClusterBus
///   Orders (on the loop)       <--- orders ----    ClusterMember
/// ```
///
/// Thread: methods of [ClusterHost] are called on the bus loop; all others on the node's loop.
public final class ClusterMember implements ClusterHost, AutoCloseable {
    /// What the bus asks the node to do. All methods except [#submit] are called on the node's loop, in the order in which
    /// the bus gave the orders.
    public interface Orders {
        /// Runs `task` on the node's loop. Called on the bus loop.
        void submit(Runnable task);

        /// Same as [#submit], but `task` waits until the loop wakes up for another reason.
        void submitWithoutWakeUp(Runnable task);

        /// The view of the cluster has changed, so clients that were held may be served or redirected now.
        void viewChanged(ClusterView view);

        void replicateFrom(NodeId primary, String ip, int port, boolean fullSync);

        void becomePrimary(HistoryStamp stamp);

        /// See [ClusterHost#beginHistory].
        void beginHistory(HistoryStamp stamp);

        void emptyDatabase();

        /// This replica was told to leave its shard. It is about to become a primary, but replaces none.
        void leftShard();

        /// {@return whether this replica has a whole data set of its shard, however old}
        boolean hasWholeDataSet(ClusterView view);

        /// This replica was told to take over, and waits until it has everything that its primary wrote.
        void takingOver(ClusterCommand.FailoverMode mode);

        /// An operator has told this node to lead its lossless shard, whatever it lacks.
        ///
        /// @param before the view before that command
        void acceptingLoss(ClusterView before);

        void pauseWrites(long untilMs);

        void resumeWrites();

        /// Calls [ClusterMember#report(HostStatus)] with the current state of replication.
        void report();

        /// Same as [#submit], but after `delayMs`.
        void submitAfter(long delayMs, Runnable task);

        void dropSlotKeys(SlotSet slots);

        void deliver(boolean sharded, PublishBody body);

        /// The bus has failed and will not recover: stop the node.
        void busFailed(Throwable cause);
    }

    private final Orders orders;
    private final boolean tlsCluster;
    private final BooleanSupplier tlsReplication;
    private final LongSupplier millisSinceLastTurn;
    private final Supplier<ConfigurationStamp> configuration;
    private final ClusterBus bus;
    private final MessagesWaiting messages = new MessagesWaiting(HeapBudget.queueBytesMax());
    private volatile HostStatus status;
    private volatile InSyncStatus inSyncStatus;

    // Owned by the node's loop.
    private RoutingTable routing;
    private ClusterView view;
    private boolean holdsView;
    private final LeavingSlots leaving = new LeavingSlots();
    private SlotRouter.Options options = new SlotRouter.Options(EndpointType.IP, false, true);

    /// By slot, the number of the last outgoing migration attempt that began in this process.
    private final Map<Integer, Long> moves = new HashMap<>();

    private long lastMove;

    /// When the last freeze of the node ended, by the bus's clock, or 0. The node serves only under a lease
    /// that was confirmed later.
    private long frozenUntilMs;

    private ClusterMember(
            BusConfig config,
            BooleanSupplier tlsReplication,
            BusTransport transport,
            Orders orders,
            HostStatus loaded,
            long incarnation,
            SteadyClock clock,
            LongSupplier millisSinceLastTurn,
            Supplier<ConfigurationStamp> configuration)
            throws IOException, NodesConfException {
        this.orders = orders;
        this.status = loaded;
        this.inSyncStatus = InSyncStatus.of(incarnation, false, 0);
        this.tlsCluster = config.tls();
        this.tlsReplication = tlsReplication;
        this.millisSinceLastTurn = millisSinceLastTurn;
        this.configuration = configuration;
        this.bus = ClusterBus.start(config, this, transport, clock);
        this.view = bus.view();
        this.routing = RoutingTable.of(view, null);
    }

    /// Starts the bus and joins the cluster. Must be called after the data set was loaded.
    ///
    /// @param tlsReplication whether a replica connects to its primary's TLS port; called on the node's loop
    /// @param loaded the position of the loaded data set
    /// @param incarnation that of the loaded data set
    /// @param clock the clock of the node's loop
    /// @param millisSinceLastTurn tells how long ago the node's loop last polled its sockets; called on the bus loop
    /// @param configuration tells the version of the stored configuration; called on the bus loop
    /// @throws NodesConfException when nodes.conf is broken or in use
    /// @throws IOException when it cannot be read or written, or the bus port is taken
    public static ClusterMember join(
            BusConfig config,
            BooleanSupplier tlsReplication,
            BusTransport transport,
            Orders orders,
            HostStatus loaded,
            long incarnation,
            SteadyClock clock,
            LongSupplier millisSinceLastTurn,
            Supplier<ConfigurationStamp> configuration)
            throws IOException, NodesConfException {
        return new ClusterMember(
                config,
                tlsReplication,
                transport,
                orders,
                loaded,
                incarnation,
                clock,
                millisSinceLastTurn,
                configuration);
    }

    /// {@return the cluster as this node sees it now, or as it saw it at [#holdView]}
    public ClusterView view() {
        if (!holdsView) {
            refreshView();
        }
        return view;
    }

    /// Keeps the current view until [#releaseView], whatever the bus learns meanwhile.
    public void holdView() {
        refreshView();
        holdsView = true;
    }

    public void releaseView() {
        holdsView = false;
    }

    @SuppressWarnings("ReferenceEquality") // A view is immutable, and each change is a new one.
    private void refreshView() {
        ClusterView latest = bus.view();
        if (latest != view) {
            view = latest;
            routing = RoutingTable.of(latest, routing);
            leaving.viewChanged(latest);
        }
    }

    /// Same as [ClusterView#isPrimary], but without a search.
    public boolean isPrimary() {
        view();
        return routing.isPrimary();
    }

    /// {@return whether the cluster was recovered without this node}
    public boolean isLost() {
        return view().health().reason() == ClusterHealth.Reason.LOST;
    }

    /// {@return whether this node is a primary with slots}
    public boolean leadsSlots() {
        view();
        return routing.leadsSlots();
    }

    /// {@return whether this node has a primary port, and its shard has all slots and gives none away, as far as the bus knows}
    public boolean isUnsharded() {
        view();
        return routing.isUnsharded() && leaving.isEmpty();
    }

    public ClusterBus bus() {
        return bus;
    }

    /// Carries out a CLUSTER command; its result is visible in [#view] at once.
    public CommandResult execute(ClusterCommand command) {
        ClusterView before = view();
        boolean wasReplica = !isPrimary();
        CommandResult result = bus.execute(command);
        refreshView();
        if (!(result instanceof CommandResult.Ok)) {
            return result;
        }
        if (command instanceof ClusterCommand.Failover(var mode)) {
            orders.takingOver(mode);
        } else if (command instanceof ClusterCommand.AcceptLoss) {
            orders.acceptingLoss(before);
        } else if (command instanceof ClusterCommand.LeaveShard && wasReplica) {
            orders.leftShard();
        } else if (command instanceof ClusterCommand.SetSlotMigrating(int slot, String _)) {
            moves.put(slot, ++lastMove);
        }
        return result;
    }

    /// {@return whether a forced failover would replace the shard's data with a part of it, or with none} In lossless mode, the
    /// in-sync set decides that.
    public boolean lacksDataToLead() {
        ClusterView now = view();
        ShardRecord record = now.inSync().record();
        return !now.isPrimary()
                && (record == null || !record.lossless())
                && !orders.hasWholeDataSet(now);
    }

    /// {@return how redirects refer to nodes}
    public EndpointType endpointType() {
        return options.endpointType();
    }

    /// {@return the ports that are reported to a client, by the kind of its connection}
    public ClientPorts portsFor(boolean tls, boolean external) {
        return new ClientPorts(tlsCluster, tls, external);
    }

    /// Sets `cluster-preferred-endpoint-type`, `cluster-allow-reads-when-down` and `cluster-allow-pubsubshard-when-down`.
    public void configure(
            String preferredEndpointType, boolean readsWhenDown, boolean shardChannelsWhenDown) {
        options =
                new SlotRouter.Options(
                        EndpointType.parse(preferredEndpointType),
                        readsWhenDown,
                        shardChannelsWhenDown);
    }

    /// {@return whether a command with one key in `slot` is served here without further checks}
    public boolean servesPlainly(int slot) {
        view();
        return routing.isPlain(slot);
    }

    /// {@return this node's slots that it must not serve, because a migration in lossless mode may have given them away}
    public SlotSet stoppedSlots() {
        view();
        return routing.stopped();
    }

    /// {@return whether this node keeps keys of slots that it does not serve, for a migration in lossless mode}
    public boolean keepsOtherSlots() {
        view();
        return routing.keepsOthers();
    }

    /// This node's primary has logged that another node has keys of these slots too.
    public void copiedByPrimary(SlotSet slots) {
        leaving.add(slots, view());
    }

    /// {@return whether this node's primary may have given the slot away; see [LeavingSlots]}
    public boolean mayHaveLeft(int slot) {
        view();
        return leaving.contains(slot);
    }

    /// {@return where this replica sends a reader of a missing key, or null} The mark counts only while its primary owns the slot.
    ///
    /// @param marked the node to which the primary has said that the slot migrates
    public @Nullable NodeView migrationTarget(int slot, @Nullable NodeId marked) {
        if (marked == null || isPrimary()) {
            return null;
        }
        ClusterView now = view();
        return now.health().ok() && now.myShardSlots().contains(slot) ? now.node(marked) : null;
    }

    /// {@return the error for the client when this node does not serve its command, or null}
    ///
    /// @param missing counts the keys that this node does not have; called only when that matters
    public @Nullable RespError refusal(
            int slot,
            boolean sameSlot,
            int keys,
            java.util.function.IntSupplier missing,
            boolean write,
            boolean migrate,
            boolean asking,
            boolean readOnly,
            boolean channels,
            ClientPorts ports) {
        ClusterView now = view();
        boolean open = now.migrating().containsKey(slot) || now.importing().containsKey(slot);
        return SlotRouter.refusal(
                now,
                new SlotRouter.Question(
                        slot,
                        sameSlot,
                        keys,
                        open && sameSlot ? missing.getAsInt() : 0,
                        write,
                        migrate,
                        asking,
                        readOnly,
                        channels),
                options,
                ports);
    }

    /// {@return the attempt number of the migration of one of this node's slots} A migration that
    /// follows a cancelled one has a different number.
    public long moveOf(int slot) {
        return moves.getOrDefault(slot, 0L);
    }

    /// {@return the error that sends a client to the node to which a slot of this node is being
    /// migrated}
    public RespError askAt(int slot, NodeView target, ClientPorts ports) {
        return SlotRouter.redirect("ASK", slot, target, options, ports);
    }

    /// {@return whether this node may serve at this instant} A primary may do so only while it has a lease; see [WriteLeaseView].
    public boolean mayServe() {
        return mayServeAt(bus.clock().nowMs());
    }

    /// Same as [#mayServe], for a time that the caller has read from the loop's clock.
    public boolean mayServeAt(long steadyMs) {
        ClusterView now = view();
        if (!routing.isPrimary()) {
            return true;
        }
        WriteLeaseView lease = now.lease();
        return lease.validAt(steadyMs)
                && (frozenUntilMs == 0 || lease.confirmedSinceMs() > frozenUntilMs);
    }

    /// The node's loop did not run for a while, so what it knows about its role may be out of date.
    public void wasFrozen() {
        frozenUntilMs = bus.clock().nowMs();
        bus.hostWasFrozen();
    }

    /// {@return when the node's loop last resumed after a freeze, by the loop's clock, or 0}
    public long frozenUntilMs() {
        return frozenUntilMs;
    }

    @Override
    public ConfigurationStamp configuration() {
        return configuration.get();
    }

    /// Publishes the node's status, which the bus reads at its next tick.
    public void report(HostStatus now) {
        status = now;
    }

    /// Publishes the state of lossless mode, which the bus reads at its next tick.
    public void report(InSyncStatus now) {
        inSyncStatus = now;
    }

    @Override
    public InSyncStatus inSyncStatus() {
        return inSyncStatus;
    }

    @Override
    public HostStatus status() {
        return status;
    }

    @Override
    public long millisSinceLastTurn() {
        return millisSinceLastTurn.getAsLong();
    }

    @Override
    public void viewChanged(ClusterView changed, boolean onlyTimes) {
        Runnable task = () -> orders.viewChanged(changed);
        if (onlyTimes) {
            orders.submitWithoutWakeUp(task);
        } else {
            orders.submit(task);
        }
    }

    @Override
    public void replicateFrom(NodeId primary, NodeAddress address, boolean fullSync) {
        orders.submit(() -> {
            int port = portsFor(tlsReplication.getAsBoolean(), false).of(address).port();
            orders.replicateFrom(primary, address.ip(), port, fullSync);
        });
    }

    @Override
    public void becomePrimary(HistoryStamp stamp) {
        orders.submit(() -> orders.becomePrimary(stamp));
    }

    @Override
    public void beginHistory(HistoryStamp stamp) {
        orders.submit(() -> orders.beginHistory(stamp));
    }

    @Override
    public void emptyDatabase() {
        orders.submit(orders::emptyDatabase);
    }

    @Override
    public void pauseWrites(long untilMs) {
        orders.submit(() -> orders.pauseWrites(untilMs));
    }

    @Override
    public void awaitOffset(long offset, long untilMs) {
        orders.submit(() -> tellWhenAt(offset, untilMs));
    }

    /// Checks the offset every millisecond, for no longer than a manual failover may take. So commands do not have to check it.
    private void tellWhenAt(long offset, long untilMs) {
        orders.report();
        if (status.offset() >= offset) {
            bus.statusChanged();
        } else if (bus.clock().nowMs() < untilMs) {
            orders.submitAfter(1, () -> tellWhenAt(offset, untilMs));
        }
    }

    @Override
    public void resumeWrites() {
        orders.submit(orders::resumeWrites);
    }

    @Override
    public void dropSlotKeys(SlotSet slots) {
        orders.submit(() -> orders.dropSlotKeys(slots));
    }

    @Override
    public void deliver(boolean sharded, PublishBody body) {
        if (messages.admit(body)) {
            orders.submit(() -> {
                messages.taken(body);
                orders.deliver(sharded, body);
            });
        }
    }

    @Override
    public void busFailed(Throwable cause) {
        orders.submit(() -> orders.busFailed(cause));
    }

    @Override
    public void close() {
        bus.close();
    }
}
