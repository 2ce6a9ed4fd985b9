// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import dev.dunlin.testkit.Needs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TrafficGeneratorTest {
    private static final Duration LATE = Duration.ofSeconds(5);

    @AutoClose private final ServerProcess redis;

    TrafficGeneratorTest() throws IOException, InterruptedException {
        Needs.linux();
        redis =
                ServerProcess.start(
                        ServerSpec.parse("redis=" + Needs.program("redis-server")), Pinning.none());
    }

    /// Sends two seconds of traffic that began to be due five seconds ago.
    private List<Histogram> run(Mix mix, List<String> afterWrites) throws IOException {
        try (var generator =
                new TrafficGenerator(
                        new Target(List.of(redis.port()), null, List.of()), mix, afterWrites)) {
            generator.connect();
            return generator.run(System.nanoTime() - LATE.toNanos(), 500, Duration.ofSeconds(1), 2);
        }
    }

    @ParameterizedTest
    @EnumSource
    void
            givenRequestsThatAreOverdue_whenSent_thenAllAreAnsweredAndTheirLatencyCountsFromWhenTheyWereDue(
                    Mix mix) throws IOException {
        List<Histogram> latencies = run(mix, List.of());

        assertThat(latencies).extracting(Histogram::getTotalCount).containsExactly(500L, 500L);
        assertThat(latencies.getFirst().getMinValue())
                .isGreaterThan(LATE.minusMillis(1100).toNanos());
        assertThat(mix.requests().stream().mapToInt(Mix.Request::weight).sum()).isEqualTo(100);
    }

    @Test
    void givenTwoSlicesAtFullSpeed_whenSent_thenNoIdIsUsedAgain() throws IOException {
        try (var generator =
                new TrafficGenerator(
                        new Target(List.of(redis.port()), null, List.of()), Mix.JOBS, List.of())) {
            generator.connect();
            generator.sendAtFullSpeed(500);
            generator.sendAtFullSpeed(500);
        }

        String results = redis.control().ask("EVAL", "return #redis.call('KEYS', 'result:*')", "0");
        assertThat(redis.control().info("commandstats", "cmdstat_get"))
                .startsWith("calls=" + results + ",");
        assertThat(Integer.parseInt(results)).isBetween(120, 180);
    }

    @Test
    void givenACommandAfterWrites_whenSent_thenItFollowsWritesAndNoReads() throws IOException {
        assertThat(Step.parse("GET page:<user>", List.of("WAIT", "0", "0")).commands()).hasSize(1);

        run(Mix.WEB, List.of("WAIT", "0", "0"));

        assertThat(redis.control().ask("INFO", "commandstats")).contains("cmdstat_wait:");
    }

    @Test
    void givenAServerThatRefusesWrites_whenSent_thenTheRunEndsWithItsError() throws IOException {
        redis.control().ask("CONFIG", "SET", "min-replicas-to-write", "1");

        assertThatThrownBy(() -> run(Mix.WEB, List.of())).hasMessageContaining("NOREPLICAS");
    }
}
