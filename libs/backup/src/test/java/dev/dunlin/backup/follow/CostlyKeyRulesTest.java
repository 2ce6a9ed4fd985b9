// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.follow;

import static dev.dunlin.backup.follow.CostlyKeyRules.LARGE_BYTES_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CostlyKeyRulesTest {
    private final CostlyKeyRules rules = new CostlyKeyRules();

    @ParameterizedTest
    @CsvSource({
        "10, 1, 1, false",
        "10, 1, 2, true",
        "10, 1000, 49, false",
        "10, 1000, 50, true",
        "21, 1000, 0, true"
    })
    void givenTenSilentKeys_whenCopyingThemIsSlow_thenItIsRareUnlessTheyHaveDoubled(
            int listed, long tookMs, long sinceSeconds, boolean due) {
        rules.onSilentKeysCopied(10, tookMs * 1_000_000, 0);

        assertThat(rules.areSilentKeysDue(listed, sinceSeconds * 1_000_000_000)).isEqualTo(due);
    }

    @Test
    void givenLargeKeys_whenSeveralChange_thenTheyShareTheTime() {
        rules.onCopied("a", LARGE_BYTES_MIN, 1, 0);
        rules.onCopied("b", LARGE_BYTES_MIN, 1, 0);

        assertThat(rules.defer("a")).isTrue();
        assertThat(rules.due(50)).containsExactly("a");
        assertThat(rules.defer("b")).isTrue();
        assertThat(rules.due(99)).isEmpty();
        assertThat(rules.due(100)).containsExactly("a", "b");
    }

    @Test
    void givenVeryManyLargeKeys_whenTheListIsFull_thenNoDeferredKeyIsForgotten() {
        for (int i = 0; i < 2000; i++) {
            rules.onCopied("key" + i, LARGE_BYTES_MIN, 1, 0);
            assertThat(rules.defer("key" + i)).isEqualTo(i < 1024);
        }

        assertThat(rules.largeKeys()).hasSize(1024);
        assertThat(rules.due(Long.MAX_VALUE)).hasSize(1024);
    }
}
