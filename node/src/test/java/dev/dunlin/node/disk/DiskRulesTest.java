// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class DiskRulesTest {
    /// Sizes are MiB.
    @ParameterizedTest
    @CsvSource({
        // use, disk, free, data, own, room
        "OPTIONAL,   10000, 2000, 1200,   0,  544",
        "OPTIONAL,   10000, 1400, 1200,   0,    0",
        "OPTIONAL,     100,   50,   20,   0,   20",
        "OLD_VALUES, 10000, 5000, 1200,   0, 3544",
        "OLD_VALUES, 10000, 1000, 1200,   0,  500",
        "OLD_VALUES, 10000,  600, 1200, 400,  100",
        "RECOVERY,   10000, 1400, 1200,   0,  400",
        "RECOVERY,   50000, 1400, 1200,   0,  376",
        "RECOVERY,   10000, 1400,   44,   0, 1100",
        "RECOVERY,   10000,  900, 1200,   0,    0"
    })
    void givenADisk_whenAUseAsks_thenItLeavesItsPartOfTheReserve(
            DiskUse use, long disk, long free, long data, long own, long room) {
        var space = new DiskSpace(free << 20, disk << 20);

        assertThat(DiskRules.roomBytes(use, space, data << 20, own << 20)).isEqualTo(room << 20);
    }

    @ParameterizedTest
    @EnumSource
    void givenAFileSystemThatReportsNoSize_whenAUseAsks_thenItIsNotRefused(DiskUse use) {
        assertThat(DiskRules.roomBytes(use, DiskSpace.UNKNOWN, 1 << 30, 0))
                .isEqualTo(Long.MAX_VALUE);
    }
}
