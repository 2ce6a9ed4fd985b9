// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.CommitTracker.Stall;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.Lineage;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitTrackerTest {
    private static final long LAG_MS = 250;
    private static final long TERM = 5;
    private static final Member SELF = member('a');
    private static final Member ONE = member('b');
    private static final Member TWO = member('c');

    private final CommitTracker tracker = new CommitTracker();
    private long serial;
    private long nowMs;

    private static Member member(char digit) {
        return new Member(new NodeId(String.valueOf(digit).repeat(40)), 1);
    }

    /// Applies a view in which this node and `awaited` are the members. The log ends at 100.
    private void await(int copiesMin, Member... awaited) {
        List<Member> members = Stream.concat(Stream.of(SELF), Stream.of(awaited)).toList();
        var record =
                new ShardRecord(
                        new ShardId(SELF.node().value()),
                        TERM,
                        1,
                        true,
                        SELF.node(),
                        members,
                        copiesMin,
                        List.of(SELF.node()),
                        List.of(),
                        SlotSet.ALL,
                        List.of(),
                        0);
        var leadership =
                new InSyncView.Leadership(
                        TERM,
                        SELF.incarnation(),
                        List.of(awaited),
                        members.size() >= copiesMin,
                        SlotSet.ALL,
                        SlotSet.ALL,
                        record,
                        LAG_MS);
        tracker.apply(
                new InSyncView(++serial, record, true, leadership), SELF.incarnation(), 100, nowMs);
    }

    private InSyncStatus status(long logOffset, long nowMs) {
        return tracker.status(SELF.incarnation(), true, Lineage.NONE, logOffset, nowMs);
    }

    @Test
    void givenCommittedWrites_whenAReplicaWithoutThemBecomesAMember_thenAnInvariantBreaks() {
        await(1, ONE);
        tracker.acknowledgedHere(100, 100);
        tracker.acknowledged(ONE, TERM, 100, 100, 0);
        tracker.acknowledged(TWO, TERM, 99, 100, 0);

        assertThatThrownBy(() -> await(1, ONE, TWO))
                .hasMessageContaining("a member has all committed writes");
    }

    @Test
    void givenAView_whenAnOlderOneArrives_thenAnInvariantBreaks() {
        await(1, ONE);

        assertThatThrownBy(() -> tracker.apply(InSyncView.ASYNC, 1, 100, 0))
                .hasMessageContaining("in order");
    }

    @Test
    void givenANewTerm_whenAMemberHasNotAcknowledgedUnderIt_thenNothingIsCommitted() {
        await(1, ONE);
        tracker.acknowledgedHere(100, 100);

        tracker.acknowledged(ONE, TERM - 1, 100, 100, 0);
        tracker.acknowledged(new Member(ONE.node(), 2), TERM, 100, 100, 0);
        assertThat(tracker.committed()).isEqualTo(CommitTracker.NOTHING);

        tracker.acknowledged(ONE, TERM, 100, 100, 0);
        assertThat(tracker.committed()).isEqualTo(100);
    }

    @Test
    void
            givenNothingCommittedInThisTerm_whenAJoiningReplicaLacksInheritedWrites_thenItHasNotCaughtUp() {
        await(1, ONE, TWO);

        tracker.acknowledged(TWO, TERM, 99, 100, 0);
        assertThat(status(100, 0).caughtUp()).isEmpty();

        tracker.acknowledged(TWO, TERM, 100, 100, 0);
        assertThat(status(100, 0).caughtUp()).containsExactly(TWO);
    }

    @Test
    void givenAMemberThatMakesProgress_whenItIsBehind_thenItIsLateOnlyMuchLaterThanASilentOne() {
        await(1, ONE, TWO);
        tracker.acknowledged(TWO, TERM, 0, 100, 0);

        tracker.acknowledged(ONE, TERM, 1, 100, LAG_MS);
        assertThat(status(100, LAG_MS).late()).containsExactly(TWO);

        tracker.acknowledged(ONE, TERM, 2, 100, 10 * LAG_MS);
        assertThat(status(100, 10 * LAG_MS).late()).containsExactly(ONE, TWO);
    }

    @Test
    void givenADisconnectedMember_whenThereIsNoWrite_thenItStaysUntilThereIsOne() {
        await(1, ONE);
        tracker.acknowledged(ONE, TERM, 100, 100, 0);

        tracker.disconnected(ONE);

        assertThat(status(100, 10_000).late()).isEmpty();
        tracker.acknowledgedHere(101, 101);
        assertThat(status(101, 10_000).late()).containsExactly(ONE);
    }

    @Test
    void givenAMember_whenItNeedsAFullSync_thenItIsRefusedUntilItIsDropped() {
        await(1, ONE);

        assertThat(tracker.allowsFullSync(ONE)).isFalse();
        assertThat(status(100, 0).late()).containsExactly(ONE);

        await(1);
        assertThat(tracker.allowsFullSync(ONE)).isTrue();
    }

    @Test
    void givenTooFewCopies_whenThisNodeHasAWrite_thenOnlyTheInheritedLogIsCommitted() {
        await(2);
        tracker.acknowledgedHere(110, 110);

        assertThat(tracker.committed()).isEqualTo(100);
        assertThat(tracker.stall()).isEqualTo(Stall.COPIES);
    }

    @Test
    void givenThreeMembersAndTwoRequiredCopies_whenBothReplicasAreLate_thenTheCommitStalls() {
        await(2, ONE, TWO);
        tracker.acknowledgedHere(110, 110);
        tracker.acknowledged(ONE, TERM, 100, 100, 0);
        status(110, LAG_MS);
        assertThat(tracker.stall()).isEqualTo(Stall.NONE);

        status(110, 2 * LAG_MS);
        assertThat(tracker.stall()).isEqualTo(Stall.COPIES);

        tracker.acknowledged(TWO, TERM, 110, 110, 2 * LAG_MS);
        status(110, 2 * LAG_MS);
        assertThat(tracker.stall()).isEqualTo(Stall.NONE);
    }

    /// Writes for `ms`, with a report every 10 ms. TWO keeps up; ONE does so except in the first `stoppedMs` of each `periodMs`.
    ///
    /// @return the time of the first report that passes `test`, or -1
    private long writeUntil(Predicate<InSyncStatus> test, long ms, long stoppedMs, long periodMs) {
        for (long startMs = nowMs; nowMs < startMs + ms; nowMs += 10) {
            long offset = 100 + nowMs;
            tracker.acknowledgedHere(offset, offset);
            tracker.acknowledged(TWO, TERM, offset, offset, nowMs);
            if ((nowMs - startMs) % periodMs >= stoppedMs || nowMs == 0) {
                tracker.acknowledged(ONE, TERM, offset, offset, nowMs);
            }
            if (test.test(status(offset, nowMs))) {
                return nowMs - startMs;
            }
        }
        return -1;
    }

    private static boolean namesLate(InSyncStatus status) {
        return !status.late().isEmpty();
    }

    private static boolean namesNear(InSyncStatus status) {
        return !status.near().isEmpty();
    }

    @Test
    void givenAMemberThatStutters_whenNoWaitIsTooLong_thenItIsLateAndDoesNotReturn() {
        await(1, ONE, TWO);

        assertThat(writeUntil(CommitTrackerTest::namesLate, 10_000, 200, 220))
                .isBetween(3 * LAG_MS, 6 * LAG_MS);
        await(1, TWO);

        assertThat(writeUntil(CommitTrackerTest::namesNear, 60_000, 200, 220)).isEqualTo(-1);
        assertThat(writeUntil(CommitTrackerTest::namesNear, 10_000, 0, 1)).isBetween(0L, LAG_MS);
    }

    @Test
    void givenAMemberThatStallsNowAndThen_whenItGoesOnForLong_thenItIsNeverLate() {
        await(1, ONE, TWO);

        assertThat(writeUntil(CommitTrackerTest::namesLate, 600_000, 200, 3_000)).isEqualTo(-1);
    }

    @Test
    void givenAMemberThatMinCopiesNeeds_whenItStutters_thenWritesAreAccepted() {
        await(3, ONE, TWO);

        assertThat(writeUntil(CommitTrackerTest::namesLate, 60_000, 200, 220)).isEqualTo(-1);
        assertThat(tracker.stall()).isEqualTo(Stall.NONE);
    }

    @Test
    void givenAMember_whenItIsDroppedAgainAndAgain_thenItWaitsTwiceAsLongEachTime() {
        for (int factor : List.of(1, 2, 4, 8, 16, 32, 64, 64)) {
            await(1, ONE, TWO);
            assertThat(writeUntil(CommitTrackerTest::namesLate, 1_000, 1_000, 1_010)).isPositive();
            await(1, TWO);

            assertThat(writeUntil(CommitTrackerTest::namesNear, 60_000, 0, 1))
                    .isEqualTo(factor * LAG_MS);
        }
    }

    @Test
    void givenThatThisNodeHasNotStoredAWrite_whenAMemberLacksItToo_thenThatIsNotLate() {
        await(1, ONE);
        tracker.acknowledgedHere(100, 100);
        tracker.acknowledged(ONE, TERM, 100, 100, 0);
        status(110, 0);

        assertThat(status(110, 100 * LAG_MS).late()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"20000000, 0, 2000", "10, 500, 2000", "10, 5000, 4000"})
    void givenALargeOrLongWrite_whenAMemberIsSilent_thenItGetsMoreTime(
            long bytes, long busyMs, long graceMs) {
        await(1, ONE);
        tracker.acknowledged(ONE, TERM, 100, 100, 0);
        tracker.wasBusy(busyMs, 100 + bytes);
        tracker.acknowledgedHere(100 + bytes, 100 + bytes);
        status(100 + bytes, 0);

        assertThat(status(100 + bytes, graceMs + LAG_MS - 1).late()).isEmpty();
        assertThat(status(100 + bytes, graceMs + LAG_MS).late()).containsExactly(ONE);
    }

    @Test
    void givenWritesInMemory_whenThisNodeIsLeftAlone_thenOnlySyncedOnesAreCommitted() {
        await(1, ONE);
        tracker.acknowledgedHere(120, 110);

        await(1);

        assertThat(tracker.committed()).isEqualTo(110);
    }

    @Test
    void givenAFailingDisk_whenItLasts_thenOnlyReplicasWithTheWholeLogAreCandidates() {
        await(1, ONE, TWO);
        tracker.acknowledged(ONE, TERM, 110, 110, 0);
        tracker.acknowledged(TWO, TERM, 100, 110, 0);
        tracker.observeDisk(DiskWatch.State.FAILING, 100, 110, 0);
        assertThat(status(110, 0).candidates()).isEmpty();

        tracker.observeDisk(DiskWatch.State.FAILING, 100, 110, LAG_MS);

        assertThat(status(110, LAG_MS).candidates()).containsExactly(ONE);
        assertThat(tracker.stall()).isEqualTo(Stall.DISK);
    }

    @Test
    void givenASlowDisk_whenItStopsMakingProgress_thenItIsStuckAfterANodeTimeout() {
        await(1);
        for (int i = 0; i < 3; i++) {
            tracker.observeDisk(DiskWatch.State.WORKING, 100 + i, 110, i * 4L * LAG_MS);
        }
        tracker.observeDisk(DiskWatch.State.WORKING, 102, 110, 12 * LAG_MS - 1);
        assertThat(tracker.stall()).isEqualTo(Stall.NONE);

        tracker.observeDisk(DiskWatch.State.WORKING, 102, 110, 12 * LAG_MS);
        assertThat(tracker.stall()).isEqualTo(Stall.DISK);
    }
}
