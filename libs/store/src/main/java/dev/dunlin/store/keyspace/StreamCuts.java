// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.RefList;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The open [GroupsCut]s and [ProducersCut]s of all streams. A stream may have several, such as one of a snapshot and one of a slot migration.
///
/// A cut is found by the stream's table of groups, or by its state in [IdempotentIds]. Neither moves, whatever happens to the key. What is removed
/// while a cut needs it is freed when the stream's last cut closes.
///
/// Thread: owned by the node's loop.
public final class StreamCuts {
    /// The least that a pending delivery, a consumer or an idempotent id takes.
    private static final int ITEM_BYTES = 64;

    private static final int SAMPLED_GROUPS = 1024;

    /// The cuts of one table or state, and what is kept for them.
    private static final class Readers {
        final List<GroupsCut> ofGroups = new ArrayList<>(1);
        final List<ProducersCut> ofProducers = new ArrayList<>(1);
        final RefList removedGroups;
        final RefList removedConsumers;
        @Nullable Garbage dropped;
        long removedBytes;

        Readers(Allocator allocator) {
            removedGroups = new RefList(allocator);
            removedConsumers = new RefList(allocator);
        }
    }

    private final Keyspace keyspace;
    private final IntObjectMap<Readers> byRoot = new IntObjectHashMap<>();
    private long keptBytes;

    StreamCuts(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    /// {@return about how many bytes only the cuts need}
    long keptBytes() {
        return keptBytes;
    }

    void countKept(long bytes) {
        keptBytes += bytes;
    }

    /// {@return whether no cut is open, so that changes need not be reported}
    public boolean isEmpty() {
        return byRoot.isEmpty();
    }

    /// {@return a cut of a table of groups, which the caller must close}
    public GroupsCut openGroups(int table) {
        var cut = new GroupsCut(keyspace, table);
        readers(table).ofGroups.add(cut);
        return cut;
    }

    /// {@return a cut of a state of [IdempotentIds], which the caller must close}
    public ProducersCut openProducers(int state) {
        var cut = new ProducersCut(keyspace, state);
        readers(state).ofProducers.add(cut);
        return cut;
    }

    private Readers readers(int root) {
        return byRoot.computeIfAbsent(root, _ -> new Readers(keyspace.allocator()));
    }

    /// {@return the cuts that must see changes to a table of groups}
    public List<GroupsCut> ofGroups(int table) {
        Readers readers = byRoot.get(table);
        return readers == null ? List.of() : readers.ofGroups;
    }

    List<ProducersCut> ofProducers(int state) {
        Readers readers = byRoot.get(state);
        return readers == null ? List.of() : readers.ofProducers;
    }

    /// Takes over a group or consumer that has left its table. A consumer's deliveries are not freed with it.
    ///
    /// @param table the stream's table of groups
    /// @param parent see [GroupsCut]
    public void dispose(int table, int parent, int member) {
        boolean needed = false;
        for (GroupsCut cut : ofGroups(table)) {
            needed |= cut.removed(parent, member);
        }
        if (parent == GroupsCut.STREAM && needed) {
            readers(table).removedGroups.add(member);
            keep(readers(table), items(member));
        } else if (needed) {
            readers(table).removedConsumers.add(member);
            keep(readers(table), 1);
        } else if (parent == GroupsCut.STREAM) {
            freeGroup(member);
        } else {
            freeConsumer(member);
        }
    }

    /// Takes over what a deleted stream leaves, which includes this table of groups or [Allocator#NULL].
    void disposeGroups(int table, Garbage garbage) {
        dispose(table, garbage, byRoot.containsKey(table) ? estimateItems(table) : 0);
    }

    /// Takes over a table or state that no stream refers to any more.
    void dispose(int root, Garbage garbage, long items) {
        Readers readers = byRoot.get(root);
        if (readers == null) {
            keyspace.dispose(garbage);
        } else {
            readers.dropped = garbage;
            keep(readers, items);
        }
    }

    private void keep(Readers readers, long items) {
        readers.removedBytes += items * ITEM_BYTES;
        keptBytes += items * ITEM_BYTES;
    }

    private long estimateItems(int table) {
        long[] groups = {0};
        long[] items = {0};
        long cursor = 0;
        do {
            cursor =
                    keyspace.index()
                            .scan(
                                    table,
                                    cursor,
                                    group -> {
                                        groups[0]++;
                                        items[0] += items(group);
                                    });
        } while (cursor != 0 && groups[0] < SAMPLED_GROUPS);
        return items[0] / Math.max(1, groups[0]) * keyspace.index().size(table);
    }

    private long items(int group) {
        return 1L
                + keyspace.idTrees().size(field(group, StreamLayout.GROUP_PENDING))
                + keyspace.index().size(field(group, StreamLayout.CONSUMERS));
    }

    private int field(int member, int offset) {
        return Memory.getInt(Entry.value(keyspace.allocator().address(member)) + offset);
    }

    /// Closes a cut, unless it is closed.
    public void close(GroupsCut cut) {
        Readers readers = byRoot.get(cut.table());
        if (readers != null && readers.ofGroups.remove(cut)) {
            cut.free();
            closed(cut.table(), readers);
        }
    }

    /// Closes a cut, unless it is closed.
    public void close(ProducersCut cut) {
        Readers readers = byRoot.get(cut.state());
        if (readers != null && readers.ofProducers.remove(cut)) {
            cut.free();
            closed(cut.state(), readers);
        }
    }

    void closeAll() {
        for (Readers readers : new ArrayList<>(byRoot.values())) {
            List.copyOf(readers.ofGroups).forEach(this::close);
            List.copyOf(readers.ofProducers).forEach(this::close);
        }
    }

    private void closed(int root, Readers readers) {
        if (readers.ofGroups.isEmpty() && readers.ofProducers.isEmpty()) {
            byRoot.remove(root);
            keptBytes -= readers.removedBytes;
            freeAll(readers.removedGroups, this::freeGroup);
            freeAll(readers.removedConsumers, this::freeConsumer);
            if (readers.dropped != null) {
                keyspace.dispose(readers.dropped);
            }
        }
    }

    private void freeAll(RefList members, IntConsumer free) {
        if (members.size() == 0) {
            return;
        }
        keyspace.dispose(entriesMax -> {
            for (int i = 0; i < entriesMax && members.size() > 0; i++) {
                free.accept(members.get(0));
                members.remove(0);
            }
            if (members.size() > 0) {
                return false;
            }
            members.clear();
            return true;
        });
    }

    private void freeGroup(int group) {
        keyspace.dispose(StreamGarbage.ofGroup(keyspace.index(), keyspace.idTrees(), group));
    }

    private void freeConsumer(int consumer) {
        keyspace.reclaimer()
                .freeTree(
                        keyspace.idTrees(),
                        field(consumer, StreamLayout.CONSUMER_PENDING),
                        _ -> {});
        keyspace.allocator().free(consumer);
    }
}
