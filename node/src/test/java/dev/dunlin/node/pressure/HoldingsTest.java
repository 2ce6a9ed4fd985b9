// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pressure;

import static dev.dunlin.node.pressure.FakeNode.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.pressure.FakeNode.FakeClient;
import org.junit.jupiter.api.Test;

class HoldingsTest {
    private final FakeNode node = new FakeNode();
    private final Overtakers overtakers = new Overtakers();

    private Holdings holdings() {
        return Holdings.of(node.places(), overtakers, node.unaskedBytes());
    }

    @Test
    void givenEachKindOfClient_whenSummed_thenEachByteCountsOnce() {
        node.connect().reads(20 * MIB);
        node.connect().uploads(10 * MIB);
        overtakers.add(node.connect().reads(MIB).place, MIB);
        node.connect().messageBytes = 2 * MIB;
        node.connect().uploads(16 * MIB).inputBytes = 4000;

        assertThat(holdings()).isEqualTo(new Holdings(30 * MIB, MIB, 2 * MIB, 4000));
    }

    @Test
    void givenStuckReaders_whenOneIsTooSmallToBeDisconnected_thenNobodyWaitsForIt() {
        FakeClient large = node.connect().reads(MIB);
        FakeClient small = node.connect().reads(16_000);
        large.stuckMs = DisconnectRules.STUCK_MS_MAX;
        small.stuckMs = DisconnectRules.STUCK_MS_MAX;
        assertThat(holdings().freeingBytes()).isEqualTo(MIB + 16_000);

        large.stuckMs++;
        small.stuckMs++;

        assertThat(holdings().freeingBytes()).isEqualTo(MIB);
    }

    @Test
    void givenAnUpload_whenItsClientStopsSending_thenNobodyWaitsForIt() {
        node.connect().uploads(10 * MIB).stuckMs = UnfinishedInput.IDLE_MS_MAX + 1;

        assertThat(holdings().freeingBytes()).isZero();
    }

    @Test
    void givenAPipelineThatWaitsForRoom_whenItsClientDoesNotRead_thenNobodyWaitsForItsReplies() {
        FakeClient pipeline = node.connect().reads(40 * MIB).uploads(20 * MIB);
        assertThat(holdings().freeingBytes()).isEqualTo(40 * MIB);

        pipeline.stuckMs = QueuePlace.NOT_READING_MS_MIN;

        assertThat(holdings().freeingBytes()).isZero();
    }
}
