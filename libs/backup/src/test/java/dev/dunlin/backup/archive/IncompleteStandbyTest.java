// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.feed.Cursor;
import dev.dunlin.backup.feed.FeedRules;
import dev.dunlin.base.cluster.SlotSet;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The archive of a standby whose slots 0-99 are being copied.
class IncompleteStandbyTest {
    private static final String COMPLETE = "slots=0-16383;feed=a/h,9,9,0,5000,0-16383/0-16383";
    private static final String INCOMPLETE = COMPLETE + ";incomplete=0-99,3000";

    @Test
    void givenIncompleteSlots_whenABaseIsDue_thenItWaits() {
        assertThat(BaseRules.mayBegin(new FeedRules(Cursor.parse(COMPLETE)))).isTrue();
        assertThat(BaseRules.mayBegin(new FeedRules(Cursor.parse(INCOMPLETE)))).isFalse();
    }

    @Test
    void givenIncompleteSlots_whenRecovered_thenTheyGetTheLogBeforeTheCopy() {
        ArchiveIndex index =
                ArchiveIndex.EMPTY
                        .next(0, 3000, INCOMPLETE)
                        .withBase(new ArchiveIndex.Base("first", 1000, 0, 0, Map.of()));

        assertThat(RestorePoint.endOf(index, SlotSet.of(99)))
                .map(RestorePoint::lastMarkMs)
                .contains(2999L);
        assertThat(RestorePoint.endOf(index, SlotSet.of(100)))
                .map(RestorePoint::lastMarkMs)
                .contains(RestorePoint.WHOLE_LOG);
    }
}
