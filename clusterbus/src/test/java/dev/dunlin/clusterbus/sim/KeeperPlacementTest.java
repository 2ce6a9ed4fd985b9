// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.Location;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Five shards in three places. The primaries 0 and 1 share a place, so keepers that are chosen by address alone fail together.
class KeeperPlacementTest {
    private static final List<String> PLACES =
            List.of("a", "a", "b", "b", "c", "b", "c", "c", "a", "a");

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givenThreeZonesOrMachines_whenOneFails_thenEveryShardGoesOnWithoutALoss(boolean zones) {
        Function<String, Location> location =
                place -> zones ? Location.of(place, "") : Location.of("", place);
        var cluster = LosslessScenarios.start(1, 5, 1, SimCluster.config(), true, 1);
        cluster.nodes().forEach(node -> node.locate(location.apply(placeOf(node))));
        cluster.runFor(3_000);

        for (SimNode primary : cluster.nodes().subList(0, 5)) {
            ShardRecord record = Objects.requireNonNull(primary.view().inSync().record());
            assertThat(
                            cluster.nodes().stream()
                                    .filter(node -> record.hasKeeper(node.id()))
                                    .map(KeeperPlacementTest::placeOf))
                    .containsExactlyInAnyOrder("a", "b", "c");
        }

        cluster.nodes().stream()
                .filter(node -> placeOf(node).equals("a"))
                .forEach(cluster::powerOff);
        cluster.runFor(100);
        for (int slot : DataSet.SLOTS) {
            int before = cluster.lossless.acknowledgedWrites(slot);
            cluster.runUntil(() -> cluster.lossless.acknowledgedWrites(slot) > before, 30, SECONDS);
        }
    }

    @Test
    void givenFiveShards_whenAPrimaryAndOneOfItsKeepersFail_thenItsReplicaTakesOver() {
        var cluster = LosslessScenarios.start(1, 5, 1, SimCluster.config(), true, 1);
        SimNode primary = cluster.node(0);
        List<NodeId> keepers = Objects.requireNonNull(primary.view().inSync().record()).keepers();
        assertThat(keepers).doesNotContain(primary.id(), cluster.node(5).id());

        cluster.powerOff(primary);
        cluster.powerOff(Objects.requireNonNull(cluster.byId(keepers.getFirst())));

        cluster.runUntil(cluster.node(5)::serves, 10, SECONDS);
    }

    private static String placeOf(SimNode node) {
        return PLACES.get(node.index);
    }
}
