// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.run.ReserveRules.Use;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReserveRulesTest {
    @ParameterizedTest
    @CsvSource({
        "200, 0, 20, 40",
        "200, 20, 80, 100",
        "10000000, 0, 512, 1024",
        "15000, 2000, 5024, 5536"
    })
    void givenADiskAndItsNodes_whenTheReserveIsAsked_thenNodesComeFirstAndBackupsLast(
            long diskMb, long dataMb, long logMb, long backupMb) {
        assertThat(ReserveRules.keptFreeBytes(Use.LOG, diskMb << 20, dataMb << 20))
                .isEqualTo(logMb << 20);
        assertThat(ReserveRules.keptFreeBytes(Use.BACKUP, diskMb << 20, dataMb << 20))
                .isEqualTo(backupMb << 20);
    }
}
