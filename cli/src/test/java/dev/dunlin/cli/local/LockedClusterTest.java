// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static dev.dunlin.cli.local.LockedCluster.PLANTED;
import static dev.dunlin.cli.local.LockedCluster.TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.cli.Cli;
import dev.dunlin.cli.base.ClientCredentials;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.local.LockedCluster.Node;
import dev.dunlin.controlplane.v1.AddNodeRequest;
import dev.dunlin.controlplane.v1.CreateClusterRequest;
import dev.dunlin.controlplane.v1.RunCheckRequest;
import dev.dunlin.controlplane.v1.StartWorkflowRequest;
import dev.dunlin.controlplane.v1.WatchStatusRequest;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// One cluster with mutual TLS, users and tokens, from its creation through every kind of workflow and every renewal.
@SystemTest
class LockedClusterTest {

    private static final String TOKENS =
            "admin alice @admin\noperator bob @operator\nviewer eve @viewer\n"
                    .replace("@", PLANTED);

    /// The slot of the keys with the tag `{b}`.
    private static final int SLOT = 3300;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path temp;

    @AutoClose private LockedCluster cluster;
    private Authority.Issued caller;

    @BeforeEach
    void prepare() throws IOException {
        cluster = new LockedCluster(temp);
        caller = cluster.client;
    }

    @Test
    void givenEveryLock_whenTheClusterChangesAndSecretsAreRenewed_thenNothingFailsAndNoSecretShows()
            throws Exception {
        create();
        clientsWithoutCredentialsAreToldWhatTheyLack();
        nodesTellWhatTheyLack();
        slotsMoveAndAnInterruptedMoveIsFinished();
        aMoveOutlastsANewPassword();
        aNodeWithoutAPlainPortComesAndGoes();
        for (Node node : cluster.nodes) {
            assertThat(cluster.call(node, "ACL LOG 100"))
                    .doesNotContainPattern("object\n(?!AUTH|config.get)");
        }
        usersWithOtherRightsDoWhatTheManualSays();
        tokensAreRenewed();
        certificatesAreRenewed();
        metricsAreThoseThatOthersName();
        theLogSaysWhoDidWhatAndNoSecretShows();
    }

    private void create() throws Exception {
        // Slots move whole between Dunlins, and with MIGRATE to and from redis-server.
        Path dunlin = DunlinNode.program(temp);
        cluster.startNode(dunlin, true);
        cluster.startNode(dunlin, true);
        cluster.startNode(Needs.program("redis-server"), true);
        cluster.startNode(Needs.program("redis-server"), false);
        cluster.write("tokens", TOKENS);
        cluster.startControlPlane();
        cluster.awaitMetric("cluster_reachable 0");
        var request = CreateClusterRequest.newBuilder();
        cluster.nodes.subList(0, 3).forEach(node -> request.addAddresses(node.address()));
        try (var connection = connect("admin")) {
            run(
                    as("viewer"),
                    0,
                    "workflow watch "
                            + connection.cluster().create(request.build()).getWorkflow().getId());
        }
        assertThat(cluster.call(node(0), "MSET {b}1 one {b}2 two")).endsWith("OK");
    }

    private void clientsWithoutCredentialsAreToldWhatTheyLack() {
        assertThat(run(as("admin").with("DUNLIN_TOKEN", ""), 7, "status"))
                .contains("requires a token", "--token-file");
        assertThat(run(as("nobody"), 7, "status")).contains("does not know this token");
        assertThat(run(as("viewer"), 7, "rebalance --yes"))
                .contains("needs the role operator, but eve");
        assertThat(run(as("admin"), 2, "status --token-file secrets/node-0.conf"))
                .contains("there is no token in");
        assertThat(run(as("admin"), 7, "status --tls-server-name other.invalid"))
                .contains("--tls-server-name");
        assertThat(run(as("admin").with("DUNLIN_TLS_CA", ""), 7, "status"))
                .contains("not trusted", "--tls-ca");
        assertThat(run(new Cli(temp), 9, "status --server " + cluster.server)).contains("--tls-ca");
        // Whether the alert or the end of the connection comes first decides the exit status.
        assertThat(
                        as("admin")
                                .with("DUNLIN_TLS_CERT", "")
                                .with("DUNLIN_TLS_KEY", "")
                                .run("status")
                                .err())
                .contains("--tls-cert");
    }

    private void nodesTellWhatTheyLack() throws IOException {
        Path foreign = new Authority(cluster.secret("foreign")).certificate();
        for (Node node : List.of(node(0), node(2))) {
            String status = "status --seed " + node.address();
            assertThat(run(direct("old"), 1, status)).contains("add --node-tls-ca");
            assertThat(run(direct("old"), 1, status + " --node-tls-ca secrets/node-tls.ca"))
                    .contains("--node-tls-cert");
            status +=
                    " --node-tls-cert secrets/node-tls.crt --node-tls-key secrets/node-tls.key --node-tls-ca ";
            assertThat(run(direct("old"), 1, status + temp.relativize(foreign)))
                    .contains("signed by a CA");
            assertThat(run(direct("wrong"), 7, status + "secrets/node-tls.ca"))
                    .contains("WRONGPASS", "--password-file");
        }
    }

    private void slotsMoveAndAnInterruptedMoveIsFinished() throws IOException {
        moveTo(node(1));
        assertThat(
                        cluster.call(
                                node(2),
                                "CLUSTER SETSLOT %d IMPORTING %s\nASKING\nSET {b}1 one"
                                        .formatted(SLOT, cluster.call(node(1), "CLUSTER MYID"))))
                .isEqualTo("OK\nOK\nOK");
        // Without this mark the target's keys would count as stale.
        assertThat(
                        cluster.call(
                                node(1),
                                "CLUSTER SETSLOT %d MIGRATING %s"
                                        .formatted(SLOT, cluster.call(node(2), "CLUSTER MYID"))))
                .isEqualTo("OK");
        moveTo(node(2));
    }

    private void aMoveOutlastsANewPassword() throws Exception {
        cluster.callAll("ACL SETUSER controlplane resetpass >" + PLANTED + "new");
        var move =
                CompletableFuture.runAsync(
                        () -> run(as("operator"), 0, reshard(node(0).address())));
        cluster.awaitMetric("workflow_stalled 1");
        cluster.write("password", "\uFEFF" + PLANTED + "old\r\n" + PLANTED + "new\r\n");
        move.join();
        assertHasTheKeys(node(0));
    }

    private void aNodeWithoutAPlainPortComesAndGoes() throws IOException {
        var add =
                AddNodeRequest.newBuilder()
                        .setAddress(node(3).address())
                        .setOptions(
                                dev.dunlin.controlplane.v1.ChangeOptions.newBuilder()
                                        .setDryRun(true));
        try (var admin = connect("admin");
                var operator = connect("operator")) {
            var plan = admin.nodes().add(add.build()).getPlan();
            var start =
                    StartWorkflowRequest.newBuilder()
                            .setPlanId(plan.getId())
                            .setPlanHash(plan.getHash());
            assertThatThrownBy(() -> operator.workflows().start(start.build()))
                    .hasMessageContaining("needs the role admin");
        }
        for (String verb : List.of("cancel", "retry", "limit --slots-per-second 1")) {
            run(as("operator"), 7, "workflow " + verb + " wf-000001");
        }
        run(
                as("admin"),
                0,
                "add-node --yes " + node(3).address() + " --primary " + node(2).address());
        run(as("operator"), 0, "failover --yes " + node(2).address());
        moveTo(node(3));
        run(as("operator"), 0, "failover --yes " + node(3).address());
        run(as("admin"), 0, "remove-node --yes " + node(3).address());
    }

    private void usersWithOtherRightsDoWhatTheManualSays() throws IOException {
        cluster.callAll(
                "ACL SETUSER controlplane +config|get -acl|list -function|list\nACL SETUSER looker on >"
                        + PLANTED
                        + "new +info +cluster|nodes +cluster|info");
        String plain = "127.0.0.1:" + node(1).plainPort();
        run(direct("new"), 0, "status --user looker --seed " + plain);
        assertThat(run(direct("new"), 0, "check --user looker --seed " + plain))
                .contains("CONFIGURATION_UNKNOWN");
        run(direct("new"), 0, reshard(plain) + " --seed " + plain);
        assertHasTheKeys(node(1));
    }

    private void tokensAreRenewed() throws Exception {
        cluster.write("tokens", TOKENS + PLANTED + "broken");
        cluster.awaitMetric("files_unusable 1");
        try (var connection = connect("viewer")) {
            var watch =
                    connection
                            .cluster()
                            .withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                            .watchStatus(WatchStatusRequest.getDefaultInstance());
            assertThat(watch.next().getNodesCount()).isEqualTo(3);
            cluster.write("tokens", TOKENS.replace(PLANTED + "viewer", PLANTED + "renewed"));
            Await.until(
                    "the new token counts",
                    LockedCluster.TIMEOUT_MS,
                    () -> as("renewed").run("workflow", "list").status() == 0);
            moveTo(node(0));
            assertThatThrownBy(() -> watch.forEachRemaining(_ -> {}))
                    .hasMessageContaining("does not know this token");
        }
    }

    private void certificatesAreRenewed() throws Exception {
        var second = new Authority(cluster.secret("second"));
        Cli former = as("admin").with("DUNLIN_TLS_CA", second.certificate().toString());
        caller = second.issue("client");
        cluster.install("tls", second.issue("server"));
        cluster.install("node-tls", caller);
        Await.until(
                "the new authority counts",
                LockedCluster.TIMEOUT_MS,
                () -> as("admin").run("workflow", "list").status() == 0);
        assertThat(former.run("status").err()).contains("--tls-cert");

        // The nodes still have the first authority, so new connections show which one is in use.
        Await.until(
                "the nodes are not trusted",
                LockedCluster.TIMEOUT_MS,
                () -> {
                    cluster.callAll("CLIENT KILL USER controlplane");
                    return as("admin").run("status").err().contains("signed by a CA");
                });
        cluster.install("node-tls", cluster.authority.issue("renewed"));
        Await.until(
                "the nodes are known again",
                LockedCluster.TIMEOUT_MS,
                () -> as("admin").run("check").status() == 0);
    }

    private void metricsAreThoseThatOthersName() throws Exception {
        cluster.processes.get(2).destroyForcibly();
        // The page may still show a poll from the time when the nodes' certificates were refused.
        String metrics =
                cluster.awaitMetric(
                        "nodes{role=\"primary\",state=\"down\"} 1",
                        "cluster_healthy 0",
                        "slots{state=\"assigned\"} 16384",
                        "findings{check=\"node_unreachable\",severity=\"error\"} 1",
                        "workflows{kind=\"failover\",state=\"succeeded\"} 2",
                        "calls_total{code=\"PERMISSION_DENIED\",method=\"PlanService/Propose\"} 1");
        assertThat(Programs.succeed(Programs.builder("promtool", "check", "metrics"), metrics))
                .isEmpty();
        assertThat(metrics).doesNotContain(PLANTED);
        Path chart = Path.of("../deploy/helm/dunlin/files");
        for (Path file :
                List.of(
                        LockedCluster.MANUAL,
                        chart.resolve("alerts.yaml"),
                        chart.resolve("dashboard.json"))) {
            Pattern.compile("dunlin_controlplane_\\w+")
                    .matcher(Files.readString(file))
                    .results()
                    .forEach(name ->
                            assertThat(metrics).containsPattern("\n" + name.group() + "[ {]"));
        }
        assertThat(cluster.page("/live").statusCode()).isEqualTo(200);
        assertThat(cluster.page("/other").statusCode()).isEqualTo(404);
    }

    private void theLogSaysWhoDidWhatAndNoSecretShows() throws IOException {
        int flood = 200;
        try (var connection = connect("nobody")) {
            for (int i = 0; i < flood; i++) {
                assertThatThrownBy(
                                () -> connection.checks().run(RunCheckRequest.getDefaultInstance()))
                        .hasMessageContaining("UNAUTHENTICATED");
            }
        }
        assertThat(SecretChecks.arguments(cluster.processes.getLast().pid()))
                .doesNotContain(PLANTED);
        cluster.close();
        assertThat(
                        cluster.log()
                                .lines()
                                .map(line -> TestCluster.json(line).get("message").asText()))
                .contains(
                        "change ordered workflow=wf-000002 kind=MIGRATE_SLOTS method=WorkflowService/Start caller=bob role=operator from=127.0.0.1 certificate=\"CN=client\"")
                .anyMatch(line ->
                        line.startsWith(
                                "call denied needs=operator method=PlanService/Propose caller=eve"))
                .filteredOn(line -> line.startsWith("call denied"))
                .hasSizeLessThan(flood);
        SecretChecks.assertNoFileHas(temp, PLANTED, "PRIVATE KEY");
    }

    private void moveTo(Node target) throws IOException {
        run(as("operator"), 0, reshard(target.address()));
        assertHasTheKeys(target);
    }

    private static String reshard(String target) {
        return "reshard --yes --slots " + SLOT + " --to " + target;
    }

    private void assertHasTheKeys(Node node) throws IOException {
        assertThat(cluster.call(node, "DBSIZE\nMGET {b}1 {b}2")).isEqualTo("2\none\ntwo");
    }

    private Node node(int number) {
        return cluster.nodes.get(number);
    }

    private Connection connect(String token) throws IOException {
        return Connection.toServer(
                cluster.server,
                new ClientCredentials(
                        PLANTED + token,
                        new TlsFiles(caller.certificate(), caller.key(), "", caller.ca(), null)
                                .load(),
                        ""));
    }

    private Cli as(String token) {
        return new Cli(temp)
                .with("DUNLIN_SERVER", cluster.server)
                .with("DUNLIN_TOKEN", PLANTED + token)
                .with("DUNLIN_TLS_CA", caller.ca().toString())
                .with("DUNLIN_TLS_CERT", caller.certificate().toString())
                .with("DUNLIN_TLS_KEY", caller.key().toString());
    }

    /// {@return a clusterctl for `--seed`}
    private Cli direct(String password) {
        return new Cli(temp)
                .with("XDG_STATE_HOME", temp.toString())
                .with("DUNLIN_USER", "controlplane")
                .with("DUNLIN_PASSWORD", PLANTED + password);
    }

    /// {@return all that the command printed, which must not have a secret}
    private static String run(Cli cli, int status, String line) {
        var result = cli.run(line.split(" ", -1));
        String printed = result.out() + result.err();
        assertThat(result.status()).as("%s:\n%s", line, printed).isEqualTo(status);
        assertThat(printed).doesNotContain(PLANTED);
        return printed;
    }
}
