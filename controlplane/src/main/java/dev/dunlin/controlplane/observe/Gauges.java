// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.observe;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

/// Registers gauges whose values are computed at each scrape.
public final class Gauges {
    private final PrometheusRegistry registry;

    public Gauges(PrometheusRegistry registry) {
        this.registry = registry;
    }

    /// Adds a gauge that always has one value. `name` is without the common prefix.
    void single(String name, String help, DoubleSupplier value) {
        series(name, help, List.of(), out -> out.call(value.getAsDouble()));
    }

    /// Adds a gauge that has as many values as `values` reports.
    void series(
            String name,
            String help,
            List<String> labels,
            Consumer<GaugeWithCallback.Callback> values) {
        GaugeWithCallback.builder()
                .name("dunlin_controlplane_" + name)
                .help(help)
                .labelNames(labels.toArray(String[]::new))
                .callback(values)
                .register(registry);
    }

    void flag(String name, String help, BooleanSupplier value) {
        single(name, help, () -> value.getAsBoolean() ? 1 : 0);
    }

    static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
