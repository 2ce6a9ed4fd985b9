// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.offheap.OrderedTree.Tie;
import dev.dunlin.store.offheap.ScoreTree;

/// Reads the consumer groups of one stream once, in the order of a file and as they were at one instant, while they change.
///
/// A *member* is a group or a consumer. Its *parent* is [#STREAM] or its group. A member gets a record before it first changes or is read:
///
/// ```
/// record     0                  24                 28                 76
///            | ids and counters | sorted consumers | pending: TreeCut | released: TreeCut |
/// ```
///
/// A member that is newer than the cut, or that was read, is marked as ignored instead. A member that is removed before it was read stays in
/// memory ([StreamCuts]). All of this is outside the Java heap.
///
/// Thread: owned by the node's loop.
public final class GroupsCut {
    /// The parent of all groups.
    public static final int STREAM = Allocator.NULL;

    private static final int SORTED = 24;
    private static final int PENDING = 28;
    private static final int RELEASED = PENDING + TreeCut.BYTES;
    private static final int RECORD_BYTES = RELEASED + TreeCut.BYTES;

    /// Time and count of a delivery, or the id of a released one.
    private static final int PAYLOAD_BYTES = 16;

    private static final int IGNORED = Allocator.NULL;

    private final Allocator allocator;
    private final HashIndex tables;
    private final IdTree trees;
    private final ScoreTree names;
    private final Reclaimer reclaimer;
    private final StreamCuts cuts;
    private final TreeCut items;
    private final int table;

    /// Member -> its record, or [#IGNORED].
    private final int records;

    private final int sortedGroups;
    private long recordCount;
    private long cursor;

    GroupsCut(Keyspace keyspace, int table) {
        this.allocator = keyspace.allocator();
        this.tables = keyspace.index();
        this.trees = keyspace.idTrees();
        this.names = keyspace.scores();
        this.reclaimer = keyspace.reclaimer();
        this.cuts = keyspace.streamCuts();
        this.items = new TreeCut(keyspace);
        this.table = table;
        this.records = trees.create();
        this.sortedGroups = names.create();
    }

    int table() {
        return table;
    }

    // Reading

    /// Sorts about ten more members of a parent by their names. Only one parent is sorted at a time.
    ///
    /// @return whether all are sorted
    public boolean sort(int parent) {
        int members =
                parent == STREAM ? table : Memory.getInt(value(parent) + StreamLayout.CONSUMERS);
        cursor =
                tables.scan(
                        members,
                        cursor,
                        member -> {
                            if (!isIgnored(member)) {
                                addSorted(parent, member);
                            }
                        });
        return cursor == 0;
    }

    /// {@return how many members of a sorted parent are unread}
    public int left(int parent) {
        return names.size(sorted(parent));
    }

    /// {@return the first unread member of a sorted parent; there must be one}
    public int first(int parent) {
        return names.payload(names.first(sorted(parent)));
    }

    /// {@return the address of an unread group's old last id and entries read, at their offsets in [StreamLayout]}
    public long group(int group) {
        long at = trees.find(records, 0, group);
        return at == IdTree.NONE
                ? recordGroup(value(group), newRecord(group))
                : allocator.address(trees.payload(at));
    }

    /// {@return the address of an unread consumer's old times, at their offsets in [StreamLayout]}
    public long consumer(int consumer) {
        long at = trees.find(records, 0, consumer);
        return at == IdTree.NONE
                ? recordConsumer(value(consumer), newRecord(consumer))
                : allocator.address(trees.payload(at));
    }

    /// {@return the cut of an unread group's pending deliveries, for [#items]} The payloads are their times and counts.
    public long pending(int group) {
        return group(group) + PENDING;
    }

    /// {@return the cut of an unread consumer's pending deliveries, for [#items]} It has no payloads.
    public long owned(int consumer) {
        return consumer(consumer) + PENDING;
    }

    /// {@return the cut of an unread group's released deliveries, for [#items]} The payloads are their ids.
    public long released(int group) {
        return group(group) + RELEASED;
    }

    public TreeCut items() {
        return items;
    }

    /// Ends the reading of a member.
    public void pass(int parent, int member) {
        int sorted = sorted(parent);
        seeking(member).remove(sorted, 0, 0);
        freeRecord(trees.payload(trees.find(records, 0, member)));
        trees.replace(records, 0, member, IGNORED);
    }

    // Changes

    /// The fields of a group are about to change.
    public void beforeGroupChange(int group) {
        if (!isIgnored(group)) {
            long _ = group(group);
        }
    }

    /// The times of a consumer are about to change.
    public void beforeConsumerChange(int consumer) {
        if (!isIgnored(consumer)) {
            long _ = consumer(consumer);
        }
    }

    /// A group is about to gain or lose a pending delivery, or that delivery to change.
    public void beforePendingChange(int group, long ms, long seq) {
        if (!isIgnored(group)) {
            items.beforeChange(pending(group), ms, seq);
        }
    }

    /// A consumer is about to gain or lose a pending delivery.
    public void beforeOwnedChange(int consumer, long ms, long seq) {
        if (!isIgnored(consumer)) {
            items.beforeChange(owned(consumer), ms, seq);
        }
    }

    /// A key of the group's idle order is about to be added or removed.
    public void beforeIdleChange(int group, long high, long low) {
        if (!isIgnored(group)) {
            items.beforeChange(released(group), high, low);
        }
    }

    public void created(int member) {
        trees.insert(records, 0, member, IGNORED);
    }

    /// {@return whether a member that has left its table is still to be read}
    boolean removed(int parent, int member) {
        boolean needed = !isIgnored(member);
        if (needed) {
            addSorted(parent, member);
        } else {
            trees.remove(records, 0, member);
        }
        return needed;
    }

    private boolean isIgnored(int member) {
        long at = trees.find(records, 0, member);
        return at != IdTree.NONE && trees.payload(at) == IGNORED;
    }

    private void addSorted(int parent, int member) {
        int sorted = sorted(parent);
        seeking(member).insert(sorted, 0, 0, member);
    }

    private ScoreTree seeking(int member) {
        long entry = allocator.address(member);
        return names.seeking(Entry.key(entry), Entry.keyBytes(entry));
    }

    private int sorted(int parent) {
        return parent == STREAM ? sortedGroups : Memory.getInt(group(parent) + SORTED);
    }

    private long newRecord(int member) {
        int made = allocator.allocate(RECORD_BYTES);
        long record = allocator.address(made);
        Memory.fill(record, RECORD_BYTES, (byte) 0);
        trees.insert(records, 0, member, made);
        recordCount++;
        cuts.countKept(RECORD_BYTES);
        return record;
    }

    private long recordConsumer(long consumer, long record) {
        Memory.copy(consumer, record, StreamLayout.CONSUMER_PENDING);
        int pending = Memory.getInt(consumer + StreamLayout.CONSUMER_PENDING);
        items.open(record + PENDING, pending, trees.size(pending), 0);
        return record;
    }

    private long recordGroup(long group, long record) {
        Memory.copy(group, record, StreamLayout.GROUP_PENDING);
        Memory.putInt(record + SORTED, names.create());
        int pending = Memory.getInt(group + StreamLayout.GROUP_PENDING);
        items.open(record + PENDING, pending, trees.size(pending), PAYLOAD_BYTES);
        int idle = Memory.getInt(group + StreamLayout.IDLE_ORDER);
        if (idle != Allocator.NULL) {
            items.open(record + RELEASED, idle, trees.rank(idle, 1, 0, Tie.BEFORE), PAYLOAD_BYTES);
        }
        return record;
    }

    private long value(int member) {
        return Entry.value(allocator.address(member));
    }

    void free() {
        reclaimer.freeTree(names, sortedGroups, _ -> {});
        if (recordCount == 0) {
            reclaimer.freeTree(trees, records, _ -> {});
            return;
        }
        // A record has trees of its own, and no tree can be drained while another one is.
        reclaimer.add(entriesMax -> {
            for (int i = 0; i < entriesMax && trees.size(records) > 0; i++) {
                long last = trees.last(records);
                int record = trees.payload(last);
                trees.remove(records, 0, trees.low(last));
                freeRecord(record);
            }
            if (trees.size(records) > 0) {
                return false;
            }
            reclaimer.freeTree(trees, records, _ -> {});
            return true;
        });
    }

    private void freeRecord(int ref) {
        if (ref != IGNORED) {
            long record = allocator.address(ref);
            reclaimer.freeTree(names, Memory.getInt(record + SORTED), _ -> {});
            items.close(record + PENDING);
            items.close(record + RELEASED);
            allocator.free(ref);
            recordCount--;
            cuts.countKept(-RECORD_BYTES);
        }
    }
}
