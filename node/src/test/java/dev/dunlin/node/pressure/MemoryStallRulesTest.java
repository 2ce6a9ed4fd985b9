// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import static dev.dunlin.node.pressure.FakeNode.MIB;
import static dev.dunlin.node.pressure.MemoryStallRules.RETURN_MS;
import static dev.dunlin.node.pressure.MemoryStallRules.STALLED_MS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.pressure.DisconnectRules.Choice;
import dev.dunlin.node.pressure.DisconnectRules.Reason;
import dev.dunlin.node.pressure.FakeNode.FakeClient;
import dev.dunlin.node.pressure.QueuePlace.Answer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemoryStallRulesTest {
    private static final long LONGEST_BYTES = PressureRules.replyBytesMax(FakeNode.ROOM_BYTES);

    private final FakeNode node = new FakeNode();

    @Test
    void givenFreedBuffersThatShrinkTheRoom_whenTheyReturnInTime_thenTheLongestReplyIsServed() {
        node.withheldBytes = 4 * MIB;
        FakeClient reader = node.connect().reads(LONGEST_BYTES);
        assertThat(node.serve().isStalled()).isTrue();
        node.serveAfter(RETURN_MS);
        assertThat(reader.answer).isEqualTo(Answer.WAIT);

        node.withheldBytes = 0;
        node.serve();

        assertThat(reader.answer).isEqualTo(Answer.GO);
    }

    @Test
    void givenARoomThatStaysSmaller_whenFreedBuffersHadTimeToReturn_thenTheReplyIsRefused() {
        node.withheldBytes = 4 * MIB;
        FakeClient reader = node.connect().reads(LONGEST_BYTES);
        node.serve();

        node.serveAfter(RETURN_MS + 1);

        assertThat(reader.answer).isEqualTo(Answer.REFUSE);
    }

    @Test
    void givenMessagesWhoseOverheadShrinksTheRoom_whenAReplyWaits_thenTheSubscriberGoesInstead() {
        FakeClient subscriber = node.connect();
        subscriber.messageBytes = 40 * MIB;
        node.withheldBytes = 4 * MIB;
        FakeClient reader = node.connect().reads(LONGEST_BYTES);
        node.serve();

        Blocked blocked = node.serveAfter(DisconnectRules.WAIT_MS_MAX + 1);
        assertThat(DisconnectRules.forBlocked(blocked, node))
                .containsExactly(new Choice(subscriber, Reason.BEHIND_ON_MESSAGES));
        subscriber.leaves();
        node.serve();
        assertThat(reader.answer).as("before the buffers have returned").isEqualTo(Answer.WAIT);

        node.withheldBytes = 0;
        node.serve();
        assertThat(reader.answer).isEqualTo(Answer.GO);
    }

    @Test
    void givenFirstBytesAboveTheReserve_whenTheLongestReplyIsFirst_thenItIsServed() {
        FakeClient reader = waitBeforeUploads();
        beginUploads(9 * 16);

        node.serve();

        assertThat(reader.answer).isEqualTo(Answer.GO);
    }

    @Test
    void givenFirstBytesFarAboveTheReserve_whenTheyKeepShrinking_thenTheReplyIsNotRefused() {
        FakeClient reader = waitBeforeUploads();
        List<FakeClient> uploads = beginUploads(13 * 16);
        node.serve();

        for (int i = 0; i < 3; i++) {
            assertThat(reader.answer).isEqualTo(Answer.WAIT);
            uploads.subList(16 * i, 16 * (i + 1)).forEach(FakeClient::leaves);
            node.serveAfter(STALLED_MS_MAX);
        }

        assertThat(reader.answer).isEqualTo(Answer.GO);
    }

    @Test
    void givenFirstBytesFarAboveTheReserve_whenTheyStay_thenTheStallEndsWithARefusal() {
        FakeClient reader = waitBeforeUploads();
        beginUploads(13 * 16);
        node.serve();

        node.serveAfter(STALLED_MS_MAX + 1);

        assertThat(reader.answer).isEqualTo(Answer.REFUSE);
    }

    /// {@return a client that is the first in the queue, and wants the longest reply}
    private FakeClient waitBeforeUploads() {
        FakeClient earlier = node.connect().reads(20 * MIB);
        FakeClient reader = node.connect().reads(LONGEST_BYTES);
        earlier.leaves();
        return reader;
    }

    /// {@return clients that wait with the first 64 KiB of a long request}
    private List<FakeClient> beginUploads(int count) {
        List<FakeClient> uploads = Stream.generate(node::connect).limit(count).toList();
        uploads.forEach(client -> client.uploads(2 * MIB).inputBytes = MIB / 16);
        return uploads;
    }
}
