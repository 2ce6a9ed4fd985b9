// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import java.util.Arrays;
import java.util.function.IntPredicate;

/// Finds the consumer groups of one stream that may still need an entry, without visiting the others.
///
/// ```
/// a binary tree in an array: node n has the children 2n and 2n + 1, and a leaf stands for eight groups
/// node   | lowest last id | lowest pending id | highest pending id |      of all groups below it
/// ```
///
/// A change only marks the nodes above its group as stale, and the next search computes them again.
///
/// Thread: owned by the node's loop.
public final class GroupIndex {
    private static final int LEAF_GROUPS = 8;
    private static final int ROOT = 1;

    // Of a node; an id is two longs.
    private static final int LAST_ID = 0;
    private static final int LOWEST_PENDING = 2;
    private static final int HIGHEST_PENDING = 4;
    private static final int NODE_LONGS = 6;

    private final Allocator allocator;
    private final IdTree trees;
    private final int[] groups;
    private final int leaves;
    private final long[] bounds;
    private final boolean[] fresh;

    GroupIndex(Keyspace keyspace, int[] groups) {
        this.allocator = keyspace.allocator();
        this.trees = keyspace.idTrees();
        this.groups = groups;
        this.leaves =
                Integer.highestOneBit(
                        Math.max(1, 2 * Math.ceilDiv(groups.length, LEAF_GROUPS) - 1));
        this.bounds = new long[2 * leaves * NODE_LONGS];
        this.fresh = new boolean[2 * leaves];
    }

    int size() {
        return groups.length;
    }

    /// Reports that the last id or the pending entries of the group at this position change before the next search.
    void changes(int position) {
        for (int node = leaves + position / LEAF_GROUPS; fresh[node]; node /= 2) {
            fresh[node] = false;
        }
    }

    /// {@return the first half of the id up to which all groups have read} Without groups, that is the highest id.
    public long readMs() {
        refresh(ROOT);
        return bounds[ROOT * NODE_LONGS + LAST_ID];
    }

    public long readSeq() {
        refresh(ROOT);
        return bounds[ROOT * NODE_LONGS + LAST_ID + 1];
    }

    /// Tests groups in any order, among them all that have an entry of a range pending. The test must not change them.
    ///
    /// @return whether a group has passed the test, which ends the search
    public boolean anyPending(
            long lowMs, long lowSeq, long highMs, long highSeq, IntPredicate test) {
        refresh(ROOT);
        return anyPending(ROOT, lowMs, lowSeq, highMs, highSeq, test);
    }

    private boolean anyPending(
            int node, long lowMs, long lowSeq, long highMs, long highSeq, IntPredicate test) {
        if (compare(node * NODE_LONGS + LOWEST_PENDING, highMs, highSeq) > 0
                || compare(node * NODE_LONGS + HIGHEST_PENDING, lowMs, lowSeq) < 0) {
            return false;
        }
        if (node < leaves) {
            return anyPending(2 * node, lowMs, lowSeq, highMs, highSeq, test)
                    || anyPending(2 * node + 1, lowMs, lowSeq, highMs, highSeq, test);
        }
        for (int i = firstGroup(node); i < firstGroup(node + 1); i++) {
            if (test.test(groups[i])) {
                return true;
            }
        }
        return false;
    }

    private int firstGroup(int leaf) {
        return Math.min(groups.length, (leaf - leaves) * LEAF_GROUPS);
    }

    private void refresh(int node) {
        if (fresh[node]) {
            return;
        }
        fresh[node] = true;
        int at = node * NODE_LONGS;
        Arrays.fill(bounds, at, at + HIGHEST_PENDING, -1);
        Arrays.fill(bounds, at + HIGHEST_PENDING, at + NODE_LONGS, 0);
        if (node < leaves) {
            addChild(at, 2 * node);
            addChild(at, 2 * node + 1);
            return;
        }
        for (int i = firstGroup(node); i < firstGroup(node + 1); i++) {
            addGroup(at, Entry.value(allocator.address(groups[i])));
        }
    }

    private void addChild(int at, int child) {
        refresh(child);
        int from = child * NODE_LONGS;
        lower(at + LAST_ID, bounds[from + LAST_ID], bounds[from + LAST_ID + 1]);
        lower(
                at + LOWEST_PENDING,
                bounds[from + LOWEST_PENDING],
                bounds[from + LOWEST_PENDING + 1]);
        raise(
                at + HIGHEST_PENDING,
                bounds[from + HIGHEST_PENDING],
                bounds[from + HIGHEST_PENDING + 1]);
    }

    private void addGroup(int at, long group) {
        long lastId = group + StreamLayout.GROUP_LAST_ID;
        lower(at + LAST_ID, Memory.getLong(lastId), Memory.getLong(lastId + StreamLayout.SEQUENCE));
        int pending = Memory.getInt(group + StreamLayout.GROUP_PENDING);
        if (trees.size(pending) > 0) {
            long first = trees.first(pending);
            long last = trees.last(pending);
            lower(at + LOWEST_PENDING, trees.high(first), trees.low(first));
            raise(at + HIGHEST_PENDING, trees.high(last), trees.low(last));
        }
    }

    private void lower(int at, long ms, long seq) {
        if (compare(at, ms, seq) > 0) {
            bounds[at] = ms;
            bounds[at + 1] = seq;
        }
    }

    private void raise(int at, long ms, long seq) {
        if (compare(at, ms, seq) < 0) {
            bounds[at] = ms;
            bounds[at + 1] = seq;
        }
    }

    private int compare(int at, long ms, long seq) {
        return bounds[at] != ms
                ? Long.compareUnsigned(bounds[at], ms)
                : Long.compareUnsigned(bounds[at + 1], seq);
    }
}
