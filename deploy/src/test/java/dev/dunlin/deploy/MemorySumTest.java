// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.memory.BudgetRules;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The launcher and the chart choose a heap, and the node makes the sum. The percentages are those of docs/start/sizing.md.
class MemorySumTest {
    private static final long MIB = 1 << 20;
    private static final Pattern HEAP = Pattern.compile("-Xmx(\\d+)m");

    @TempDir private Path temp;

    private static long heapMib(String text) {
        Matcher heap = HEAP.matcher(text);
        assertThat(heap.find()).as(text).isTrue();
        return Long.parseLong(heap.group(1));
    }

    private static long fittingMib(long limitMib, long heapMib) {
        return new BudgetRules(limitMib * MIB, heapMib * MIB).fittingBytes() / MIB;
    }

    private String launch(String variables) throws Exception {
        return new Shell(temp)
                .run(
                        """
                        mkdir -p node/target jre/bin
                        cp -R "$CHECKOUT"/{bin,dunlin-node} .
                        touch node/target/dunlin-node-1.jar
                        echo 'JAVA_VERSION="25"' >jre/release
                        printf '#!/bin/sh\\necho "$@"' >jre/bin/java
                        chmod +x jre/bin/java
                        export DUNLIN_NO_BUILD=1 DUNLIN_NO_CACHE=1 DUNLIN_JAVA_HOME=~/jre
                        """
                                + variables
                                + " ./dunlin-node");
    }

    private static String render(long limitMib, int percent, int heapMib) {
        return Chart.helm("default.yaml")
                .set("resources.limits.memory", limitMib + "Mi")
                .set("memory.maxmemoryPercent", percent)
                .set("memory.heapMiB", heapMib)
                .call();
    }

    @ParameterizedTest
    @CsvSource({"256, 25", "512, 42", "1024, 60", "1536, 60", "2048, 60"})
    void givenALimit_whenTheLauncherOrTheChartChoosesTheHeap_thenTheAdvisedShareFits(
            long limitMib, int percent) throws Exception {
        long launched = heapMib(launch("DUNLIN_MEMORY=" + limitMib + "m"));
        String chart = render(limitMib, percent, 0);
        String node = chart.substring(chart.indexOf("templates/shards.yaml"));

        assertThat(launched).isEqualTo(limitMib / 4);
        assertThat(fittingMib(limitMib, launched) * 100).isGreaterThanOrEqualTo(limitMib * percent);
        assertThat(fittingMib(limitMib, heapMib(node)) * 100)
                .isGreaterThanOrEqualTo(limitMib * percent);
    }

    @ParameterizedTest
    @CsvSource({
        "256, 64",
        "400, 100",
        "512, 128",
        "1024, 256",
        "2048, 256",
        "2048, 1024",
        "3000, 300"
    })
    void givenAShareThatDoesNotFit_whenRendered_thenTheChartNamesWhatTheNodeCalculates(
            long limitMib, int heapMib) {
        assertThatThrownBy(() -> render(limitMib, 90, heapMib))
                .hasMessageContaining(
                        "At most %d percent fit", fittingMib(limitMib, heapMib) * 100 / limitMib);
    }

    @Test
    void givenExplicitSizes_whenTheLimitIsSmall_thenTheLauncherKeepsThem() throws Exception {
        assertThat(launch("DUNLIN_MEMORY=256m DUNLIN_HEAP=200m DUNLIN_DIRECT=100m"))
                .contains("-Xmx200m -XX:MaxDirectMemorySize=100m");
    }
}
