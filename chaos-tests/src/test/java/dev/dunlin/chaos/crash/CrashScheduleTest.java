// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.crash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.cluster.ServerKind;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CrashScheduleTest {
    @ParameterizedTest
    @CsvSource({
        "ALWAYS, KILL, DUNLIN, 0.1, 0, false",
        "EVERYSEC, KILL, DUNLIN, 800, 0, true",
        "EVERYSEC, KILL, DUNLIN, 1200, 0, false",
        "EVERYSEC, KILL, REDIS, 1200, 0, true",
        "EVERYSEC, POWER, DUNLIN, 1200, 0, true",
        "EVERYSEC, POWER, DUNLIN, 1600, 0, false",
        "NO, KILL, DUNLIN, 1200, 0, false",
        "NO, POWER, DUNLIN, 9000, 0, true",
        "RDB, KILL, DUNLIN, 9000, 0, true",
        "RDB, KILL, REDIS, 10, 1, false"
    })
    void givenALoss_whenJudged_thenTheSettingDecides(
            Setting setting,
            Crash crash,
            ServerKind kind,
            double oldestMs,
            long beforeSave,
            boolean allowed) {
        assertThat(CrashSchedule.mayLose(setting, crash, kind, 40, oldestMs, beforeSave))
                .isEqualTo(allowed);
    }
}
