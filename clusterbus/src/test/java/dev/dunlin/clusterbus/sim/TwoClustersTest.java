// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.testkit.Repetition;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Two clusters on one network, and an operator who confuses their addresses.
class TwoClustersTest {
    private static final int SEEDS = Repetition.of(12, 200);

    /// {@return a primary for each range, then a replica of the first, then a node without slots}
    private static List<SimNode> form(SimCluster network, List<SlotRange> ranges) {
        List<SimNode> nodes =
                Stream.generate(network::addUnknownNode).limit(ranges.size() + 2).toList();
        for (int i = 0; i < ranges.size(); i++) {
            ok(nodes.get(i), new ClusterCommand.AddSlots(List.of(ranges.get(i))));
        }
        nodes.stream().skip(1).forEach(node -> network.meet(node, nodes.getFirst()));
        network.runUntil(() -> areOneCluster(nodes), 30, SECONDS);
        ok(
                nodes.get(ranges.size()),
                new ClusterCommand.Replicate(nodes.getFirst().id().value(), true));
        network.runFor(5000);
        return nodes;
    }

    private static List<SimNode> form(SimCluster network, int shards) {
        return form(
                network,
                IntStream.range(0, shards).mapToObj(i -> SimCluster.share(i, shards)).toList());
    }

    private static void ok(SimNode node, ClusterCommand command) {
        assertThat(node.command(command)).isEqualTo(CommandResult.OK);
    }

    private static boolean areOneCluster(List<SimNode> nodes) {
        var identity = nodes.getFirst().view().identity();
        return identity != null
                && nodes.stream()
                        .allMatch(node ->
                                node.view().nodes().size() == nodes.size()
                                        && identity.equals(node.view().identity()));
    }

    private static List<String> states(List<SimNode> nodes) {
        return nodes.stream()
                .map(node ->
                        node.view().identity()
                                + " slots="
                                + node.slots()
                                + " primary="
                                + node.view().me().primary()
                                + " serves="
                                + node.serves())
                .toList();
    }

    @Test
    void givenTwoClusters_whenAnyNodesMeet_thenBothStayAsTheyWere() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            var random = new SplittableRandom(seed);
            SimCluster network = SimCluster.forSeveralClusters(seed);
            List<SimNode> shop = form(network, random.nextInt(1, 4));
            List<SimNode> staging = form(network, random.nextInt(1, 4));
            List<String> before = states(network.nodes());
            SimNode one = shop.get(random.nextInt(shop.size()));
            SimNode other = staging.get(random.nextInt(staging.size()));

            if (seed % 3 != 0) {
                network.meet(one, other);
            }
            if (seed % 3 != 1) {
                network.meet(other, one);
            }
            network.runFor(10_000);

            assertThat(states(network.nodes())).as("seed %d", seed).isEqualTo(before);
            assertThat(List.of(shop, staging))
                    .as("seed %d", seed)
                    .allMatch(TwoClustersTest::areOneCluster);
        }
    }

    @Test
    void givenAResetNodeThatNobodyHasForgotten_whenItJoinsAnotherCluster_thenBothKeepTheirSlots() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            SimCluster network = SimCluster.forSeveralClusters(seed);
            List<SimNode> shop = form(network, 3);
            List<SimNode> staging = form(network, 3);
            SimNode moved = shop.get(3 + seed % 2);
            List<SimNode> others = network.nodes().stream().filter(node -> node != moved).toList();
            List<String> before = states(others);

            ok(moved, new ClusterCommand.Reset(false, true));
            network.runFor(seed * 37L);
            network.meet(moved, staging.getFirst());
            network.runFor(2000);
            ok(moved, new ClusterCommand.Replicate(staging.getFirst().id().value(), true));
            network.runFor(10_000);

            assertThat(states(others)).as("seed %d", seed).isEqualTo(before);
            assertThat(moved.view().identity()).isEqualTo(staging.getFirst().view().identity());
        }
    }

    @Test
    void givenAnEmptyNode_whenItMeetsTwoClustersAtOnce_thenItJoinsOneOfThem() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            var random = new SplittableRandom(seed);
            SimCluster network = SimCluster.forSeveralClusters(seed);
            List<List<SimNode>> both =
                    List.of(form(network, 1), form(network, random.nextInt(1, 4)));
            List<SimNode> others = List.copyOf(network.nodes());
            List<String> before = states(others);
            SimNode empty = network.addUnknownNode();

            for (List<SimNode> cluster : both) {
                SimNode member = cluster.get(random.nextInt(cluster.size()));
                if (random.nextBoolean()) {
                    network.meet(empty, member);
                } else {
                    network.meet(member, empty);
                }
                network.runFor(random.nextInt(4));
            }
            network.runFor(10_000);

            assertThat(states(others)).as("seed %d", seed).isEqualTo(before);
            assertThat(both)
                    .as("seed %d", seed)
                    .filteredOn(TwoClustersTest::areOneCluster)
                    .hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 2", "1, 1", "2, 0", "2, 2"})
    void givenTwoIdsAndDifferentSlots_whenTheyMeet_thenTheyFormOneCluster(int one, int other) {
        SimCluster network = SimCluster.forSeveralClusters(1);
        List<SimNode> lower = form(network, List.of(SimCluster.share(0, 2)));
        List<SimNode> upper = form(network, List.of(SimCluster.share(1, 2)));

        network.meet(lower.get(one), upper.get(other));
        network.runFor(15_000);

        assertThat(areOneCluster(network.nodes())).isTrue();
    }
}
