// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.OrderedTree.Tie;

/// Reads the first items of an [IdTree] once, in order and as they were at one instant, while the tree changes.
///
/// ```
/// cut        0      4      8         12              16         32
///            | tree | left | changes | payload bytes | next key | last key |      in native memory that the caller provides
/// ```
///
/// `changes` is a second tree. For each unread key that has changed, it has a copy of the old payload's first bytes, or says that the key was absent.
/// Reading merges the two trees. Keys before the next one or after the last one need no record.
///
/// Thread: owned by the node's loop.
public final class TreeCut {
    static final int BYTES = 48;

    private static final int TREE = 0;
    private static final int LEFT = 4;
    private static final int CHANGES = 8;
    private static final int PAYLOAD_BYTES = 12;
    private static final int NEXT = 16;
    private static final int LAST = 32;
    private static final int LOW = 8;

    private static final int ABSENT = Allocator.NULL;

    /// In place of a copy of no bytes.
    private static final int PRESENT = -1;

    /// About what a change takes: an item of a tree, and a copy.
    private static final int CHANGE_BYTES = 32;

    /// Receives the items. It must not change the tree.
    public interface Visitor {
        /// @param payload address of the payload's first bytes, valid during the call; 0 if the cut keeps none
        void visit(long high, long low, long payload);
    }

    private final Allocator allocator;
    private final IdTree trees;
    private final Reclaimer reclaimer;
    private final StreamCuts cuts;

    TreeCut(Keyspace keyspace) {
        this.allocator = keyspace.allocator();
        this.trees = keyspace.idTrees();
        this.reclaimer = keyspace.reclaimer();
        this.cuts = keyspace.streamCuts();
    }

    /// @param cut [#BYTES] bytes of zeros, which stand for a cut without items
    void open(long cut, int tree, int items, int payloadBytes) {
        if (items > 0) {
            long last = trees.at(tree, items - 1);
            Memory.putInt(cut + TREE, tree);
            Memory.putInt(cut + LEFT, items);
            Memory.putInt(cut + PAYLOAD_BYTES, payloadBytes);
            Memory.putLong(cut + LAST, trees.high(last));
            Memory.putLong(cut + LAST + LOW, trees.low(last));
        }
    }

    /// {@return how many items are unread}
    public int left(long cut) {
        return Memory.getInt(cut + LEFT);
    }

    /// The key is about to be added or removed, or its payload to be changed.
    void beforeChange(long cut, long high, long low) {
        if (left(cut) == 0
                || compare(cut + NEXT, high, low) > 0
                || compare(cut + LAST, high, low) < 0) {
            return;
        }
        if (changes(cut) == Allocator.NULL) {
            Memory.putInt(cut + CHANGES, trees.create());
        }
        if (trees.find(changes(cut), high, low) == IdTree.NONE) {
            long at = trees.find(Memory.getInt(cut + TREE), high, low);
            trees.insert(
                    changes(cut),
                    high,
                    low,
                    at == IdTree.NONE ? ABSENT : copy(cut, trees.payload(at)));
            cuts.countKept(CHANGE_BYTES);
        }
    }

    private int copy(long cut, int payload) {
        int bytes = Memory.getInt(cut + PAYLOAD_BYTES);
        if (bytes == 0) {
            return PRESENT;
        }
        int copy = allocator.allocate(bytes);
        Memory.copy(allocator.address(payload), allocator.address(copy), bytes);
        return copy;
    }

    /// Passes up to `keysMax` keys, and visits those that the tree had at the cut.
    ///
    /// @return how many keys were passed
    public int read(long cut, int keysMax, Visitor visitor) {
        if (left(cut) == 0) {
            return 0;
        }
        long live =
                trees.seek(
                        Memory.getInt(cut + TREE),
                        Memory.getLong(cut + NEXT),
                        Memory.getLong(cut + NEXT + LOW),
                        Tie.COMPARE);
        int keys = 0;
        for (; keys < keysMax && left(cut) > 0; keys++) {
            long changed = changes(cut) == Allocator.NULL ? IdTree.NONE : trees.first(changes(cut));
            int order = order(live, changed);
            pass(cut, order < 0 ? live : changed, visitor);
            if (order <= 0) {
                live = trees.next(live);
            }
            if (order >= 0) {
                freeChange(trees.payload(changed));
                trees.remove(changes(cut), trees.high(changed), trees.low(changed));
            }
        }
        return keys;
    }

    private int order(long live, long changed) {
        if (live == IdTree.NONE && changed == IdTree.NONE) {
            throw Invariant.broken("a tree has lost an item without notifying its cut");
        }
        if (live == IdTree.NONE || changed == IdTree.NONE) {
            return live == IdTree.NONE ? 1 : -1;
        }
        int order = Long.compareUnsigned(trees.high(live), trees.high(changed));
        return order != 0 ? order : Long.compareUnsigned(trees.low(live), trees.low(changed));
    }

    private void pass(long cut, long position, Visitor visitor) {
        long high = trees.high(position);
        long low = trees.low(position);
        int payload = trees.payload(position);
        if (payload != ABSENT) {
            visitor.visit(
                    high,
                    low,
                    Memory.getInt(cut + PAYLOAD_BYTES) == 0 ? 0 : allocator.address(payload));
            Memory.putInt(cut + LEFT, left(cut) - 1);
        }
        Memory.putLong(cut + NEXT, low == -1 ? high + 1 : high);
        Memory.putLong(cut + NEXT + LOW, low + 1);
    }

    /// Frees the changes, in slices if there are many.
    void close(long cut) {
        reclaimer.freeTree(trees, changes(cut), this::freeChange);
    }

    private void freeChange(int payload) {
        cuts.countKept(-CHANGE_BYTES);
        if (payload != ABSENT && payload != PRESENT) {
            allocator.free(payload);
        }
    }

    private static int changes(long cut) {
        return Memory.getInt(cut + CHANGES);
    }

    private static int compare(long key, long high, long low) {
        int order = Long.compareUnsigned(Memory.getLong(key), high);
        return order != 0 ? order : Long.compareUnsigned(Memory.getLong(key + LOW), low);
    }
}
