// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeliveriesTest {
    @Test
    void givenMoreThanTheHeapKeeps_whenTheyAreLookedUp_thenEachHasItsTimeAndCount()
            throws Exception {
        var deliveries = new Deliveries();
        for (long i = 0; i < 40_000; i++) {
            deliveries.add(
                    new StreamPart.Pending(
                            new byte[0],
                            new long[] {i / 2, -(i % 2)},
                            new long[] {3 * i},
                            new long[] {i}));
        }

        for (long i = 0; i < 40_000; i++) {
            int row = deliveries.find(i / 2, -(i % 2));
            assertThat(deliveries.deliveredMs(row)).isEqualTo(3 * i);
            assertThat(deliveries.count(row)).isEqualTo(i);
        }
        deliveries.clear();
    }
}
