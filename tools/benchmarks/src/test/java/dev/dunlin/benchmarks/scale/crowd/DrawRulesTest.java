// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DrawRulesTest {
    @Test
    void givenASeed_whenDrawnAgain_thenItIsTheSame() {
        assertThat(DrawRules.draw(7)).isEqualTo(DrawRules.draw(7)).isNotEqualTo(DrawRules.draw(47));
    }

    @Test
    void givenFortySeeds_whenDrawn_thenEachHeavyLoadMeetsEachEvent() {
        assertThat(draws(40).map(draw -> draw.loads().getFirst().kind() + " " + draw.event()))
                .doesNotHaveDuplicates()
                .hasSize((Load.Kind.values().length - 1) * Draw.Event.values().length);
        assertThat(draws(40).map(Draw::fullPercent)).contains(0, 50, 90);
    }

    @Test
    void givenAnySeed_whenDrawn_thenItsDataFitsAndEveryLoadHasWork() {
        draws(2000)
                .forEach(draw -> {
                    assertThat(draw.dataBytes()).isLessThanOrEqualTo(DrawRules.DATA_BYTES_MAX);
                    assertThat(draw.loads().stream().map(Load::kind))
                            .doesNotHaveDuplicates()
                            .contains(Load.Kind.FAST)
                            .hasSizeGreaterThan(1);
                    assertThat(draw.loads())
                            .allMatch(load ->
                                    load.clients() > 0
                                            && load.rounds() > 0
                                            && load.batch() > 0
                                            && load.items() > 0);
                });
    }

    private static Stream<Draw> draws(int lastSeed) {
        return IntStream.rangeClosed(1, lastSeed).mapToObj(DrawRules::draw);
    }
}
