// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.testkit.RespClient;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/// A proxy that runs a script in place of the first SCAN. A real server repeats a key only by chance.
final class ScriptedScan implements Closeable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());

    ScriptedScan(int port, String script) throws IOException {
        untilClosed(() -> {
            while (true) {
                Socket client = listener.accept();
                var server = new Socket(InetAddress.getLoopbackAddress(), port);
                untilClosed(() -> server.getInputStream().transferTo(client.getOutputStream()));
                untilClosed(() -> forward(client, server, script));
            }
        });
    }

    private static void untilClosed(Callable<?> work) {
        Thread.startVirtualThread(new FutureTask<>(work));
    }

    private static Socket forward(Socket client, Socket server, String script) throws IOException {
        try (client;
                server) {
            byte[] buffer = new byte[4096];
            for (int count; (count = client.getInputStream().read(buffer)) > 0; ) {
                String request =
                        new String(buffer, 0, count, ISO_8859_1)
                                .replace(
                                        RespClient.request("SCAN", 0, "COUNT", 1),
                                        RespClient.request("EVAL", script, 0));
                server.getOutputStream().write(request.getBytes(ISO_8859_1));
            }
            return client;
        }
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
