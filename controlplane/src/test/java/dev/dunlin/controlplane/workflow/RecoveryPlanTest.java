// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Recover;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Recoveries after which data would be lost that still exists. 7004 is the replica of 7001.
class RecoveryPlanTest {
    @TempDir Path temp;

    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();

    private void down(boolean down, int... ports) {
        for (int port : ports) {
            cluster.at(port).up = !down;
            cluster.at(port).failed = down;
        }
    }

    @Test
    void givenAShardThatSwitchesItsDurability_whenItsPrimaryIsLost_thenItsReplicaTakesOver()
            throws Exception {
        var drill = new DrillCluster(3, false, DrillCluster.Bug.NONE);
        drill.write();
        drill.members.getFirst().record().wanted = new Durability(true, 1);
        drill.members.subList(0, 3).forEach(primary -> drill.stop(primary, true));
        drill.settle();

        try (var harness = new Harness(temp, drill.fake)) {
            harness.complete(
                    new Recoveries(harness.changes).plan(Recover.Missing.REFUSE, List.of()));
        }

        assertThat(drill.servesAll()).isTrue();
    }

    @Test
    void givenANodeThatReturnsBeforeItIsDeclaredLost_whenItRestartsLater_thenTheRecoveryHasEnded()
            throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            down(true, 7001, 7004);
            Plan plan = new Recoveries(harness.changes).plan(Recover.Missing.EMPTY, List.of());
            down(false, 7001);
            cluster.beforeGossip = () -> down(true, 7001);

            Workflow.Status ended = harness.runUnchecked(plan);

            assertThat(ended.state()).isEqualTo(Workflow.State.FAILED);
            assertThat(ended.stepsDone()).isZero();
            assertThat(ended.failure()).asString().contains("127.0.0.1:7001 is back");
        }
    }
}
