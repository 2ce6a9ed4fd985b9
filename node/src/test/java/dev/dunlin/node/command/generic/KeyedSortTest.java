// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Seeds;
import java.util.Comparator;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyedSortTest {
    @Test
    void givenKeysThatTieOrDifferInFewBits_whenAWindowIsSorted_thenItIsThatOfAStableSort() {
        Seeds.forEach(
                300,
                random -> {
                    int size = random.nextInt(400);
                    int form = random.nextInt(4);
                    long[] keys = random.longs(size).map(bits -> key(form, bits, random)).toArray();
                    int[] ranks = random.ints(size, 0, 3).toArray();
                    int to = random.nextInt(1 + (random.nextBoolean() ? size : size / 10));
                    int from = random.nextInt(1 + to);

                    int[] window = KeyedSort.sort(keys, (a, b) -> ranks[a] - ranks[b], from, to);

                    assertThat(window)
                            .isEqualTo(
                                    IntStream.range(0, size)
                                            .boxed()
                                            .sorted(
                                                    Comparator.<Integer>comparingLong(i -> keys[i])
                                                            .thenComparingInt(i -> ranks[i]))
                                            .skip(from)
                                            .limit(to - from)
                                            .mapToInt(i -> i)
                                            .toArray());
                });
    }

    private static long key(int form, long bits, Random random) {
        return switch (form) {
            case 0 -> bits;
            case 1 -> bits % 20;
            case 2 ->
                    random.nextBoolean()
                            ? Long.MIN_VALUE + (bits & 7)
                            : Long.MAX_VALUE - (bits & 7);
            default -> bits & 0xE000_0000_0000_00FFL;
        };
    }
}
