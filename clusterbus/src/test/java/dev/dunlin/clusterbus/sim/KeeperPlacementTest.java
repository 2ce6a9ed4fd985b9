// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.testkit.Repetition;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A shard must not stop for lack of keepers in a failure that the voters and its own nodes survive.
class KeeperPlacementTest {
    private static SimCluster start(int shards, int replicas, VoterSet voters) {
        return LosslessScenarios.start(1, shards, replicas, SimCluster.config(10, voters), true, 1);
    }

    @Test
    void givenThreeShardsOfTwo_whenAnyTwoNodesFail_thenEveryShardWithANodeLeftCommits() {
        failEveryPair(3, 1, VoterSet.ALL);
    }

    @ParameterizedTest
    @CsvSource({"2, 2, ALL", "3, 2, ALL", "4, 1, ALL", "5, 1, ALL", "5, 1, PRIMARIES"})
    @Tag(Repetition.TAG)
    void givenALargerCluster_whenAnyTwoNodesFail_thenEveryShardWithANodeLeftCommits(
            int shards, int replicas, VoterSet voters) {
        failEveryPair(shards, replicas, voters);
    }

    static void failEveryPair(int shards, int replicas, VoterSet voters) {
        var cluster = start(shards, replicas, voters);
        for (SimNode one : cluster.nodes()) {
            for (SimNode other : cluster.nodes()) {
                if (one.index < other.index && !Objects.equals(one.shard(), other.shard())) {
                    failAndReturn(cluster, node -> node == one || node == other);
                }
            }
        }
        if (replicas > 1) {
            failAndReturn(cluster, node -> node.index % shards == 0 && node.index <= shards);
        }
    }

    /// Node `i` is in the place `places[i]` and in the shard `i % shards`.
    @ParameterizedTest
    @CsvSource({
        // Keepers that are chosen by address alone would fail together.
        "5, 1, PRIMARIES, aabbcbccaa, true, a",
        "5, 1, PRIMARIES, aabbcbccaa, false, a",
        "3, 1, ALL, abcbca, true, abc",
        // No node outside the first shard is in zone c.
        "3, 1, ALL, aaacbb, true, bc"
    })
    void givenThreeZonesOrMachines_whenOneFails_thenEveryShardCommits(
            int shards,
            int replicas,
            VoterSet voters,
            String places,
            boolean zones,
            String failing) {
        var cluster = start(shards, replicas, voters);
        for (SimNode node : cluster.nodes()) {
            String place = String.valueOf(places.charAt(node.index));
            node.locate(zones ? Location.of(place, "") : Location.of("", place));
        }
        cluster.runFor(2_000);

        for (SimNode node : cluster.nodes()) {
            assertThat(keepersOf(cluster, node))
                    .hasSize(ShardRecord.KEEPERS)
                    .noneMatch(keeper -> Objects.equals(keeper.shard(), node.shard()));
        }
        failing.chars()
                .forEach(place ->
                        failAndReturn(cluster, node -> places.charAt(node.index) == place));
    }

    @Test
    void givenThatOnlyPrimariesVote_whenAllReplicasFail_thenEveryShardCommits() {
        failAndReturn(start(3, 1, VoterSet.PRIMARIES), node -> !node.view().isPrimary());
    }

    private static void failAndReturn(SimCluster cluster, Predicate<SimNode> fails) {
        List<SimNode> failed = cluster.nodes().stream().filter(fails).toList();
        failed.forEach(cluster::powerOff);
        cluster.runFor(100);
        for (int slot : DataSet.SLOTS) {
            int before = cluster.lossless.acknowledgedWrites(slot);
            cluster.runUntil(() -> cluster.lossless.acknowledgedWrites(slot) > before, 30, SECONDS);
        }
        failed.forEach(cluster::restart);
        cluster.runUntilAllAgree(30, SECONDS);
        LosslessScenarios.switchOn(cluster, 1);
        cluster.runFor(500);
    }

    private static List<SimNode> keepersOf(SimCluster cluster, SimNode node) {
        ShardRecord record = Objects.requireNonNull(node.view().inSync().record());
        return cluster.nodes().stream().filter(other -> record.hasKeeper(other.id())).toList();
    }
}
