// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot.Report;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Findings that follow from CLUSTER NODES alone. The first node is the primary of the others.
class LookAheadTest {
    private static List<ClusterNode> view(int self, String slots, String... flags) {
        return ClusterNodesParser.parse(
                IntStream.range(0, flags.length)
                        .mapToObj(node ->
                                "%s 192.0.2.%d:6379@16379 %s %s 0 0 1 connected%s"
                                        .formatted(
                                                Integer.toString(node + 1).repeat(40),
                                                node + 1,
                                                (node == self ? "myself," : "") + flags[node],
                                                node == 0 ? "-" : "1".repeat(40),
                                                node == 0 ? slots : ""))
                        .collect(Collectors.joining("\n")));
    }

    private static List<Finding> check(String slots, String... flags) {
        var reports = new HashMap<HostPort, Report>();
        for (int node = 0; node < flags.length; node++) {
            List<ClusterNode> view = view(node, slots, flags);
            reports.put(
                    requireNonNull(view.get(node).address()),
                    new Report.Answered(
                            view,
                            Map.of(),
                            Map.of("cluster_state", slots.isEmpty() ? "fail" : "ok")));
        }
        return HealthChecks.run(
                new ClusterSnapshot(new Topology(view(0, slots, flags)), reports), false);
    }

    @Test
    void givenABlankNode_whenChecked_thenAllAdviceIsToAskAnotherMemberFirst() {
        assertThat(check("", "master"))
                .allMatch(finding ->
                        finding.remedy().note().contains("clusterctl create 192.0.2.1:6379"))
                .map(finding -> finding.remedy().line())
                .containsOnly("clusterctl check --seed HOST:PORT");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"slave | 0", "slave,nofailover | 1"})
    void givenAReplicaThatNeverTakesOver_whenChecked_thenThatIsAFindingIfNoOtherDoes(
            String other, int findings) {
        assertThat(check(" 0-16383", "master", "slave,nofailover", other))
                .filteredOn(finding -> finding.check() == Finding.Check.FAILOVER_AT_RISK)
                .hasSize(findings);
    }
}
