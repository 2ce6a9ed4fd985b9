// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import static dev.dunlin.node.testkit.ClusterViews.MYSELF;
import static dev.dunlin.node.testkit.ClusterViews.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.ClusterHealth;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.testkit.ClusterViews;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MemberMatchingTest {
    private static final NodeId REPLICA = Objects.requireNonNull(NodeId.parse("b".repeat(40)));
    private static final String ITS_IP = "10.0.0.2";
    private static final long END = 1000;

    private final MemberMatching matching =
            new MemberMatching((host, address) -> host.equals(address.ip()));

    private static ClusterView view(NodeView... others) {
        NodeView me = node(MYSELF, "10.0.0.1", NodeFlags.MYSELF | NodeFlags.PRIMARY, END);
        return ClusterViews.of(0, ClusterHealth.STARTING, me, others);
    }

    private void matchWithReplicaAt(long offset) {
        assertThat(matching.match(view(node(REPLICA, ITS_IP, NodeFlags.REPLICA, offset)), END))
                .isEmpty();
    }

    private ReplicaProgress attach(String ip, @Nullable NodeId stated, long logOffset) {
        var replica = new ReplicaProgress(ip, 6379, true, ReplicaState.ONLINE, 0);
        matching.attached(replica, stated, logOffset);
        return replica;
    }

    @Test
    void givenTwoConnectionsOfOneNode_whenMatched_thenOnlyTheNewerCounts() {
        ReplicaProgress older = attach("172.16.0.1", REPLICA, 0);
        matchWithReplicaAt(0);
        assertThat(older.node()).isEqualTo(REPLICA);

        ReplicaProgress newer = attach(ITS_IP, null, 0);
        matchWithReplicaAt(0);

        assertThat(older.node()).isNull();
        assertThat(newer.node()).isEqualTo(REPLICA);
    }

    @Test
    void givenAMatchByAddress_whenTheNodeIsForgotten_thenItsConnectionIsToBeClosed() {
        ReplicaProgress replica = attach(ITS_IP, null, 0);
        matchWithReplicaAt(0);

        assertThat(matching.match(view(), END)).containsExactly(replica);
        assertThat(replica.node()).isNull();
    }

    @Test
    void givenMatchedConnections_whenAMatchCouldChangeOne_thenTheyAreNotSettled() {
        ClusterView withReplica = view(node(REPLICA, ITS_IP, NodeFlags.REPLICA, 0));
        attach(ITS_IP, REPLICA, 0);
        assertThat(matching.isSettled(withReplica)).isFalse();

        matchWithReplicaAt(0);
        assertThat(matching.isSettled(withReplica)).isTrue();
        assertThat(matching.isSettled(view())).as("the node is forgotten").isFalse();

        ReplicaProgress newer = attach(ITS_IP, REPLICA, 0);
        matchWithReplicaAt(0);
        matching.detached(newer, 0);
        assertThat(matching.isSettled(withReplica)).as("the older one counts again").isFalse();
    }

    @Test
    void givenAServerAtTheAddressOfAFailedNode_whenMatched_thenItDoesNotCount() {
        ReplicaProgress other = attach(ITS_IP, null, 100);

        matching.match(view(node(REPLICA, ITS_IP, NodeFlags.REPLICA | NodeFlags.FAIL, 50)), END);

        assertThat(other.node()).isNull();
    }

    @Test
    void givenATranslatedAddress_whenTheBusShowsThatTheReplicaAdvances_thenItCounts() {
        ReplicaProgress translated = attach("172.16.0.1", null, 100);
        matchWithReplicaAt(100);
        assertThat(translated.node()).isNull();

        matchWithReplicaAt(101);
        assertThat(translated.node()).isEqualTo(REPLICA);

        ReplicaProgress tool = attach("172.16.0.9", null, 200);
        matchWithReplicaAt(300);
        assertThat(translated.node()).isEqualTo(REPLICA);
        assertThat(tool.node()).isNull();
    }

    @Test
    void
            givenAToolAndAReplicaWithATranslatedAddress_whenTheReplicaDisconnects_thenTheToolNeverCounts() {
        ReplicaProgress tool = attach("172.16.0.9", null, 100);
        ReplicaProgress translated = attach("172.16.0.1", null, 100);
        matchWithReplicaAt(500);
        assertThat(tool.node()).isNull();

        matching.detached(translated, 600);
        matchWithReplicaAt(600);

        assertThat(tool.node()).isNull();
    }
}
