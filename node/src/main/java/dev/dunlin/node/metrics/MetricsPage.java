// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.node.health.HttpPort;
import dev.dunlin.node.health.NodeHealth;
import dev.dunlin.node.loop.NodeLoop;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// `/metrics`. The node's loop only copies the values; the text is formatted on the thread of the
/// HTTP port.
///
/// However many scrapes arrive, the loop gets one request at a time, and only a few per second. If
/// the loop does not answer in time, the page reports `redis_up 0` and has only the metrics that do
/// not need the loop.
///
/// Thread: owned by the HTTP port.
public final class MetricsPage implements HttpPort.Page {
    private static final long DEADLINE_MS = 2000;

    /// Scrapes within this time get the same page.
    private static final long FRESH_MS = 200;

    private final NodeLoop loop;
    private final NodeHealth health;
    private final Supplier<Reading> reader;
    private CompletableFuture<Optional<Reading>> reading =
            CompletableFuture.completedFuture(Optional.empty());
    private @Nullable CompletableFuture<HttpPort.Answer> page;
    private long askedMs;

    /// @param reader called on the loop
    public MetricsPage(NodeLoop loop, NodeHealth health, Supplier<Reading> reader) {
        this.loop = loop;
        this.health = health;
        this.reader = reader;
    }

    @Override
    public CompletableFuture<HttpPort.Answer> get(Executor thread) {
        long steadyMs = loop.clock().nowMs();
        if (page == null || (page.isDone() && steadyMs - askedMs >= FRESH_MS)) {
            askedMs = steadyMs;
            if (reading.isDone()) {
                reading = CompletableFuture.supplyAsync(this::read, loop::offer);
            }
            page =
                    reading.copy()
                            .completeOnTimeout(Optional.empty(), DEADLINE_MS, TimeUnit.MILLISECONDS)
                            .thenApplyAsync(this::write, thread);
        }
        return page;
    }

    private Optional<Reading> read() {
        loop.turn();
        return Optional.of(reader.get());
    }

    private HttpPort.Answer write(Optional<Reading> node) {
        var metrics = new Metrics();
        metrics.gauge("redis_up", node.isPresent(), "Whether the node answered within 2 seconds.");
        metrics.gauge("dunlin_ready", health.ready().isOk(), "Whether /ready answers with 200.");
        ProcessMetrics.write(metrics);
        node.ifPresent(facts -> NodeMetrics.write(metrics, facts));
        return new HttpPort.Answer(
                HttpResponseStatus.OK,
                PrometheusTextFormatWriter.CONTENT_TYPE,
                metrics.text().getBytes(UTF_8));
    }
}
