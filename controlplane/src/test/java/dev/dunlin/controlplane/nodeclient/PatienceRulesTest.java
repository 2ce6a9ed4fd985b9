// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.nodeclient;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.NodeException.Reason;
import dev.dunlin.controlplane.nodeclient.PatienceRules.Ticket;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class PatienceRulesTest {
    private static final HostPort NODE = new HostPort("a", 1);

    private final PatienceRules rules = new PatienceRules();

    private Ticket ask(long nowMs) {
        return Objects.requireNonNull(rules.ask(NODE, nowMs));
    }

    @Test
    void givenAQuickNode_whenItHangsAndReturns_thenOnlyTheFirstQuestionIsAwaitedForLong() {
        Ticket first = ask(0);
        assertThat(rules.patienceMs(first)).isEqualTo(PatienceRules.FIRST_MS);
        rules.ended(first, null, 5);

        Ticket unanswered = ask(1_000);
        assertThat(rules.patienceMs(unanswered)).isEqualTo(PatienceRules.USUAL_MS);
        assertThat(rules.giveUp(unanswered).reason()).isEqualTo(Reason.LATE);
        assertThat(rules.ask(NODE, 3_000)).isNull();

        rules.ended(unanswered, new NodeException(NODE, Reason.TIMEOUT, "no answer"), 6_000);
        Ticket again = ask(7_000);
        assertThat(rules.patienceMs(again)).isEqualTo(PatienceRules.HUNG_MS);
        assertThat(rules.giveUp(again).reason()).isEqualTo(Reason.TIMEOUT);

        rules.ended(again, null, 7_400);
        assertThat(rules.patienceMs(ask(8_000))).isEqualTo(PatienceRules.USUAL_MS);
    }

    @Test
    void givenASlowNode_whenItsAnswerComesLate_thenTheNextOneIsAwaited() {
        rules.ended(ask(0), null, 5);
        Ticket late = ask(1_000);
        var _ = rules.giveUp(late);

        rules.ended(late, null, 2_500);

        assertThat(rules.patienceMs(ask(5_000))).isGreaterThan(1_500);
    }

    @Test
    void givenAnAnswerThatArrivesAsItIsGivenUp_whenAskedAgain_thenTheNodeOwesNothing() {
        Ticket ticket = ask(0);
        rules.ended(ticket, null, 1_000);
        var _ = rules.giveUp(ticket);

        assertThat(rules.ask(NODE, 2_000)).isNotNull();
    }
}
