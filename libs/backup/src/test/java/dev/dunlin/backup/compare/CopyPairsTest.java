// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.Topology;
import java.util.List;
import org.junit.jupiter.api.Test;

class CopyPairsTest {
    private static String line(int node, String flags, int primary, String slots) {
        return "%s 10.0.0.%d:6379@16379 %s %s 0 0 1 connected%s\n"
                .formatted(id(node), node, flags, primary == 0 ? "-" : id(primary), slots);
    }

    private static String id(int node) {
        return String.valueOf(node).repeat(40);
    }

    @Test
    void givenAFailedPrimaryThatWasReplaced_whenPaired_thenItAndItsReplicaAreNotCompared() {
        String nodes =
                line(1, "myself,master", 0, " 0-16383")
                        + line(2, "slave", 1, "")
                        + line(3, "slave,fail", 1, "")
                        + line(4, "master,fail", 0, "")
                        + line(5, "slave,fail", 4, "")
                        + line(6, "master", 0, "");

        List<CopyPair> pairs =
                CopyPairs.ofFormerMembers(List.of(), new Topology(ClusterNodesParser.parse(nodes)));

        assertThat(pairs).map(CopyPair::name).containsExactly("10.0.0.4:6379", "10.0.0.5:6379");
        assertThat(new ScanOrderRules().gaps(pairs)).hasSize(2);
    }
}
