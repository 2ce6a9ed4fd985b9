// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetAsideWorkflowTest {
    @TempDir Path temp;

    private final FakeCluster cluster = new FakeCluster();
    private final FakeCluster.Node primary = cluster.addNode(7001);

    @Test
    void givenANodeWithoutRoom_whenItsDataIsToBeSetAside_thenTheWorkflowFailsUntilThereIsRoom()
            throws Exception {
        primary.slots = SlotSet.ALL;
        primary.setAsideRefusal = "no room";
        cluster.runDunlin();
        var step =
                new Step.SetAside(new Step.Member(primary.id, primary.address, 17_001), "recovery");
        try (var harness = new Harness(temp, cluster)) {
            Workflow.Status failed =
                    harness.runUnchecked(
                            Plan.of(Plan.Kind.RECOVER, "", List.of(step), List.of(), List.of(), 0));
            assertThat(failed.failure()).asString().contains("NOT_SET_ASIDE", "no room");

            primary.setAsideRefusal = "";

            assertThat(harness.retry(failed.id()).state()).isEqualTo(Workflow.State.SUCCEEDED);
            assertThat(primary.setAside).hasSize(1);
        }
    }

    @Test
    void givenALostNodeWithKeys_whenItIsAdded_thenTheAdviceKeepsThem() throws Exception {
        primary.slots = SlotSet.ALL;
        try (var harness = new Harness(temp, cluster)) {
            FakeCluster.Node lost = cluster.addNode(7002);
            lost.known.add(primary.id);
            lost.declaredLost = true;
            lost.data.slot(1).put("order", "1");

            cluster.runDunlin();
            assertThatThrownBy(() -> harness.changes.addNode(lost.address, true, "", false))
                    .hasMessageContaining("sets its 1 keys aside")
                    .isInstanceOfSatisfying(
                            Refused.class,
                            refused ->
                                    assertThat(refused.nextCommand())
                                            .endsWith(" cluster reset hard"));
        }
    }
}
