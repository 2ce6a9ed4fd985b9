// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.stream;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.IdTree;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.StreamLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.OrderedTree.Tie;

/// The pending deliveries of a group in the order in which XREADGROUP CLAIM takes them: first the released ones, then the longest idle.
///
/// ```
/// key        0 if released, else delivery time + 1 | turn | delivery
/// payload    a block with the id of the entry
/// ```
///
/// A group gets this tree at its first XNACK or CLAIM, so other groups pay nothing for it. Until the first CLAIM it has only the released
/// deliveries, so that neither XNACK nor loading sorts the others. A delivery must leave the tree before its time or turn changes.
///
/// Thread: owned by the node's loop.
public final class IdleOrder {
    private static final int ID_BYTES = 16;

    /// The kind of a group's entry once its tree has all pending deliveries.
    private static final int COMPLETE = 1;

    private final Allocator allocator;
    private final IdTree trees;
    private final StreamGroups groups;

    IdleOrder(Keyspace keyspace, StreamGroups groups) {
        this.allocator = keyspace.allocator();
        this.trees = keyspace.idTrees();
        this.groups = groups;
    }

    private long pointer(int group) {
        return Entry.value(allocator.address(group)) + StreamLayout.IDLE_ORDER;
    }

    private int tree(int group) {
        return Memory.getInt(pointer(group));
    }

    /// Prepares for the first released delivery.
    void requireTree(int group) {
        if (tree(group) == Allocator.NULL) {
            Memory.putInt(pointer(group), trees.create());
        }
    }

    /// Completes the tree. The first call takes time in proportion to the group's pending deliveries.
    public void require(int group) {
        if (isComplete(group)) {
            return;
        }
        boolean hasReleased = tree(group) != Allocator.NULL;
        requireTree(group);
        Entry.kind(allocator.address(group), COMPLETE);
        for (long at = groups.seekGroup(group, 0, 0);
                at != StreamGroups.NONE;
                at = groups.next(at)) {
            if (!hasReleased || !groups.isReleased(groups.delivery(at))) {
                add(group, groups.delivery(at), groups.ms(at), groups.seq(at));
            }
        }
    }

    private boolean isComplete(int group) {
        return Entry.kind(allocator.address(group)) == COMPLETE;
    }

    private boolean belongs(int group, int delivery) {
        return tree(group) != Allocator.NULL && (isComplete(group) || groups.isReleased(delivery));
    }

    void add(int group, int delivery, long ms, long seq) {
        if (belongs(group, delivery)) {
            groups.beforeIdleChange(group, high(delivery), low(delivery));
            int id = allocator.allocate(ID_BYTES);
            Memory.putLong(allocator.address(id), ms);
            Memory.putLong(allocator.address(id) + StreamLayout.SEQUENCE, seq);
            trees.insert(tree(group), high(delivery), low(delivery), id);
        }
    }

    void remove(int group, int delivery) {
        if (belongs(group, delivery)) {
            groups.beforeIdleChange(group, high(delivery), low(delivery));
            allocator.free(trees.payload(trees.find(tree(group), high(delivery), low(delivery))));
            trees.remove(tree(group), high(delivery), low(delivery));
        }
    }

    private long high(int delivery) {
        return groups.isReleased(delivery) ? 0 : Math.max(0, groups.deliveredMs(delivery)) + 1;
    }

    private long low(int delivery) {
        return (long) Memory.getInt(allocator.address(delivery) + StreamLayout.DELIVERY_TURN) << 32
                | Integer.toUnsignedLong(delivery);
    }

    /// {@return how many pending entries of a group are released} They come first.
    public int released(int group) {
        return tree(group) == Allocator.NULL ? 0 : trees.rank(tree(group), 1, 0, Tie.BEFORE);
    }

    /// {@return the position with so many deliveries before it, or [StreamGroups#NONE]; valid until a delivery changes} Call [#require]
    /// first, unless only released deliveries are read.
    public long at(int group, long before) {
        return trees.at(tree(group), before);
    }

    public long next(long position) {
        return trees.next(position);
    }

    public int delivery(long position) {
        return (int) trees.low(position);
    }

    /// {@return the id of the entry at a position}
    public StreamId id(long position, StreamId target) {
        long id = allocator.address(trees.payload(position));
        return target.set(Memory.getLong(id), Memory.getLong(id + StreamLayout.SEQUENCE));
    }

    long memoryBytes(int group) {
        return tree(group) == Allocator.NULL
                ? 0
                : trees.treeBytes(tree(group))
                        + trees.size(tree(group)) * allocator.capacityFor(ID_BYTES);
    }
}
