// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.vector;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SeenElementsTest {
    private final SeenElements seen = new SeenElements();

    @Test
    void givenOneHugeSearch_whenShortOnesFollow_thenTheyDoNotClearItsTable() {
        int added = 0;
        for (int i = 1; i <= 100_000; i++) {
            added += seen.keepNew(new int[] {i, -i, i, 1}, 4);
        }
        assertThat(added).isEqualTo(200_000);
        seen.clear();
        assertThat(seen.keepNew(new int[] {1}, 1)).isOne();
        seen.clear();
        assertThat(seen.heapBytes()).isLessThan(200_000);
    }
}
