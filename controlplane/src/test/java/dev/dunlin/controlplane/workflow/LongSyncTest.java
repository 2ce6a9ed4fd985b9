// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.controlplane.nodeclient.NodeClient;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LongSyncTest {
    @TempDir Path temp;

    /// The catch-up takes several times the step's deadline, in virtual time.
    @ParameterizedTest
    @CsvSource({"20000, SUCCEEDED, 1", "0, FAILED, 0"})
    void givenALaggingReplica_whenItIsToTakeOver_thenTheStepWaitsWhileItCatchesUp(
            long bytesPerCall, String state, int failovers) throws Exception {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        var replica = cluster.at(7004);
        replica.lagBytes = 900_000_000;
        var lagsAtFailover = new ArrayList<Long>();
        var fake = new FakeNodeClient(cluster);
        var client =
                (NodeClient)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {NodeClient.class},
                                (_, method, arguments) -> {
                                    replica.lagBytes -= bytesPerCall;
                                    if (method.getName().equals("failover")) {
                                        lagsAtFailover.add(replica.lagBytes);
                                    }
                                    return method.invoke(fake, arguments);
                                });

        try (var harness = new Harness(temp, cluster, client)) {
            assertThat(harness.run(harness.changes.failover("127.0.0.1:7004", false)).state())
                    .hasToString(state);
        }

        assertThat(lagsAtFailover).hasSize(failovers).allMatch(lag -> lag <= 256 << 20);
    }
}
