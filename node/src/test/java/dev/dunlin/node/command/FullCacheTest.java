// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The resident memory of a full cache stays near `maxmemory` when its values get larger.
class FullCacheTest {
    private static final int MEGABYTE = 1 << 20;
    private static final int LIMIT_MEGABYTES = 96;
    private static final long RESIDENT_BYTES_MAX = (LIMIT_MEGABYTES + 32L) * MEGABYTE;

    @TempDir private Path folder;
    private int keys;

    @ParameterizedTest
    @CsvSource({"400, 10000", "10000, 200000", "400, 1000000"})
    void givenAFullCache_whenValuesGetLarger_thenPrimaryAndReplicaStayWithinTheirBudget(
            int oldBytes, int newBytes) throws Exception {
        try (Node primary = start("primary");
                Node replica = start("replica");
                var writer = new RespConnection(primary.port());
                var reader = new RespConnection(replica.port())) {
            TestNodes.follow(replica, primary.port());
            Await.until("synced", () -> TestNodes.info(replica, "master_link_status").equals("up"));
            for (int i = 0; i < LIMIT_MEGABYTES; i++) {
                writeMegabyte(writer, oldBytes);
            }

            for (int i = 0; i < LIMIT_MEGABYTES; i++) {
                writeMegabyte(writer, newBytes);
                assertThat(writer.call("WAIT", "1", "0").integer()).isEqualTo(1);
                assertThat(writer.info("allocator_resident")).isLessThan(RESIDENT_BYTES_MAX);
                assertThat(reader.info("allocator_resident")).isLessThan(RESIDENT_BYTES_MAX);
            }

            assertThat(writer.info("used_memory"))
                    .as("fragmentation evicts nothing")
                    .isGreaterThan((LIMIT_MEGABYTES - 8L) * MEGABYTE);
        }
    }

    private Node start(String name) throws Exception {
        return TestNodes.ready(
                Files.createDirectory(folder.resolve(name)),
                "maxmemory " + LIMIT_MEGABYTES + "mb",
                "maxmemory-policy allkeys-random",
                "repl-diskless-sync-delay 0",
                // On a small node, the default shares of time could keep up with this test.
                "active-defrag-cycle-max 1",
                "maxmemory-eviction-tenacity 0");
    }

    private void writeMegabyte(RespConnection writer, int valueBytes) throws IOException {
        String value = "v".repeat(valueBytes);
        List<List<String>> batch = new ArrayList<>();
        for (int i = 0; i < MEGABYTE / valueBytes; i++) {
            batch.add(List.of("SET", "key:" + keys++, value));
        }
        writer.sendAll(batch);
        for (int i = 0; i < batch.size(); i++) {
            assertThat(writer.read().text()).isEqualTo("OK");
        }
    }
}
