// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Nodes and a control plane as processes, with every lock that docs/operate/control-plane.md describes. Each secret begins with [#PLANTED].
final class LockedCluster implements AutoCloseable {
    static final String PLANTED = "planted-secret-";
    static final Path MANUAL = Path.of("../docs/operate/control-plane.md");
    static final long TIMEOUT_MS = 120_000;

    /// @param plainPort 0 if it has none
    record Node(int tlsPort, int plainPort) {
        String address() {
            return "127.0.0.1:" + tlsPort;
        }
    }

    final Authority authority;
    final Authority.Issued client;
    final List<Node> nodes = new ArrayList<>();
    final List<Process> processes = new CopyOnWriteArrayList<>();
    final String server = "127.0.0.1:" + Ports.free();
    private final String http = "127.0.0.1:" + Ports.free();
    private final Path directory;
    private final HttpClient browser = HttpClient.newHttpClient();
    private final Thread reaper = new Thread(() -> processes.forEach(Process::destroyForcibly));

    LockedCluster(Path directory) throws IOException {
        this.directory = directory;
        authority = new Authority(secret("first"));
        client = authority.issue("client");
        Runtime.getRuntime().addShutdownHook(reaper);
    }

    Path secret(String name) {
        return directory.resolve("secrets").resolve(name);
    }

    /// Replaces a file at once, as Kubernetes does.
    void write(String name, String text) throws IOException {
        Files.move(
                Files.writeString(secret("new"), text),
                secret(name),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /// Gives the control plane a certificate for `use`, which is `tls` or `node-tls`, and makes it trust the same authority there.
    void install(String use, Authority.Issued issued) throws IOException {
        write(use + ".crt", Files.readString(issued.certificate()));
        write(use + ".key", Files.readString(issued.key()));
        write(use + ".ca", Files.readString(issued.ca()));
    }

    /// Starts a node at which the control plane's user has the rights that the manual lists.
    void startNode(Path program, boolean plainToo) throws IOException {
        var node = new Node(Ports.free(), plainToo ? Ports.free() : 0);
        String name = "node-" + nodes.size();
        String user =
                Files.readAllLines(MANUAL).stream()
                        .filter(line -> line.startsWith("user "))
                        .findFirst()
                        .orElseThrow();
        write(
                name + ".conf",
                """
                bind 127.0.0.1
                port %d
                tls-port %d
                tls-cluster yes
                tls-replication yes
                cluster-enabled yes
                repl-diskless-sync-delay 0
                save ""
                requirepass %sdefault
                masterauth %sdefault
                %s
                """
                        .formatted(
                                node.plainPort(),
                                node.tlsPort(),
                                PLANTED,
                                PLANTED,
                                user.replace("PASSWORD", PLANTED + "old")));
        var command =
                new ArrayList<>(List.of(program.toString(), secret(name + ".conf").toString()));
        command.addAll(authority.issue(name, "DNS:" + name + ".invalid").serverOptions());
        start(name, command);
        nodes.add(node);
    }

    /// Starts the control plane, and waits for it and the nodes.
    void startControlPlane() throws Exception {
        write("password", PLANTED + "old");
        install("tls", authority.issue("server"));
        install("node-tls", client);
        var command =
                new ArrayList<>(
                        List.of(
                                Programs.JAVA,
                                "-Xmx128m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "--sun-misc-unsafe-memory-access=allow",
                                "--enable-native-access=ALL-UNNAMED",
                                "-DDUNLIN_LOG_LEVEL=TRACE",
                                "-cp",
                                System.getProperty("java.class.path"),
                                "dev.dunlin.controlplane.Main"));
        command.addAll(
                List.of(
                        """
                        --data-dir . --listen %s --http-listen %s --log-format json
                        --user controlplane --password-file @password --token-file @tokens
                        --tls-cert @tls.crt --tls-key @tls.key --tls-client-ca @tls.ca
                        --node-tls-cert @node-tls.crt --node-tls-key @node-tls.key --node-tls-ca @node-tls.ca
                        """
                                .formatted(server, http)
                                .replace("@", "../secrets/")
                                .strip()
                                .split("\\s+", -1)));
        start("controlplane", command);
        awaitAnswer(() -> page("/ready").statusCode() == 200);
        for (Node node : nodes) {
            awaitAnswer(() -> call(node, "PING").equals("PONG"));
        }
    }

    private void awaitAnswer(Await.Condition answers) throws Exception {
        Await.until(
                "all processes answer",
                TIMEOUT_MS,
                () -> {
                    assertThat(processes)
                            .as("their logs are in %s", directory)
                            .allMatch(Process::isAlive);
                    return answers.holds();
                });
    }

    private void start(String name, List<String> command) throws IOException {
        Path home = Files.createDirectory(directory.resolve(name));
        processes.add(
                Programs.start(
                        Programs.builder(command).directory(home.toFile()), home.resolve("log")));
    }

    /// {@return what redis-cli prints for `commands`, one a line}
    String call(Node node, String commands) throws IOException {
        var cli = Programs.builder("redis-cli", "-c", "-p", node.tlsPort(), client.cliOptions());
        cli.environment().put("REDISCLI_AUTH", PLANTED + "default");
        return Programs.succeed(cli, commands + "\n");
    }

    void callAll(String commands) throws IOException {
        for (Node node : nodes) {
            assertThat(call(node, commands)).doesNotContain("ERR");
        }
    }

    HttpResponse<String> page(String path) throws IOException, InterruptedException {

        return browser.send(
                HttpRequest.newBuilder(URI.create("http://" + http + path)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /// {@return the first page of metrics that has all these samples}
    String awaitMetric(String... samples) {
        var metrics = new StringBuilder();
        Supplier<List<String>> missing =
                () ->
                        Stream.of(samples)
                                .filter(sample ->
                                        metrics.indexOf("\ndunlin_controlplane_" + sample) < 0)
                                .toList();
        Await.until(
                "the metrics have all samples",
                TIMEOUT_MS,
                () -> {
                    metrics.replace(0, metrics.length(), page("/metrics").body());
                    return missing.get().isEmpty();
                },
                () ->
                        missing.get()
                                + " are not in:\n"
                                + metrics.toString()
                                        .replaceAll("(?m)^(#.*|.*call_duration.*|.* 0\\.0)\n", ""));
        return metrics.toString();
    }

    String log() throws IOException {
        return Files.readString(directory.resolve("controlplane/log"));
    }

    /// Ends the processes; their files stay.
    @Override
    public void close() {
        browser.close();
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        Runtime.getRuntime().removeShutdownHook(reaper);
    }
}
