// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownNodesTest {
    @Test
    void givenNodesThatDoNotAnswer_whenTheClusterIsReadAgain_thenTheyAreAskedLast(
            @TempDir Path temp) throws Exception {
        FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        try (var harness = new Harness(temp, cluster)) {
            cluster.at(7001).up = false;
            cluster.at(7002).up = false;

            var _ = harness.known.snapshot();

            assertThat(harness.known.addresses())
                    .extracting(HostPort::port)
                    .containsExactly(7003, 7004, 7005, 7006, 7001, 7002);

            cluster.at(7001).up = true;
            var _ = harness.known.snapshot();

            assertThat(harness.known.addresses())
                    .extracting(HostPort::port)
                    .startsWith(7001)
                    .endsWith(7002);
        }
    }
}
