// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.RetryRules;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// No node changes its role unless the plan says so. The cluster has three shards with a replica each, and the empty primary 7007.
@SuppressWarnings("NullAway.Init")
class RoleChangesTest {
    private static final String ADDED = "127.0.0.1:7007";
    private static final SlotSet SOME = SlotSet.of(new SlotRange(100, 139));

    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE_WHOLE.cluster();
    private final FakeCluster.Node added = cluster.addNode(7007);
    @AutoClose private Harness harness;

    @BeforeEach
    void start(@TempDir Path temp) throws Exception {
        cluster.nodes
                .values()
                .forEach(node -> node.configuration.put(FakeCluster.REPLICA_MIGRATION, "yes"));
        harness = new Harness(temp, cluster);
        harness.complete(harness.changes.addNode(added.address, false, "", false));
    }

    private Plan fill() throws Exception {
        return harness.changes.reshard(List.of(), ADDED, 0, SOME);
    }

    /// Cancels the workflow once the added node has this many slots.
    private Workflow.Status cancelAt(int slots, Plan plan) throws Exception {
        cluster.beforeGossip =
                () -> {
                    if (added.slots.count() == slots) {
                        String id = harness.runner.list(1).getFirst().id();
                        assertThatCode(() -> harness.runner.cancel(id)).doesNotThrowAnyException();
                    }
                };
        Workflow.Status status = harness.run(plan);
        cluster.beforeGossip = () -> {};
        assertThat(status.state()).isEqualTo(Workflow.State.CANCELLED);
        return status;
    }

    @ParameterizedTest
    @ValueSource(strings = {"undo", "reshard", "weight"})
    void givenAPrimary_whenAPlanTakesItsLastSlot_thenItStaysAPrimaryAndGetsSlotsAgain(String how)
            throws Exception {
        String filled = harness.run(fill()).id();

        harness.complete(
                switch (how) {
                    case "undo" -> harness.changes.undo(filled);
                    case "reshard" -> harness.changes.reshard(List.of(), "127.0.0.1:7002", 0, SOME);
                    default -> harness.changes.rebalance(Map.of(ADDED, 0.0), 0, false);
                });

        assertThat(added.isPrimary()).isTrue();
        assertThat(added.slots).isEqualTo(SlotSet.EMPTY);
        assertThat(added.configuration).containsEntry(FakeCluster.REPLICA_MIGRATION, "yes");
        assertThat(harness.changes.rebalance(Map.of(), 0.02, false).slotsToMove()).isEqualTo(4096);
        assertThat(cluster.verify()).isEmpty();
    }

    @Test
    void givenAPrimaryThatLeaves_whenItsSlotsAreGone_thenItCopiesNoOtherShard() throws Exception {
        harness.complete(fill());
        Plan plan = harness.changes.removeNode(ADDED);
        boolean[] followed = {false};
        cluster.beforeGossip = () -> followed[0] |= !added.isPrimary();

        harness.complete(plan);

        assertThat(followed[0]).isFalse();
    }

    @Test
    void givenACancelledUndo_whenItIsRetried_thenTheDirectiveIsChangedOnlyWhileItRuns()
            throws Exception {
        Workflow.Status undo =
                cancelAt(SOME.count() - 16, harness.changes.undo(harness.run(fill()).id()));
        assertThat(added.configuration).containsEntry(FakeCluster.REPLICA_MIGRATION, "yes");

        assertThat(harness.retry(undo.id()).state()).isEqualTo(Workflow.State.SUCCEEDED);

        assertThat(added.isPrimary()).isTrue();
        assertThat(added.configuration).containsEntry(FakeCluster.REPLICA_MIGRATION, "yes");
    }

    @Test
    void givenACancelledMigrationAndALaterOne_whenTheFirstIsRetried_thenItIsRefusedAsStale()
            throws Exception {
        Workflow.Status cancelled = cancelAt(16, fill());
        Workflow.Status later =
                harness.run(harness.changes.reshard(List.of(), ADDED, 0, SlotSet.of(6000)));

        assertStale(cancelled, later.id() + " was started after it");
        assertThat(added.slots.count()).isEqualTo(17);
    }

    @Test
    void givenSlotsThatAnotherControlPlaneHasMoved_whenAMigrationIsRetried_thenItIsRefusedAsStale(
            @TempDir Path otherJournal) throws Exception {
        Workflow.Status cancelled = cancelAt(16, fill());
        try (var other = new Harness(otherJournal, cluster)) {
            other.complete(other.changes.reshard(List.of(), ADDED, 0, SlotSet.of(6000)));
        }

        assertStale(cancelled, "other slots have moved to or from " + ADDED + " since");
    }

    @Test
    void givenARemovedReplicaAndAFailover_whenAMigrationIsRetried_thenItSucceeds()
            throws Exception {
        Workflow.Status cancelled = cancelAt(16, fill());
        harness.complete(harness.changes.removeNode("127.0.0.1:7005"));
        cluster.failOver(cluster.at(7001));

        assertThat(harness.retry(cancelled.id()).state()).isEqualTo(Workflow.State.SUCCEEDED);
        assertThat(added.slots).isEqualTo(SOME);
    }

    @Test
    void givenAPlanThatOnlyClosesASlot_whenItIsComparedWithTheCluster_thenItIsNotStale()
            throws Exception {
        cluster.at(7002).migrating.put(100, cluster.at(7001).id);
        Plan plan = harness.changes.reshard(List.of(), "127.0.0.1:7001", 0, SlotSet.of(100));

        assertThat(plan.moves()).isNotEmpty();
        assertThat(RetryRules.reshardedPrimary(plan, harness.changes.snapshot().topology()))
                .isEmpty();
    }

    private void assertStale(Workflow.Status workflow, String reason) {
        assertThatThrownBy(() -> harness.retry(workflow.id()))
                .hasMessageEndingWith("is stale, because " + reason)
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(Refused.Code.STALE_PLAN));
    }

    @Test
    void givenThatAFinishedStepWasUndone_whenItsWorkflowIsRetried_thenThatIsRefused()
            throws Exception {
        SlotSet ofTwoShards = SlotSet.of(100).union(SlotSet.of(new SlotRange(6000, 6039)));
        Workflow.Status cancelled =
                cancelAt(17, harness.changes.reshard(List.of(), ADDED, 0, ofTwoShards));
        Workflow.Status undo = harness.run(harness.changes.undo(cancelled.id()));

        assertStale(cancelled, undo.id() + " was started after it");
    }

    @Test
    void givenATargetThatHasBecomeAReplica_whenAMigrationIsRetried_thenItSaysSoAtOnce()
            throws Exception {
        Workflow.Status cancelled = cancelAt(0, fill());
        added.primary = cluster.at(7001).id;
        long startMs = harness.pacer.nowMs();

        Workflow.Status retried = harness.retry(cancelled.id());

        assertThat(Objects.requireNonNull(retried.failure()).text())
                .startsWith(ADDED + " has become a replica of 127.0.0.1:7001");
        assertThat(retried.endedMs() - startMs).as("virtual time").isLessThan(100);
    }

    @Test
    void
            givenAShardWithASpareReplica_whenAPlanLeavesAnotherWithoutOne_thenItWarnsThatTheSpareMayMove()
                    throws Exception {
        assertThat(fill().warnings()).singleElement().asString().contains("1 copy instead of");
        cluster.at(7005).primary = cluster.at(7003).id;
        cluster.at(7005).data = cluster.at(7003).data;

        assertThat(fill().warnings())
                .hasSize(2)
                .first()
                .asString()
                .startsWith("a replica of 127.0.0.1:7003 may move to " + ADDED);
        assertThat(harness.changes.removeNode("127.0.0.1:7004").warnings())
                .anyMatch(warning ->
                        warning.startsWith(
                                "a replica of 127.0.0.1:7003 may move to 127.0.0.1:7001"));

        cluster.nodes
                .values()
                .forEach(node -> node.configuration.put(FakeCluster.REPLICA_MIGRATION, "no"));
        assertThat(fill().warnings()).singleElement().asString().contains("1 copy instead of");
    }
}
