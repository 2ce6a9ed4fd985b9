// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.acl;

import static dev.dunlin.base.cluster.RecentDenial.KEPT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.RecentDenial;
import org.junit.jupiter.api.Test;

class RecentDenialsTest {
    private final RecentDenials denials = new RecentDenials();
    private final User user = new User("jobs");

    private void deny(String command, long steadyMs) {
        denials.add(user, command, Denial.Reason.COMMAND, steadyMs);
    }

    @Test
    void givenDenials_whenTheyStopRecurring_thenTheyAreForgottenAndCountedAnew() {
        deny("keys", 0);
        deny("keys", KEPT_MS - 1);

        assertThat(denials.list(KEPT_MS + 4, "keys"::equals))
                .containsExactly(new RecentDenial("jobs", "keys", "command", 2, 5, true));
        assertThat(denials.list(2 * KEPT_MS, "keys"::equals)).isEmpty();
        deny("keys", 2 * KEPT_MS);
        assertThat(denials.list(2 * KEPT_MS, "keys"::equals))
                .extracting(RecentDenial::count)
                .containsExactly(1L);
    }

    @Test
    void givenManyDifferentDenials_whenOneRecurs_thenItOutlastsTheOthers() {
        for (int i = 0; i < 100; i++) {
            deny("other" + i, i);
            deny("keys", i);
        }

        assertThat(denials.list(100, "keys"::equals))
                .hasSize(RecentDenials.ENTRIES_MAX)
                .startsWith(new RecentDenial("jobs", "keys", "command", 100, 1, true));
    }
}
