// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.clusterbus.model.ClusterHealth;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class JoinTest {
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
