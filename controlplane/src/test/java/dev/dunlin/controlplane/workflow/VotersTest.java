// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.health.PlaceChecks;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Scale;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Who votes in new and changed clusters, and what `check` says about the loss of a machine or zone.
class VotersTest {
    @TempDir private Path temp;

    private final FakeCluster cluster = new FakeCluster();

    /// The port of a node is 7000 + 10 * shard + its number in the shard.
    ///
    /// @param voters the `cluster-voters` of every node's own files
    /// @param shards for each, a letter for the machine of each node
    private Harness create(@Nullable String voters, String... shards) throws Exception {
        var places = new ArrayList<List<HostPort>>();
        for (String shard : shards) {
            var nodes = new ArrayList<HostPort>();
            for (String machine : shard.split("", shard.length())) {
                FakeCluster.Node node = cluster.addNode(7000 + 10 * places.size() + nodes.size());
                node.location = "/" + machine;
                node.ownVoters = voters;
                nodes.add(node.address);
            }
            places.add(nodes);
        }
        cluster.runDunlin();
        var harness = new Harness(temp, cluster);
        harness.complete(new Creations(harness.changes).ofShards(places, null));
        return harness;
    }

    private static List<Finding> findings(Harness harness) throws Refused {
        ClusterSnapshot snapshot = harness.changes.snapshot();
        return Stream.concat(
                        HealthChecks.run(snapshot, false).stream(),
                        PlaceChecks.notes(snapshot).stream())
                .filter(finding ->
                        Set.of(
                                        Finding.Check.SINGLE_POINT_OF_FAILURE,
                                        Finding.Check.NO_AUTOMATIC_FAILOVER,
                                        Finding.Check.VOTERS_DIFFER)
                                .contains(finding.check()))
                .toList();
    }

    private static List<String> texts(Harness harness) throws Refused {
        return findings(harness).stream()
                .map(finding ->
                        finding.severity()
                                + " "
                                + finding.object()
                                + ": "
                                + String.join(" ", finding.remedy().arguments()))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "'', ab bc ca, all",
        "'', abc, all",
        "'', ab ba ab, primaries",
        "'', aa aa aa, all",
        "'', aab, all",
        "'', a b c, primaries",
        "'', ab, primaries",
        "primaries, ab bc ca, primaries",
        ", ab bc ca, primaries"
    })
    void givenBlankNodes_whenCreated_thenReplicasVoteUnlessThatIsUselessRefusedOrUnknown(
            @Nullable String own, String shards, String expected) throws Exception {
        try (var _ = create(own, shards.split(" ", -1))) {
            assertThat(cluster.nodes.values()).allMatch(node -> node.voters().equals(expected));
        }
    }

    @Test
    void givenTheDefaultOnThreeMachines_whenTwoPrimariesShareOne_thenNoLossStopsIt()
            throws Exception {
        try (var harness = create("", "ab", "bc", "ca")) {
            harness.complete(harness.changes.failover("127.0.0.1:7001", false));

            assertThat(findings(harness)).isEmpty();
            assertThat(PlaceChecks.losses(harness.changes.snapshot()))
                    .hasSize(3)
                    .allMatch(loss -> loss.stops().isEmpty() && !loss.afterFailover());
        }
    }

    @Test
    void
            givenOnlyPrimariesVote_whenAFailoverPutsTwoOnAMachine_thenTheNoteBecomesAWarningThatItsRemedyEnds()
                    throws Exception {
        try (var harness = create("primaries", "ab", "bc", "ca")) {
            assertThat(findings(harness))
                    .hasSize(3)
                    .allMatch(finding -> finding.severity() == Finding.Severity.INFO);

            harness.complete(harness.changes.failover("127.0.0.1:7001", false));
            assertThat(texts(harness))
                    .contains("WARN machine b: clusterctl config set cluster-voters=all");

            harness.complete(
                    new ConfigurationChanges(harness.changes)
                            .setSettings(Map.of("cluster-voters", "all")));
            assertThat(findings(harness)).isEmpty();
        }
    }

    @Test
    void givenNodesThatCannotAllVote_whenTwoPrimariesShareAMachine_thenAFailoverIsAdvised()
            throws Exception {
        try (var harness = create(null, "ab", "ac", "ba")) {
            assertThat(texts(harness))
                    .contains("WARN machine a: clusterctl failover 127.0.0.1:7011");
        }
    }

    @Test
    void givenSixMachines_whenOneZoneHasHalfOfThem_thenOnlyTheZoneIsNamed() throws Exception {
        try (var harness = create("", "ad", "be", "cf")) {
            for (FakeCluster.Node node : cluster.nodes.values()) {
                node.location =
                        (node.isPrimary() ? "west" : "z" + node.address.port()) + node.location;
            }

            assertThat(texts(harness))
                    .singleElement()
                    .asString()
                    .startsWith("WARN zone west: clusterctl replace-node");
        }
    }

    @Test
    void givenOneMachine_whenChecked_thenThatIsOnlyANote() throws Exception {
        try (var harness = create("", "aa", "aa", "aa")) {
            assertThat(texts(harness)).containsExactly("INFO machine a: ");
        }
    }

    @Test
    void givenAllVote_whenARedisJoins_thenOnlyPrimariesVoteFromBeforeThat() throws Exception {
        try (var harness = create("", "ab", "bc", "ca")) {
            FakeCluster.Node redis = cluster.addNode(7100);
            redis.moreInfo.put("redis_version", "7.0.15");

            Plan plan = harness.changes.addNode(redis.address, true, "", false);
            harness.complete(plan);

            assertThat(plan.steps().getFirst()).isInstanceOf(Step.StoreConfiguration.class);
            assertThat(cluster.nodes.values()).allMatch(node -> node.voters().equals("primaries"));
        }
    }

    @Test
    void givenThreeNodesOnEachMachine_whenAReplicaOfEachShardLeaves_thenTwoStayOnEach()
            throws Exception {
        try (var harness = create("", "abc", "bac", "cab")) {
            Plan plan =
                    new Maintenance(harness.changes).scale(new Scale.Size(null, 1), List.of(), 0);
            harness.complete(plan);

            assertThat(plan.warnings())
                    .singleElement()
                    .asString()
                    .contains("2 copies instead of 3");
            assertThat(PlaceChecks.losses(harness.changes.snapshot()))
                    .hasSize(3)
                    .allMatch(loss -> loss.nodes().size() == 2);
        }
    }

    @Test
    void givenFiveVoters_whenOneMoreIsToLeave_thenThePlanNamesTheMachinesWithHalfOfThem()
            throws Exception {
        try (var harness = create("", "ab", "bc", "a")) {
            assertThat(harness.changes.removeNode("127.0.0.1:7011").warnings())
                    .contains(
                            "machine a will have at least half of the voters, so its loss would stop the cluster");
        }
    }

    @Test
    void givenABareMajority_whenOneOfItsNodesIsToLeave_thenThatIsRefused() throws Exception {
        try (var harness = create("", "abcde")) {
            cluster.at(7003).up = false;
            cluster.at(7004).up = false;

            assertThatThrownBy(() -> harness.changes.removeNode("127.0.0.1:7001"))
                    .hasMessageContaining("no majority");
            assertThat(harness.changes.removeNode("127.0.0.1:7004").steps()).isNotEmpty();
        }
    }

    @Test
    void givenTwoReplicas_whenTheirPrimaryIsDrained_thenTheOneOnAMachineWithoutAPrimaryTakesOver()
            throws Exception {
        try (var harness = create("primaries", "abd", "bc", "cb")) {
            harness.complete(new Maintenance(harness.changes).drain("a", 0));

            assertThat(cluster.at(7002).isPrimary()).isTrue();
        }
    }
}
