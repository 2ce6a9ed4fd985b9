// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.dunlin.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Stands before an S3 server, and makes the trouble that a healthy one does not.
final class FaultyFront implements AutoCloseable {
    record Request(String method, URI uri, Headers headers, byte[] body) {}

    record Reply(int status, String tag, byte[] body) {
        static Reply error(int status, String code) {
            return new Reply(
                    status,
                    "",
                    ("<Error><Code>" + code + "</Code><Message>no</Message></Error>")
                            .getBytes(UTF_8));
        }
    }

    interface Server {
        Reply answer(Request request) throws IOException;
    }

    enum Fault {
        NONE,
        SLOW_DOWN,
        INTERNAL_ERROR,
        ERROR_WITH_STATUS_200,
        CUT_OFF,
        FULL
    }

    /// What happens to the next requests.
    final Queue<Fault> faults = new ConcurrentLinkedQueue<>();

    private final Server server;
    private final HttpServer http;

    FaultyFront(Server server) throws IOException {
        this.server = server;
        http =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free()),
                        0,
                        "/",
                        this::handle);
        http.start();
    }

    /// {@return the real server at this port of the loopback address} The signed headers must stay as they are, which no HTTP client allows.
    static Server real(int port) {
        return request -> {
            var head = new StringBuilder(request.method() + " " + request.uri() + " HTTP/1.0\r\n");
            request.headers()
                    .forEach((name, values) ->
                            head.append(
                                    name.equals("Connection")
                                            ? ""
                                            : name + ": " + values.getFirst() + "\r\n"));
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout(120_000);
                socket.getOutputStream().write((head + "\r\n").getBytes(ISO_8859_1));
                socket.getOutputStream().write(request.body());
                String[] reply =
                        new String(socket.getInputStream().readAllBytes(), ISO_8859_1)
                                .split("\r\n\r\n", 2);
                Matcher tag = Pattern.compile("(?i)\netag: (.*)").matcher(reply[0]);
                return new Reply(
                        Integer.parseInt(reply[0].split(" ", 3)[1]),
                        tag.find() ? tag.group(1) : "",
                        reply[1].getBytes(ISO_8859_1));
            }
        };
    }

    String endpoint() {
        return "http://127.0.0.1:" + http.getAddress().getPort();
    }

    private void handle(HttpExchange exchange) throws IOException {
        var request =
                new Request(
                        exchange.getRequestMethod(),
                        exchange.getRequestURI(),
                        exchange.getRequestHeaders(),
                        exchange.getRequestBody().readAllBytes());
        Fault fault = Objects.requireNonNullElse(faults.poll(), Fault.NONE);
        Reply reply =
                switch (fault) {
                    case SLOW_DOWN -> Reply.error(503, "SlowDown");
                    case INTERNAL_ERROR -> Reply.error(500, "InternalError");
                    case ERROR_WITH_STATUS_200 -> Reply.error(200, "InternalError");
                    case FULL -> Reply.error(400, "QuotaExceeded");
                    case NONE, CUT_OFF -> server.answer(request);
                };
        int bytes = reply.body().length;
        exchange.getResponseHeaders().set("ETag", reply.tag());
        exchange.sendResponseHeaders(reply.status(), bytes == 0 ? -1 : bytes);
        if (fault == Fault.CUT_OFF) {
            exchange.getResponseBody().write(reply.body(), 0, bytes / 2);
            exchange.getResponseBody().flush();
            throw new IOException("this closes the connection");
        }
        try (exchange) {
            if (bytes > 0) {
                exchange.getResponseBody().write(reply.body());
            }
        }
    }

    @Override
    public void close() {
        http.stop(0);
    }
}
