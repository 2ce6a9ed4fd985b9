// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.controlplane.health.HealthChecks;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StandbyAdviceTest {
    @TempDir private Path temp;

    @Test
    void givenALostShardAndAStandby_whenChecked_thenNoFindingAdvisesToGiveItsDataUp()
            throws Exception {
        FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        cluster.at(7002).moreInfo.put("standby_role", "active");
        for (int port : new int[] {7001, 7004}) {
            cluster.at(port).up = false;
            cluster.at(port).failed = true;
        }

        try (var harness = new Harness(temp, cluster)) {
            assertThat(HealthChecks.run(harness.changes.snapshot(), false))
                    .map(finding -> finding.remedy().line())
                    .contains("clusterctl recover --from PLACE")
                    .noneMatch(line -> line.contains("accept-data-loss"));
        }
    }
}
