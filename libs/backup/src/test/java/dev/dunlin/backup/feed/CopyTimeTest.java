// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.log.LogRecord;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.ClusterRole;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.StandbyPosition;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CopyTimeTest {
    private final List<String> gaps = new ArrayList<>();
    private final FeedRules rules = new FeedRules(List.of());

    private final class Gaps implements Sink {
        @Override
        public void add(Change change) {}

        @Override
        public void flush(FeedRules stored, boolean marked) {}

        @Override
        public void copied(SlotSet slots, long sinceMs, long untilMs) {
            gaps.add(sinceMs + " to " + untilMs);
        }
    }

    /// Copies all slots from a new feed whose log has only its state.
    private void copyFrom(String id, long timeMs) {
        FeedState state = FeedState.of(id, "h" + id).owning(SlotSet.ALL, SlotSet.EMPTY);
        var report =
                new FeedReport(
                        state,
                        StandbyPosition.parse("v|0-16383,1,,"),
                        true,
                        SlotSet.ALL,
                        true,
                        1,
                        0,
                        0,
                        timeMs,
                        new FeedReport.Shape(false, 1, true, false, 0, 0, false),
                        new FeedReport.Member("", false, false, true, ClusterRole.NONE));
        assertThat(rules.connect(report)).isNotNull();
        var records =
                new FeedRecords(report, rules, new Gaps(), new Notices(new Progress(_ -> {})));
        records.onState(new LogRecord(List.of(), false, 2), state);
        long sinceMs = rules.timeMs(SlotSet.ALL);
        records.beginLoad(rules.stale(id));
        records.onCopied(SlotSet.ALL, sinceMs);
    }

    @Test
    void givenANewLogWithoutATime_whenItsSlotsAreCopied_thenTheTimeSinceTheOldLogIsAGap() {
        copyFrom("a", 1000);

        copyFrom("b", 5000);

        assertThat(gaps).endsWith("1000 to 5000");
        assertThat(rules.timeMs(SlotSet.ALL)).isEqualTo(5000);
    }
}
