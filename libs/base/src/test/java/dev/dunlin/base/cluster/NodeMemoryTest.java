// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.base.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeMemoryTest {
    @ParameterizedTest
    @CsvSource({
        "500, 500, false, 500",
        "0, 1600, true, 1200",
        "1900, 1600, true, 1200",
        "0, 700, true, 600",
        "0, 400, true, 400"
    })
    void givenAProcessLimit_whenALoadIsPlanned_thenItCountsOnLessThanIsFreeNow(
            String maxmemory, String effective, boolean byProcess, long loadLimit) {
        var info =
                Map.of(
                        "maxmemory",
                        maxmemory,
                        "maxmemory_effective",
                        effective,
                        "maxmemory_fitting",
                        "600",
                        "process_memory_limit",
                        "2000");

        assertThat(NodeMemory.of(info).limitBytes()).hasToString(effective);
        assertThat(NodeMemory.of(info).limitedByProcess()).isEqualTo(byProcess);
        assertThat(NodeMemory.forLoad(info).limitBytes()).isEqualTo(loadLimit);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0", "0, 1, 900", "1, 0, 900"})
    void givenABacklog_whenItHasOrHadAReader_thenItsGrowthCounts(
            String replicas, String active, long growthBytes) {
        var info =
                Map.of(
                        "connected_slaves",
                        replicas,
                        "repl_backlog_active",
                        active,
                        "repl_backlog_size",
                        "1000",
                        "mem_replication_backlog",
                        "100");

        assertThat(NodeMemory.of(info).backlogGrowthBytes()).isEqualTo(growthBytes);
    }

    @Test
    void givenAServerWithoutAnEffectiveLimit_whenRead_thenMaxmemoryCounts() {
        assertThat(NodeMemory.forLoad(Map.of("maxmemory", "900")).limitBytes()).isEqualTo(900);
        assertThat(NodeMemory.forLoad(Map.of()).limitBytes()).isEqualTo(NodeMemory.UNLIMITED);
    }
}
