// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.SnapshotCut;
import org.junit.jupiter.api.Test;

class HistoryTrackTest {
    private static final ReplicationId ID = new ReplicationId("ab".repeat(20));

    private final HistoryTrack track = new HistoryTrack();

    /// The position in the file being read.
    private long at;

    private void mark(ReplicationId id, long offset) {
        line(new HistoryMark(id, offset, at).line());
    }

    private void line(String line) {
        track.annotation(at, line.substring(0, line.length() - 1));
        at += line.length();
    }

    private void beginFile() {
        at = 0;
        track.beginFile(0);
    }

    private void assertOffset(long offset) {
        track.endFile(at);
        assertThat(track.cut(3)).contains(new SnapshotCut(ID, offset, 3));
    }

    private void assertUnknown() {
        track.endFile(at);
        assertThat(track.cut(0)).isEmpty();
    }

    @Test
    void givenMarksAndOtherLines_whenRead_thenCommandsAndGapsCount() {
        beginFile();
        at += 23;
        mark(ID, 1000);
        at += 50;
        line("#TS:1700000000\r\n");
        at += 7;
        line(HistoryMark.gap(37));
        at += 6;

        assertOffset(1100);
    }

    @Test
    void givenSeveralFiles_whenTheLastIsEmpty_thenTheEarlierOnesCount() {
        beginFile();
        mark(ID, 5);
        at += 10;
        track.endFile(at);
        beginFile();

        assertOffset(15);
    }

    @Test
    void givenABaseWithAPosition_whenCommandsFollow_thenTheyCountOnlyAfterAMark() {
        track.base(new SnapshotCut(ID, 70, 0));
        beginFile();
        assertOffset(70);
        at += 10;
        assertUnknown();
        mark(ID, 90);
        at += 5;
        assertOffset(95);
    }

    @Test
    void givenAFileThatSomebodyEdited_whenRead_thenItHasNoPosition() {
        beginFile();
        at += 60;
        String line = new HistoryMark(ID, 100, at + 18).line();
        line(line);
        mark(ID, 200);

        assertUnknown();
    }

    @Test
    void givenAMarkInATransactionThatIsCutOff_whenRead_thenItDoesNotCount() {
        beginFile();
        mark(ID, 10);
        long valid = at;
        at += 30;
        line(HistoryMark.gap(37));
        at = valid;

        assertUnknown();
    }

    @Test
    void givenAHistoryThatEnded_whenRead_thenThereIsNone() {
        beginFile();
        mark(ID, 10);
        mark(ReplicationId.NONE, 10);

        assertUnknown();
    }
}
