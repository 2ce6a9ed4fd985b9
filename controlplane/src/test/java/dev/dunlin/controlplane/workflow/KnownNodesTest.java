// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.discovery.Leads;
import dev.dunlin.controlplane.nodeclient.ClusterReader;
import dev.dunlin.controlplane.workflow.known.KnownNodes;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KnownNodesTest {
    @Test
    void givenNodesThatDoNotAnswer_whenTheClusterIsReadAgain_thenTheyAreAskedLast(
            @TempDir Path temp) throws Exception {
        FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        try (var harness = new Harness(temp, cluster)) {
            cluster.at(7001).up = false;
            cluster.at(7002).up = false;

            var _ = harness.known.snapshot();

            assertThat(harness.known.addresses())
                    .extracting(HostPort::port)
                    .containsExactly(7003, 7004, 7005, 7006, 7001, 7002);

            cluster.at(7001).up = true;
            var _ = harness.known.snapshot();

            assertThat(harness.known.addresses())
                    .extracting(HostPort::port)
                    .startsWith(7001)
                    .endsWith(7002);
        }
    }

    private static List<Integer> portsFromSeed(Path temp, FakeCluster cluster) throws Exception {
        var known =
                new KnownNodes(
                        temp,
                        List.of(WorkflowFaultTest.at(7006)),
                        new ClusterReader(new FakeNodeClient(cluster), Harness.SameThread::new));
        known.preferSeeds(new Leads("", List.of(temp), List::of, new Leads.Listener() {}));
        return known.snapshot().reports().keySet().stream().map(HostPort::port).toList();
    }

    @Test
    void givenASeedThatIsInAnotherClusterNow_whenRead_thenTheRememberedNodesAreNotUsed(
            @TempDir Path temp) throws Exception {
        FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        assertThat(portsFromSeed(temp, cluster)).hasSize(6);

        cluster.loseVolume(cluster.at(7006)).slots = SlotSet.ALL;

        assertThat(portsFromSeed(temp, cluster)).containsExactly(7006);
    }

    @Test
    void givenARemovedNodeThatBootsAgain_whenItIsTheSeed_thenTheMembersDescribeTheCluster(
            @TempDir Path temp) throws Exception {
        FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        FakeCluster.Node removed = cluster.at(7006);
        cluster.nodes.values().stream()
                .filter(node -> !node.id.equals(removed.id))
                .forEach(node -> node.known.remove(removed.id));

        assertThat(portsFromSeed(temp, cluster)).containsExactly(7001, 7002, 7003, 7004, 7005);
    }

    @Test
    void givenASeedThatIsDown_whenRead_thenOnlyNodesThatHaveAnsweredBeforeAreUsed(
            @TempDir Path temp) throws Exception {
        FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        assertThat(portsFromSeed(temp, cluster)).hasSize(6);
        cluster.at(7006).up = false;
        assertThat(portsFromSeed(temp, cluster)).hasSize(6);

        for (int port = 7001; port <= 7005; port++) {
            cluster.loseVolume(cluster.at(port));
        }

        assertThatThrownBy(() -> portsFromSeed(temp, cluster)).hasMessageContaining("7006");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenNoMemberRuns_whenAWipedOrRemovedNodeAnswers_thenItIsNotTakenForTheCluster(
            boolean wiped, @TempDir Path temp) throws Exception {
        FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        try (var harness = new Harness(temp, cluster)) {
            if (wiped) {
                var _ = harness.known.snapshot();
                cluster.loseVolume(cluster.at(7006));
            } else {
                harness.complete(harness.changes.removeNode("127.0.0.1:7006"));
                var _ = harness.known.snapshot();
            }
        }
        IntStream.rangeClosed(7001, 7005).forEach(port -> cluster.at(port).up = false);

        try (var harness = new Harness(temp, cluster)) {
            assertThatThrownBy(harness.changes::snapshot)
                    .hasMessageContaining("7006 answers, but is in no cluster");
            assertThatThrownBy(() -> portsFromSeed(temp, cluster))
                    .hasMessageContaining("7006 answers, but is in no cluster");

            cluster.at(7002).up = true;
            assertThat(harness.changes.snapshot().topology().assigned()).isEqualTo(SlotSet.ALL);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 6})
    void givenAClusterThatIsGone_whenSomeOfItsServersFormANewOne_thenThatIsAccepted(
            int servers, @TempDir Path temp) throws Exception {
        FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        try (var harness = new Harness(temp, cluster)) {
            var _ = harness.known.snapshot();
            List.copyOf(cluster.nodes.values()).forEach(cluster::reinstall);
            assertThat(harness.known.snapshot().topology().assigned().isEmpty()).isTrue();
            List<HostPort> used = List.copyOf(cluster.nodes.keySet()).subList(0, servers);
            cluster.nodes.values().forEach(node -> node.up = used.contains(node.address));

            harness.complete(harness.create(used, 0));

            assertThat(harness.known.snapshot().reports()).containsOnlyKeys(used);
        }
    }
}
