// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.workflow.journal.Failure;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedSyncTest {
    @TempDir Path temp;

    @Test
    void givenFailedSyncs_whenChecked_thenEachHasItsReasonAndRemedy() throws Exception {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        var primary = cluster.at(7001).moreInfo;
        primary.put("replica_dropped_0", "addr=127.0.0.1:7004,reason=spill_limit,detail=too far");
        primary.put("replica_dropped_1", "addr=::1:0,reason=of_a_later_release,detail=other");
        cluster.at(7004).linkUp = false;
        cluster.at(7004).moreInfo.put("master_sync_error", "connection closed");

        try (var harness = new Harness(temp, cluster)) {
            assertThat(HealthChecks.run(harness.changes.snapshot(), false))
                    .filteredOn(found -> found.check() == Finding.Check.SYNC_FAILED)
                    .map(found ->
                            found.severity() + " " + found.evidence() + "|" + found.remedy().line())
                    .containsExactlyInAnyOrder(
                            "WARN it has dropped the replica 127.0.0.1:7004: too far|clusterctl config set repl-spill-limit=SIZE",
                            "WARN its last full sync failed: connection closed|clusterctl status --watch",
                            "INFO it has dropped a backup or follower at ::1: other|");
        }
    }

    @Test
    void givenAReplicaThatCannotLogIn_whenTheClusterIsCreated_thenTheFailureNamesItsError()
            throws Exception {
        var cluster = WorkflowFaultTest.Scenario.CREATE.cluster();
        cluster.at(7004).linkUp = false;
        cluster.at(7004).moreInfo.put("master_link_error", "AUTH_REFUSED");

        try (var harness = new Harness(temp, cluster)) {
            var status = harness.run(WorkflowFaultTest.Scenario.CREATE.plan(harness.changes));

            assertThat(status.failure())
                    .extracting(Failure::text)
                    .asString()
                    .contains("127.0.0.1:7004", "the last error: AUTH_REFUSED");
        }
    }
}
