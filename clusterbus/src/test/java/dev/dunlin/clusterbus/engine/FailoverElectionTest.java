// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.DataPosition;
import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.ShardId;
import dev.dunlin.clusterbus.engine.failover.Candidate;
import dev.dunlin.clusterbus.wire.BusMessage;
import dev.dunlin.clusterbus.wire.Fail;
import dev.dunlin.clusterbus.wire.FailoverAuthAck;
import dev.dunlin.clusterbus.wire.FailoverAuthRequest;
import dev.dunlin.clusterbus.wire.Ping;
import dev.dunlin.clusterbus.wire.Pong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The engine is a replica of 2, with siblings 5 and 6; 3 is the other primary.
class FailoverElectionTest {
    private final EngineHarness harness = EngineHarness.replica();

    private void primaryFails() {
        harness.peer(2).silent = true;
        harness.hearsOfFailure(2);
    }

    /// With two voters, one of which is dead, no election can be won. A third one makes it possible.
    private void thirdVoter() {
        harness.peer(4).primary = null;
        harness.peer(4).configEpoch = 9;
        harness.peer(4).slots = EngineHarness.slots(16_000, 16_383);
        harness.peer(3).slots = EngineHarness.slots(10_001, 15_999);
        harness.says(4, harness.peer(4).pong());
        harness.pings(3);
    }

    private void vote(int voter) {
        harness.peer(voter).currentEpoch = harness.engine.view().currentEpoch();
        harness.says(voter, new FailoverAuthAck(harness.peer(voter).header()));
    }

    private boolean requested() {
        return !harness.sentTo(3, FailoverAuthRequest.class).isEmpty();
    }

    @Test
    void givenBestReplica_whenItsPrimaryFails_thenItAsksAtOnceWithTheEpochOnDisk() {
        primaryFails();

        assertThat(requested()).isTrue();
        var request = harness.sentTo(3, FailoverAuthRequest.class).getFirst();
        assertThat(request.header().currentEpoch()).isEqualTo(4);
        assertThat(request.header().configEpoch()).isEqualTo(2);
        assertThat(request.header().slots()).isEqualTo(EngineHarness.slots(0, 10_000));
        assertThat(request.header().primary()).isEqualTo(EngineHarness.id(2));
        assertThat(harness.all(Effect.Persist.class))
                .anySatisfy(persist -> {
                    assertThat(persist.fsync()).isTrue();
                    assertThat(persist.state().currentEpoch()).isEqualTo(4);
                });
    }

    @Test
    void givenRequest_whenSent_thenTheVerdictGoesAheadOfItOnTheSameLink() {
        primaryFails();

        assertThat(harness.sentTo(3, BusMessage.Headed.class))
                .filteredOn(message ->
                        message instanceof Fail || message instanceof FailoverAuthRequest)
                .first()
                .isInstanceOf(Fail.class);
    }

    @Test
    void givenVerdictThatIsOld_whenVotesAreAskedFor_thenItDoesNotGoOutAgain() {
        harness.peer(5).offset = 500;
        primaryFails();
        harness.runFor(1400);
        harness.clear();

        harness.runFor(800);

        assertThat(requested()).isTrue();
        assertThat(harness.sentTo(3, Fail.class)).isEmpty();
    }

    @Test
    void givenSiblingThatIsAhead_whenThePrimaryFails_thenItGoesFirst() {
        harness.peer(5).offset = 500;
        primaryFails();

        harness.runFor(1400);
        assertThat(requested()).isFalse();
        harness.runFor(800);
        assertThat(requested()).isTrue();
    }

    /// As when a whole shard restarts, and its primary is the last to be back.
    @Test
    void givenAFailedPrimary_whenReplicationBeginsAgain_thenItHasSomeTimeToGoOn() {
        report(HostStatus.Link.NEVER_SYNCED);
        primaryFails();
        harness.runFor(500);

        report(100, HostStatus.Link.UP);
        harness.runFor(2500);

        assertThat(requested()).isFalse();
        harness.runFor(1500);
        assertThat(requested()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "5, 100, 1, true",
        "5, 100, 3, false",
        "6, 200, 3, true",
        "4, 1, 1, false",
        "5, 99, 3, true",
        "5, 101, 1, false"
    })
    void givenASibling_whenCompared_thenDataDecidesAndThenThePriorityAndThenTheId(
            long offset, int priority, int sibling, boolean ahead) {
        var theirs =
                new Candidate(new DataPosition(1, offset), priority, EngineHarness.id(sibling));
        var mine = new Candidate(new DataPosition(1, 5), 100, EngineHarness.id(2));

        assertThat(theirs.isAheadOf(mine)).isEqualTo(ahead);
        assertThat(mine.isAheadOf(theirs)).isEqualTo(!ahead);
    }

    @Test
    void givenSiblingThatDoesNotAnswer_whenThePrimaryFails_thenItIsWaitedForAsInRedis() {
        harness.peer(5).silent = true;
        primaryFails();
        assertThat(requested()).isFalse();

        harness.runFor(450);
        assertThat(requested()).isFalse();
        harness.runFor(600);
        assertThat(requested()).isTrue();
    }

    @Test
    void givenSuspectedPrimary_whenNoVerdictIsInYet_thenSiblingsAreAskedOnceForTheirOffsets() {
        harness.peer(2).silent = true;
        harness.runFor(1000);
        harness.clear();
        harness.runFor(300);

        assertThat(harness.node(2).flags().isSuspected()).isTrue();
        assertThat(harness.sentTo(5, Pong.class)).hasSizeBetween(1, 2);
        assertThat(harness.sentTo(6, Ping.class)).isNotEmpty();
        assertThat(requested()).isFalse();
    }

    @Test
    void givenMajorityOfVotes_whenCounted_thenTheReplicaIsPromotedBeforeAnyoneHears() {
        thirdVoter();
        primaryFails();
        vote(3);
        vote(3);
        assertThat(harness.me().isPrimary()).isFalse();
        harness.clear();

        vote(4);

        assertThat(harness.me().isPrimary()).isTrue();
        assertThat(harness.me().configEpoch()).isEqualTo(10);
        assertThat(harness.me().slots()).isEqualTo(EngineHarness.slots(0, 10_000));
        assertThat(harness.all(Effect.PromoteSelf.class))
                .containsExactly(
                        new Effect.PromoteSelf(
                                HistoryStamp.of(new ShardId(EngineHarness.id(2).value()), 10)));
        assertThat(harness.effects.getFirst()).isInstanceOf(Effect.Persist.class);
        assertThat(harness.sentTo(3, Pong.class)).isNotEmpty();
        assertThat(harness.holdsLease()).isTrue();
    }

    @Test
    void givenVotesOfAnEarlierAttempt_whenCounted_thenTheyAreWorthNothing() {
        primaryFails();
        var stale = new FailoverAuthAck(harness.peer(3).header());
        harness.says(3, stale);
        harness.says(6, new FailoverAuthAck(harness.peer(6).header()));

        assertThat(harness.me().isPrimary()).isFalse();
    }

    @Test
    void givenSlowDisk_whenVotesComeLaterThanARetryWould_thenTheyWin() {
        thirdVoter();
        harness.diskHangs = true;
        primaryFails();
        harness.nowMs += EngineHarness.NODE_TIMEOUT_MS * 9 / 10;
        assertThat(harness.sentTo(3, FailoverAuthRequest.class)).isEmpty();
        harness.diskHangs = false;
        harness.step(new Event.Saved(harness.nowMs));

        vote(3);
        vote(4);

        assertThat(harness.me().isPrimary()).isTrue();
    }

    @Test
    void givenFreezeAfterTheRequest_whenVotesAreOlderThanTheirPromise_thenTheyAreWorthNothing() {
        thirdVoter();
        primaryFails();
        harness.nowMs += Math.max(2 * EngineHarness.NODE_TIMEOUT_MS, 2000) + 1;

        vote(3);
        vote(4);

        assertThat(harness.me().isPrimary()).isFalse();
    }

    @Test
    void givenStaleData_whenThePrimaryFails_thenThereIsNoElection() {
        long longAgoMs = harness.nowMs - 60_000;
        harness.hostReports(
                new HostStatus(100, EngineHarness.id(2), HostStatus.Link.DOWN, longAgoMs));
        primaryFails();
        harness.runFor(1500);

        assertThat(requested()).isFalse();
    }

    /// The link may have been down for ten pings of a second and so many node timeouts, and one more.
    @ParameterizedTest
    @CsvSource({"2, 12500, true", "2, 14000, false", "5, 14000, true", "5, 17000, false"})
    void givenAValidityFactor_whenThePrimaryFails_thenOnlyDataOfThatAgeIsGoodEnough(
            int factor, long ageMs, boolean goodEnough) {
        harness.step(new Event.ConfigChanged(EngineHarness.config(true, factor), harness.nowMs));
        long lostMs = harness.nowMs - ageMs;
        harness.hostReports(new HostStatus(100, EngineHarness.id(2), HostStatus.Link.DOWN, lostMs));
        primaryFails();

        assertThat(requested()).isEqualTo(goodEnough);
    }

    @Test
    void givenReplicaThatNeverSynced_whenThePrimaryFails_thenThereIsNoElection() {
        report(HostStatus.Link.NEVER_SYNCED);
        primaryFails();
        harness.runFor(1500);

        assertThat(requested()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"4999, false", "5000, true"})
    void givenALinkThatWasUpOnlyBetweenTwoSteps_whenThePrimaryFails_thenItAsksIfItHasAll(
            long reached, boolean asks) {
        report(HostStatus.Link.NEVER_SYNCED);
        harness.peer(2).offset = 5000;
        harness.pings(2);
        report(reached, HostStatus.Link.DOWN);
        primaryFails();
        harness.runFor(1500);

        assertThat(requested()).isEqualTo(asks);
    }

    /// The link is up as soon as a partial sync begins, long before the missing writes have arrived.
    @ParameterizedTest
    @CsvSource({"4999, UP, false", "4999, DOWN, false", "5000, UP, true", "5000, DOWN, true"})
    void
            givenARestartedReplica_whenThePrimaryFailsDuringItsPartialSync_thenItAsksOnlyIfItHasCaughtUp(
                    long reached, HostStatus.Link afterwards, boolean asks) {
        report(HostStatus.Link.NEVER_SYNCED);
        harness.peer(2).offset = 5000;
        harness.pings(2);
        report(100, HostStatus.Link.UP);
        harness.peer(2).offset = 6000;
        harness.pings(2);
        report(reached, HostStatus.Link.UP);
        report(reached, afterwards);

        primaryFails();
        harness.runFor(4000);

        assertThat(requested()).isEqualTo(asks);
    }

    private void report(long offset, HostStatus.Link link) {
        harness.hostReports(new HostStatus(offset, EngineHarness.id(2), link, harness.nowMs));
    }

    /// An operator may accept data of any age, but a data set that is only half there is of no use to anybody.
    @Test
    void
            givenDataSetThatIsBeingReplaced_whenThePrimaryFails_thenNoValidityFactorAllowsAnElection() {
        harness.step(new Event.ConfigChanged(EngineHarness.config(true, 0), harness.nowMs));
        report(HostStatus.Link.NO_DATA);
        primaryFails();
        harness.runFor(1500);
        assertThat(requested()).isFalse();

        report(HostStatus.Link.NEVER_SYNCED);
        harness.runFor(4000);
        assertThat(requested()).isTrue();
    }

    private void report(HostStatus.Link link) {
        harness.hostReports(new HostStatus(0, EngineHarness.id(2), link, 0));
    }

    @Test
    void givenReportAboutAFormerPrimary_whenReceived_thenItsOffsetIsNotMine() {
        harness.hostReports(
                new HostStatus(9999, EngineHarness.id(3), HostStatus.Link.UP, harness.nowMs));
        harness.clear();
        harness.pings(5);

        assertThat(harness.answeredTo(5, Pong.class).getFirst().header().offset()).isEqualTo(100);
    }
}
