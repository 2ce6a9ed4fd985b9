// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aside;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.disk.DiskBudget;
import dev.dunlin.node.disk.DiskSpace;
import dev.dunlin.node.disk.DiskUse;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SetAsideRulesTest {
    @ParameterizedTest
    @CsvSource({
        "0, 9000, 1000, set-aside-max-size 1000",
        "3, 9000, 997, 3 bytes are in use",
        "3, 1200, 200, the disk has only 1200 bytes",
        "3, 900, 0, the disk has only 900 bytes",
        "100, 9000, 0, 100 copies"
    })
    void givenCopiesAndADisk_whenTheRoomIsMeasured_thenTheTightestLimitCountsAndIsNamed(
            int copies, long freeBytes, long roomBytes, String refusal) {
        List<SetAsideCopy> kept =
                Collections.nCopies(copies, new SetAsideCopy("a", "lost", 1, 1, 1, 1, SlotSet.ALL));

        var budget =
                new DiskBudget(() -> Path.of("."), () -> 0, _ -> new DiskSpace(freeBytes, 10_000));

        SetAsideRules.Room room =
                new SetAsideRules(1000).toWrite(kept, budget.claim(DiskUse.RECOVERY).room(0));

        assertThat(room.bytes()).isEqualTo(roomBytes);
        assertThat(room.refusal()).contains(refusal, "clusterctl set-aside delete");
    }
}
