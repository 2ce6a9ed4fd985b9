// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A process in a network namespace of its own, reached at an address that is not loopback.
@SystemTest
class ProtectedModeTest {
    private static final String OUTSIDE = "192.0.2.1";

    @TempDir private Path dir;

    private static String inside(Process process, String input, Object... command)
            throws IOException {
        return Programs.output(
                input,
                "nsenter",
                Needs.isRoot() ? List.of() : List.of("--preserve-credentials", "-U"),
                "-n",
                "-t",
                process.pid(),
                command);
    }

    private static String cli(Process process, Object... words) throws IOException {
        return inside(process, "", Needs.program("redis-cli"), words);
    }

    private Process start(Path log) throws IOException {
        return Programs.start(
                Programs.builder(
                        Needs.namespace("--net"),
                        "sh",
                        "-c",
                        "PATH=$PATH:/usr/sbin:/sbin; ip link set lo up && ip address add "
                                + OUTSIDE
                                + " dev lo && exec \"$@\"",
                        "sh",
                        ServerProcess.dunlin(List.of("-Xmx128m")),
                        "--nodes",
                        2,
                        "--dir",
                        dir,
                        "--cluster-enabled yes",
                        "--unixsocket s",
                        "--primary-port 8379",
                        "--tls-port 7379",
                        "--tls-cert-file node.crt",
                        "--tls-key-file node.key",
                        "--tls-ca-cert-file ca.crt"),
                log);
    }

    private static void awaitReady(Process nodes, Path log) {
        Await.until(
                "both are ready",
                120_000,
                () -> !nodes.isAlive() || Files.readString(log).contains("ready port=6380"));
    }

    @Test
    void givenNoPassword_whenReachedFromAnotherAddress_thenOnlyTheRefusalComes() throws Exception {
        var issued = new Authority(dir).issue("node");
        Path log = dir.resolve("log");
        Process nodes = start(log);
        try {
            awaitReady(nodes, log);
            assertThat(nodes.isAlive()).as(Files.readString(log)).isTrue();

            assertThat(inside(nodes, "cat </dev/tcp/" + OUTSIDE + "/6379", "bash"))
                    .startsWith("-DENIED Redis is running in protected mode")
                    .endsWith("from the outside.")
                    .hasLineCount(1);
            assertThat(
                            inside(
                                    nodes,
                                    "",
                                    "openssl",
                                    "s_client",
                                    "-quiet",
                                    "-connect",
                                    OUTSIDE + ":7380",
                                    "-cert",
                                    issued.certificate(),
                                    "-key",
                                    issued.key()))
                    .contains("-DENIED");
            assertThat(cli(nodes, "-h", OUTSIDE, "CONFIG", "SET", "protected-mode", "no"))
                    .isNotEqualTo("OK");
            assertThat(cli(nodes, "INFO", "stats")).contains("rejected_connections:2");
            assertThat(cli(nodes, "-s", dir.resolve("s.6380"), "CLUSTER", "MEET", OUTSIDE, 6379))
                    .isEqualTo("OK");
            Await.until(
                    "the bus refuses",
                    () -> Files.readString(log).contains("cluster bus link refused"));
            assertThat(cli(nodes, "CLUSTER", "INFO")).contains("messages_received:0");

            cli(nodes, "ACL", "SETUSER", "default", ">sesame");
            assertThat(cli(nodes, "-h", OUTSIDE, "PING")).startsWith("NOAUTH");
            List<String> login = List.of("-a", "sesame", "--no-auth-warning");
            assertThat(cli(nodes, login, "CLUSTER", "MEET", OUTSIDE, 6380))
                    .contains("only loopback peers", "cluster-bus-port-protected-mode no");
            cli(nodes, "-p", 6380, "CONFIG", "SET", "protected-mode", "no");
            assertThat(cli(nodes, "-p", 6380, "CLUSTER", "MEET", OUTSIDE, 6379)).isEqualTo("OK");
            assertThat(cli(nodes, login, "INFO", "cluster")).contains("bus_protection:loopback");
            cli(nodes, login, "CONFIG", "SET", "cluster-bus-port-protected-mode", "no");
            Await.until(
                    "they have met",
                    () -> {
                        cli(nodes, "-h", OUTSIDE, "-p", 6380, "CLUSTER", "MEET", OUTSIDE, 6379);
                        return cli(nodes, login, "CLUSTER", "NODES").contains("@16380 master");
                    });

            // A member keeps its peers when it gets a password.
            Await.until(
                    "both know it",
                    () -> cli(nodes, "-p", 6380, "CLUSTER", "NODES").contains("@16379 master"));
            cli(nodes, "-p", 6380, "CONFIG", "SET", "requirepass", "sesame");
            assertThat(cli(nodes, "-p", 6380, login, "INFO", "cluster"))
                    .contains("bus_protection:none", "password_set:1");
        } finally {
            nodes.destroyForcibly().waitFor();
        }
    }

    @Test
    void givenNoPassword_whenAReplicaRelaysOverLoopback_thenThePrimaryStillRefusesTheOutsider()
            throws Exception {
        new Authority(dir).issue("node");
        Path log = dir.resolve("log");
        Process nodes = start(log);
        try {
            awaitReady(nodes, log);
            cli(nodes, "-p", 6380, "CLUSTER", "MEET", "127.0.0.1", 6379);
            cli(nodes, "CLUSTER", "ADDSLOTSRANGE", 0, 16383);
            String id = cli(nodes, "CLUSTER", "MYID");
            Await.until(
                    "it follows",
                    () -> cli(nodes, "-p", 6380, "CLUSTER", "REPLICATE", id).equals("OK"));
            Await.until("it relays", () -> cli(nodes, "-p", 8380, "SET", "a", 1).equals("OK"));
            cli(nodes, "-p", 6380, "CONFIG", "SET", "protected-mode", "no");

            assertThat(cli(nodes, "-h", OUTSIDE, "-p", 8380, "GET", "a")).contains("DENIED");
        } finally {
            nodes.destroyForcibly().waitFor();
        }
    }
}
