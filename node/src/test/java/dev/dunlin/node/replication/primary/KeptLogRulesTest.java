// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.replication.primary.KeptLogRules.Decision;
import dev.dunlin.node.replication.primary.KeptLogRules.Keep;
import dev.dunlin.node.replication.primary.KeptLogRules.Log;
import dev.dunlin.node.replication.primary.KeptLogRules.Release;
import dev.dunlin.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeptLogRulesTest {
    private static final long MB = 1 << 20;

    private final KeptLogRules rules = new KeptLogRules();

    private record Mark(long unixMs, long offset) {}

    private Decision next(long untilMs, long unixMs, long endOffset, boolean diskWorks) {
        return rules.next(untilMs, new Log(unixMs, 0, 0, endOffset, MB, 8 * MB, diskWorks));
    }

    @Test
    void
            givenAnyClockAndAFollowerThatComesAndGoes_whenNoLimitIsReached_thenWhatItNeedsIsKeptAndLittleMore() {
        Seeds.forEach(
                200,
                random -> {
                    var node = new KeptLogRules();
                    long skewMs = random.nextBoolean() ? 0 : random.nextLong(-20_000, 20_000);
                    long primaryMs = 1_000_000;
                    long endOffset = 0;
                    List<Mark> marks = new ArrayList<>(List.of(new Mark(primaryMs, 0)));
                    int read = 0;
                    boolean away = false;
                    for (int tick = 0; tick < 500; tick++) {
                        for (int i = random.nextInt(4); i > 0; i--) {
                            primaryMs += random.nextInt(1, 50);
                            marks.add(new Mark(primaryMs, endOffset));
                            endOffset += random.nextInt(100_000);
                        }
                        away ^= random.nextInt(50) == 0;
                        read = away ? read : random.nextInt(read, marks.size());
                        Mark position = marks.get(read);
                        var log =
                                new Log(
                                        primaryMs + skewMs,
                                        primaryMs,
                                        0,
                                        endOffset,
                                        MB,
                                        Long.MAX_VALUE,
                                        true);

                        long kept = ((Keep) node.next(position.unixMs(), log)).offset();

                        assertThat(kept).isLessThanOrEqualTo(position.offset());
                        if (skewMs <= 0) {
                            assertThat(position.offset() - kept).isLessThan(MB);
                        }
                    }
                });
    }

    @Test
    void givenNoFollower_whenTheLogGrows_thenNothingIsKept() {
        assertThat(next(0, 10, 2 * MB, true)).isEqualTo(Release.NOT_NEEDED);
    }

    @Test
    void givenTheSpillLimit_whenItIsExceeded_thenNothingIsKeptUntilTheNextReport() {
        assertThat(next(5, 10, 8 * MB, true)).isEqualTo(new Keep(0));
        assertThat(next(5, 11, 8 * MB + 1, true)).isEqualTo(Release.SPILL_LIMIT);
        assertThat(next(5, 12, 9 * MB, true)).isEqualTo(Release.NOT_NEEDED);

        assertThat(rules.next(12, new Log(13, 0, 8 * MB, 9 * MB, MB, 8 * MB, true)))
                .isEqualTo(new Keep(8 * MB));
    }

    @Test
    void givenADiskWithoutRoom_whenTheLogExceedsTheBacklog_thenItIsReleased() {
        assertThat(next(5, 10, MB, false)).isEqualTo(new Keep(0));
        assertThat(next(5, 11, MB + 1, false)).isEqualTo(Release.DISK);
    }

    @Test
    void givenNoReportForADay_whenItIsOver_thenTheLogIsReleased() {
        assertThat(next(5, 5 + KeptLogRules.AGE_MS_MAX, MB, true)).isEqualTo(new Keep(0));
        assertThat(next(5, 6 + KeptLogRules.AGE_MS_MAX, MB, true)).isEqualTo(Release.AGE);
    }
}
