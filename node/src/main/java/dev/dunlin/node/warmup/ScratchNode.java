// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import static java.util.Objects.requireNonNull;

import dev.dunlin.base.secrets.TlsMaterial;
import dev.dunlin.clusterbus.store.NodesConfException;
import dev.dunlin.node.config.CommandLine;
import dev.dunlin.node.config.ConfigException;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.server.Node;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A node that exists only to be exercised. It listens on the loopback address, has a password, and leaves no file.
///
/// Thread: one owner.
final class ScratchNode implements AutoCloseable {
    private final Path directory;

    /// Keep its ports until it starts, or another member could be given the same.
    private final List<Socket> reservations = new ArrayList<>();

    private final int port = reservePort();
    private final int busPort = reservePort();
    private final String password;

    private @Nullable Node node;
    private @Nullable SslContext tls;
    private int tlsPort;

    /// Chooses ports, and makes a directory in `parent`.
    ScratchNode(Path parent, String password) throws IOException {
        this.directory = Files.createTempDirectory(parent, "dunlin-warm-up");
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
                "--cluster-ping-interval",
                "1",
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
                                "--repl-backlog-size",
                                "1mb",
                                "--repl-diskless-sync-delay",
                                "0",
                                "--save",
                                ""));
        words.addAll(options);
        releasePorts();
        try {
            Settings settings =
                    CommandLine.parse(words, InputStream.nullInputStream()).each().getFirst();
            settings.awaitsNews(false);
            node = Node.start(settings, () -> {});
            node.ready().copy().orTimeout(30, TimeUnit.SECONDS).join();
        } catch (ConfigException | NodesConfException | RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /// Runs its periodic work now. A member also pings the others.
    void tick() {
        requireNonNull(node).tickNow();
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

    int busPort() {
        return busPort;
    }

    String password() {
        return password;
    }

    /// Opens a port for TLS, if it has none yet.
    void offerTls() throws IOException {
        if (tls != null) {
            return;
        }
        TlsMaterial certificate = ScratchCertificate.create();
        Node running = requireNonNull(node);
        CompletableFuture.runAsync(
                        () -> running.settings().certificate(certificate), running::offer)
                .completeOnTimeout(null, 30, TimeUnit.SECONDS)
                .join();
        tlsPort = reservePort();
        try (var client = connect()) {
            releasePorts();
            client.ask("CONFIG SET tls-auth-clients no tls-port " + tlsPort);
        }
        tls =
                SslContextBuilder.forClient()
                        .trustManager(certificate.trustManagers())
                        .endpointIdentificationAlgorithm(null)
                        .build();
    }

    ScratchClient connect() throws IOException {
        return connect("default", false);
    }

    /// @param user has the node's password
    /// @param secure whether to use TLS if the node offers it
    ScratchClient connect(String user, boolean secure) throws IOException {
        String login = user.equals("default") ? password : user + " " + password;
        return secure && tls != null
                ? new ScratchClient(tlsPort, tls.newEngine(ByteBufAllocator.DEFAULT), login)
                : new ScratchClient(port, null, login);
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
