// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class PodSettingsTest {
    private static final String RENDERED =
            """
            data:
              redis.conf: |
                # A comment
                maxmemory 1000

                appendonly yes
            ---
                - name: node
                  command:
                    - /opt/java/bin/java
                    - "@/opt/dunlin/java.options"
                    - -Xmx256m
                    - "-XX:+UseSerialGC"
                  args:
                    - --cluster-announce-ip
            """;

    @Test
    void givenARenderedChart_whenRead_thenItHasDirectivesAndJavaOptions() throws IOException {
        PodSettings settings = PodSettings.parse(1, RENDERED);

        assertThat(settings.directives()).containsExactly("maxmemory 1000", "appendonly yes");
        assertThat(settings.with(List.of("maxmemory 7")).maxmemoryBytes()).isEqualTo(7);
        assertThat(settings.javaOptions()).containsExactly("-Xmx256m", "-XX:+UseSerialGC");
    }

    @Test
    void givenAChartOfAnotherLayout_whenRead_thenNoNodeRunsWithDefaults() {
        assertThatThrownBy(() -> PodSettings.parse(1, RENDERED.replace("command:", "other:")))
                .hasMessageContaining("-Xmx");
    }
}
