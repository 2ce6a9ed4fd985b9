// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.data;

import dev.dunlin.formats.resp.RespClient;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;

/// One connection to each port of 127.0.0.1 that is asked for.
///
/// Thread: one.
public final class Connections implements Closeable {
    /// A client gives up after this time without a reply.
    public static final int TIMEOUT_MS = 60_000;

    private final Map<Integer, RespClient> clients = new HashMap<>();

    public static RespClient open(int port) throws IOException {
        return RespClient.connect(new Socket(), address(port), TIMEOUT_MS, Integer.MAX_VALUE);
    }

    public static InetSocketAddress address(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    public RespClient to(int port) throws IOException {
        RespClient client = clients.get(port);
        if (client == null) {
            client = open(port);
            clients.put(port, client);
        }
        return client;
    }

    public void flush() throws IOException {
        for (RespClient client : clients.values()) {
            client.flush();
        }
    }

    /// Closes all connections. [#to] then opens new ones.
    @Override
    public void close() throws IOException {
        for (RespClient client : clients.values()) {
            client.close();
        }
        clients.clear();
    }
}
