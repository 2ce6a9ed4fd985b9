// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.formats.memory.Memory;

/// Values that are a doubly linked chain of blocks in native memory: large lists, streams and arrays.
///
/// ```
/// header   0       4      8       12                      in an entry's value
///          | first | last | nodes | more, for its owner ...
///
/// node     0          4      8       12      16           a block of its own
///          | previous | next | flags | bytes | gap | content ...
///
/// flags: bits 0-7 for the owner of the chain, bit 8 pinned, bit 9 removed from its chain while pinned, bit 10 bookmarked, bits 16-31 size of the gap
/// ```
///
/// The gap lets the content grow and shrink at its start without being moved.
///
/// A running snapshot pins the nodes that it still has to write. The content of a pinned node must not change: to change it, make
/// a copy and put that into the chain ([#replace]). A pinned node that is removed from its chain is left to the snapshot, which
/// frees it when it unpins it. The links of a pinned node may change, because the snapshot has its own list of nodes.
///
/// Thread: owned by the node's loop.
public final class NodeChain {
    /// Bytes that the header of a chain takes.
    public static final int HEADER_BYTES = 12;

    /// Bytes that a node takes besides its content.
    public static final int NODE_HEADER_BYTES = 16;

    /// The largest gap before the content of a node.
    public static final int GAP_BYTES_MAX = 0xFFFF;

    private static final int LAST = 4;
    private static final int NODES = 8;

    private static final int NEXT = 4;
    private static final int FLAGS = 8;
    private static final int BYTES = 12;

    private static final int OWN_MASK = 0xFF;
    private static final int PINNED_FLAG = 0x100;
    private static final int LEFT_FLAG = 0x200;
    private static final int BOOKMARK_FLAG = 0x400;
    private static final int GAP_SHIFT = 16;

    private final Allocator allocator;

    /// Bytes of nodes that only a snapshot still needs.
    private long leftBytes;

    private long lostBookmarks;

    public NodeChain(Allocator allocator) {
        this.allocator = allocator;
    }

    // The chain

    /// Makes the [#HEADER_BYTES] bytes at `header` a chain without nodes.
    public static void writeEmpty(long header) {
        Memory.putInt(header, Allocator.NULL);
        Memory.putInt(header + LAST, Allocator.NULL);
        Memory.putInt(header + NODES, 0);
    }

    /// {@return the first node, or [Allocator#NULL]}
    public static int first(long header) {
        return Memory.getInt(header);
    }

    /// {@return the last node, or [Allocator#NULL]}
    public static int last(long header) {
        return Memory.getInt(header + LAST);
    }

    /// {@return how many nodes there are}
    public static int nodes(long header) {
        return Memory.getInt(header + NODES);
    }

    /// Inserts `made`, a node that is in no chain, after `node`.
    ///
    /// @param node [Allocator#NULL] to insert it at the start
    public void insertAfter(long header, int node, int made) {
        int next = node == Allocator.NULL ? first(header) : next(node);
        link(header, node, made);
        link(header, made, next);
        Memory.putInt(header + NODES, nodes(header) + 1);
    }

    /// Removes a node from its chain and frees it.
    public void remove(long header, int node) {
        link(header, previous(node), next(node));
        Memory.putInt(header + NODES, nodes(header) - 1);
        free(node);
    }

    /// Replaces `node` with `made`, a node that is in no chain, and frees `node`.
    public void replace(long header, int node, int made) {
        int next = next(node);
        link(header, previous(node), made);
        link(header, made, next);
        free(node);
    }

    /// Moves a node that lies in a slab being emptied ([Allocator#isLeaving]), unless a snapshot refers to it.
    ///
    /// @return the node's reference, which may have changed
    public int relocate(long header, int node) {
        if (!allocator.isLeaving(node) || isPinned(node)) {
            return node;
        }
        loseBookmark(node);
        int moved = allocator.move(node);
        link(header, previous(moved), moved);
        link(header, moved, next(moved));
        return moved;
    }

    /// Makes `node` the first of its chain by cutting off the nodes before it.
    ///
    /// @param before how many nodes come before it
    /// @return the first of the nodes that were cut off, or [Allocator#NULL] when there are none. They are still linked to each
    /// other, and the caller must free them
    public int cutBefore(long header, int node, int before) {
        if (before == 0) {
            return Allocator.NULL;
        }
        int cut = first(header);
        Memory.putInt(allocator.address(previous(node)) + NEXT, Allocator.NULL);
        Memory.putInt(allocator.address(node), Allocator.NULL);
        Memory.putInt(header, node);
        Memory.putInt(header + NODES, nodes(header) - before);
        return cut;
    }

    /// Makes `node` the last of its chain by cutting off the nodes after it.
    ///
    /// @param behind how many nodes come after it
    /// @return the first of the nodes that were cut off, or [Allocator#NULL] when there are none. They are still linked to each
    /// other, and the caller must free them
    public int cutBehind(long header, int node, int behind) {
        if (behind == 0) {
            return Allocator.NULL;
        }
        int cut = next(node);
        Memory.putInt(allocator.address(node) + NEXT, Allocator.NULL);
        Memory.putInt(header + LAST, node);
        Memory.putInt(header + NODES, nodes(header) - behind);
        return cut;
    }

    private void link(long header, int left, int right) {
        if (left == Allocator.NULL) {
            Memory.putInt(header, right);
        } else {
            Memory.putInt(allocator.address(left) + NEXT, right);
        }
        if (right == Allocator.NULL) {
            Memory.putInt(header + LAST, left);
        } else {
            Memory.putInt(allocator.address(right), left);
        }
    }

    // Nodes

    /// {@return a new, empty node that is in no chain, with room for `bytesMax` bytes of content}
    ///
    /// @param own flags for the owner of the chain, 0 to 255
    public int allocate(int own, long bytesMax) {
        int node = allocator.allocate(NODE_HEADER_BYTES + bytesMax);
        long address = allocator.address(node);
        Memory.putInt(address, Allocator.NULL);
        Memory.putInt(address + NEXT, Allocator.NULL);
        Memory.putInt(address + FLAGS, own);
        Memory.putInt(address + BYTES, 0);
        return node;
    }

    /// Frees a node that no chain refers to any more. A pinned node is freed when it is unpinned.
    public void free(int node) {
        loseBookmark(node);
        if (isPinned(node)) {
            flags(node, flags(node) | LEFT_FLAG);
            leftBytes += allocator.capacity(node);
        } else {
            allocator.free(node);
        }
    }

    /// {@return the previous node, or [Allocator#NULL]}
    public int previous(int node) {
        return Memory.getInt(allocator.address(node));
    }

    /// {@return the next node, or [Allocator#NULL]}
    public int next(int node) {
        return Memory.getInt(allocator.address(node) + NEXT);
    }

    /// {@return the flags that belong to the owner of the chain}
    public int own(int node) {
        return flags(node) & OWN_MASK;
    }

    /// {@return the address of the content}
    public long content(int node) {
        return allocator.address(node) + NODE_HEADER_BYTES + gap(node);
    }

    /// {@return how many unused bytes come before the content}
    public int gap(int node) {
        return flags(node) >>> GAP_SHIFT;
    }

    /// Says where the content begins from now on; nothing is moved.
    public void gap(int node, int bytes) {
        flags(node, (flags(node) & ~(GAP_BYTES_MAX << GAP_SHIFT)) | bytes << GAP_SHIFT);
    }

    /// {@return how many bytes of content there are}
    public int bytes(int node) {
        return Memory.getInt(allocator.address(node) + BYTES);
    }

    public void bytes(int node, int bytes) {
        Memory.putInt(allocator.address(node) + BYTES, bytes);
    }

    /// {@return how many bytes the node has for gap and content}
    public long capacity(int node) {
        return allocator.capacity(node) - NODE_HEADER_BYTES;
    }

    /// {@return how many bytes of content a node for `bytes` bytes will have room for}
    public long capacityFor(long bytes) {
        return allocator.capacityFor(NODE_HEADER_BYTES + bytes) - NODE_HEADER_BYTES;
    }

    // Bookmarks

    /// Says whether a reader keeps the node's reference between turns of the loop.
    public void bookmark(int node, boolean on) {
        flags(node, on ? flags(node) | BOOKMARK_FLAG : flags(node) & ~BOOKMARK_FLAG);
    }

    /// {@return how many bookmarked nodes were freed or moved} A kept reference is valid while this stays the same.
    public long lostBookmarks() {
        return lostBookmarks;
    }

    private void loseBookmark(int node) {
        if ((flags(node) & BOOKMARK_FLAG) != 0) {
            lostBookmarks++;
        }
    }

    // Snapshots

    /// {@return bytes of nodes that are no longer in a chain, but that a snapshot still needs}
    public long leftBytes() {
        return leftBytes;
    }

    /// {@return whether a snapshot needs the content to stay as it is}
    public boolean isPinned(int node) {
        return (flags(node) & PINNED_FLAG) != 0;
    }

    /// Keeps the node and its content until [#unpin].
    public void pin(int node) {
        flags(node, flags(node) | PINNED_FLAG);
    }

    /// Releases a node that the snapshot no longer needs. If it was removed from its chain in the meantime, nothing else needs it
    /// either, and it is freed.
    public void unpin(int node) {
        if ((flags(node) & LEFT_FLAG) != 0) {
            leftBytes -= allocator.capacity(node);
            allocator.free(node);
        } else {
            flags(node, flags(node) & ~PINNED_FLAG);
        }
    }

    private int flags(int node) {
        return Memory.getInt(allocator.address(node) + FLAGS);
    }

    private void flags(int node, int flags) {
        Memory.putInt(allocator.address(node) + FLAGS, flags);
    }
}
