// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.InfoField;
import dev.dunlin.testkit.Io;
import dev.dunlin.testkit.NodeProgram;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node in its own process, Dunlin or redis-server, so that it can be killed without warning. It runs in cluster mode
/// unless its options say otherwise.
public final class ServerProcess implements AutoCloseable {
    /// Which program it is.
    public enum Kind {
        DUNLIN,
        REDIS;

        public Kind other() {
            return this == DUNLIN ? REDIS : DUNLIN;
        }
    }

    private static final int FORMING_NODE_TIMEOUT_MS = 4000;

    private final Kind kind;
    private final Path home;
    private final int port;
    private final int nodeTimeoutMs;
    private final List<String> jvmOptions;
    private final List<String> options;
    private @Nullable Process process;

    public ServerProcess(Kind kind, Path directory, int nodeTimeoutMs, Object... options)
            throws IOException {
        this(kind, List.of("-Xmx128m"), directory, nodeTimeoutMs, options);
    }

    /// {@return a server without cluster mode that answers}
    public static ServerProcess standalone(Kind kind, Path directory, Object... options)
            throws IOException {
        return new ServerProcess(kind, directory, 15_000, "--cluster-enabled no", options)
                .answering();
    }

    /// {@return a Dunlin without cluster mode that answers}
    public static ServerProcess standalone(
            List<String> jvmOptions, Path directory, Object... options) throws IOException {
        return new ServerProcess(
                        Kind.DUNLIN, jvmOptions, directory, 15_000, "--cluster-enabled no", options)
                .answering();
    }

    /// {@return options that limit the JVM's memory, and end it when that is exhausted}
    public static List<String> memory(String heap, String direct) {
        return List.of(
                "-Xmx" + heap, "-XX:MaxDirectMemorySize=" + direct, "-XX:+ExitOnOutOfMemoryError");
    }

    /// Waits until it answers, and kills it if it does not.
    public ServerProcess answering() {
        try {
            Await.until(this + " answers", 120_000, this::answers);
            return this;
        } catch (AssertionError silent) {
            kill();
            throw silent;
        }
    }

    /// @param jvmOptions options for the JVM of a Dunlin, which must limit its heap
    public ServerProcess(
            Kind kind,
            List<String> jvmOptions,
            Path directory,
            int nodeTimeoutMs,
            Object... options)
            throws IOException {
        this.kind = kind;
        this.jvmOptions = List.copyOf(jvmOptions);
        this.options = List.of(Programs.words(options));
        this.port = Ports.free();
        this.home = Files.createDirectories(directory.resolve(kind + "-" + port));
        this.nodeTimeoutMs = nodeTimeoutMs;
        start();
    }

    /// Starts it with whatever the previous run left in its directory. It does not save its data unless its options say so.
    public void start() {
        List<String> command = new ArrayList<>(program());
        Stream.of("--port", port, "--bind", "127.0.0.1", "--dir", home, "--cluster-enabled", "yes")
                .map(Object::toString)
                .forEach(command::add);
        command.addAll(List.of("--cluster-node-timeout", Integer.toString(nodeTimeoutMs)));
        command.addAll(List.of("--repl-diskless-sync-delay", "0", "--save", ""));
        command.addAll(options);
        process =
                Io.get(() ->
                        Programs.builder(command)
                                .redirectErrorStream(true)
                                .redirectOutput(
                                        ProcessBuilder.Redirect.appendTo(
                                                home.resolve("log").toFile()))
                                .start());
    }

    /// Starts it after it has ended, and waits until it answers.
    public void startAgain() {
        start();
        Await.until(this + " answers", this::answers);
    }

    private List<String> program() {
        return kind == Kind.REDIS ? List.of("redis-server") : dunlin(jvmOptions);
    }

    /// {@return the command that starts a Dunlin from the compiled classes}
    public static List<String> dunlin(List<String> jvmOptions) {
        return Io.get(() -> NodeProgram.command(jvmOptions));
    }

    private String pid() {
        return Long.toString(Objects.requireNonNull(process).pid());
    }

    /// {@return resident memory in bytes, as the kernel counts it}
    public long residentBytes() {
        Path status = Path.of("/proc", pid(), "status");
        try (var lines = Files.lines(status)) {
            return 1024
                    * lines.filter(line -> line.startsWith("VmRSS:"))
                            .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                            .findFirst()
                            .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public int openFileDescriptors() {
        Path open = Path.of("/proc", pid(), "fd");
        return Objects.requireNonNull(open.toFile().list()).length;
    }

    /// Changes the process's `ulimit -n`.
    public void limitFileDescriptors(int most) throws IOException, InterruptedException {
        Programs.run("prlimit", "--pid", pid(), "--nofile=" + most);
    }

    /// {@return the nice values of the threads whose names begin like this; empty when there are none}
    public List<Integer> nicenessOf(String threads) throws IOException {
        Path tasks = Path.of("/proc", pid(), "task");
        try (var all = Files.list(tasks)) {
            List<Integer> found = new ArrayList<>();
            for (Path thread : all.toList()) {
                String stat = Files.readString(thread.resolve("stat"));
                if (stat.contains("(" + threads)) {
                    // The name may contain spaces, so count fields after its closing
                    // parenthesis: the nice value is the 17th.
                    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
                    found.add(Integer.parseInt(fields[16]));
                }
            }
            return found;
        }
    }

    public Kind kind() {
        return kind;
    }

    public int port() {
        return port;
    }

    /// {@return its directory}
    public Path home() {
        return home;
    }

    public String address() {
        return "127.0.0.1:" + port;
    }

    /// Sends one command on a new connection.
    public String ask(String... words) {
        return RawConnection.once(port, words);
    }

    /// Sends a write, and then WAIT for one replica.
    public void writeAndWait(String... words) {
        try (var c = new RawConnection(port)) {
            assertThat(c.call(words)).doesNotStartWith("-");
            assertThat(c.call("WAIT", "1", "20000")).isEqualTo(":1");
        }
    }

    /// Waits until `replica` has applied all that this primary has written so far.
    public void awaitReplicated(ServerProcess replica) {
        long written = Long.parseLong(info("master_repl_offset"));
        Await.until(
                replica + " has reached offset " + written,
                () -> Long.parseLong(replica.info("slave_repl_offset")) >= written);
    }

    public boolean answers() {
        try {
            return ask("PING").equals("+PONG");
        } catch (UncheckedIOException notYet) {
            return false;
        }
    }

    public String id() {
        return ask("CLUSTER", "MYID").substring(1);
    }

    /// {@return a field of INFO, empty when there is none}
    public String info(String field) {
        return InfoField.value(ask("INFO", InfoField.section(field)), field);
    }

    /// Waits until the link of this replica to its primary is up.
    public void awaitLink() {
        Await.until(this + " follows its primary", () -> info("master_link_status").equals("up"));
    }

    public boolean isPrimary() {
        return info("role").equals("master");
    }

    /// Shortens the node timeout while a cluster forms, because news takes up to half of it to spread.
    public void speedUpGossip() {
        setNodeTimeout(Math.min(nodeTimeoutMs, FORMING_NODE_TIMEOUT_MS));
    }

    /// Returns to the node timeout that it was started with.
    public void restoreNodeTimeout() {
        setNodeTimeout(nodeTimeoutMs);
    }

    public void setNodeTimeout(int ms) {
        String reply = ask("CONFIG", "SET", "cluster-node-timeout", Integer.toString(ms));
        if (!reply.equals("+OK")) {
            throw new AssertionError(this + " refuses the node timeout: " + reply);
        }
    }

    /// Suspends the process, or resumes it.
    public void freeze(boolean stopped) throws IOException, InterruptedException {
        Programs.run("kill", stopped ? "-STOP" : "-CONT", pid());
    }

    /// Kills the process with SIGKILL.
    public void kill() {
        Objects.requireNonNull(process).destroyForcibly().onExit().join();
    }

    /// Sends SIGTERM, as when a container is stopped, and does not wait.
    public void terminate() {
        Objects.requireNonNull(process).destroy();
    }

    public boolean hasEnded() {
        return !Objects.requireNonNull(process).isAlive();
    }

    /// Shuts it down as an operator does, with its data saved.
    public void shutDown() {
        try (var c = new RawConnection(port)) {
            c.send("SHUTDOWN SAVE\r\n");
        }
        int status = Objects.requireNonNull(process).onExit().join().exitValue();
        if (status != 0) {
            throw new AssertionError(this + " ended with " + status + ":\n" + log());
        }
    }

    /// {@return its log, to be shown when a test fails}
    public String log() {
        return Io.get(() -> Files.readString(home.resolve("log")));
    }

    @Override
    public void close() {
        kill();
    }

    @Override
    public String toString() {
        return kind + ":" + port;
    }
}
