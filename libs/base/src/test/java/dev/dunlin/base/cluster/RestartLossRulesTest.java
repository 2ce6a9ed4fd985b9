// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.RestartLossRules.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RestartLossRulesTest {
    private static final SlotSet SLOTS = SlotSet.parse("0-99");
    private static final KnownCopy BACKUP =
            new KnownCopy(
                    KnownCopy.Kind.BACKUP, "/a;b+c%", 5, List.of(new KnownCopy.Part(SLOTS, 3)));

    private RestartLossRules rules = new RestartLossRules(List.of());
    private long nowMs = 1_000_000;
    private SlotSet slots = SLOTS;
    private long keys;
    private long changes;
    private long lastWriteMs;
    private int records;
    private @Nullable LogPosition position;
    private @Nullable DataPosition successor;

    private static LogPosition at(long epoch, long offset) {
        return new LogPosition(new HistoryStamp(7, epoch).newReplicationId(new Random(1)), offset);
    }

    private void tick(Role role) {
        nowMs += 100;
        var tick =
                new RestartLossRules.Tick(role, slots, keys, changes, position, successor, nowMs);
        records += rules.tick(tick) ? 1 : 0;
    }

    private void write(long keysAfter) {
        tick(Role.SERVING);
        keys = keysAfter;
        changes++;
        lastWriteMs = nowMs;
        tick(Role.SERVING);
    }

    private void restart(long filesMs, long keysLoaded) {
        restart(filesMs, keysLoaded, true, false);
    }

    private void restart(long filesMs, long keysLoaded, boolean appendOnly, boolean saves) {
        nowMs += 10_000;
        keys = keysLoaded;
        rules = new RestartLossRules(rules.lines());
        rules.loaded(
                new RestartLossRules.Loaded(
                        filesMs, position, keysLoaded, appendOnly, saves, nowMs),
                List.of(BACKUP));
        tick(Role.WAITING);
    }

    private List<RestartLoss> lossesOnceItServes() {
        tick(Role.SERVING);
        return new RestartLossRules(rules.lines()).losses();
    }

    @Test
    void givenNoFiles_whenItServes_thenTheLossHasItsSlotsAndBackups() {
        write(10);
        restart(0, 0);
        assertThat(rules.losses()).isEmpty();

        assertThat(lossesOnceItServes())
                .singleElement()
                .satisfies(loss -> {
                    assertThat(loss.slots()).isEqualTo(SLOTS);
                    assertThat(loss.keysBefore()).isEqualTo(10);
                    assertThat(loss.copies()).containsExactly(BACKUP);
                });
    }

    @Test
    void givenASecondRestartWithNewEmptyFiles_whenItServes_thenTheLossIsStillKnown() {
        write(10);
        restart(0, 0);
        restart(nowMs, 0);

        assertThat(lossesOnceItServes()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICA", "OTHER", "STANDBY"})
    void givenNoFiles_whenItGetsItsDataFromAnotherNode_thenNothingIsLost(Role role) {
        write(10);
        restart(0, 0);
        tick(role);

        assertThat(lossesOnceItServes()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"5, 999, 1", "4, 2000, 1", "5, 1000, 0", "6, 10, 0", "-1, 999, 1", "-1, 1000, 0"})
    void givenOldFiles_whenAReplicaTakesOver_thenItsPositionDecides(
            long epoch, long offset, int losses) {
        position = at(5, 1000);
        write(10);
        position = at(5, 100);
        restart(lastWriteMs, 3);
        restart(lastWriteMs, 3);
        successor = new DataPosition(epoch, offset);
        tick(Role.REPLICA);
        tick(Role.REPLICA);

        assertThat(new RestartLossRules(rules.lines()).losses())
                .hasSize(losses)
                .allMatch(loss -> loss.slots().equals(SLOTS) && loss.text().contains("a replica"));
    }

    @ParameterizedTest
    @CsvSource({"5, 999, 0, 1", "4, 2000, 0, 1", "5, 1000, 60000, 0", "6, 1000, 60000, 0"})
    void givenFilesWithOffsets_whenItServes_thenTheirTimeDoesNotCount(
            long epoch, long offset, long lagMs, int losses) {
        position = at(5, 1000);
        write(10);
        position = at(epoch, offset);
        restart(lastWriteMs - lagMs, 10);

        assertThat(lossesOnceItServes()).hasSize(losses);
    }

    @Test
    void givenAPromotionAndNoWriteSince_whenItRestartsWithOlderFiles_thenThatIsALoss() {
        keys = 10;
        position = at(5, 1000);
        tick(Role.REPLICA);
        position = at(6, 1000);
        tick(Role.SERVING);
        position = at(5, 400);
        restart(nowMs - 60_000, 4);

        assertThat(lossesOnceItServes()).hasSize(1);
    }

    @Test
    void givenSlotsThatHaveJustArrived_whenItRestartsWithoutTheirKeys_thenThatIsALoss() {
        position = at(5, 1000);
        write(10);
        position = at(5, 1500);
        write(15);
        slots = SlotSet.parse("0-199");
        tick(Role.SERVING);
        position = at(5, 1000);
        restart(lastWriteMs - 200, 10);

        assertThat(lossesOnceItServes()).hasSize(1);
    }

    @Test
    void givenAStartWithoutFiles_whenTheyAreBackBeforeItServes_thenNothingIsLost() {
        position = at(5, 1000);
        write(10);
        position = null;
        restart(0, 0);
        position = at(5, 1000);
        restart(lastWriteMs, 10);

        assertThat(lossesOnceItServes()).isEmpty();
    }

    @Test
    void givenDamagedFiles_whenAnOlderReplicaTakesOver_thenOnlyThatIsStoredAsALoss() {
        position = at(5, 1000);
        write(10);
        List<String> stored = rules.lines();
        rules = new RestartLossRules(stored);
        rules.notLoaded(nowMs, List.of());
        assertThat(rules.lines()).isEqualTo(stored);

        successor = new DataPosition(5, 999);
        tick(Role.REPLICA);

        assertThat(new RestartLossRules(rules.lines()).losses()).hasSize(1);
    }

    @Test
    void givenWholeFiles_whenItsKeysWereDeletedOrItWasIdle_thenNothingIsLost() {
        write(10);
        write(0);
        restart(lastWriteMs, 0);
        assertThat(lossesOnceItServes()).isEmpty();

        write(50);
        nowMs += 10 * RestartLossRules.RECORD_MS;
        rules.backupMade(nowMs);
        tick(Role.SERVING);
        restart(lastWriteMs, 50);
        assertThat(lossesOnceItServes()).isEmpty();
    }

    @Test
    void givenAClockThatWasSetBack_whenItRestartsWithWholeFiles_thenNothingIsLost() {
        write(10);
        nowMs -= 500_000;
        write(10);
        restart(lastWriteMs, 10);

        assertThat(lossesOnceItServes()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"300, true, 1", "20000, true, 1", "2000, false, 1", "0, false, 0", "0, true, 0"})
    void givenAKillRightAfterABackup_whenItsFilesLackWritesOfThat_thenItIsALoss(
            long lagMs, boolean appendOnly, int losses) {
        write(10);
        nowMs += 30_000;
        write(10);
        rules.backupMade(nowMs);
        restart(lastWriteMs - lagMs, 10, appendOnly, true);

        assertThat(lossesOnceItServes()).hasSize(losses);
    }

    @ParameterizedTest
    @CsvSource({"2000, 0", "20000, 1"})
    void givenFilesNewerThanTheBackup_whenItServes_thenTheLagOfASyncIsNoLoss(
            long lagMs, int losses) {
        write(10);
        rules.backupMade(nowMs);
        tick(Role.SERVING);
        nowMs += RestartLossRules.RECORD_MS;
        write(10);
        restart(lastWriteMs - lagMs, 10);

        assertThat(lossesOnceItServes()).hasSize(losses);
    }

    @Test
    void givenABackupAndACleanRestart_whenSlightlyOlderFilesAreLoaded_thenItIsALoss() {
        write(10);
        rules.backupMade(nowMs);
        restart(lastWriteMs, 10);
        nowMs += RestartLossRules.RECORD_MS;
        assertThat(lossesOnceItServes()).isEmpty();

        restart(lastWriteMs - 1000, 6);

        assertThat(lossesOnceItServes()).hasSize(1);
    }

    @Test
    void givenManyLosses_whenTheyAreRestoredOrAccepted_thenTheLatestTimesOutlastARestart() {
        List<Long> times = new ArrayList<>();
        for (int count = 1; count <= 20; count++) {
            write(count);
            long copyMs = nowMs;
            restart(0, 0);
            times.add(lossesOnceItServes().getFirst().restartMs());
            if (count % 2 == 0) {
                rules.accept();
            } else {
                rules.restored(SLOTS, copyMs, 0);
            }
        }

        var info = new RestartLossRules(rules.lines()).fields();

        assertThat(RestartLoss.of(info)).isEmpty();
        assertThat(ResolvedLoss.of(info)).map(ResolvedLoss::unixMs).isEqualTo(times.subList(4, 20));
    }

    @Test
    void givenARecoveryOfManyPrimaries_whenAReplicaRestarts_thenItRemembersOneLoss() {
        for (int primary = 0; primary < 20; primary++) {
            rules.primaryLost(5000 + primary);
        }
        restart(0, 0);
        tick(Role.REPLICA);

        assertThat(ResolvedLoss.of(rules.fields()))
                .containsExactly(new ResolvedLoss(ResolvedLoss.Cause.RECOVERY, 5000));
    }

    @ParameterizedTest
    @CsvSource({
        "0, true, false, false",
        "0, false, true, false",
        "1, false, true, true",
        "0, false, false, true"
    })
    void givenItsSettings_whenWritesAreLost_thenThatIsExpectedOnlyOfACacheOrAnOldDump(
            long filesMs, boolean appendOnly, boolean saves, boolean expected) {
        write(10);
        restart(filesMs, filesMs, appendOnly, saves);

        assertThat(lossesOnceItServes().getFirst().expected()).isEqualTo(expected);
    }

    @Test
    void givenTwoLosses_whenSlotsAreRestored_thenOnlyAnEarlierCopyEndsEach() {
        write(10);
        long beforeFirstMs = nowMs;
        restart(0, 0);
        write(5);
        long beforeSecondMs = nowMs;
        restart(0, 0);
        tick(Role.SERVING);

        rules.restored(SlotSet.ALL, nowMs, 0);
        assertThat(rules.losses()).hasSize(2);
        rules.restored(SlotSet.ALL, beforeSecondMs, 0);
        rules.restored(SlotSet.parse("0-49"), beforeFirstMs, 0);

        assertThat(rules.losses()).map(RestartLoss::slots).containsExactly(SlotSet.parse("50-99"));
    }

    @Test
    void givenALoadThatKeptKeys_whenItIsReported_thenTheLossStaysUntilTheyAreReplaced() {
        write(10);
        long copyMs = nowMs;
        restart(0, 0);
        tick(Role.SERVING);

        rules.restored(SlotSet.parse("0-49"), copyMs, 7);
        assertThat(lossesOnceItServes()).map(RestartLoss::keptKeys).containsExactly(0L);
        rules.restored(SLOTS, copyMs, 3);
        assertThat(lossesOnceItServes()).map(RestartLoss::keptKeys).containsExactly(3L);
        rules.restored(SLOTS, copyMs, 0);
        assertThat(rules.losses()).isEmpty();
    }

    @Test
    void givenManyLosses_whenTheyAreListed_thenTheOldestAndTheLatestStay() {
        for (int count = 1; count <= 20; count++) {
            write(count);
            restart(0, 0);
        }

        assertThat(lossesOnceItServes())
                .map(RestartLoss::keysBefore)
                .containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 20L);
    }

    @Test
    void givenAQueueThatIsOftenEmpty_whenItRunsForTenMinutes_thenTheFileSeldomChanges() {
        for (int step = 0; step < 3000; step++) {
            write(step % 2);
        }

        assertThat(records).isBetween(10, 21);
    }
}
