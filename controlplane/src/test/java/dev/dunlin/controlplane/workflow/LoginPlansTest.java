// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.controlplane.workflow.WorkflowFaultTest.Scenario;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginPlansTest {
    @TempDir private Path temp;

    /// {@return nodes with a password, of which one differs in a field of INFO}
    private static FakeCluster locked(Scenario scenario, int port, String field) {
        FakeCluster cluster = scenario.cluster();
        cluster.nodes
                .values()
                .forEach(node ->
                        node.moreInfo.putAll(Map.of("login_required", "1", "masterauth_set", "1")));
        cluster.at(port).moreInfo.put(field, "0");
        return cluster;
    }

    @ParameterizedTest
    @CsvSource({
        "CREATE, 7001, login_required, anyone could read",
        "CREATE, 7004, masterauth_set, masterauth",
        "ADD_WITH_REPLICA, 7007, login_required, anyone could read",
        "ADD_WITH_REPLICA, 7007, masterauth_set, masterauth"
    })
    void givenANewNodeWithoutAPassword_whenPlanned_thenItIsRefusedByName(
            Scenario scenario, int port, String field, String cause) throws Exception {
        try (var harness = new Harness(temp, locked(scenario, port, field))) {
            assertThatThrownBy(() -> scenario.plan(harness.changes))
                    .hasMessageContainingAll(cause, "at 127.0.0.1:" + port);
        }
    }

    @ParameterizedTest
    @CsvSource({"login_required, 7001", "masterauth_set, 7007"})
    void givenAnOpenMemberOrACertificate_whenANodeLacksAPassword_thenItJoins(String field, int port)
            throws Exception {
        FakeCluster cluster = locked(Scenario.ADD_WITH_REPLICA, port, field);
        cluster.at(7007).moreInfo.putAll(Map.of(field, "0", "listener2", "name=tls,port=7007"));

        try (var harness = new Harness(temp, cluster)) {
            assertThat(Scenario.ADD_WITH_REPLICA.plan(harness.changes).steps()).isNotEmpty();
        }
    }
}
