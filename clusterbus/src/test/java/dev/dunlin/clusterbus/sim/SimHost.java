// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.Event;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.model.ClusterView;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The data node of a [SimNode]: it takes writes, replicates, keeps files, and does what the engine orders. It decides nothing about
/// whose data wins.
final class SimHost {
    /// What a node keeps on its disk.
    enum Files {
        NONE,
        /// A dump, every few seconds.
        DUMP,
        /// An append-only file that is synced every second.
        AOF
    }

    private static final long TRANSFER_MS = 150;
    private static final long LOAD_MS = 50;
    private static final long AOF_SYNC_MS = 1_000;
    private static final long DUMP_MS_MAX = 20_000;
    private static final long NEVER = Long.MAX_VALUE;

    private final SimCluster cluster;
    private final SimNode node;
    private final SplittableRandom random;

    final SimInSync inSync;
    Files files;
    DataSet data = DataSet.EMPTY;

    /// The data one tick ago, which is all that a lagging replica gets.
    private DataSet lagging = DataSet.EMPTY;

    private String previousId = "";
    private long forkOffset;

    /// Where the earlier histories have ended, the newest first, as `ReplicationState` keeps them.
    private final ArrayDeque<LogPosition> ancestors = new ArrayDeque<>();

    private DataSet written = DataSet.EMPTY;
    private DataSet synced = DataSet.EMPTY;
    private long saveDueMs;

    /// Whether it may change its data and feed replicas.
    private boolean leads;

    private @Nullable NodeId primary;
    private HostStatus.Link link = HostStatus.Link.NEVER_SYNCED;
    private long heardMs;
    private long fullSyncEndsMs = NEVER;

    /// The primary's data set while it is loaded.
    private @Nullable DataSet loading;

    /// Whether replication fails although the cluster bus works, as with a wrong password.
    boolean linkCut;

    /// The slot that gets most writes and reads of this node; negative for none.
    int busySlot = -1;

    /// When the data was last known to be that of the primary, in true time.
    private long dataAsOfMs;

    /// Slots whose clients wait for a migration, and slots whose copies a migration still needs.
    SlotSet held = SlotSet.EMPTY;

    SlotSet inUse = SlotSet.EMPTY;

    /// Slots that went to another node, and are not marked in the data set yet.
    private SlotSet dropped = SlotSet.EMPTY;

    SimHost(SimCluster cluster, SimNode node, SplittableRandom random) {
        this.cluster = cluster;
        this.node = node;
        this.random = random;
        this.files = Files.values()[random.nextInt(Files.values().length)];
        this.inSync = new SimInSync(cluster, node, this, node.index);
    }

    /// {@return what it has, or will have without the help of another node}
    DataSet ownData() {
        return loading == null ? data : loading;
    }

    List<LogPosition> histories() {
        return !hasData() || data.stamp().equals(HistoryStamp.NONE)
                ? List.of()
                : Stream.concat(Stream.of(position()), ancestors.stream()).toList();
    }

    private LogPosition position() {
        return new LogPosition(data.id(), data.offset());
    }

    boolean hasData() {
        return link != HostStatus.Link.NO_DATA;
    }

    long syncedOffset() {
        return synced.offset();
    }

    boolean hasSynced() {
        return link == HostStatus.Link.UP || link == HostStatus.Link.DOWN;
    }

    /// {@return whether it is connected to `other` as a replica}
    boolean isFedBy(SimNode other) {
        return node.running() && link == HostStatus.Link.UP && other.id().equals(primary);
    }

    long dataAgeMs() {
        return cluster.nowMs() - dataAsOfMs;
    }

    /// {@return whether it is a primary whose log may grow}
    boolean mayChange() {
        return leads
                && inSync.mayLead()
                && node.view().isPrimary()
                && node.nowMs() >= node.view().writesPausedUntilMs();
    }

    HostStatus status() {
        if (primary == null) {
            return HostStatus.primary(data.offset(), data.stamp());
        }
        return new HostStatus(
                data.offset(), primary, link, heardMs, !data.moving().isEmpty(), data.stamp());
    }

    void tick() {
        lagging = data;
        if (primary != null) {
            replicate();
        } else if (mayChange()) {
            deleteOldCopies();
            write();
        }
        save();
        inSync.tick();
    }

    private void write() {
        int slot = anySlot();
        if (cluster.hasClients && node.serves() && node.slots().contains(slot)) {
            cluster.data.serves(node, slot);
            if (inSync.acceptsWrites()) {
                data =
                        data.with(
                                slot,
                                data.of(slot).toggle(random.nextInt(Write.KEYS)),
                                1 + random.nextLong(200));
                inSync.written(slot);
            }
        }
        if (inSync.isLossless() && node.serves()) {
            read(anySlot());
        }
    }

    private int anySlot() {
        int slot = DataSet.SLOTS.get(random.nextInt(DataSet.SLOTS.size()));
        return busySlot >= 0 && random.nextBoolean() && node.slots().contains(busySlot)
                ? busySlot
                : slot;
    }

    private void read(int slot) {
        if (node.slots().contains(slot)) {
            inSync.reply(slot);
        }
    }

    private void deleteOldCopies() {
        if (!dropped.isEmpty()) {
            data = data.withMoving(data.moving().union(dropped));
            dropped = SlotSet.EMPTY;
        }
        if (data.moving().isEmpty()) {
            return;
        }
        ClusterView view = node.view();
        SlotSet left = data.moving().intersect(inUse);
        for (int slot : DataSet.SLOTS) {
            if (data.moving().contains(slot) && !left.contains(slot) && !view.isMine(slot)) {
                if (view.ownerOf(slot) == null || !view.inSync().mayDelete(slot)) {
                    left = left.with(slot);
                } else {
                    data = data.with(slot, Write.NONE, 1);
                }
            }
        }
        if (!left.equals(data.moving())) {
            data = data.withMoving(left);
        }
    }

    void replicate() {
        if (loading != null) {
            if (cluster.nowMs() >= fullSyncEndsMs) {
                data = loading;
                loading = null;
                fullSyncEndsMs = NEVER;
                link = HostStatus.Link.DOWN;
            }
            return;
        }
        SimNode source = primary == null ? null : cluster.byId(primary);
        if (source == null
                || linkCut
                || !source.host.leads
                || !cluster.canTalk(node, source)
                || !inSync.mayLinkTo(source)) {
            link = link == HostStatus.Link.UP ? HostStatus.Link.DOWN : link;
            fullSyncEndsMs = NEVER;
            return;
        }
        SimHost theirs = source.host;
        if (link != HostStatus.Link.NO_DATA && theirs.continues(data)) {
            boolean lags =
                    link == HostStatus.Link.UP
                            && theirs.mayChange()
                            && theirs.lagging.id().equals(data.id())
                            && theirs.lagging.offset() >= data.offset()
                            && random.nextInt(4) == 0;
            if (!data.id().equals(theirs.data.id())) {
                ancestors.addFirst(position());
            }
            data = lags ? theirs.lagging : theirs.data;
            link = HostStatus.Link.UP;
            heard();
            cluster.data.replicated(source);
            inSync.acknowledge(source);
        } else if (!inSync.mayFullySyncFrom(source)) {
            link = link == HostStatus.Link.UP ? HostStatus.Link.DOWN : link;
        } else if (fullSyncEndsMs == NEVER) {
            link = link == HostStatus.Link.UP ? HostStatus.Link.DOWN : link;
            fullSyncEndsMs = cluster.nowMs() + TRANSFER_MS;
        } else if (cluster.nowMs() >= fullSyncEndsMs) {
            inSync.dataGoes();
            ancestors.clear();
            loading = theirs.data;
            data = DataSet.EMPTY;
            link = HostStatus.Link.NO_DATA;
            fullSyncEndsMs = cluster.nowMs() + LOAD_MS;
            heard();
        }
    }

    private void heard() {
        heardMs = node.nowMs();
        dataAsOfMs = cluster.nowMs();
    }

    /// {@return whether a replica with this data gets a partial sync}
    private boolean continues(DataSet replica) {
        return replica.id().equals(data.id())
                ? replica.offset() <= data.offset()
                : replica.id().equals(previousId) && replica.offset() <= forkOffset;
    }

    /// A full sync leaves the old files in place until the next save.
    private void save() {
        if (link == HostStatus.Link.NO_DATA || inSync.diskIsStuck) {
            return;
        }
        if (files == Files.AOF) {
            written = data;
        }
        if (files != Files.NONE && cluster.nowMs() >= saveDueMs) {
            saveNow();
            saveDueMs =
                    cluster.nowMs()
                            + (files == Files.AOF ? AOF_SYNC_MS : random.nextLong(DUMP_MS_MAX));
        }
    }

    void saveNow() {
        written = data;
        synced = data;
    }

    /// Somebody deletes the data files of a dead node, but not nodes.conf.
    void loseFiles() {
        inSync.loseFiles();
        data = DataSet.EMPTY;
        lagging = DataSet.EMPTY;
        written = DataSet.EMPTY;
        synced = DataSet.EMPTY;
    }

    // ---- Orders of the engine

    void replicateFrom(NodeId newPrimary, boolean fullSync) {
        if (newPrimary.equals(primary)) {
            return;
        }
        if (fullSync) {
            link = HostStatus.Link.NO_DATA;
            loading = null;
        } else if (primary == null) {
            link = HostStatus.Link.NEVER_SYNCED;
        } else if (link == HostStatus.Link.UP) {
            link = HostStatus.Link.DOWN;
        }
        fullSyncEndsMs = loading == null ? NEVER : fullSyncEndsMs;
        primary = newPrimary;
        endRole();
    }

    /// The node is promoted, or goes on as a primary.
    void lead(HistoryStamp stamp) {
        boolean began = !leads;
        previousId =
                link == HostStatus.Link.NO_DATA || data.stamp().equals(HistoryStamp.NONE)
                        ? ""
                        : data.id();
        forkOffset = data.offset();
        if (previousId.isEmpty()) {
            ancestors.clear();
        } else {
            ancestors.addFirst(position());
        }
        data = data.withId(stamp.newReplicationId(random));
        primary = null;
        loading = null;
        fullSyncEndsMs = NEVER;
        link = HostStatus.Link.NEVER_SYNCED;
        leads = true;
        if (began) {
            var found = SlotSet.builder();
            DataSet.SLOTS.stream().filter(slot -> data.of(slot).count > 0).forEach(found::add);
            node.deliverLater(
                    new Event.KeysFound(found.build().minus(data.moving()), node.nowMs()));
        }
    }

    void drop(SlotSet slots) {
        dropped = dropped.union(slots);
    }

    void empty() {
        ancestors.clear();
        data = DataSet.EMPTY.withId(data.id());
    }

    private void endRole() {
        leads = false;
        held = SlotSet.EMPTY;
        inUse = SlotSet.EMPTY;
        dropped = SlotSet.EMPTY;
    }

    /// The process has ended. The next one has what is in the files.
    void die(boolean withPower) {
        SimNode source = primary == null ? null : cluster.byId(primary);
        if (withPower && source != null) {
            inSync.disconnect(source);
        }
        inSync.die();
        written = withPower ? written : synced;
        data = written;
        lagging = written;
        previousId = "";
        ancestors.clear();
        loading = null;
        primary = null;
        link = HostStatus.Link.NEVER_SYNCED;
        fullSyncEndsMs = NEVER;
        endRole();
    }
}
