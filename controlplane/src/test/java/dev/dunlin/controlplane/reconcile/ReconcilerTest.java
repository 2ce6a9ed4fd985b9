// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.workflow.FakeCluster;
import dev.dunlin.controlplane.workflow.FakeNodeClient;
import dev.dunlin.controlplane.workflow.FakeNodeClient.Fault;
import dev.dunlin.controlplane.workflow.Harness;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.testkit.Repetition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster that is kept in its wanted state, through whole series of events: fake nodes with clients that write all the time,
/// real rules, real workflows, virtual time.
class ReconcilerTest {
    private static final int TURNS_MAX = 400;

    @TempDir private Path temp;

    private final FakeCluster cluster = new FakeCluster();
    private final FakePlatform platform = new FakePlatform();

    @Test
    void givenBlankNodes_whenKept_thenTheFirstOfEachShardLeadsIt() throws Exception {
        keep(layout(3, 1));

        assertShards(3, 1);
    }

    @Test
    void givenMoreShards_whenKept_thenEachHasItsShare() throws Exception {
        keep(layout(3, 1));

        keep(layout(5, 1));

        assertShards(5, 1);
    }

    @Test
    void givenPodsOfAnUnfinishedUpgrade_whenKept_thenOthersAreRepairedAndTheyJoinOnlyAfterIt()
            throws Exception {
        Layout before = layout(3, 1);
        keep(before);
        Layout larger = layout(4, 2);
        platform.provisional.addAll(larger.places());
        before.places().forEach(platform.provisional::remove);
        cluster.loseVolume(node(1, 1));

        try (var kept = new Kept(larger, Fault.NONE, 0)) {
            for (int turn = 0; turn < 10; turn++) {
                kept.turn();
            }
            assertThat(kept.reconciler.status()).contains("repeat helm upgrade");
        }
        assertThat(members()).hasSize(6);
        assertShards(3, 1);

        platform.provisional.clear();
        keep(larger);
        assertShards(4, 2);
    }

    @Test
    void givenFewerShards_whenKept_thenTheOthersAreEmptyAndForgotten() throws Exception {
        keep(layout(5, 1));

        keep(layout(3, 1));

        assertShards(3, 1);
        assertThat(node(3, 0).slots.isEmpty()).isTrue();
        assertThat(members()).hasSize(6);
    }

    @Test
    void givenAScaleInThatDoesNotFit_whenKept_thenItWaitsUntilRestartsHaveRaisedTheLimits()
            throws Exception {
        keep(layout(4, 1));
        Layout smaller = layout(3, 1);
        smaller.places().forEach(place -> cluster.at(place).maxMemory = 1000);
        var slots = node(3, 0).slots;

        try (var kept = new Kept(smaller, Fault.NONE, 0)) {
            kept.turn();
            assertThat(kept.reconciler.status()).contains("not enough memory");
        }
        assertThat(node(3, 0).slots).isEqualTo(slots);

        platform.outdated.addAll(smaller.places());
        keep(smaller);
        assertShards(3, 1);
    }

    @Test
    void givenAUsersReasonLikeTheReconcilers_whenItsWorkflowRuns_thenItIsNotCancelled()
            throws Exception {
        keep(layout(3, 1));

        try (var kept = new Kept(layout(3, 1), Fault.NONE, 0)) {
            kept.client.afterMigrate = kept.reconciler::turn;
            kept.client.afterMigrateSlots = kept.reconciler::turn;
            var plan =
                    kept.harness.changes.reshard(
                            List.of(), node(0, 0).address.toString(), 200, SlotSet.EMPTY);

            assertThat(kept.harness.run(plan, "keep the hot shard small").state())
                    .isEqualTo(Workflow.State.SUCCEEDED);
            assertThat(kept.reconciler.status()).contains("which a user started");
        }
    }

    @Test
    void givenMoreAndFewerReplicas_whenKept_thenTheyJoinAndLeave() throws Exception {
        keep(layout(3, 1));

        keep(layout(3, 2));
        assertShards(3, 2);

        keep(layout(3, 1));
        assertShards(3, 1);
        assertThat(members()).hasSize(6);
    }

    @Test
    void givenAReplicaThatMovedByItself_whenKept_thenItComesBack() throws Exception {
        keep(layout(3, 1));
        node(1, 1).primary = node(0, 0).id;

        keep(layout(3, 1));

        assertShards(3, 1);
    }

    @Test
    void givenAPrimaryWithoutItsVolume_whenKept_thenItIsAReplicaOfItsShard() throws Exception {
        keep(layout(3, 1));
        cluster.loseVolume(node(1, 0));

        keep(layout(3, 1));

        assertThat(node(1, 1).isPrimary()).isTrue();
        assertThat(node(1, 0).primary).isEqualTo(node(1, 1).id);
        assertThat(members()).hasSize(6);
        assertThat(cluster.verify()).isEmpty();
    }

    @Test
    void givenAScaleInTakenBackHalfway_whenKept_thenNothingIsLostAndAllShardsServe()
            throws Exception {
        keep(layout(5, 1));
        for (int turns = 1; turns < 12; turns += 2) {
            keepFor(layout(3, 1), turns);

            keep(layout(5, 1));

            assertShards(5, 1);
        }
    }

    @Test
    void givenACrashAtAnyCall_whenStartedAgain_thenTheClusterIsAsWanted() throws Exception {
        for (int call = 5; call < 4_000; call += 997 * Repetition.of(2, 1)) {
            for (Fault fault : List.of(Fault.CRASH_BEFORE, Fault.CRASH_AFTER)) {
                keep(layout(5, 1), fault, call);
                keep(layout(5, 1));
                assertShards(5, 1);

                keep(layout(3, 1), fault, call);
                keep(layout(3, 1));
                assertShards(3, 1);
            }
        }
    }

    @Test
    void givenAShardWithoutAnyOfItsVolumes_whenKept_thenItServesAgainWithoutData()
            throws Exception {
        keep(layout(3, 1));
        var slots = node(1, 0).slots;
        node(1, 1).up = false;
        cluster.loseVolume(node(1, 0));
        cluster.loseVolume(node(1, 1));
        cluster.forgetWritesTo(slots);

        keep(layout(3, 1));

        assertShards(3, 1);
        assertThat(members()).hasSize(6);
    }

    @Test
    void givenOneCopyThatIsOnlyAway_whenTheOthersVolumeIsLost_thenNothingIsGivenUp()
            throws Exception {
        keep(layout(3, 1));
        node(1, 1).up = false;
        cluster.loseVolume(node(1, 0));

        try (var kept = new Kept(layout(3, 1), Fault.NONE, 0)) {
            for (int turn = 0; turn < 20; turn++) {
                kept.turn();
            }
            assertThat(kept.reconciler.status()).contains("its data may be at 127.0.0.1:7011");
        }
        assertThat(node(1, 0).slots.isEmpty()).isTrue();
    }

    @Test
    void givenANewVersion_whenKept_thenReplicasRestartFirstAndPrimariesHandOverBefore()
            throws Exception {
        keep(layout(3, 1));
        var layout = layout(3, 1);
        platform.outdated.addAll(layout.places());
        platform.surplus = Optional.of(new Platform.Surplus(3, Set.of("gone"), 0));

        keep(layout);

        assertThat(platform.restarted.subList(0, 3))
                .extracting(HostPort::port)
                .containsExactly(7001, 7011, 7021);
        assertThat(platform.restarted.subList(3, 6))
                .extracting(HostPort::port)
                .containsExactly(7000, 7010, 7020);
        assertThat(platform.ledWhenRestarted).isEmpty();
        assertThat(cluster.verify()).isEmpty();
    }

    @Test
    void givenColdNodes_whenKept_thenTheFirstInstallWaitsAndARepairDoesNot() throws Exception {
        var stalls = new LinkedHashSet<String>();
        Layout layout = layout(3, 1);
        try (var kept = new Kept(layout, Fault.NONE, 0)) {
            cluster.beforeGossip =
                    () -> {
                        cluster.nodes
                                .values()
                                .forEach(node ->
                                        node.moreInfo.putAll(
                                                Map.of(
                                                        "warming_up",
                                                        "1",
                                                        "uptime_in_seconds",
                                                        "1")));
                        kept.harness
                                .runner
                                .running()
                                .forEach(running -> stalls.add(running.progress().stallReason()));
                    };
            cluster.beforeGossip.run();
            kept.turn();
            assertThat(stalls).contains("6 nodes are warming up (74 s)");
            assertShards(3, 1);

            stalls.clear();
            cluster.loseVolume(node(1, 1));
            cluster.beforeGossip.run();
            for (int turn = 0; turn < TURNS_MAX; turn++) {
                kept.turn();
            }
        }

        assertShards(3, 1);
        assertThat(stalls).noneMatch(stall -> stall.contains("warming up"));
    }

    @Test
    void givenAReplicaThatWarmsUp_whenItsPrimaryIsOutdated_thenTheHandoverWaitsForALimitedTime()
            throws Exception {
        keep(layout(3, 1));
        platform.outdated.add(node(0, 0).address);
        node(0, 1).moreInfo.put("warming_up", "1");
        node(0, 1).moreInfo.put("uptime_in_seconds", "74");

        try (var kept = new Kept(layout(3, 1), Fault.NONE, 0)) {
            kept.turn();
            assertThat(kept.reconciler.status()).isEqualTo("127.0.0.1:7001 is warming up");
        }
        assertThat(node(0, 0).isPrimary()).isTrue();

        node(0, 1).moreInfo.put("uptime_in_seconds", "75");
        keep(layout(3, 1));

        assertThat(node(0, 1).isPrimary()).isTrue();
        assertThat(platform.restarted).containsExactly(node(0, 0).address);
    }

    @Test
    void givenARestartThatThePlatformDefers_whenKept_thenItWaitsWithoutBackingOff()
            throws Exception {
        keep(layout(3, 1));
        platform.outdated.add(node(0, 1).address);
        platform.budgetUsedUp = true;

        try (var kept = new Kept(layout(3, 1), Fault.NONE, 0)) {
            assertThat(kept.reconciler.turn()).isEqualTo(kept.reconciler.turn());
            assertThat(kept.reconciler.status()).isEqualTo("the budget is used up");
        }
    }

    @Test
    void givenANodeThatCannotStart_whenItsSettingsAreMended_thenItIsRestartedWhateverElseIsMissing()
            throws Exception {
        keep(layout(3, 1));
        node(0, 1).up = false;
        platform.outdated.add(node(0, 1).address);

        keepFor(layout(3, 1), 1);

        assertThat(platform.restarted).containsExactly(node(0, 1).address);
    }

    @Test
    void givenANewCluster_whenItsNodesAreLaterStartedWithPrimariesAsVoters_thenThatWins()
            throws Exception {
        keep(dunlins(3, 1, ""));
        assertThat(members()).allMatch(node -> node.voters().equals("all"));

        keep(dunlins(3, 1, "primaries"));

        assertThat(members()).allMatch(node -> node.voters().equals("primaries"));
    }

    @Test
    void givenAClusterOfAnEarlierRelease_whenUpgraded_thenOnlyPrimariesVote() throws Exception {
        keep(layout(3, 1));

        keep(dunlins(3, 1, ""));

        assertThat(members()).allMatch(node -> node.voters().equals("primaries"));
    }

    @Test
    void givenNodesBefore130_whenThePlatformHasANewImage_thenNoneRestartsUntilTheyRun130()
            throws Exception {
        Layout layout = layout(3, 1);
        keep(layout);
        members().forEach(node -> node.moreInfo.put("dunlin_version", "1.2.0"));
        platform.outdated.addAll(layout.places());
        node(2, 1).up = false;

        try (var kept = new Kept(layout, Fault.NONE, 0)) {
            kept.turn();
            assertThat(kept.reconciler.status()).contains("runs Dunlin 1.2.0", "to 1.3.0 first");
        }
        assertThat(platform.restarted).isEmpty();

        node(2, 1).up = true;
        members().forEach(node -> node.moreInfo.put("dunlin_version", "1.3.0"));
        keep(layout);
        assertThat(platform.restarted).hasSize(6);
    }

    @Test
    void givenOneShard_whenItGrowsAndRestartsWithoutTheDirective_thenAllStillVote()
            throws Exception {
        keep(dunlins(1, 2, "all"));
        Layout grown = dunlins(3, 2, "");
        layout(1, 2).places().forEach(place -> cluster.at(place).ownVoters = "all");

        keep(grown);
        keep(dunlins(3, 2, ""));

        assertThat(members()).hasSize(9).allMatch(node -> node.voters().equals("all"));
    }

    @Test
    void givenALostMajorityThatMayReturn_whenABlankNodeAppears_thenNothingIsStarted()
            throws Exception {
        keep(dunlins(3, 1, ""));
        for (FakeCluster.Node node : List.of(node(0, 1), node(1, 1))) {
            node.up = false;
            node.failed = true;
        }
        cluster.loseVolume(node(2, 1));

        try (var kept = new Kept(dunlins(3, 1, ""), Fault.NONE, 0)) {
            kept.turn();

            assertThat(kept.reconciler.status())
                    .contains("no majority")
                    .endsWith("clusterctl recover");
            assertThat(kept.harness.runner.list(10)).hasSize(1);
        }
    }

    @Test
    void givenAMajorityThatWasLostWithItsVolumes_whenKept_thenItIsRecoveredAndTheBlankNodesJoin()
            throws Exception {
        keep(dunlins(3, 1, ""));
        for (int shard = 0; shard < 3; shard++) {
            cluster.loseVolume(node(shard, 1));
        }

        try (var kept = new Kept(dunlins(3, 1, ""), Fault.NONE, 0)) {
            kept.turn();
            assertThat(kept.reconciler.status()).startsWith("recover without 3 nodes");
        }
        keep(dunlins(3, 1, ""));

        assertShards(3, 1);
    }

    @Test
    void givenANodeThatWasDeclaredLost_whenItReturns_thenItKeepsItsDataUntilAllSlotsAreServed()
            throws Exception {
        keep(dunlins(3, 1, ""));
        FakeCluster.Node lost = node(1, 0);
        lost.declaredLost = true;
        lost.failed = true;

        keepFor(layout(3, 1), 5);
        assertThat(lost.declaredLost).isTrue();

        cluster.failOver(lost);
        cluster.forgetEverywhere(lost);
        lost.primary = null;
        lost.up = true;
        lost.failed = false;
        lost.setAsideRefusal = "no room";
        assertThat(statusAfterATurn()).contains("waiting", "cannot be set aside: no room");
        assertThat(lost.declaredLost).isTrue();

        lost.setAsideRefusal = "";
        keep(layout(3, 1));

        assertThat(lost.setAside)
                .singleElement()
                .satisfies(copy -> assertThat(copy.keys()).isNotEmpty());
        assertThat(lost.declaredLost).isFalse();
        assertThat(lost.primary).isEqualTo(node(1, 1).id);
        assertShards(3, 1);
    }

    @Test
    void givenALostNodeOfAnEarlierRelease_whenItReturnsWithKeys_thenItIsNotReset()
            throws Exception {
        keep(layout(3, 1));
        FakeCluster.Node lost = node(1, 0);
        cluster.failOver(lost);
        cluster.forgetEverywhere(lost);
        lost.declaredLost = true;
        lost.up = true;
        lost.moreInfo.put("db0", "keys=5,expires=0");

        assertThat(statusAfterATurn()).contains("cannot set its keys aside");
        assertThat(lost.declaredLost).isTrue();
    }

    private String statusAfterATurn() throws Exception {
        try (var kept = new Kept(layout(3, 1), Fault.NONE, 0)) {
            kept.turn();
            return kept.reconciler.status();
        }
    }

    /// @param voters the `cluster-voters` that every node is started with
    private Layout dunlins(int shards, int replicas, String voters) {
        Layout layout = layout(shards, replicas);
        cluster.runDunlin();
        cluster.nodes.values().forEach(node -> node.ownVoters = voters);
        return layout;
    }

    /// Records what it is told to do.
    private final class FakePlatform implements Platform {
        boolean budgetUsedUp;
        final Set<HostPort> outdated = new HashSet<>();
        final Set<HostPort> provisional = new HashSet<>();
        final List<HostPort> restarted = new ArrayList<>();
        final List<HostPort> ledWhenRestarted = new ArrayList<>();
        Optional<Surplus> surplus = Optional.empty();

        @Override
        public Facts observe(Layout layout) {
            return new Facts(outdated, provisional, "", surplus, List.of());
        }

        @Override
        public void restart(HostPort place) throws NotNow {
            if (budgetUsedUp) {
                throw new NotNow("the budget is used up");
            }
            outdated.remove(place);
            restarted.add(place);
            cluster.at(place).maxMemory = 0;
            if (!cluster.at(place).slots.isEmpty()) {
                ledWhenRestarted.add(place);
            }
        }

        @Override
        public void drop(Surplus dropped) {
            surplus = Optional.empty();
        }

        @Override
        public void report(Notice notice) {}

        @Override
        public void close() {}
    }

    /// The port shows which node it is: 7000 + 10 * shard + pod.
    private Layout layout(int shards, int replicas) {
        var places = new ArrayList<HostPort>();
        for (int shard = 0; shard < shards; shard++) {
            for (int pod = 0; pod <= replicas; pod++) {
                var place = new HostPort("127.0.0.1", 7000 + 10 * shard + pod);
                if (!cluster.nodes.containsKey(place)) {
                    cluster.addNode(place.port());
                }
                places.add(place);
            }
        }
        return Layout.of(places, shards, replicas);
    }

    private FakeCluster.Node node(int shard, int pod) {
        return cluster.at(7000 + 10 * shard + pod);
    }

    private void keep(Layout layout) throws Exception {
        keep(layout, Fault.NONE, 0);
    }

    private void keep(Layout layout, Fault fault, int faultAtCall) throws Exception {
        var said = new LinkedHashSet<String>();
        try (var kept = new Kept(layout, fault, faultAtCall)) {
            for (int turn = 0; turn < TURNS_MAX && !kept.crashed(); turn++) {
                kept.turn();
                said.add(kept.reconciler.status());
                if (kept.reconciler.status().equals(new Decision.Converged().text())) {
                    return;
                }
            }
            assertThat(kept.crashed()).as("not as wanted after %s", said).isTrue();
        }
    }

    private void keepFor(Layout layout, int turns) throws Exception {
        try (var kept = new Kept(layout, Fault.NONE, 0)) {
            for (int turn = 0; turn < turns; turn++) {
                kept.reconciler.turn();
            }
        }
    }

    private List<FakeCluster.Node> members() {
        return cluster.nodes.values().stream()
                .filter(node -> cluster.view(node).size() > 1)
                .toList();
    }

    private void assertShards(int shards, int replicas) {
        assertThat(cluster.verify()).isEmpty();
        for (int shard = 0; shard < shards; shard++) {
            int leaders = 0;
            for (int pod = 0; pod <= replicas; pod++) {
                FakeCluster.Node node = node(shard, pod);
                if (node.isPrimary()) {
                    leaders++;
                    assertThat(node.slots.count())
                            .as("slots of %s", node.address)
                            .isBetween(16_384 / shards * 97 / 100, 16_384 / shards * 103 / 100 + 1);
                } else {
                    assertThat(cluster.byId(requireNonNull(node.primary)).address.port() / 10)
                            .as("shard of %s", node.address)
                            .isEqualTo(node.address.port() / 10);
                }
            }
            assertThat(leaders).as("primaries of shard %d", shard).isEqualTo(1);
        }
    }

    /// A control plane that keeps the cluster in its wanted state. The test runs every turn of the reconciler.
    private final class Kept implements AutoCloseable {
        private final FakeNodeClient client;
        private final Harness harness;
        private final Reconciler reconciler;
        private boolean crashed;

        Kept(Layout layout, Fault fault, int faultAtCall) throws IOException {
            client = new FakeNodeClient(cluster, 1, fault, faultAtCall);
            harness = new Harness(temp, cluster, client);
            reconciler =
                    new Reconciler(
                            layout,
                            client,
                            harness.known,
                            harness.changes,
                            harness.runner,
                            platform,
                            harness.pacer,
                            Harness.SameThread::new);
            harness.runner.resume();
        }

        void turn() throws Exception {
            try {
                reconciler.turn();
                harness.awaitRunning();
            } catch (FakeNodeClient.Crash _) {
                crashed = true;
            }
        }

        boolean crashed() {
            return crashed || harness.crashed.getCount() == 0;
        }

        @Override
        public void close() throws IOException {
            harness.close();
        }
    }
}
