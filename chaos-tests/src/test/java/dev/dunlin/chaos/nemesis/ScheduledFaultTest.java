// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScheduledFaultTest {
    @Test
    void givenTheTextOfAFault_whenParsed_thenItIsTheSameFault() {
        var fault = new ScheduledFault("kill-node", 1200, 3000, 77);

        assertThat(fault)
                .hasToString("kill-node@1200+3000:77")
                .isEqualTo(ScheduledFault.parse("kill-node@1200+3000:77"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "pause", "pause@-1+2:3", "pause@1+2", "pause@99999999999999999999+2:3"})
    void givenAnotherText_whenParsed_thenTheErrorShowsTheForm(String text) {
        assertThatThrownBy(() -> ScheduledFault.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("NAME@START_MS");
    }

    @Test
    void givenAnUnknownName_whenParsed_thenTheErrorListsTheFaults() {
        assertThatThrownBy(() -> ScheduledFault.parse("flood@1+2:3"))
                .hasMessageContainingAll("flood", "kill-node", "clock-jump");
    }

    @Test
    void givenAGroupOrAName_whenLookedUp_thenItsFaultsAreFound() {
        assertThat(FaultTypes.named("kill"))
                .extracting(FaultType::name)
                .containsExactly("kill-node", "quick-restart", "kill-all");
        assertThat(FaultTypes.named("delay")).hasSize(1);
        assertThat(FaultTypes.named("all")).isEqualTo(FaultTypes.ALL);
        assertThat(FaultTypes.named("flood")).isEmpty();
    }
}
