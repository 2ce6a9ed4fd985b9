// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.HarnessException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;

/// The memory settings of the nodes.
enum NodeMemory {
    /// Those of the launcher or the image, without `maxmemory`.
    DEFAULT,
    /// The `maxmemory`, Java heap and buffer memory of the Helm chart's default pod.
    CHART,
    /// The default ones, and the node checks each access to its data. A fault stops it.
    CHECKED;

    private static final String CHART_FILE = "chart-memory.properties";

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// {@return `plain` with these settings} A directive that it has already stays.
    ClusterSettings applyTo(ClusterSettings plain) {
        return switch (this) {
            case DEFAULT -> plain;
            case CHART -> withChart(plain);
            case CHECKED -> plain.withJavaOptions(List.of("-Ddunlin.checkedMemory=true"));
        };
    }

    private static ClusterSettings withChart(ClusterSettings plain) {
        var chart = new Properties();
        try (InputStream in = NodeMemory.class.getResourceAsStream(CHART_FILE)) {
            chart.load(Objects.requireNonNull(in));
        } catch (IOException e) {
            throw new HarnessException("cannot read " + CHART_FILE, e);
        }
        Map<String, String> directives = new TreeMap<>();
        chart.stringPropertyNames().forEach(name -> directives.put(name, chart.getProperty(name)));
        String javaOptions = Objects.requireNonNull(directives.remove("java-options"));
        return plain.withDefaults(directives).withJavaOptions(List.of(javaOptions.split(" ", -1)));
    }
}
