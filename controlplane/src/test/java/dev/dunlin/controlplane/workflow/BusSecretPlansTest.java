// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.config.BackupItems;
import dev.dunlin.base.config.StoredBusSecret;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.topology.Durability;
import dev.dunlin.controlplane.workflow.plan.CreateCluster;
import dev.dunlin.controlplane.workflow.plan.NodeProbe;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BusSecretPlansTest {
    private static final Map<String, String> REDIS = Map.of();
    private static final Map<String, String> CLOSED = node("loopback", "1");

    private static Map<String, String> node(String protection, String password) {
        return Map.of("bus_protection", protection, "password_set", password);
    }

    private static Plan create(String network, Map<String, String> most, Map<String, String> last)
            throws Refused {
        var nodes = new ArrayList<NodeProbe>();
        for (int i = 1; i <= 3; i++) {
            nodes.add(
                    new NodeProbe(
                            new HostPort(network + i, 6379),
                            new NodeId(("" + i).repeat(40)),
                            16379,
                            1,
                            0,
                            0,
                            false,
                            i < 3 ? most : last));
        }
        return CreateCluster.plan(nodes, CreateCluster.place(nodes, 0), Durability.ASYNC);
    }

    private static boolean makesSecret(Plan plan) {
        return plan.stepsOf(Step.JoinNodes.class).getFirst().text().contains("new bus secret");
    }

    @Test
    void givenAPassword_whenAClusterIsCreated_thenItGetsASecretUnlessItHasItsOwn() throws Refused {
        assertThat(makesSecret(create("10.0.0.", CLOSED, CLOSED))).isTrue();
        assertThat(makesSecret(create("10.0.0.", node("tls", "1"), node("tls", "1")))).isTrue();
        assertThat(makesSecret(create("10.0.0.", node("own_secret", "1"), node("own_secret", "1"))))
                .isFalse();
        assertThat(makesSecret(create("10.0.0.", node("none", "0"), node("none", "0")))).isFalse();
    }

    @Test
    void givenARedisNode_whenAClusterIsCreated_thenItGetsNoSecretAndOtherMachinesNeedTheDirective()
            throws Refused {
        for (Plan plan :
                List.of(
                        create("127.0.0.", CLOSED, REDIS),
                        create("10.0.0.", node("none", "1"), REDIS))) {
            assertThat(makesSecret(plan)).isFalse();
            assertThat(plan.warnings()).anyMatch(warning -> warning.contains("gets no bus secret"));
        }
        assertThatThrownBy(() -> create("10.0.0.", CLOSED, REDIS))
                .hasMessageContaining("only loopback peers");
    }

    @Test
    void givenAStoredSecret_whenABackupIsMade_thenItDoesNotNameTheFile() {
        var stored =
                StoredConfiguration.EMPTY.next(
                        Map.of(StoredBusSecret.ITEM, "bus-0123456789ab.secret"), List.of());
        assertThat(BackupItems.of(stored, List.of(Map.of()), _ -> {}).entries()).isEmpty();
    }
}
