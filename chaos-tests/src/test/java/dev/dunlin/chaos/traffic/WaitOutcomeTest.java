// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.client.Outcome;
import dev.dunlin.chaos.client.Reply;
import org.junit.jupiter.api.Test;

class WaitOutcomeTest {
    private static final Outcome ONE = new Outcome.Ok(new Reply.Int(1));
    private static final Outcome ZERO = new Outcome.Ok(new Reply.Int(0));

    @Test
    void givenASuccess_whenWaitEnds_thenOnlyAConfirmationKeepsIt() {
        assertThat(JudgedClient.afterWait(ZERO, ONE)).isEqualTo(ZERO);
        assertThat(JudgedClient.afterWait(ONE, ZERO)).isInstanceOf(Outcome.Info.class);
        assertThat(JudgedClient.afterWait(ONE, new Outcome.Info("timeout")))
                .isInstanceOf(Outcome.Info.class);
    }

    @Test
    void givenARefusal_whenWaitConfirmsNothing_thenItStaysARefusal() {
        var refusal = new Outcome.Fail("MOVED 1 a:1");

        assertThat(JudgedClient.afterWait(refusal, ZERO)).isEqualTo(refusal);
    }
}
