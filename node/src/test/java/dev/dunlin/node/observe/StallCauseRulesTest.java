// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeStall.Cause;
import dev.dunlin.base.cluster.NodeStall.Reason;
import dev.dunlin.node.observe.StallCauseRules.Wait;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StallCauseRulesTest {
    private static final Reason SCRIPT = Reason.ofCommand("eval", "app");
    private static final Reason COMMIT = Reason.ofCommit("replica");
    private static final Reason SYNC = Reason.of(Cause.SYNC);
    private static final Reason MEMORY = Reason.of(Cause.MEMORY);

    private final StallCauseRules rules = new StallCauseRules();

    private void waited(Reason reason, long startMs, long endMs) {
        rules.add(new Wait(reason, startMs, endMs - startMs));
    }

    private void woke(long sleptAtMs, long wokeAtMs, long collectedMs) {
        StallCauseRules.pause(sleptAtMs, wokeAtMs, collectedMs).ifPresent(rules::add);
    }

    private List<String> judge(long watchedMs) {
        return rules.judge(watchedMs).stream()
                .map(stall -> stall.cause().word() + " " + stall.durationMs())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "51, 0, ''",
        "149, 0, ''",
        "550, 0, frozen 500",
        "550, 30, frozen 500",
        "550, 520, gc 520",
        "130, 120, gc 120"
    })
    void givenAWakeUp_whenItIsLate_thenTheCollectorsTimeTellsACollectionFromAFreeze(
            long elapsedMs, long collectedMs, String expected) {
        woke(0, elapsedMs, collectedMs);

        assertThat(String.join("", judge(elapsedMs))).isEqualTo(expected);
    }

    @Test
    void givenAFreeze_whenEveryWaitSpansIt_thenItIsTheOnlyStall() {
        List.of(SCRIPT, SYNC, COMMIT, MEMORY).forEach(reason -> waited(reason, 995, 1505));
        woke(999, 1500, 0);

        assertThat(judge(1550)).containsExactly("frozen 451");
    }

    @Test
    void givenACommandThatSpansAFreeze_whenTheLoopRunsBeforeTheWatch_thenItIsNotBlamed() {
        waited(SCRIPT, 1000, 1500);
        assertThat(judge(990)).isEmpty();

        woke(990, 1501, 0);
        assertThat(judge(1501)).containsExactly("frozen 461");
        assertThat(judge(9000)).isEmpty();
    }

    @Test
    void givenALongScript_whenACollectionFallsIntoIt_thenEachHasItsOwnTime() {
        woke(1000, 1310, 300);
        assertThat(judge(1310)).containsExactly("gc 300");

        waited(SCRIPT, 0, 2000);
        assertThat(rules.judge(2000)).containsExactly(new Wait(SCRIPT, 0, 1700));
    }

    @ParameterizedTest
    @CsvSource({"0, frozen 130", "85, gc 130"})
    void givenAPauseThatIsNoStall_whenItMakesACommandOne_thenThePauseIsTheCause(
            long collectedMs, String expected) {
        woke(0, 130, collectedMs);
        waited(SCRIPT, 1, 131);

        assertThat(judge(200)).containsExactly(expected);
    }

    @Test
    void givenShortCollections_whenTheyAreASmallPartOfAScript_thenTheScriptIsTheCause() {
        woke(0, 60, 30);
        woke(200, 260, 30);
        waited(SCRIPT, 0, 500);

        assertThat(judge(500)).containsExactly("command 500");
    }

    @Test
    void givenACommit_whenItsOwnDiskOrAScriptHasDelayedIt_thenItIsNoSecondStall() {
        waited(COMMIT, 0, 505);
        waited(SYNC, 1, 501);
        waited(COMMIT, 1000, 1510);
        waited(SCRIPT, 1000, 1500);
        waited(COMMIT, 2000, 2500);

        assertThat(judge(3000)).containsExactly("sync 500", "command 500", "commit 500");
    }

    @Test
    void givenASlowCommand_whenTheDiskIsSlowAtTheSameTime_thenBothAreStalls() {
        waited(SCRIPT, 0, 500);
        waited(SYNC, 10, 510);
        waited(COMMIT, 0, 700);

        assertThat(judge(700)).containsExactlyInAnyOrder("command 500", "sync 500", "commit 190");
    }

    @Test
    void givenWaitsOfOneCause_whenTheyOverlap_thenTheTimeCountsOnce() {
        waited(Reason.ofCommand("keys", "app"), 10, 400);
        waited(Reason.ofCommand("exec", "app"), 0, 410);
        waited(MEMORY, 1000, 1500);
        waited(MEMORY, 1010, 1590);

        assertThat(judge(2000)).containsExactly("command 390", "memory 500");
    }

    @Test
    void givenMoreWaitsThanFit_whenJudged_thenTheLongestIsAmongThem() {
        waited(SCRIPT, 0, 900);
        for (int i = 1; i < 1000; i++) {
            waited(SCRIPT, 1000L * i, 1000L * i + 100);
        }

        assertThat(judge(Long.MAX_VALUE))
                .hasSize(StallCauseRules.WAITS_MAX)
                .contains("command 900");
    }
}
