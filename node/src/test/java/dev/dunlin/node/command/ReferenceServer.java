// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import dev.dunlin.testkit.Ports;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The redis-server that is installed on this machine, on a free loopback port, with which our replies
/// are compared. [#close] stops it.
///
/// `-Ddifferential.server=PATH` names another server program, such as a newer redis-server or valkey-server, and
/// `-Ddifferential.modules=PATH,PATH` the modules that it loads.
public final class ReferenceServer implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(20);

    private static final String PROGRAM = System.getProperty("differential.server", "redis-server");
    private static final String MODULES = System.getProperty("differential.modules", "");

    private final Process process;
    private final int port;

    private ReferenceServer(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    /// {@return whether there is a server program} One that was named is never skipped.
    public static boolean isInstalled() {
        return isNamed() || isInstalled(PROGRAM);
    }

    /// {@return whether `-Ddifferential.server` names the program}
    static boolean isNamed() {
        return System.getProperty("differential.server") != null;
    }

    static boolean isInstalled(String program) {
        if (program.contains("/")) {
            return Files.isExecutable(Path.of(program));
        }
        String path = System.getenv("PATH");
        return path != null
                && Arrays.stream(path.split(File.pathSeparator, -1))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    public static ReferenceServer start(Path folder, String... directives) throws IOException {
        return startProgram(PROGRAM, folder, directives);
    }

    static ReferenceServer startProgram(String program, Path folder, String... directives)
            throws IOException {
        int port = Ports.free();
        List<String> command = new ArrayList<>(List.of(program, "--port", "" + port));
        command.addAll(List.of("--dir", folder.toString(), "--bind", "127.0.0.1"));
        command.addAll(List.of("--save", "", "--daemonize", "no"));
        command.addAll(List.of("--enable-debug-command", "yes"));
        for (String module : MODULES.split(",", -1)) {
            if (!module.isEmpty()) {
                command.addAll(List.of("--loadmodule", module));
            }
        }
        command.addAll(List.of(directives));
        Path log = folder.resolve("redis.log");
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        var server = new ReferenceServer(process, port);
        long deadlineNs = System.nanoTime() + START_TIMEOUT.toNanos();
        while (process.isAlive() && System.nanoTime() < deadlineNs) {
            if (answers(port)) {
                return server;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        server.close();
        throw new IOException(program + " did not start: " + Files.readString(log));
    }

    private static boolean answers(int port) {
        try (var socket = new java.net.Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    public int port() {
        return port;
    }

    @Override
    public void close() {
        process.destroyForcibly();
        boolean gone;
        try {
            gone = process.waitFor(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            gone = false;
        }
        if (!gone) {
            throw new IllegalStateException("server " + process.pid() + " does not stop");
        }
    }
}
