// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.OrderedTree;

/// Trees whose keys are stream ids: 128 bits, compared as unsigned, each at most once in a tree.
///
/// Thread: owned by the node's loop.
public final class IdTree extends OrderedTree {
    IdTree(Allocator allocator) {
        super(allocator, true);
    }

    @Override
    protected int compareTie(int payload) {
        return 0;
    }
}
