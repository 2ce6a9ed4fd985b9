// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// The part of Kubernetes's API that the control plane uses, over HTTP: it holds objects by path, and records every change it is asked for.
final class FakeApiServer implements AutoCloseable {
    final Map<String, String> objects = new ConcurrentHashMap<>();
    final List<String> changes = new CopyOnWriteArrayList<>();
    final List<String> bodies = new CopyOnWriteArrayList<>();

    /// The status with which requests such as `GET /path` are refused.
    final Map<String, Integer> refused = new ConcurrentHashMap<>();

    private final HttpServer server;

    FakeApiServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String method = exchange.getRequestMethod();
        String object = objects.get(path);
        if (!method.equals("GET")) {
            changes.add(method + " " + path);
            bodies.add(body);
        }
        int code =
                refused.getOrDefault(
                        method + " " + path, object == null && !method.equals("POST") ? 404 : 200);
        String nothing = "{\"kind\":\"Status\",\"apiVersion\":\"v1\",\"code\":" + code + "}";
        String reply = code != 200 ? nothing : object == null ? body : object;
        if (method.equals("DELETE")) {
            objects.remove(path);
        }
        exchange.getResponseHeaders().add("Content-Type", "application/json");
        exchange.sendResponseHeaders(code, reply.getBytes(UTF_8).length);
        exchange.getResponseBody().write(reply.getBytes(UTF_8));
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
