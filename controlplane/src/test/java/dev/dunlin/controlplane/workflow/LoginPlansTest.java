// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.nodeclient.Reply;
import dev.dunlin.controlplane.workflow.WorkflowFaultTest.Scenario;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Recover;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginPlansTest {
    private static final String OPEN = "on nopass ~* +@all";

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

    /// {@return Redis nodes, whose user `default` has these rules} Only the node at `port` has its own.
    private static FakeCluster redis(Scenario scenario, String usual, int port, String own) {
        FakeCluster cluster = scenario.cluster();
        cluster.moreCommands =
                (node, words) ->
                        words.equals(List.of("ACL", "LIST"))
                                ? new Reply.Array(
                                        List.of(
                                                new Reply.Text(
                                                        "user default "
                                                                + (node.address.port() == port
                                                                        ? own
                                                                        : usual))))
                                : null;
        return cluster;
    }

    @ParameterizedTest
    @CsvSource({
        "create, on #abc ~* +@all",
        "reconciler creates, on #abc ~* +@all",
        "add-node, on #abc ~* +@all",
        "add-node, off nopass ~* +@all",
        "add-node, on nopass -@all +ping",
        "replace-node, on #abc ~* +@all",
        "reconciler joins, on #abc ~* +@all",
        "reconciler takes over, on #abc ~* +@all",
    })
    void givenAnOpenRedisNode_whenItIsToJoinProtectedOnes_thenEveryWayIsRefused(
            String way, String rules) throws Exception {
        boolean creates = way.contains("create");
        int port = creates ? 7002 : 7007;
        HostPort open = WorkflowFaultTest.at(port);
        FakeCluster cluster =
                redis(creates ? Scenario.CREATE : Scenario.ADD_WITH_REPLICA, rules, port, OPEN);

        try (var harness = new Harness(temp, cluster)) {
            Changes changes = harness.changes;
            assertThatThrownBy(
                            () -> {
                                Plan _ =
                                        switch (way) {
                                            case "create" -> Scenario.CREATE.plan(changes);
                                            case "reconciler creates" ->
                                                    new Creations(changes)
                                                            .ofShards(
                                                                    cluster.nodes.keySet().stream()
                                                                            .map(List::of)
                                                                            .toList(),
                                                                    null);
                                            case "add-node" ->
                                                    changes.addNode(open, true, "", false);
                                            case "replace-node" ->
                                                    new Maintenance(changes)
                                                            .replace("127.0.0.1:7004", open, 0);
                                            case "reconciler joins" ->
                                                    changes.fillPlace(
                                                            open, Optional.empty(), List.of());
                                            default -> changes.takeOver(open, cluster.at(7001).id);
                                        };
                            })
                    .hasMessageEndingWith("anyone could read their data at " + open);
        }
    }

    @Test
    void givenAnOpenSpare_whenItIsToReplaceALostShard_thenOnlyAPasswordLetsItJoin()
            throws Exception {
        FakeCluster cluster = locked(Scenario.ADD_WITH_REPLICA, 7007, "login_required");
        cluster.runDunlin();
        for (int port : List.of(7001, 7004)) {
            cluster.at(port).up = false;
            cluster.at(port).failed = true;
        }
        HostPort spare = WorkflowFaultTest.at(7007);

        try (var harness = new Harness(temp, cluster)) {
            Callable<Plan> plan =
                    () ->
                            new Recoveries(harness.changes)
                                    .plan(Recover.Missing.EMPTY, List.of(spare));

            assertThatThrownBy(plan::call)
                    .hasMessageEndingWith("anyone could read their data at " + spare);

            cluster.at(7007).moreInfo.put("login_required", "1");
            assertThat(plan.call().joining(cluster.at(7007).id)).isPresent();
        }
    }

    @Test
    void givenAnOpenMember_whenAnotherOpenNodeIsToJoin_thenItIsRefused() throws Exception {
        FakeCluster cluster = locked(Scenario.ADD_WITH_REPLICA, 7001, "login_required");
        cluster.at(7007).moreInfo.put("login_required", "0");

        try (var harness = new Harness(temp, cluster)) {
            assertThatThrownBy(() -> Scenario.ADD_WITH_REPLICA.plan(harness.changes))
                    .hasMessageEndingWith("anyone could read their data at 127.0.0.1:7007");
        }
    }

    @ParameterizedTest
    @CsvSource({"on #abc ~* +@all, 1", OPEN + ", 0"})
    void givenAnOpenMember_whenChecked_thenItIsReportedIfOthersAreProtected(
            String others, int findings) throws Exception {
        try (var harness = new Harness(temp, redis(Scenario.MIGRATE, others, 7004, OPEN))) {
            assertThat(Diagnosis.of(harness.changes).findings().list())
                    .filteredOn(finding -> finding.check().name().equals("NODE_WITHOUT_PASSWORD"))
                    .hasSize(findings)
                    .allMatch(finding -> finding.object().equals("node 127.0.0.1:7004"));
        }
    }

    @Test
    void givenACertificate_whenAReplicaLacksMasterauth_thenItJoins() throws Exception {
        FakeCluster cluster = locked(Scenario.ADD_WITH_REPLICA, 7007, "masterauth_set");
        cluster.at(7007).moreInfo.put("listener2", "name=tls,port=7007");

        try (var harness = new Harness(temp, cluster)) {
            assertThat(Scenario.ADD_WITH_REPLICA.plan(harness.changes).steps()).isNotEmpty();
        }
    }
}
