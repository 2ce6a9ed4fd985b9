// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ChartDurabilityTest {
    private static HelmTemplate lossless() {
        return Chart.helm("default.yaml").set("cluster.durability", "lossless");
    }

    @Test
    void givenNoDurability_whenRendered_thenTheModeIsLeftAsItIs() {
        assertThat(Chart.helm("default.yaml").call())
                .doesNotContain("--ensure-durability", "appendfsync");
    }

    @Test
    void givenLossless_whenRendered_thenNodesSyncAndTheControlPlaneKeepsTheMode() {
        assertThat(lossless().set("cluster.minCopies", "2").call())
                .containsPattern("appendonly yes\\s+appendfsync always\\s+cluster-enabled")
                .containsPattern(
                        "--ensure-durability\\s+- lossless\\s+- --ensure-min-copies\\s+- \"2\"");
        assertThat(lossless().set("cluster.config.appendfsync", "everysec").call())
                .contains("everysec")
                .doesNotContain("appendfsync always");
    }

    @Test
    void givenLosslessWithoutMinCopies_whenRendered_thenTheClusterKeepsItsNumber() {
        assertThat(lossless().call()).doesNotContain("--ensure-min-copies");
    }

    @Test
    void givenValuesThatCannotBeLossless_whenRendered_thenTheValueIsNamed() {
        assertThatThrownBy(lossless().set("cluster.minCopies", "3")::call)
                .hasMessageContaining("cluster.minCopies is more than");
        assertThatThrownBy(lossless().set("persistence.appendonly", "false")::call)
                .hasMessageContaining("persistence.appendonly=true");
    }
}
