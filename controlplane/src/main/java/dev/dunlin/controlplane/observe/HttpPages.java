// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.observe;

import static java.net.HttpURLConnection.HTTP_BAD_METHOD;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves `/metrics`, `/live` and `/ready`.
///
/// Thread: each request has a virtual thread.
public final class HttpPages implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpPages.class);

    /// The JDK's server takes its limits only from system properties. Times are in seconds.
    private static final Map<String, String> LIMITS =
            Map.of(
                    "jdk.httpserver.maxConnections", "512",
                    "sun.net.httpserver.maxReqHeaderSize", "8192",
                    "sun.net.httpserver.maxReqTime", "5",
                    "sun.net.httpserver.maxRspTime", "30");

    private final PrometheusRegistry registry;
    private final BooleanSupplier ready;
    private final HttpServer server;

    /// Begins to serve. Throws [IOException] when the address cannot be used.
    public HttpPages(InetSocketAddress address, PrometheusRegistry registry, BooleanSupplier ready)
            throws IOException {
        this.registry = registry;
        this.ready = ready;
        LIMITS.forEach(System.getProperties()::putIfAbsent);
        try {
            server = HttpServer.create(address, 0);
        } catch (IOException e) {
            throw new IOException("--http-listen " + address + " cannot be used", e);
        }
        server.createContext("/", this::answer);
        server.setExecutor(Thread::startVirtualThread);
        server.start();
        LOG.info(
                "metrics and probes served host={} port={}",
                address.getHostString(),
                server.getAddress().getPort());
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!Set.of("GET", "HEAD").contains(exchange.getRequestMethod())) {
                line(exchange, HTTP_BAD_METHOD, "only GET and HEAD");
                return;
            }
            switch (exchange.getRequestURI().getPath()) {
                case "/metrics" -> metrics(exchange);
                case "/live" -> line(exchange, HTTP_OK, "live");
                case "/ready" -> readiness(exchange);
                default -> line(exchange, HTTP_NOT_FOUND, "there are /metrics, /live and /ready");
            }
        }
    }

    private void readiness(HttpExchange exchange) throws IOException {
        if (ready.getAsBoolean()) {
            line(exchange, HTTP_OK, "ready");
        } else {
            line(exchange, HTTP_UNAVAILABLE, "starting or stopping");
        }
    }

    private void metrics(HttpExchange exchange) throws IOException {
        var writer = PrometheusTextFormatWriter.create();
        var text = new ByteArrayOutputStream();
        writer.write(text, registry.scrape());
        send(exchange, HTTP_OK, writer.getContentType(), text.toByteArray());
    }

    private static void line(HttpExchange exchange, int status, String text) throws IOException {
        send(exchange, status, "text/plain; charset=utf-8", (text + "\n").getBytes(UTF_8));
    }

    private static void send(HttpExchange exchange, int status, String type, byte[] body)
            throws IOException {
        exchange.getResponseHeaders().set("Content-Type", type);
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(status, -1);
        } else {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
