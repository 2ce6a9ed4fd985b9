// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.OperatingSystemMXBean;
import dev.dunlin.backup.load.staging.Staging;
import dev.dunlin.backup.run.BackupException;
import dev.dunlin.backup.run.Parallel;
import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.secrets.NodeLogin;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// An empty node on loopback. `import --check` asks it for its commands, and a load may measure its data or replay a log in it. It has a random password and saves nothing.
///
/// Thread: the command's.
public final class ScratchNode implements Closeable {
    private static final Duration START_MAX = Duration.ofMinutes(2);
    private static final Duration POLL_PERIOD = Duration.ofMillis(100);

    /// What the node needs besides its data. The other half of the memory is for clusterctl.
    private static final long PROCESS_BYTES = 256 << 20;

    private static final long MEMORY_BYTES_MIN = 64 << 20;

    private final Path directory;
    private final Path log;
    private final Process process;
    private final Servers servers;

    /// {@return how much data a node may have on this machine, or in this container} With 1 GiB, that is 256 MiB.
    public static long defaultMemoryBytes() {
        long totalBytes =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                        .getTotalMemorySize();
        return Math.max(MEMORY_BYTES_MIN, totalBytes / 2 - PROCESS_BYTES);
    }

    /// @param program the command that starts a node
    /// @param memoryBytes its `maxmemory`; 0 for no limit
    public ScratchNode(List<String> program, Path scratch, long memoryBytes) throws IOException {
        int port;
        try (var probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = probe.getLocalPort();
        }
        String password = UUID.randomUUID().toString();
        servers =
                new Servers(
                        List.of("127.0.0.1:" + port),
                        new NodeLogin("", password, null, null),
                        Duration.ZERO);
        directory = Files.createTempDirectory(scratch, "dunlin-check");
        log = directory.resolve("log");
        var builder =
                new ProcessBuilder(Stream.concat(program.stream(), Stream.of("-")).toList())
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        builder.environment().put("DUNLIN_WARM_UP_MS", "0");
        process = builder.start();
        try (OutputStream configuration = process.getOutputStream()) {
            String lines =
                    String.join(
                            "\n",
                            "bind 127.0.0.1",
                            "port " + port,
                            "save \"\"",
                            "databases " + Staging.DATABASES,
                            "repl-diskless-sync-delay 0",
                            "repl-backlog-size 16kb",
                            "maxmemory " + memoryBytes,
                            "requirepass " + password);
            configuration.write(lines.getBytes(UTF_8));
        }
    }

    /// {@return the node, once it answers}
    public Servers await() throws IOException {
        long beganNs = System.nanoTime();
        while (true) {
            try {
                servers.shards();
                return servers;
            } catch (BackupException e) {
                if (!process.isAlive() || System.nanoTime() - beganNs > START_MAX.toNanos()) {
                    throw new BackupException(
                            BackupException.Kind.FAILED,
                            "cannot start a temporary node: "
                                    + Files.readString(log)
                                            .lines()
                                            .reduce(
                                                    String.valueOf(e.getMessage()),
                                                    (_, last) -> last),
                            "try dunlin-node alone, or name another with --node-binary FILE");
                }
            }
            Parallel.pause(POLL_PERIOD);
        }
    }

    @Override
    public void close() throws IOException {
        servers.close();
        process.destroyForcibly().onExit().join();
        Files.deleteIfExists(log);
        Files.delete(directory);
    }
}
