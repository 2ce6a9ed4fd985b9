// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.controlplane.workflow.WorkflowFaultTest.at;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.load.Metric;
import dev.dunlin.controlplane.workflow.FakeNodeClient.Fault;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.known.JournalCodec;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.RollingRestart;
import dev.dunlin.controlplane.workflow.plan.Scale;
import dev.dunlin.controlplane.workflow.plan.Step;
import dev.dunlin.controlplane.workflow.plan.Strength;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The workflows that operate the cluster as a whole, against fake nodes.
class MaintenanceWorkflowTest {
    private static final ConfigItem APP = new ConfigItem(ConfigItem.Kind.USER, "app");
    private static final ConfigItem MIGRATION =
            new ConfigItem(ConfigItem.Kind.SETTING, "cluster-allow-replica-migration");
    private static final String HASH = "5e".repeat(32);
    private static final RollingRestart.Options RESTART =
            new RollingRestart.Options(200, false, false);

    @TempDir Path temp;

    /// Tests with several rounds replace it for each.
    private FakeCluster cluster = cluster();

    /// Each starts from three shards with a replica each. The nodes 7007 and 7008 are empty.
    enum Scenario {
        SET_USER,
        RESTART_ALL,
        DRAIN_HOST,
        DRAIN_WHOLE_SHARD,
        UNCORDON,
        REPLACE_PRIMARY,
        SCALE_OUT,
        SCALE_IN,
        SPREAD_REPLICAS,
        REBALANCE_BY_OPS;

        void prepare(FakeCluster cluster, Harness harness) throws Exception {
            switch (this) {
                case DRAIN_HOST -> locate(cluster, "/db-1", 7001, 7005);
                case DRAIN_WHOLE_SHARD -> locate(cluster, "/db-1", 7001, 7004);
                case UNCORDON ->
                        harness.complete(
                                new Maintenance(harness.changes).drain("127.0.0.1:7001", 200));
                case SCALE_IN -> harness.complete(SCALE_OUT.plan(harness.changes));
                case SPREAD_REPLICAS -> {
                    locate(cluster, "a/", 7001, 7004, 7003);
                    locate(cluster, "b/", 7002, 7005, 7006);
                }
                case REBALANCE_BY_OPS ->
                        IntStream.of(100, 101, 102)
                                .forEach(slot -> cluster.commandsOfSlot[slot] = 1000);
                case SET_USER, RESTART_ALL, REPLACE_PRIMARY, SCALE_OUT -> {}
            }
        }

        Plan plan(Changes changes) throws Exception {
            var maintenance = new Maintenance(changes);
            return switch (this) {
                case SET_USER ->
                        new ConfigurationChanges(changes).setUser("app", List.of("~app:* +@read"));
                case RESTART_ALL -> maintenance.restart(List.of(), RESTART);
                case DRAIN_HOST, DRAIN_WHOLE_SHARD -> maintenance.drain("db-1", 200);
                case UNCORDON -> maintenance.uncordon("127.0.0.1:7001");
                case REPLACE_PRIMARY -> maintenance.replace("127.0.0.1:7001", at(7007), 200);
                case SCALE_OUT ->
                        maintenance.scale(
                                new Scale.Size(4, null), List.of(at(7007), at(7008)), 200);
                case SCALE_IN -> maintenance.scale(new Scale.Size(3, null), List.of(), 200);
                case SPREAD_REPLICAS -> maintenance.spreadReplicas();
                case REBALANCE_BY_OPS ->
                        new LoadChanges(changes).rebalance(Metric.OPS, 1000, Map.of(), 0.05, false);
            };
        }

        void verify(FakeCluster cluster, Changes changes) throws Refused {
            List<FakeCluster.Node> members =
                    cluster.nodes.values().stream().filter(node -> !node.known.isEmpty()).toList();
            List<Integer> owners =
                    members.stream()
                            .filter(node -> !node.slots.isEmpty())
                            .map(node -> node.address.port())
                            .toList();
            Set<NodeId> drained = changes.drained(changes.snapshot());
            assertThat(members)
                    .allSatisfy(node ->
                            assertThat(node.configuration)
                                    .containsEntry(MIGRATION, "yes")
                                    .containsEntry(
                                            APP,
                                            "on #"
                                                    + HASH
                                                    + (this == SET_USER
                                                            ? " ~app:* +@read"
                                                            : " +@all")));
            assertThat(members)
                    .extracting(node -> node.stored)
                    .containsOnly(members.getFirst().stored);
            assertThat(members).hasSize(this == SCALE_OUT ? 8 : 6);
            assertThat(drained).hasSize(this == DRAIN_HOST || this == DRAIN_WHOLE_SHARD ? 2 : 0);
            assertThat(members)
                    .extracting(node -> node.runs)
                    .containsOnly(this == RESTART_ALL ? 2 : 1);
            assertThat(owners)
                    .isEqualTo(
                            switch (this) {
                                case DRAIN_HOST -> List.of(7002, 7003, 7004);
                                case DRAIN_WHOLE_SHARD -> List.of(7002, 7003);
                                case REPLACE_PRIMARY -> List.of(7002, 7003, 7007);
                                case SCALE_OUT -> List.of(7001, 7002, 7003, 7007);
                                case SET_USER,
                                        RESTART_ALL,
                                        UNCORDON,
                                        SCALE_IN,
                                        SPREAD_REPLICAS,
                                        REBALANCE_BY_OPS ->
                                        List.of(7001, 7002, 7003);
                            });
            if (this == SPREAD_REPLICAS) {
                assertThat(members)
                        .allMatch(node ->
                                node.primary == null
                                        || !cluster.byId(node.primary)
                                                .location
                                                .equals(node.location));
            }
            if (this == REBALANCE_BY_OPS) {
                assertThat(members.subList(0, 3))
                        .allMatch(node ->
                                node.slots.intersect(SlotSet.of(100, 101, 102)).count() == 1);
            }
        }
    }

    private static void locate(FakeCluster cluster, String location, int... ports) {
        IntStream.of(ports).forEach(port -> cluster.at(port).location = location);
    }

    private static FakeCluster cluster() {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        cluster.addNode(7007);
        cluster.addNode(7008);
        cluster.runDunlin();
        cluster.nodes.values().forEach(node -> node.configuration.put(MIGRATION, "yes"));
        return cluster;
    }

    /// Restarts each node that the running workflow asks for, as clusterctl does. No owner of slots may be among them.
    private void restartOnRequest(Harness harness, Consumer<FakeCluster.Node> effect) {
        cluster.beforeGossip =
                () ->
                        harness.runner.running().stream()
                                .flatMap(workflow ->
                                        Stream.ofNullable(workflow.progress().toRestart()))
                                .map(cluster::at)
                                .forEach(node -> {
                                    if (node.slots.isEmpty()) {
                                        node.runs++;
                                        effect.accept(node);
                                    }
                                });
    }

    static Stream<Arguments> scenarios() {
        return Stream.of(Scenario.values())
                .flatMap(scenario ->
                        Stream.of(Arguments.of(scenario, false), Arguments.of(scenario, true)));
    }

    /// A crash just before a record is the hard case, because the step has had its effect and runs again.
    @ParameterizedTest
    @MethodSource("scenarios")
    void givenACrashAtEveryRecordOfTheJournal_whenResumed_thenTheWorkflowFinishesAndNoWriteIsLost(
            Scenario scenario, boolean lossless) throws Exception {
        Workflow.Status status;
        try (var harness = new Harness(temp, cluster)) {
            harness.complete(
                    new ConfigurationChanges(harness.changes)
                            .setUser("app", List.of("#" + HASH, "+@all")));
            if (lossless) {
                harness.complete(harness.changes.lossless(0, Strength.DEFAULT));
            }
            scenario.prepare(cluster, harness);
        }
        // Each control plane dies at the first record that it would write, or else just after it.
        // So both happen for every record.
        int runs = 0;
        Runnable crash =
                () -> {
                    throw new FakeNodeClient.Crash();
                };
        try (var harness =
                new Harness(temp, cluster, new FakeNodeClient(cluster), () -> {}, crash)) {
            Plan plan = scenario.plan(harness.changes);
            assertThatThrownBy(() -> harness.run(plan)).isInstanceOf(FakeNodeClient.Crash.class);
        }
        do {
            boolean before = runs++ % 2 == 0;
            try (var harness =
                    new Harness(
                            temp,
                            cluster,
                            new FakeNodeClient(cluster),
                            before ? crash : () -> {},
                            before ? () -> {} : crash)) {
                restartOnRequest(harness, _ -> {});
                harness.runner.resume();
                status = harness.await(harness.runner.list(1).getFirst().id());
            }
        } while (!status.state().ended());

        assertThat(status.state()).as("%s", status).isEqualTo(Workflow.State.SUCCEEDED);
        assertThat(runs - 1).isEqualTo(2 * (status.plan().steps().size() + 1));
        assertThat(cluster.verify()).isEmpty();
        assertThat(cluster.nodes.values())
                .filteredOn(node -> !node.slots.isEmpty())
                .allMatch(node -> node.record().lossless == lossless);
        assertThat(Files.readString(temp.resolve(status.id() + ".journal"))).doesNotContain(HASH);
        try (var harness = new Harness(temp, cluster)) {
            scenario.verify(cluster, harness.changes);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void
            givenACrashAfterAnyCall_whenAVersionIsStored_thenAllNodesEndWithTheNewContentOrAllWithTheOld(
                    boolean oneRefuses) throws Exception {
        int call = 1;
        for (boolean crashed = true; crashed; call++) {
            cluster = cluster();
            Path directory = temp.resolve("call-" + call);
            cluster.at(7004).diskFull = oneRefuses;
            Plan plan;
            try (var harness = new Harness(directory, cluster)) {
                plan = new ConfigurationChanges(harness.changes).setUser("app", List.of("nopass"));
            }
            try (var harness =
                    new Harness(
                            directory,
                            cluster,
                            new FakeNodeClient(cluster, 1, Fault.CRASH_AFTER, call))) {
                harness.runUnchecked(plan);
                crashed = harness.crashed.getCount() == 0;
            }
            try (var harness = new Harness(directory, cluster)) {
                harness.runner.resume();
                var status = harness.await("wf-000001");

                assertThat(status.state())
                        .as("call %d: %s", call, status)
                        .isEqualTo(oneRefuses ? Workflow.State.FAILED : Workflow.State.SUCCEEDED);
                assertThat(cluster.nodes.values())
                        .as("call %d", call)
                        .filteredOn(node -> node.configuration.containsKey(APP))
                        .hasSize(oneRefuses ? 0 : 6);
                if (oneRefuses) {
                    assertThat(status.failure())
                            .asString()
                            .contains("127.0.0.1:7004: ERR cannot write", "restored as version 2")
                            .doesNotContain("already has");
                }
            }
        }
        assertThat(call).isGreaterThan(20);
    }

    @Test
    void
            givenChangesOfSeveralKinds_whenOneKindIsRolledBack_thenTheOthersStayAndTheHistoryHasNoHash()
                    throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            var configuration = new ConfigurationChanges(harness.changes);
            harness.complete(configuration.setSettings(Map.of("hz", "20")));
            harness.complete(configuration.setSettings(Map.of("HZ", "30", "timeout", "5")));
            harness.complete(configuration.setUser("app", List.of("#" + HASH)));
            harness.complete(configuration.rollBack(Set.of(ConfigItem.Kind.SETTING), null));

            assertThat(configuration.read(harness.changes.snapshot()).stored().values())
                    .isEqualTo(
                            Map.of(
                                    new ConfigItem(ConfigItem.Kind.SETTING, "hz"),
                                    "20",
                                    APP,
                                    "on #" + HASH));
            assertThat(configuration.history(Set.of(ConfigItem.Kind.USER)))
                    .singleElement()
                    .asString()
                    .contains("user app = on (password)")
                    .doesNotContain(HASH);

            harness.complete(configuration.rollBack(EnumSet.allOf(ConfigItem.Kind.class), 0L));
            assertThat(cluster.at(7006).configuration).containsOnlyKeys(MIGRATION);
            assertThatThrownBy(() -> configuration.rollBack(Set.of(ConfigItem.Kind.USER), 9L))
                    .hasMessageContaining("no version 9");
        }
    }

    @Test
    void givenANodeThatIsOlderOrRefuses_whenAChangeIsPlanned_thenItIsRefusedBeforeAnyNodeChanges()
            throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            var configuration = new ConfigurationChanges(harness.changes);
            assertThatThrownBy(() -> configuration.setSettings(Map.of("hz", "invalid")))
                    .hasMessageContaining("refused by 127.0.0.1:7001");
            assertThatThrownBy(() -> configuration.setSettings(Map.of("requirepass", "secret")))
                    .hasMessageContaining("holds a secret");
            assertThatThrownBy(() -> configuration.setUser("app", List.of("on", ">hunter2")))
                    .hasMessageContaining("SHA-256")
                    .hasMessageNotContaining("hunter2");
            cluster.at(7006).stored = null;
            assertThatThrownBy(configuration::sync)
                    .hasMessageContaining("127.0.0.1:7006 runs Redis or Valkey");
        }
    }

    @Test
    void givenAUserThatIsDeletedAfterThePlan_whenNodesRestartWithoutIt_thenTheRestartGoesOn()
            throws Exception {
        cluster.nodes.values().forEach(node -> node.configuration.put(APP, "on"));
        try (var harness = new Harness(temp, cluster)) {
            restartOnRequest(harness, _ -> {});
            Plan restart = Scenario.RESTART_ALL.plan(harness.changes);
            harness.complete(
                    new ConfigurationChanges(harness.changes)
                            .remove(ConfigItem.Kind.USER, List.of("app")));

            assertThat(harness.run(restart).state()).isEqualTo(Workflow.State.SUCCEEDED);
        }
    }

    @Test
    void givenAUserThatIsNotStored_whenTheFirstReplicaLosesItInARestart_thenNoOtherNodeIsRestarted()
            throws Exception {
        cluster.nodes.values().forEach(node -> node.configuration.put(APP, "on"));
        try (var harness = new Harness(temp, cluster)) {
            restartOnRequest(harness, node -> node.configuration.remove(APP));

            var status = harness.run(Scenario.RESTART_ALL.plan(harness.changes));

            assertThat(status.failure())
                    .asString()
                    .contains(
                            "127.0.0.1:7004 has come back without the user app",
                            "clusterctl user set app");
            assertThat(cluster.nodes.values()).filteredOn(node -> node.runs > 1).hasSize(1);
        }
    }

    @Test
    void givenNodesWhoseWarmUpNeverEnds_whenRestarted_thenEachLeadsOnlyAfterTheTimeLimit()
            throws Exception {
        var uptimes = new HashMap<FakeCluster.Node, Integer>();
        var uptimesOfPrimaries = new TreeSet<Integer>();
        try (var harness = new Harness(temp, cluster)) {
            restartOnRequest(harness, node -> uptimes.put(node, 0));
            Runnable restart = cluster.beforeGossip;
            cluster.beforeGossip =
                    () -> {
                        restart.run();
                        uptimes.replaceAll((node, seconds) -> {
                            node.moreInfo.put("warming_up", "1");
                            node.moreInfo.put("uptime_in_seconds", seconds.toString());
                            if (node.isPrimary()) {
                                uptimesOfPrimaries.add(seconds);
                            }
                            return seconds + 5;
                        });
                    };

            harness.complete(Scenario.RESTART_ALL.plan(harness.changes));
        }

        assertThat(uptimesOfPrimaries.first()).isGreaterThanOrEqualTo(75);
    }

    @Test
    void givenAnotherNodeDiesDuringARestart_whenTheNextNodeIsDue_thenTheWorkflowStops()
            throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            restartOnRequest(harness, _ -> cluster.at(7006).up = false);

            var status = harness.run(Scenario.RESTART_ALL.plan(harness.changes));

            assertThat(status.failure())
                    .asString()
                    .contains("cannot restart 127.0.0.1:7005 now: 127.0.0.1:7006 does not answer");
            assertThat(cluster.nodes.values()).filteredOn(node -> node.runs > 1).hasSize(1);
        }
    }

    @Test
    void givenAShardThatWouldRefuseWrites_whenARestartIsPlanned_thenItNeedsAllowDowntime()
            throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            var maintenance = new Maintenance(harness.changes);
            harness.complete(harness.changes.removeNode("127.0.0.1:7006"));

            assertThatThrownBy(() -> maintenance.restart(List.of(), RESTART))
                    .hasMessageContaining("127.0.0.1:7003 has no replica");
            assertThat(maintenance.restart(List.of("127.0.0.1:7004"), RESTART).steps()).hasSize(1);
            assertThat(
                            maintenance
                                    .restart(List.of(), new RollingRestart.Options(0, true, false))
                                    .warnings())
                    .singleElement()
                    .asString()
                    .contains("loses the data");
            cluster.at(7001)
                    .configuration
                    .put(new ConfigItem(ConfigItem.Kind.SETTING, "min-replicas-to-write"), "1");
            assertThatThrownBy(() -> maintenance.restart(List.of("127.0.0.1:7004"), RESTART))
                    .hasMessageContaining("min-replicas-to-write is 1");
        }
    }

    @Test
    void givenADrainedPrimaryWithoutSlots_whenRebalanced_thenItGetsSlotsOnlyAfterUncordon()
            throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            Scenario.DRAIN_WHOLE_SHARD.prepare(cluster, harness);
            Plan drain = Scenario.DRAIN_WHOLE_SHARD.plan(harness.changes);
            assertThat(drain.steps().get(1).text())
                    .isEqualTo(
                            "set cluster-allow-replica-migration no at 127.0.0.1:7001, 127.0.0.1:7004");
            harness.complete(drain);

            assertThat(harness.changes.rebalance(Map.of(), 0.02, false).steps()).isEmpty();
            assertThat(
                            harness.changes
                                    .reshard(List.of(), "127.0.0.1:7001", 1, SlotSet.EMPTY)
                                    .warnings())
                    .contains("127.0.0.1:7001 is drained, and gets slots");

            harness.complete(new Maintenance(harness.changes).uncordon("db-1"));
            assertThat(harness.changes.rebalance(Map.of(), 0.02, false).slotsToMove())
                    .isEqualTo(5461);
        }
    }

    @Test
    void givenNewNodesInTwoZones_whenReplicasAreAdded_thenEachGoesToTheShardInTheOtherZone()
            throws Exception {
        cluster.addNode(7009);
        cluster.runDunlin();
        locate(cluster, "a/", 7001, 7004, 7002, 7005, 7007);
        locate(cluster, "b/", 7003, 7006, 7008, 7009);
        try (var harness = new Harness(temp, cluster)) {
            var maintenance = new Maintenance(harness.changes);
            var size = new Scale.Size(null, 2);
            assertThat(HealthChecks.run(harness.changes.snapshot(), false))
                    .filteredOn(finding -> finding.check() == Finding.Check.SHARED_ZONE)
                    .hasSize(3);
            assertThat(maintenance.nodesNeeded(size)).isEqualTo(3);

            harness.complete(maintenance.scale(size, List.of(at(7007), at(7008), at(7009)), 0));

            assertThat(HealthChecks.run(harness.changes.snapshot(), false)).isEmpty();
            assertThat(maintenance.scale(size, List.of(), 0).steps()).isEmpty();
        }
    }

    @Test
    void givenOneSlotWithMostOfTheLoad_whenPlannedByOps_thenThePlanNamesItAndItCanBeIsolated()
            throws Exception {
        Arrays.fill(cluster.commandsOfSlot, 1);
        cluster.commandsOfSlot[100] = 20_000;
        try (var harness = new Harness(temp, cluster)) {
            var load = new LoadChanges(harness.changes);
            assertThat(load.rebalance(Metric.OPS, 1000, Map.of(), 0.05, false).warnings())
                    .singleElement()
                    .asString()
                    .contains("slot 100 has 100% of its load");

            harness.complete(load.isolate(100));

            assertThat(cluster.at(7001).slots).isEqualTo(SlotSet.of(100));
            assertThat(load.rebalance(Metric.OPS, 1000, Map.of(), 0.05, false).steps()).isEmpty();
            assertThat(cluster.verify()).isEmpty();
        }
    }

    @Test
    void givenASmallImbalanceOrFewCommands_whenPlannedByOps_thenNothingMoves() throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            var load = new LoadChanges(harness.changes);
            IntStream.of(1, 2, 3).forEach(slot -> cluster.commandsOfSlot[slot] = 100);
            Plan idle = load.rebalance(Metric.OPS, 1000, Map.of(), 0.05, false);
            assertThat(idle.steps()).isEmpty();
            assertThat(idle.warnings()).singleElement().asString().contains("too few");

            Arrays.fill(cluster.commandsOfSlot, 4, Slot.COUNT, 1);
            assertThat(load.rebalance(Metric.OPS, 1000, Map.of(), 0.05, false).steps()).isEmpty();
            assertThat(load.rebalance(Metric.OPS, 1000, Map.of(), 0.01, false).steps())
                    .isNotEmpty();
        }
    }

    @Test
    void givenALaggingReplica_whenSlotsMove_thenTheMigrationPausesButEnds() throws Exception {
        var tookMs = new ArrayList<Long>();
        for (long lagBytes : List.of(0L, 100L << 20)) {
            cluster = cluster();
            cluster.at(7005).lagBytes = lagBytes;
            try (var harness = new Harness(temp.resolve("lag-" + lagBytes), cluster)) {
                var status =
                        harness.run(
                                harness.changes.reshard(
                                        List.of(),
                                        "127.0.0.1:7002",
                                        0,
                                        SlotSet.of(new SlotRange(0, 3000))));
                assertThat(status.state()).isEqualTo(Workflow.State.SUCCEEDED);
                tookMs.add(status.endedMs() - status.createdMs());
            }
        }
        // The time is virtual.
        assertThat(tookMs.getLast()).isBetween(tookMs.getFirst() * 3 / 2, tookMs.getFirst() * 5);
    }

    @Test
    void givenTheJournalOfAnOlderRelease_whenItsStepIsRead_thenItWaitsForThatNodeAsLongAsBefore()
            throws Exception {
        String json =
                "{\"step\":\"awaitClients\",\"node\":{\"address\":\"127.0.0.1:7001\",\"busPort\":17001,\"id\":\""
                        + "a".repeat(40)
                        + "\"}}";

        assertThat(JournalCodec.read(json, Step.class))
                .isEqualTo(
                        new Step.AwaitClients(
                                List.of(
                                        new Step.Member(
                                                new NodeId("a".repeat(40)), at(7001), 17001)),
                                0));
    }
}
