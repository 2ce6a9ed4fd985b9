// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.controlplane.workflow.WorkflowFaultTest.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.controlplane.workflow.journal.Order;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.known.JournalCodec;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.RollingRestart;
import dev.dunlin.controlplane.workflow.plan.Scale;
import dev.dunlin.controlplane.workflow.plan.Step;
import dev.dunlin.controlplane.workflow.plan.Strength;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The cluster changes between a plan and one of its steps, as it may during a pause or while the control plane is down.
///
/// It has three shards. 7004 is the replica of 7001, and 7007 is empty.
@SuppressWarnings("NullAway.Init")
class PreconditionsTest {
    private static final RollingRestart.Options RESTART =
            new RollingRestart.Options(200, false, false);

    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
    private final FakeCluster.Node primary = cluster.at(7001);
    private final FakeCluster.Node replica = cluster.at(7004);
    private final FakeCluster.Node spare = cluster.addNode(7007);

    @TempDir Path temp;
    @AutoClose Harness harness;
    private Maintenance maintenance;

    @BeforeEach
    void start() throws Exception {
        cluster.runDunlin();
        harness = new Harness(temp, cluster);
        maintenance = new Maintenance(harness.changes);
    }

    /// Runs the steps before the first of this type. {@return a plan of the others}
    private Plan runUntil(Class<? extends Step> type, Plan plan) throws Exception {
        List<Step> steps = plan.steps();
        int index = steps.indexOf(plan.stepsOf(type).getFirst());
        assertSucceeds(plan.withSteps(steps.subList(0, index)));
        return plan.withSteps(steps.subList(index, steps.size()));
    }

    private void addSecondReplica() throws Exception {
        assertSucceeds(harness.changes.addNode(at(7007), true, "127.0.0.1:7001", false));
    }

    private static void kill(FakeCluster.Node node) {
        node.up = false;
        node.failed = true;
    }

    private void assertSucceeds(Plan plan) throws Exception {
        assertThat(harness.runUnchecked(plan).state()).isEqualTo(Workflow.State.SUCCEEDED);
    }

    private void assertNotSafe(Plan plan, String reason) throws Exception {
        assertThat(harness.runUnchecked(plan).failure()).asString().contains("NOT_SAFE", reason);
    }

    @Test
    void givenARequestedRestart_whenTheReplicaTakesOver_thenTheRequestIsWithdrawn()
            throws Exception {
        var asked = new ArrayList<Boolean>();
        cluster.beforeGossip =
                () -> {
                    asked.add(harness.runner.running().getFirst().progress().toRestart() != null);
                    if (primary.up) {
                        cluster.failOver(primary);
                    }
                };

        assertNotSafe(
                maintenance.restart(List.of("127.0.0.1:7004"), RESTART), "it has become a primary");
        assertThat(asked.getFirst()).isTrue();
        assertThat(asked.subList(1, asked.size())).containsOnly(false);
    }

    @Test
    void givenASettingThatChangedSinceThePlan_whenARestartWouldRefuseWrites_thenItIsNotRequested()
            throws Exception {
        Plan plan = maintenance.restart(List.of("127.0.0.1:7004"), RESTART);
        primary.configuration.put(
                new ConfigItem(ConfigItem.Kind.SETTING, "min-replicas-to-write"), "1");

        assertNotSafe(plan, "min-replicas-to-write is 1");
    }

    @Test
    void givenAnInterruptedRestart_whenOtherNodesAreNamed_thenItIsNotContinued() throws Exception {
        Plan plan = maintenance.restart(List.of("127.0.0.1:7004", "127.0.0.1:7005"), RESTART);
        var reached = new CompletableFuture<Boolean>();
        var released = new CompletableFuture<Boolean>();
        cluster.beforeGossip =
                () -> {
                    reached.complete(true);
                    released.join();
                };
        harness.runner.start(plan, Order.own("", "", 0));
        try {
            reached.get(1, TimeUnit.MINUTES);

            assertThat(maintenance.restart(List.of("127.0.0.1:7005", replica.id.value()), RESTART))
                    .isEqualTo(plan);
            for (List<String> targets :
                    List.of(
                            List.of("127.0.0.1:7006"),
                            List.of("127.0.0.1:7004"),
                            List.<String>of())) {
                assertThatThrownBy(() -> maintenance.restart(targets, RESTART))
                        .hasMessageContaining("restarts other nodes");
            }
        } finally {
            released.complete(true);
        }
    }

    @Test
    void givenAPrimaryThatHasDied_whenItsReplicaIsToBeRemoved_thenTheLastCopyIsNotReset()
            throws Exception {
        Plan plan = harness.changes.removeNode("127.0.0.1:7004");
        kill(primary);

        assertNotSafe(plan, "the only copy of the data of the shard of 127.0.0.1:7001");
        assertThat(replica.data).isSameAs(primary.data);
    }

    @Test
    void givenAPrimaryThatHasDied_whenItsReplicaIsToFollowAnother_thenItKeepsItsData()
            throws Exception {
        Plan plan = harness.changes.attach(replica.id, cluster.at(7002).id);
        kill(primary);

        assertNotSafe(plan, "the only copy");
        assertThat(replica.data).isSameAs(primary.data);
    }

    @Test
    void givenAReplacementThatHasDied_whenTheOldNodeIsToLeave_thenItStaysUntilTheNewOneIsBack()
            throws Exception {
        Plan rest =
                runUntil(
                        Step.ForgetNode.class,
                        maintenance.replace("127.0.0.1:7004", at(7007), 200));
        kill(spare);

        assertNotSafe(rest, "1 of the planned 2 nodes: 127.0.0.1:7007 does not answer");
        assertThat(primary.known).contains(replica.id);

        spare.up = true;
        spare.failed = false;
        assertSucceeds(rest);
    }

    @Test
    void givenTheStayingReplicaHasDied_whenScaleRemovesTheOther_thenItStays() throws Exception {
        addSecondReplica();
        Plan plan = maintenance.scale(new Scale.Size(null, 1), List.of(), 200);
        kill(replica);

        assertNotSafe(plan, "127.0.0.1:7004 does not answer");
        assertThat(primary.known).contains(spare.id);
    }

    @Test
    void givenAReplicaThatLostItsLink_whenADrainIsToPromoteIt_thenThePrimaryKeepsItsSlots()
            throws Exception {
        Plan plan = maintenance.drain("127.0.0.1:7001", 200);
        replica.linkUp = false;

        assertNotSafe(plan, "127.0.0.1:7004 is not connected to its primary");
        assertThat(primary.isPrimary()).isTrue();
    }

    @Test
    void givenADrainedNodeThatWasElectedAgain_whenTheDrainGoesOn_thenItDoesNotSucceed()
            throws Exception {
        Plan rest = runUntil(Step.AwaitClients.class, maintenance.drain("127.0.0.1:7001", 200));
        cluster.failOver(replica);

        assertNotSafe(rest, "127.0.0.1:7001 owns slots again");
    }

    @Test
    void givenAPrimaryThatIsBack_whenAForcedFailoverGoesOn_thenItWaitsForTheReplica()
            throws Exception {
        primary.up = false;
        Plan plan = harness.changes.failover("127.0.0.1:7004", true);
        primary.up = true;
        replica.linkUp = false;

        assertNotSafe(plan, "127.0.0.1:7004 is not connected to its primary");
        assertThat(harness.runUnchecked(harness.changes.failover("127.0.0.1:7004", true)).state())
                .as("force that is approved while the primary answers")
                .isEqualTo(Workflow.State.SUCCEEDED);
    }

    @Test
    void givenAReplicaThatRestartedEmpty_whenAForcedFailoverGoesOn_thenItDoesNotEraseTheOther()
            throws Exception {
        addSecondReplica();
        kill(primary);
        Plan plan = harness.changes.failover("127.0.0.1:7004", true);
        replica.lagBytes = 1_000_000_000;

        assertNotSafe(plan, "it has no data, and 127.0.0.1:7007 has");
    }

    @Test
    void givenAMemberThatIsBack_whenALossIsToBeAccepted_thenItIsNot() throws Exception {
        assertSucceeds(harness.changes.lossless(0, Strength.DEFAULT));
        kill(primary);
        kill(replica);
        Plan rest =
                runUntil(
                        Step.AcceptLoss.class,
                        harness.changes.acceptLoss(at(7007), "127.0.0.1:7001"));
        replica.up = true;

        assertNotSafe(rest, "127.0.0.1:7004 is back with all acknowledged writes");
    }

    @Test
    void givenTheStepsOfAnOlderJournal_whenRead_thenTheyAllowNothingMore() throws Exception {
        Step.Member node = new Step.Member(replica.id, replica.address, 17004);
        String member = JournalCodec.write(node);

        assertThat(
                        JournalCodec.read(
                                """
                                [{"step":"forgetNode","node":%1$s},
                                 {"step":"promote","force":true,"primary":%1$s,"replica":%1$s},
                                 {"step":"restartNode","appendOnly":false,"asPrimary":false,"node":%1$s,"runId":"r","users":[]}]
                                """
                                        .formatted(member),
                                Step[].class))
                .containsExactly(
                        new Step.ForgetNode(node, 0),
                        new Step.Promote(node, node, true, false),
                        new Step.RestartNode(node, "r", false, List.of(), false, false));
    }
}
