// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import dev.dunlin.benchmarks.scale.data.Connections;
import dev.dunlin.benchmarks.scale.data.Keys;
import dev.dunlin.benchmarks.scale.data.Request;
import dev.dunlin.formats.resp.Reply;
import dev.dunlin.formats.resp.RespClient;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.Socket;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;

/// Thousands of numbered connections, with small buffers.
///
/// Thread: any, but one at a time for each number.
final class ManyClients implements Closeable {
    private static final int BUFFER_BYTES = 512;

    private final Map<Integer, RespClient> clients = new ConcurrentHashMap<>();

    static Request request(Object... words) {
        return Request.of(Keys.FIRST_SLOT, words);
    }

    /// Connects the clients below `count`, one after the other.
    void connectAll(int count, int port) throws IOException {
        for (int i = 0; i < count; i++) {
            connect(i, new Socket(), port);
            call(i, request("PING"));
        }
    }

    /// Gives a client a new connection, and closes its old one.
    void connect(int number, Socket socket, int port) throws IOException {
        RespClient old = clients.remove(number);
        if (old != null) {
            old.close();
        }
        try {
            socket.connect(Connections.address(port), Connections.TIMEOUT_MS);
            socket.setSoTimeout(Connections.TIMEOUT_MS);
            socket.setTcpNoDelay(true);
            Closeable closer =
                    () -> {
                        if (!socket.isClosed()) {
                            // With a timeout, closing a TLS socket waits for the server.
                            socket.setSoTimeout(0);
                            socket.close();
                        }
                    };
            clients.put(
                    number,
                    new RespClient(
                            new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES),
                            new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES),
                            closer,
                            Integer.MAX_VALUE));
        } catch (IOException e) {
            socket.close();
            throw failure(number, e);
        }
    }

    int count() {
        return clients.size();
    }

    void call(int number, Request request) throws IOException {
        send(number, request);
        request.check(read(number));
    }

    /// Every client sends a request before the first one reads its reply.
    void burst(IntFunction<Request> requests) throws IOException {
        sendAll(requests);
        checkAll(requests);
    }

    void sendAll(IntFunction<Request> requests) throws IOException {
        for (int i = 0; i < count(); i++) {
            send(i, requests.apply(i));
        }
    }

    void checkAll(IntFunction<Request> requests) throws IOException {
        for (int i = 0; i < count(); i++) {
            requests.apply(i).check(read(i));
        }
    }

    void send(int number, Request request) throws IOException {
        try {
            client(number).send(request.words());
            client(number).flush();
        } catch (IOException e) {
            throw failure(number, e);
        }
    }

    Reply read(int number) throws IOException {
        try {
            return client(number).read();
        } catch (IOException e) {
            throw failure(number, e);
        }
    }

    private RespClient client(int number) {
        return Objects.requireNonNull(clients.get(number));
    }

    private static IOException failure(int number, IOException cause) {
        return new IOException(
                "client " + number + " was disconnected or got no reply: " + cause.getMessage(),
                cause);
    }

    @Override
    public void close() throws IOException {
        for (RespClient client : clients.values()) {
            client.close();
        }
    }
}
