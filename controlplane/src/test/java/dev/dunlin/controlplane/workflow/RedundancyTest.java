// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.workflow.plan.DurabilityChoice;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Scale;
import dev.dunlin.controlplane.workflow.plan.Step;
import dev.dunlin.controlplane.workflow.plan.Strength;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Redundancy drops neither unnoticed nor for good. The cluster has three shards, whose primaries are 7001 to 7003.
class RedundancyTest {
    private static final String FIRST = "127.0.0.1:7001";

    @TempDir private Path journal;
    private final FakeCluster cluster = new FakeCluster();

    private Harness create(int replicas, @Nullable Durability asked) throws Exception {
        cluster.hasClient = false;
        List<HostPort> nodes =
                IntStream.range(0, 3 * (replicas + 1)).mapToObj(_ -> spare()).toList();
        var harness = new Harness(journal, cluster);
        harness.complete(
                new Creations(harness.changes)
                        .create(
                                nodes,
                                replicas,
                                false,
                                new DurabilityChoice.Request(asked, false)));
        return harness;
    }

    private HostPort spare() {
        HostPort address = cluster.addNode(7001 + cluster.nodes.size()).address;
        cluster.runDunlin();
        return address;
    }

    private String replicaOf(int port) {
        return cluster.nodes.values().stream()
                .filter(node -> cluster.at(port).id.equals(node.primary))
                .findFirst()
                .orElseThrow()
                .address
                .toString();
    }

    private Stream<Integer> copies() {
        return cluster.nodes.values().stream()
                .filter(node -> !node.slots.isEmpty())
                .map(node -> node.record().copiesMin);
    }

    private static Stream<String> findings(Harness harness) throws Exception {
        return Diagnosis.of(harness.changes).findings().list().stream()
                .map(finding -> finding.severity() + " " + finding.check());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "add-node    | 4096 slots will have 1 copy instead of 3, in the shard of 127.0.0.1:7010: no replica",
                "rebalance   | 4096 slots will have 1 copy instead of 3, in the shard of 127.0.0.1:7010: no replica",
                "reshard     | 1 slot will have 1 copy instead of 3",
                "scale       | 16384 slots will have 2 copies instead of 3, in the shards of 127.0.0.1:7001, ",
                "remove-node | 5461 slots will have 2 copies instead of 3, in the shard of 127.0.0.1:7001",
                "replace-node|",
                "failover    |",
                "grow        |",
            })
    void givenAnyPlan_whenSlotsEndOnFewerNodes_thenItSaysSoAndOtherwiseNot(
            String change, @Nullable String warning) throws Exception {
        try (var harness = create(2, Durability.ASYNC)) {
            Changes changes = harness.changes;
            var maintenance = new Maintenance(changes);
            HostPort spare = spare();
            if (change.equals("rebalance") || change.equals("reshard")) {
                harness.complete(changes.addNode(spare, false, "", false));
            }

            Plan plan =
                    switch (change) {
                        case "add-node" -> changes.addNode(spare, false, "", true);
                        case "rebalance" -> changes.rebalance(Map.of(), 0, false);
                        case "reshard" ->
                                changes.reshard(List.of(FIRST), spare.toString(), 1, SlotSet.EMPTY);
                        case "scale" -> maintenance.scale(new Scale.Size(null, 1), List.of(), 0);
                        case "remove-node" -> changes.removeNode(replicaOf(7001));
                        case "replace-node" -> maintenance.replace(FIRST, spare, 0);
                        case "failover" -> changes.failover(replicaOf(7001), false);
                        default ->
                                maintenance.scale(
                                        new Scale.Size(4, null),
                                        List.of(spare, spare(), spare()),
                                        0);
                    };

            assertThat(plan.warnings())
                    .filteredOn(text -> text.contains(" instead of "))
                    .hasSize(warning == null ? 0 : 1)
                    .allMatch(text -> warning != null && text.startsWith(warning));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"add-node", "scale", "grow"})
    void givenALoweredDefault_whenAPlanGivesEveryShardTwoReplicas_thenItReturnsAndStaysADefault(
            String change) throws Exception {
        try (var harness = create(2, null)) {
            Changes changes = harness.changes;
            var maintenance = new Maintenance(changes);
            harness.complete(changes.removeNode(replicaOf(7001)));
            harness.complete(changes.removeNode(replicaOf(7002)));
            harness.complete(changes.addNode(spare(), true, "127.0.0.1:7002", false));
            assertThat(copies()).containsOnly(1);

            Plan plan =
                    switch (change) {
                        case "add-node" -> changes.addNode(spare(), true, FIRST, false);
                        case "scale" ->
                                maintenance.scale(new Scale.Size(null, 2), List.of(spare()), 0);
                        default ->
                                maintenance.scale(
                                        new Scale.Size(4, 2),
                                        List.of(spare(), spare(), spare(), spare()),
                                        0);
                    };
            harness.complete(plan);

            assertThat(plan.warnings()).as("a warning would make add-node ask").isEmpty();
            assertThat(plan.steps()).anyMatch(step -> step.text().endsWith("min-copies 2"));
            assertThat(copies()).containsOnly(2);
            harness.complete(changes.removeNode(replicaOf(7003)));
            assertThat(copies()).containsOnly(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"chosen", "down"})
    void givenAChosenNumberOrAReplicaThatIsDown_whenTheLastReplicaIsAdded_thenMinCopiesStays(
            String why) throws Exception {
        try (var harness = create(2, null)) {
            Changes changes = harness.changes;
            harness.complete(changes.removeNode(replicaOf(7001)));
            if (why.equals("chosen")) {
                harness.complete(changes.lossless(1, Strength.DEFAULT));
            } else {
                cluster.at(Objects.requireNonNull(HostPort.parse(replicaOf(7002)))).up = false;
            }

            Plan plan = changes.addNode(spare(), true, FIRST, false);

            assertThat(plan.stepsOf(Step.SetDurability.class)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"durability", "failover", "replace-node"})
    void givenADefaultThatAnEarlierReleaseLeftLowered_whenChecked_thenItWarnsUntilAPlanHasRun(
            String change) throws Exception {
        try (var harness = create(2, null)) {
            Changes changes = harness.changes;
            harness.complete(changes.removeNode(replicaOf(7001)));
            assertThat(findings(harness)).doesNotContain("WARN MIN_COPIES_LOWERED");
            harness.complete(changes.withLayout(false).addNode(spare(), true, FIRST, false));
            assertThat(findings(harness)).contains("WARN MIN_COPIES_LOWERED");

            harness.complete(
                    switch (change) {
                        case "durability" -> changes.lossless(0, Strength.DEFAULT);
                        case "failover" -> changes.failover(replicaOf(7001), false);
                        default -> new Maintenance(changes).replace(FIRST, spare(), 0);
                    });

            assertThat(copies()).containsOnly(2);
            assertThat(findings(harness)).doesNotContain("WARN MIN_COPIES_LOWERED");
        }
    }

    @Test
    void givenAnAsyncClusterThatNobodyHasChosen_whenChecked_thenItIsNotedWhileItCouldBeLossless()
            throws Exception {
        cluster.addNode(7001).evicts = true;
        IntStream.range(0, 5).forEach(_ -> spare());
        try (var harness = new Harness(journal, cluster)) {
            harness.complete(harness.create(List.copyOf(cluster.nodes.keySet()), 1));
            assertThat(findings(harness)).doesNotContain("INFO ASYNC_NOT_CHOSEN");

            cluster.at(7001).evicts = false;
            assertThat(findings(harness)).contains("INFO ASYNC_NOT_CHOSEN");

            harness.complete(harness.changes.async());
            assertThat(findings(harness)).doesNotContain("INFO ASYNC_NOT_CHOSEN");
        }
    }
}
