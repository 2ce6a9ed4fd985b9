// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.lossless;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UncommittedKeysTest {
    private final UncommittedKeys keys = new UncommittedKeys();

    @BeforeEach
    void start() {
        keys.start(100);
    }

    @Test
    void givenAnInheritedLog_whenItIsNotCommitted_thenEveryKeyCounts() {
        keys.advance(100, 99);
        assertThat(keys.mayContain(1)).isTrue();

        keys.advance(100, 100);
        assertThat(keys.mayContain(1)).isFalse();
    }

    @Test
    void givenTwoTurnsWithWrites_whenTheFirstIsCommitted_thenOnlyTheKeysOfTheSecondCount() {
        keys.add(1);
        keys.add(2);
        keys.advance(110, 100);
        assertThat(keys.mayContain(1)).isTrue();
        keys.add(2);

        keys.advance(120, 110);

        assertThat(keys.mayContain(1)).isFalse();
        assertThat(keys.mayContain(2)).isTrue();
    }

    @Test
    void givenMoreKeysThanThereIsRoomFor_whenTheyAreUncommitted_thenEveryKeyCounts() {
        for (int hash = 0; hash <= UncommittedKeys.KEYS_MAX; hash++) {
            keys.add(hash);
        }
        keys.advance(110, 100);
        assertThat(keys.mayContain(UncommittedKeys.KEYS_MAX)).isTrue();

        keys.advance(110, 110);
        keys.add(7);
        keys.advance(120, 110);

        assertThat(keys.mayContain(UncommittedKeys.KEYS_MAX)).isFalse();
        assertThat(keys.mayContain(7)).isTrue();
    }
}
