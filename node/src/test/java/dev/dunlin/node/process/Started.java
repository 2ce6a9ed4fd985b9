// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Io;
import dev.dunlin.testkit.NodeProgram;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// The program, started as an operator does, on loopback and with its files in one directory.
final class Started implements AutoCloseable {
    final int port;
    final Process process;
    private final Path output;

    Started(Path dir, String options) throws IOException {
        this(dir, Map.of(), options);
    }

    /// @param options separated by spaces
    Started(Path dir, Map<String, String> environment, String options) throws IOException {
        this(dir, List.of(), environment, options);
    }

    /// @param prefix a program that runs the node in its own process, and its arguments
    Started(Path dir, List<String> prefix, Map<String, String> environment, String options)
            throws IOException {
        port = Ports.freeRun(2);
        output = dir.resolve("output-" + port);
        List<String> command = new ArrayList<>(prefix);
        command.addAll(NodeProgram.command(List.of("-Xmx128m")));
        command.addAll(
                List.of("--port", "" + port, "--bind", "127.0.0.1", "--dir", dir.toString()));
        command.addAll(List.of(options.split(" ")));
        var builder = Programs.builder(command);
        builder.environment().remove("NOTIFY_SOCKET");
        builder.environment().putAll(environment);
        process = Programs.start(builder, output);
    }

    /// Sends a command, as soon as the node on this port serves.
    static String ask(int port, String... words) {
        Await.until(
                "the node serves",
                () -> !RawConnection.once(port, "DBSIZE").startsWith("-LOADING"));
        return RawConnection.once(port, words);
    }

    String ask(String... words) {
        return ask(port, words);
    }

    void set(String directive, String value) {
        assertThat(ask("CONFIG", "SET", directive, value)).isEqualTo("+OK");
    }

    /// Has a script write a line to the log.
    void log(String level, String text) {
        assertThat(ask("EVAL", "redis.log(redis.LOG_" + level + ", ARGV[1])", "0", text))
                .isEqualTo("$-1");
    }

    void signal(String name) throws Exception {
        Programs.run("kill", "-" + name, process.pid());
    }

    int status() throws InterruptedException {
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).as(output()).isTrue();
        return process.exitValue();
    }

    String output() {
        return read(output);
    }

    void awaitOutput(String text) {
        Await.until(text, () -> output().contains(text));
    }

    static String read(Path file) {
        return Io.get(() -> String.join("\n", Files.readAllLines(file)));
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
