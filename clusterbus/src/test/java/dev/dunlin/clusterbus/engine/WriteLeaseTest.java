// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.machine.ClusterEngine;
import dev.dunlin.clusterbus.model.WriteLeaseView;
import dev.dunlin.clusterbus.wire.FailoverAuthRequest;
import dev.dunlin.clusterbus.wire.MessageFlags;
import dev.dunlin.clusterbus.wire.Ping;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class WriteLeaseTest {
    private static final long LEASE_MS = 333;

    private final EngineHarness harness = EngineHarness.primary();

    private void silence(int... peers) {
        for (int peer : peers) {
            harness.peer(peer).silent = true;
        }
    }

    private void wake(int... peers) {
        for (int peer : peers) {
            harness.wake(peer);
        }
    }

    @Test
    void givenMajorityThatAnswers_whenTimePasses_thenTheLeaseIsHeld() {
        silence(3);
        for (int i = 0; i < 40; i++) {
            harness.runFor(100);
            assertThat(harness.holdsLease()).isTrue();
        }
    }

    @Test
    void givenNobodyAnswers_whenALeasePasses_thenItHasLapsedThoughOthersTalk() {
        silence(2, 3);
        harness.runFor(LEASE_MS - 150);
        assertThat(harness.holdsLease()).isTrue();
        for (int i = 0; i < 6; i++) {
            harness.runFor(50);
            harness.pings(2);
            harness.pings(3);
        }

        assertThat(harness.holdsLease()).isFalse();
        assertThat(harness.engine.view().health().ok()).isTrue();
    }

    @Test
    void givenNoReplica_whenOthersAreAwayForLessThanANodeTimeout_thenTheLeaseIsHeld() {
        harness.peer(4).primary = EngineHarness.id(3);
        harness.pings(4);
        harness.runFor(100);
        silence(2, 3);

        harness.runFor(EngineHarness.NODE_TIMEOUT_MS);
        assertThat(harness.holdsLease()).isTrue();
        harness.runFor(EngineHarness.NODE_TIMEOUT_MS);
        assertThat(harness.holdsLease()).isFalse();
        assertThat(harness.engine.view().health().ok()).isFalse();
    }

    /// The replica may have left because it was elected in our place.
    @Test
    void givenLapse_whenTheOnlyReplicaHasLeft_thenTheLeaseDoesNotComeBackByItself() {
        silence(2, 3);
        harness.runFor(LEASE_MS + 200);
        assertThat(harness.holdsLease()).isFalse();

        harness.peer(4).primary = EngineHarness.id(3);
        harness.pings(4);
        harness.runFor(25);

        assertThat(harness.holdsLease()).isFalse();
    }

    @Test
    void givenNoReplicaAndOthersAway_whenAReplicaJoins_thenTheLeaseIsNoLongerThanOthersPromise() {
        harness.peer(4).primary = EngineHarness.id(3);
        harness.pings(4);
        harness.runFor(100);
        silence(2, 3);
        harness.runFor(LEASE_MS + 200);
        assertThat(harness.holdsLease()).isTrue();

        harness.peer(4).primary = EngineHarness.id(1);
        harness.pings(4);

        assertThat(harness.holdsLease()).isFalse();
    }

    @Test
    void givenAnswersThatComeLate_whenCounted_thenTheLeaseRunsFromTheSendTimeOfTheirPings() {
        silence(2, 3);
        long silentMs = harness.nowMs;
        harness.runFor(300);

        for (int peer : new int[] {2, 3}) {
            EngineHarness.Peer late = harness.peer(peer);
            LinkId link = Objects.requireNonNull(late.outbound);
            harness.receive(link, late.pong());
        }

        WriteLeaseView lease = harness.engine.view().lease();
        assertThat(lease.confirmedSinceMs()).isBetween(silentMs, silentMs + 150);
        assertThat(lease.validUntilMs()).isEqualTo(lease.confirmedSinceMs() + LEASE_MS);
    }

    @Test
    void givenFreeze_whenTheNodeWakesUp_thenItServesOnlyAfterFreshRoundTrips() {
        silence(2, 3);
        harness.nowMs += LEASE_MS + 100;
        long wokeMs = harness.nowMs;
        harness.step(new Event.Tick(harness.nowMs));
        assertThat(harness.holdsLease()).isFalse();
        assertThat(harness.view.lease().validAt(harness.nowMs)).isFalse();

        wake(2);
        harness.runFor(2000);

        assertThat(harness.holdsLease()).isTrue();
        assertThat(harness.engine.view().lease().confirmedSinceMs()).isGreaterThanOrEqualTo(wokeMs);
    }

    @Test
    void givenLapse_whenAnswersShowALaterEpoch_thenTheReplicasAreAskedFirst() {
        silence(2, 3, 4);
        harness.runFor(LEASE_MS + 200);
        assertThat(harness.holdsLease()).isFalse();
        harness.peer(2).currentEpoch = 9;
        harness.peer(3).currentEpoch = 9;
        wake(2, 3);

        harness.runFor(300);
        assertThat(harness.holdsLease()).isFalse();
        wake(4);
        harness.runFor(300);
        assertThat(harness.holdsLease()).isTrue();
    }

    /// The others come back with an epoch that may have been for our slots.
    private void assertANodeTimeoutOfContactIsNeeded() {
        harness.peer(2).currentEpoch = 9;
        harness.peer(3).currentEpoch = 9;
        wake(2, 3);

        harness.runFor(500);
        assertThat(harness.holdsLease()).isFalse();
        harness.runFor(EngineHarness.NODE_TIMEOUT_MS + 300);
        assertThat(harness.holdsLease()).isTrue();
    }

    @Test
    void givenLapse_whenReplicasStaySilent_thenANodeTimeoutOfContactIsEnough() {
        silence(2, 3, 4);
        harness.runFor(LEASE_MS + 200);

        assertANodeTimeoutOfContactIsNeeded();
    }

    @Test
    void givenLapse_whenAReplicaHasLeftAndTheEpochIsLater_thenItTakesANodeTimeoutOfContact() {
        silence(2, 3);
        harness.runFor(LEASE_MS + 200);
        harness.peer(4).primary = EngineHarness.id(3);
        harness.pings(4);

        assertANodeTimeoutOfContactIsNeeded();
    }

    @Test
    void givenVoterThatHoldsUsFailed_whenItAnswers_thenThatConfirmsNothing() {
        silence(3);
        var two = harness.peer(2);
        two.gossip = List.of(two.about(EngineHarness.id(1), NodeFlags.PRIMARY | NodeFlags.FAIL));

        harness.runFor(LEASE_MS + 200);

        assertThat(harness.holdsLease()).isFalse();
    }

    @Test
    void givenManualFailover_whenThePrimaryVotesForItsReplica_thenItsLeaseEnds() {
        var four = harness.peer(4);
        four.currentEpoch = 4;
        four.messageFlags |= MessageFlags.FORCE_ACK;
        assertThat(harness.holdsLease()).isTrue();
        silence(2, 3);

        harness.says(4, new FailoverAuthRequest(four.header()));

        assertThat(harness.holdsLease()).isFalse();
    }

    @Test
    void givenOnlyPrimaryWithSlots_whenTimePasses_thenItsLeaseHasNoLimit() {
        var config = EngineHarness.config();
        var random = new SplittableRandom(1);
        var engine =
                new ClusterEngine(
                        config,
                        ClusterEngine.freshState(config, random),
                        random,
                        EngineHarness.START_MS);
        EngineHarness.stepAndSave(engine, new Event.Tick(EngineHarness.START_MS));
        EngineHarness.stepAndSave(
                engine,
                new Event.CommandIssued(
                        1,
                        new ClusterCommand.AddSlots(List.of(new SlotRange(0, 16_383))),
                        EngineHarness.START_MS));

        assertThat(engine.view().lease()).isEqualTo(WriteLeaseView.UNLIMITED);
    }

    @Test
    void givenTwoPrimaries_whenOneIsSilent_thenTheOtherStopsAsInRedis() {
        var pair = EngineHarness.primary();
        pair.peer(2).slots = EngineHarness.slots(5001, 16_383);
        pair.peer(2).configEpoch = 8;
        pair.peer(3).slots = SlotSet.EMPTY;
        pair.pings(2);
        pair.pings(3);
        pair.runFor(300);
        assertThat(pair.engine.view().health().size()).isEqualTo(2);
        assertThat(pair.holdsLease()).isTrue();

        pair.peer(2).silent = true;
        pair.runFor(LEASE_MS + 100);

        assertThat(pair.holdsLease()).isFalse();
    }

    /// The voters have not heard of our claims when they answer the earlier one.
    @Test
    void givenPingOfTheSameMillisecond_whenAReplicaIsPromoted_thenOnlyTheLaterPingCounts() {
        var replica = EngineHarness.replica();
        EngineHarness.Peer voter = replica.peer(3);
        LinkId link = Objects.requireNonNull(voter.outbound);
        voter.silent = true;
        replica.clear();
        while (replica.sentTo(3, Ping.class).isEmpty()) {
            replica.runFor(25);
        }
        replica.command(new ClusterCommand.Failover(ClusterCommand.FailoverMode.TAKEOVER));
        assertThat(replica.sentTo(3, Ping.class)).hasSize(2);

        replica.receive(link, voter.pong());
        assertThat(replica.holdsLease()).isFalse();
        replica.receive(link, voter.pong());
        assertThat(replica.holdsLease()).isTrue();
    }

    @Test
    void givenReplica_whenAsked_thenItHasNoLease() {
        assertThat(EngineHarness.replica().engine.view().lease()).isEqualTo(WriteLeaseView.NONE);
    }
}
