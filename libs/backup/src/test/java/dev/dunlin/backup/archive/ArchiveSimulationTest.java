// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.store.StoreProbe.Conditions;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ArchiveSimulationTest {
    private long segments;

    @ParameterizedTest
    @EnumSource(Conditions.class)
    void givenThreeArchiversAndAFaultyStore_whenTheyDisplaceEachOther_thenTheArchiveStaysIntact(
            Conditions conditions) {
        int seeds = Repetition.of("archive.seeds", 15, 1000);

        Seeds.forEach(
                seeds,
                random ->
                        segments +=
                                new ArchiveSimulation(
                                                random, conditions, ArchiveSimulation.Bug.NONE)
                                        .run());

        assertThat(segments).as("the faults leave room for progress").isGreaterThan(10L * seeds);
    }

    @Tag(Repetition.TAG)
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void givenAPlantedBug_whenSimulated_thenItsDamageIsFound(ArchiveSimulation.Bug bug) {
        assertThatThrownBy(() ->
                        Seeds.forEach(
                                15,
                                random ->
                                        new ArchiveSimulation(random, Conditions.IGNORED, bug)
                                                .run()))
                .hasMessageContaining("damaged");
    }
}
