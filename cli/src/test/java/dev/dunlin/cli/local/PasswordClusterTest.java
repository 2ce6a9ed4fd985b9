// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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
            cluster.ok(
                    "add-node",
                    "--replica",
                    "--node-binary",
                    Needs.program("redis-server").toString());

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
}
