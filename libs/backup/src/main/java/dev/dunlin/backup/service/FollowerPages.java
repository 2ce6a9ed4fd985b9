// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.service;

import dev.dunlin.backup.run.FollowerState;
import dev.dunlin.base.http.HttpPages;
import dev.dunlin.base.service.Problem;
import dev.dunlin.base.service.ServiceReport;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Labels;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// What a follower's HTTP port says.
///
/// Thread: any.
record FollowerPages(
        ServiceReport.Service service, Supplier<FollowerState> health, List<Reporter> reporters)
        implements HttpPages.Source {
    private static final String PREFIX = "dunlin_follower_";

    @Override
    public Optional<String> whyNotLive() {
        return health.get().live() && reporters.stream().allMatch(Reporter::isRunning)
                ? Optional.empty()
                : Optional.of("a thread of the follower hangs or has ended");
    }

    @Override
    public Optional<String> whyNotReady() {
        return Optional.of(health.get()).filter(now -> !now.isReady()).map(FollowerState::detail);
    }

    @Override
    public byte[] metrics() throws IOException {
        FollowerState now = health.get();
        var page = new PrometheusRegistry();
        gauge(page, "ready", "Whether /ready answers with 200.").set(now.isReady() ? 1 : 0);
        Gauge states = gauge(page, "state", "1 for the state of the follower.", "state");
        Stream.of(ServiceReport.State.values())
                .filter(ServiceReport.State::isRunning)
                .forEach(state ->
                        states.labelValues(state.word()).set(state == now.state() ? 1 : 0));
        Gauge problems = gauge(page, "problems", "Lasting problems.", "kind");
        Stream.of(Problem.Kind.values()).forEach(kind -> problems.initLabelValues(kind.word()));
        now.problems().forEach(each -> problems.labelValues(each.kind().word()).inc());
        Counter.builder()
                .name(PREFIX + "errors_total")
                .help("Failed attempts, including those that have passed.")
                .constLabels(follower())
                .withoutExemplars()
                .register(page)
                .inc(now.errors());
        long untilSeconds = now.untilMs() / 1000;
        gauge(page, "position_timestamp_seconds", "Up to when this process has copied all writes.")
                .set((double) untilSeconds);
        Gauge delivered =
                gauge(
                        page,
                        "report_delivered",
                        "Whether a node has taken the last report.",
                        "side");
        Gauge expiry =
                gauge(
                        page,
                        "certificate_expiry_timestamp_seconds",
                        "When the client certificate in use expires.",
                        "side");
        for (Reporter each : reporters) {
            delivered.labelValues(each.name()).set(each.isDelivered() ? 1 : 0);
            each.certificateExpiry()
                    .ifPresent(time ->
                            expiry.labelValues(each.name()).set((double) time.getEpochSecond()));
        }
        var text = new ByteArrayOutputStream();
        PrometheusTextFormatWriter.create().write(text, page.scrape());
        return text.toByteArray();
    }

    private Gauge gauge(PrometheusRegistry page, String name, String help, String... labels) {
        return Gauge.builder()
                .name(PREFIX + name)
                .help(help)
                .constLabels(follower())
                .labelNames(labels)
                .withoutExemplars()
                .register(page);
    }

    private Labels follower() {
        return Labels.of("follower", service.word());
    }
}
