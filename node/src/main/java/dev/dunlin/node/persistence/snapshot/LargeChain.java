// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.NodeChain;
import org.jspecify.annotations.Nullable;

/// A large value that is a chain.
///
/// ```
/// head                     | nodes, in the order of the cut | tail
/// key, expiry, type, count |                                | what else a stream has
/// ```
///
/// All its nodes are pinned when this object is created, and each is unpinned once it is written. Until then its content does not
/// change; and if it was removed from the chain, unpinning frees it. Remembering the order takes four bytes for each node.
///
/// Thread: owned by the node's loop.
final class LargeChain extends LargeValue {
    /// What is written last, or null if nothing is left to write after the nodes.
    @Nullable StreamTail tail;

    private final NodeChain chains;

    /// The nodes that the value had at the cut.
    private final int[] nodes;

    private int next;

    /// @param header header of the chain
    LargeChain(Spill spill, int database, int kind, NodeChain chains, long header) {
        super(spill, database, kind, NodeChain.nodes(header));
        this.chains = chains;
        this.nodes = new int[count];
        int node = NodeChain.first(header);
        for (int i = 0; i < count; i++) {
            nodes[i] = node;
            chains.pin(node);
            node = chains.next(node);
        }
    }

    /// {@return the next node to write, or [Allocator#NULL] after the last}
    int node() {
        return next == count ? Allocator.NULL : nodes[next];
    }

    /// Unpins the current node, and moves to the next.
    void pass() {
        chains.unpin(nodes[next++]);
    }

    /// Unpins all remaining nodes.
    void passAll() {
        while (next < count) {
            pass();
        }
    }

    @Override
    void release() {
        super.release();
        if (tail != null) {
            tail.close();
            tail = null;
        }
    }
}
