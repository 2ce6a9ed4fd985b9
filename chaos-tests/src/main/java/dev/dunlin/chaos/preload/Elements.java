// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.preload;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The elements of one [Shape] in one slot, and which of them each step changes. Steps count from 1. Pure.
///
/// @param count how many elements are loaded
record Elements(String key, int count, long seed) {
    /// A prime above any count, so that the steps visit all elements, far apart.
    private static final long STRIDE = 1_000_000_007;

    private static final int TEXT_WORDS = 7;

    /// {@return the element that a step changes}
    int indexOf(int step) {
        return (int) (step * STRIDE % count);
    }

    /// {@return for each element, those of the first `steps` that change it, in order}
    IntFunction<List<Integer>> changes(int steps) {
        Map<Integer, List<Integer>> byIndex =
                IntStream.rangeClosed(1, steps)
                        .boxed()
                        .collect(Collectors.groupingBy(this::indexOf));
        return index -> byIndex.getOrDefault(index, List.of());
    }

    /// {@return whether a step removes its element}
    static boolean removes(int step) {
        return step % 4 == 0;
    }

    /// {@return whether the last of an element's steps has removed it}
    static boolean isRemovedBy(List<Integer> steps) {
        return !steps.isEmpty() && removes(steps.getLast());
    }

    /// {@return the loaded value of an element} It hardly compresses.
    String text(int index) {
        var random = new SplittableRandom(seed + ((long) key.hashCode() << 32) + index);
        var text = new StringBuilder().append(index).append(':');
        for (int word = 0; word < TEXT_WORDS; word++) {
            text.append(HexFormat.of().toHexDigits(random.nextLong()));
        }
        return text.toString();
    }
}
