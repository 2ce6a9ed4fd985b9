// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Stutters and pauses of disks in a lossless cluster. Node 0 is the primary of slot 0.
class SlowNodeTest {
    private static final int SEEDS = Repetition.of(2, 20);

    private static SimCluster start(long seed, int shards, int replicas, boolean syncsAlways) {
        var cluster =
                LosslessScenarios.start(
                        seed,
                        shards,
                        replicas,
                        SimCluster.config(10, VoterSet.ALL),
                        syncsAlways,
                        1);
        write(cluster);
        return cluster;
    }

    private static void write(SimCluster cluster) {
        int before = cluster.lossless.acknowledgedWrites(0);
        cluster.runUntil(() -> cluster.lossless.acknowledgedWrites(0) > before + 1, 30, SECONDS);
    }

    private static ShardRecord record(SimNode node) {
        return Objects.requireNonNull(node.view().inSync().record());
    }

    @ParameterizedTest
    @CsvSource({"1, 2, true", "3, 1, true", "3, 1, false"})
    void givenAPrimary_whenItsDiskHangs_thenItRedirectsToItsSuccessor(
            int shards, int replicas, boolean syncsAlways) {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster = start(seed, shards, replicas, syncsAlways);
                    SimNode old = cluster.node(0);

                    old.pauseDisk(true);

                    cluster.runUntil(() -> !old.view().isPrimary(), 3, SECONDS);
                    write(cluster);
                    cluster.runFor(3_000);
                    SimNode successor = Objects.requireNonNull(cluster.serving(0));
                    assertThat(old.view().owners().owner(0)).isEqualTo(successor.id());
                    assertThat(old.view().health().ok()).isTrue();
                    assertThat(old.view().inSync().leadership()).isNull();
                    // Otherwise the successor would refuse the clients that it relays.
                    assertThat(successor.view().node(old.id())).matches(node -> !node.isDown());
                    old.pauseDisk(false);
                    LosslessScenarios.switchOn(cluster, 1);
                });
    }

    @ParameterizedTest
    @CsvSource({"1, 2, true", "3, 1, true", "3, 1, false"})
    void givenSharedStorage_whenItPauses_thenThePrimaryServesAllTheTimeAndKeepsItsMembers(
            int shards, int replicas, boolean syncsAlways) {
        Seeds.forEachSeed(
                SEEDS,
                seed -> {
                    var cluster = start(seed, shards, replicas, syncsAlways);
                    SimNode primary = cluster.node(0);
                    ShardRecord before = record(primary);

                    cluster.nodes().forEach(node -> node.pauseDisk(true));
                    assertServes(cluster, primary, 4_000);
                    for (SimNode node : cluster.nodes().reversed()) {
                        node.pauseDisk(false);
                        assertServes(cluster, primary, 10);
                    }
                    assertServes(cluster, primary, 1_000);

                    write(cluster);
                    assertThat(record(primary)).isEqualTo(before);
                });
    }

    private static void assertServes(SimCluster cluster, SimNode primary, long ms) {
        for (long passed = 0; passed < ms; passed += 10) {
            cluster.runFor(10);
            assertThat(cluster.serving(0)).isSameAs(primary);
        }
    }

    @Test
    void givenAKeeper_whenItsDiskHangsForLong_thenAnotherNodeTakesItsPlace() {
        var cluster = start(1, 3, 1, true);
        SimNode primary = cluster.node(0);
        SimNode keeper = cluster.node(4);
        if (!record(primary).hasKeeper(keeper.id())) {
            keeper = cluster.node(5);
        }
        NodeId id = keeper.id();

        keeper.pauseDisk(true);

        cluster.runUntil(() -> !record(primary).hasKeeper(id), 5, SECONDS);
        assertThat(record(primary).keepers()).hasSize(ShardRecord.KEEPERS);
    }

    @Test
    void givenAReplica_whenItStutters_thenItIsKeptOutUntilThatEnds() {
        var cluster = start(1, 1, 2, true);
        SimNode primary = cluster.node(0);
        SimNode sick = cluster.node(1);
        cluster.node(0).host.busySlot = 0;

        for (int round = 0; round < 40; round++) {
            cluster.freeze(sick);
            cluster.runFor(primary.config.lagMs() * 3 / 4);
            cluster.thaw(sick);
            cluster.runFor(2 * primary.config.tickIntervalMs());
            if (round >= 20) {
                assertThat(record(primary).hasMember(sick.id())).isFalse();
            }
        }

        cluster.runUntil(() -> record(primary).hasMember(sick.id()), 5, SECONDS);
    }
}
