// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.model.ClusterHealth;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JoinTest {
    @ParameterizedTest
    @CsvSource({"1000, OK", "3000, REJOINING"})
    void givenABlankNode_whenItGetsSlots_thenItWaitsAgainOnlyIfItsStartDelayWasOver(
            long ageMs, ClusterHealth.Reason expected) {
        SimCluster cluster =
                SimCluster.unknownNodes(1, 1, SimCluster.config().withNodeTimeoutMs(15_000));
        cluster.runFor(ageMs);

        cluster.node(0).command(new ClusterCommand.AddSlots(SlotSet.ALL.ranges()));
        cluster.runFor(1500);

        assertThat(cluster.node(0).view().health().reason()).isEqualTo(expected);
    }

    @Test
    void givenABlankNode_whenItKnowsAllOwners_thenItServesWithoutTheDelayOfARejoin() {
        SimCluster cluster = SimCluster.start(1, 3, 0);
        SimNode blank = cluster.addUnknownNode();
        cluster.runFor(10_000);

        cluster.meet(blank, cluster.node(0));
        cluster.runUntil(() -> blank.view().health().slotsOk() == Slot.COUNT, 30, TimeUnit.SECONDS);

        assertThat(blank.view().health().reason()).isEqualTo(ClusterHealth.Reason.OK);
    }
}
