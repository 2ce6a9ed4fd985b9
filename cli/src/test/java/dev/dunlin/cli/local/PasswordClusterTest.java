// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `clusterctl up` with a password.
@SystemTest
class PasswordClusterTest {
    private static final String PASSWORD = "planted \"pä\\ss\" #1";

    @TempDir Path temp;

    @Test
    void givenAPassword_whenAClusterIsMadeAndGrows_thenAllOfItIsLockedAndNoSecretShows()
            throws Exception {
        Files.writeString(temp.resolve("password"), PASSWORD + "\r\n");
        var directory = new ClusterDirectory(temp.resolve("cluster"));
        try (var cluster =
                new TestCluster(
                        temp,
                        DunlinNode.program(temp),
                        "--in-process",
                        "--replicas",
                        "0",
                        "--password-file",
                        "password")) {
            cluster.up();
            String token = new ClusterSecrets(directory).credentials().token();
            cluster.ok("add-node", "--replica");
            String busSecret = assertOneBusSecret(cluster);
            String[] addRedis = {
                "add-node",
                "--replica",
                "--yes",
                "--node-binary",
                Needs.program("redis-server").toString()
            };
            assertThat(cluster.cli().run(addRedis).err())
                    .contains("has a bus secret", "config unset cluster-bus-secret-file");
            cluster.ok("config", "unset", "cluster-bus-secret-file", "--yes");
            assertThat(cluster.cli().run("check").out()).contains("NO_BUS_SECRET");
            cluster.ok(addRedis);

            assertThat(cluster.ok("up").out())
                    .contains("REDISCLI_AUTH")
                    .doesNotContain("planted", token);
            for (int port : cluster.state().nodePorts()) {
                assertThat(
                                Programs.succeed(
                                        Programs.builder("redis-cli", "-p", port),
                                        "PING\nAUTH '" + PASSWORD + "'\n"))
                        .startsWith("NOAUTH")
                        .endsWith("OK");
            }
            assertThat(cluster.cli().run("status", "--server", cluster.address(-1)).err())
                    .contains("requires a token");
            assertThat(cluster.cli().run("status", "--tls").err()).contains("does not speak TLS");
            assertThat(cluster.cli().with("DUNLIN_PASSWORD", "other").run("up").err())
                    .contains("made with another password");
            for (ManagedProcess process : cluster.state().processes()) {
                assertThat(SecretChecks.arguments(process.pid())).doesNotContain("planted", token);
            }
            cluster.ok("down");
            SecretChecks.assertNoFileHas(directory.path().resolve("controlplane"), busSecret);
            SecretChecks.assertNoFileHas(directory.path(), "planted", token);
            try (var files = Files.list(directory.path().resolve("secrets"))) {
                assertThat(files)
                        .hasSize(3)
                        .allSatisfy(file ->
                                assertThat(
                                                PosixFilePermissions.toString(
                                                        Files.getPosixFilePermissions(file)))
                                        .isEqualTo("rw-------"));
            }
        }
    }

    @Test
    void givenAClusterWithoutAPassword_whenUpGetsOne_thenItFailsUntilTheNodesHaveIt()
            throws Exception {
        try (var cluster =
                new TestCluster(
                        temp, DunlinNode.program(temp), "--in-process", "--replicas", "0")) {
            cluster.up();
            var withPassword = cluster.cli().with("DUNLIN_PASSWORD", "late");

            var refused = withPassword.run("up");

            assertThat(refused.err()).contains("still serve clients that have none");
            assertThat(refused.status()).isEqualTo(4);

            cluster.ok("call", "CONFIG", "SET", "requirepass", "late");
            var accepted = withPassword.run("up");

            assertThat(accepted.status()).as(accepted.err()).isZero();
        }
    }

    /// {@return the secret that all nodes use}
    private static String assertOneBusSecret(TestCluster cluster) throws Exception {
        assertThat(
                        cluster.ok("call", "INFO", "cluster")
                                .out()
                                .lines()
                                .filter(line -> line.contains("bus_protection:")))
                .hasSize(4)
                .allMatch(line -> line.contains("stored_secret"));
        var secrets = new HashSet<String>();
        try (var files =
                Files.find(
                        cluster.directory(), 3, (file, _) -> file.toString().endsWith(".secret"))) {
            for (Path file : files.toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .isEqualTo("rw-------");
                secrets.add(Files.readString(file).strip());
            }
        }
        assertThat(secrets).hasSize(1);
        return secrets.iterator().next();
    }
}
