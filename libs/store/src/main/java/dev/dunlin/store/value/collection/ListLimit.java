// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.value.encoding.Listpack;

/// The maximum size of a list's listpacks: the setting `list-max-listpack-size`.
///
/// ```
/// -1 .. -5   4, 8, 16, 32 or 64 KiB
/// n          n elements, and 8 KiB in total
/// ```
///
/// @param bytesMax size of a list that is a single listpack
/// @param elementsMax number of elements in a listpack
/// @param sized whether the setting is a size in bytes
record ListLimit(int bytesMax, long elementsMax, boolean sized) {
    private static final int SMALLEST_BYTES = 4096;
    private static final int LEVELS = 5;
    private static final int SAFE_BYTES = 8192;

    static ListLimit of(int setting) {
        if (setting >= 0) {
            return new ListLimit(SAFE_BYTES, Math.max(1, setting), false);
        }
        int level = setting < -LEVELS ? LEVELS : -setting;
        return new ListLimit(SMALLEST_BYTES << (level - 1), Long.MAX_VALUE, true);
    }

    /// {@return the size of a listpack in a chain; together with the node's header it fills a block of a round size}
    int nodeBytesMax() {
        return bytesMax - NodeChain.NODE_HEADER_BYTES;
    }

    /// {@return whether a list of this size is too large for a single listpack}
    boolean isExceededBy(long bytes, long elements) {
        return bytes > bytesMax || elements > elementsMax;
    }

    /// {@return whether a list that has lost elements is small enough to become a single listpack again. This takes half of the
    /// limit, so that a list does not go back and forth}
    boolean isHalved(long bytes, long elements) {
        return sized ? bytes <= bytesMax / 2 : elements <= elementsMax / 2;
    }

    /// {@return whether an element gets a node of its own}
    ///
    /// @param entryBytes how many bytes it would take in a listpack
    boolean isLarge(long entryBytes) {
        return entryBytes + Listpack.EMPTY_BYTES > nodeBytesMax();
    }
}
