// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DrawRulesTest {
    @Test
    void givenASeed_whenDrawnAgain_thenItIsTheSame() {
        assertThat(DrawRules.draw(7, 100 << 20))
                .isEqualTo(DrawRules.draw(7, 100 << 20))
                .isNotEqualTo(DrawRules.draw(37, 100 << 20));
    }

    @Test
    void givenThirtySeeds_whenDrawn_thenEachLimitMeetsEachLoadPolicyAndEvent() {
        for (long limitMb : List.of(256L, 512L, 2048L)) {
            List<Draw> draws =
                    draws(30, 50).filter(draw -> draw.limitBytes() == limitMb << 20).toList();

            assertThat(draws).hasSize(10);
            assertThat(draws.stream().map(draw -> draw.loads().get(2).kind()))
                    .containsExactlyInAnyOrderElementsOf(DrawRules.LARGE);
            assertThat(
                            draws.stream()
                                    .map(draw ->
                                            draw.loads().getFirst().kind() + " " + draw.evicts()))
                    .doesNotHaveDuplicates();
            assertThat(draws.stream().map(draw -> draw.event() + " " + draw.evicts()).distinct())
                    .hasSize(2 * Draw.Event.values().length);
        }
        assertThat(DrawRules.LARGE.size() + DrawRules.FLOODS.size() + 1)
                .isEqualTo(Load.Kind.values().length);
    }

    @Test
    void givenAnySeed_whenDrawn_thenItsDataFitsAndEveryLoadHasWork() {
        Stream.concat(draws(1000, 15), draws(1000, 75))
                .forEach(draw -> {
                    assertThat(draw.dataBytes())
                            .as(draw::describe)
                            .isLessThanOrEqualTo(
                                    (long) (draw.maxmemoryBytes() * DrawRules.DATA_SHARE_MAX));
                    assertThat(draw.loads().stream().map(Load::kind))
                            .doesNotHaveDuplicates()
                            .contains(Load.Kind.FAST);
                    assertThat(draw.loads())
                            .allMatch(load ->
                                    load.clients() > 0
                                            && load.rounds() > 0
                                            && load.batch() > 0
                                            && load.items() > 0)
                            .noneMatch(
                                    load -> draw.evicts() && load.kind() == Load.Kind.TRANSACTION);
                });
    }

    @Test
    void givenAnySeed_whenDrawn_thenOneClientStaysSmallAndAFloodIsLarge() {
        draws(1000, 75)
                .forEach(draw -> {
                    for (Load load : draw.loads()) {
                        if (load.kind().uploads()
                                || load.kind().takesJobs()
                                || load.kind() == Load.Kind.TRANSACTION) {
                            assertThat(roundBytes(load))
                                    .as(draw::describe)
                                    .isLessThan(draw.limitBytes() / 32);
                        }
                    }
                    Load flood = draw.loads().getFirst();
                    if (flood.kind() != Load.Kind.HEAP) {
                        assertThat(flood.clients() * roundBytes(flood))
                                .isGreaterThan(draw.limitBytes() / 2);
                    }
                });
    }

    private static long roundBytes(Load load) {
        return (long) load.batch() * load.itemBytes();
    }

    private static Stream<Draw> draws(int lastSeed, int maxmemoryPercent) {
        return IntStream.rangeClosed(1, lastSeed)
                .mapToObj(seed ->
                        DrawRules.draw(seed, DrawRules.limitBytes(seed) * maxmemoryPercent / 100));
    }
}
