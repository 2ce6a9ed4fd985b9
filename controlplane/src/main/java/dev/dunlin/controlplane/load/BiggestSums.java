// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.load;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Sums keys by a name, and forgets the smaller half of the sums whenever there are too many (lossy counting).
///
/// A sum is never too high. It lacks at most twice the total divided by the capacity, and every larger one is kept.
///
/// Thread: one.
final class BiggestSums {
    record Named(String name, KeySum sum) {}

    /// @param missedBytesMax how much the name may have had before this entry was made
    private record Entry(KeySum sum, long missedBytesMax) {
        long bytesMax() {
            return sum.bytes() + missedBytesMax;
        }
    }

    private final int capacity;
    private final Map<String, Entry> entries = new HashMap<>();

    /// Invariant: no name without an entry has more.
    private long forgottenBytesMax;

    BiggestSums(int capacity) {
        this.capacity = capacity;
    }

    void add(String name, long bytes) {
        entries.merge(
                name,
                new Entry(new KeySum(1, bytes, forgottenBytesMax > 0), forgottenBytesMax),
                (old, _) -> new Entry(old.sum().plus(KeySum.ofKey(bytes)), old.missedBytesMax()));
        if (entries.size() > capacity) {
            long[] sorted = entries.values().stream().mapToLong(Entry::bytesMax).sorted().toArray();
            forgottenBytesMax = sorted[sorted.length / 2];
            entries.values().removeIf(entry -> entry.bytesMax() <= forgottenBytesMax);
        }
    }

    /// {@return the sums whose names begin with this, the biggest first}
    List<Named> within(String prefix) {
        return entries.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(prefix))
                .map(entry -> new Named(entry.getKey(), entry.getValue().sum()))
                .sorted(
                        Comparator.comparingLong((Named named) -> -named.sum().bytes())
                                .thenComparing(Named::name))
                .toList();
    }
}
