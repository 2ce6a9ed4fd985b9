// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;

/// Decides which block an entry gets, and when a change can keep it, so that a large value is seldom copied (ADR 131).
///
/// ```
/// | header, expiry, key | gap | large value | rest of the last page | spare room |
/// ```
///
/// The gap comes out of what the last page leaves unused. Only a value that was patched beyond its block has spare room.
///
/// Thread: owned by the node's loop.
final class EntryBlocks {
    /// Copying a shorter value takes a few microseconds.
    static final int LARGE_BYTES_MIN = 64 << 10;

    /// Enough for an expiry and a longer key.
    static final int GAP_BYTES_MAX = 256;

    /// A large value that outgrows its block gets one that is larger by this part.
    static final int SPARE_PART = 4;

    private final Allocator allocator;

    EntryBlocks(Allocator allocator) {
        this.allocator = allocator;
    }

    /// {@return a new entry, of which only the header is written}
    int allocate(int kind, int keyBytes, int valueBytes, boolean expires, int access) {
        long bytes = Entry.bytes(keyBytes, valueBytes, expires);
        int ref = allocator.allocate(bytes);
        long entry = allocator.address(ref);
        if (valueBytes < LARGE_BYTES_MIN) {
            Entry.initialize(entry, kind, keyBytes, valueBytes, expires, access);
        } else {
            long gap = Math.min(GAP_BYTES_MAX, allocator.capacity(ref) - bytes);
            Entry.initializeWithGap(entry, kind, keyBytes, valueBytes, expires, access, gap);
        }
        return ref;
    }

    /// {@return a new entry with the header of `entry`, but for these two fields}
    int allocateLike(long entry, int valueBytes, boolean expires) {
        return allocate(
                Entry.kind(entry), Entry.keyBytes(entry), valueBytes, expires, Entry.access(entry));
    }

    /// Same as [#allocateLike] for a value that is patched, and so is likely to grow again.
    int allocateForPatch(long entry, int valueBytes) {
        int oldBytes = Entry.valueBytes(entry);
        boolean expires = Entry.expires(entry);
        if (oldBytes < LARGE_BYTES_MIN || valueBytes < oldBytes) {
            return allocateLike(entry, valueBytes, expires);
        }
        int keyBytes = Entry.keyBytes(entry);
        int ref =
                allocator.allocateWithSpare(
                        Entry.bytes(keyBytes, valueBytes, expires) + GAP_BYTES_MAX,
                        Entry.bytes(entry) + oldBytes / SPARE_PART);
        Entry.initializeWithGap(
                allocator.address(ref),
                Entry.kind(entry),
                keyBytes,
                valueBytes,
                expires,
                Entry.access(entry),
                GAP_BYTES_MAX);
        return ref;
    }

    /// {@return whether the block is as large as a new one for such a value would be} It has no spare room afterwards.
    boolean fitExactly(int ref, int valueBytes) {
        long entry = allocator.address(ref);
        int oldBytes = Entry.valueBytes(entry);
        if (oldBytes >= LARGE_BYTES_MIN) {
            allocator.releaseSpare(ref);
        } else if (oldBytes == valueBytes) {
            return true;
        }
        long capacity = allocator.capacity(ref);
        long bytes = Entry.bytes(Entry.keyBytes(entry), valueBytes, Entry.expires(entry));
        return capacity == allocator.capacityFor(bytes)
                && Entry.value(entry) - entry + valueBytes <= capacity
                && Entry.fitsValue(entry, valueBytes);
    }

    /// Makes the block fit such a value, if that is possible without moving it. Bytes beyond the new length may be lost.
    boolean fitPatch(int ref, int valueBytes) {
        long entry = allocator.address(ref);
        int oldBytes = Entry.valueBytes(entry);
        if (Math.min(oldBytes, valueBytes) < LARGE_BYTES_MIN) {
            return fitExactly(ref, valueBytes);
        }
        long head = Entry.value(entry) - entry;
        return Entry.fitsValue(entry, valueBytes)
                && (allocator.capacityFor(head + oldBytes)
                                == allocator.capacityFor(head + valueBytes)
                        || allocator.resize(ref, head + valueBytes));
    }

    /// {@return whether the entry should keep its block with such a key and expiry: they fit, and a new block would not be smaller}
    boolean fitsHead(long entry, int keyBytes, boolean expires) {
        return Entry.fitsHead(entry, keyBytes, expires)
                && allocator.capacityFor(Entry.bytes(keyBytes, Entry.valueBytes(entry), expires))
                        >= allocator.capacityFor(Entry.bytes(entry));
    }
}
