// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.log.LogRecord;
import dev.dunlin.backup.run.Notices;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.feed.ClusterRole;
import dev.dunlin.base.feed.FeedMarks;
import dev.dunlin.base.feed.FeedReport;
import dev.dunlin.base.feed.FeedState;
import dev.dunlin.base.feed.FeedTransfer;
import dev.dunlin.base.feed.Pairing;
import dev.dunlin.base.feed.StandbyPosition;
import dev.dunlin.formats.rdb.ValueCommands;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A follower of a standby, such as its archiver, has a gap wherever the standby was incomplete.
class StandbySourceTest {
    private static final Pairing STANDBY = Pairing.parse("p,standby,1,false");
    private static final SlotSet SOME = SlotSet.parse("0-99");

    private final List<String> gaps = new ArrayList<>();
    private FeedRules rules = new FeedRules(List.of());
    private long offset;

    private final class Gaps implements Sink {
        @Override
        public void add(Change change) {}

        @Override
        public void flush(FeedRules stored, boolean marked) {}

        @Override
        public void copied(SlotSet slots, long sinceMs, long untilMs) {
            if (sinceMs > 0) {
                gaps.add(slots + " from " + sinceMs + " to " + untilMs);
            }
        }
    }

    private static FeedState state(String id, SlotSet owned) {
        return FeedState.of(id, "h" + id).owning(owned, SlotSet.EMPTY).paired(STANDBY);
    }

    private static String position(SlotSet incomplete) {
        return "v|0-16383,1," + incomplete + ",";
    }

    /// Connects, and copies the stale slots.
    private FeedRecords connect(FeedState state, SlotSet incomplete, long timeMs) {
        var report =
                new FeedReport(
                        state,
                        StandbyPosition.parse(position(incomplete)),
                        true,
                        state.owned(),
                        true,
                        offset,
                        0,
                        offset,
                        timeMs,
                        new FeedReport.Shape(false, 1, true, false, 0, 0, false),
                        new FeedReport.Member("", false, false, true, ClusterRole.NONE));
        assertThat(rules.connect(report)).isNotNull();
        var records =
                new FeedRecords(report, rules, new Gaps(), new Notices(new Progress(_ -> {})));
        SlotSet stale = rules.stale(state.id());
        if (!stale.isEmpty()) {
            long sinceMs = rules.timeMs(stale);
            rules.beginCopy(state.id(), stale);
            records.onCopied(stale, sinceMs);
        }
        return records;
    }

    private static List<byte[]> mark(String name, Object text) {
        return ValueCommands.words("REPLCONF", "capa", name + ":" + text);
    }

    private void batch(FeedRecords records, long timeMs, SlotSet incomplete) throws IOException {
        records.accept(new LogRecord(List.of(mark(FeedMarks.TIME, timeMs)), false, ++offset));
        records.accept(
                new LogRecord(
                        List.of(
                                ValueCommands.words("SET", "a", 1),
                                mark(FeedMarks.POSITION, position(incomplete))),
                        true,
                        ++offset));
    }

    private void announce(FeedRecords records, FeedState state) {
        records.onState(new LogRecord(List.of(), false, ++offset), state);
    }

    @Test
    void givenAStandbyThatIsCopied_whenItsFollowerRestartsMeanwhile_thenTheWholeCopyIsAGap()
            throws IOException {
        FeedRecords records = connect(state("a", SlotSet.ALL), SlotSet.EMPTY, 1000);
        long changes = rules.changes();
        batch(records, 2000, SOME);
        batch(records, 3000, SOME);
        assertThat(rules.changes())
                .as("a base that has begun does not count")
                .isGreaterThan(changes);

        rules = new FeedRules(Cursor.parse(Cursor.text(rules.cursors(SlotSet.ALL))));
        records = connect(state("a", SlotSet.ALL), SlotSet.EMPTY, 9000);
        assertThat(rules.timeMs(SlotSet.ALL)).isEqualTo(2000);
        assertThat(rules.timeMs(SOME.complement())).isEqualTo(3000);
        batch(records, 4000, SlotSet.EMPTY);

        assertThat(gaps).containsExactly("0-99 from 2000 to 4000");
        assertThat(rules.timeMs(SlotSet.ALL)).isEqualTo(4000);
    }

    @Test
    void givenAnIncompleteStandby_whenItsFollowerCopiesIt_thenTheGapsLeaveNoTimeBetweenThem()
            throws IOException {
        batch(connect(state("a", SlotSet.ALL), SOME, 1000), 2000, SOME);
        offset += 100;

        FeedRecords records = connect(state("a", SlotSet.ALL), SOME, 3000);
        assertThat(rules.incompleteInSource()).isEqualTo(SOME);
        batch(records, 4000, SlotSet.EMPTY);

        assertThat(gaps).containsExactly("0-16383 from 1000 to 3000", "0-99 from 3000 to 4000");
    }

    @Test
    void givenIncompleteSlots_whenTheyMigrate_thenOnlyTheirNewShardEndsTheGap() throws IOException {
        FeedRecords source = connect(state("a", SlotSet.ALL), SOME, 1000);
        FeedRecords target = connect(state("b", SlotSet.EMPTY), SlotSet.EMPTY, 1000);
        var handover = new FeedTransfer(SOME, "a", offset, "t");

        announce(source, state("a", SlotSet.ALL).handingOver(handover));
        announce(target, state("b", SlotSet.EMPTY).handingOver(handover).owning(SOME, SOME));
        batch(source, 2000, SlotSet.EMPTY);
        batch(target, 3000, SlotSet.EMPTY);

        assertThat(gaps).containsExactly("0-99 from 1000 to 3000");
    }

    @Test
    void givenAnIncompleteStandby_whenPromoted_thenTheGapEndsAndItsOldPositionMakesNoOther()
            throws IOException {
        FeedState active = state("a", SlotSet.ALL).paired(STANDBY.next(Pairing.Role.ACTIVE, true));
        FeedRecords records = connect(state("a", SlotSet.ALL), SOME, 1000);
        batch(records, 2000, SOME);

        announce(records, active);
        // A migration to the shard logs these two.
        batch(records, 3000, SOME);
        announce(records, active);

        assertThat(gaps).containsExactly("0-99 from 1000 to 2000");
        assertThat(rules.incompleteInSource()).isEqualTo(SlotSet.EMPTY);
    }
}
