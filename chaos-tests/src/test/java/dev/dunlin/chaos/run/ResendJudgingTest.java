// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.checker.Resends;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.MadeUpHistory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Histories of clients that resend, with ids and without.
class ResendJudgingTest {
    private static final String ONCE = Resends.WITH_IDS;
    private static final String KEY = "{a}k";

    @ParameterizedTest
    @CsvSource({
        "6, 5, 6, true", // both were kept
        "1, 6, 6, true", // both were lost
        "6, 11, 11, false", // only the receipt was lost
        "1, 5, 1, false" // only the write was lost
    })
    void givenAWriteThatAFailoverMayHaveLost_whenRepeated_thenItsReceiptHasTheSameFate(
            String other, String reply, String total, boolean passes) {
        MadeUpHistory run =
                MadeUpHistory.ofCluster()
                        .lost("n1", ONCE, "add", KEY, "o1 5", "5")
                        .failover()
                        .kept("n4", ONCE, "add", KEY, "o2 1", other)
                        .kept("n4", ONCE, "add", KEY, "o1 5", reply);

        assertThat(passes(run, total)).isEqualTo(passes);
    }

    @ParameterizedTest
    @CsvSource({"5, true", "10, false"})
    void givenMoreUnansweredAttemptsThanASearchCouldTry_whenJudged_thenOnlyOneMayHaveRun(
            String total, boolean passes) {
        MadeUpHistory run = MadeUpHistory.ofCluster().kept("n1", "{a}");
        for (int attempt = 0; attempt < 100; attempt++) {
            run.operation(
                    "n1", ONCE, "add", KEY, "s1:1 5", Event.Kind.INFO, null, Event.ENTRY_UNKNOWN);
        }

        assertThat(passes(run, total)).isEqualTo(passes);
    }

    @ParameterizedTest
    @CsvSource({
        "s1:1, s1:2, pause, true",
        "s1:1, s2:2, pause, false",
        "s1:1, s2:2, clock-jump, true",
        "o1, o2, clock-jump, false"
    })
    void givenARepeat_whenItsReceiptIsGone_thenItsSessionHasGoneOnOrAClockHasJumped(
            String id, String nextId, String fault, boolean passes) {
        MadeUpHistory run =
                MadeUpHistory.ofCluster()
                        .kept("n1", ONCE, "add", KEY, id + " 5", "5")
                        .kept("n1", ONCE, "add", KEY, nextId + " 1", "6")
                        .fault(fault, "n1")
                        .kept("n1", ONCE, "add", KEY, id + " 5", "RECEIPTGONE");

        assertThat(passes(run, "6")).isEqualTo(passes);
    }

    @Test
    void givenAClockJumpBeforeARequest_whenItGetsReceiptGone_thenTheRunFails() {
        MadeUpHistory run =
                MadeUpHistory.ofCluster()
                        .fault("clock-jump", "n1")
                        .kept("n1", ONCE, "add", KEY, "s1:1 5", "RECEIPTGONE");

        assertThat(passes(run, "")).isFalse();
    }

    @Test
    void givenResendsWithoutIds_whenJudged_thenDoubledWritesAreCountedAndBreakNoPromise() {
        MadeUpHistory run =
                MadeUpHistory.ofCluster()
                        .healed()
                        .kept("n1", Resends.WITHOUT_IDS, Event.READ, "{a}1", "", "1,2,2,3,2")
                        .kept("n1", Resends.WITHOUT_IDS, Event.READ, "{a}2", "", "4,4,5");

        var judge = new HistoryJudge(run.end(), ServerKind.DUNLIN);

        assertThat(judge.measures()).containsEntry(Measure.RAN_TWICE, 2.0);
        assertThat(judge.claims()).allMatch(claim -> claim.verdict() == Verdict.PASS);
    }

    private static boolean passes(MadeUpHistory run, String total) {
        run.healed().kept("n4", ONCE, Event.READ, KEY, "", total + "||");
        return LossJudgingTest.failures(run).isEmpty();
    }
}
