// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.NodeLine;
import dev.dunlin.chaos.cluster.NodeProbe;
import dev.dunlin.chaos.cluster.Target;
import dev.dunlin.chaos.cluster.Targets;
import dev.dunlin.chaos.kubernetes.LocalClients;
import dev.dunlin.chaos.kubernetes.StepResult.ClientCost;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the clients of the Kubernetes trial against a cluster of local processes, and checks that
/// they follow when a primary hands over. The primary is not killed, because Lettuce with its
/// default settings would then wait a minute for the outstanding reply, whatever the server is.
@SystemTest
class KubernetesClientsSmokeTest {
    @TempDir private static Path folder;

    @Test
    void givenBothClientsWrite_whenAPrimaryHandsOver_thenTheyFollowAndNothingIsLost() {
        try (Target environment = Targets.open("process")) {
            Cluster cluster =
                    Cluster.form(
                            environment,
                            Smoke.dunlin(),
                            new ClusterSettings(3, 1, Smoke.NODE_TIMEOUT_MS, Map.of()));

            List<ClientCost> costs =
                    LocalClients.write(
                            cluster.node("n2").address(), folder, () -> handOver(cluster));

            System.out.println(costs);
            assertThat(costs).extracting(ClientCost::client).containsExactly("lettuce", "redis-py");
            assertThat(costs)
                    .allSatisfy(cost -> {
                        assertThat(cost.writes()).isGreaterThan(500);
                        assertThat(cost.lost()).isEmpty();
                        // The gap cannot be shorter than the pause between two writes.
                        assertThat(cost.longestGapMs()).isGreaterThanOrEqualTo(5L);
                    });
        }
    }

    private static void handOver(Cluster cluster) {
        try (NodeProbe replica = cluster.probe(cluster.node("n4"))) {
            assertThat(replica.invoke("CLUSTER", "FAILOVER").isOk()).isTrue();
            assertThat(
                            Cluster.await(
                                    Duration.ofSeconds(30),
                                    () -> replica.myself().map(NodeLine::leads).orElse(false)))
                    .isTrue();
        }
    }
}
