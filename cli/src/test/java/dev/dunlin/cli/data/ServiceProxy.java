// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.resp.Reply;
import dev.dunlin.formats.resp.RespClient;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Stands in front of a real server, as the proxy of a hosted service does. It changes commands, and lets logins expire.
final class ServiceProxy implements Closeable {
    /// Several rounds of an import.
    private static final int LATEST_COMMANDS = 60;

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final UnaryOperator<List<String>> rewrite;

    /// The latest password of each open connection.
    private final Map<Socket, String> logins = new ConcurrentHashMap<>();

    /// The password of each command's connection.
    private final List<String> senders = new CopyOnWriteArrayList<>();

    private volatile int port;

    /// @param rewrite gives the command that the server gets in place of a client's
    ServiceProxy(int port, UnaryOperator<List<String>> rewrite) throws IOException {
        this.port = port;
        this.rewrite = rewrite;
        untilClosed(() -> {
            while (true) {
                Socket client = listener.accept();
                var server = new Socket(InetAddress.getLoopbackAddress(), this.port);
                client.setTcpNoDelay(true);
                server.setTcpNoDelay(true);
                untilClosed(() -> server.getInputStream().transferTo(client.getOutputStream()));
                untilClosed(() -> forward(client, server));
            }
        });
    }

    /// {@return a proxy whose clients get an error for these commands}
    static ServiceProxy refusing(int port, Predicate<List<String>> refused) throws IOException {
        return new ServiceProxy(
                port, command -> refused.test(command) ? List.of("REFUSED") : command);
    }

    private static void untilClosed(Callable<?> work) {
        Thread.startVirtualThread(new FutureTask<>(work));
    }

    private Socket forward(Socket client, Socket server) throws IOException {
        try (client;
                var relay =
                        new RespClient(
                                new BufferedInputStream(client.getInputStream()),
                                new BufferedOutputStream(server.getOutputStream()),
                                server,
                                8 << 20)) {
            while (relay.read() instanceof Reply.Array request) {
                List<String> command =
                        request.items().stream()
                                .map(word -> ((Reply.Bulk) word).text(ISO_8859_1))
                                .toList();
                if (command.getFirst().equals("AUTH")) {
                    logins.put(client, command.getLast());
                }
                senders.add(logins.getOrDefault(client, ""));
                relay.send(
                        rewrite.apply(command).stream()
                                .map(word -> word.getBytes(ISO_8859_1))
                                .toList());
                relay.flush();
            }
            return client;
        } finally {
            logins.remove(client);
        }
    }

    /// {@return whether the latest commands have all come from connections with this password}
    boolean latestCommandsAreOf(String password) {
        return List.copyOf(senders).reversed().stream().takeWhile(password::equals).count()
                >= LATEST_COMMANDS;
    }

    /// Closes the connections that have last logged in with this password.
    void expire(String password) throws IOException {
        for (var login : logins.entrySet()) {
            if (login.getValue().equals(password)) {
                login.getKey().close();
            }
        }
    }

    /// Leads new connections to another server. Open ones stay where they are.
    void moveTo(int otherPort) {
        port = otherPort;
    }

    int port() {
        return listener.getLocalPort();
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
