// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.durability;

import static dev.dunlin.node.durability.ReplyBarrier.ALL_WRITES;
import static dev.dunlin.node.durability.ReplyBarrier.Decision.ABORT;
import static dev.dunlin.node.durability.ReplyBarrier.Decision.SEND;
import static dev.dunlin.node.durability.ReplyBarrier.Decision.WAIT;
import static dev.dunlin.node.durability.ReplyBarrier.NO_WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// Each way in which the wait of a reply ends, without a node.
class ReplyBarrierTest {
    private static final class Facts implements PrimaryLease, DiskProgress, CommitProgress {
        boolean clustered = true;
        boolean leaseValid = true;
        boolean primary = true;
        boolean clusterUp = true;
        boolean paused;
        boolean appending = true;
        boolean failing;
        long logOffset = 100;
        long durableOffset = 100;
        boolean committing;
        long committed = 100;
        boolean lossless;
        boolean screensReads;
        boolean timedOut;
        int readWaits;
        int period;
        long lastOffset;

        /// What is known about the period that has ended.
        long survived;

        long possible;

        void loseTerm() {
            committing = false;
            lossless = true;
            period++;
            lastOffset = logOffset;
            survived = committed;
            possible = logOffset;
        }

        @Override
        public int period() {
            return period;
        }

        @Override
        public int lastPeriod() {
            return period - 1;
        }

        @Override
        public long lastOffset() {
            return lastOffset;
        }

        @Override
        public ReplyBarrier.Decision decide(int ended, long offset) {
            return offset <= survived ? SEND : offset <= possible ? WAIT : ABORT;
        }

        @Override
        public long revision() {
            return period;
        }

        @Override
        public void countReadWait() {
            readWaits++;
        }

        @Override
        public boolean mayServeInTurn() {
            return leaseValid;
        }

        @Override
        public boolean isCommitting() {
            return committing;
        }

        @Override
        public boolean isLossless() {
            return lossless || committing;
        }

        @Override
        public boolean isCommitted(long offset) {
            return offset <= committed;
        }

        @Override
        public boolean screensReads() {
            return screensReads;
        }

        @Override
        public boolean hasTimedOut() {
            return timedOut;
        }

        @Override
        public boolean isRequired() {
            return clustered;
        }

        @Override
        public boolean mayServe() {
            return leaseValid;
        }

        @Override
        public boolean isPrimary() {
            return primary;
        }

        @Override
        public boolean pausesWrites() {
            return paused;
        }

        @Override
        public boolean mayRecover() {
            return primary && clusterUp;
        }

        @Override
        public boolean isAppending() {
            return appending;
        }

        @Override
        public boolean isDurable(long offset) {
            return offset <= durableOffset;
        }

        @Override
        public boolean isFailing() {
            return failing;
        }
    }

    private final Facts facts = new Facts();
    private final ReplyBarrier barrier =
            new ReplyBarrier(facts, facts, facts, () -> facts.logOffset);

    /// {@return the dependence of the reply to a write}
    private long write() {
        long mark = barrier.mark();
        facts.logOffset += 10;
        return barrier.dependence(mark, ALL_WRITES);
    }

    /// {@return the dependence of the reply to a read}
    private long read() {
        return barrier.dependence(barrier.mark(), ALL_WRITES);
    }

    @Test
    void givenNodeWithoutCluster_whenCommandsRun_thenTheyHoldNoLease() {
        facts.clustered = false;

        assertThat(barrier.usesLease()).isFalse();
        assertThat(barrier.holdsLease()).isFalse();
    }

    @Test
    void givenReplica_whenCommandsRun_thenTheyHoldNoLease() {
        facts.primary = false;

        assertThat(barrier.holdsLease()).isFalse();
    }

    @Test
    void givenExpiredLease_whenItIsRenewed_thenTheReplyIsSent() {
        boolean needsLease = barrier.holdsLease();
        facts.leaseValid = false;
        assertThat(barrier.checkLease(needsLease)).isEqualTo(WAIT);

        facts.leaseValid = true;

        assertThat(barrier.checkLease(needsLease)).isEqualTo(SEND);
    }

    @Test
    void givenReplyMadeUnderLease_whenTheNodeBecomesAReplica_thenItIsAborted() {
        boolean needsLease = barrier.holdsLease();

        facts.primary = false;

        assertThat(barrier.checkLease(needsLease)).isEqualTo(ABORT);
    }

    @Test
    void givenPausedWrites_whenTheLeaseHasExpired_thenItIsNoHandover() {
        assertThat(barrier.isHandingOver()).isFalse();
        facts.paused = true;
        assertThat(barrier.isHandingOver()).isTrue();

        facts.leaseValid = false;

        assertThat(barrier.isHandingOver()).isFalse();
    }

    @Test
    void givenAHandover_whenAReadWaitsForAWriteOrThePauseHasEnded_thenItDoesNotSurvive() {
        write();
        facts.paused = true;
        assertThat(barrier.survivesHandover(read())).isFalse();

        facts.durableOffset = facts.logOffset;
        facts.primary = false;
        assertThat(barrier.survivesHandover(read())).isTrue();

        facts.paused = false;
        assertThat(barrier.survivesHandover(read())).isFalse();
    }

    @Test
    void givenExpiredLease_whenTheClusterGoesDown_thenOnlyRepliesThatNeedItAreAborted() {
        facts.leaseValid = false;

        facts.clusterUp = false;

        assertThat(barrier.checkLease(true)).isEqualTo(ABORT);
        assertThat(barrier.checkLease(false)).isEqualTo(SEND);
    }

    @Test
    void givenTwoWrites_whenTheFirstBecomesDurable_thenOnlyItsReplyIsSent() {
        long first = write();
        long second = write();
        assertThat(barrier.checkWrites(first)).isEqualTo(WAIT);

        facts.durableOffset += 10;

        assertThat(barrier.checkWrites(first)).isEqualTo(SEND);
        assertThat(barrier.checkWrites(second)).isEqualTo(WAIT);
    }

    @Test
    void givenWriteThatIsNotDurable_whenOthersRead_thenOnlyLaterReadsWait() {
        long before = read();
        write();
        long after = read();

        assertThat(barrier.checkWrites(before)).isEqualTo(SEND);
        assertThat(barrier.checkWrites(after)).isEqualTo(WAIT);
    }

    @Test
    void givenWaitingReplies_whenTheDiskFails_thenReadsAreSentAndWritesWait() {
        long write = write();
        long read = read();

        facts.failing = true;

        assertThat(barrier.checkWrites(read)).isEqualTo(SEND);
        assertThat(barrier.checkWrites(write)).isEqualTo(WAIT);
    }

    @Test
    void givenWaitingReply_whenTheFileIsTurnedOff_thenItIsSent() {
        long write = write();

        facts.appending = false;

        assertThat(barrier.checkWrites(write)).isEqualTo(SEND);
    }

    @Test
    void givenWriteWithoutFile_whenTheFileIsTurnedOn_thenItsReplyDoesNotWait() {
        facts.appending = false;
        long write = write();

        facts.appending = true;

        assertThat(barrier.checkWrites(write)).isEqualTo(SEND);
    }

    @Test
    void givenLosslessMode_whenAWriteIsUncommitted_thenLaterReadsWaitAndStatusRepliesDoNot() {
        facts.committing = true;
        long before = read();
        long write = write();
        facts.durableOffset += 10;
        assertThat(barrier.checkWrites(before)).isEqualTo(SEND);
        assertThat(barrier.checkWrites(write)).isEqualTo(WAIT);
        assertThat(barrier.checkWrites(read())).isEqualTo(WAIT);
        assertThat(barrier.checkWrites(barrier.dependence(barrier.mark(), NO_WRITE)))
                .isEqualTo(SEND);
    }

    @Test
    void givenLosslessMode_whenTheDiskFails_thenReadsStillWaitForTheCommit() {
        facts.committing = true;
        write();
        facts.failing = true;

        assertThat(barrier.checkWrites(read())).isEqualTo(WAIT);
    }

    @Test
    void givenAStalledCommit_whenReadsAreScreened_thenOnlyEarlierRepliesWaitUntilTheTimeout() {
        facts.committing = true;
        long write = write();
        long woken = barrier.laterDependence(true, true);
        facts.screensReads = true;

        assertThat(barrier.checkWrites(read())).isEqualTo(SEND);
        assertThat(barrier.checkWrites(write)).isEqualTo(WAIT);
        assertThat(barrier.checkWrites(woken)).isEqualTo(WAIT);

        facts.timedOut = true;
        assertThat(barrier.checkWrites(read())).isEqualTo(SEND);
        assertThat(barrier.checkWrites(write)).isEqualTo(ABORT);
        assertThat(barrier.checkWrites(woken)).isEqualTo(ABORT);
    }

    @Test
    void givenAWokenClient_whenTheTermIsLostBeforeItsReplyIsMade_thenItDependsOnTheOldLog() {
        facts.logOffset += 10;
        facts.loseTerm();
        facts.logOffset = 50;

        long woken = barrier.laterDependence(true, true);

        assertThat(barrier.checkWrites(woken)).isEqualTo(WAIT);
        facts.possible = facts.survived;
        assertThat(barrier.checkWrites(woken)).isEqualTo(ABORT);
    }

    @Test
    void givenAWait_whenTheNodeStallsOrLosesItsTerm_thenOnlyAScreenedOneIsAnswered() {
        long async = barrier.screening(true);
        facts.committing = true;
        facts.lossless = true;
        write();
        long earlier = barrier.screening(true);
        long withoutData = barrier.screening(false);
        facts.screensReads = true;
        long screened = barrier.screening(true);

        assertThat(barrier.mayShowUncommitted(async)).isFalse();
        assertThat(barrier.mayShowUncommitted(withoutData)).isFalse();
        assertThat(barrier.mayShowUncommitted(screened)).isFalse();
        assertThat(barrier.mayShowUncommitted(earlier)).isTrue();
        assertThat(barrier.checkWrites(barrier.commitDependence())).isEqualTo(WAIT);

        write();
        assertThat(barrier.mayShowUncommitted(screened)).as("in a later stall").isTrue();

        facts.screensReads = false;
        facts.loseTerm();
        assertThat(barrier.mayShowUncommitted(earlier)).isTrue();
        assertThat(barrier.checkWrites(barrier.commitDependence())).isEqualTo(WAIT);
    }

    @Test
    void givenALosslessNodeWhoseDiskHangs_whenItIsInspectedOrIsAReplica_thenNothingWaits() {
        facts.committing = true;
        write();
        assertThat(barrier.checkWrites(barrier.dependence(barrier.mark(), NO_WRITE)))
                .isEqualTo(SEND);

        facts.committing = false;
        facts.lossless = true;
        facts.primary = false;
        assertThat(barrier.checkWrites(read())).isEqualTo(SEND);
    }

    @Test
    void givenWaitingReplies_whenTheTermIsLost_thenTheyWaitForTheOutcomeAndNotForTheDisk() {
        facts.committing = true;
        long before = read();
        long write = write();
        long after = read();

        long last = write();

        facts.loseTerm();

        assertThat(barrier.checkWrites(before)).isEqualTo(SEND);
        assertThat(barrier.checkWrites(write)).isEqualTo(WAIT);
        assertThat(barrier.obstacle(after)).isEqualTo(ReplyBarrier.Obstacle.COMMIT);
        facts.survived += 10;
        facts.possible = facts.survived;
        assertThat(barrier.checkWrites(write)).isEqualTo(SEND);
        assertThat(barrier.checkWrites(after)).isEqualTo(SEND);
        assertThat(barrier.checkWrites(last)).isEqualTo(ABORT);
    }

    @Test
    void givenAnUndoneWrite_whenTheNodeLeadsAgainAndCommitsItsOffset_thenItIsStillAborted() {
        facts.committing = true;
        long undone = write();
        facts.loseTerm();
        facts.possible = facts.survived;
        facts.logOffset = facts.survived;

        facts.committing = true;
        long other = write();
        facts.committed = facts.logOffset;
        facts.durableOffset = facts.logOffset;

        assertThat(barrier.checkWrites(other)).isEqualTo(SEND);
        assertThat(barrier.checkWrites(undone)).isEqualTo(ABORT);
    }

    @Test
    void givenAWaitingWrite_whenTheModeIsSwitchedOff_thenItStillWaitsForTheDisk() {
        facts.committing = true;
        long write = write();

        facts.loseTerm();
        facts.lossless = false;
        facts.survived = facts.logOffset;

        assertThat(barrier.checkWrites(write)).isEqualTo(WAIT);
        assertThat(barrier.obstacle(write)).isEqualTo(ReplyBarrier.Obstacle.DISK);
    }

    @Test
    void givenTwoUncommittedWrites_whenAReadShowsTheFirst_thenItWaitsOnlyForThat() {
        facts.committing = true;
        write();
        long firstOffset = facts.logOffset;
        long second = write();
        long read = barrier.dependence(barrier.mark(), firstOffset);
        assertThat(barrier.checkWrites(read)).isEqualTo(WAIT);

        facts.committed = firstOffset;
        facts.durableOffset = firstOffset;

        assertThat(barrier.checkWrites(read)).isEqualTo(SEND);
        assertThat(barrier.checkWrites(second)).isEqualTo(WAIT);
    }

    @Test
    void givenReads_whenTheyAreCounted_thenOnlyThoseOfUncommittedWritesCount() {
        facts.committing = true;
        barrier.countRead(ALL_WRITES);
        write();
        barrier.countRead(NO_WRITE);
        barrier.countRead(facts.committed);
        assertThat(facts.readWaits).isZero();

        barrier.countRead(facts.logOffset);
        barrier.countRead(ALL_WRITES);

        assertThat(facts.readWaits).isEqualTo(2);
    }
}
