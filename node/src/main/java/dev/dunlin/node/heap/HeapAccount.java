// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.heap;

import dev.dunlin.base.HeapBudget;
import org.jspecify.annotations.Nullable;

/// Counts the Java heap that one owner keeps between commands. Each client has an account, and so have the node's shared tables. All of them draw on
/// the node's account, which has the only limit.
///
/// An owner calls [#hasRoom] before it changes anything, then [#charge] and [#release] as its state grows and shrinks. Sizes are estimates.
///
/// Thread: owned by the node's loop.
public final class HeapAccount {
    /// An account may always grow to this size, so that a client that has taken everything cannot lock out ordinary ones.
    private static final int GUARANTEED_BYTES = 16 * 1024;

    private final @Nullable HeapAccount node;
    private final long nodeBytesMax;
    private long bytes;

    private HeapAccount(@Nullable HeapAccount node, long nodeBytesMax) {
        this.node = node;
        this.nodeBytesMax = nodeBytesMax;
    }

    /// {@return the account of a whole node}
    public static HeapAccount ofNode() {
        return ofNode(HeapBudget.keptBytesMax());
    }

    /// {@return the account of a whole node, with another limit than [HeapBudget#keptBytesMax]}
    public static HeapAccount ofNode(long bytesMax) {
        return new HeapAccount(null, bytesMax);
    }

    /// {@return a new, empty account that draws on the same node}
    public HeapAccount open() {
        return new HeapAccount(node == null ? this : node, nodeBytesMax);
    }

    /// {@return what is charged to this account; for that of a node, to all}
    public long bytes() {
        return bytes;
    }

    /// {@return how much the node's accounts may still grow together; negative when they are over the limit}
    public long freeBytes() {
        return nodeBytesMax - (node == null ? bytes : node.bytes);
    }

    /// {@return whether the owner may keep so many more bytes}
    public boolean hasRoom(long moreBytes) {
        return moreBytes <= freeBytes() || bytes + moreBytes <= GUARANTEED_BYTES;
    }

    /// {@return whether an owner that can drop entries, such as a cache or a log, should do so} It may take half of what the others leave.
    public boolean shouldShrink() {
        return bytes > freeBytes() && bytes > GUARANTEED_BYTES;
    }

    /// {@return whether small accounts have together taken the node so far beyond its limit that large ones must be closed}
    public boolean isOverdrawn() {
        return -freeBytes() > nodeBytesMax / 4;
    }

    /// Counts bytes, even beyond the limit.
    public void charge(long moreBytes) {
        bytes += moreBytes;
        if (node != null) {
            node.bytes += moreBytes;
        }
    }

    public void release(long fewerBytes) {
        charge(-fewerBytes);
    }
}
