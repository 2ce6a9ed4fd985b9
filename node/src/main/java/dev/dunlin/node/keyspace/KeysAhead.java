// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.keyspace;

import dev.dunlin.node.offheap.Entry;
import dev.dunlin.node.offheap.HashIndex;
import dev.dunlin.node.offheap.Memory;

/// Brings the memory that a batch of keys will need into the processor's cache, before the first of them is looked up.
///
/// A lookup waits for memory twice: for the key's bucket, and then for its entry. Here the buckets of all keys are loaded first,
/// then all entries. These loads do not depend on each other, so the processor waits once for many of them. It can look only a
/// limited number of instructions ahead, so the loads are in loops that do nothing else.
///
/// Thread: owned by the node's loop.
public final class KeysAhead {
    private final HashIndex index;
    private final long[] hashes;
    private final long[] buckets;
    private final long[] entries;
    private int count;

    @SuppressWarnings("UnusedVariable") // Written, so that the loads are not optimised away.
    private int loaded;

    /// @param keysMax how many keys a batch has at most
    public KeysAhead(Keyspace keyspace, int keysMax) {
        index = keyspace.index();
        hashes = new long[keysMax];
        buckets = new long[keysMax];
        entries = new long[keysMax];
    }

    /// Adds a key to the batch.
    public void add(Database database, int slot, long hash) {
        long bucket = database.bucket(slot, hash);
        if (bucket != 0) {
            hashes[count] = hash;
            buckets[count++] = bucket;
        }
    }

    /// Loads what finding and reading the keys of the batch will need, and begins the next batch.
    public void load() {
        int found = 0;
        // Each round goes on with the keys that were not in a full bucket.
        while (count > 0) {
            load(buckets, count);
            int left = 0;
            for (int i = 0; i < count; i++) {
                long entry = index.candidate(buckets[i], hashes[i]);
                long overflow = entry == 0 ? index.overflow(buckets[i]) : 0;
                if (entry != 0) {
                    entries[found++] = entry;
                } else if (overflow != 0) {
                    hashes[left] = hashes[i];
                    buckets[left++] = overflow;
                }
            }
            count = left;
        }
        load(entries, found);
        int sum = 0;
        for (int i = 0; i < found; i++) {
            sum += Entry.loadRest(entries[i]);
        }
        loaded += sum;
    }

    /// Loads only the buckets, which is all that adding new keys will need, and begins the next batch.
    public void loadBuckets() {
        load(buckets, count);
        count = 0;
    }

    private void load(long[] addresses, int length) {
        int sum = 0;
        for (int i = 0; i < length; i++) {
            sum += Memory.getByte(addresses[i]);
        }
        loaded += sum;
    }
}
