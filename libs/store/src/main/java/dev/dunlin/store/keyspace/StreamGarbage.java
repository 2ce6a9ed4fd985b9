// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import java.util.ArrayDeque;

/// The index and the groups of a stream, or a single group, that nothing refers to any more. The stream's nodes are freed
/// separately.
///
/// Groups are taken apart one after the other, into their deliveries and their consumers; each consumer leaves a tree of its own.
///
/// Thread: the node's loop.
final class StreamGarbage implements Garbage {
    /// What the payloads of a tree refer to.
    private enum Payload {
        /// Something that is freed elsewhere.
        FOREIGN,
        /// Blocks that are freed with the tree.
        OWN
    }

    private record Tree(int root, Payload payload) {}

    private final Allocator allocator;
    private final HashIndex tables;
    private final IdTree trees;
    private final ArrayDeque<Tree> treesLeft = new ArrayDeque<>();
    private final ArrayDeque<Integer> consumersLeft = new ArrayDeque<>();
    private int groups = Allocator.NULL;

    private StreamGarbage(HashIndex tables, IdTree trees) {
        this.allocator = tables.allocator();
        this.tables = tables;
        this.trees = trees;
    }

    /// @param index tree of nodes
    /// @param groups table, or [Allocator#NULL]
    static StreamGarbage ofStream(HashIndex tables, IdTree trees, int index, int groups) {
        var garbage = new StreamGarbage(tables, trees);
        garbage.treesLeft.add(new Tree(index, Payload.FOREIGN));
        garbage.groups = groups;
        return garbage;
    }

    /// @param group an entry that is no longer in a table
    static StreamGarbage ofGroup(HashIndex tables, IdTree trees, int group) {
        var garbage = new StreamGarbage(tables, trees);
        garbage.takeApart(group);
        return garbage;
    }

    @Override
    public boolean free(int entriesMax) {
        Tree tree = treesLeft.peek();
        if (tree != null) {
            boolean own = tree.payload == Payload.OWN;
            if (trees.drain(tree.root, entriesMax, own ? allocator::free : _ -> {})) {
                trees.destroy(tree.root);
                treesLeft.remove();
            }
            return isDone();
        }
        Integer consumers = consumersLeft.peek();
        if (consumers != null) {
            if (tables.drain(consumers, entriesMax, this::freeConsumer)) {
                tables.destroy(consumers);
                consumersLeft.remove();
            }
            return isDone();
        }
        if (groups != Allocator.NULL && tables.drain(groups, 1, this::takeApart)) {
            tables.destroy(groups);
            groups = Allocator.NULL;
        }
        return isDone();
    }

    private boolean isDone() {
        return treesLeft.isEmpty() && consumersLeft.isEmpty() && groups == Allocator.NULL;
    }

    private void takeApart(int group) {
        long value = Entry.value(allocator.address(group));
        treesLeft.add(new Tree(Memory.getInt(value + StreamLayout.GROUP_PENDING), Payload.OWN));
        int idleOrder = Memory.getInt(value + StreamLayout.IDLE_ORDER);
        if (idleOrder != Allocator.NULL) {
            treesLeft.add(new Tree(idleOrder, Payload.OWN));
        }
        consumersLeft.add(Memory.getInt(value + StreamLayout.CONSUMERS));
        allocator.free(group);
    }

    private void freeConsumer(int consumer) {
        long value = Entry.value(allocator.address(consumer));
        treesLeft.add(
                new Tree(Memory.getInt(value + StreamLayout.CONSUMER_PENDING), Payload.FOREIGN));
        allocator.free(consumer);
    }
}
