// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.eviction;

/// The best candidates for eviction that were found so far: a small number of them, in order.
///
/// ```
/// score     3   7   7  12  40                          | free
///                           ^ evicted first              offer(9) drops 3 when the pool is full
/// ```
///
/// Each eviction samples a few random keys. Remembering the best ones of earlier evictions makes
/// this nearly as good as examining all keys; the idea is Redis's. A candidate may have been
/// removed or accessed again by the time it is taken, so the caller must check it.
///
/// Thread: owned by the node's loop.
public final class EvictionPool {
    static final int CAPACITY = 16;

    /// In ascending order. The key with the highest score is evicted first.
    private final long[] scores = new long[CAPACITY];

    private final int[] databases = new int[CAPACITY];
    private final int[] slots = new int[CAPACITY];
    private final int[] refs = new int[CAPACITY];
    private final long[] hashes = new long[CAPACITY];
    private int size;

    /// {@return how many candidates there are; the last one should be taken first}
    public int size() {
        return size;
    }

    /// {@return whether a candidate of this score would be kept}
    public boolean wants(long score) {
        return size < CAPACITY || score > scores[0];
    }

    /// Adds a candidate, unless the pool is full of better ones.
    ///
    /// @param score the key with the highest score is evicted first
    public void offer(long score, int database, int slot, int ref, long hash) {
        if (!wants(score) || contains(database, ref, hash)) {
            return;
        }
        int place = size;
        while (place > 0 && scores[place - 1] >= score) {
            place--;
        }
        if (size < CAPACITY) {
            shift(place, place + 1, size - place);
            size++;
        } else {
            place--;
            shift(1, 0, place);
        }
        scores[place] = score;
        databases[place] = database;
        slots[place] = slot;
        refs[place] = ref;
        hashes[place] = hash;
    }

    /// Forgets the best candidate.
    public void removeLast() {
        size--;
    }

    public void clear() {
        size = 0;
    }

    public long score(int place) {
        return scores[place];
    }

    public int database(int place) {
        return databases[place];
    }

    public int slot(int place) {
        return slots[place];
    }

    public int ref(int place) {
        return refs[place];
    }

    /// {@return the hash of the candidate's key}
    public long hash(int place) {
        return hashes[place];
    }

    private boolean contains(int database, int ref, long hash) {
        for (int i = 0; i < size; i++) {
            if (refs[i] == ref && hashes[i] == hash && databases[i] == database) {
                return true;
            }
        }
        return false;
    }

    private void shift(int from, int to, int count) {
        System.arraycopy(scores, from, scores, to, count);
        System.arraycopy(databases, from, databases, to, count);
        System.arraycopy(slots, from, slots, to, count);
        System.arraycopy(refs, from, refs, to, count);
        System.arraycopy(hashes, from, hashes, to, count);
    }
}
