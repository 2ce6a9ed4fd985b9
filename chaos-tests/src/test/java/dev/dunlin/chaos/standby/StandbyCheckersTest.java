// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.run.Claim;
import dev.dunlin.chaos.run.Verdict;
import dev.dunlin.chaos.standby.LedgerClients.Acknowledgement;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each checker of `chaos standby` gets a sound input, and one with a planted flaw.
class StandbyCheckersTest {
    /// Two steps, with the amounts 10 and 20.
    private static final SlotLedger.State SOUND =
            new SlotLedger.State("1 2 30 2 0 1 2 0 -30 30 1:10:10:1 2:20:30:2");

    @ParameterizedTest
    @CsvSource({
        "0 2 30 2 0 1 2 0 -30 30 1:10:10:1 2:20:30:2, never deleted",
        "1 3 50 3 0 1 2 0 -50 50 1:10:10:1 2:20:30:2 2:20:30:2, each of the last steps once",
        "1 1 30 2 0 1 2 0 -30 30 1:10:10:1 2:20:30:2, each of the last steps once",
        "1 2 30 2 0 1 2 0 -30 10 1:10:10:1 2:20:30:2, the sums differ",
        "1 2 30 1 0 1 2 0 -30 30 1:10:10:1 2:20:30:2, with a TTL",
        "1 2 30 2 0 1 0 0 -30 30 1:10:10:1 2:20:30:2, an item is missing",
    })
    void givenAWriteThatIsLostOrRepeated_whenChecked_thenTheStateIsNoPrefix(
            String text, String flaw) {
        assertThat(SOUND.flaw()).isEmpty();
        assertThat(new SlotLedger.State(text).flaw()).get().asString().contains(flaw);
    }

    private static LedgerHistory history(boolean lossless, LedgerHistory.Step... later) {
        var history = new LedgerHistory(lossless);
        history.add(new LedgerHistory.Step(10, 1, 100, 110));
        Stream.of(later).forEach(history::add);
        history.saw(SOUND);
        return history;
    }

    @Test
    void givenAStepThatWasNotCommitted_whenSeen_thenOnlyAsyncModeAllowsIt() {
        var unanswered = new LedgerHistory.Step(20, 0, 200, 210);
        var committed = new LedgerHistory.Step(21, 2, 300, 310);

        assertThat(history(false).foreignStep()).get().asString().contains("never run");
        assertThat(history(false, unanswered, committed).foreignStep()).isEmpty();
        assertThat(history(true, unanswered, committed).foreignStep())
                .get()
                .asString()
                .contains("never committed");
    }

    @Test
    void givenARestore_whenItsTimeIsOffByTheTolerance_thenThatIsAFlaw() {
        LedgerHistory history =
                history(
                        true,
                        new LedgerHistory.Step(20, 2, 200, 210),
                        new LedgerHistory.Step(30, 3, 300, 310));

        assertThat(history.flawAt(150, SOUND)).get().asString().contains("sent 50 ms later");
        assertThat(history.flawAt(151, SOUND)).isEmpty();
        assertThat(history.flawAt(359, SOUND)).isEmpty();
        assertThat(history.flawAt(360, SOUND)).get().asString().contains("lacks step 3");
    }

    @Test
    void givenAsyncMode_whenARestoreLacksAStep_thenOnlyALossInTheSourceExcusesIt() {
        var second = new LedgerHistory.Step(20, 2, 200, 210);
        var third = new LedgerHistory.Step(30, 3, 300, 310);
        var thirdAgain = new LedgerHistory.Step(31, 3, 500, 510);
        var unanswered = new LedgerHistory.Step(32, 0, 500, 510);
        var fourth = new LedgerHistory.Step(40, 4, 600, 610);
        var onlyFirst = new SlotLedger.State("1 1 10 1 0 1 0 0 -10 10 1:10:10:1");

        assertThat(history(false, second, third, fourth).flawAt(400, SOUND)).isPresent();
        assertThat(history(false, second, third, thirdAgain).flawAt(400, SOUND)).isEmpty();
        assertThat(history(false, second, third, thirdAgain).flawAt(400, onlyFirst)).isPresent();
        assertThat(history(false, second, third, unanswered, fourth).flawAt(400, SOUND)).isEmpty();
        assertThat(history(true, second, third, unanswered, fourth).flawAt(400, SOUND)).isPresent();
    }

    @Test
    void givenAKilledPrimary_whenAnotherNodesStepIsLostToo_thenThatIsFound() {
        var ofOld = new Acknowledgement(0, "east", "n1", 1, 0, 1);
        var ofKilled = new Acknowledgement(0, "west", "n1", 2, 2, 3);
        var secondAgain = new Acknowledgement(0, "west", "n2", 2, 4, 5);
        var firstAgain = new Acknowledgement(0, "west", "n2", 1, 4, 5);

        assertThat(SwitchoverRules.loss(List.of(ofOld, ofKilled, secondAgain), ofKilled::equals))
                .isEmpty();
        assertThat(SwitchoverRules.loss(List.of(ofOld, ofKilled, firstAgain), ofKilled::equals))
                .get()
                .asString()
                .contains("step 1 of east n1");
    }

    @Test
    void givenOneRestartedShard_whenTheFollowerAsksTwice_thenItGetsOneAnswer() {
        var rules = new AnswerRules();
        assertThat(rules.takeAnswer()).isFalse();

        rules.shardRestarted();

        assertThat(rules.takeAnswer()).isTrue();
        assertThat(rules.takeAnswer()).isFalse();
    }

    @Test
    void givenAKeyThatIsMissingChangedOrSurplus_whenCompared_thenItIsNamed() {
        var source = new Contents(Map.of("a", "1"));

        assertThat(source.difference(new Contents(Map.of("a", "1")))).isEmpty();
        assertThat(source.difference(new Contents(Map.of()))).isPresent();
        assertThat(source.difference(new Contents(Map.of("a", "2")))).isPresent();
        assertThat(source.difference(new Contents(Map.of("a", "1", "b", "1"))))
                .contains("1 keys differ, such as b");
    }

    @Test
    void givenManyViolationsOfOnePromise_whenAWorseOneFollows_thenThatDecides() {
        var findings = new Findings(_ -> {});
        IntStream.range(0, 100).forEach(_ -> findings.violated(Promise.PAUSE, "late"));
        assertThat(findings.verdict()).isEqualTo(Verdict.LIVENESS);

        findings.violated(Promise.RESTORE, "a step is missing");
        findings.checked(Promise.RESTORE, "20 times");

        assertThat(findings.verdict()).isEqualTo(Verdict.SAFETY);
        assertThat(findings.claims()).extracting(Claim::status).doesNotContain(Claim.Status.HELD);
    }

    @Test
    void givenASwitchover_whenAStepRepeatsOrTheOldClusterWritesOn_thenThatIsFound() {
        var before = new Acknowledgement(0, "east", "n1", 1, 0, 1_000_000);
        var after = new Acknowledgement(0, "west", "n1", 2, 300_000_000, 301_000_000);
        var late = new Acknowledgement(1, "east", "n1", 1, 302_000_000, 303_000_000);

        assertThat(SwitchoverRules.pauseMs(List.of(before, after))).isEqualTo(300);
        assertThat(SwitchoverRules.loss(List.of(before, after, late), _ -> false)).isEmpty();
        assertThat(SwitchoverRules.loss(List.of(before, after, after), _ -> false)).isPresent();
        assertThat(SwitchoverRules.overlap(List.of(before, after), "west")).isEmpty();
        assertThat(SwitchoverRules.overlap(List.of(before, after, late), "west")).isPresent();
    }
}
