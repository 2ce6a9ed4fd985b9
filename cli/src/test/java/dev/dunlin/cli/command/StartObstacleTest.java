// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.Finding;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartObstacleTest {
    private static Optional<StartObstacle> obstacle(String id, String remedy) {
        var finding =
                Finding.newBuilder()
                        .setId(id)
                        .setRemedy(remedy)
                        .addAllRemedyArguments(List.of(remedy.split(" ", -1)));
        return StartObstacle.of(ClusterStatus.newBuilder().addFindings(finding).build());
    }

    @ParameterizedTest
    @CsvSource({
        "SHARD_LOST, clusterctl recover --accept-data-loss",
        "SHARD_STOPPED, clusterctl recover --from /backups",
        "NODE_UNREACHABLE, clusterctl replace-node 1a2b 127.0.0.1:7004"
    })
    void givenAFindingThatNeedsAnOperator_whenUpGivesUp_thenItAdvisesTheSameCommand(
            String id, String remedy) {
        assertThat(obstacle(id, remedy).orElseThrow().failure().text()).endsWith("next: " + remedy);
    }

    @ParameterizedTest
    @CsvSource({"SHARD_STOPPED, clusterctl status --watch", "NODE_UNREACHABLE, clusterctl recover"})
    void givenAFindingThatAnElectionMayEnd_whenUpSeesIt_thenItGoesOnWaiting(
            String id, String remedy) {
        assertThat(obstacle(id, remedy)).isEmpty();
    }
}
