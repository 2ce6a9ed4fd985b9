// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.RespConnection;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The memory of clients counts for `maxmemory` without waiting for the next tick.
class ClientsInMaxMemoryTest {
    @TempDir private Path dir;

    @Test
    void givenAClientThatGrowsAndIsKilled_whenAnotherWritesAtOnce_thenTheLimitFollows()
            throws Exception {
        try (Node node = TestNodes.start(dir, "maxmemory", "1mb");
                var large = new RespConnection(node.port());
                var writer = new RespConnection(node.port())) {
            String id = large.call("CLIENT", "ID").text();
            assertThat(writer.call("SET", "k", "v").text()).isEqualTo("OK");

            List<String> watch = new ArrayList<>(List.of("WATCH"));
            IntStream.range(0, 10_000).forEach(i -> watch.add("k" + i));
            large.call(watch.toArray(String[]::new));
            // Clients are measured at the end of a turn, and this is answered in a later one.
            writer.call("PING");
            assertThat(writer.call("SET", "k", "v").text()).startsWith("OOM");

            writer.sendRaw("CLIENT KILL ID " + id + "\r\nSET k v\r\n");
            assertThat(writer.read().text()).isEqualTo("1");
            assertThat(writer.read().text()).isEqualTo("OK");
        }
    }

    @Test
    void givenLongReplies_whenTheirClientHasReadThem_thenTheyNoLongerCount() throws Exception {
        try (Node node = TestNodes.start(dir, "maxmemory", "8mb");
                var reader = new RespConnection(node.port());
                var writer = new RespConnection(node.port())) {
            writer.call("SETRANGE", "long", "1000000", "x");
            reader.sendRaw("MGET" + " long".repeat(32) + "\r\n");
            Await.until(
                    "the reply counts",
                    () -> TestNodes.ask(node, "SET", "k", "v").startsWith("-OOM"));

            assertThat(reader.read().elements()).hasSize(32);

            assertThat(writer.call("SET", "k", "v").text()).isEqualTo("OK");
        }
    }
}
