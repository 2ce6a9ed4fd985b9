// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.scan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScanCoverageRulesTest {
    @ParameterizedTest
    @CsvSource({
        "0, 0, false",
        "0, 2, false",
        "0, 10, true",
        "25, 50, true",
        "80, 100, false",
        "910000, 1000000, false",
        "890000, 1000000, true",
        "2000, 1000, false"
    })
    void givenTheKeysOfAScan_whenComparedWithInfo_thenExpiryAndChanceAreNoGap(
            long found, long reported, boolean gap) {
        assertThat(ScanCoverageRules.isFarFewer(found, reported)).isEqualTo(gap);
    }
}
