// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import dev.dunlin.clusterbus.store.NodesConfException;
import dev.dunlin.node.config.CommandLine;
import dev.dunlin.node.config.ConfigException;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.server.Node;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node that exists only to be exercised. It listens on the loopback address, has a password, and leaves no file.
///
/// Thread: one owner.
final class ScratchNode implements AutoCloseable {
    private final Path directory = Files.createTempDirectory("dunlin-warm-up");

    /// Keep its ports until it starts, or another member could be given the same.
    private final List<Socket> reservations = new ArrayList<>();

    private final int port = reservePort();
    private final int busPort = reservePort();
    private final String password;

    private @Nullable Node node;

    /// Chooses ports and a directory.
    ScratchNode(String password) throws IOException {
        this.password = password;
    }

    /// Makes it a member of a cluster, and returns the options for that.
    List<String> join(String nodesConf) throws IOException {
        Files.writeString(directory.resolve("nodes.conf"), nodesConf);
        Path secret = Files.writeString(directory.resolve("secret"), password);
        return List.of(
                "--cluster-enabled",
                "yes",
                "--cluster-port",
                Integer.toString(busPort),
                "--cluster-bus-secret-file",
                secret.toString());
    }

    /// @param options as on the command line
    void start(List<String> options) throws IOException {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "--port",
                                Integer.toString(port),
                                "--bind",
                                "127.0.0.1",
                                "--dir",
                                directory.toString(),
                                "--requirepass",
                                password,
                                "--masterauth",
                                password,
                                "--maxclients",
                                "32",
                                "--save",
                                ""));
        words.addAll(options);
        releasePorts();
        try {
            Settings settings =
                    CommandLine.parse(words, InputStream.nullInputStream()).each().getFirst();
            settings.awaitsNews(false);
            node = Node.start(settings, () -> {});
            node.ready().join();
        } catch (ConfigException | NodesConfException | RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /// {@return its name in a cluster}
    String id() {
        return "%040x".formatted(port);
    }

    /// {@return its address as nodes.conf has it}
    String address() {
        return "127.0.0.1:" + port + "@" + busPort;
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
        releasePorts();
        if (node != null) {
            node.close();
        }

        try (var files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }

    private int reservePort() throws IOException {
        var socket = new Socket();
        reservations.add(socket);
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return socket.getLocalPort();
    }

    private void releasePorts() throws IOException {
        for (Socket socket : reservations) {
            socket.close();
        }
    }
}
