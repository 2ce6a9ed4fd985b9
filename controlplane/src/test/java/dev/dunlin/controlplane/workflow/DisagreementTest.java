// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.workflow.plan.Refused;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes disagree for a moment whenever a slot changes its owner. Only what lasts raises an alarm.
class DisagreementTest {
    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
    private final FakeCluster.Node source = cluster.at(7001);
    private final FakeCluster.Node target = cluster.at(7002);

    @SuppressWarnings("NullAway.Init") // It needs the directory.
    @AutoClose
    private Harness harness;

    @BeforeEach
    void start(@TempDir Path temp) throws IOException {
        harness = new Harness(temp, cluster);
        target.epoch = cluster.greatestEpoch() + 1;
    }

    /// The target has claimed the slot, and the source has not heard of that yet.
    private void contest(int slot) {
        source.slots = source.slots.with(slot);
        target.slots = target.slots.with(slot);
    }

    private void pass(int seconds) throws InterruptedException {
        harness.pacer.pause(Duration.ofSeconds(seconds), new CountDownLatch(1));
    }

    private static List<Check> alarms(List<Finding> findings) {
        return findings.stream()
                .filter(finding -> finding.severity() != Finding.Severity.INFO)
                .map(Finding::check)
                .filter(
                        List.of(Check.OWNER_CONFLICT, Check.VIEWS_DIFFER, Check.OPEN_SLOT)
                                ::contains)
                .toList();
    }

    private List<Check> pollDuringWorkflow() throws Refused {
        return alarms(
                ClusterObservation.of(harness.changes, harness.changes.snapshot(), true)
                        .findings());
    }

    private List<Check> check() throws Refused {
        return alarms(Diagnosis.of(harness.changes).findings().list());
    }

    @Test
    void givenAWorkflow_whenEveryPollSeesAnotherSlotChangeItsOwner_thenNothingIsReported()
            throws Exception {
        for (int slot = 0; slot < 20; slot++) {
            contest(slot);
            assertThat(pollDuringWorkflow()).isEmpty();
            pass(5);
        }
    }

    @Test
    void givenAWorkflow_whenOneSlotKeepsTwoOwners_thenThatIsReportedAfterHalfAMinute()
            throws Exception {
        for (int poll = 0; poll < 6; poll++) {
            contest(100);
            contest(poll);
            assertThat(pollDuringWorkflow()).isEmpty();
            pass(5);
        }
        contest(100);
        assertThat(pollDuringWorkflow()).contains(Check.OWNER_CONFLICT);

        pass(5);
        assertThat(pollDuringWorkflow()).isEmpty();
    }

    @Test
    void givenAnotherToolsMigration_whenChecked_thenNothingIsReported() throws Exception {
        contest(0);
        source.migrating.put(1, target.id);
        cluster.beforeGossip =
                () -> {
                    source.migrating.clear();
                    source.migrating.put(2, target.id);
                };

        assertThat(check()).isEmpty();
    }

    @Test
    void givenNoWorkflow_whenADisagreementStays_thenTheFirstCheckReportsIt() throws Exception {
        source.epoch = target.epoch;
        target.slots = target.slots.union(SlotSet.of(0));
        source.migrating.put(1, target.id);

        assertThat(check()).contains(Check.OWNER_CONFLICT, Check.OPEN_SLOT);
    }
}
