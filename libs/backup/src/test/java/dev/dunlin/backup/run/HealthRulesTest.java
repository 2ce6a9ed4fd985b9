// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ServiceReport.State;
import org.junit.jupiter.api.Test;

class HealthRulesTest {
    private static final Problem REFUSED = new Problem(Problem.Kind.ERROR, "refused", "log in");
    private static final Problem LOST = new Problem(Problem.Kind.ERROR, "lost", "wait");

    private final HealthRules rules = new HealthRules(0);
    private long nowMs;

    private FollowerState after(int seconds, Runnable eachSecond) {
        for (int i = 0; i < seconds; i++) {
            nowMs += 1000;
            eachSecond.run();
        }
        return rules.health(nowMs);
    }

    private void advance() {
        rules.advanced(nowMs, nowMs);
    }

    @Test
    void givenNoError_whenTheTimeStandsStill_thenItIsNeverReadyAndStalls() {
        assertThat(after(29, () -> rules.advanced(7, nowMs)).state()).isEqualTo(State.STARTING);
        FollowerState stalled = after(1, () -> rules.advanced(7, nowMs));

        assertThat(stalled.state()).isEqualTo(State.STALLED);
        assertThat(stalled.problems()).hasSize(1);
    }

    @Test
    void givenAnOutage_whenItLasts_thenItsCauseIsReportedUntilTheWorkGoesOn() {
        Runnable outage =
                () -> {
                    rules.failed(REFUSED, false, nowMs);
                    rules.failed(LOST, true, nowMs);
                };
        after(2, this::advance);

        assertThat(after(29, outage))
                .matches(health -> health.isReady() && health.problems().isEmpty());
        assertThat(after(1, outage).problems()).containsExactly(REFUSED);
        assertThat(after(7200, outage)).matches(health -> health.live() && !health.isReady());
        assertThat(after(1, this::advance))
                .matches(health -> health.isReady() && health.problems().isEmpty());
    }

    @Test
    void givenAnErrorOfLongAgo_whenTheFollowerHangs_thenThatIsNotTheCauseAndItIsNotLive() {
        rules.failed(REFUSED, false, nowMs);
        after(100, this::advance);
        FollowerState hung = after(1800, () -> {});

        assertThat(hung.problems()).hasSize(1).doesNotContain(REFUSED);
        assertThat(hung.live()).isFalse();
    }

    @Test
    void
            givenAnErrorWhoseTextChanges_whenItRecursWhileTheLogAdvances_thenItIsAProblemUntilItEnds() {
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThat(after(30, this::advance).problems()).isEmpty();
            rules.failed(new Problem(Problem.Kind.ERROR, "base " + attempt, "fix"), false, nowMs);
            rules.failed(LOST, true, nowMs);
        }

        assertThat(after(1, this::advance).problems()).map(Problem::what).containsExactly("base 2");
        assertThat(after(45, this::advance).problems()).isEmpty();
    }

    @Test
    void givenALongCopy_whenItFailsAgainAndAgain_thenItStallsWithinAMinute() {
        rules.failed(LOST, true, nowMs);
        assertThat(after(600, () -> rules.preparing("a copy", nowMs)).isReady()).isTrue();
        Runnable failing =
                () -> {
                    rules.preparing("a copy", nowMs);
                    rules.failed(REFUSED, false, nowMs);
                };

        assertThat(after(50, failing).state()).isEqualTo(State.STALLED);
    }

    @Test
    void givenARaisedProblem_whenTheFollowerWaits_thenItIsReadyAndReportsThatUntilItIsCleared() {
        assertThat(rules.raise("login", REFUSED)).isTrue();
        assertThat(rules.raise("login", REFUSED)).isFalse();
        FollowerState waiting = after(600, () -> rules.waiting("another works", nowMs));

        assertThat(waiting.isReady()).isTrue();
        assertThat(waiting.problems()).containsExactly(REFUSED);
        assertThat(rules.clear("login")).contains(REFUSED);
        assertThat(rules.health(nowMs).problems()).isEmpty();
    }
}
