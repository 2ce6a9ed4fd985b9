// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import dev.dunlin.benchmarks.scale.pod.Waits;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;

/// A port of 127.0.0.1 that leads to a node. All its connections share one rate.
///
/// Thread: one that accepts, and two for each connection, which end when either side closes.
final class SlowLink implements Closeable {
    private static final int CHUNK_BYTES = 64 << 10;

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final int nodePort;
    private final Pace pace;

    SlowLink(int nodePort, int bytesPerSecond) throws IOException {
        this.nodePort = nodePort;
        pace = new Pace(bytesPerSecond);
        Thread.startVirtualThread(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        try (listener) {
            while (true) {
                Socket client = listener.accept();
                Thread.startVirtualThread(() -> relay(client));
            }
        } catch (IOException _) {
            // The link is closed. A replica that still needs it fails its scenario.
        }
    }

    private void relay(Socket client) {
        try (client;
                var node = new Socket(InetAddress.getLoopbackAddress(), nodePort)) {
            List<Socket> ends = List.of(client, node);
            Waits.inParallel(2, from -> copy(ends.get(from), ends.get(1 - from)));
        } catch (IOException | InterruptedException _) {
            // Both nodes see the closed connection, as on a real link.
        }
    }

    private void copy(Socket from, Socket to) throws IOException, InterruptedException {
        to.setTcpNoDelay(true);
        byte[] chunk = new byte[CHUNK_BYTES];
        int length;
        while ((length = from.getInputStream().read(chunk)) >= 0) {
            pace.await(length);
            to.getOutputStream().write(chunk, 0, length);
        }
        to.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
