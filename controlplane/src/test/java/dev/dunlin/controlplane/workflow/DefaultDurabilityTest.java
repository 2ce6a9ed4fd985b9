// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.base.text.Phrase;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.workflow.plan.DurabilityChoice;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Scale;
import dev.dunlin.controlplane.workflow.plan.Step;
import dev.dunlin.controlplane.workflow.plan.Strength;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a new cluster gets when nobody chooses, and what becomes of that later.
class DefaultDurabilityTest {
    @TempDir private Path journal;
    private final FakeCluster cluster = new FakeCluster();

    private List<HostPort> start(int nodes) {
        IntStream.range(0, nodes).forEach(i -> cluster.addNode(7001 + i));
        cluster.runDunlin();
        return List.copyOf(cluster.nodes.keySet());
    }

    private Stream<Integer> copies() {
        return cluster.nodes.values().stream()
                .filter(node -> !node.slots.isEmpty())
                .map(node -> node.record().copiesMin);
    }

    private String aReplica() {
        return cluster.nodes.values().stream()
                .filter(node -> !node.isPrimary())
                .findFirst()
                .orElseThrow()
                .address
                .toString();
    }

    @ParameterizedTest
    @CsvSource({"6, 1, 1", "9, 2, 2"})
    void givenNodesWithoutAnAof_whenCreated_thenTheyAreLosslessOnDiskAlsoAfterARestart(
            int nodes, int replicas, int copies) throws Exception {
        List<HostPort> addresses = start(nodes);
        try (var harness = new Harness(journal, cluster)) {
            harness.complete(harness.create(addresses, replicas));
        }

        cluster.nodes.values().forEach(FakeCluster.Node::loadAofDirectives);

        assertThat(cluster.nodes.values())
                .allMatch(node ->
                        node.record().lossless
                                && node.appendonly
                                && node.appendfsync.equals("always"));
        assertThat(copies()).containsOnly(copies);
        assertThat(cluster.asyncWrites).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "3, 0, none, no replicas",
        "2, 1, none, 3 nodes as keepers",
        "6, 1, cache, allkeys-lru makes it a cache",
        "6, 1, redis, runs Redis or Valkey",
        "6, 1, files, has appendonly no"
    })
    void givenASetupThatCannotBeLossless_whenPlanned_thenItIsAsyncAndSaysWhy(
            int nodes, int replicas, String oddity, String why) throws Exception {
        List<HostPort> addresses = start(nodes);
        cluster.at(7002).evicts = oddity.equals("cache");
        cluster.at(7002).knowsLossless = !oddity.equals("redis");
        try (var harness = new Harness(journal, cluster)) {
            Plan plan =
                    new Creations(harness.changes)
                            .create(
                                    addresses,
                                    replicas,
                                    true,
                                    new DurabilityChoice.Request(null, oddity.equals("files")));

            assertThat(plan.stepsOf(Step.SetDurability.class)).isEmpty();
            assertThat(plan.warnings())
                    .anyMatch(text ->
                            text.startsWith(Phrase.IS_ASYNC.toString()) && text.contains(why));
        }
    }

    @Test
    void givenARedisNode_whenLosslessIsAskedFor_thenItIsRefused() throws Exception {
        List<HostPort> addresses = start(6);
        cluster.at(7002).knowsLossless = false;
        try (var harness = new Harness(journal, cluster)) {
            assertThatThrownBy(() ->
                            new Creations(harness.changes)
                                    .create(
                                            addresses,
                                            1,
                                            false,
                                            new DurabilityChoice.Request(
                                                    Durability.LOSSLESS, false)))
                    .hasMessageContaining("7002 runs Redis or Valkey");
        }
    }

    @Test
    void givenAClusterThatIsAsyncByDefault_whenSomebodyChooses_thenThatIsStored() throws Exception {
        List<HostPort> addresses = start(6);
        cluster.at(7002).evicts = true;
        try (var harness = new Harness(journal, cluster)) {
            harness.complete(harness.create(addresses, 1));
            assertThat(harness.changes.snapshot().declarations()).isEmpty();

            harness.complete(harness.changes.async());
            assertThat(harness.changes.snapshot().declarations())
                    .containsExactly(Declaration.ASYNC_CHOSEN);
            assertThat(harness.changes.async().steps()).isEmpty();

            harness.complete(harness.changes.lossless(0, Strength.DEFAULT));
            assertThat(harness.changes.snapshot().declarations()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"remove", "scale", "scale to none", "new shard"})
    void givenADefaultMinCopies_whenAPlanLeavesAShardFewerThanTwoReplicas_thenItIsOneEverywhere(
            String change) throws Exception {
        List<HostPort> addresses = start(9);
        try (var harness = new Harness(journal, cluster)) {
            harness.complete(harness.create(addresses, 2));
            HostPort spare = cluster.addNode(7010).address;
            cluster.runDunlin();

            Plan plan =
                    switch (change) {
                        case "remove" -> harness.changes.removeNode(aReplica());
                        case "new shard" -> harness.changes.addNode(spare, false, "", true);
                        default ->
                                new Maintenance(harness.changes)
                                        .scale(
                                                new Scale.Size(
                                                        null, change.equals("scale") ? 1 : 0),
                                                List.of(),
                                                0);
                    };
            harness.complete(plan);

            assertThat(plan.warnings())
                    .anyMatch(text -> text.contains("from its default of 2 to 1"));
            assertThat(copies()).containsOnly(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"chosen", "replaced"})
    void givenAChosenMinCopiesOrAReplacement_whenAReplicaLeaves_thenItStays(String how)
            throws Exception {
        List<HostPort> addresses = start(9);
        try (var harness = new Harness(journal, cluster)) {
            harness.complete(harness.create(addresses, 2));

            if (how.equals("chosen")) {
                harness.complete(harness.changes.lossless(2, Strength.DEFAULT));
                harness.complete(harness.changes.removeNode(aReplica()));
            } else {
                HostPort spare = cluster.addNode(7010).address;
                cluster.runDunlin();
                harness.complete(new Maintenance(harness.changes).replace(aReplica(), spare, 0));
            }

            assertThat(copies()).containsOnly(2);
        }
    }
}
