// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Finds the keys with the largest sums of weights, in constant memory.
///
/// The leading keys are in a list and are summed exactly. Every other key competes for one bucket of a table, by weighted majority vote:
/// it adds to the bucket's count if it holds the bucket, and subtracts otherwise. A key enters the list when its count exceeds the
/// smallest sum there. So a sum is never too high, and too low by at most the weight of the other keys of its bucket.
///
/// Thread: owned by the node's loop.
public final class HeavyKeys {
    private static final int BUCKETS = 4096;

    /// A key and the sum of its weights.
    ///
    /// @param name one character for each byte
    public record Key(String name, long weight) {}

    private final int wanted;
    private final long[] bucketHashes = new long[BUCKETS];
    private final long[] bucketCounts = new long[BUCKETS];

    // The list has twice the wanted length, so that the keys at its end can change without
    // affecting the result.
    private final long[] hashes;
    private final long[] sums;
    private final String[] names;
    private int size;

    /// No sum in a full list is below this.
    private long floor;

    /// @param wanted how many keys [#top] returns
    HeavyKeys(int wanted) {
        this.wanted = wanted;
        hashes = new long[2 * wanted];
        sums = new long[2 * wanted];
        names = new String[2 * wanted];
    }

    /// Adds to the sum of a key. Keys with the same `hash` count as one.
    ///
    /// @param name called only if the key enters the list
    void add(long hash, long weight, Supplier<String> name) {
        for (int i = 0; i < size; i++) {
            if (hashes[i] == hash) {
                sums[i] += weight;
                return;
            }
        }
        if (size < hashes.length) {
            put(size++, hash, weight, name.get());
            return;
        }
        long count = vote(hash, weight);
        if (count > floor) {
            int smallest = smallest();
            floor = sums[smallest];
            if (count > floor) {
                bucketCounts[bucket(hash)] = 0;
                long _ = vote(hashes[smallest], sums[smallest]);
                put(smallest, hash, count, name.get());
            }
        }
    }

    /// {@return the key's count if it holds its bucket afterwards, else 0}
    private long vote(long hash, long weight) {
        int bucket = bucket(hash);
        if (bucketHashes[bucket] == hash) {
            bucketCounts[bucket] += weight;
        } else if (bucketCounts[bucket] >= weight) {
            bucketCounts[bucket] -= weight;
            return 0;
        } else {
            bucketHashes[bucket] = hash;
            bucketCounts[bucket] = weight - bucketCounts[bucket];
        }
        return bucketCounts[bucket];
    }

    private static int bucket(long hash) {
        return (int) hash & (BUCKETS - 1);
    }

    private int smallest() {
        int smallest = 0;
        for (int i = 1; i < size; i++) {
            smallest = sums[i] < sums[smallest] ? i : smallest;
        }
        return smallest;
    }

    private void put(int position, long hash, long sum, String name) {
        hashes[position] = hash;
        sums[position] = sum;
        names[position] = name;
    }

    /// {@return the heaviest keys, the heaviest first}
    public List<Key> top() {
        return IntStream.range(0, size)
                .mapToObj(i -> new Key(names[i], sums[i]))
                .sorted(Comparator.comparingLong(Key::weight).reversed())
                .limit(wanted)
                .toList();
    }
}
