// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.source;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.server.ServerInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadBudgetRulesTest {
    private final ReadBudgetRules rules = new ReadBudgetRules();

    private boolean observe(long maxMib, long usedMib, int evicted, int seconds) {
        return rules.observe(
                new ServerInfo(
                        Map.of(
                                "maxmemory", "" + (maxMib << 20),
                                "used_memory", "" + (usedMib << 20),
                                "evicted_keys", "" + evicted)),
                Duration.ofSeconds(seconds));
    }

    @ParameterizedTest
    @CsvSource({"0, 900, 4096, 512", "200, 160, 4096, 20", "200, 196, 1024, 8", "200, 201, 64, 8"})
    void givenFreeMemory_whenSmallValuesWereRead_thenLargeOnesWouldStillFit(
            int maxMib, int usedMib, int pipelineKib, int count) {
        observe(maxMib, usedMib, 0, 0);
        var size = PartSize.ofValues(rules);
        for (int i = 0; i < 10; i++) {
            size.adapt(size.count(), 10L * size.count());
        }

        assertThat(rules.pipelineBytes() >> 10).isEqualTo(pipelineKib);
        assertThat(size.count()).isEqualTo(count);
    }

    @Test
    void givenEvictions_whenTheyHaveFreedMemory_thenPipelinesStaySmallForAWhile() {
        assertThat(observe(200, 160, 7, 0)).as("earlier evictions").isFalse();

        assertThat(observe(200, 100, 8, 1)).isTrue();
        assertThat(observe(200, 100, 8, 9)).isFalse();
        assertThat(rules.pipelineBytes()).isEqualTo(ReadBudgetRules.PIPELINE_BYTES_MIN);
        observe(200, 100, 8, 1);
        assertThat(rules.nextPipeline(List.of(1, 3, 1), mib -> mib << 20)).containsExactly(1, 3);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 9, 0, 500, true",
        "200, 160, 0, 30, true",
        "200, 160, 0, 31, false",
        "43, 34, 0, 12, false",
        "200, 198, 0, 2, false",
        "200, 199, 0, 1, true",
        "200, 160, 7, 31, false",
        "200, 198, 7, 20, true",
        "200, 198, 7, 23, false",
        "8, 8, 0, 4, true"
    })
    void givenOneLargeValue_whenItsReplyMayNotFit_thenOnlyAServerThatIsFullAnywayIsAsked(
            int maxMib, int usedMib, int evicted, long valueMib, boolean allowed) {
        observe(maxMib, usedMib, evicted, 0);

        assertThat(rules.allowsWhole(valueMib << 20)).isEqualTo(allowed);
    }

    @Test
    void givenAFullCache_whenAReplyHasFreedMemory_thenItCountsAsFullUntilItsLimitChanges() {
        observe(200, 200, 7, 0);
        observe(200, 180, 900, 1);
        observe(200, 180, 900, 60);
        assertThat(rules.allowsWhole(20 << 20)).isTrue();

        observe(204, 180, 901, 1);
        assertThat(rules.freeBytes()).isEqualTo(24 << 20);
        assertThat(rules.allowsWhole(20 << 20)).isFalse();
    }

    @Test
    void givenSizes_whenGrouped_thenOnlyASingleItemExceedsTheLimit() {
        assertThat(ReadBudgetRules.groups(List.of(1, 1, 9, 30, 0, 5, 5), size -> size, 10))
                .isEqualTo(List.of(List.of(1, 1), List.of(9), List.of(30), List.of(0, 5, 5)));
    }

    @ParameterizedTest
    @CsvSource({"3, 200, 0, 0", "30, 200, 0, 800", "150, 200, 100, 2000"})
    void givenABusyServer_whenTheReaderRests_thenItsShareIsBounded(
            int busyMs, int elapsedMs, int readingMs, int roundMs) {
        Duration busy = Duration.ofMillis(busyMs);
        Duration elapsed = Duration.ofMillis(elapsedMs);

        assertThat(ReadBudgetRules.restAfterReading(busy, elapsed)).hasMillis(readingMs);
        assertThat(ReadBudgetRules.restAfterRound(busy, elapsed)).hasMillis(roundMs);
    }

    @Test
    void givenOtherClients_whenTimeIsMeasured_thenItIsTheLowerOfCountedAndWaited() {
        var time = new BusyTime();
        String rows = "cmdstat_get:calls=1,usec=%d,\r\ncmdstat_memory|usage:calls=1,usec=%d,\r\n";
        time.measure(rows.formatted(0, 5000));
        time.sent("MEMORY".getBytes(US_ASCII));

        time.waited(9_000_000);
        assertThat(time.measure(rows.formatted(70_000, 7000))).hasMillis(2);
        time.waited(9_000_000);
        assertThat(time.measure(rows.formatted(70_000, 99_000))).hasMillis(9);
        time.waited(4_000_000);
        assertThat(time.measure("")).hasMillis(4);
    }
}
