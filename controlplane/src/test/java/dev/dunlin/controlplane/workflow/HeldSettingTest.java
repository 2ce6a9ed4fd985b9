// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.controlplane.workflow.FakeCluster.REPLICA_MIGRATION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.workflow.journal.WorkflowStore;
import dev.dunlin.controlplane.workflow.plan.Plan;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An undo that empties the primary 7007 has set its directive, and has not ended.
@SuppressWarnings("NullAway.Init")
class HeldSettingTest {
    private static final String UNDO = "wf-000009";
    private static final Map<String, String> REPAIR = Map.of(REPLICA_MIGRATION.name(), "yes");

    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE_WHOLE.cluster();
    private final FakeCluster.Node added = cluster.addNode(7007);
    @AutoClose private Harness harness;
    private ConfigurationChanges configuration;
    private Plan earlierRepair;

    @BeforeEach
    void start(@TempDir Path temp) throws Exception {
        cluster.runDunlin();
        cluster.nodes.values().forEach(node -> node.configuration.put(REPLICA_MIGRATION, "yes"));
        try (var first = new Harness(temp, cluster)) {
            first.complete(first.changes.addNode(added.address, false, "", false));
            Plan fill = first.changes.reshard(List.of(), "127.0.0.1:7007", 0, SlotSet.of(100));
            Plan undo = first.changes.undo(first.run(fill).id());
            earlierRepair = new ConfigurationChanges(first.changes).setSettings(REPAIR);
            first.store.append(
                    UNDO, new WorkflowStore.Entry.Started(undo, "", "", 0, 1, null, null, false));
        }
        added.configuration.put(REPLICA_MIGRATION, "no");
        harness = new Harness(temp, cluster);
        configuration = new ConfigurationChanges(harness.changes);
    }

    private List<String> drifts() throws Exception {
        return configuration.findings(harness.changes.snapshot()).stream()
                .filter(finding -> finding.check() == Finding.Check.CONFIGURATION_DRIFT)
                .map(Finding::object)
                .toList();
    }

    @Test
    void givenAWorkflowsOwnSetting_whenChecked_thenOnlyOtherNodesCanDrift() throws Exception {
        assertThat(drifts()).isEmpty();

        cluster.at(7001).configuration.put(REPLICA_MIGRATION, "no");

        assertThat(drifts()).containsExactly(REPLICA_MIGRATION.toString());
    }

    @Test
    void givenAWorkflowsOwnSetting_whenItIsChanged_thenThatIsRefusedUntilTheWorkflowEnds()
            throws Exception {
        assertThatThrownBy(() -> configuration.setSettings(REPAIR)).hasMessageContaining(UNDO);
        assertThatThrownBy(() -> harness.run(earlierRepair)).hasMessageContaining(UNDO);
        harness.complete(configuration.setSettings(Map.of("hz", "20")));

        harness.runner.resume();
        harness.awaitRunning();

        assertThat(added.isPrimary()).isTrue();
        harness.complete(configuration.setSettings(REPAIR));
    }
}
