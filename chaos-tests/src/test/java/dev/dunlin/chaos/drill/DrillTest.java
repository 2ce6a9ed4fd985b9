// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.workload.Workloads;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DrillTest {
    private static Drill drill(Disaster disaster, long seed) {
        return new Drill(disaster, 3, Durability.LOSSLESS, seed);
    }

    @Test
    void givenNoChoice_whenDrillsAreListed_thenThereAreThirtyWithDifferentNames() {
        assertThat(Drill.all(1)).map(Drill::name).hasSize(30).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 0, 1, 2})
    void givenAMachineOrZone_whenItIsLost_thenItHasTwoPrimariesAndEachShardHasOne(long seed) {
        for (Drill drill : List.of(drill(Disaster.MACHINE, seed), drill(Disaster.ZONE, seed))) {
            assertThat(drill.victims()).hasSize(2).isSubsetOf(drill.primaries());
            assertThat(drill.primaries()).map(node -> node % 3).containsExactlyInAnyOrder(0, 1, 2);
            assertThat(drill.victims().stream().map(drill::locationOf).distinct())
                    .hasSize(drill.disaster() == Disaster.ZONE ? 2 : 1);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 0, 1, 2})
    void givenAnyDrill_whenItsVictimsAreCounted_thenTheyFitItsCause(long seed) {
        for (Drill drill : Drill.all(seed)) {
            boolean majorityLeft = 2 * drill.victims().size() < drill.settings(1000).nodes();
            long slotsGone = Workloads.TAGS.stream().filter(tag -> !drill.hasCopy(tag)).count();

            assertThat(slotsGone)
                    .as(drill.name())
                    .isEqualTo(drill.cause().equals("SHARD_LOST") ? 2 : 0);
            if (!drill.restartsAtOnce() && slotsGone == 0) {
                assertThat(majorityLeft)
                        .as(drill.name())
                        .isEqualTo(!drill.cause().equals("MAJORITY_LOST"));
                assertThat(Workloads.TAGS).allMatch(drill::hasSurvivor);
            }
        }
    }

    @Test
    void givenACrashOfAll_whenPlanned_thenEverySlotHasACopyAndNoneASurvivor() {
        Drill drill = drill(Disaster.CRASH_ALL, 0);

        assertThat(Workloads.TAGS).allMatch(drill::hasCopy).noneMatch(drill::hasSurvivor);
        assertThat(drill.settings(1000).syncsAlways()).isFalse();
    }
}
