// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;

/// The expiry times that unwritten entries had at the cut. With them, a change of a TTL sets no value aside.
///
/// Thread: owned by the node's loop.
final class OldExpiries {
    /// A shorter value costs about as much as its place in the map.
    private static final int VALUE_BYTES_MIN = 1024;

    /// They take about 6 MB of the heap. The values of further entries are set aside.
    private static final int ENTRIES_MAX = 1 << 17;

    private final IntObjectMap<Long> byEntry = new IntObjectHashMap<>();

    /// Keeps the entry's expiry time, unless an older one is kept.
    ///
    /// @return false if the value must be set aside instead
    boolean keep(int ref, long entry) {
        if (byEntry.containsKey(ref)) {
            return true;
        }
        boolean isShort =
                Entry.valueBytes(entry) < VALUE_BYTES_MIN
                        && EntryWriter.table(entry) == Allocator.NULL
                        && !EntryWriter.isChain(entry);
        if (isShort || byEntry.size() >= ENTRIES_MAX) {
            return false;
        }
        byEntry.put(ref, Long.valueOf(EntryWriter.expireAtMs(entry)));
        return true;
    }

    /// {@return the entry's expiry time at the cut, as [EntryWriter#expireAtMs] gives it} It is then forgotten.
    long take(int ref, long entry) {
        Long old = byEntry.isEmpty() ? null : byEntry.remove(ref);
        return old == null ? EntryWriter.expireAtMs(entry) : old;
    }

    void moved(int ref, int newRef) {
        Long old = byEntry.isEmpty() ? null : byEntry.remove(ref);
        if (old != null) {
            byEntry.put(newRef, old);
        }
    }

    void clear() {
        byEntry.clear();
    }
}
