// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot.Report;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.v1.NodeHealth;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The health that `status` and the console show for a node.
class NodeHealthTest {
    private static final HostPort NODE = new HostPort("192.0.2.1", 6379);

    private static List<ClusterNode> view(String flags) {
        return ClusterNodesParser.parse(
                "%s %s@16379 %s - 0 0 1 connected 0-16383".formatted("1".repeat(40), NODE, flags));
    }

    private static NodeHealth health(String flags, Report report) {
        var snapshot = new ClusterSnapshot(new Topology(view(flags)), Map.of(NODE, report));
        return ProtoMapper.nodes(snapshot, Set.of()).getFirst().getHealth();
    }

    @ParameterizedTest
    @CsvSource({
        "master, 0, NODE_HEALTH_ONLINE",
        "master, 1, NODE_HEALTH_LOADING",
        "'master,fail', 1, NODE_HEALTH_LOADING"
    })
    void givenANodeThatAnswers_whenItLoads_thenThatIsItsHealth(
            String flags, String loading, NodeHealth expected) {
        var report =
                new Report.Answered(view("myself,master"), Map.of("loading", loading), Map.of());

        assertThat(health(flags, report)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "LOADING Redis is loading the dataset in memory, NODE_HEALTH_LOADING",
        "ERR something else, NODE_HEALTH_UNREACHABLE"
    })
    void givenANodeThatRefusesToAnswer_whenItLoads_thenItIsNotCalledUnreachable(
            String reply, NodeHealth expected) {
        var report = new Report.Silent(NodeException.replied(NODE, reply));

        assertThat(health("master", report)).isEqualTo(expected);
    }
}
