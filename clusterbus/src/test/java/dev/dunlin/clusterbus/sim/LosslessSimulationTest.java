// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import org.junit.jupiter.api.Test;

/// Whole lossless clusters under random faults. `-Dsim.seeds=N` runs more seeds, `-Dseed=N` repeats one, `-Dsim.verbose=true` prints its trace.
class LosslessSimulationTest {
    private static final int SEEDS = Repetition.of("sim.seeds", 12, 200);

    @Test
    void givenMixedFaults_whenTheyEnd_thenNoAcknowledgedWriteIsLostAndTheClusterHeals() {
        Seeds.forEachSeed(SEEDS, LosslessScenarios::mixed);
    }

    @Test
    void givenAShardThatIsBeingSwitchedOff_whenItsOnlyMemberIsLost_thenAcceptLossStartsIt() {
        LosslessScenarios.mixed(2654);
    }

    @Test
    void
            givenFaultsInTheMiddleOfAStep_whenTheyEnd_thenNoAcknowledgedWriteIsLostAndTheClusterHeals() {
        Seeds.forEachSeed(SEEDS, LosslessRaces::run);
    }

    @Test
    void givenOneSeed_whenRunTwice_thenBothRunsAreTheSame() {
        assertThat(LosslessScenarios.mixed(1)).isEqualTo(LosslessScenarios.mixed(1));
    }
}
