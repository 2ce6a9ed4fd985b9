// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HistoryStamp;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.wire.Fail;
import dev.dunlin.clusterbus.wire.FailoverAuthAck;
import dev.dunlin.clusterbus.wire.FailoverAuthRequest;
import dev.dunlin.clusterbus.wire.Pong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Node 2 gives slots away, or takes some, while a replica is elected in its place. Only one of two claimants may ever serve them.
class MoveAndElectionTest {
    private static final SlotSet MOVING = EngineHarness.slots(6000, 6999);

    private static void sourceFails(EngineHarness harness) {
        harness.peer(2).silent = true;
        harness.says(3, new Fail(harness.peer(3).header(), EngineHarness.id(2)));
    }

    /// {@return a primary that has voted for replica 5 in epoch 50}
    private static EngineHarness voter() {
        var harness = EngineHarness.primary();
        harness.runFor(500);
        sourceFails(harness);
        harness.peer(5).currentEpoch = 50;
        harness.says(5, new FailoverAuthRequest(harness.peer(5).header()));
        assertThat(harness.sentTo(5, FailoverAuthAck.class)).hasSize(1);
        return harness;
    }

    /// Node 3 claims the slots under epoch 4. Returns whether its lease is confirmed.
    private static boolean targetMayServe(EngineHarness harness) {
        var target = harness.peer(3);
        target.slots = target.slots.union(MOVING);
        target.configEpoch = 4;
        target.currentEpoch = 4;
        harness.says(3, target.pong());
        return isConfirmed(harness, 3);
    }

    /// {@return whether the answer to a ping of this peer confirms its lease}
    private static boolean isConfirmed(EngineHarness harness, int peer) {
        harness.clear();
        harness.pings(peer);
        return harness.answeredTo(peer, Pong.class).getFirst().gossip().entries().stream()
                .noneMatch(entry -> entry.node().equals(EngineHarness.id(peer)));
    }

    @Test
    void givenAVoteForTheCandidate_whenAskedToTakeTheSlots_thenTheTargetRefuses() {
        assertThat(
                        voter().command(
                                        new ClusterCommand.TakeSlots(
                                                MOVING, EngineHarness.id(2).value(), 1003)))
                .isEqualTo(CommandResult.error("The source node is being replaced"));
    }

    @Test
    void givenAVoteForTheCandidate_whenTheTargetHasAnOlderClaim_thenItWaitsUntilTheVoteCannotWin() {
        var harness = voter();
        assertThat(targetMayServe(harness)).isFalse();

        harness.runFor(EngineHarness.config().electionTimeoutMs());

        assertThat(targetMayServe(harness)).isTrue();
    }

    @Test
    void givenAVoteForTheCandidate_whenItWinsOnlyTheOtherSlots_thenTheTargetMayServe() {
        var harness = voter();
        var candidate = harness.peer(5);
        candidate.primary = null;
        candidate.configEpoch = 50;
        candidate.slots = candidate.slots.minus(MOVING);
        harness.pings(5);

        assertThat(targetMayServe(harness)).isTrue();
    }

    @Test
    void givenMovingSlots_whenTheCandidateAsksForVotes_thenItsEpochIsAboveAnyOfTheTarget() {
        var harness = EngineHarness.replica();
        long epochMax = harness.view.currentEpoch() + ClusterCommand.TakeSlots.EPOCHS_AHEAD;
        harness.step(
                new Event.HostReported(
                        new HostStatus(
                                100,
                                EngineHarness.id(2),
                                HostStatus.Link.UP,
                                harness.nowMs,
                                true,
                                HistoryStamp.UNKNOWN),
                        harness.nowMs));

        sourceFails(harness);

        assertThat(harness.sentTo(3, FailoverAuthRequest.class).getFirst().header().currentEpoch())
                .isGreaterThan(epochMax);
    }

    /// Replica 5 has won with the slots that node 2 is known to have. Then node 2 comes back with `taken` too, under an epoch of which nobody has heard.
    private static void replacedTargetReturns(EngineHarness harness, SlotSet taken) {
        var candidate = harness.peer(5);
        candidate.primary = null;
        candidate.configEpoch = 2003;
        harness.pings(5);
        var target = harness.peer(2);
        target.slots = target.slots.union(taken);
        target.configEpoch = 4;
        harness.clear();
        harness.pings(2);
    }

    @Test
    void givenAReplacedTarget_whenItClaimsSlotsOfOurs_thenWeKeepThemUnderANewerEpoch() {
        var harness = EngineHarness.primary();
        harness.runFor(500);

        replacedTargetReturns(harness, EngineHarness.slots(0, 15));

        assertThat(harness.me().slots()).isEqualTo(EngineHarness.slots(0, 5000));
        assertThat(harness.me().configEpoch()).isGreaterThan(4);
        assertThat(harness.all(Effect.DropSlotKeys.class)).isEmpty();
    }

    @Test
    void givenNoLease_whenAReplacedTargetClaimsSlotsOfOurs_thenWeGiveWay() {
        var harness = EngineHarness.primary();
        harness.peers.values().forEach(peer -> peer.silent = true);
        harness.runFor(EngineHarness.NODE_TIMEOUT_MS / 2);

        replacedTargetReturns(harness, EngineHarness.slots(0, 15));

        assertThat(harness.me().slots()).isEqualTo(EngineHarness.slots(16, 5000));
        assertThat(harness.me().configEpoch()).isEqualTo(1);
    }

    @Test
    void
            givenAReplacedTarget_whenItClaimsSlotsOfAnother_thenItMayServeOnlyWhatTheSourceHasGivenUp() {
        var harness = EngineHarness.primary();
        SlotSet taken = EngineHarness.slots(16_000, 16_015);

        replacedTargetReturns(harness, taken);

        assertThat(harness.node(2).slots().isEmpty()).isTrue();
        harness.peer(2).slots = taken;
        assertThat(isConfirmed(harness, 2)).isFalse();

        harness.peer(3).slots = harness.peer(3).slots.minus(taken);
        harness.pings(3);

        assertThat(isConfirmed(harness, 2)).isTrue();
        assertThat(harness.node(2).slots()).isEqualTo(taken);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givenEqualEpochs_whenTheSourceResolvesThatWhileWeTakeItsSlot_thenOurClaimWins(
            boolean atomic) {
        var harness = EngineHarness.primary();
        var source = harness.peer(2);
        source.configEpoch = harness.peer(3).configEpoch;
        harness.pings(2);
        long known = harness.view.currentEpoch();
        if (atomic) {
            harness.command(
                    new ClusterCommand.TakeSlots(MOVING, EngineHarness.id(2).value(), 1003));
        } else {
            harness.command(new ClusterCommand.SetSlotImporting(6000, EngineHarness.id(2).value()));
            harness.command(new ClusterCommand.SetSlotNode(6000, EngineHarness.id(1).value(), 0));
        }

        source.configEpoch = known + 2;
        source.currentEpoch = known + 2;
        harness.pings(2);

        assertThat(harness.me().slots().contains(6000)).isTrue();
        assertThat(harness.me().configEpoch()).isGreaterThan(source.configEpoch);
    }
}
