// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HeavyKeysTest {
    @Test
    void givenZipfTrafficOnManyKeys_whenCounted_thenTheHeaviestAreFoundWithNearlyTheirSums() {
        var random = new SplittableRandom(1);
        var keys = new HeavyKeys(10);
        var exact = new HashMap<String, Long>();
        for (int i = 0; i < 500_000; i++) {
            // The probability of rank r is about 1/r.
            long rank = (long) Math.pow(1_000_000, random.nextDouble());
            String name = "key" + rank;
            keys.add(new SplittableRandom(rank).nextLong(), 10, () -> name);
            exact.merge(name, 10L, Long::sum);
        }

        assertThat(keys.top())
                .extracting(HeavyKeys.Key::name)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, 10).mapToObj(rank -> "key" + rank).toList());
        assertThat(keys.top())
                .allSatisfy(key -> {
                    long sum = exact.getOrDefault(key.name(), 0L);
                    assertThat(key.weight()).isBetween(sum * 95 / 100, sum);
                });
    }

    @Test
    void givenAFullList_whenAnotherKeyBecomesHotLate_thenItTakesTheLead() {
        var keys = new HeavyKeys(2);
        for (int i = 0; i < 1000; i++) {
            keys.add(i % 100, 5, () -> "old");
        }
        for (int i = 0; i < 100; i++) {
            keys.add(777, 1, () -> "late");
        }

        assertThat(keys.top().getFirst()).isEqualTo(new HeavyKeys.Key("late", 100));
    }
}
