// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.archive.ArchiveIndex.Interval;
import dev.dunlin.backup.feed.Change;
import dev.dunlin.backup.feed.Cursor;
import dev.dunlin.backup.feed.StoppedSlots;
import dev.dunlin.backup.feed.Write;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.base.cluster.SlotSet;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ArchiveIndexTest {
    private static final ArchiveIndex INDEX =
            ArchiveIndex.EMPTY
                    .next(0, 1000, "")
                    .withBase(base("a", 100))
                    .withBase(base("b", 400))
                    .withBase(base("c", 700));

    private static ArchiveIndex.Base base(String name, long fromMs) {
        return new ArchiveIndex.Base(name, fromMs, 0, 0, Map.of());
    }

    @Test
    void givenGapsThatOverlap_whenListed_thenNoTimeInAnyOfThemIsRestorable() {
        ArchiveIndex index =
                INDEX.withGap(new Interval(500, 600))
                        .withGap(new Interval(450, 550))
                        .withGap(new Interval(900, 1100));

        assertThat(index.restorable())
                .containsExactly(new Interval(109, 450), new Interval(609, 900));
    }

    @Test
    void givenMoreGapsThanItKeeps_whenListed_thenNoneOfThemBecomesRestorable() {
        ArchiveIndex index = INDEX.next(0, 9100, "");
        for (int timeMs = 100; timeMs < 9100; timeMs += 20) {
            index = index.withGap(new Interval(timeMs, timeMs + 1));
        }

        assertThat(index.gaps()).hasSize(200);
        assertThat(index.restorable())
                .isNotEmpty()
                .allMatch(interval ->
                        interval.fromMs() % 20 == 10
                                && interval.untilMs() == interval.fromMs() + 10);
    }

    @Test
    void givenRetention_whenBasesRetire_thenTheOneBeforeTheKeptTimeStays() {
        ArchiveIndex index = INDEX.retiringBefore(699, 1000);

        assertThat(index.baseFor(699).name()).isEqualTo("b");
        assertThat(index.retired()).map(retired -> retired.base().name()).containsExactly("a");
        assertThat(INDEX.retiringBefore(5000, 5000).bases())
                .map(ArchiveIndex.Base::name)
                .containsExactly("c");
    }

    @Test
    void givenASegment_whenAnyByteChangesOrItIsCut_thenItIsRefusedOrReadsTheSame()
            throws IOException {
        var segment = new Segment();
        segment.add(
                new Change(
                        "feed",
                        7,
                        900,
                        List.of(
                                new Write.OnKeys(
                                        0,
                                        5,
                                        List.of("DEL".getBytes(UTF_8), "key".getBytes(UTF_8))),
                                Write.OnSlots.clear(SlotSet.ALL))));
        byte[] object = segment.finish(INDEX);
        int accepted = 0;

        for (int at = 0; at < object.length; at++) {
            byte[] cut = Arrays.copyOf(object, at);
            assertThatThrownBy(() -> Segment.verify(cut)).isInstanceOf(IOException.class);
            byte[] changed = object.clone();
            changed[at] ^= 1;
            try {
                assertThat(Segment.verify(changed)).isEqualTo(INDEX);
                accepted++;
            } catch (IOException e) {
                assertThat(e).isNotInstanceOf(BackupException.class);
            }
        }

        assertThat(Segment.verify(object)).isEqualTo(INDEX);
        assertThat(accepted).as("bytes of gzip's header that mean nothing").isLessThan(10);
    }

    private static ArchiveIndex endingWith(boolean complete) {
        var stopped = new StoppedSlots(SlotSet.ALL, 5000, "!", complete);
        var cursor = new Cursor(SlotSet.ALL, new TreeMap<>(), new TreeMap<>(), List.of(stopped));
        return ArchiveIndex.EMPTY
                .next(0, 5000, cursor.encode())
                .withBase(new ArchiveIndex.Base("first", 1000, 0, 0, Map.of()))
                .withBase(new ArchiveIndex.Base("second", 3000, 0, 0, Map.of()));
    }

    @Test
    void givenAStepThatEndsAfterTheTime_whenRestored_thenNeitherTheLogNorTheBaseHasIt() {
        RestorePoint point = RestorePoint.at(endingWith(true), 3008).orElseThrow();

        assertThat(point.lastMarkMs()).isEqualTo(2999);
        assertThat(point.base().name()).isEqualTo("first");
        assertThat(RestorePoint.at(endingWith(true), 1008))
                .as("the first base may have later writes")
                .isEmpty();
        assertThat(RestorePoint.at(endingWith(true), 1009)).isPresent();
        assertThat(RestorePoint.at(endingWith(true), 5000)).isEmpty();
    }

    @Test
    void givenALostShard_whenRecovered_thenItGetsTheWholeLogUnlessACopyIsIncomplete() {
        assertThat(RestorePoint.endOf(endingWith(true), SlotSet.ALL))
                .map(RestorePoint::lastMarkMs)
                .contains(RestorePoint.WHOLE_LOG);
        assertThat(RestorePoint.endOf(endingWith(false), SlotSet.ALL))
                .map(RestorePoint::lastMarkMs)
                .contains(4999L);
    }
}
