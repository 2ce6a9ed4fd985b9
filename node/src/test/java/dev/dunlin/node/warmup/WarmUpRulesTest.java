// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import static dev.dunlin.node.warmup.WarmUpRules.MS_MAX;
import static dev.dunlin.node.warmup.WarmUpRules.ROUNDS_MIN;
import static dev.dunlin.node.warmup.WarmUpRules.WINDOW_ROUNDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.warmup.WarmUpRules.Compiling;
import dev.dunlin.node.warmup.WarmUpRules.Facts;
import dev.dunlin.node.warmup.WarmUpRules.Next;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/// Runs whole warm-ups in virtual time. Ten rounds take 10 ms, and so does a wait.
class WarmUpRulesTest {
    private static final long BUSY_BYTES_PER_ROUND = 10_000;

    private LongFunction<Activity> activityAtMs = _ -> Activity.IDLE;
    private LongFunction<Compiling> compilingAtMs = _ -> Compiling.NONE;
    private IntToLongFunction codeAfterRounds = _ -> 0;
    private final Set<Next> seen = EnumSet.noneOf(Next.class);
    private long completeAtMs;
    private long nowMs;
    private int rounds;

    private Next run() {
        var rules = new WarmUpRules();
        for (; ; nowMs += 10) {
            Next next =
                    rules.next(
                            new Facts(
                                    nowMs,
                                    activityAtMs.apply(nowMs),
                                    nowMs >= completeAtMs,
                                    rounds,
                                    compilingAtMs.apply(nowMs),
                                    codeAfterRounds.applyAsLong(rounds)));
            seen.add(next);
            if (next == Next.ROUNDS || next == Next.ROUNDS_WITH_PAUSES) {
                rounds += 10;
            } else if (next != Next.WAIT) {
                return next;
            }
        }
    }

    @Test
    void givenCompilersThatRestEarly_whenItRuns_thenItStillSendsTheLeastRounds() {
        assertThat(run()).isEqualTo(Next.END_COMPILED);
        assertThat(rounds).isEqualTo(ROUNDS_MIN);
        assertThat(seen).containsExactly(Next.ROUNDS, Next.END_COMPILED);
    }

    @Test
    void givenCompilersWithMoreWork_whenTheirOutputFalls_thenItEndsAWindowLater() {
        int busyRounds = ROUNDS_MIN + 4 * WINDOW_ROUNDS;
        codeAfterRounds = done -> Math.min(done, busyRounds) * BUSY_BYTES_PER_ROUND + done;

        assertThat(run()).isEqualTo(Next.END_COMPILED);
        assertThat(rounds).isEqualTo(busyRounds + WINDOW_ROUNDS);
    }

    @Test
    void givenCodeThatIsUnloaded_whenItsSizeFalls_thenThatWindowDoesNotCount() {
        codeAfterRounds = done -> done < ROUNDS_MIN ? 5_000_000 : 4_000_000;

        assertThat(run()).isEqualTo(Next.END_COMPILED);
        assertThat(rounds).isEqualTo(ROUNDS_MIN + WINDOW_ROUNDS);
    }

    @Test
    void givenAnOptimisingCompilerWithoutACore_whenItProducesNothing_thenRoundsRunButAreNotDone() {
        compilingAtMs = _ -> Compiling.OPTIMISING;

        assertThat(run()).isEqualTo(Next.END_TIME_LIMIT);
        assertThat(nowMs).isEqualTo(MS_MAX);
        assertThat(rounds).isEqualTo(ROUNDS_MIN - WINDOW_ROUNDS);
    }

    @Test
    void givenABusyQuickCompiler_whenItRuns_thenRoundsWaitForIt() {
        compilingAtMs = ms -> ms < 4000 ? Compiling.QUICK : Compiling.NONE;

        assertThat(run()).isEqualTo(Next.END_COMPILED);
        assertThat(nowMs).isEqualTo(4000 + ROUNDS_MIN);
    }

    @Test
    void givenAScratchReplicaThatJoinsLate_whenItRuns_thenHalfOfTheRoundsWaitForIt() {
        completeAtMs = 5000;

        assertThat(run()).isEqualTo(Next.END_COMPILED);
        assertThat(nowMs).isEqualTo(5000 + ROUNDS_MIN / 2);
    }

    @Test
    void givenCompilersThatNeverFinish_whenItRuns_thenItEndsAtTheTimeLimit() {
        codeAfterRounds = done -> done * BUSY_BYTES_PER_ROUND;

        assertThat(run()).isEqualTo(Next.END_TIME_LIMIT);
        assertThat(nowMs).isEqualTo(MS_MAX);
    }

    @Test
    void givenClients_whenTheyCome_thenItEndsAtOnce() {
        activityAtMs = ms -> ms < 300 ? Activity.IDLE : Activity.SERVING;
        compilingAtMs = _ -> Compiling.QUICK;

        assertThat(run()).isEqualTo(Next.END_CLIENTS);
        assertThat(nowMs).isEqualTo(300);
    }

    @Test
    void givenALoadBeyondTheTimeLimit_whenItEnds_thenTheReplicaWarmsUpWithPauses() {
        activityAtMs = ms -> ms < 40_000 ? Activity.LOADING : Activity.REPLICATING;

        assertThat(run()).isEqualTo(Next.END_COMPILED);
        assertThat(nowMs).isEqualTo(40_000 + ROUNDS_MIN);
        assertThat(seen).contains(Next.ROUNDS_WITH_PAUSES).doesNotContain(Next.ROUNDS);
    }

    @Test
    void givenALoadWithoutEnd_whenItRuns_thenItEndsAfterAMinuteWithoutARound() {
        activityAtMs = _ -> Activity.LOADING;

        assertThat(run()).isEqualTo(Next.END_TIME_LIMIT);
        assertThat(nowMs).isEqualTo(60_000);
        assertThat(rounds).isZero();
    }
}
