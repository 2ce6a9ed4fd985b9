// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.pod;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.benchmarks.os.ProcessMemory;
import dev.dunlin.benchmarks.os.SocketQueues;
import dev.dunlin.benchmarks.scale.data.Connections;
import dev.dunlin.benchmarks.server.ControlClient;
import dev.dunlin.formats.resp.Reply;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One node, with its directory and its memory limit. It can be restarted with its files.
///
/// Thread: the scenario's. The runner calls [#residentBytes], [#checkAlive] and [#remove].
public final class Pod {
    /// The memory that the kernel cannot take back from a node.
    public record Memory(long anonymousBytes, long socketBytes) {}

    private final Sandbox sandbox;
    private final MemoryGroup group;
    private final int port;
    private final Path directory;

    /// Null while the node is not meant to run.
    private volatile @Nullable Program program;

    Pod(Sandbox sandbox, MemoryGroup parent, List<String> overrides) throws IOException {
        this.sandbox = sandbox;
        port = sandbox.freePort();
        directory = Files.createDirectory(sandbox.directory().resolve("node-" + port));
        Deployment deployment = sandbox.deployment();
        List<String> own = new ArrayList<>(overrides);
        Collections.addAll(own, "bind 127.0.0.1", "port " + port, "dir \"" + directory + "\"");
        if (deployment.dunlin()) {
            Collections.addAll(
                    own,
                    "io-transport epoll",
                    "http-port " + sandbox.freePort(),
                    "cluster-announce-location /machine-" + port);
        } else {
            // A Dunlin node in a cluster does not wait either.
            own.add("repl-diskless-sync-delay 0");
        }
        Files.write(directory.resolve("redis.conf"), deployment.settings().with(own).directives());
        group = parent.child(deployment.settings().limitBytes());
    }

    /// Starts the node, and waits until it has loaded its files.
    public void start() throws IOException, InterruptedException {
        Deployment deployment = sandbox.deployment();
        Program started =
                sandbox.launch(
                        "node-" + port,
                        group.command(
                                deployment.program(), directory.resolve("redis.conf").toString()),
                        deployment.settings().javaOptions());
        program = started;
        Waits.until(
                this + " has started",
                () ->
                        number("server", "process_id") == started.pid()
                                && number("persistence", "loading") == 0
                                && ask("PING").equals("PONG"));
    }

    /// Sends SIGTERM, as Kubernetes does, and waits for the end.
    public void stop() throws IOException, InterruptedException {
        Program stopping = running();
        program = null;
        stopping.terminate();
        stopping.awaitSuccess();
    }

    /// Stops the process for some time.
    public void pause(Duration time) throws IOException, InterruptedException {
        String pid = Long.toString(pid());
        Program.run("sh", "-c", "kill -STOP $0", pid);
        // After an interrupt, the runner kills the stopped process.
        Thread.sleep(time);
        Program.run("sh", "-c", "kill -CONT $0", pid);
    }

    public void kill() {
        Program killed = program;
        program = null;
        if (killed != null) {
            killed.close();
        }
    }

    public int port() {
        return port;
    }

    public String address() {
        return "127.0.0.1:" + port;
    }

    public Path directory() {
        return directory;
    }

    public long pid() throws IOException {
        return running().pid();
    }

    /// {@return the reply to a command, on a new connection}
    public String ask(String... words) throws IOException {
        try (var control = new ControlClient(port)) {
            return control.ask(words);
        }
    }

    public String info(String section, String field) throws IOException {
        try (var control = new ControlClient(port)) {
            return control.info(section, field);
        }
    }

    public long number(String section, String field) throws IOException {
        return Long.parseLong(info(section, field));
    }

    /// {@return the value that a directive had before}
    public String configure(String directive, String value) throws IOException {
        try (var client = Connections.open(port)) {
            if (client.call("CONFIG", "GET", directive) instanceof Reply.Array(var pair)
                    && pair.size() == 2
                    && pair.getLast() instanceof Reply.Bulk before) {
                ask("CONFIG", "SET", directive, value);
                return before.text(UTF_8);
            }
            throw new IOException(this + " has no directive " + directive);
        }
    }

    public boolean isPrimary() throws IOException {
        return info("replication", "role").equals("master");
    }

    public boolean isInSync() throws IOException {
        return ask("INFO", "replication").contains("master_link_status:up");
    }

    /// Waits until no save or rewrite runs or is scheduled.
    public void awaitNoSnapshot() throws InterruptedException {
        Waits.until(
                this + " has finished its save or rewrite",
                () ->
                        Stream.of(
                                        "rdb_bgsave_in_progress:0",
                                        "aof_rewrite_in_progress:0",
                                        "aof_rewrite_scheduled:0")
                                .allMatch(ask("INFO", "persistence")::contains));
    }

    /// {@return the resident memory of the node, with that of a forked child; 0 if it does not run}
    public long residentBytes() {
        try {
            return Math.max(ProcessMemory.residentBytes(pid()), group.anonymousBytes());
        } catch (IOException _) {
            // checkAlive reports a node that has ended.
            return 0;
        }
    }

    /// {@return the node's memory; none if it does not run} Control groups v1 do not count socket buffers, so these come from `queues`.
    public Memory memory(SocketQueues queues) throws IOException {
        Program now = program;
        try {
            return now == null
                    ? new Memory(0, 0)
                    : new Memory(group.anonymousBytes(), queues.bytesOf(now.pid(), port));
        } catch (FileSystemException _) {
            // The process has just ended, which checkAlive reports.
            return new Memory(0, 0);
        }
    }

    void checkAlive() throws IOException {
        if (group.kills() > 0) {
            throw new IOException(this + " was killed at its memory limit");
        }
        Program expected = program;
        if (expected != null && !expected.isAlive() && expected.equals(program)) {
            throw new IOException(expected.describeExit());
        }
    }

    void remove() throws IOException, InterruptedException {
        kill();
        group.remove();
    }

    private Program running() throws IOException {
        Program now = program;
        if (now == null) {
            throw new IOException(this + " is not running");
        }
        return now;
    }

    @Override
    public String toString() {
        return "node-" + port;
    }
}
