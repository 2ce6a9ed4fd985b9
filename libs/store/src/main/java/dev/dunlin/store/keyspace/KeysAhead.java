// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;

/// Prefetches the memory that a batch of keys will need into the CPU cache, before the first of
/// them is looked up.
///
/// A lookup waits for memory up to three times: for the root of the slot's table, for the key's
/// bucket, and for its entry. Here the roots of all keys are loaded first, then all buckets, then
/// all entries. These loads do not depend on each other, so the CPU waits once for many of them. It
/// can look only a limited number of instructions ahead, so the loads are in loops that do nothing
/// else.
///
/// If a value is a large hash, set or sorted set, the same is then done for the member that its request names.
///
/// Thread: owned by the node's loop.
public final class KeysAhead {
    /// Guesses which member a request wants. A wrong guess only wastes a load.
    @FunctionalInterface
    public interface Members {
        /// {@return the hash of the member}
        long hash(int request, boolean sorted);
    }

    /// For a key of which no member is wanted.
    public static final int NO_REQUEST = -1;

    private final HashIndex index;
    private final long[] hashes;
    private final int[] roots;
    private final long[] buckets;
    private final long[] entries;

    // For each bucket and each entry: the request that wants a member.
    private final int[] bucketRequests;
    private final int[] entryRequests;

    private int count;

    @SuppressWarnings("UnusedVariable") // Written, so that the loads are not optimised away.
    private int loaded;

    /// @param keysMax how many keys a batch has at most
    public KeysAhead(Keyspace keyspace, int keysMax) {
        index = keyspace.index();
        hashes = new long[keysMax];
        roots = new int[keysMax];
        buckets = new long[keysMax];
        entries = new long[keysMax];
        bucketRequests = new int[keysMax];
        entryRequests = new int[keysMax];
    }

    /// Adds a key to the batch.
    ///
    /// @param request what to ask [Members] for, or [#NO_REQUEST]
    public void add(Database database, int slot, long hash, int request) {
        add(database.root(slot), hash, request);
    }

    private void add(int root, long hash, int request) {
        if (root != Allocator.NULL) {
            bucketRequests[count] = request;
            hashes[count] = hash;
            roots[count++] = root;
        }
    }

    /// Loads what finding and reading the keys of the batch will need, and begins the next batch.
    public void load(Members members) {
        while (count > 0) {
            findBuckets();
            int found = loadEntries();
            for (int i = 0; i < found; i++) {
                if (entryRequests[i] != NO_REQUEST) {
                    addMember(entries[i], entryRequests[i], members);
                }
            }
        }
    }

    private void addMember(long entry, int request, Members members) {
        int kind = Entry.kind(entry);
        if (ValueKind.hasTable(kind)) {
            long hash = members.hash(request, ValueKind.isSortedSet(kind));
            add(Memory.getInt(Entry.value(entry)), hash, NO_REQUEST);
        }
    }

    /// Loads the roots, and drops the keys whose tables are empty.
    private void findBuckets() {
        int sum = 0;
        for (int i = 0; i < count; i++) {
            sum += index.size(roots[i]);
        }
        loaded += sum;
        int left = 0;
        for (int i = 0; i < count; i++) {
            long bucket = index.bucket(roots[i], hashes[i]);
            if (bucket != 0) {
                keep(i, left++, bucket);
            }
        }
        count = left;
    }

    /// Goes on with a key at this bucket, and moves it up in the batch.
    private void keep(int from, int to, long bucket) {
        hashes[to] = hashes[from];
        bucketRequests[to] = bucketRequests[from];
        buckets[to] = bucket;
    }

    /// {@return how many were found}
    private int loadEntries() {
        int found = 0;
        // Each round goes on with the keys that were not in a full bucket.
        while (count > 0) {
            load(buckets, count);
            int left = 0;
            for (int i = 0; i < count; i++) {
                long entry = index.candidate(buckets[i], hashes[i]);
                long overflow = entry == 0 ? index.overflow(buckets[i]) : 0;
                if (entry != 0) {
                    entryRequests[found] = bucketRequests[i];
                    entries[found++] = entry;
                } else if (overflow != 0) {
                    keep(i, left++, overflow);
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
        return found;
    }

    /// Loads only the buckets, which is all that adding new keys will need, and begins the next batch.
    public void loadBuckets() {
        findBuckets();
        load(buckets, count);
        count = 0;
    }

    private void load(long[] addresses, int length) {
        int sum = 0;
        for (int i = 0; i < length; i++) {
            sum += Memory.prefetch(addresses[i]);
        }
        loaded += sum;
    }
}
