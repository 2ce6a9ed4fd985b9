// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.PrometheusNaming;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/// The metrics of one page. Names are given as the page shows them, so a counter's ends with `_total`.
///
/// Thread: the one that writes the page.
final class Metrics {
    private final MetricSnapshots.Builder all = MetricSnapshots.builder();

    void gauge(String name, boolean value, String help) {
        gauge(name, value ? 1 : 0, help);
    }

    void gauge(String name, Number value, String help) {
        gauges(name, Map.of(Labels.EMPTY, value), help);
    }

    void gauges(String name, Map<Labels, Number> values, String help) {
        var gauge = GaugeSnapshot.builder().name(name).help(help);
        values.forEach((labels, value) ->
                gauge.dataPoint(
                        GaugeDataPointSnapshot.builder()
                                .labels(labels)
                                .value(value.doubleValue())
                                .build()));
        all.metricSnapshot(gauge.build());
    }

    void counter(String name, Number value, String help) {
        counters(name, Map.of(Labels.EMPTY, value), help);
    }

    void counters(String name, Map<Labels, Number> values, String help) {
        var counter =
                CounterSnapshot.builder()
                        .name(PrometheusNaming.sanitizeMetricName(name))
                        .help(help);
        values.forEach((labels, value) ->
                counter.dataPoint(
                        CounterDataPointSnapshot.builder()
                                .labels(labels)
                                .value(value.doubleValue())
                                .build()));
        all.metricSnapshot(counter.build());
    }

    void info(String name, Labels labels, String help) {
        all.metricSnapshot(
                InfoSnapshot.builder()
                        .name(PrometheusNaming.sanitizeMetricName(name))
                        .help(help)
                        .dataPoint(new InfoSnapshot.InfoDataPointSnapshot(labels))
                        .build());
    }

    /// @param counts for each bound, how many values are above the one before and not above this one
    void histogram(String name, double[] bounds, long[] counts, double sum, String help) {
        var point =
                HistogramDataPointSnapshot.builder()
                        .classicHistogramBuckets(ClassicHistogramBuckets.of(bounds, counts))
                        .sum(sum)
                        .build();
        all.metricSnapshot(
                HistogramSnapshot.builder().name(name).help(help).dataPoint(point).build());
    }

    /// {@return a series for each value of a label; items that have the same are added up}
    static <T> Map<Labels, Number> by(
            String label,
            Collection<T> items,
            Function<T, String> labelOf,
            Function<T, Number> valueOf) {
        Map<Labels, Number> series = new HashMap<>();
        for (T item : items) {
            series.merge(
                    Labels.of(label, labelOf.apply(item)),
                    valueOf.apply(item),
                    (a, b) -> a.doubleValue() + b.doubleValue());
        }
        return series;
    }

    /// {@return a series for each entry}
    static Map<Labels, Number> by(String label, Map<String, Long> values) {
        return by(label, values.entrySet(), Map.Entry::getKey, Map.Entry::getValue);
    }

    /// {@return the page in Prometheus's text format}
    String text() {
        var bytes = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(bytes, all.build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toString(UTF_8);
    }
}
