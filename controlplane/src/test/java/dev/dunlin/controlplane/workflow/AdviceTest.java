// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.workflow.plan.Plan;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What `check` finds, and that its advice does no harm.
class AdviceTest {
    @TempDir Path temp;

    private List<Finding> check(FakeCluster cluster, Finding.Check wanted) throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            return HealthChecks.run(harness.changes.snapshot(), false).stream()
                    .filter(finding -> finding.check() == wanted)
                    .toList();
        }
    }

    @Test
    void givenOldKeysOfManySlots_whenChecked_thenOneCommandLetsTheOwnerKeepThem() throws Exception {
        var cluster = WorkflowFaultTest.Scenario.DROP_OLD_KEYS.cluster();

        var open = check(cluster, Finding.Check.OPEN_SLOT);

        assertThat(open).hasSize(1);
        assertThat(open.getFirst().object()).isEqualTo("slots 5462-5464");
        assertThat(open.getFirst().remedy().line())
                .isEqualTo("clusterctl reshard --to 127.0.0.1:7002 --slots 5462-5464");
    }

    @Test
    void givenAMoveThatWasLeftHalfDone_whenChecked_thenItIsToBeFinished() throws Exception {
        var cluster = WorkflowFaultTest.Scenario.DROP_OLD_KEYS.cluster();
        var owner = cluster.at(WorkflowFaultTest.at(7002));
        var target = cluster.at(WorkflowFaultTest.at(7001));
        WorkflowFaultTest.OLD.forEach(slot -> owner.migrating.put(slot, target.id));

        assertThat(check(cluster, Finding.Check.OPEN_SLOT))
                .hasSize(2)
                .allSatisfy(finding ->
                        assertThat(finding.remedy().line())
                                .isEqualTo(
                                        "clusterctl reshard --from 127.0.0.1:7002 --to 127.0.0.1:7001"
                                                + " --slots 5462-5464"));
    }

    @Test
    void givenNodesWithDamagedFiles_whenChecked_thenOnlyTheOneWithoutDataIsAWarning()
            throws Exception {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        cluster.at(WorkflowFaultTest.at(7001)).moreInfo.put("file_damages", "1");
        cluster.at(WorkflowFaultTest.at(7004)).moreInfo.put("file_awaiting_repair", "1");

        assertThat(check(cluster, Finding.Check.FILES_DAMAGED))
                .map(finding -> finding.severity() + " " + finding.object())
                .containsExactly("WARN node 127.0.0.1:7004", "INFO node 127.0.0.1:7001");
    }

    @Test
    void givenAWriteThatFailedAtANodesStart_whenChecked_thenTheNextStepIsNamed() throws Exception {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        cluster.at(WorkflowFaultTest.at(7001)).moreInfo.put("file_failed_writes", "2");

        assertThat(check(cluster, Finding.Check.LOGGED_WRITES_FAILED))
                .singleElement()
                .asString()
                .contains("WARN", "127.0.0.1:7001", "lacks 2", "BGREWRITEAOF");
    }

    @Test
    void givenTheOnlyReplicaOfAShard_whenItsRemovalIsPlanned_thenThePlanWarns() throws Exception {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        try (var harness = new Harness(temp, cluster)) {
            assertThat(harness.changes.removeNode("127.0.0.1:7004").warnings())
                    .singleElement()
                    .asString()
                    .contains("1 copy instead of 2, in the shard of 127.0.0.1:7001: no replica");
        }
    }

    @Test
    void givenAReplicaWithoutItsPrimary_whenChecked_thenItIsNamed() throws Exception {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        cluster.at(WorkflowFaultTest.at(7005)).linkUp = false;

        assertThat(check(cluster, Finding.Check.REPLICA_LINK_DOWN))
                .singleElement()
                .satisfies(
                        finding -> assertThat(finding.object()).isEqualTo("node 127.0.0.1:7005"));
    }

    @Test
    void givenADeadNode_whenChecked_thenItIsToBeRestartedBeforeAnotherIsAdded() throws Exception {
        var replicaDied = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        replicaDied.at(WorkflowFaultTest.at(7004)).up = false;
        var primaryDied = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        primaryDied.failOver(primaryDied.at(WorkflowFaultTest.at(7001)));

        for (var cluster : List.of(replicaDied, primaryDied)) {
            assertThat(check(cluster, Finding.Check.NODE_UNREACHABLE)).hasSize(1);
            assertThat(check(cluster, Finding.Check.SHARD_WITHOUT_REPLICA))
                    .singleElement()
                    .satisfies(finding -> {
                        assertThat(finding.severity()).isEqualTo(Finding.Severity.WARN);
                        assertThat(finding.remedy().line()).startsWith("clusterctl up");
                    });
        }
    }

    /// Slot 100 belongs to 7001. The replicas of 7001 to 7003 are 7004 to 7006.
    @ParameterizedTest
    @CsvSource({
        "7001, migrating, 7002", "7001, migrating, 7004", "7001, migrating, 7005",
                "7001, importing, 7002",
        "7002, importing, 7001", "7002, importing, 7003", "7002, importing, 7004",
                "7002, migrating, 7003"
    })
    void givenAMarkLeftOnAPrimary_whenTheRemedyIsRun_thenItIsGoneAndNoStaleKeyIsLeft(
            int port, String mark, int peer) throws Exception {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        var holder = cluster.at(WorkflowFaultTest.at(port));
        boolean importing = mark.equals("importing");
        (importing ? holder.importing : holder.migrating)
                .put(100, cluster.at(WorkflowFaultTest.at(peer)).id);
        if (importing && port != 7001) {
            holder.data.slot(100).put(WorkflowFaultTest.keyIn(100), "stale");
        }
        List<String> remedy =
                List.of(
                        check(cluster, Finding.Check.OPEN_SLOT)
                                .getFirst()
                                .remedy()
                                .line()
                                .split(" ", -1));

        try (var harness = new Harness(temp, cluster)) {
            Plan plan =
                    harness.changes.reshard(
                            remedy.contains("--from")
                                    ? List.of(remedy.get(remedy.indexOf("--from") + 1))
                                    : List.of(),
                            remedy.get(remedy.indexOf("--to") + 1),
                            0,
                            SlotSet.parse(remedy.getLast()));
            assertThat(harness.await(harness.changes.start(plan, "", "", 0)).failure()).isNull();
        }

        assertThat(cluster.verify()).isEmpty();
        assertThat(cluster.nodes.values())
                .noneMatch(node -> node.data.keys(100).containsValue("stale"));
    }

    @Test
    void givenAMarkLeftOnAReplica_whenItsSlotIsMoved_thenTheMarkIsNoObstacle() throws Exception {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE_WHOLE.cluster();
        cluster.at(WorkflowFaultTest.at(7006))
                .importing
                .put(100, cluster.at(WorkflowFaultTest.at(7001)).id);

        assertThat(check(cluster, Finding.Check.OPEN_SLOT)).isEmpty();
        try (var harness = new Harness(temp, cluster)) {
            Plan plan = harness.changes.rebalance(Map.of("127.0.0.1:7001", 0.0), 0, false);
            assertThat(harness.await(harness.changes.start(plan, "", "", 0)).failure()).isNull();
        }
        assertThat(cluster.verify()).isEmpty();
    }

    @Test
    void givenAPrimaryWithoutAnAddress_whenChecked_thenThatIsAnError() throws Exception {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        cluster.at(WorkflowFaultTest.at(7002)).noAddress = true;

        assertThat(check(cluster, Finding.Check.NODE_UNREACHABLE))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Finding.Severity.ERROR);
                    assertThat(finding.evidence()).contains("noaddr");
                });
    }

    @Test
    void givenAnotherMemberAtAPrimarysAddress_whenChecked_thenThatIsAnErrorAndItsSlotsAreNotServed()
            throws Exception {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        try (var harness = new Harness(temp, cluster)) {
            ClusterSnapshot healthy = harness.changes.snapshot();
            var reports = new TreeMap<HostPort, ClusterSnapshot.Report>(healthy.reports());
            reports.put(
                    WorkflowFaultTest.at(7002),
                    healthy.answered(WorkflowFaultTest.at(7006)).orElseThrow());
            var snapshot = new ClusterSnapshot(healthy.topology(), reports);

            assertThat(HealthChecks.run(snapshot, false))
                    .anyMatch(finding ->
                            finding.severity() == Finding.Severity.ERROR
                                    && finding.evidence()
                                            .contains("another node has this address"));
            assertThat(snapshot.served())
                    .isEqualTo(cluster.at(WorkflowFaultTest.at(7002)).slots.complement());
        }
    }

    @Test
    void givenADeadReplicaThatOneNodeKnowsOnlyFromGossip_whenChecked_thenTheNodesAgree()
            throws Exception {
        assertThat(withUnknownPrimaryOfAReplica(false).agreed()).isTrue();
    }

    @Test
    void givenARunningReplicaThatOneNodeKnowsOnlyFromGossip_whenChecked_thenThatNodeDisagrees()
            throws Exception {
        assertThat(withUnknownPrimaryOfAReplica(true).disagreeing())
                .containsExactly(WorkflowFaultTest.at(7002));
    }

    /// {@return a snapshot in which 7002 does not know whom the replica 7006 follows}
    private ClusterSnapshot withUnknownPrimaryOfAReplica(boolean replicaIsUp) throws Exception {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        var replica = cluster.at(WorkflowFaultTest.at(7006));
        replica.up = replicaIsUp;
        try (var harness = new Harness(temp, cluster)) {
            ClusterSnapshot snapshot = harness.changes.snapshot();
            var answer = snapshot.answered(WorkflowFaultTest.at(7002)).orElseThrow();
            var view = new ArrayList<>(answer.view());
            view.removeIf(node -> node.id().equals(replica.id));
            view.addAll(
                    ClusterNodesParser.parse(
                            replica.id + " 127.0.0.1:7006@17006 slave - 0 0 0 disconnected"));
            var reports = new TreeMap<HostPort, ClusterSnapshot.Report>(snapshot.reports());
            reports.put(
                    WorkflowFaultTest.at(7002),
                    new ClusterSnapshot.Report.Answered(view, answer.info(), answer.clusterInfo()));
            return new ClusterSnapshot(snapshot.topology(), reports);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRIPT KILL", "FUNCTION KILL"})
    void givenAPrimaryThatIsBusyWithAScript_whenChecked_thenTheScriptIsToBeKilled(String kill)
            throws Exception {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        var primary = cluster.at(WorkflowFaultTest.at(7002));
        cluster.runDunlin();
        primary.record().wanted = new Durability(true, 1);
        cluster.gossip();
        cluster.gossip();
        primary.busy =
                "BUSY Redis is busy running a script. You can only call "
                        + kill
                        + " or SHUTDOWN NOSAVE.";

        for (var wanted : List.of(Finding.Check.NODE_UNREACHABLE, Finding.Check.SHARD_STOPPED)) {
            assertThat(check(cluster, wanted))
                    .singleElement()
                    .satisfies(finding -> {
                        assertThat(finding.evidence())
                                .contains("a script")
                                .doesNotContain("election");
                        assertThat(finding.remedy().line())
                                .isEqualTo("redis-cli -h 127.0.0.1 -p 7002 " + kill);
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givenALoadingNode_whenChecked_thenItIsNotCalledUnreachable(boolean answers)
            throws Exception {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        if (answers) {
            cluster.at(7002).moreInfo.put("loading", "1");
        } else {
            cluster.at(7002).busy = "LOADING Redis is loading the dataset in memory";
        }

        assertThat(check(cluster, Finding.Check.NODE_UNREACHABLE)).isEmpty();
        assertThat(check(cluster, Finding.Check.NODE_LOADING))
                .map(finding -> finding.severity() + " " + finding.object())
                .containsExactly("ERROR node 127.0.0.1:7002");
    }

    @Test
    void givenAFrozenLocalNode_whenChecked_thenStartingItIsNotTheAdvice() throws Exception {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        cluster.at(WorkflowFaultTest.at(7004)).up = false;
        cluster.at(WorkflowFaultTest.at(7004)).timesOut = true;

        assertThat(check(cluster, Finding.Check.NODE_UNREACHABLE))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.remedy().line()).isEqualTo("clusterctl status --watch");
                    assertThat(finding.remedy().note()).contains("frozen");
                });
    }
}
