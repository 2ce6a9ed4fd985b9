// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.http;

import static java.net.HttpURLConnection.HTTP_BAD_METHOD;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAVAILABLE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.dunlin.base.cluster.Hosts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

    private static final String METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    /// What the pages say. Any thread asks.
    public interface Source {
        /// {@return why the process should be restarted, if it should}
        Optional<String> whyNotLive();

        Optional<String> whyNotReady();

        /// {@return the metrics in Prometheus's text format}
        byte[] metrics() throws IOException;
    }

    private final Source source;
    private final HttpServer server;

    /// Begins to serve. Throws [IOException] when the address cannot be used.
    ///
    /// @param option names the address in that error
    public HttpPages(String option, InetSocketAddress address, Source source) throws IOException {
        this.source = source;
        LIMITS.forEach(System.getProperties()::putIfAbsent);
        try {
            server = HttpServer.create(address, 0);
        } catch (IOException e) {
            throw new IOException(option + " " + address + " cannot be used", e);
        }
        server.createContext("/", this::answer);
        server.setExecutor(Thread::startVirtualThread);
        server.start();
        LOG.info(
                "metrics and probes served host={} port={}",
                Hosts.canonical(address.getHostString()),
                server.getAddress().getPort());
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!Set.of("GET", "HEAD").contains(exchange.getRequestMethod())) {
                line(exchange, HTTP_BAD_METHOD, "only GET and HEAD");
                return;
            }
            switch (exchange.getRequestURI().getPath()) {
                case "/metrics" -> send(exchange, HTTP_OK, METRICS_TYPE, source.metrics());
                case "/live" -> probe(exchange, source.whyNotLive(), "live");
                case "/ready" -> probe(exchange, source.whyNotReady(), "ready");
                default -> line(exchange, HTTP_NOT_FOUND, "there are /metrics, /live and /ready");
            }
        }
    }

    private static void probe(HttpExchange exchange, Optional<String> failure, String success)
            throws IOException {
        line(exchange, failure.isEmpty() ? HTTP_OK : HTTP_UNAVAILABLE, failure.orElse(success));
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
