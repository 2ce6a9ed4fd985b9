// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.formats.resp.Reply;
import dev.dunlin.formats.resp.RespClient;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// A server on loopback whose replies a test chooses.
public final class FakeServer implements Closeable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final List<List<String>> commands = new CopyOnWriteArrayList<>();
    private final Function<List<String>, String> replies;

    /// @param replies gives the reply to a command, in RESP
    public FakeServer(@Nullable SSLContext tls, Function<List<String>, String> replies)
            throws IOException {
        this.replies = replies;
        untilClosed(() -> {
            while (true) {
                Socket client = listener.accept();
                untilClosed(() ->
                        serve(
                                tls == null
                                        ? client
                                        : tls.getSocketFactory().createSocket(client, null, true)));
            }
        });
    }

    private static void untilClosed(Callable<?> work) {
        Thread.startVirtualThread(new FutureTask<>(work));
    }

    private Socket serve(Socket client) throws IOException {
        try (var requests =
                new RespClient(
                        client.getInputStream(), client.getOutputStream(), client, 1 << 20)) {
            while (requests.read() instanceof Reply.Array request) {
                List<String> command =
                        request.items().stream()
                                .map(word -> ((Reply.Bulk) word).text(ISO_8859_1))
                                .toList();
                commands.add(command);
                client.getOutputStream().write(replies.apply(command).getBytes(ISO_8859_1));
            }
            return client;
        }
    }

    public HostPort address() {
        return new HostPort("127.0.0.1", listener.getLocalPort());
    }

    /// {@return those that it has received}
    public List<List<String>> commands() {
        return commands;
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
