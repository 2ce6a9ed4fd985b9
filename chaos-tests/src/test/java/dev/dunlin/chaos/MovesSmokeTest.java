// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The shortest forms of `bin/dev chaos moves` and `bin/dev chaos move-faults`.
@SystemTest
class MovesSmokeTest {
    private static int chaos(String line) {
        return ChaosRun.execute(line.split(" ", -1));
    }

    @Test
    @Tag(Repetition.TAG)
    void givenSlotsWithKeys_whenTheirMovesAreMeasured_thenAllKeysArrive() {
        assertThat(chaos("moves --server dunlin --cargo few --way whole --repeat 1"))
                .isEqualTo(ExitCode.OK);
    }

    @Test
    void givenAMove_whenItsTargetIsPaused_thenEveryWriteIsThereOnce() {
        assertThat(
                        chaos(
                                "move-faults --server dunlin --clusters 1 --step copying --harm pause --victim target"
                                        + " --outage 300 --node-timeout 15000"))
                .isEqualTo(ExitCode.OK);
    }
}
