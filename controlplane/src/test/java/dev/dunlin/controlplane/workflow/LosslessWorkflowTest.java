// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Strength;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The plans and findings of lossless mode, on three shards with a replica each: 7001 to 7003, followed by 7004 to 7006.
class LosslessWorkflowTest {
    private static final SlotSet MOVED = SlotSet.of(new SlotRange(100, 103));

    @TempDir private Path temp;

    private FakeCluster cluster = formed();
    private int journals;

    @FunctionalInterface
    private interface Planning {
        Plan plan(Changes changes) throws Refused;
    }

    /// The new plans, and those that have new steps.
    enum Scenario {
        SWITCH_ON,
        SWITCH_OFF,
        ACCEPT_LOSS,
        REMOVE_REPLICA
    }

    /// The control plane dies before or after each record of the journal, so every step is begun, repeated and resumed.
    @ParameterizedTest
    @EnumSource
    void givenACrashAtEachStep_whenResumed_thenTheClusterIsAsPlanned(Scenario scenario)
            throws Exception {
        boolean crashed = true;
        for (int crashAt = 1; crashed; crashAt++) {
            Planning planning = prepare(scenario);
            Path journal = temp.resolve("crash-" + crashAt);
            var appends = new AtomicInteger(-2);
            int at = crashAt;
            Runnable crash =
                    () -> {
                        if (appends.incrementAndGet() == at) {
                            throw new FakeNodeClient.Crash();
                        }
                    };
            try (var harness = new Harness(journal, cluster, client(), crash, crash)) {
                harness.await(harness.changes.start(planning.plan(harness.changes), "", "", 0));
            }
            crashed = appends.get() == at;
            try (var harness = new Harness(journal, cluster, client())) {
                harness.runner.resume();
                var status =
                        harness.await(
                                harness.runner
                                        .find(harness.runner.list(1).getFirst().id())
                                        .orElseThrow());
                assertThat(status.state()).as("%s", status).isEqualTo(Workflow.State.SUCCEEDED);
            }
            assertOutcome(scenario);
        }
    }

    private Planning prepare(Scenario scenario) {
        cluster = formed();
        if (scenario != Scenario.SWITCH_ON) {
            makeLossless();
        }
        if (scenario == Scenario.ACCEPT_LOSS) {
            stopFirstShard();
        }
        return switch (scenario) {
            case SWITCH_ON -> changes -> changes.lossless(2, Strength.DEFAULT);
            case SWITCH_OFF -> Changes::async;
            case ACCEPT_LOSS -> changes -> changes.acceptLoss("127.0.0.1:7004", false);
            case REMOVE_REPLICA -> changes -> changes.removeNode("127.0.0.1:7006");
        };
    }

    private void assertOutcome(Scenario scenario) {
        switch (scenario) {
            case SWITCH_ON ->
                    assertThat(cluster.nodes.values())
                            .allMatch(node ->
                                    node.appendonly
                                            && node.appendfsync.equals("always")
                                            && node.stored("appendonly").isPresent()
                                            && node.record().lossless
                                            && node.record().copiesMin == 2
                                            && node.record().members.contains(node.id));
            case SWITCH_OFF ->
                    assertThat(cluster.nodes.values()).noneMatch(node -> node.record().lossless);
            case ACCEPT_LOSS -> {
                assertThat(node(7004).isPrimary()).isTrue();
                assertThat(node(7004).record().losses).isOne();
            }
            case REMOVE_REPLICA ->
                    assertThat(cluster.nodes.values())
                            .noneMatch(node -> node.known.contains(node(7006).id));
        }
    }

    @Test
    void givenARedisServer_whenLosslessIsPlanned_thenTheRefusalNamesIt() throws Exception {
        node(7005).knowsLossless = false;
        node(7005).stored = null;

        assertRefused(
                changes -> changes.lossless(0, Strength.DEFAULT),
                "127.0.0.1:7005 runs Redis or Valkey");
        assertThat(run(Changes::async).steps()).isEmpty();
    }

    @Test
    void givenTheMemoryStrength_whenMinCopiesChangesLater_thenTheStrengthStays() throws Exception {
        run(changes -> changes.lossless(0, Strength.MEMORY));
        run(changes -> changes.lossless(2, Strength.DEFAULT));

        assertThat(cluster.nodes.values())
                .allMatch(node ->
                        node.appendfsync.equals("everysec") && node.record().copiesMin == 2);
        assertThat(run(changes -> changes.lossless(0, Strength.DEFAULT)).steps()).isEmpty();
        assertThat(findings()).isEmpty();
    }

    @Test
    void givenOtherStoredValues_whenSwitched_thenRestartedAndNewNodesHaveThoseOfTheMode()
            throws Exception {
        run(changes -> new ConfigurationChanges(changes).setSettings(Map.of("appendfsync", "no")));

        run(changes -> changes.lossless(0, Strength.DEFAULT));
        cluster.addNode(7007);
        cluster.runDunlin();
        run(changes -> changes.addNode(at(7007), true, "127.0.0.1:7001", false));
        cluster.nodes.values().forEach(FakeCluster.Node::loadAofDirectives);

        assertThat(cluster.nodes.values())
                .allMatch(node -> node.appendonly && node.appendfsync.equals("always"));
        assertThat(findings()).isEmpty();
    }

    @Test
    void givenDirectivesThatARestartWouldLose_whenChecked_thenTheRemedyStoresThem()
            throws Exception {
        makeLossless();
        node(7001).ownAppendonly = false;
        node(7005).ownAppendfsync = "everysec";

        assertThat(findings())
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.evidence())
                            .contains("appendonly no at 127.0.0.1:7001")
                            .contains("appendfsync everysec at 127.0.0.1:7005");
                    assertThat(finding.remedy().line()).endsWith("lossless --strength disk");
                });

        run(changes -> changes.lossless(0, Strength.DISK));
        assertThat(findings()).isEmpty();
    }

    @Test
    void givenANodeThatCannotStore_whenSwitched_thenItWarnsUnlessAStoredValueWouldWin()
            throws Exception {
        node(7006).stored = null;
        assertThat(run(changes -> changes.lossless(0, Strength.DEFAULT)).warnings())
                .anyMatch(warning -> warning.contains("cannot be stored: 127.0.0.1:7006"));
        assertThat(node(7006).record().lossless).isTrue();

        cluster.runDunlin();
        run(changes -> changes.lossless(0, Strength.MEMORY));
        node(7006).stored = null;
        assertRefused(changes -> changes.lossless(0, Strength.DISK), "cannot store");
    }

    @Test
    void givenALosslessCluster_whenAPlanPromisesLess_thenItWarns() throws Exception {
        assertThat(run(changes -> changes.lossless(2, Strength.DEFAULT)).warnings())
                .noneMatch(warning -> warning.contains("weakens durability"));

        for (Planning weaker :
                List.<Planning>of(
                        changes -> changes.lossless(1, Strength.DEFAULT),
                        changes -> changes.lossless(0, Strength.MEMORY),
                        Changes::async)) {
            assertThat(run(weaker).warnings())
                    .anyMatch(warning -> warning.contains("weakens durability"));
        }
    }

    @Test
    void givenMinCopies_whenAPlanWouldLeaveFewerNodes_thenItIsRefused() throws Exception {
        run(changes -> changes.lossless(2, Strength.DEFAULT));
        cluster.addNode(7007).knowsLossless = true;

        assertRefused(changes -> changes.lossless(3, Strength.DEFAULT), "min-copies is 3");
        assertRefused(changes -> changes.removeNode("127.0.0.1:7006"), "min-copies is 2");
        assertRefused(changes -> changes.addNode(at(7007), false, "", true), "min-copies is 2");
    }

    @Test
    void givenALosslessCluster_whenNodesJoinAndLeave_thenTheyHaveItsDurabilityMeanwhile()
            throws Exception {
        run(changes -> changes.lossless(0, Strength.DEFAULT));
        cluster.addNode(7007);
        cluster.addNode(7008);
        assertRefused(
                changes -> changes.addNode(at(7007), false, "", false), "runs Redis or Valkey");
        cluster.runDunlin();

        run(changes -> changes.addNode(at(7007), false, "", true));
        run(changes -> changes.addNode(at(7008), true, "127.0.0.1:7007", false));
        assertThat(node(7007).record().members).containsExactly(node(7007).id, node(7008).id);
        assertThat(findings()).isEmpty();

        run(changes -> changes.removeNode("127.0.0.1:7007"));
        assertThat(node(7008).record().lossless).isTrue();
        assertThat(cluster.verify()).isEmpty();
    }

    @Test
    void givenAMemberOfAnotherShard_whenAttached_thenOnlyThatShardReleasesIt() throws Exception {
        makeLossless();

        run(changes -> changes.attach(node(7004).id, node(7002).id));
        cluster.gossip();

        assertThat(node(7002).record().members).contains(node(7004).id);
    }

    @Test
    void givenAFailedMigrationThatCompletesByItself_whenResharding_thenItSucceeds()
            throws Exception {
        makeLossless();
        cluster.records.lateMigrations = 1;
        cluster.failOver(node(7005));

        run(changes -> changes.reshard(List.of(), "127.0.0.1:7002", 0, MOVED));

        assertThat(node(7001).slotMigrations).hasSize(1);
        assertThat(cluster.verify()).isEmpty();
    }

    @Test
    void givenMigrationsThatKeepFailing_whenResharding_thenNoKeyMovesAlone() throws Exception {
        makeLossless();
        node(7002).importRefusal = "Too many keys";

        try (var harness = new Harness(temp, cluster, client())) {
            Plan plan = harness.changes.reshard(List.of(), "127.0.0.1:7002", 0, MOVED);
            var status = harness.await(harness.changes.start(plan, "", "", 0));

            assertThat(String.valueOf(status.failure())).contains("Too many keys");
        }
        assertThat(cluster.verify()).isEmpty();
    }

    @Test
    void givenMixedModesAndStrengths_whenChecked_thenBothAreFoundAndSlotsStay() throws Exception {
        makeLossless();
        node(7002).record().lossless = false;
        node(7006).appendfsync = "everysec";

        assertThat(findings())
                .map(Finding::check)
                .containsExactly(Finding.Check.MIXED_DURABILITY, Finding.Check.MIXED_STRENGTHS);
        assertRefused(
                changes -> changes.reshard(List.of(), "127.0.0.1:7002", 0, MOVED),
                "only one of the two shards");
    }

    @Test
    void givenAReplicaOutsideTheSet_whenItIsToTakeOver_thenThatIsRefused() throws Exception {
        makeLossless();
        cluster.records.lagging.add(node(7004).id);
        cluster.gossip();

        assertThat(findings())
                .map(Finding::check)
                .containsExactly(Finding.Check.IN_SYNC_SET_INCOMPLETE);
        assertRefused(
                changes -> changes.failover("127.0.0.1:7004", true), "not in the in-sync set");
        assertRefused(
                changes -> changes.acceptLoss("127.0.0.1:7004", false), "has a working primary");
    }

    @ParameterizedTest
    @CsvSource({"9, INFO", "10, WARN"})
    void givenSlowCommits_whenChecked_thenTheFindingNamesTheReplica(
            int count, Finding.Severity severity) throws Exception {
        makeLossless();
        node(7001).moreInfo.put("durability_slow_commits", Integer.toString(count));
        node(7001).moreInfo.put("durability_slow_commits_for", node(7004).id.value());

        try (var harness = new Harness(temp, cluster)) {
            assertThat(HealthChecks.run(harness.changes.snapshot(), false))
                    .filteredOn(finding -> finding.check() == Finding.Check.COMMITS_SLOW)
                    .singleElement()
                    .matches(finding -> finding.severity() == severity)
                    .matches(finding -> finding.evidence().endsWith("the replica 127.0.0.1:7004"));
        }
    }

    @Test
    void givenAStoppedShard_whenChecked_thenTheFindingNamesTheMemberAndTheRemedy()
            throws Exception {
        makeLossless();
        stopFirstShard();

        assertThat(findings())
                .filteredOn(finding -> finding.check() == Finding.Check.SHARD_STOPPED)
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.evidence())
                            .endsWith("to return with its data: 127.0.0.1:7001");
                    assertThat(finding.remedy().line()).isEqualTo("clusterctl recover");
                });
        assertRefused(Changes::async, "is stopped");
    }

    private static FakeCluster formed() {
        var cluster = new FakeCluster();
        for (int port = 7001; port <= 7006; port++) {
            cluster.addNode(port);
        }
        WorkflowFaultTest.form(cluster);
        cluster.runDunlin();
        return cluster;
    }

    private void makeLossless() {
        for (FakeCluster.Node node : cluster.nodes.values()) {
            node.ownAppendonly = true;
            node.ownAppendfsync = "always";
            node.loadAofDirectives();
            node.record().wanted = new Durability(true, 1);
        }
        cluster.gossip();
        cluster.gossip();
    }

    private void stopFirstShard() {
        cluster.records.lagging.add(node(7004).id);
        cluster.gossip();
        cluster.failOver(node(7001));
    }

    private static HostPort at(int port) {
        return new HostPort("127.0.0.1", port);
    }

    private FakeCluster.Node node(int port) {
        return cluster.at(at(port));
    }

    private FakeNodeClient client() {
        return new FakeNodeClient(cluster, 1, FakeNodeClient.Fault.NONE, 0);
    }

    private Harness harness() throws IOException {
        return new Harness(temp.resolve("journal-" + journals++), cluster, client());
    }

    private Plan run(Planning planning) throws Exception {
        try (var harness = harness()) {
            Plan plan = planning.plan(harness.changes);
            if (!plan.steps().isEmpty()) {
                var status = harness.await(harness.changes.start(plan, "", "", 0));
                assertThat(status.state()).as("%s", status).isEqualTo(Workflow.State.SUCCEEDED);
            }
            return plan;
        }
    }

    private void assertRefused(Planning planning, String text) throws IOException {
        try (var harness = harness()) {
            assertThatThrownBy(() -> planning.plan(harness.changes))
                    .isInstanceOf(Refused.class)
                    .hasMessageContaining(text);
        }
    }

    private List<Finding> findings() throws Exception {
        try (var harness = harness()) {
            return HealthChecks.run(harness.changes.snapshot(), false);
        }
    }
}
