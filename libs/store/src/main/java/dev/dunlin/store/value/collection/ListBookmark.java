// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.NodeChain;

/// Remembers a node of a large list between turns of the loop. Reading a list in slices would otherwise take quadratic time.
///
/// Its owner reports each change at an end of the list, and calls [#clear] at any other change.
///
/// Thread: owned by the node's loop.

public final class ListBookmark {
    private final NodeChain chains;
    private int node = Allocator.NULL;
    private long before;
    private int elements;
    private long lostBookmarks;

    public ListBookmark(NodeChain chains) {
        this.chains = chains;
    }

    void set(int newNode, long elementsBefore, int itsElements) {
        clear();
        node = newNode;
        before = elementsBefore;
        elements = itsElements;
        lostBookmarks = chains.lostBookmarks();
        chains.bookmark(node, true);
    }

    /// {@return how many elements come before the node}
    long before() {
        return before;
    }

    /// {@return the node if it has the element at `index`, else [Allocator#NULL]} A merge or a push shows in its number of elements.
    int nodeOf(long index, ListNodes nodes) {
        return exists()
                        && index >= before
                        && index < before + elements
                        && nodes.elements(node) == elements
                ? node
                : Allocator.NULL;
    }

    private boolean exists() {
        return node != Allocator.NULL && lostBookmarks == chains.lostBookmarks();
    }

    public void pushedFirst() {
        before++;
    }

    /// So many elements are about to be removed from one end of a list that has `count`.
    public void trimming(boolean first, long removed, long count) {
        before -= first ? removed : 0;
        if (before < 0 || before + elements > count - removed) {
            clear();
        }
    }

    public void clear() {
        if (exists()) {
            chains.bookmark(node, false);
        }
        node = Allocator.NULL;
    }
}
