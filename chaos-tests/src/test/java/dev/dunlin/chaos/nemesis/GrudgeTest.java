// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.cluster.Link;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GrudgeTest {
    private static final List<String> ISLAND = List.of("n1", "A");
    private static final List<String> REST = List.of("n2", "B");

    @Test
    void givenAnIsland_whenIsolated_thenEveryWireAcrossIsCutBothWaysAndNoneInside() {
        assertThat(Grudge.isolate(ISLAND, REST))
                .hasSize(8)
                .contains(new Link("n1", "n2"), new Link("n2", "n1"), new Link("B", "A"))
                .doesNotContain(new Link("n1", "A"), new Link("n2", "B"));
    }

    @Test
    void givenOneWayCuts_whenDeafOrMute_thenOnlyThatDirectionIsCut() {
        assertThat(Grudge.deaf(List.of("n1"), List.of("n2"))).containsExactly(new Link("n2", "n1"));
        assertThat(Grudge.mute(List.of("n1"), List.of("n2"))).containsExactly(new Link("n1", "n2"));
    }

    @Test
    void givenFiveNodes_whenBridged_thenOnlyTheMiddleOneReachesBothHalves() {
        assertThat(Grudge.bridge(List.of("a", "b", "c", "d", "e")))
                .isEqualTo(Grudge.isolate(List.of("a", "b"), List.of("d", "e")));
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6, 7, 9})
    void givenARing_whenCut_thenEachNodeSeesADifferentMajority(int size) {
        List<String> nodes = IntStream.range(0, size).mapToObj(index -> "n" + index).toList();
        Set<Link> cut = Grudge.ring(nodes);

        assertThat(
                        nodes.stream()
                                .map(from ->
                                        nodes.stream()
                                                .filter(to -> !cut.contains(new Link(from, to)))
                                                .toList()))
                .doesNotHaveDuplicates()
                .allMatch(seen -> seen.size() > size / 2);
        assertThat(cut).allMatch(link -> cut.contains(new Link(link.to(), link.from())));
    }
}
