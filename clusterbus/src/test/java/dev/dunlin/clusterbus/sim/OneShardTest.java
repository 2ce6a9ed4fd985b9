// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Clusters with `cluster-voters all`. `-Dsim.seeds=N` runs more seeds, `-Dseed=N` repeats one.
class OneShardTest {
    private static final int SEEDS = Repetition.of("sim.seeds", 32, 200);
    private static final EngineConfig ALL_VOTE = SimCluster.config(10, VoterSet.ALL);

    @Test
    void givenMixedFaults_whenTheyEnd_thenNoInvariantBrokeAndAllAgree() {
        Seeds.forEachSeed(SEEDS, Scenarios::allVote);
    }

    @Test
    void givenANewVoterThatHoldsThePrimaryFailed_whenTheirHandshakeEnds_thenNoLeaseCountsIt() {
        Scenarios.allVote(1385);
    }

    @Test
    void givenLosslessMode_whenFaultsEnd_thenNoAcknowledgedWriteIsLostAndTheShardHeals() {
        Seeds.forEachSeed(SEEDS, LosslessScenarios::oneShard);
    }

    @Test
    void givenThreeNodes_whenThePrimaryDies_thenAReplicaServesWithin700Ms() {
        for (long seed = 1; seed <= 40; seed++) {
            var cluster = SimCluster.start(seed, 1, 2, ALL_VOTE);
            cluster.runFor(2_000 + seed);
            cluster.kill(cluster.node(0));
            cluster.runUntil(() -> cluster.serving(0) != null, 700, TimeUnit.MILLISECONDS);
        }
    }

    @Test
    void givenAReplicaThatLags_whenThePrimaryDies_thenTheOtherOneWins() {
        for (int seed = 1; seed <= 20; seed++) {
            var cluster = SimCluster.start(seed, 1, 2, ALL_VOTE);
            SimNode ahead = cluster.node(1 + seed % 2);
            cluster.cutOneWay(cluster.node(0), cluster.node(2 - seed % 2));
            cluster.runFor(400);
            cluster.kill(cluster.node(0));
            cluster.runUntil(() -> cluster.serving(0) != null, 10, TimeUnit.SECONDS);
            assertThat(cluster.serving(0)).as("seed %d", seed).isSameAs(ahead);
        }
    }

    @Test
    void givenThreeNodes_whenThePrimaryIsCutOff_thenItStopsBeforeAReplicaServes() {
        var cluster = SimCluster.start(1, 1, 2, ALL_VOTE);
        cluster.isolate(cluster.node(0));
        cluster.runFor(ALL_VOTE.leaseMs());
        assertThat(cluster.serving(0)).isNull();
        cluster.runUntil(() -> cluster.serving(0) != null, 3, TimeUnit.SECONDS);
        assertThat(cluster.node(0).serves()).isFalse();
    }

    @Test
    void givenThreeNodes_whenOneReplicaDies_thenThePrimaryServesAllTheTime() {
        var cluster = SimCluster.start(1, 1, 2, ALL_VOTE);
        cluster.runFor(1_000);
        cluster.kill(cluster.nodes().getLast());
        for (int ms = 0; ms < 5_000; ms += 10) {
            cluster.runFor(10);
            assertThat(cluster.node(0).serves()).as("after %d ms", ms).isTrue();
        }
    }

    @Test
    void givenThreeNodes_whenTwoDie_thenTheLastDoesNotServe() {
        for (int survivor = 0; survivor < 3; survivor++) {
            var cluster = SimCluster.start(survivor, 1, 2, ALL_VOTE);
            cluster.kill(cluster.node((survivor + 1) % 3));
            cluster.kill(cluster.node((survivor + 2) % 3));
            cluster.runFor(10_000);
            assertThat(cluster.serving(0)).isNull();
        }
    }

    /// Such a primary needs no lease from its replicas, so they must not replace it.
    @Test
    void givenAPrimaryThatCountsOnlyPrimaries_whenItIsCutOff_thenItsReplicasDoNotTakeOver() {
        var cluster = SimCluster.start(1, 1, 2, ALL_VOTE);
        SimNode primary = cluster.node(0);
        primary.configure(
                SimCluster.config().at(primary.config.announced(), primary.config.location()));
        cluster.runFor(1_000);
        cluster.isolate(primary);
        cluster.kill(cluster.node(1));
        cluster.restart(cluster.node(1));
        cluster.runFor(20_000);
        assertThat(cluster.nodes())
                .filteredOn(node -> node.view().isPrimary())
                .containsExactly(primary);
    }

    @Test
    void givenAPrimaryThatLostItsAddress_whenANewNodeJoinsFirst_thenAReplicaIsElected() {
        var cluster = SimCluster.start(1, 1, 2, ALL_VOTE);
        cluster.runFor(2_000);
        SimNode primary = cluster.node(0);
        cluster.isolate(cluster.node(1));
        cluster.kill(primary);
        cluster.addBlankAt(primary);
        cluster.runFor(1_000);
        SimNode added = cluster.addUnknownNode();
        cluster.meet(added, cluster.node(2));
        cluster.runFor(2_000);
        assertThat(added.view().node(primary.id())).isNotNull();
        cluster.healAll();
        cluster.runUntil(() -> cluster.serving(0) != null, 10, TimeUnit.SECONDS);
    }
}
