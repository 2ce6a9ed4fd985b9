// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Stands between a client and one node on loopback, and loses the request or the reply of a chosen command.
final class FaultyProxy implements AutoCloseable {
    enum Fault {
        LOSE_REQUEST,
        LOSE_REPLY,
        LOSE_END_OF_REPLY,
        /// Keeps the connection open, as when the machine is lost.
        FALL_SILENT
    }

    private record Plan(String marker, Fault fault, Runnable meanwhile) {}

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final int nodePort;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicReference<@Nullable Plan> plan = new AtomicReference<>();
    private volatile boolean refusing;

    FaultyProxy(int nodePort) throws IOException {
        this.nodePort = nodePort;
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    void at(String marker, Fault fault) {
        at(marker, fault, () -> {});
    }

    /// Strikes once, at the next request that contains `marker`. `meanwhile` runs before the client notices.
    void at(String marker, Fault fault, Runnable meanwhile) {
        plan.set(new Plan(marker, fault, meanwhile));
    }

    boolean hasStruck() {
        return plan.get() == null;
    }

    void refuseConnections() {
        refusing = true;
    }

    void cutConnections() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                sockets.add(client);
                Thread.startVirtualThread(() -> serve(client));
            }
        } catch (IOException _) {
            // The test has ended.
        }
    }

    private void serve(Socket client) {
        try (client;
                var node = new Socket(InetAddress.getLoopbackAddress(), nodePort)) {
            var struck = new AtomicReference<@Nullable Plan>();
            Thread.startVirtualThread(() -> passReplies(node, client, struck));
            byte[] buffer = new byte[65_536];
            for (int size; !refusing && (size = client.getInputStream().read(buffer)) > 0; ) {
                Plan due = plan.get();
                if (due != null
                        && new String(buffer, 0, size, StandardCharsets.ISO_8859_1)
                                .contains(due.marker)
                        && plan.compareAndSet(due, null)) {
                    if (due.fault == Fault.LOSE_REQUEST) {
                        due.meanwhile.run();
                        return;
                    }
                    struck.set(due);
                }
                node.getOutputStream().write(buffer, 0, size);
            }
        } catch (IOException _) {
            // One side has closed, so the other is closed too.
        }
    }

    private static void passReplies(
            Socket node, Socket client, AtomicReference<@Nullable Plan> struck) {
        try (client) {
            byte[] buffer = new byte[65_536];
            for (int size; (size = node.getInputStream().read(buffer)) > 0; ) {
                Plan due = struck.get();
                if (due == null) {
                    client.getOutputStream().write(buffer, 0, size);
                } else if (due.fault != Fault.FALL_SILENT) {
                    client.getOutputStream()
                            .write(buffer, 0, due.fault == Fault.LOSE_END_OF_REPLY ? size - 3 : 0);
                    due.meanwhile.run();
                    return;
                }
            }
        } catch (IOException _) {
            // As above.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cutConnections();
    }
}
