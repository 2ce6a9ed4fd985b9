// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A real Redis or Valkey on a free port of the loopback. It saves nothing unless its options say so. [Judge] starts it.
public final class RedisServer implements AutoCloseable {
    private static final int BUS_OFFSET = 10_000;
    private static final String MODULES = System.getProperty("differential.modules", "");

    private final int port = Ports.free();
    private final Path folder;
    private final Process process;

    /// A build that is interrupted must not leave servers behind.
    private final Thread killer;

    private @Nullable RespClient client;

    RedisServer(Path program, Path folder, List<String> options) throws IOException {
        this.folder = folder;
        List<Object> command = new ArrayList<>(List.of(program, "--port", port, "--dir", folder));
        command.add(List.of("--bind", "127.0.0.1", "--save", "", "--enable-debug-command", "yes"));
        Stream.of(MODULES.split(",", -1))
                .filter(module -> !module.isEmpty())
                .forEach(module -> command.add(List.of("--loadmodule", module)));
        process = Programs.start(Programs.builder(command, options), folder.resolve("redis.log"));
        killer = new Thread(process::destroyForcibly);
        Runtime.getRuntime().addShutdownHook(killer);
        try {
            Await.until(program + " has loaded its files", this::hasLoaded);
        } catch (AssertionError failure) {
            close();
            throw failure;
        }
    }

    /// Starts a Redis 7.0 that syncs its replicas at once, in a new directory below `parent`.
    public static RedisServer below(Path parent, String... options) throws IOException {
        return Judge.REDIS_7_0.start(
                Files.createTempDirectory(parent, "redis"),
                Programs.words(
                        "--rdbcompression",
                        "no",
                        "--repl-diskless-sync-delay",
                        0,
                        List.of(options)));
    }

    /// The same in cluster mode.
    public static RedisServer inCluster(Path parent, long nodeTimeoutMs, String... options)
            throws IOException {
        return below(
                parent,
                Programs.words(
                        List.of(
                                "--cluster-enabled",
                                "yes",
                                "--cluster-node-timeout",
                                nodeTimeoutMs),
                        List.of("--cluster-announce-ip", "127.0.0.1", "--loglevel", "debug"),
                        List.of(options)));
    }

    private boolean hasLoaded() throws IOException {
        if (!process.isAlive()) {
            throw new AssertionError("the server has ended:\n" + log());
        }
        try (var probe = new RespClient(port)) {
            return !probe.ask("PING").startsWith("-LOADING");
        }
    }

    public int port() {
        return port;
    }

    public int busPort() {
        return port + BUS_OFFSET;
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public String log() throws IOException {
        return Files.readString(folder.resolve("redis.log"), ISO_8859_1);
    }

    public String nodesConf() throws IOException {
        return Files.readString(folder.resolve("nodes.conf"));
    }

    /// {@return one connection, which is opened when it is first needed}
    public RespClient client() throws IOException {
        if (client == null) {
            client = new RespClient(port);
        }
        return client;
    }

    /// See [RespClient#call]. After a broken connection, the next call opens a new one.
    public String call(Object... words) throws IOException {
        try {
            return client().call(words);
        } catch (EOFException | SocketException broken) {
            disconnect();
            throw broken;
        }
    }

    /// See [RespClient#ask].
    public String ask(String... words) throws IOException {
        return client().ask(words);
    }

    /// {@return one field of INFO}
    public String info(String field) throws IOException {
        return client().info(field);
    }

    /// {@return the line of CLUSTER NODES that starts with `id`, empty when there is none}
    public String line(String id) throws IOException {
        return call("cluster", "nodes")
                .lines()
                .filter(line -> line.startsWith(id))
                .findFirst()
                .orElse("");
    }

    public String id() throws IOException {
        return call("cluster", "myid");
    }

    /// Sends SIGTERM, and waits until it has written its files and ended.
    public void stop() {
        process.destroy();
        Await.until("the server has ended", () -> !process.isAlive());
    }

    /// Sends SIGKILL.
    public void kill() {
        // A child that writes a snapshot would go on, and keep its connections open.
        List<ProcessHandle> children = process.children().toList();
        process.destroyForcibly().onExit().join();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    private void disconnect() throws IOException {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    @Override
    public void close() {
        kill();
        Runtime.getRuntime().removeShutdownHook(killer);
        try {
            disconnect();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
