// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import static dev.dunlin.node.testkit.ClusterViews.MYSELF;
import static dev.dunlin.node.testkit.ClusterViews.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.ClusterHealth;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.replication.primary.ReplicaProgress;
import dev.dunlin.node.replication.primary.ReplicaState;
import dev.dunlin.node.testkit.ClusterViews;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The rules of a hand-over, without nodes and without waiting. `PlannedEndTest` tests it with nodes.
class ShutdownFailoverRulesTest {
    private static final NodeId FIRST = new NodeId("b".repeat(40));
    private static final NodeId SECOND = new NodeId("c".repeat(40));
    private static final long OFFSET = 1000;
    private static final long DEADLINE_MS = 10_000;

    private final ShutdownFailoverRules rules = new ShutdownFailoverRules();

    private static NodeView replica(NodeId id, String ip, long offset) {
        return node(id, ip, NodeFlags.REPLICA, offset);
    }

    private static ClusterView view(int myFlags, NodeView... replicas) {
        NodeView me = node(MYSELF, "10.0.0.1", NodeFlags.MYSELF | myFlags, 0);
        return ClusterViews.of(0, ClusterHealth.STARTING, me, replicas);
    }

    private static ClusterView withTwoReplicas(long firstOffset, long secondOffset) {
        return view(
                NodeFlags.PRIMARY,
                replica(FIRST, "10.0.0.2", firstOffset),
                replica(SECOND, "10.0.0.3", secondOffset));
    }

    private static ReplicaProgress link(String ip, ReplicaState state, long acknowledged) {
        var progress = new ReplicaProgress(ip, 6379, true, state, 0);
        progress.node(Map.of("10.0.0.2", FIRST, "10.0.0.3", SECOND).get(ip));
        progress.onAck(acknowledged, 0);
        return progress;
    }

    private static ReplicaProgress online(String ip, long acknowledged) {
        return link(ip, ReplicaState.ONLINE, acknowledged);
    }

    private ShutdownFailoverRules.Step next(
            ClusterView view, long nowMs, ReplicaProgress... links) {
        return rules.next(view, List.of(links), nowMs);
    }

    @Test
    void givenTwoReplicasInSync_whenAsked_thenTheOneWithMoreTakesOver() {
        ClusterView view = withTwoReplicas(0, 0);
        rules.begin(OFFSET, 0, DEADLINE_MS);

        assertThat(next(view, 0, online("10.0.0.2", 999), online("10.0.0.3", 999)))
                .isInstanceOf(ShutdownFailoverRules.Step.Wait.class);
        assertThat(next(view, 1, online("10.0.0.2", 1000), online("10.0.0.3", 1037)))
                .isEqualTo(new ShutdownFailoverRules.Step.Ask(replica(SECOND, "10.0.0.3", 0)));
        rules.answered(SECOND, true, 2);
        assertThat(next(view, 3, online("10.0.0.2", 1000), online("10.0.0.3", 1037)))
                .isInstanceOf(ShutdownFailoverRules.Step.Wait.class);
        assertThat(next(view(NodeFlags.REPLICA), 4))
                .isInstanceOf(ShutdownFailoverRules.Step.Done.class);
        assertThat(rules.isUnderWay()).isFalse();
    }

    @Test
    void givenAReplicaThatNeverFailsOver_whenItHasMostData_thenItIsNotAsked() {
        NodeView remote = node(SECOND, "10.0.0.3", NodeFlags.REPLICA | NodeFlags.NO_FAILOVER, 0);
        ClusterView view = view(NodeFlags.PRIMARY, replica(FIRST, "10.0.0.2", 0), remote);
        ReplicaProgress[] links = {online("10.0.0.2", 1000), online("10.0.0.3", 1001)};
        rules.begin(OFFSET, 0, DEADLINE_MS);

        assertThat(next(view, 0, links))
                .isEqualTo(new ShutdownFailoverRules.Step.Ask(replica(FIRST, "10.0.0.2", 0)));
        rules.answered(FIRST, false, 1);
        assertThat(next(view, 2, links)).isInstanceOf(ShutdownFailoverRules.Step.GiveUp.class);
    }

    @Test
    void givenAReplicaThatRefuses_whenAsked_thenTheOtherIsAskedAndThenNobody() {
        ClusterView view = withTwoReplicas(0, 0);
        ReplicaProgress[] links = {online("10.0.0.2", 1000), online("10.0.0.3", 1001)};
        rules.begin(OFFSET, 0, DEADLINE_MS);

        assertThat(next(view, 0, links)).isInstanceOf(ShutdownFailoverRules.Step.Ask.class);
        rules.answered(SECOND, false, 1);
        assertThat(next(view, 2, links))
                .isEqualTo(new ShutdownFailoverRules.Step.Ask(replica(FIRST, "10.0.0.2", 0)));
        rules.answered(FIRST, true, 3);
        assertThat(next(view, 3 + ShutdownFailoverRules.ROLE_MS_MAX - 1, links))
                .isInstanceOf(ShutdownFailoverRules.Step.Wait.class);
        assertThat(next(view, 3 + ShutdownFailoverRules.ROLE_MS_MAX, links))
                .isInstanceOf(ShutdownFailoverRules.Step.GiveUp.class);
    }

    @Test
    void givenNobodyWhoCould_whenBegun_thenItIsGivenUpAtOnce() {
        ClusterView alone = view(NodeFlags.PRIMARY);
        rules.begin(OFFSET, 0, DEADLINE_MS);
        assertThat(next(alone, 0)).isInstanceOf(ShutdownFailoverRules.Step.GiveUp.class);

        ClusterView failed =
                view(
                        NodeFlags.PRIMARY,
                        node(FIRST, "10.0.0.2", NodeFlags.REPLICA | NodeFlags.FAIL, 0));
        rules.begin(OFFSET, 0, DEADLINE_MS);
        assertThat(next(failed, 0, online("10.0.0.2", 1000)))
                .isInstanceOf(ShutdownFailoverRules.Step.GiveUp.class);

        ClusterView syncing = view(NodeFlags.PRIMARY, replica(FIRST, "10.0.0.2", 5000));
        rules.begin(OFFSET, 0, DEADLINE_MS);
        assertThat(next(syncing, 0, link("10.0.0.2", ReplicaState.SEND_SNAPSHOT, 0)))
                .isInstanceOf(ShutdownFailoverRules.Step.GiveUp.class);
    }

    @Test
    void givenAReplicaThatLags_whenItDoesNotCatchUp_thenTheWaitIsShort() {
        ClusterView view = view(NodeFlags.PRIMARY, replica(FIRST, "10.0.0.2", 0));
        rules.begin(OFFSET, 0, DEADLINE_MS);

        assertThat(next(view, ShutdownFailoverRules.SYNC_MS_MAX - 1, online("10.0.0.2", 1)))
                .isInstanceOf(ShutdownFailoverRules.Step.Wait.class);
        assertThat(next(view, ShutdownFailoverRules.SYNC_MS_MAX, online("10.0.0.2", 1)))
                .isInstanceOf(ShutdownFailoverRules.Step.GiveUp.class);
    }

    @Test
    void givenOnlyAnOutsideReaderIsInSync_whenBegun_thenTheReplicaIsNotAsked() {
        ClusterView view = view(NodeFlags.PRIMARY, replica(FIRST, "10.0.0.2", 10));
        rules.begin(OFFSET, 0, DEADLINE_MS);

        assertThat(next(view, 0, online("10.0.0.9", OFFSET)))
                .isInstanceOf(ShutdownFailoverRules.Step.Wait.class);
    }

    @Test
    void givenReplicasBehindServices_whenTheirLinksCannotBeTold_thenTheBusSaysWhoIsInSync() {
        ClusterView view = withTwoReplicas(1040, 10);
        rules.begin(OFFSET, 0, DEADLINE_MS);

        assertThat(next(view, 0, online("172.16.0.8", 10), online("172.16.0.9", 1040)))
                .isEqualTo(new ShutdownFailoverRules.Step.Ask(replica(FIRST, "10.0.0.2", 1040)));
    }

    @Test
    void givenTheShutdownsTimeIsUp_whenLookedAt_thenItIsGivenUp() {
        ClusterView view = view(NodeFlags.PRIMARY, replica(FIRST, "10.0.0.2", 0));
        rules.begin(OFFSET, 0, 100);
        assertThat(next(view, 99, online("10.0.0.2", 1)))
                .isInstanceOf(ShutdownFailoverRules.Step.Wait.class);
        assertThat(next(view, 100, online("10.0.0.2", 1000)))
                .isInstanceOf(ShutdownFailoverRules.Step.GiveUp.class);
    }
}
