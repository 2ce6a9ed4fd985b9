// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.workflow.journal.Order;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.DurabilityChoice;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Scale;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Which workflows wait for the warm-up of nodes, in virtual time.
class WarmUpWaitTest {
    private static final long WARM_UP_SECONDS = 20;

    @TempDir Path temp;

    private FakeCluster cluster = new FakeCluster();
    private final List<String> stalls = new ArrayList<>();
    private boolean ledWhileCold;
    private long seconds;

    /// The node that is cold in each.
    enum Planned {
        CREATE(7001),
        CREATE_WITH_COLD_REPLICA(7006),
        ADD_PRIMARY(7007),
        ADD_REPLICA(7007),
        SCALE(7007),
        FAILOVER(7004);

        final int coldPort;

        Planned(int coldPort) {
            this.coldPort = coldPort;
        }

        boolean creates() {
            return this == CREATE || this == CREATE_WITH_COLD_REPLICA;
        }

        Plan plan(Changes changes) throws Exception {
            return switch (this) {
                case CREATE, CREATE_WITH_COLD_REPLICA ->
                        new Creations(changes)
                                .create(
                                        at(7001, 7006),
                                        1,
                                        false,
                                        new DurabilityChoice.Request(null, false));
                case ADD_PRIMARY -> changes.addNode(at(7007, 7007).getFirst(), false, "", true);
                case ADD_REPLICA -> changes.addNode(at(7007, 7007).getFirst(), true, "", false);
                case SCALE ->
                        new Maintenance(changes)
                                .scale(new Scale.Size(4, null), at(7007, 7008), 200);
                case FAILOVER -> changes.failover("127.0.0.1:7004", false);
            };
        }
    }

    private interface Planning {
        Plan plan(Changes changes) throws Exception;
    }

    private static List<HostPort> at(int from, int to) {
        return IntStream.rangeClosed(from, to)
                .mapToObj(port -> new HostPort("127.0.0.1", port))
                .toList();
    }

    private void startNodes(boolean blank) {
        if (!blank) {
            cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        }
        IntStream.rangeClosed(blank ? 7001 : 7007, 7008).forEach(cluster::addNode);
        cluster.runDunlin();
    }

    /// The uptime stays at 1 s, as that of a node which restarts again and again.
    private void run(Planning planning, int coldPort, long coldSeconds, Order order)
            throws Exception {
        FakeCluster.Node cold = cluster.at(coldPort);
        cold.moreInfo.put("warming_up", "1");
        cold.moreInfo.put("uptime_in_seconds", "1");
        try (var harness = new Harness(temp, cluster)) {
            cluster.beforeGossip =
                    () -> {
                        ledWhileCold |=
                                !cold.slots.isEmpty() && cold.moreInfo.containsKey("warming_up");
                        harness.runner
                                .running()
                                .forEach(running -> stalls.add(running.progress().stallReason()));
                        if (TimeUnit.NANOSECONDS.toSeconds(harness.pacer.nowNs()) >= coldSeconds) {
                            cold.moreInfo.remove("warming_up");
                        }
                    };
            var ended = harness.await(harness.changes.start(planning.plan(harness.changes), order));
            assertThat(ended.state()).as("%s", ended).isEqualTo(Workflow.State.SUCCEEDED);
            seconds = TimeUnit.NANOSECONDS.toSeconds(harness.pacer.nowNs());
        }
    }

    @ParameterizedTest
    @EnumSource
    void givenAColdNode_whenWorkIsPlanned_thenItWaitsAndSaysSo(Planned work) throws Exception {
        startNodes(work.creates());

        run(work::plan, work.coldPort, WARM_UP_SECONDS, Order.own("", "", 0));

        assertThat(seconds).isBetween(WARM_UP_SECONDS, 2 * WARM_UP_SECONDS);
        assertThat(ledWhileCold).isFalse();
        assertThat(stalls).contains("127.0.0.1:" + work.coldPort + " is warming up (3 s)");
    }

    @ParameterizedTest
    @EnumSource
    void givenTheOptionNotToWait_whenWorkIsPlanned_thenItEndsAtOnceAndTheJournalHasTheOption(
            Planned work) throws Exception {
        startNodes(work.creates());

        run(work::plan, work.coldPort, Long.MAX_VALUE, Order.own("", "", 0).withoutWaitForWarmUp());

        assertThat(stalls).noneMatch(stall -> stall.contains("warming up"));
        try (var restarted = new Harness(temp, cluster)) {
            assertThat(restarted.runner.list(1).getFirst().order().noWaitWarmUp()).isTrue();
        }
    }

    @Test
    void givenAWarmUpWithoutEnd_whenAFailoverWaits_thenItGoesOnAtTheTimeLimit() throws Exception {
        startNodes(false);

        run(Planned.FAILOVER::plan, 7004, Long.MAX_VALUE, Order.own("", "", 0));

        assertThat(seconds).isBetween(75L, 80L);
        assertThat(cluster.at(7004).isPrimary()).isTrue();
    }

    @Test
    void givenANewReplica_whenItDiesInItsWarmUp_thenTheWorkflowFailsAndNamesIt() throws Exception {
        startNodes(false);
        FakeCluster.Node cold = cluster.at(7007);
        cold.moreInfo.put("warming_up", "1");
        cold.moreInfo.put("uptime_in_seconds", "1");
        try (var harness = new Harness(temp, cluster)) {
            cluster.beforeGossip =
                    () ->
                            cold.up &=
                                    harness.runner.running().stream()
                                            .noneMatch(running ->
                                                    running.progress()
                                                            .stallReason()
                                                            .contains("warming up (3 s)"));

            var ended =
                    harness.await(
                            harness.changes.start(
                                    Planned.ADD_REPLICA.plan(harness.changes),
                                    Order.own("", "", 0)));

            assertThat(ended.state()).isEqualTo(Workflow.State.FAILED);
            assertThat(ended.toString()).contains("reach 127.0.0.1:7007 after its warm-up");
        }
    }

    @Test
    void givenAColdReplica_whenItsPrimaryIsDrained_thenNothingWaits() throws Exception {
        startNodes(false);

        run(
                changes -> new Maintenance(changes).drain("127.0.0.1:7001", 200),
                7004,
                Long.MAX_VALUE,
                Order.own("", "", 0));

        assertThat(cluster.at(7004).isPrimary()).isTrue();
        assertThat(stalls).noneMatch(stall -> stall.contains("warming up"));
    }

    @Test
    void givenAColdReplica_whenAFailoverIsForced_thenNothingWaits() throws Exception {
        startNodes(false);

        run(
                changes -> changes.failover("127.0.0.1:7004", true),
                7004,
                Long.MAX_VALUE,
                Order.own("", "", 0));

        assertThat(cluster.at(7004).isPrimary()).isTrue();
        assertThat(stalls).noneMatch(stall -> stall.contains("warming up"));
    }
}
