// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;

/// `bin/dev chaos --memory chart` has no Helm, so it keeps a copy of the chart's memory settings.
class ChaosMemoryTest {
    private static final Path COPY =
            Path.of("../chaos-tests/src/main/resources/dev/dunlin/chaos/chart-memory.properties");

    @Test
    void givenTheDefaultPod_whenRendered_thenTheChaosSuiteHasItsMemorySettings()
            throws IOException {
        var copy = new Properties();
        try (var in = Files.newInputStream(COPY)) {
            copy.load(in);
        }
        Chart chart = Chart.rendered("default.yaml");
        String conf =
                requireNonNull(chart.all(ConfigMap.class).getFirst().getData().get("redis.conf"));

        assertThat(conf.lines().filter(line -> line.matches("\\S*(memory|buffer|backlog).*")))
                .as("update %s", COPY)
                .containsExactlyInAnyOrderElementsOf(
                        copy.stringPropertyNames().stream()
                                .filter(name -> !name.equals("java-options"))
                                .map(name -> name + " " + copy.getProperty(name))
                                .toList());
        assertThat(Chart.container(chart.shards().getFirst()).getCommand())
                .filteredOn(word -> word.matches("-Xm.*|-.*[Mm]emory.*"))
                .as("update %s", COPY)
                .containsExactly(copy.getProperty("java-options").split(" ", -1));
    }
}
