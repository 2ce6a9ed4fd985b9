// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.retention;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.retention.Incident.Kind;
import dev.dunlin.base.retention.ListedBackup.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Nightly runs into one location. A backup is named after its day.
class RetentionRulesTest {
    private static final long DAY_MS = Duration.ofDays(1).toMillis();

    private final List<ListedBackup> location = new ArrayList<>();
    private Retention retention = Retention.newest(1);

    private static Census keys(long keys) {
        return new Census(keys, 0, Map.of(0, keys), List.of(shard("0-16383", keys)));
    }

    private static Census.Part shard(String slots, long keys) {
        return new Census.Part(SlotSet.parse(slots), keys);
    }

    private static Census shards(Census.Part... parts) {
        long keys = List.of(parts).stream().mapToLong(Census.Part::keys).sum();
        return new Census(keys, 0, Map.of(0, keys), List.of(parts));
    }

    private static Incident after(int day, Kind kind) {
        return new Incident(kind, kind + " " + day, day * DAY_MS + 1, "it");
    }

    private static ListedBackup backup(int day, State state, Census census) {
        return new ListedBackup("" + day, day * DAY_MS, state, "shop", census, Optional.empty());
    }

    private RetentionPlan run(ListedBackup made, Incident... incidents) {
        RetentionPlan plan =
                RetentionRules.plan(
                        retention, location, made, new ClusterReport(List.of(incidents), 0));
        location.removeIf(backup -> plan.deleted().contains(backup.name()));
        location.add(made.withLedger(plan.ledger()));
        return plan;
    }

    private void nights(int from, int to, long keys, Incident... incidents) {
        for (int day = from; day <= to; day++) {
            run(backup(day, State.WHOLE, keys(keys)), incidents);
        }
    }

    private List<Integer> days() {
        return location.stream().map(backup -> Integer.valueOf(backup.name())).toList();
    }

    @Test
    void givenAFlushThatTheNodesForget_whenTheKeysAreRefilled_thenTheLastBackupStaysThirtyDays() {
        nights(1, 2, 1000);
        nights(3, 3, 1000, after(2, Kind.FLUSH));
        nights(4, 32, 1000);
        assertThat(days()).containsExactly(2, 32);

        nights(33, 33, 1000);
        assertThat(days()).containsExactly(33);
    }

    @Test
    void givenAFlushThatTheNodesRemember_whenItsHoldIsReleased_thenNoOtherBackupIsHeld() {
        nights(1, 1, 1000);
        nights(2, 3, 1, after(1, Kind.FLUSH));
        ListedBackup last = location.removeLast();
        location.add(last.withLedger(last.ledger().orElseThrow().released("1")));

        nights(4, 5, 1, after(1, Kind.FLUSH));

        assertThat(days()).containsExactly(5);
    }

    @Test
    void givenAnUnresolvedLoss_whenTheTimeHasPassed_thenItsBackupStaysUntilItIsResolved() {
        nights(1, 2, 1000);
        nights(3, 99, 900, after(2, Kind.LOSS));
        assertThat(days()).containsExactly(2, 99);

        nights(100, 100, 900);
        assertThat(days()).containsExactly(100);
    }

    @Test
    void givenALossThatIsResolvedBeforeAnyRun_whenBackupsRotate_thenItsBackupStaysThirtyDays() {
        var loss = new Incident(Kind.LOSS, "loss", 2 * DAY_MS + 1, "it", true);
        nights(1, 2, 1000);
        nights(3, 32, 1000, loss);
        assertThat(days()).containsExactly(2, 32);

        nights(33, 34, 1000, loss);
        assertThat(days()).containsExactly(34);
    }

    @Test
    void givenAnEmptiedShardAndAReshard_whenABackupByHandComesFirst_thenTheOneBeforeItIsHeld() {
        run(backup(1, State.WHOLE, shards(shard("0", 400), shard("1-16383", 800))));
        Census resharded = shards(shard("0-1", 410), shard("2-16383", 400));
        location.add(backup(2, State.WHOLE, resharded));

        RetentionPlan plan =
                run(backup(3, State.WHOLE, resharded).withKeysBySlot(List.of(10, 400, 400)));

        assertThat(days()).containsExactly(1, 3);
        assertThat(plan.ledger().holds())
                .map(Hold::text)
                .containsExactly("a drop from 400 to 10 keys in the slots 0");
    }

    @Test
    void givenANodeThatIsDown_whenItReturnsWithALoss_thenOnlyTheBackupBeforeThatStays() {
        for (int day = 1; day <= 3; day++) {
            location.add(backup(day, State.WHOLE, keys(1000)));
        }
        nights(4, 50, 1000, after(3, Kind.OUTAGE));
        assertThat(days()).containsExactly(1, 2, 3, 50);

        nights(51, 51, 1000, after(2, Kind.LOSS));
        assertThat(days()).containsExactly(2, 51);
    }

    @Test
    void givenACacheThatIsFlushedDaily_whenTheLimitIsReached_thenTheOldestStayAndALossHasRoom() {
        nights(1, 1, 1000);
        for (int day = 2; day <= 9; day++) {
            nights(day, day, 1000, after(day - 1, Kind.FLUSH));
        }
        assertThat(run(backup(10, State.WHOLE, keys(1000)), after(9, Kind.FLUSH)).refused())
                .map(Hold::backup)
                .containsExactly("9");
        nights(11, 11, 1);
        assertThat(days()).containsExactly(1, 2, 3, 4, 10, 11);

        retention = new Retention(1, Duration.ZERO, 0, 0, 0, Duration.ZERO);
        nights(12, 12, 1, after(11, Kind.FLUSH));
        assertThat(days()).containsExactly(12);
    }

    @Test
    void givenAGradualDecline_whenMonthlyBackupsAreKept_thenNoneIsHeld() {
        retention = new Retention(0, Duration.ZERO, 0, 0, 3, Duration.ofDays(30));
        for (int day = 0; day < 100; day++) {
            Census census = keys((long) (1e9 * Math.pow(0.9, day)));
            assertThat(run(backup(day, State.WHOLE, census)).ledger().holds()).isEmpty();
        }
        assertThat(days()).containsExactly(58, 89, 99);
    }

    @Test
    void givenAHeldBackup_whenItIsDamaged_thenTheOneBeforeItIsHeld() {
        retention = Retention.newest(3);
        nights(1, 2, 1000);
        nights(3, 3, 1);
        location.set(1, backup(2, State.UNREADABLE, Census.NONE));

        nights(4, 9, 1);

        assertThat(days()).containsExactly(1, 7, 8, 9);
    }

    /// Day 4 is a Monday.
    @Test
    void givenFewerWeeksThanAskedFor_whenBackupsRotate_thenTheOldestStaysUntilThereAreEnough() {
        retention = new Retention(0, Duration.ZERO, 0, 3, 0, Duration.ZERO);
        nights(1, 10, 1000);
        assertThat(days()).containsExactly(1, 3, 10);

        nights(11, 12, 1000);
        assertThat(days()).containsExactly(3, 10, 12);
    }

    @Test
    void givenADropBeyondTheLimit_whenItsBackupIsHeldForAnOutage_thenTheRefusalIsStillReported() {
        for (int day = 1; day <= 5; day++) {
            nights(day, day, 1_000_000 >> (2 * day));
        }

        RetentionPlan plan = run(backup(6, State.WHOLE, keys(1)), after(5, Kind.OUTAGE));

        assertThat(plan.refused()).map(Hold::backup).containsExactly("5");
    }

    @Test
    void givenAClockThatWasBehind_whenAPartialBackupFollows_thenTheLastWholeOneStays() {
        nights(10, 10, 1000);
        run(
                new ListedBackup(
                        "11",
                        DAY_MS,
                        10 * DAY_MS,
                        State.WHOLE,
                        "shop",
                        keys(1000),
                        Optional.empty()));

        run(backup(12, State.PARTIAL, Census.NONE));

        assertThat(days()).contains(11);
    }

    @Test
    void givenAHeldBackup_whenTheStoreArchivesIt_thenItStaysHeld() {
        nights(1, 1, 1000);
        nights(2, 2, 1);
        location.set(0, backup(1, State.ARCHIVED, Census.NONE));

        nights(3, 4, 1);

        assertThat(days()).containsExactly(1, 4);
    }

    @Test
    void givenTwoCensuses_whenCompared_thenOnlyALossOfMoreThanHalfOfAnyPartIsADrop() {
        Census three = shards(shard("0-99", 500), shard("100-199", 500), shard("200-16383", 500));
        var databases =
                new Census(1500, 4 << 20, Map.of(0, 1290L, 1, 200L, 2, 10L), three.shards());

        assertThat(keys(1000).dropTo(keys(500))).isEmpty();
        assertThat(keys(1000).dropTo(keys(499))).hasValue("a drop from 1000 to 499 keys");
        assertThat(keys(1).dropTo(keys(0))).isPresent();
        assertThat(three.dropTo(shards(shard("0-99", 3), shard("100-16383", 1000))))
                .hasValue("a drop from 500 to 3 keys in the slots 0-99");
        assertThat(three.dropTo(shards(shard("0-98", 3), shard("99-16383", 1497)))).isEmpty();
        assertThat(databases.dropTo(new Census(1300, 4 << 20, Map.of(0, 1300L), three.shards())))
                .hasValue("a drop from 200 to 0 keys in database 1");
        assertThat(
                        databases.dropTo(
                                new Census(
                                        1490, 4 << 20, Map.of(0, 1290L, 1, 200L), three.shards())))
                .isEmpty();
        assertThat(databases.dropTo(new Census(1500, 4 << 20, Map.of(), List.of()))).isEmpty();
        assertThat(databases.dropTo(new Census(1500, 9, Map.of(), List.of())))
                .hasValue("a drop from 4194304 to 9 bytes");
    }
}
