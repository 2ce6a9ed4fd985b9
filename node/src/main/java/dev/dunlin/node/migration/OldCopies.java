// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.log.WriteLog;
import dev.dunlin.node.command.services.KeyPayload;
import dev.dunlin.node.feed.ChangeFeed;
import dev.dunlin.node.loop.NodeLoop;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.MigratingSlots;
import dev.dunlin.store.offheap.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Deletes the keys of slots that were migrated when they belong to another node in the end: at the
/// source after a migration, at the target after one that has failed, or at a replica that takes
/// over from either.
///
/// The deletions are logged as DEL, which every replica understands, a slice in each turn of the loop.
///
/// Thread: owned by the node's loop.
final class OldCopies {
    private static final int KEYS_AT_ONCE = 256;

    private final NodeLoop loop;
    private final Keyspace keyspace;
    private final WriteLog log;
    private final ChangeFeed feed;
    private final KeyMigrator.Arrivals deletions;
    private final MigratedReceipts receipts;
    private final Supplier<@Nullable ClusterView> view;
    private final Supplier<SlotSet> inUse;
    private boolean scheduled;

    /// @param view the cluster, or null while this node must not delete anything by itself
    /// @param inUse slots that are still being moved
    OldCopies(
            NodeLoop loop,
            Keyspace keyspace,
            WriteLog log,
            ChangeFeed feed,
            KeyMigrator.Arrivals deletions,
            MigratedReceipts receipts,
            Supplier<@Nullable ClusterView> view,
            Supplier<SlotSet> inUse) {
        this.loop = loop;
        this.keyspace = keyspace;
        this.log = log;
        this.feed = feed;
        this.deletions = deletions;
        this.receipts = receipts;
        this.view = view;
        this.inUse = inUse;
    }

    /// Says that another node has, or may have, keys of these slots too. Replicas and files get to know that before anything else.
    void add(SlotSet slots) {
        feed.changesCopies(slots);
        become(keyspace.moving().slots().union(slots));
    }

    private void become(SlotSet slots) {
        MigratingSlots moving = keyspace.moving();
        if (slots.equals(moving.slots())) {
            return;
        }
        moving.slots(slots);
        if (log.isActive()) {
            log.append(
                    0,
                    new byte[][] {
                        KeyPayload.word("REPLCONF"),
                        KeyPayload.word("capa"),
                        KeyPayload.word(MigratingSlots.NAME + ":" + moving.text())
                    });
        }
    }

    /// Deletes the next slice, if there is anything to delete.
    void proceed() {
        ClusterView now = view.get();
        if (scheduled || now == null || keyspace.moving().slots().isEmpty()) {
            return;
        }
        SlotSet idle = keyspace.moving().slots().minus(inUse.get()).minus(awaitingOwner(now));
        receipts.dropCopies(idle, slot -> isCopy(now, slot));
        var settled = SlotSet.builder();
        for (int slot = idle.next(0); slot >= 0 && !scheduled; slot = idle.next(slot + 1)) {
            if (now.isMine(slot) || keyspace.slotSize(slot) == 0) {
                settled.add(slot);
            } else if (isCopy(now, slot)) {
                delete(slot, settled);
            }
        }
        become(keyspace.moving().slots().minus(settled.build()));
    }

    /// If no node owns the slot, this node may have the only copies of its keys.
    private static boolean isCopy(ClusterView now, int slot) {
        return !now.isMine(slot) && now.ownerOf(slot) != null && now.inSync().mayDelete(slot);
    }

    /// {@return the slots of handovers in the change feed whose owner the shard's record has not decided yet}
    ///
    /// They stay migrating even without keys. Otherwise the feed would forget the handover before the mark that takes
    /// them, and followers would copy them again.
    private SlotSet awaitingOwner(ClusterView now) {
        var undecided = SlotSet.builder();
        keyspace.feed()
                .state()
                .handedOver()
                .forEach(slot -> {
                    boolean served = now.isMine(slot) && now.inSync().mayServe(slot);
                    if (!served && !now.inSync().mayDelete(slot)) {
                        undecided.add(slot);
                    }
                });
        return undecided.build();
    }

    private void delete(int slot, SlotSet.Builder settled) {
        if (!log.isActive()) {
            keyspace.dropSlot(slot);
            settled.add(slot);
            return;
        }
        deleteSome(slot);
        scheduled = true;
        loop.submitNextTurn(() -> {
            loop.turn();
            scheduled = false;
            proceed();
        });
    }

    /// Deletes a slice now, because memory is short. {@return false when there is nothing to delete}
    boolean deleteSlice() {
        ClusterView now = view.get();
        SlotSet idle = keyspace.moving().slots().minus(inUse.get());
        for (int slot = idle.next(0); slot >= 0 && now != null; slot = idle.next(slot + 1)) {
            if (keyspace.slotSize(slot) > 0 && isCopy(now, slot)) {
                deleteSome(slot);
                return true;
            }
        }
        return false;
    }

    /// Deletes all keys of a slot at once, because an operator opens it for others.
    void deleteNow(int slot) {
        while (keyspace.slotSize(slot) > 0) {
            deleteSome(slot);
        }
        become(keyspace.moving().slots().without(slot));
    }

    private void deleteSome(int slot) {
        feed.changesCopies(SlotSet.of(slot));
        for (int i = 0; i < keyspace.databases(); i++) {
            Database database = keyspace.database(i);
            if (database.slotSize(slot) > 0) {
                deletions.delete(i, some(database, slot));
                return;
            }
        }
    }

    private List<byte[]> some(Database database, int slot) {
        List<byte[]> keys = new ArrayList<>();
        long cursor = 0;
        do {
            cursor =
                    database.scan(
                            slot,
                            cursor,
                            ref -> {
                                long entry = keyspace.allocator().address(ref);
                                keys.add(HeapRoom.copy(Entry.key(entry), Entry.keyBytes(entry)));
                            });
        } while (cursor != 0 && keys.size() < KEYS_AT_ONCE);
        return keys;
    }
}
