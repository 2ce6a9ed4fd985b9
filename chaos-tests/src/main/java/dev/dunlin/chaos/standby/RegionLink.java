// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.standby;

import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.nemesis.Fault;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The link between two regions, as a SOCKS 5 proxy for each. Connections to the nodes of the other region are delayed, and can be cut.
/// It connects only to the nodes of the two regions.
///
/// Thread: any.
final class RegionLink implements AutoCloseable {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int CHUNKS_MAX = 256;
    private static final byte[] NO_AUTHENTICATION = {5, 0};
    private static final byte[] CONNECTED = {5, 0, 0, 1, 0, 0, 0, 0, 0, 0};

    /// @param bytes none at the end of the stream
    @SuppressWarnings("ArrayRecordComponent") // Chunks are not compared.
    private record Chunk(byte[] bytes, long dueNs) {}

    private final long delayNs;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Set<Closeable> listeners = ConcurrentHashMap.newKeySet();
    private final Map<Socket, Boolean> remoteBySocket = new ConcurrentHashMap<>();
    private volatile boolean cut;

    RegionLink(Duration roundTrip) {
        delayNs = roundTrip.toNanos() / 2;
    }

    /// {@return the options that make a JVM connect as if it were in a region}
    String javaOptions(Cluster near, Cluster far) {
        try {
            var listener = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
            listeners.add(listener);
            start(() -> {
                while (true) {
                    Socket client = listener.accept();
                    start(() -> serve(client, near, far));
                }
            });
            return "-DsocksProxyHost=127.0.0.1 -DsocksProxyPort="
                    + listener.getLocalPort()
                    + " -DsocksNonProxyHosts=";
        } catch (IOException e) {
            throw new HarnessException("cannot listen for the link between the regions", e);
        }
    }

    /// {@return a fault that lets nothing pass, and tells neither end}
    ///
    /// @param reset whether the connections have ended at the heal, instead of going on
    Fault cut(boolean reset) {
        return Fault.alwaysEffective(
                "cut-link", "-", "between the regions", () -> cut = true, () -> heal(reset));
    }

    private void heal(boolean reset) {
        if (reset) {
            remoteBySocket.forEach((socket, remote) -> {
                if (remote) {
                    discard(socket);
                }
            });
        }
        cut = false;
    }

    private void serve(Socket client, Cluster near, Cluster far)
            throws IOException, InterruptedException {
        try (client;
                var server = new Socket()) {
            int port = requestedPort(client);
            Optional<ChaosNode> remote = nodeAt(far, port);
            ChaosNode node =
                    remote.or(() -> nodeAt(near, port))
                            .orElseThrow(() -> new IOException("not a node"));
            remoteBySocket.put(client, remote.isPresent());
            if (remote.isPresent()) {
                await(System.nanoTime() + 2 * delayNs);
            }
            server.connect(node.address());
            server.setTcpNoDelay(true);
            client.setTcpNoDelay(true);
            client.getOutputStream().write(CONNECTED);
            start(() -> relay(client, server, remote.isPresent()));
            relay(server, client, remote.isPresent());
        } finally {
            remoteBySocket.remove(client);
        }
    }

    private static Optional<ChaosNode> nodeAt(Cluster cluster, int port) {
        return cluster.nodes().stream().filter(node -> node.address().getPort() == port).findAny();
    }

    private static int requestedPort(Socket client) throws IOException {
        var in = new DataInputStream(client.getInputStream());
        in.skipNBytes(1);
        in.skipNBytes(in.readUnsignedByte());
        client.getOutputStream().write(NO_AUTHENTICATION);
        in.skipNBytes(3);
        in.skipNBytes(
                switch (in.readUnsignedByte()) {
                    case 1 -> 4;
                    case 3 -> in.readUnsignedByte();
                    default -> 16;
                });
        return in.readUnsignedShort();
    }

    private void relay(Socket from, Socket to, boolean remote)
            throws IOException, InterruptedException {
        try (from;
                to) {
            if (!remote) {
                from.getInputStream().transferTo(to.getOutputStream());
                return;
            }
            BlockingQueue<Chunk> underWay = new ArrayBlockingQueue<>(CHUNKS_MAX);
            Future<?> reader = start(() -> read(from, underWay));
            try {
                for (Chunk chunk = underWay.take();
                        chunk.bytes().length > 0;
                        chunk = underWay.take()) {
                    await(chunk.dueNs());
                    to.getOutputStream().write(chunk.bytes());
                }
                await(System.nanoTime());
            } finally {
                reader.cancel(true);
            }
        }
    }

    private void read(Socket from, BlockingQueue<Chunk> underWay)
            throws IOException, InterruptedException {
        byte[] buffer = new byte[CHUNK_BYTES];
        try {
            for (int count = from.getInputStream().read(buffer);
                    count > 0;
                    count = from.getInputStream().read(buffer)) {
                underWay.put(new Chunk(Arrays.copyOf(buffer, count), System.nanoTime() + delayNs));
            }
        } finally {
            underWay.put(new Chunk(new byte[0], 0));
        }
    }

    private void await(long dueNs) throws InterruptedException {
        Thread.sleep(Duration.ofNanos(dueNs - System.nanoTime()));
        while (cut) {
            Thread.sleep(10);
        }
    }

    @FunctionalInterface
    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    /// A failure ends only its connection, which is what the client at its end must cope with.
    private Future<?> start(Work work) {
        return threads.submit(() -> {
            work.run();
            return work;
        });
    }

    private static void discard(Closeable connection) {
        try {
            connection.close();
        } catch (IOException _) {
            // It is not used again.
        }
    }

    @Override
    public void close() {
        listeners.forEach(RegionLink::discard);
        remoteBySocket.keySet().forEach(RegionLink::discard);
        threads.shutdownNow();
    }
}
