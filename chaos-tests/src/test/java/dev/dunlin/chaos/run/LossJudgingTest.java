// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.run;

import static dev.dunlin.chaos.history.Event.Kind.FAIL;
import static dev.dunlin.chaos.history.Event.Kind.INFO;
import static dev.dunlin.chaos.history.Event.Kind.OK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.history.Event;
import dev.dunlin.chaos.history.MadeUpHistory;
import dev.dunlin.chaos.workload.Workloads;
import java.util.List;
import java.util.stream.IntStream;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which losses pass, and which do not.
class LossJudgingTest {
    private final MadeUpHistory run = MadeUpHistory.ofCluster().kept("n1", "{a}").confirmed();

    @Test
    void givenAReplacedPrimaryLosesItsSuffix_whenJudged_thenItPassesWithSizeAndWindow() {
        run.lost("n1", "{a}")
                .lost("n1", "{b}")
                .pass(96)
                .lost("n1", "{a}")
                .failover()
                .kept("n4", "{a}");

        var judge = new HistoryJudge(run.end(), ServerKind.DUNLIN);

        assertThat(judge.claims()).allMatch(claim -> claim.status() == Claim.Status.HELD);
        assertThat(judge.measures())
                .containsEntry(Measure.LOST_WRITES, 3.0)
                .containsEntry(Measure.LOST_SPAN_MS, 100.0)
                .containsEntry(Measure.FAILOVERS, 1.0);
    }

    @Test
    void givenTheReplacedPrimaryStaysDown_whenItsSuffixIsLost_thenItPasses() {
        run.lost("n1", "{a}").role("n1", Event.SILENT).role("n4", "primary:7").kept("n4", "{a}");

        assertThat(failures(run)).isEmpty();
    }

    @Test
    void givenNoPollSawThePrimaryAsAReplica_whenAnotherHadAnEpochBetween_thenItWasReplaced() {
        run.role("n1", "primary:11")
                .lost("n1", "{a}")
                .role("n1", Event.SILENT)
                .role("n4", "primary:13")
                .kept("n4", "{a}")
                .role("n4", Event.SILENT)
                .kept("n1", "{a}")
                .role("n1", "primary:16")
                .kept("n1", "{a}");

        var judge = new HistoryJudge(run.end(), ServerKind.DUNLIN);

        assertThat(judge.claims()).allMatch(claim -> claim.status() == Claim.Status.HELD);
        assertThat(judge.measures()).containsEntry(Measure.FAILOVERS, 2.0);
    }

    @Test
    void givenThatUnseenReplacement_whenTheNextTermLosesAWrite_thenItFails() {
        run.role("n4", "primary:13").role("n4", Event.SILENT).role("n1", "primary:16");
        run.lost("n1", "{a}").kept("n1", "{a}");

        assertThat(failures(run)).anyMatch(text -> text.contains("n1 was not replaced"));
    }

    @Test
    void givenOnlyAnotherShardHasAnEpochBetween_whenAWriteIsLost_thenItFails() {
        run.lost("n1", "{a}").role("n2", "primary:13").role("n1", "primary:16").kept("n1", "{a}");

        assertThat(failures(run)).anyMatch(text -> text.contains("n1 was not replaced"));
    }

    @Test
    void givenAPrimaryRestartsAndLosesWrites_whenJudged_thenItFails() {
        run.lost("n1", "{a}").fault("quick-restart", "n1").kept("n1", "{a}");

        assertThat(failures(run)).anyMatch(text -> text.contains("n1 was not replaced"));
    }

    @Test
    void givenNoSyncBeforeReplies_whenARestartLosesWrites_thenOnlyConfirmedOnesFail() {
        MadeUpHistory unconfirmed =
                new MadeUpHistory(false)
                        .withRoles()
                        .lost("n1", "{a}")
                        .fault("quick-restart", "n1")
                        .kept("n1", "{a}");
        MadeUpHistory confirmed =
                new MadeUpHistory(false)
                        .withRoles()
                        .lost("n1", "{a}")
                        .confirmed()
                        .fault("quick-restart", "n1")
                        .kept("n1", "{a}");

        assertThat(failures(unconfirmed)).isEmpty();
        assertOneFailure(confirmed).contains("all replicas had confirmed it");
    }

    @Test
    void givenNodesThatSyncLate_whenACleanRestartLosesAWrite_thenThatIsFound() {
        MadeUpHistory history =
                new MadeUpHistory(false)
                        .withRoles()
                        .lost("n1", "{a}")
                        .fault("clusterctl-restart", "n1")
                        .kept("n1", "{a}");

        assertThat(failures(history)).anyMatch(text -> text.contains("was not replaced"));
    }

    @Test
    void givenNodesThatSyncLate_whenOneEndsOnAFullDisk_thenItMayLoseItsLastWrites() {
        var history = new MadeUpHistory(false).withRoles().lost("n1", "{a}");
        history.fault("disk-full", "n1", Event.Kind.OK, () -> history.observe(Event.EXIT, "n1"));

        assertThat(failures(history.kept("n1", "{a}"))).isEmpty();
    }

    @Test
    void givenWaitConfirmedAWrite_whenAFailoverLosesIt_thenItFails() {
        run.lost("n1", "{a}").confirmed().failover().kept("n4", "{a}");

        assertOneFailure(run).contains("all replicas had confirmed it");
    }

    @Test
    void givenALaterWriteToAnotherSlotIsKept_whenJudged_thenTheLossIsNoSuffix() {
        run.lost("n1", "{a}").kept("n1", "{b}").failover().kept("n4", "{a}").kept("n4", "{b}");

        assertOneFailure(run).contains("a later operation of n1 was kept");
    }

    @Test
    void givenThatSlotMigratedBeforeTheFailover_whenJudged_thenItPasses() {
        run.lost("n1", "{a}").kept("n1", "{b}").kept("n2", "{b}").failover().kept("n4", "{a}");

        assertThat(failures(run)).isEmpty();
    }

    @Test
    void givenAMigrationLosesAWrite_whenTheSourceIsReplacedMuchLater_thenItStillFails() {
        run.lost("n1", "{a}").kept("n2", "{a}").kept("n1", "{b}").failover().kept("n4", "{b}");

        assertOneFailure(run).contains("a later operation of n1 was kept");
    }

    @Test
    void givenAPrimaryIsPromotedAgain_whenItsSecondTermIsKept_thenItPasses() {
        run.lost("n1", "{a}")
                .failover()
                .kept("n4", "{a}")
                .role("n1", "primary:8")
                .role("n4", "replica:8")
                .kept("n1", "{a}");

        assertThat(failures(run)).isEmpty();
    }

    @Test
    void givenTheOldPrimaryAcknowledgesAfterTheNewOne_whenJudged_thenItFails() {
        run.role("n4", "primary:7")
                .kept("n4", "{a}")
                .lost("n1", "{a}")
                .role("n1", "replica:7")
                .kept("n4", "{a}");

        assertOneFailure(run).contains("n4 had taken over");
    }

    @Test
    void givenTheOldPrimaryRefusesWritesButAnswersARead_whenJudged_thenItFails() {
        run.role("n4", "primary:7")
                .kept("n4", "{a}")
                .operation("n1", "probe", "read", "{a}k", "", OK, "old", Event.ENTRY_REFUSED)
                .kept("n4", "{a}");

        assertOneFailure(run).contains("n4 had taken over");
    }

    @Test
    void givenARefusedOrRepeatedEntryInTheJournal_whenJudged_thenItFails() {
        run.refused("probe", "write", "{a}journal", "").inJournal().kept("n1", "{b}").inJournal();

        assertOneFailure(run).contains("refused, but is in the journal", "in the journal twice");
    }

    @Test
    void givenAWriteWithUnknownOutcome_whenItIsKeptOrNot_thenBothPass() {
        run.operation("n1", "probe", "write", "{a}journal", "", INFO, null, Event.ENTRY_UNKNOWN)
                .inJournal();
        run.operation("n1", "probe", "write", "{a}journal", "", INFO, null, Event.ENTRY_UNKNOWN);

        assertThat(failures(run)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "3, true", "7, false", "0, false"})
    void givenTwoLostIncrements_whenTheCounterIsRead_thenOnlyTheFirstMayHaveSurvived(
            String total, boolean passes) {
        run.kept("n1", "counter", "add", "{a}c", "1", "1")
                .lost("n1", "counter", "add", "{a}c", "2", "3")
                .lost("n1", "counter", "add", "{a}c", "4", "7");
        run.lost("n1", "counter", "read", "{a}c", "", "7")
                .failover()
                .healed()
                .kept("n4", "counter", "read", "{a}c", "", total);

        assertThat(failures(run).isEmpty()).isEqualTo(passes);
    }

    @Test
    void givenTheJournalsCannotBeRead_whenJudged_thenItDoesNotPass() {
        assertThat(new HistoryJudge(run.withoutJournals(), ServerKind.DUNLIN).claims())
                .anyMatch(claim -> claim.verdict() == Verdict.LIVENESS);
    }

    @Test
    void givenAKeyIsNotReadAtTheEnd_whenJudged_thenItDoesNotPass() {
        run.kept("n1", "counter", "add", "{a}c", "1", "1");

        assertOneFailure(run).contains("BLIND", "not read at the end");
    }

    @Test
    void givenANodeEndsByItself_whenJudged_thenOnlyAFaultOfItsDiskExplainsIt() {
        run.fault(
                "disk-full",
                "n1",
                OK,
                () -> run.observe(Event.EXIT, "n1").observe(Event.EXIT, "n2"));

        assertOneFailure(run).contains("LATE", "n2 at").doesNotContain("n1 at");
    }

    @Test
    void givenNoFaultTookEffect_whenJudged_thenItDoesNotPass() {
        MadeUpHistory quiet =
                new MadeUpHistory()
                        .role("n1", "primary:1")
                        .kept("n1", "{a}")
                        .fault("partition-bus", "n1", FAIL, () -> {});

        assertOneFailure(quiet).contains("BLIND", "a fault took effect");
    }

    @Test
    void givenAWorkloadWithoutAcknowledgements_whenJudged_thenItDoesNotPass() {
        IntStream.range(0, 20)
                .forEach(_ -> run.kept("n1", "{a}").refused("counter", "add", "{a}c", "1"));
        run.healed();
        IntStream.range(0, 20).forEach(_ -> run.kept("n1", "counter", "read", "{a}c", "", "0"));

        Claim claim =
                Runner.trafficFlowed(
                        Workloads.mix(Workloads.named("counter"), List.of("{a}"), 100), run.end());

        assertThat(claim.verdict()).isEqualTo(Verdict.HARNESS);
        assertThat(claim.finding()).isEqualTo("not in counter");
    }

    private static AbstractStringAssert<?> assertOneFailure(MadeUpHistory history) {
        return assertThat(failures(history)).singleElement().asString();
    }

    static List<String> failures(MadeUpHistory histories) {
        return new HistoryJudge(histories.end(), ServerKind.DUNLIN)
                .claims().stream()
                        .filter(claim -> claim.verdict() != Verdict.PASS)
                        .map(Claim::toString)
                        .toList();
    }
}
