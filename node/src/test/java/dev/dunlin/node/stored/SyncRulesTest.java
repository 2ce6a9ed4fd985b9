// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.stored;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.config.ConfigurationStamp;
import dev.dunlin.clusterbus.model.ClientEndpoints;
import dev.dunlin.clusterbus.model.ClusterHealth;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.stored.SyncRules.State;
import dev.dunlin.node.testkit.ClusterViews;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SyncRulesTest {
    private static final long NOW_MS = 10_000;
    private static final long NODE_TIMEOUT_MS = 1000;
    private static final ConfigurationStamp OWN = new ConfigurationStamp(1, 7);
    private static final ConfigurationStamp NEWER = new ConfigurationStamp(2, 7);

    private final SyncRules rules = new SyncRules();
    private ClusterHealth.Reason health = ClusterHealth.Reason.OK;
    private long frozenUntilMs;

    private static NodeView node(
            int number, int flags, @Nullable ConfigurationStamp stamp, long heardMs, long linkMs) {
        return new NodeView(
                Objects.requireNonNull(NodeId.parse(Integer.toString(number).repeat(40))),
                NodeAddress.of("127.0.0.1", 7000 + number, 17000 + number),
                null,
                null,
                NodeFlags.of(NodeFlags.PRIMARY | flags),
                null,
                0,
                0,
                1,
                SlotSet.of(number),
                0,
                0,
                linkMs,
                linkMs,
                null,
                ClientEndpoints.NONE,
                stamp,
                heardMs,
                false,
                null,
                null,
                null,
                false,
                null);
    }

    private static NodeView heard(int number, ConfigurationStamp stamp) {
        return node(number, 0, stamp, NOW_MS, 1);
    }

    private static NodeView unheard(int number, int flags) {
        return node(number, flags, null, 0, 0);
    }

    private State observe(NodeView... others) {
        NodeView me = unheard(0, NodeFlags.MYSELF);
        var view = ClusterViews.of(NOW_MS, new ClusterHealth(health, 0, 0, 0, 0, 0, 0), me, others);
        return rules.observe(view, OWN, frozenUntilMs, NODE_TIMEOUT_MS);
    }

    @Test
    void givenAStart_whenAMajorityHasBeenHeard_thenTheVersionIsCurrent() {
        assertThat(observe(heard(1, OWN), unheard(2, 0), unheard(3, 0), unheard(4, 0)))
                .isEqualTo(State.UNCONFIRMED);
        assertThat(observe(heard(1, OWN), heard(2, OWN), unheard(3, 0), unheard(4, 0)))
                .isEqualTo(State.CURRENT);
    }

    @Test
    void givenAStartWhileAllOthersStayDown_whenTheClusterWorksWithoutThem_thenItIsCurrent() {
        health = ClusterHealth.Reason.MINORITY;
        assertThat(observe(unheard(1, NodeFlags.PFAIL))).isEqualTo(State.UNCONFIRMED);

        health = ClusterHealth.Reason.OK;
        assertThat(observe(unheard(1, NodeFlags.PFAIL))).isEqualTo(State.CURRENT);
    }

    @Test
    void givenAMemberThatIsAhead_whenItStaysDown_thenItDoesNotStopThisNode() {
        assertThat(observe(heard(1, OWN), heard(2, NEWER))).isEqualTo(State.BEHIND);
        assertThat(rules.nextSource()).isEqualTo(heard(2, NEWER));

        assertThat(observe(heard(1, OWN), node(2, NodeFlags.FAIL, NEWER, 1, 0)))
                .isEqualTo(State.CURRENT);
    }

    @Test
    void givenAFreeze_whenNoHeartbeatHasArrivedSince_thenTheVersionIsUnconfirmed() {
        assertThat(observe(heard(1, OWN))).isEqualTo(State.CURRENT);
        frozenUntilMs = NOW_MS;

        assertThat(observe(heard(1, OWN))).isEqualTo(State.UNCONFIRMED);
        assertThat(observe(node(1, 0, OWN, NOW_MS + 1, 1))).isEqualTo(State.CURRENT);
    }
}
