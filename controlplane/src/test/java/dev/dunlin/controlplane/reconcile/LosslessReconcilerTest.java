// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.topology.HostPort;
import dev.dunlin.controlplane.workflow.FakeCluster;
import dev.dunlin.controlplane.workflow.FakeNodeClient;
import dev.dunlin.controlplane.workflow.Harness;
import dev.dunlin.controlplane.workflow.Plan;
import dev.dunlin.controlplane.workflow.Workflow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A lossless cluster that is kept in its wanted state. The port shows which node it is: 7000 + 10 * shard + pod.
class LosslessReconcilerTest {
    private static final Durability LOSSLESS = new Durability(true, 1);
    private static final String CONVERGED = new Decision.Converged().text();
    private static final int TURNS_MAX = 40;

    @TempDir private Path temp;

    private final FakeCluster cluster = new FakeCluster();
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
                .endsWith("clusterctl accept-loss 127.0.0.1:7010 --in-place-of " + lost.id);
        assertThat(node(7010).slots.isEmpty()).isTrue();

        try (var harness = new Harness(temp, cluster, client())) {
            Plan plan = harness.changes.acceptLoss(lost.address, lost.id.value());
            harness.await(harness.changes.start(plan, "", "", 0));
        }
        assertThat(keep(3, LOSSLESS)).isEqualTo(CONVERGED);
        assertThat(node(7010).slots.isEmpty()).isFalse();
    }

    private FakeCluster.Node node(int port) {
        return cluster.at(new HostPort("127.0.0.1", port));
    }

    private FakeNodeClient client() {
        return new FakeNodeClient(cluster, 1, FakeNodeClient.Fault.NONE, 0);
    }

    /// {@return the reconciler's status once it no longer changes anything}
    private String keep(int shards, @Nullable Durability durability) throws Exception {
        var places = new ArrayList<HostPort>();
        for (int i = 0; i < 2 * shards; i++) {
            var place = new HostPort("127.0.0.1", 7000 + 10 * (i / 2) + i % 2);
            if (!cluster.nodes.containsKey(place)) {
                cluster.addNode(place.port());
            }
            cluster.at(place).appendonly = true;
            places.add(place);
        }
        cluster.runDunlin();
        var client = client();
        try (var harness = new Harness(temp, cluster, client)) {
            var reconciler =
                    new Reconciler(
                            Layout.of(places, shards, 1).with(durability),
                            client,
                            harness.known,
                            harness.changes,
                            harness.runner,
                            new Restarts(),
                            harness.pacer,
                            Harness.SameThread::new);
            for (int turn = 0; turn < TURNS_MAX && !reconciler.status().equals(CONVERGED); turn++) {
                reconciler.turn();
                for (Workflow.Status running : harness.runner.running()) {
                    harness.await(harness.runner.find(running.id()).orElseThrow());
                }
                harness.pacer.pause(Duration.ZERO, harness.crashed);
            }
            return reconciler.status();
        }
    }

    private final class Restarts implements Platform {
        @Override
        public Facts observe(Layout layout) {
            return new Facts(outdated, "", Optional.empty(), List.of());
        }

        @Override
        public void restart(HostPort place) {
            outdated.remove(place);
        }

        @Override
        public void drop(Surplus surplus) {}

        @Override
        public void report(Notice notice) {}

        @Override
        public void close() {}
    }
}
