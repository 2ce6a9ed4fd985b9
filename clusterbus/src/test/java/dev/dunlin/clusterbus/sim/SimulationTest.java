// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.ClusterCommand.FailoverMode;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Whole clusters under faults. `-Dsim.seeds=N` runs more seeds, `-Dseed=N` repeats one, `-Dsim.verbose=true` prints its trace.
class SimulationTest {
    private static final int SEEDS = Repetition.of("sim.seeds", 32, 200);
    private static final long NODE_TIMEOUT_MS = 1000;

    @Test
    void givenMixedFaults_whenTheyEnd_thenNoInvariantBrokeAndAllAgree() {
        Seeds.forEachSeed(SEEDS, Scenarios::mixed);
    }

    @Test
    void givenOperatorsWhoForce_whenFaultsEnd_thenEpochsHeldAndAllAgree() {
        Seeds.forEachSeed(SEEDS / 4, Scenarios::withOperators);
    }

    @Test
    void givenWholeShardsThatDie_whenTheyComeBackInAnyOrder_thenNoOlderDataWins() {
        Seeds.forEachSeed(SEEDS / 4, Scenarios::lostShards);
    }

    @Test
    void givenATargetThatDiesAsItTakesSlots_whenItComesBack_thenItsShardHasOnePrimary() {
        Seeds.forEachSeed(SEEDS / 2, DyingTarget::run);
    }

    @Test
    void givenThreeReplicas_whenTheBestFailsWhileTheOthersWait_thenTheSecondKeepsItsHeadStart() {
        Scenarios.lostShards(1877);
    }

    @Test
    void givenReplicasThatSleptThroughAFailover_whenItsWinnerComesBack_thenTheyDoNotDeposeIt() {
        Scenarios.lostShards(905);
    }

    @Test
    void givenClocksThatAreSet_whenProcessesGoByThem_thenNobodyFailsEarlierOrLater() {
        Seeds.forEachSeed(SEEDS / 4, Scenarios::clocksAreSet);
    }

    @Test
    void givenOneSeed_whenRunTwice_thenBothRunsAreTheSame() {
        for (long seed = 1; seed <= Repetition.of(2, 5); seed++) {
            assertThat(Scenarios.mixed(seed)).as("seed %d", seed).isEqualTo(Scenarios.mixed(seed));
        }
        assertThat(Scenarios.mixed(1)).isNotEqualTo(Scenarios.mixed(2));
    }

    @Test
    void givenPrimary_whenItsProcessDies_thenAReplicaServesInAboutALease() {
        var times = FailoverTimes.measure(1, 40, 3, 2, SimCluster::kill);

        assertThat(times.percentile(50)).as("%s", times).isLessThanOrEqualTo(400);
        assertThat(times.percentile(99)).as("%s", times).isLessThanOrEqualTo(1000);
    }

    @Test
    void givenPrimary_whenItGoesSilent_thenAReplicaServesInLittleMoreThanANodeTimeout() {
        for (var times :
                List.of(
                        FailoverTimes.measure(1, 20, 3, 2, SimCluster::powerOff),
                        FailoverTimes.measure(50, 20, 3, 1, SimCluster::isolate),
                        FailoverTimes.measure(100, 20, 3, 1, SimCluster::freeze))) {
            assertThat(times.percentile(50)).as("%s", times).isLessThanOrEqualTo(1200);
            assertThat(times.percentile(99)).as("%s", times).isLessThanOrEqualTo(1500);
        }
    }

    @Test
    void givenPrimaryFrozenPastItsFailover_whenItWakesUp_thenItServesNothing() {
        for (long seed = 1; seed <= 20; seed++) {
            var cluster = SimCluster.start(seed, 3, 1);
            SimNode old = cluster.requireServing(0);
            cluster.freeze(old);
            cluster.runUntil(() -> cluster.isServedByAnother(0, old), 10, TimeUnit.SECONDS);

            assertThat(old.serves()).isFalse();
            cluster.thaw(old);
            // Check after every action: the old primary must not serve even between two messages.
            cluster.runUntil(
                    () -> {
                        assertThat(old.serves() && old.slots().contains(0)).isFalse();
                        return !old.view().isPrimary();
                    },
                    10,
                    TimeUnit.SECONDS);
            cluster.runUntilAllAgree(30, TimeUnit.SECONDS);
        }
    }

    @Test
    void givenPrimaryFrozenForLessThanAFailover_whenItWakesUp_thenItServesAgainOnceConfirmed() {
        var cluster = SimCluster.start(7, 3, 1);
        SimNode node = cluster.requireServing(0);
        cluster.freeze(node);
        cluster.runFor(700);
        cluster.thaw(node);

        assertThat(node.serves()).isFalse();
        cluster.runUntil(node::serves, 1, TimeUnit.SECONDS);
        assertThat(cluster.requireServing(0).index).isEqualTo(node.index);
    }

    @Test
    void givenPrimary_whenIsolated_thenItStopsWithinItsLease() {
        for (long seed = 1; seed <= 20; seed++) {
            var cluster = SimCluster.start(seed, 3, 1);
            SimNode old = cluster.requireServing(0);
            cluster.isolate(old);
            cluster.runFor(NODE_TIMEOUT_MS / 2);

            assertThat(old.serves()).isFalse();
            assertThat(old.view().isPrimary()).isTrue();
            cluster.runUntil(() -> cluster.isServedByAnother(0, old), 10, TimeUnit.SECONDS);
            cluster.healAll();
            cluster.runUntilAllAgree(30, TimeUnit.SECONDS);
            assertThat(old.view().isPrimary()).isFalse();
        }
    }

    @Test
    void givenNoReplicas_whenAPrimaryIsAwayForLessThanANodeTimeout_thenTheOthersServeAllTheTime() {
        for (long seed = 1; seed <= 10; seed++) {
            var cluster = SimCluster.start(seed, seed % 2 == 0 ? 2 : 3, 0);
            SimNode away = cluster.requireServing(0);
            if (seed % 4 < 2) {
                cluster.kill(away);
            } else {
                cluster.freeze(away);
            }
            for (int ms = 0; ms < 4000; ms += 10) {
                if (ms == NODE_TIMEOUT_MS * 8 / 10) {
                    if (away.running()) {
                        cluster.thaw(away);
                    } else {
                        cluster.restart(away);
                    }
                }
                cluster.runFor(10);
                assertThat(cluster.nodes())
                        .as("seed %d, %d ms", seed, ms)
                        .allMatch(node -> node == away || node.serves());
            }
            assertThat(away.serves()).isTrue();
        }
    }

    @Test
    void givenPrimaryNobodyHears_whenItStillHearsThem_thenItStopsWithinItsLease() {
        var cluster = SimCluster.start(11, 3, 1);
        SimNode old = cluster.requireServing(0);
        for (SimNode other : cluster.nodes()) {
            if (other.index != old.index) {
                cluster.cutOneWay(old, other);
            }
        }
        cluster.runFor(NODE_TIMEOUT_MS / 2);

        assertThat(old.serves()).isFalse();
    }

    @Test
    void givenTwoReplicas_whenThePrimaryDies_thenTheOneWithMoreDataWins() {
        for (long seed = 1; seed <= 20; seed++) {
            var cluster = SimCluster.start(seed, 3, 2);
            SimNode old = cluster.requireServing(0);
            List<SimNode> replicas = cluster.replicasOf(old);
            SimNode behind = replicas.get((int) seed % 2);
            SimNode ahead = replicas.get((int) (seed + 1) % 2);
            cluster.cutOneWay(old, behind);
            cluster.runFor(400);
            cluster.kill(old);
            assertThat(ahead.offset()).isGreaterThan(behind.offset());
            cluster.runUntil(() -> cluster.isServedByAnother(0, old), 10, TimeUnit.SECONDS);

            assertThat(cluster.requireServing(0).index).as("seed %d", seed).isEqualTo(ahead.index);
        }
    }

    @Test
    void givenAllNodesWithNames_whenAllComeBackUnderNewAddresses_thenTheyFindEachOther() {
        for (long seed = 1; seed <= 10; seed++) {
            boolean swapped = seed % 2 == 0;
            boolean inPlaceOfAddresses = seed % 3 == 0;
            var cluster =
                    SimCluster.start(seed, 3, 1, SimCluster.configWithNames(inPlaceOfAddresses));
            List<String> ips = cluster.nodes().stream().map(node -> node.ip).toList();
            cluster.nodes().forEach(cluster::kill);
            cluster.runFor(3000);
            for (SimNode node : cluster.nodes()) {
                // Either new addresses that no node had, or each node gets the address of another.
                cluster.moveTo(
                        node,
                        swapped ? ips.get((node.index + 1) % ips.size()) : "10.9.0." + node.index);
            }
            cluster.nodes().forEach(cluster::restart);

            cluster.runUntil(() -> servesAll(cluster), 10, TimeUnit.SECONDS);
            cluster.runUntilAllAgree(10, TimeUnit.SECONDS);
        }
    }

    @Test
    void givenHalfOfThePrimaries_whenTheyDieAtOnce_thenAllSlotsAreServedSoon() {
        for (long seed = 1; seed <= 5; seed++) {
            var cluster = SimCluster.start(seed, 9, 1);
            for (int i = 0; i < 4; i++) {
                cluster.powerOff(cluster.node(i));
            }
            cluster.runUntil(() -> servesAll(cluster), 6, TimeUnit.SECONDS);
        }
    }

    @Test
    void givenPrimaryWithAllWritesInItsFile_whenItRestartsWithinALease_thenNobodyFailsItOver() {
        var cluster = SimCluster.start(3, 3, 1);
        SimNode node = cluster.requireServing(0);
        cluster.runFor(2_000);
        node.host.saveNow();
        cluster.kill(node);
        // It needs up to two ticks to start and to connect.
        cluster.runFor(node.config.leaseMs() - 3 * node.config.tickIntervalMs());
        cluster.restart(node);
        cluster.runUntilAllAgree(10, TimeUnit.SECONDS);

        assertThat(cluster.requireServing(0).index).isEqualTo(node.index);
    }

    @Test
    void givenHealthyPrimary_whenItsReplicaIsToldToFailOver_thenNothingIsLostAndItIsQuick() {
        for (long seed = 1; seed <= 20; seed++) {
            var cluster = SimCluster.start(seed, 3, 1);
            SimNode old = cluster.requireServing(0);
            SimNode replica = cluster.replicasOf(old).getFirst();
            long startMs = cluster.nowMs();
            assertThat(replica.command(new ClusterCommand.Failover(FailoverMode.COORDINATED)))
                    .isEqualTo(CommandResult.OK);
            cluster.runUntil(() -> cluster.isServedByAnother(0, old), 5, TimeUnit.SECONDS);

            assertThat(cluster.nowMs() - startMs).isLessThanOrEqualTo(500);
            assertThat(replica.offset()).isGreaterThanOrEqualTo(old.offset());
            cluster.runUntilAllAgree(10, TimeUnit.SECONDS);
            assertThat(old.view().me().primary()).isEqualTo(replica.id());
        }
    }

    @Test
    void givenShard_whenItIsHandedOverAgainAndAgain_thenWritesPauseBrieflyWhateverTheNodeTimeout() {
        for (int nodeTimeoutMs : new int[] {1000, 5000, 15_000}) {
            for (int replicas = 1; replicas <= 2; replicas++) {
                EngineConfig config = SimCluster.config().withNodeTimeoutMs(nodeTimeoutMs);
                var cluster = SimCluster.start(nodeTimeoutMs + replicas, 3, replicas, config);
                var pausesMs = new ArrayList<Long>();
                for (int i = 0; i < 10; i++) {
                    cluster.runFor(i * 300L);
                    pausesMs.add(handOver(cluster, i));
                }
                assertThat(pausesMs)
                        .as("node timeout %d ms, %d replicas", nodeTimeoutMs, replicas)
                        .allMatch(pauseMs -> pauseMs <= 50);
            }
        }
    }

    @Test
    void givenAMachineWithTwoPrimaries_whenBothAreHandedOverAtOnce_thenNeitherWaitsLong() {
        for (int seed = 1; seed <= 100; seed++) {
            var cluster = SimCluster.start(seed, 3, 1, SimCluster.config());
            int[] slots = {0, Slot.COUNT - 1};
            List<SimNode> successors = new ArrayList<>();
            for (int slot : slots) {
                SimNode newPrimary = cluster.replicasOf(cluster.requireServing(slot)).getFirst();
                ok(newPrimary, new ClusterCommand.Failover(FailoverMode.COORDINATED));
                successors.add(newPrimary);
            }
            for (int i = 0; i < slots.length; i++) {
                int slot = slots[i];
                SimNode newPrimary = successors.get(i);
                cluster.runUntil(
                        () -> cluster.serving(slot) == newPrimary, 700, TimeUnit.MILLISECONDS);
            }
        }
    }

    /// {@return how long nobody served slot 0 while one of its replicas took over}
    private static long handOver(SimCluster cluster, int turn) {
        SimNode old = cluster.requireServing(0);
        List<SimNode> replicas = cluster.replicasOf(old);
        SimNode newPrimary = replicas.get(turn % replicas.size());
        ok(newPrimary, new ClusterCommand.Failover(FailoverMode.COORDINATED));
        cluster.runUntil(() -> cluster.serving(0) == null, 5, TimeUnit.SECONDS);
        long pausedMs = cluster.nowMs();
        cluster.runUntil(() -> cluster.serving(0) != null, 20, TimeUnit.SECONDS);
        assertThat(cluster.requireServing(0).index).isEqualTo(newPrimary.index);
        return cluster.nowMs() - pausedMs;
    }

    @Test
    void givenUnknownNodes_whenTheyMeet_thenTheyFormACluster() {
        var cluster = SimCluster.unknownNodes(5, 6, SimCluster.config());
        for (int i = 0; i < 3; i++) {
            ok(cluster.node(i), new ClusterCommand.AddSlots(List.of(SimCluster.share(i, 3))));
        }
        for (SimNode node : cluster.nodes()) {
            ok(node, new ClusterCommand.SetConfigEpoch(node.index + 1));
        }
        for (int i = 1; i < 6; i++) {
            ok(
                    cluster.node(i),
                    new ClusterCommand.Meet(
                            cluster.node(0).ip, SimCluster.PORT, SimCluster.BUS_PORT));
        }
        cluster.runUntil(
                () ->
                        cluster.nodes().stream()
                                .allMatch(node ->
                                        node.view().nodes().size() == 6 && noHandshake(node)),
                10,
                TimeUnit.SECONDS);
        for (int i = 3; i < 6; i++) {
            ok(
                    cluster.node(i),
                    new ClusterCommand.Replicate(cluster.node(i - 3).id().value(), true));
        }
        cluster.runUntilAllAgree(20, TimeUnit.SECONDS);
        cluster.kill(cluster.node(0));
        cluster.runUntil(() -> cluster.isServedByAnother(0, cluster.node(0)), 10, TimeUnit.SECONDS);
    }

    @Test
    void givenPrimaryWithoutReplicas_whenAnotherHasASpareOne_thenItMoves() {
        var cluster = SimCluster.start(9, 3, 2);
        SimNode primary = cluster.node(0);
        for (SimNode replica : cluster.replicasOf(primary)) {
            cluster.kill(replica);
        }
        cluster.runUntil(() -> !cluster.replicasOf(primary).isEmpty(), 30, TimeUnit.SECONDS);
        cluster.runFor(2_000);

        assertThat(cluster.replicasOf(primary)).hasSize(1);
    }

    @Test
    void givenAHundredNodes_whenPrimariesDie_thenAllSlotsAreServedAndAllAgree() {
        EngineConfig config = SimCluster.config().withNodeTimeoutMs(5000);
        var cluster = SimCluster.start(1, 50, 1, config);
        for (int i = 0; i < 5; i++) {
            cluster.kill(cluster.node(i * 7));
        }
        cluster.runUntil(() -> servesAll(cluster), 10, TimeUnit.SECONDS);
        for (int i = 0; i < 5; i++) {
            cluster.restart(cluster.node(i * 7));
        }
        cluster.runUntilAllAgree(30, TimeUnit.SECONDS);
    }

    private static boolean noHandshake(SimNode node) {
        return node.view().nodes().values().stream()
                .noneMatch(other -> other.flags().isHandshake());
    }

    private static void ok(SimNode node, ClusterCommand command) {
        assertThat(node.command(command)).isEqualTo(CommandResult.OK);
    }

    private static boolean servesAll(SimCluster cluster) {
        for (int slot = 0; slot < Slot.COUNT; slot += 64) {
            if (cluster.serving(slot) == null) {
                return false;
            }
        }
        return true;
    }
}
