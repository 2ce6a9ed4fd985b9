// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import dev.dunlin.chaos.client.PipelineClient;
import dev.dunlin.chaos.client.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A single node outside any cluster, and its files, on the machine's disk or on a private one.
///
/// Thread: one owner.
public final class Standalone implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int PORT_MIN = 20_000;
    private static final int PORTS = 10_000;
    private static final int ATTEMPTS_MAX = 200;
    private static final Duration READY_MAX = Duration.ofMinutes(2);
    private static final Duration ANSWER_MAX = Duration.ofMinutes(1);
    private static final int LOG_LINES = 8;

    private final RunDirectory run;
    private final @Nullable PrivateDisk disk;
    private final Path data;
    private final ChaosNode node;

    private Standalone(RunDirectory run, @Nullable PrivateDisk disk, Path data, ChaosNode node) {
        this.run = run;
        this.disk = disk;
        this.data = data;
        this.node = node;
    }

    /// A node, not yet started, that keeps its files on the machine's disk.
    public static Standalone create(ServerUnderTest server, Map<String, String> directives) {
        return create(server, directives, List.of());
    }

    /// Same, started by another program, such as `env` or `prlimit` with their arguments.
    public static Standalone create(
            ServerUnderTest server, Map<String, String> directives, List<String> starter) {
        RunDirectory run = RunDirectory.create();
        try {
            Path data = Files.createDirectory(run.path().resolve("data"));
            int port = freePort();
            List<String> command = new ArrayList<>(starter);
            command.addAll(server.standalone(HOST, port, data, directives));
            return new Standalone(run, null, data, node(run, port, command));
        } catch (IOException e) {
            run.close();
            throw new HarnessException("cannot prepare a node", e);
        }
    }

    /// A node, not yet started, that keeps its files on a disk of `bytes` bytes.
    public static Standalone onPrivateDisk(
            ServerUnderTest server, Map<String, String> directives, long bytes) {
        RunDirectory run = RunDirectory.create();
        try {
            PrivateDisk disk = PrivateDisk.create(run, "node", bytes);
            int port = freePort();
            List<String> command =
                    disk.inside(server.standalone(HOST, port, disk.path(), directives));
            return new Standalone(run, disk, disk.fromOutside(), node(run, port, command));
        } catch (HarnessException e) {
            run.close();
            throw new HarnessException("cannot prepare a node on a disk of its own", e);
        }
    }

    private static ChaosNode node(RunDirectory run, int port, List<String> command) {
        return new ChaosNode(
                "node",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                run.path().resolve("node"),
                command,
                run);
    }

    /// {@return the node}
    public ChaosNode node() {
        return node;
    }

    /// {@return the folder of its data, as this process sees it}
    public Path data() {
        return data;
    }

    /// {@return its private disk; only for a node that has one}
    public PrivateDisk disk() {
        if (disk == null) {
            throw new IllegalStateException("the node has no disk of its own");
        }
        return disk;
    }

    /// Starts the process and waits until it serves.
    ///
    /// @return why it does not serve; empty when it does
    public Optional<String> start() throws InterruptedException {
        node.start();
        long deadlineNs = System.nanoTime() + READY_MAX.toNanos();
        String last = "";
        while (System.nanoTime() < deadlineNs) {
            try (var client = new PipelineClient(node.address(), ANSWER_MAX)) {
                Reply reply = client.ask("PING");
                if (reply.asText().equals("PONG")) {
                    return Optional.empty();
                }
                last = reply.asText();
            } catch (IOException e) {
                last = String.valueOf(e.getMessage());
            }
            if (!node.isRunning()) {
                return Optional.of("ended while starting: " + logTail());
            }
            TimeUnit.MILLISECONDS.sleep(2);
        }
        return Optional.of("does not serve after " + READY_MAX + ": " + last);
    }

    /// {@return the last lines of the node's log}
    public String logTail() {
        try {
            var lines = Files.readAllLines(node.log(), StandardCharsets.ISO_8859_1);
            return String.join(
                    " | ", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
        } catch (IOException e) {
            return "no log: " + e.getMessage();
        }
    }

    /// Ends the node and removes everything.
    @Override
    public void close() {
        try {
            node.kill();
            if (disk != null) {
                disk.close();
            }
        } finally {
            run.close();
        }
    }

    // Ports below the range that the kernel assigns by itself,
    // so that the node gets the same port again after a restart.
    private static int freePort() {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            int port = PORT_MIN + ThreadLocalRandom.current().nextInt(PORTS);
            try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return port;
            } catch (IOException _) {
                // The port is taken; try the next one.
            }
        }
        throw new HarnessException("no free port after " + ATTEMPTS_MAX + " attempts");
    }
}
