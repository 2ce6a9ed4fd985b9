// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.backup.follow.Mark;
import dev.dunlin.backup.load.live.FollowRules.Pace;
import dev.dunlin.backup.load.scan.ScanRulesTest;
import dev.dunlin.backup.load.scan.Verdict;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.server.ServerInfo;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.backup.server.Shard;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.rdb.RdbValue;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FollowRulesTest {
    private static Mark mark(
            String epoch, int changes, int expired, int announced, @Nullable String commands) {
        Map<String, String> info =
                Map.of(
                        "cluster_enabled", epoch.isEmpty() ? "0" : "1",
                        "rdb_changes_since_last_save", "" + changes,
                        "expired_keys", "" + expired);
        return new Mark(ScanRulesTest.counters(info, commands), epoch, announced, announced);
    }

    private static Shard shard(String runId, int... slots) {
        SlotSet.Builder set = SlotSet.builder();
        IntStream.of(slots).forEach(set::add);
        return new Shard(new HostPort("host", 1), runId, set.build());
    }

    @ParameterizedTest
    @CsvSource({
        "'', 0, 0, 0, info info, EXACT",
        // A consumer still acknowledges, which is not announced.
        "'', 1, 0, 0, info info xack, INEXACT",
        // Only expiry is announced.
        "'', 0, 2, 2, info info, EXACT",
        // The counters of a proxy may stand still.
        "'', 0, 2, 3, info info, INEXACT",
        // Only the calls would show a SWAPDB, which no cluster allows.
        "'', 0, 0, 0, , UNKNOWN",
        "7, 0, 0, 0, , EXACT"
    })
    void givenTheLastRound_whenJudged_thenItIsExactOnlyWithoutWriters(
            String epoch,
            int changes,
            int expired,
            int announced,
            @Nullable String commands,
            Verdict verdict) {
        assertThat(
                        FollowRules.verdict(
                                mark(epoch, 0, 0, 0, commands == null ? null : "info"),
                                mark(epoch, changes, expired, announced, commands)))
                .isEqualTo(verdict);
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', swapdb info info set, none",
        "'', '', swapdb swapdb info info, swapped",
        "'', '', swapdb info, reset",
        "7, 7, info, none",
        "7, 7, info pfdebug, PFDEBUG",
        "7, 8, swapdb info info, epoch"
    })
    void givenTwoMarks_whenKeysMayHaveChangedUnannounced_thenThereIsAGap(
            String epochBefore, String epochAfter, String commands, String gap) {
        assertThat(
                        mark(epochAfter, 0, 0, 0, commands)
                                .gapSince(mark(epochBefore, 0, 0, 0, "swapdb info"))
                                .orElse("none"))
                .contains(gap);
    }

    @Test
    void givenStatisticsThatVanishForAMoment_whenASwapCouldHideInThat_thenThereIsAGap() {
        Mark shown = mark("", 0, 0, 0, "info");
        Mark hidden = mark("", 0, 0, 0, null);

        assertThat(hidden.gapSince(shown)).isPresent();
        assertThat(shown.gapSince(hidden)).isPresent();
        assertThat(hidden.gapSince(hidden)).isEmpty();
    }

    @Test
    void givenAShardThatReturnsWithFewKeys_whenOthersAreFull_thenTheImportStops() throws Exception {
        Map<Shard, Long> gone = Map.of(shard("a", 1), 100L, shard("b", 2), 9000L);

        FollowRules.requireData(gone, Map.of(shard("c", 1), 50L, shard("b", 2), 9000L));
        FollowRules.requireData(Map.of(shard("a", 1), 0L), Map.of(shard("c", 1), 0L));
        assertThatThrownBy(() ->
                        FollowRules.requireData(
                                gone, Map.of(shard("c", 1), 3L, shard("b", 2), 9000L)))
                .hasMessageContaining("3 of 100 keys");
    }

    @ParameterizedTest
    @CsvSource({"a, 0, true", "b, a, true", "b, 0, false", "'', '', false"})
    void givenAPrimary_whenItsHistoryIsUnknown_thenItDoesNotContinue(
            String id, String earlierId, boolean continues) {
        var info = new ServerInfo(Map.of("master_replid", id, "master_replid2", earlierId));

        assertThat(FollowRules.continues(Set.of("a", ""), info)).isEqualTo(continues);
    }

    @Test
    void givenASlotMigration_whenItEmptiesAShard_thenOnlyTheSumCounts() throws Exception {
        Map<Shard, Long> gone = Map.of(shard("a", 1, 2), 100L, shard("b", 3), 1L);

        FollowRules.requireData(gone, Map.of(shard("a", 1), 0L, shard("b", 2, 3), 101L));
        assertThatThrownBy(() ->
                        FollowRules.requireData(
                                gone, Map.of(shard("a", 1), 0L, shard("b", 2, 3), 1L)))
                .hasMessageContaining("1 of 101 keys");
    }

    @ParameterizedTest
    @CsvSource({"slave, a, is a replica", "master, b, another server"})
    void givenAnotherServerThanThePrimary_whenFollowed_thenTheImportWaits(
            String role, String runId, String reason) {
        var info = new ServerInfo(Map.of("role", role, "run_id", runId));

        assertThatThrownBy(() -> FollowRules.requirePrimary(shard("a", 1), info))
                .hasMessageContaining(reason)
                .matches(failure -> ((BackupException) failure).mayPass());
    }

    @Test
    void givenScansThatFail_whenRepeated_thenThePausesGrowAndTheRepeatsEnd() throws Exception {
        BackupException cause = Servers.unsettled("gone");

        assertThat(FollowRules.pauseAfter(1, cause)).isEqualTo(Duration.ofMillis(250));
        assertThat(FollowRules.pauseAfter(20, cause)).isEqualTo(Duration.ofSeconds(30));
        assertThatThrownBy(() -> FollowRules.pauseAfter(21, cause)).hasMessageContaining("gone");
    }

    @ParameterizedTest
    @CsvSource({"0, 9, CATCHING_UP", "9, 3, CATCHING_UP", "3, 3, BEHIND", "0, 1, IN_SYNC"})
    void givenTwoRounds_whenTheyGetNoShorter_thenWaitingIsNotAdvised(
            int previous, int round, Pace pace) {
        assertThat(FollowRules.pace(Duration.ofSeconds(previous), Duration.ofSeconds(round)))
                .isEqualTo(pace);
    }

    @Test
    void givenScansInARow_whenTheyDoNotEnd_thenAdviceComesEarlyAndTheImportGivesUp()
            throws Exception {
        assertThat(FollowRules.afterScans(2)).isEmpty();
        assertThat(FollowRules.afterScans(3).orElseThrow()).contains("flushes or swaps");
        assertThatThrownBy(() -> FollowRules.afterScans(20)).hasMessageContaining("20 times");
    }

    /// The servers of the tests have no modules. RedisBloom 8.8 does not announce CMS.INCRBY.
    @Test
    void givenValuesOfModules_whenListedForTheEnd_thenSketchesAreAndDocumentsAreNot() {
        assertThat(FollowRules.changesSilently(new RdbValue.Sketch(Blob.EMPTY))).isTrue();
        assertThat(FollowRules.changesSilently(new RdbValue.Json(Blob.EMPTY))).isFalse();
    }
}
