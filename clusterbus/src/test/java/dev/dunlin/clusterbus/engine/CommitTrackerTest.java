// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.NodeId;
import dev.dunlin.clusterbus.model.ShardId;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.model.SlotSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitTrackerTest {
    private static final long LAG_MS = 250;
    private static final long TERM = 5;
    private static final Member SELF = member('a');
    private static final Member ONE = member('b');
    private static final Member TWO = member('c');

    private final CommitTracker tracker = new CommitTracker();
    private long serial;

    private static Member member(char digit) {
        return new Member(new NodeId(String.valueOf(digit).repeat(40)), 1);
    }

    private void await(boolean enoughCopies, Member... awaited) {
        var record =
                new ShardRecord(
                        new ShardId(SELF.node().value()),
                        TERM,
                        1,
                        true,
                        SELF.node(),
                        List.of(SELF),
                        1,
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
                        enoughCopies,
                        SlotSet.ALL,
                        SlotSet.ALL,
                        record,
                        LAG_MS);
        tracker.apply(
                new InSyncView(++serial, record, true, leadership), SELF.incarnation(), 100, 0);
    }

    private InSyncStatus status(long logOffset, long nowMs) {
        return tracker.status(SELF.incarnation(), true, logOffset, nowMs);
    }

    @Test
    void givenANewTerm_whenAMemberHasNotAcknowledgedUnderIt_thenNothingIsCommitted() {
        await(true, ONE);
        tracker.acknowledgedHere(100);

        tracker.acknowledged(ONE, TERM - 1, 100, 100, 0);
        tracker.acknowledged(new Member(ONE.node(), 2), TERM, 100, 100, 0);
        assertThat(tracker.committed()).isEqualTo(CommitTracker.NOTHING);

        tracker.acknowledged(ONE, TERM, 100, 100, 0);
        assertThat(tracker.committed()).isEqualTo(100);
    }

    @Test
    void
            givenNothingCommittedInThisTerm_whenAJoiningReplicaLacksInheritedWrites_thenItHasNotCaughtUp() {
        await(true, ONE, TWO);

        tracker.acknowledged(TWO, TERM, 99, 100, 0);
        assertThat(status(100, 0).caughtUp()).isEmpty();

        tracker.acknowledged(TWO, TERM, 100, 100, 0);
        assertThat(status(100, 0).caughtUp()).containsExactly(TWO);
    }

    @Test
    void givenAMemberThatMakesProgress_whenItIsBehind_thenItIsLateOnlyMuchLaterThanASilentOne() {
        await(true, ONE, TWO);
        tracker.acknowledged(TWO, TERM, 0, 100, 0);

        tracker.acknowledged(ONE, TERM, 1, 100, LAG_MS);
        assertThat(status(100, LAG_MS).late()).containsExactly(TWO);

        tracker.acknowledged(ONE, TERM, 2, 100, 10 * LAG_MS);
        assertThat(status(100, 10 * LAG_MS).late()).containsExactly(ONE, TWO);
    }

    @Test
    void givenADisconnectedMember_whenThereIsNoWrite_thenItStaysUntilThereIsOne() {
        await(true, ONE);
        tracker.acknowledged(ONE, TERM, 100, 100, 0);

        tracker.disconnected(ONE);

        assertThat(status(100, 10_000).late()).isEmpty();
        assertThat(status(101, 10_000).late()).containsExactly(ONE);
    }

    @Test
    void givenAMember_whenItNeedsAFullSync_thenItIsRefusedUntilItIsDropped() {
        await(true, ONE);

        assertThat(tracker.allowsFullSync(ONE)).isFalse();
        assertThat(status(100, 0).late()).containsExactly(ONE);

        await(true);
        assertThat(tracker.allowsFullSync(ONE)).isTrue();
    }

    @Test
    void givenTooFewCopies_whenTheLogIsCommitted_thenWritesStillWait() {
        await(false);

        tracker.acknowledgedHere(100);

        assertThat(tracker.committed()).isEqualTo(100);
        assertThat(tracker.committedWithCopies()).isEqualTo(CommitTracker.NOTHING);
    }
}
