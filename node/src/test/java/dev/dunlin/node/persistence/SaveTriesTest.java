// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SaveTriesTest {
    private final SaveTries tries = new SaveTries();

    @Test
    void givenNoMemory_whenSavesFail_thenTheyBeginAgainTwice() {
        for (int round = 0; round < 2; round++) {
            assertThat(tries.again(true, false)).isTrue();
            assertThat(tries.again(true, false)).isTrue();
            assertThat(tries.again(true, false)).isFalse();
        }
    }

    @Test
    void givenAnotherEnd_whenMemoryIsShortLater_thenAllTriesAreLeft() {
        tries.again(true, false);
        tries.again(true, false);

        assertThat(tries.again(false, false)).isFalse();

        assertThat(tries.again(true, false)).isTrue();
        assertThat(tries.again(true, false)).isTrue();
    }
}
