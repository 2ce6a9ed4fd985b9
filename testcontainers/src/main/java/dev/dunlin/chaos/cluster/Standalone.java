// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import dev.dunlin.chaos.client.PipelineClient;
import dev.dunlin.chaos.client.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A single node outside any cluster, and its files, on the machine's disk or on a private one.
///
/// Thread: one owner.
public final class Standalone implements AutoCloseable {
    private static final Duration READY_MAX = Duration.ofMinutes(2);
    private static final Duration ANSWER_MAX = Duration.ofMinutes(1);
    private static final int LOG_LINES = 8;

    private final Target target = new ProcessTarget();
    private final ChaosNode node;

    private Standalone(ServerUnderTest server, ClusterSettings settings) {
        node = target.createNode("node", server, settings);
    }

    /// A node, not yet started, that keeps its files on the machine's disk.
    public static Standalone create(ServerUnderTest server, Map<String, String> directives) {
        return create(server, directives, List.of());
    }

    /// Same, started by another program, such as `env` or `prlimit` with their arguments.
    public static Standalone create(
            ServerUnderTest server, Map<String, String> directives, List<String> starter) {
        return new Standalone(server, ClusterSettings.standalone(directives).withLauncher(starter));
    }

    /// A node, not yet started, that keeps its files on a disk of `bytes` bytes.
    public static Standalone onPrivateDisk(
            ServerUnderTest server, Map<String, String> directives, long bytes) {
        return new Standalone(server, ClusterSettings.standalone(directives).withDisks(bytes));
    }

    /// {@return the node}
    public ChaosNode node() {
        return node;
    }

    /// {@return the folder of its data}
    public Path data() {
        return node.dataDir();
    }

    /// {@return its private disk; only for a node that has one}
    public PrivateDisk disk() {
        return node.disk();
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
        var lines = node.log().lines().toList();
        return String.join(
                " | ", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    }

    /// Ends the node and removes everything.
    @Override
    public void close() {
        target.close();
    }
}
