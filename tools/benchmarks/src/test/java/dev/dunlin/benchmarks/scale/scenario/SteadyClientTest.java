// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.benchmarks.scale.data.Request;
import dev.dunlin.benchmarks.server.ControlClient;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SteadyClientTest {
    @TempDir private Path directory;

    @Test
    void givenAnErrorReply_whenTheScenarioDoesNotExplainIt_thenItCounts() throws Exception {
        try (var server = Judge.startNewest(directory)) {
            int port = server.port();
            String moved = "MOVED 0 127.0.0.1:" + port;

            assertThat(errors(port, Disruption.NONE, failOnce(moved))).isOne();
            assertThat(errors(port, Disruption.REDIRECTS, failOnce(moved))).isZero();
            assertThat(errors(port, Disruption.REDIRECTS, failOnce("CLUSTERDOWN now"))).isOne();
            assertThat(errors(port, Disruption.OUTAGE, failOnce("CLUSTERDOWN now"))).isZero();
            assertThat(errors(port, Disruption.OUTAGE, failOnce("MISCONF disk"))).isOne();
        }
    }

    @Test
    void givenADisconnect_whenNoNodeWasStopped_thenItCounts() throws Exception {
        try (var server = Judge.startNewest(directory)) {
            for (Disruption disruption : Disruption.values()) {
                var batches = new AtomicInteger();
                SteadyClient client =
                        start(
                                server.port(),
                                disruption,
                                () ->
                                        List.of(
                                                Request.of(
                                                        0,
                                                        batches.getAndIncrement() == 0
                                                                ? "QUIT"
                                                                : "PING")));
                Await.until("the client has reconnected", () -> client.answered() > 1);
                client.finish();

                assertThat(client.errors()).isEqualTo(disruption == Disruption.OUTAGE ? 0 : 1);
            }
        }
    }

    private static Request failOnce(String error) {
        return Request.of(
                0,
                "EVAL",
                "if redis.call('DEL', 'fail') == 1 then return {err = ARGV[1]} end redis.call('SET', 'done', 1)",
                0,
                error);
    }

    private static long errors(int port, Disruption disruption, Request request) throws Exception {
        try (var control = new ControlClient(port)) {
            control.ask("MSET", "fail", "1", "done", "0");
            SteadyClient client = start(port, disruption, () -> List.of(request));
            client.finish();
            assertThat(control.ask("GET", "done")).as("the request was repeated").isEqualTo("1");
            return client.errors();
        }
    }

    private static SteadyClient start(
            int port, Disruption disruption, Supplier<List<Request>> batches) {
        var client = new SteadyClient(new int[] {port}, List.of(port), disruption, 100, batches);
        client.start();
        return client;
    }
}
