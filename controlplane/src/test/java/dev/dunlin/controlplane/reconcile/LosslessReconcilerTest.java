// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.workflow.FakeCluster;
import dev.dunlin.controlplane.workflow.FakeNodeClient;
import dev.dunlin.controlplane.workflow.FakeNodeClient.Fault;
import dev.dunlin.controlplane.workflow.Harness;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Strength;
import dev.dunlin.testkit.Repetition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A lossless cluster that is kept in its wanted state. The port shows which node it is: 7000 + 10 * shard + pod.
class LosslessReconcilerTest {
    private static final Durability LOSSLESS = new Durability(true, 1);
    private static final String CONVERGED = new Decision.Converged().text();
    private static final int TURNS_MAX = 40;

    @TempDir private Path temp;

    private FakeCluster cluster = new FakeCluster();
    private int replicas = 1;

    /// The `appendfsync` that nodes are given; null for none.
    private @Nullable String appendfsync = "always";

    private int installations;
    private final Set<HostPort> outdated = new TreeSet<>();

    @Test
    void givenAWantedDurability_whenKept_thenEveryShardHasItAlsoANewOne() throws Exception {
        assertThat(keep(3, LOSSLESS)).isEqualTo(CONVERGED);
        assertThat(keep(4, new Durability(true, 2))).isEqualTo(CONVERGED);
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.record().lossless && node.record().copiesMin == 2);

        assertThat(keep(4, null)).isEqualTo(CONVERGED);
        assertThat(node(7000).record().lossless).isTrue();

        assertThat(keep(4, Durability.ASYNC)).isEqualTo(CONVERGED);
        assertThat(cluster.nodes.values()).noneMatch(node -> node.record().lossless);
        assertThat(cluster.verify()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "3, 1"})
    void givenANewLosslessCluster_whenItFormsAndGrows_thenNoWriteIsAsync(int shards, int replicas)
            throws Exception {
        this.replicas = replicas;

        assertThat(keep(shards, new Durability(true, 2))).isEqualTo(CONVERGED);
        assertThat(keep(4, new Durability(true, 2))).isEqualTo(CONVERGED);

        assertLosslessFromTheStart();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void givenAControlPlaneThatDiesDuringTheCreation_whenStartedAgain_thenNoWriteIsAsync(
            boolean byDefault) throws Exception {
        Durability wanted = byDefault ? null : LOSSLESS;
        appendfsync = byDefault ? null : "always";
        int cut = 0;
        for (int call = 1; ; call += Repetition.of(61, 3)) {
            install();
            try {
                if (keep(3, wanted, new FakeNodeClient(cluster, 1, Fault.CRASH_AFTER, call))
                        .equals(CONVERGED)) {
                    break;
                }
            } catch (FakeNodeClient.Crash _) {
                // It is started again below.
            }
            // Every other control plane has lost its journal too.
            installations += ++cut % 2;
            cluster.spreadStoredConfiguration();
            assertThat(keep(3, wanted)).as("call %d", call).isEqualTo(CONVERGED);
            assertLosslessFromTheStart();
        }
        assertThat(cut).isGreaterThan(2);
    }

    @Test
    void givenNoWantedDurability_whenFormedGrownAndShrunk_thenMinCopiesFollowsTheReplicas()
            throws Exception {
        replicas = 2;
        appendfsync = null;
        assertThat(keep(3, null)).isEqualTo(CONVERGED);
        assertThat(keep(4, null)).isEqualTo(CONVERGED);
        assertLosslessFromTheStart();
        assertThat(cluster.nodes.values())
                .allMatch(
                        node -> node.record().copiesMin == 2 && node.appendfsync.equals("always"));

        replicas = 1;
        assertThat(keep(4, null)).isEqualTo(CONVERGED);
        assertThat(List.of(7000, 7010, 7020, 7030))
                .allMatch(port -> node(port).record().copiesMin == 1);

        replicas = 2;
        List.of(7002, 7012, 7022, 7032).forEach(port -> cluster.loseVolume(node(port)));
        assertThat(keep(4, null)).isEqualTo(CONVERGED);
        assertThat(cluster.nodes.values()).allMatch(node -> node.record().copiesMin == 2);
    }

    @Test
    void givenALoweredDefault_whenTheLayoutChoosesOne_thenNewReplicasDoNotRaiseIt()
            throws Exception {
        replicas = 2;
        keep(3, null);
        replicas = 1;
        keep(3, null);

        replicas = 2;
        List.of(7002, 7012, 7022).forEach(port -> cluster.loseVolume(node(port)));
        assertThat(keep(3, LOSSLESS)).isEqualTo(CONVERGED);
        assertThat(keep(3, null)).isEqualTo(CONVERGED);

        assertThat(cluster.nodes.values()).allMatch(node -> node.record().copiesMin == 1);
    }

    @Test
    void givenADefaultMinCopies_whenAPodOfANewShardIsLate_thenItIsNotLowered() throws Exception {
        replicas = 2;
        keep(3, null);
        places(4);
        node(7032).up = false;

        keep(4, null);

        assertThat(List.of(7000, 7010, 7020)).allMatch(port -> node(port).record().copiesMin == 2);
    }

    @Test
    void givenAnAsyncCluster_whenNoDurabilityIsWantedAnyMore_thenItStaysAsync() throws Exception {
        appendfsync = null;
        keep(3, Durability.ASYNC);

        assertThat(keep(4, null)).isEqualTo(CONVERGED);

        assertThat(cluster.nodes.values())
                .allMatch(node -> !node.record().lossless && node.appendfsync.equals("everysec"));
    }

    @ParameterizedTest
    @CsvSource({"7000, true", "7001, false", "7021, true"})
    void givenAPodThatDiesDuringTheCreation_whenKept_thenTheOthersGoOnAndNoWriteIsAsync(
            int port, boolean losesVolume) throws Exception {
        int[] rounds = {0};
        for (int at = 1; rounds[0] >= at - 1; at++) {
            install();
            rounds[0] = 0;
            int dies = at;
            cluster.beforeGossip =
                    () -> {
                        if (cluster.view(node(7020)).size() > 1
                                && node(7020).slots.isEmpty()
                                && ++rounds[0] == dies) {
                            node(port).up = false;
                        }
                    };
            keep(3, LOSSLESS);
            cluster.beforeGossip = () -> {};
            for (int primary : List.of(7000, 7010, 7020)) {
                assertThat(primary == port || !node(primary).slots.isEmpty())
                        .as("%d has slots, round %d", primary, at)
                        .isTrue();
            }

            if (losesVolume && node(port).slots.isEmpty()) {
                cluster.loseVolume(node(port));
            }
            node(port).up = true;
            assertThat(keep(3, LOSSLESS)).as("round %d", at).isEqualTo(CONVERGED);
            assertLosslessFromTheStart();
        }
    }

    @Test
    void givenNodesOfAnEarlierRelease_whenLosslessIsWanted_thenNoAsyncClusterIsFormed()
            throws Exception {
        places(3).forEach(place -> cluster.at(place).needsSlotsFirst = true);

        assertThat(keep(3, LOSSLESS)).contains("runs Redis or Valkey");
        assertThat(cluster.nodes.values()).allMatch(node -> node.slots.isEmpty());
    }

    @Test
    void givenAnAsyncClusterWithoutOnePod_whenLosslessIsWanted_thenOnlyItsShardWaits()
            throws Exception {
        keep(3, Durability.ASYNC);
        node(7021).up = false;

        assertThat(keep(3, LOSSLESS)).contains("7021 does not answer");
        assertThat(node(7000).record().lossless && node(7010).record().lossless).isTrue();

        node(7021).up = true;
        assertThat(keep(3, LOSSLESS)).isEqualTo(CONVERGED);
        assertThat(node(7020).record().lossless && isStored()).isTrue();
        assertThat(cluster.verify()).isEmpty();
    }

    @Test
    void givenDirectivesThatTheReconcilerStored_whenTheNodesOwnChange_thenTheyFollowTheWantedMode()
            throws Exception {
        keep(3, LOSSLESS);

        restartWith(null, null);
        assertThat(node(7011).appendfsync).as("nothing is named").isEqualTo("always");

        restartWith("everysec", null);
        assertThat(node(7011).stored("appendfsync")).contains("everysec");

        restartWith("no", Durability.ASYNC);
        assertThat(node(7011).stored("appendonly")).isEmpty();
        assertThat(node(7011).appendfsync).isEqualTo("no");
    }

    @Test
    void givenAStrengthThatAnOperatorStored_whenTheNodesOwnDiffers_thenItStays() throws Exception {
        appendfsync = "everysec";
        keep(3, LOSSLESS);
        try (var harness = new Harness(journal(), cluster)) {
            Plan plan = harness.changes.lossless(0, Strength.DISK);
            harness.run(plan);
        }

        assertThat(keep(3, LOSSLESS)).isEqualTo(CONVERGED);
        assertThat(keep(3, Durability.ASYNC)).isEqualTo(CONVERGED);

        assertThat(node(7011).stored("appendfsync")).contains("always");
    }

    @Test
    void givenAnIncompleteSet_whenNodesAreOutdated_thenNoneIsRestarted() throws Exception {
        keep(3, LOSSLESS);
        cluster.records.lagging.add(node(7001).id);
        node(7000).record().members.remove(node(7001).id);
        outdated.add(node(7011).address);

        assertThat(keep(3, LOSSLESS)).contains("7001 is not in the in-sync set");
        assertThat(outdated).isNotEmpty();

        cluster.records.lagging.clear();
        assertThat(keep(3, LOSSLESS)).isEqualTo(CONVERGED);
        assertThat(outdated).isEmpty();
    }

    @Test
    void givenAShardThatLostAllVolumes_whenKept_thenOnlyAnOperatorStartsItEmpty() throws Exception {
        keep(3, LOSSLESS);
        cluster.loseVolume(node(7011));
        FakeCluster.Node lost = node(7010);
        cluster.loseVolume(lost);

        assertThat(keep(3, LOSSLESS))
                .endsWith("clusterctl accept-data-loss 127.0.0.1:7010 --in-place-of " + lost.id);
        assertThat(node(7010).slots.isEmpty()).isTrue();

        try (var harness = new Harness(journal(), cluster)) {
            Plan plan = harness.changes.acceptLoss(lost.address, lost.id.value());
            harness.run(plan);
        }
        assertThat(keep(3, LOSSLESS)).isEqualTo(CONVERGED);
        assertThat(node(7010).slots.isEmpty()).isFalse();
    }

    private void install() {
        cluster = new FakeCluster();
        installations++;
    }

    private Path journal() {
        return temp.resolve("journal-" + installations);
    }

    private void restartWith(@Nullable String policy, @Nullable Durability durability)
            throws Exception {
        appendfsync = policy;
        outdated.addAll(places(3));
        assertThat(keep(3, durability)).isEqualTo(CONVERGED);
    }

    private boolean isStored() {
        return cluster.nodes.values().stream()
                .allMatch(node ->
                        node.stored("appendonly").equals(Optional.of("yes"))
                                && node.stored("appendfsync")
                                        .equals(
                                                Optional.of(
                                                        Objects.requireNonNullElse(
                                                                appendfsync, "always"))));
    }

    private void assertLosslessFromTheStart() {
        assertThat(cluster.asyncWrites).isZero();
        assertThat(cluster.nodes.values())
                .allMatch(
                        node -> node.record().lossless && node.record().members.contains(node.id));
        assertThat(isStored()).isTrue();
        assertThat(cluster.verify()).isEmpty();
    }

    private FakeCluster.Node node(int port) {
        return cluster.at(port);
    }

    /// Starts the nodes that are missing. {@return all their addresses}
    private List<HostPort> places(int shards) {
        var places = new ArrayList<HostPort>();
        for (int shard = 0; shard < shards; shard++) {
            for (int pod = 0; pod <= replicas; pod++) {
                var place = new HostPort("127.0.0.1", 7000 + 10 * shard + pod);
                if (!cluster.nodes.containsKey(place)) {
                    cluster.addNode(place.port());
                }
                if (!cluster.at(place).ownAppendonly) {
                    start(cluster.at(place));
                }
                places.add(place);
            }
        }
        cluster.runDunlin();
        return places;
    }

    private void start(FakeCluster.Node node) {
        node.ownAppendonly = true;
        node.ownAppendfsync = Objects.requireNonNullElse(appendfsync, "everysec");
        node.givesAppendfsync = appendfsync != null;
        node.loadAofDirectives();
    }

    private String keep(int shards, @Nullable Durability durability) throws Exception {
        return keep(shards, durability, new FakeNodeClient(cluster));
    }

    /// {@return the reconciler's status once it no longer changes anything}
    private String keep(int shards, @Nullable Durability durability, FakeNodeClient client)
            throws Exception {
        List<HostPort> places = places(shards);
        try (var harness = new Harness(journal(), cluster, client)) {
            harness.runner.resume();
            var reconciler =
                    new Reconciler(
                            Layout.of(places, shards, replicas).with(durability),
                            client,
                            harness.known,
                            harness.changes,
                            harness.runner,
                            new Restarts(),
                            harness.pacer,
                            Harness.SameThread::new);
            for (int turn = 0; turn < TURNS_MAX && !reconciler.status().equals(CONVERGED); turn++) {
                harness.awaitRunning();
                if (harness.crashed.getCount() == 0) {
                    break;
                }
                harness.pacer.pause(Duration.ZERO, harness.crashed);
                reconciler.turn();
            }
            return reconciler.status();
        }
    }

    private final class Restarts implements Platform {
        @Override
        public Facts observe(Layout layout) {
            return new Facts(outdated, Set.of(), "", Optional.empty(), List.of());
        }

        @Override
        public void restart(HostPort place) {
            outdated.remove(place);
            start(cluster.at(place));
        }

        @Override
        public void drop(Surplus surplus) {}

        @Override
        public void report(Notice notice) {}

        @Override
        public void close() {}
    }
}
