// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.controlplane.workflow.WorkflowFaultTest.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.build.UpgradeRules;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.workflow.plan.DurabilityChoice;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.RollingRestart;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// No workflow mixes this release with one before 1.3.0.
class UpgradeRefusalTest {
    private static final RollingRestart.Options RESTART =
            new RollingRestart.Options(0, false, false);

    @TempDir private Path temp;

    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();

    private void runs(int port, String version) {
        cluster.at(port).moreInfo.put("dunlin_version", version);
    }

    private static void assertRefused(int port, ThrowingCallable change) {
        assertThatThrownBy(change)
                .hasMessageStartingWith(at(port) + " runs Dunlin 1.2.0")
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.nextCommand()).isEqualTo(UpgradeRules.WAY));
    }

    @Test
    void givenOneOldMember_whenAnythingIsPlannedOrStarted_thenItIsRefusedAndCheckSaysWhy()
            throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            cluster.addNode(7020);
            Changes changes = harness.changes;
            var maintenance = new Maintenance(changes);
            Plan earlier = maintenance.restart(List.of(), RESTART);
            runs(7005, "1.2.0");

            assertRefused(7005, () -> harness.run(earlier));
            assertRefused(7005, () -> maintenance.restart(List.of("127.0.0.1:7004"), RESTART));
            assertRefused(7005, () -> maintenance.drain("127.0.0.1:7001", 0));
            assertRefused(7005, () -> maintenance.replace("127.0.0.1:7005", at(7020), 0));
            assertRefused(7005, () -> changes.addNode(at(7020), true, "", false));
            assertRefused(
                    7005, () -> new ConfigurationChanges(changes).setUser("app", List.of("on")));
            assertThat(harness.runner.list(1)).isEmpty();
            assertThat(HealthChecks.run(changes.snapshot(), false))
                    .filteredOn(finding -> finding.check() == Finding.Check.RELEASE_TOO_OLD)
                    .singleElement()
                    .asString()
                    .contains("WARN", "127.0.0.1:7005", UpgradeRules.WAY);

            runs(7005, "1.3.0");
            assertThat(maintenance.restart(List.of(), RESTART).steps()).isNotEmpty();
        }
    }

    @Test
    void givenAnOldEmptyNode_whenItIsToJoin_thenItIsRefused() throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            List.of(7020, 7021, 7022).forEach(cluster::addNode);
            runs(7021, "1.2.0");
            Changes changes = harness.changes;

            assertRefused(7021, () -> changes.addNode(at(7021), true, "", false));
            assertRefused(
                    7021, () -> new Maintenance(changes).replace("127.0.0.1:7004", at(7021), 0));
            assertRefused(
                    7021,
                    () ->
                            new Creations(changes)
                                    .create(
                                            List.of(at(7020), at(7021), at(7022)),
                                            0,
                                            false,
                                            new DurabilityChoice.Request(null, false)));
        }
    }
}
