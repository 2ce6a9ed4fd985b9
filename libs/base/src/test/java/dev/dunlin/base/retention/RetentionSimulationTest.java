// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import org.junit.jupiter.api.Test;

class RetentionSimulationTest {
    @Test
    void givenAnyHistory_whenBackupsRotate_thenTheLastOneBeforeEachIncidentStaysForItsTime() {
        Seeds.forEachSeed(
                Repetition.of("retention.seeds", 100, 5000),
                seed -> new RetentionSimulation(seed).run());
    }
}
