// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.chaos.cluster.HarnessException;
import org.junit.jupiter.api.Test;

class ClientJournalTest {
    private static final long MS = 1_000_000;

    private ClientJournal journal = ClientJournal.beginningAt(0);

    private void hear(String line, long atMs) {
        journal = journal.after(ClientEvent.parse(line), atMs * MS);
    }

    @Test
    void givenFailuresBetweenTwoWrites_whenSummedUp_thenTheyAreOneGapAndCountByKind() {
        hear("ack 1 1 - 5000", 10);
        hear("fail 2 2 5100 ClusterDownError: slot 17", 110);
        hear("fail 3 3 5200 ClusterDownError: slot 4711", 210);
        hear("ack 4 4 - 5300", 310);
        hear("ack 5 5 - 5310", 320);

        assertThat(journal.longest()).isEqualTo(new ClientJournal.Gap(300, 310 * MS));
        assertThat(journal.writes()).isEqualTo(3);
        assertThat(journal.inARow()).isEqualTo(2);
        assertThat(journal.errors()).containsOnlyKeys("ClusterDownError: slot #").containsValue(2);
    }

    @Test
    void givenALineIsHeardLate_whenSummedUp_thenTheClientsClockCounts() {
        hear("ack 1 1 - 5000", 10);
        hear("ack 1 2 1 5010", 900);

        assertThat(journal.longest().ms()).isEqualTo(10);
    }

    @Test
    void givenAClientIsSilent_whenAStepEnds_thenTheOpenGapCounts() {
        hear("ack 1 1 - 5000", 10);

        assertThat(journal.next().gap(2_010 * MS).ms()).isEqualTo(2_000);
    }

    @Test
    void givenAGapBeganBeforeTheStep_whenItEndsInTheStep_thenItCountsThereAsAWhole() {
        hear("ack 1 1 - 5000", 10);
        journal = journal.next();
        hear("ack 1 2 1 5700", 710);

        assertThat(journal.longest().ms()).isEqualTo(700);
        assertThat(journal.writes()).isEqualTo(1);
    }

    @Test
    void givenAClientHasNotWrittenYet_whenItsFirstWriteComes_thenTheGapLastsFromTheBeginning() {
        hear("fail 1 1 3 ConnectionError: refused", 3_000);
        assertThat(journal.writes()).isZero();
        hear("ack 1 2 - 4", 4_000);

        assertThat(journal.longest().ms()).isEqualTo(4_000);
    }

    @Test
    void givenAClientWasStartedAnew_whenItWritesAgain_thenItsNewClockDoesNotMatter() {
        hear("ack 1 9 - 5000", 10);
        journal = journal.restarted();
        hear("ack 1 10 9 3", 1_010);

        assertThat(journal.longest().ms()).isEqualTo(1_000);
    }

    @Test
    void givenNonsense_whenParsed_thenItIsRefused() {
        assertThatThrownBy(() -> ClientEvent.parse("Traceback (most recent call last):"))
                .isInstanceOf(HarnessException.class);
        assertThatThrownBy(() -> ClientEvent.parse("ack 1 2")).isInstanceOf(HarnessException.class);
    }
}
