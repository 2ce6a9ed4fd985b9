// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.secrets.TlsFiles;
import dev.dunlin.cli.Cli;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.NodeProgram;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/// Nodes like those of docs/start/six-servers.md as processes on this machine, each with its own files.
final class GuideCluster implements AutoCloseable {
    static final int SIZE = 6;
    static final String PASSWORD = "first-password";
    static final String SECRET = "the first secret of the bus";

    final Authority authority;
    private final Path home;
    private final List<Integer> ports = Ports.free(SIZE);
    private final Map<Integer, Process> processes = new HashMap<>();
    private final SSLContext tls;

    GuideCluster(Path home) throws IOException {
        this.home = home;
        authority = new Authority(home.resolve("ca"));
        tls = new TlsFiles(null, null, "", authority.certificate(), null).load().context();
        for (int node = 0; node < SIZE; node++) {
            Files.createDirectories(file(node, "data"));
            install(node);
        }
    }

    /// Gives a node the files of the guide.
    void install(int node) throws IOException {
        certify(node, authority.issue("node"));
        write(node, "ca.crt", Files.readString(authority.certificate()));
        write(node, "password", PASSWORD);
        write(node, "bus.secret", SECRET);
        write(
                node,
                "redis.conf",
                """
                bind 127.0.0.1
                dir data
                port 0
                tls-port %d
                tls-cert-file ../node.crt
                tls-key-file ../node.key
                tls-ca-cert-file ../ca.crt
                tls-auto-reload-interval 60
                tls-auth-clients no
                tls-cluster yes
                tls-replication yes
                requirepass-file ../password
                masterauth-file ../password
                appendonly yes
                cluster-enabled yes
                cluster-bus-secret-file ../bus.secret
                cluster-node-timeout 5000
                auto-failover-on-shutdown yes
                cluster-announce-location zone%d/server%d
                """
                        .formatted(ports.get(node), node % 3, node));
    }

    Path file(int node, String name) {
        return home.resolve("server" + node).resolve(name);
    }

    void write(int node, String name, String text) throws IOException {
        AtomicFile.rewrite(file(node, name), text.getBytes(UTF_8), AtomicFile.PRIVATE);
    }

    void append(int node, String line) throws IOException {
        write(node, "redis.conf", Files.readString(file(node, "redis.conf")) + line + "\n");
    }

    void certify(int node, Authority.Issued issued) throws IOException {
        write(node, "node.crt", Files.readString(issued.certificate()));
        write(node, "node.key", Files.readString(issued.key()));
    }

    void start(int node) throws IOException {
        processes.put(
                node,
                Programs.builder(NodeProgram.command(List.of("-Xmx128m")), "redis.conf")
                        .directory(file(node, "").toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(file(node, "log").toFile()))
                        .start());
        Await.until(
                "the node answers",
                TestServers.DEADLINE_MS,
                () -> ask(node, "PING").equals("+PONG"));
    }

    void kill(int node) {
        Objects.requireNonNull(processes.remove(node)).destroyForcibly().onExit().join();
    }

    /// {@return the first line of the reply, or why there is none}
    String ask(int node, String command) {
        try (Socket socket = tls.getSocketFactory().createSocket("127.0.0.1", ports.get(node))) {
            socket.setSoTimeout(30_000);
            String password = Files.readAllLines(file(0, "password")).getFirst();
            socket.getOutputStream()
                    .write(("AUTH " + password + "\r\n" + command + "\r\n").getBytes(UTF_8));
            var replies = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            replies.readLine();
            return String.valueOf(replies.readLine());
        } catch (IOException e) {
            return e.toString();
        }
    }

    /// The keys are in the three shards.
    boolean servesWrites() {
        return Stream.of("a", "b", "c")
                .allMatch(key ->
                        processes.keySet().stream()
                                .anyMatch(node -> ask(node, "SET " + key + " 1").equals("+OK")));
    }

    Cli.Result create() {
        return run("create", ports.stream().map(port -> "127.0.0.1:" + port).toList(), "--yes");
    }

    Cli.Result clusterctl(String words) {
        return run(List.of(words.split(" ", -1)), "--seed", "127.0.0.1:" + ports.getFirst());
    }

    void must(String words) {
        Cli.Result result = clusterctl(words);
        assertThat(result.status()).as(result.out() + result.err()).isZero();
    }

    private Cli.Result run(Object... words) {
        return new Cli(home)
                .with("XDG_STATE_HOME", home.toString())
                .run(
                        Programs.words(
                                words,
                                "--password-file",
                                file(0, "password"),
                                "--node-tls-ca",
                                authority.certificate()));
    }

    @Override
    public void close() {
        List.copyOf(processes.keySet()).forEach(this::kill);
    }
}
