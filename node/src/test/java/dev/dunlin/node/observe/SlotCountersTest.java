// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.SlotSet;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SlotCountersTest {
    @Test
    void givenCommandsOfAnySize_whenCounted_thenTheSumsAreExact() {
        var random = new Random(1);
        var counters = new SlotCounters();
        long[][] sums = new long[3][4];
        for (int i = 0; i < 100_000; i++) {
            int slot = random.nextInt(3);
            // Slot 0 has only small values, so its count of commands fills up first.
            long[] command =
                    LongStream.concat(
                                    LongStream.of(1),
                                    random.longs(3, 0, 1L << random.nextInt(1, 3 + 12 * slot)))
                            .toArray();
            counters.add(slot, command[1], command[2], command[3]);
            Arrays.setAll(sums[slot], counter -> sums[slot][counter] + command[counter]);
        }
        counters.reset(SlotSet.of(1));
        Arrays.fill(sums[1], 0);

        IntStream.range(0, 3)
                .forEach(slot ->
                        assertThat(
                                        Stream.of(SlotCounters.Counter.values())
                                                .mapToLong(counter -> counters.get(slot, counter))
                                                .toArray())
                                .isEqualTo(sums[slot]));
    }
}
