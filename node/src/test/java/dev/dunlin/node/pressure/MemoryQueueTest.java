// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import static dev.dunlin.node.pressure.FakeNode.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.pressure.FakeNode.FakeClient;
import dev.dunlin.node.pressure.QueuePlace.Answer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The guarantees for which the queue departs from the order of arrival (ADR 111).
class MemoryQueueTest {
    private static final long SCRIPT = 1;
    private static final long OTHER_SCRIPT = 2;

    private final FakeNode node = new FakeNode();

    @Test
    void givenLongRepliesThatWaitForASlowReader_whenOthersAsk_thenOnlyMediumOnesGoOn() {
        node.connect().reads(40 * MIB);
        assertThat(node.connect().reads(40 * MIB).answer).isEqualTo(Answer.WAIT);

        assertThat(node.connect().reads(MIB).answer).isEqualTo(Answer.GO);
        assertThat(node.connect().uploads(MIB).answer).isEqualTo(Answer.GO);
        assertThat(node.connect().reads(2 * MIB).answer).isEqualTo(Answer.WAIT);
    }

    @Test
    void givenManyMediumReplies_whenTheyOvertake_thenTheLongestGetsItsTurnAndLeavesTheReserve() {
        FakeClient slow = node.connect().reads(20 * MIB);
        FakeClient first = node.connect().reads(56 * MIB);

        List<FakeClient> overtakers =
                Stream.generate(() -> node.connect().reads(MIB))
                        .limit(30)
                        .filter(client -> client.answer == Answer.GO)
                        .toList();
        assertThat(overtakers).hasSize(4);
        slow.leaves();
        node.serve();
        assertThat(node.connect().runsScript(SCRIPT, 0).answer).isEqualTo(Answer.GO);

        for (FakeClient overtaker : overtakers) {
            overtaker.leaves();
            node.serve();
        }
        assertThat(first.answer).isEqualTo(Answer.GO);
        assertThat(node.connect().runsScript(SCRIPT, 0).answer).isEqualTo(Answer.GO);
    }

    @Test
    void givenAScriptWhoseReplyHasExceededTheReserve_whenItRunsAgain_thenItWaitsForThatRoom() {
        node.connect().place.repliedLong(SCRIPT, 20 * MIB);
        FakeClient slow = node.connect().reads(48 * MIB);

        FakeClient worker = node.connect().runsScript(SCRIPT, 20 * MIB);
        assertThat(worker.answer).isEqualTo(Answer.WAIT);
        assertThat(node.connect().runsScript(OTHER_SCRIPT, 10).answer).isEqualTo(Answer.GO);

        slow.leaves();
        node.serve();
        assertThat(worker.answer).isEqualTo(Answer.GO);
    }

    @Test
    void givenAScriptThatIsExpectedToExceedTheLimit_whenMediumUploadsGoOn_thenItStillGetsItsTurn() {
        node.connect().place.repliedLong(SCRIPT, 58 * MIB);
        FakeClient slow = node.connect().reads(20 * MIB);
        FakeClient worker = node.connect().runsScript(SCRIPT, 10);
        List<FakeClient> uploads =
                Stream.generate(() -> node.connect().uploads(MIB)).limit(3).toList();
        assertThat(uploads).allMatch(upload -> upload.answer == Answer.GO);

        slow.leaves();
        node.serve();
        assertThat(node.connect().uploads(MIB).answer).as("a later upload").isEqualTo(Answer.WAIT);
        uploads.getFirst().leaves();
        node.serve();

        assertThat(worker.answer).isEqualTo(Answer.GO);
    }

    @Test
    void givenAnUnknownScript_whenTheReserveIsInUse_thenItWaits() {
        node.connect().reads(48 * MIB);
        FakeClient earlier = node.connect().runsScript(SCRIPT, 9 * MIB);
        FakeClient later = node.connect().runsScript(OTHER_SCRIPT, 10);
        assertThat(earlier.answer).isEqualTo(Answer.GO);
        assertThat(later.answer).isEqualTo(Answer.WAIT);

        earlier.leaves();
        node.serve();

        assertThat(later.answer).isEqualTo(Answer.GO);
    }
}
