// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.replication.sync.LinkState;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rule for a node without a cluster; [HttpPortTest] covers nodes of clusters.
class ReadinessTest {
    @ParameterizedTest
    @CsvSource({
        "false, false, NONE, ",
        "false, false, CONNECTED, ",
        "false, true, NONE, the data set is being loaded",
        "true, false, NONE, the node is shutting down",
        "true, true, NONE, the node is shutting down",
        "false, false, CONNECT, the replica is not in sync with its primary",
        "false, false, TRANSFER, the replica is not in sync with its primary"
    })
    void givenANodeWithoutCluster_whenJudged_thenOnlyWhatItLacksCounts(
            boolean ending, boolean loading, LinkState link, String obstacle) {
        assertThat(
                        Readiness.obstacle(
                                new Readiness.Facts(ending, loading, false, null, link, false)))
                .isEqualTo(obstacle);
    }

    @ParameterizedTest
    @CsvSource({"NONE, ", "CONNECTED, the replica is warming up"})
    void givenAWarmUp_whenJudged_thenOnlyAReplicaIsNotReady(LinkState link, String obstacle) {
        assertThat(Readiness.obstacle(new Readiness.Facts(false, false, false, null, link, true)))
                .isEqualTo(obstacle);
    }
}
