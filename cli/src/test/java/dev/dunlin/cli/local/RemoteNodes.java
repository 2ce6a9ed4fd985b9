// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.cli.ClusterCtl;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/// Nodes with a password in a network namespace of their own, where node `n` has the address 192.0.2.n, which is not loopback.
final class RemoteNodes implements AutoCloseable {
    static final String PASSWORD = "password-of-the-test";
    private static final long WAIT_MS = 120_000;

    /// The namespace lasts until the input of `cat` ends.
    private static final String SET_UP =
            """
            PATH=$PATH:/usr/sbin:/sbin; ip link set lo up &&
            for n in $(seq 20); do ip address add 192.0.2.$n dev lo || exit; done && echo ready && exec cat
            """;

    private final Path home;
    private final Process namespace;
    private final Map<Integer, Process> processes = new HashMap<>();

    RemoteNodes(Path home) throws IOException {
        this.home = home;
        Files.writeString(home.resolve("password"), PASSWORD);
        namespace =
                Programs.builder(Needs.namespace("--net"), "sh", "-c", SET_UP)
                        .redirectErrorStream(true)
                        .start();
        assertThat(namespace.inputReader(UTF_8).readLine()).isEqualTo("ready");
    }

    static String host(int node) {
        return "192.0.2." + node;
    }

    static String address(int node) {
        return host(node) + ":6379";
    }

    static List<String> addresses(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(RemoteNodes::address).toList();
    }

    Path directory(int node) {
        return home.resolve("node-" + node);
    }

    ProcessBuilder inside(Object... command) {
        var program =
                Programs.builder(
                        "nsenter",
                        Needs.isRoot() ? List.of() : List.of("--preserve-credentials", "-U"),
                        "-n",
                        "-t",
                        namespace.pid(),
                        command);
        program.environment().put("XDG_STATE_HOME", home.resolve("state").toString());
        program.environment().put("XDG_CONFIG_HOME", home.resolve("config").toString());
        program.environment().put("REDISCLI_AUTH", PASSWORD);
        return program;
    }

    /// {@return the command that runs a class of these tests or of clusterctl}
    static List<String> java(Class<?> main) {
        return List.of(
                Programs.JAVA,
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--sun-misc-unsafe-memory-access=allow",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName());
    }

    void start(Path program, int node, Object... options) throws IOException {
        Path directory = Files.createDirectories(directory(node));
        String directives =
                """
                --port 6379 --bind %1$s --bind-source-addr %1$s --cluster-enabled yes --cluster-node-timeout 5000 --appendonly yes \
                --cluster-announce-ip %1$s --requirepass %2$s --masterauth %2$s\
                """
                        .formatted(host(node), PASSWORD);
        processes.put(
                node,
                inside(program, directives.split(" ", -1), "--dir", directory, options)
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()))
                        .start());
        await(node, "CLUSTER INFO", "cluster_state");
    }

    void stop(int node) {
        Process process = Objects.requireNonNull(processes.remove(node));
        process.destroy();
        process.onExit().join();
    }

    /// Stops a node, starts this program on its files, and waits until the node is back in its cluster.
    void restart(Path program, int node) throws IOException {
        stop(node);
        start(program, node);
        awaitHealthy(node);
    }

    void awaitHealthy(int node) {
        await(node, "CLUSTER INFO", "cluster_state:ok");
        Await.until(
                "node " + node + " has all its links",
                WAIT_MS,
                () ->
                        !ask(node, "CLUSTER NODES").matches("(?s).*(fail|disconnected).*")
                                && !ask(node, "INFO replication")
                                        .contains("master_link_status:down"));
    }

    void await(int node, String command, String expected) {
        Await.until(
                command + " of node " + node + " has " + expected,
                WAIT_MS,
                () -> ask(node, command).contains(expected));
    }

    /// {@return the reply, or why there is none}
    String ask(int node, String command) throws IOException {
        return Programs.succeed(
                inside(
                        "sh",
                        "-c",
                        "\"$@\" || true",
                        "sh",
                        Needs.program("redis-cli"),
                        "-h",
                        host(node),
                        command.split(" ", -1)),
                "");
    }

    /// Runs a command that must succeed. {@return its output}
    String clusterctl(Object... words) throws IOException {
        return run(java(ClusterCtl.class), words);
    }

    String run(Object clusterctl, Object... words) throws IOException {
        return Programs.succeed(
                inside(clusterctl, words, "--password-file", home.resolve("password")), "");
    }

    @Override
    public void close() {
        processes.values().forEach(process -> process.destroyForcibly().onExit().join());
        namespace.destroyForcibly();
    }
}
