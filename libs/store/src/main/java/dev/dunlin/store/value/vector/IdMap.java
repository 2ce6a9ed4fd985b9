// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import dev.dunlin.store.offheap.Allocator;

/// References by id, while a graph is put together; or any other numbers but 0.
///
/// Thread: one.
final class IdMap {
    private static final int SLOTS_MIN = 64;

    private long[] ids = new long[SLOTS_MIN];
    private int[] refs = new int[SLOTS_MIN];
    private int size;

    void clear() {
        if (size == 0) {
            return;
        }
        ids = new long[SLOTS_MIN];
        refs = new int[SLOTS_MIN];
        size = 0;
    }

    /// {@return the reference of an id, or [Allocator#NULL]}
    int get(long id) {
        return refs[slot(id)];
    }

    /// {@return whether the id was not there yet}
    boolean add(long id, int ref) {
        if (2 * size >= ids.length) {
            grow();
        }
        int slot = slot(id);
        if (refs[slot] != Allocator.NULL) {
            return false;
        }
        ids[slot] = id;
        refs[slot] = ref;
        size++;
        return true;
    }

    long heapBytes() {
        return (long) (Long.BYTES + Integer.BYTES) * ids.length;
    }

    private void grow() {
        long[] oldIds = ids;
        int[] oldRefs = refs;
        ids = new long[oldIds.length * 2];
        refs = new int[oldIds.length * 2];
        for (int i = 0; i < oldIds.length; i++) {
            if (oldRefs[i] != Allocator.NULL) {
                int slot = slot(oldIds[i]);
                ids[slot] = oldIds[i];
                refs[slot] = oldRefs[i];
            }
        }
    }

    /// {@return where the id is, or the free slot where it would be}
    private int slot(long id) {
        int mask = ids.length - 1;
        int slot = (int) ((id * 0x9E37_79B9_7F4A_7C15L) >>> 32) & mask;
        while (refs[slot] != Allocator.NULL && ids[slot] != id) {
            slot = slot + 1 & mask;
        }
        return slot;
    }
}
