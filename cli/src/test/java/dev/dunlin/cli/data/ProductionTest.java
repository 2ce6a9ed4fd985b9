// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchIOException;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ServiceReport;
import dev.dunlin.cli.Cli;
import dev.dunlin.controlplane.ControlPlane;
import dev.dunlin.controlplane.Options;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `check --production` and `support-bundle` on real nodes.
@SystemTest
class ProductionTest {
    private static final String PLANTED = "planted";
    private static final String PASSWORD = "planted-password";

    /// A password and a key that look like any other number.
    private static final String DIGITS = "739184620573918462";

    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir Path temp;

    @Test
    void givenAnAsyncCluster_whenSomebodyChoosesThatMode_thenOnlyThenIsItNoFailure()
            throws Exception {
        try (TestServers servers = TestServers.ofOneShard(temp)) {
            assertThat(servers.clusterctl(5, "check", "--production")).contains("ASYNC_NOT_CHOSEN");

            servers.clusterctl(0, "durability", "async", "--yes");

            assertThat(servers.clusterctl(5, "check", "--production"))
                    .contains("ASYNC_REPLICATION")
                    .doesNotContain("ASYNC_NOT_CHOSEN");
        }
    }

    @Test
    void givenAnUnpreparedCluster_whenTheRemediesAreRunAsPrinted_thenTheirItemsPass()
            throws Exception {
        try (TestServers servers = TestServers.ofOneShard(temp)) {
            Path secret = Files.writeString(temp.resolve("a secret"), PASSWORD);
            servers.each("ACL", "SETUSER", "app", "on", "nopass", "+info", "+cluster");
            servers.each("CONFIG", "SET", "requirepass", PASSWORD);
            List<Object> check = List.of("check", "--production", "--password-file", secret);
            List<String> rest = List.of("--skip", "debug,tls,restart,failover,placement,rehearsal");
            servers.clusterctl(0, "check", "--password-file", secret);

            JsonNode before = JSON.readTree(servers.clusterctl(5, check, rest, "-o", "json"));
            List<JsonNode> failed =
                    before.at("/status/items")
                            .valueStream()
                            .filter(item -> item.get("result").asText().equals("fail"))
                            .toList();
            assertThat(failed)
                    .map(item -> item.get("name").asText())
                    .containsExactly("authentication", "bus", "persistence", "memory", "backups");
            Map<String, String> choices = Map.of("FILE", secret.toString(), "PLACE", "backups");
            for (JsonNode item : failed) {
                String[] words =
                        item.at("/findings/0/remedyArguments")
                                .valueStream()
                                .skip(1)
                                .map(word -> choices.getOrDefault(word.asText(), word.asText()))
                                .toArray(String[]::new);
                Cli.Result result = servers.cli().runInteractive("y\n", words);
                assertThat(result.status()).as(result.err()).isZero();
            }

            assertThat(servers.clusterctl(0, check, rest))
                    .contains("\nREADY for production: 7 passed");
            assertThat(servers.clusterctl(5, check, rest, "--user", "app"))
                    .contains("UNKNOWN  authentication", "UNKNOWN  bus", "+config|get", "0 failed");
            servers.run(
                    "ACL SETUSER reader on +info +cluster|nodes +cluster|info +config|get +acl|list",
                    "ACL SETUSER reader +function|list +storedconfig|get >" + PASSWORD);
            assertThat(servers.clusterctl(5, check, rest, "--user", "reader"))
                    .contains("UNKNOWN  health");
            servers.run("ACL SETUSER reader +storedconfig|check");
            servers.clusterctl(0, check, rest, "--user", "reader");
            assertThat(servers.clusterctl(5, check, "--user", "reader"))
                    .contains("UNKNOWN  restart", "+storedconfig|probe");
            assertThat(servers.clusterctl(5, check))
                    .contains("\"default\" would need no password")
                    .doesNotContain("cluster-bus-secret-file");
            assertThat(servers.clusterctl(2, check, "--skip", "tsl")).contains("debug, tls, bus");
        }
    }

    @Test
    void givenPlantedSecretsAndKeys_whenBundlesAreWritten_thenTheyHaveNone() throws Exception {
        Path home = Files.createDirectory(temp.resolve("planted-directory"));
        Path password = Files.writeString(home.resolve("password"), PASSWORD);
        try (TestServers servers =
                TestServers.ofDunlins(home, 3, "--rename-command", "TIME", "planted_time")) {
            plantInNodes(servers);
            Path tokens =
                    Files.writeString(
                            home.resolve("tokens"), "admin planted-caller " + PASSWORD.repeat(3));
            Path token = Files.writeString(home.resolve("token"), PASSWORD.repeat(3));
            List<Object> login = List.of("--password-file", password);
            String[] options =
                    Programs.words(
                            List.of(
                                    "--listen",
                                    "127.0.0.1:0",
                                    "--data-dir",
                                    home.resolve("journal")),
                            List.of("--seeds", servers.address(), "--token-file", tokens),
                            login);
            try (var controlPlane =
                    ControlPlane.listen(Options.parse(Map.of(), options), Optional.empty())) {
                List<Object> server =
                        List.of(
                                "--server",
                                "127.0.0.1:" + controlPlane.port(),
                                "--token-file",
                                token);
                run(
                        0,
                        "user",
                        "set",
                        "planted-stored",
                        "~planted:* +get",
                        "--new-password-file",
                        password,
                        "--reason",
                        PLANTED,
                        "--yes",
                        server);
                run(1, "call", "planted-command", server);
                servers.clusterctl(0, "backup", "planted-backups", login);
                // The sources of the bundle do have the secrets.
                assertThat(run(0, "events", server))
                        .contains("planted-caller", "planted-user", "PLANTED-COMMAND");
                assertThat(run(0, "check", server)).contains("planted-drift", "planted-error");
                assertThat(servers.at(0, "INFO")).contains("errorstat_PLANTED", "planted-backups");

                run(0, "support-bundle", "bundle.json", server);
                run(4, "support-bundle", "bundle.json", server);
                assertComplete(withoutSecrets(Files.readString(temp.resolve("bundle.json"))));

                List<Object> seed =
                        List.of("--seed", servers.address(), "--user", "planted-reader", login);
                assertThat(
                                withoutSecrets(run(0, "support-bundle", "-", seed))
                                        .get("missing")
                                        .toString())
                        .contains("settings of " + servers.address(), "NOPERM", "--seed");

                stop(servers, 2);
                assertThat(
                                withoutSecrets(run(0, "support-bundle", "-", server))
                                        .findValuesAsText("answers"))
                        .containsExactlyInAnyOrder("true", "true", "false");
                stop(servers, 1);
                stop(servers, 0);
                assertThat(withoutSecrets(run(1, "support-bundle", "-", server)).get("workflows"))
                        .isNotEmpty();
            }
        }
    }

    private static void plantInNodes(TestServers servers) throws IOException {
        servers.each("ACL", "SETUSER", "planted-user", "on", ">" + PASSWORD, "~*", "+@all");
        servers.each("ACL", "SETUSER", "planted-reader", "on", ">" + PASSWORD, "+info", "+cluster");
        servers.each("AUTH", "planted-user", PASSWORD);
        servers.each("FLUSHALL");
        servers.each("CLIENT", "SETNAME", "planted-client");
        servers.each("CONFIG", "SET", "slowlog-log-slower-than", 0, "sentinel-password", DIGITS);
        servers.each(
                "CONFIG", "SET", "masteruser", "planted-user", "sentinel-user", "planted-user");
        for (String name :
                List.of(
                        "requirepass",
                        "masterauth",
                        "tls-key-file-pass",
                        "tls-client-key-file-pass")) {
            servers.each("CONFIG", "SET", name, PASSWORD);
        }
        servers.each(
                "FUNCTION",
                "LOAD",
                "#!lua name=planted\nredis.register_function('planted', function() end)");
        servers.run(
                "SET planted:key planted-value",
                "HSET " + DIGITS + " planted-field 1",
                "planted_time",
                "ACL SETUSER planted-drift >" + PASSWORD);
        assertThatIOException()
                .isThrownBy(() -> servers.at(0, "EVAL", "return {err='PLANTED error'}", 0));
        var report =
                new ServiceReport(
                        ServiceReport.Service.REHEARSAL,
                        PLANTED,
                        ServiceReport.State.EXITED,
                        List.of(new Problem(Problem.Kind.ERROR, "planted-error", PLANTED)),
                        ServiceReport.Result.NONE);
        servers.each("REPLCONF", ServiceReport.OPTION, report.encode());
    }

    private static JsonNode withoutSecrets(String bundle) throws IOException {
        // The hash of a password has 64 hexadecimal digits, and an id has 40.
        assertThat(bundle.lines())
                .filteredOn(line ->
                        line.matches("(?i).*(" + PLANTED + "|" + DIGITS + "|[0-9a-f]{41}).*"))
                .isEmpty();
        return JSON.readTree(bundle).get("status");
    }

    private static void assertComplete(JsonNode bundle) {
        assertThat(bundle.get("missing")).isEmpty();
        assertThat(bundle.get("versions")).hasSize(2);
        assertThat(bundle.get("nodes"))
                .hasSize(3)
                .allSatisfy(node -> {
                    assertThat(node.at("/settings/requirepass").asText()).isEqualTo("(set)");
                    assertThat(node.at("/settings/appendfsync").asText()).isEqualTo("everysec");
                    assertThat(node.at("/info/used_memory").asLong()).isPositive();
                    assertThat(node.at("/info/cmdstat_flushall/calls").asInt()).isOne();
                    assertThat(node.at("/clusterInfo/cluster_state").asText()).isEqualTo("ok");
                });
        assertThat(bundle.get("findings").findValuesAsText("id"))
                .contains("CONFIGURATION_DRIFT", "REHEARSAL_FAILED");
        assertThat(bundle.get("events").findValuesAsText("kind"))
                .contains("FLUSH", "ORDER", "WORKFLOW");
        assertThat(bundle.get("workflows").findValuesAsText("kind"))
                .contains("CHANGE_CONFIGURATION");
    }

    private static void stop(TestServers servers, int node) {
        assertThatIOException().isThrownBy(() -> servers.at(node, "SHUTDOWN", "NOSAVE", "NOW"));
        Await.until(
                "its port is closed",
                () -> catchIOException(() -> new RespClient(servers.port(node)).close()) != null);
    }

    /// {@return the standard output}
    private String run(int status, Object... arguments) {
        Cli.Result result =
                new Cli(temp)
                        .with("XDG_STATE_HOME", temp.toString())
                        .run(Programs.words(arguments));
        assertThat(result.status()).as(result.out() + result.err()).isEqualTo(status);
        return result.out();
    }
}
