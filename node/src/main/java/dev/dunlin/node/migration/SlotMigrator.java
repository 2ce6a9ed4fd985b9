// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.FeedTransfer;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.base.receipt.Receipt;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.log.WriteLog;
import dev.dunlin.node.command.services.SliceStep;
import dev.dunlin.node.command.services.SlotMigrationInfo;
import dev.dunlin.node.command.services.SlotMigrations;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.session.Watches;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// All slot migrations from and to this node, and what they leave behind.
///
/// Thread: owned by the node's loop.
public final class SlotMigrator implements SlotMigrations {
    private final NodeLoop loop;
    private final ClusterSide cluster;
    private final CommandContext context;
    private final MigrationHistory log;
    private final OldCopies oldCopies;
    private final LostSlots lost;
    private final OpenSlotLog openSlots;
    private final OutgoingMigrations senders;
    private final IncomingMigrations receivers;
    private final IncomingSlices slices;
    private final ImportParts importParts;
    private final MigrationHistory importLog;
    private final RandomGenerator random;

    /// The latest CLUSTER MIGRATION IMPORT. As in Redis, only one runs at a time.
    private @Nullable ImportTask task;

    /// @param deletions deletes keys that belong to another node
    /// @param retryHeld runs the commands that waited for slots
    public SlotMigrator(
            NodeLoop loop,
            ChannelFactory<Channel> sockets,
            Settings settings,
            CommandContext context,
            WriteLog writeLog,
            Replication replication,
            KeyMigrator.Arrivals deletions,
            ClusterSide cluster,
            Runnable retryHeld,
            RandomGenerator random) {
        this.loop = loop;
        this.cluster = cluster;
        this.context = context;
        this.random = random;
        lost = new LostSlots(context.keyspace(), context.services().setAside().claimedKeys());
        var receipts = new MigratedReceipts(context, loop::unixMs);
        openSlots = new OpenSlotLog(context.keyspace().openSlots(), writeLog, cluster, receipts);
        IntSupplier endedMax = () -> settings.get(Directives.CLUSTER_SLOT_MIGRATION_LOG_MAX_LEN);
        log = new MigrationHistory(endedMax);
        importLog = new MigrationHistory(endedMax);
        oldCopies =
                new OldCopies(
                        loop,
                        context.keyspace(),
                        writeLog,
                        cluster.feed(),
                        deletions,
                        receipts,
                        cluster::viewOfPrimary,
                        this::slotsInUse);
        senders =
                new OutgoingMigrations(
                        loop, sockets, settings, context, cluster, log, oldCopies, lost, retryHeld,
                        random);
        receivers =
                new IncomingMigrations(
                        loop,
                        settings,
                        context.keyspace(),
                        replication,
                        cluster,
                        log,
                        oldCopies,
                        receipts);
        slices = new IncomingSlices(loop, context, replication, deletions);
        importParts =
                new ImportParts(
                        loop,
                        sockets,
                        settings,
                        context,
                        cluster,
                        receivers,
                        log,
                        replication::endOfTurn);
    }

    private SlotSet slotsInUse() {
        return leaving().union(receivers.keptSlots()).union(lost.keptSlots());
    }

    @Override
    public SlotSet leaving() {
        return senders.slots();
    }

    @Override
    public SlotSet coming() {
        return task == null ? receivers.slots() : receivers.slots().union(task.slots());
    }

    @Override
    public void begin(List<Order> orders) {
        // Valkey lists the first one first, and later commands before earlier ones.
        orders.reversed().forEach(senders::add);
        senders.start();
    }

    @Override
    public boolean cancel() {
        return senders.cancel(_ -> true) > 0;
    }

    @Override
    public String beginImport(NodeId source, List<SlotRange> ranges) {
        String name = NodeId.random(random).toString();
        task = new ImportTask(importParts, new Offer(source, name, ranges));
        importLog.add(task.record(), 0);
        return name;
    }

    @Override
    public void export(Client client, String name, Order order) {
        senders.add(order, name, null).requestedBy(client);
        senders.start();
    }

    @Override
    public void exportToRedis(Client client, String name, Order order) {
        senders.add(order, name, new RedisTargetLink(loop, client));
        senders.start();
    }

    @Override
    public boolean attachSnapshot(Client client, String name) {
        return senders.attach(client, name);
    }

    @Override
    public void acknowledged(Client client) {
        senders.acknowledged(client);
    }

    @Override
    public int cancelTasks(Predicate<String> names) {
        boolean imported = task != null && names.test(task.record().name()) && task.cancel();
        return senders.cancel(names) + (imported ? 1 : 0);
    }

    @Override
    public List<SlotMigrationInfo> tasks() {
        Set<String> names = new HashSet<>();
        List<SlotMigrationInfo> all =
                new ArrayList<>(importLog.shown(context.unixMs() - context.steadyMs()));
        all.addAll(list());
        all.removeIf(info -> !names.add(info.name()));
        all.sort(Comparator.comparingLong(SlotMigrationInfo::createdMs).reversed());
        return all;
    }

    /// {@return whether the writes of a Redis arrive for slots that this node imports}
    public boolean importsFromRedis() {
        return task != null && task.readsFromRedis();
    }

    @Override
    public List<SlotMigrationInfo> list() {
        return log.shown(context.unixMs() - context.steadyMs());
    }

    @Override
    public long expect(Client client, Offer offer) {
        return receivers.expect(client, offer);
    }

    @Override
    public void prepare(Client client, boolean poll) {
        if (poll) {
            receivers.poll(client);
        } else {
            receivers.prepare(client);
        }
    }

    @Override
    public void restoreSlice(SliceStep step, Args args, ReplyWriter reply) {
        slices.run(step, args, reply);
    }

    @Override
    public void handOver(
            Client client, FeedTransfer handover, Pairing ofSource, StandbyPosition position) {
        receivers.handOver(client, handover, ofSource, position);
    }

    @Override
    public boolean addReceipts(Client client, long horizonMs, List<Receipt> receipts) {
        return receivers.addReceipts(client, horizonMs, receipts);
    }

    @Override
    public void take(Client client, long transferId) {
        receivers.take(client, transferId);
    }

    @Override
    public void opened(int slot) {
        if (context.keyspace().moving().slots().contains(slot)
                && !cluster.view().isMine(slot)
                && !cluster.hasRecord()) {
            oldCopies.deleteNow(slot);
        }
    }

    @Override
    public void logOpenSlots() {
        openSlots.update();
    }

    /// This replica becomes a primary, and goes on with the key-by-key migrations of its shard.
    public void inheritOpenSlots() {
        if (cluster.hasJoined()) {
            openSlots.inherit();
        }
    }

    @Override
    public void trim(SlotSet slots) {
        SlotSet inUse = slotsInUse();
        for (int slot = slots.next(0); slot >= 0; slot = slots.next(slot + 1)) {
            if (inUse.contains(slot) || !cluster.view().inSync().mayDelete(slot)) {
                throw new CommandException(
                        RespError.of("ERR the slot " + slot + " is being migrated"));
            }
        }
        slots.forEach(oldCopies::deleteNow);
    }

    @Override
    public void emptied() {
        receivers.fail("Data was flushed");
        cluster.feed().changesCopies(SlotSet.ALL);
    }

    @Override
    public void haltAt(String state) {
        senders.haltAt(state);
    }

    /// {@return the slots with keys that another shard has claimed without a migration}
    ///
    /// @param stamp of the data's history
    public SlotSet claimedFrom(HistoryStamp stamp, ClusterView view) {
        return lost.claimedFrom(stamp, view);
    }

    /// Sets the keys of these slots aside, and keeps a full sync waiting until then.
    public void setAside(SlotSet claimed) {
        context.services().setAside().claimedKeys().add(claimed);
    }

    /// The keys of these slots now belong to another node.
    public void lost(SlotSet slots) {
        lost.add(slots);
        checkProgress();
        // This node will not hear of further changes, so EXEC cannot rely on these keys.
        for (int i = 0;
                i < context.keyspace().databases() && !context.listeners().watches().isEmpty();
                i++) {
            context.listeners()
                    .watches()
                    .databaseChanged(
                            i,
                            key -> new Watches.Fate(slots.contains(Slot.ofKey(key)), false, false));
        }
        context.runner().checkBlocked(loop.unixMs());
    }

    /// {@return whether a command must wait, because its slots are about to change their owner}
    public boolean holds(Client client, Command command, Args args) {
        return senders.holds(client, command, args);
    }

    /// {@return whether a command must wait, because it writes to a long value whose copy has to catch up}
    public boolean holdsWrites(Client client, Command command, Args args) {
        return senders.holdsWrites(client, command, args);
    }

    /// Frees memory in place of an eviction: fails the migrations to this node, and deletes some keys of slots that another node owns.
    ///
    /// @return false when there are no such keys
    public boolean dropCopies() {
        if (context.keyspace().moving().slots().isEmpty() || context.busyScript().isRunning()) {
            return false;
        }
        receivers.outOfMemory();
        return oldCopies.deleteSlice();
    }

    /// {@return whether this client is the source of an import that [#dropCopies] has failed}
    public boolean wasRefusedForMemory(Client client) {
        return receivers.wasRefusedForMemory(client);
    }

    /// A client has disconnected. If it has sent slots, the migration is over.
    public void clientGone(Client client) {
        receivers.clientGone(client);
        slices.clientGone(client);
        senders.clientGone(client);
    }

    /// This node has become a primary or a replica.
    public void roleChanged() {
        senders.fail("A failover occurred during slot migration");
        lost.clear();
        receivers.fail("A failover occurred during slot import");
        if (task != null) {
            task.fail("A failover occurred during slot import");
        }
    }

    /// Lets each slot migration check its deadlines and the owner of its slots. Called at each tick, and when the cluster has changed.
    public void checkProgress() {
        if (!cluster.hasJoined()) {
            return;
        }
        openSlots.update();
        senders.checkProgress(cluster.view());
        cluster.feed().refresh();
        receivers.checkProgress(cluster.view());
        if (task != null) {
            task.checkProgress(cluster.view());
        }
        ClusterView view = cluster.viewOfPrimary();
        SlotSet old = view == null ? SlotSet.EMPTY : lost.decide(view, cluster.isUndisputed());
        if (!old.isEmpty()) {
            oldCopies.add(old);
        }
        oldCopies.proceed();
    }

    /// Ends all connections, because the node stops.
    public void close() {
        senders.close();
        if (task != null) {
            task.close();
        }
    }
}
