// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import dev.dunlin.clusterbus.store.NodesConfException;
import dev.dunlin.node.config.CommandLine;
import dev.dunlin.node.config.ConfigException;
import dev.dunlin.node.process.ProcessLog;
import dev.dunlin.node.server.Node;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A node that exists only to be exercised. It listens on the loopback address, has a random password, logs only errors, and leaves no file.
///
/// Thread: one owner.
final class ScratchNode implements AutoCloseable {
    private final int port = freePort();
    private final String password = UUID.randomUUID().toString();
    private final Path directory = Files.createTempDirectory("dunlin-warm-up");
    private final Runnable unmute = ProcessLog.mute("node-" + port + "-");
    private @Nullable Node node;

    private ScratchNode() throws IOException {}

    /// @param options as on the command line
    static ScratchNode start(String... options) throws IOException {
        var scratch = new ScratchNode();
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "--port",
                                Integer.toString(scratch.port),
                                "--cluster-port",
                                Integer.toString(freePort()),
                                "--bind",
                                "127.0.0.1",
                                "--dir",
                                scratch.directory.toString(),
                                "--requirepass",
                                scratch.password,
                                "--maxclients",
                                "32",
                                "--save",
                                ""));
        words.addAll(List.of(options));
        try {
            scratch.node =
                    Node.start(
                            CommandLine.parse(words, InputStream.nullInputStream())
                                    .each()
                                    .getFirst(),
                            () -> {});
            scratch.node.ready().join();
            return scratch;
        } catch (IOException | ConfigException | NodesConfException | RuntimeException e) {
            scratch.close();
            throw new IOException(e.getMessage(), e);
        }
    }

    int port() {
        return port;
    }

    String password() {
        return password;
    }

    ScratchClient connect() throws IOException {
        return new ScratchClient(port, password);
    }

    @Override
    public void close() throws IOException {
        if (node != null) {
            node.close();
        }
        unmute.run();
        try (var files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
