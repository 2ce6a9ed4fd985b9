// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.Info;
import dev.dunlin.base.cluster.NodeMemory;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node whose `maxmemory` does not fit its limit of 256 MiB. Nothing enforces the limit here, so the tests measure the process.
@SystemTest
class MemoryCeilingTest {
    private static final int MIB = 1 << 20;
    private static final List<String> SMALL_NODE =
            List.of("-Xmx64m", "-Xms32m", "-XX:+UseSerialGC", "-Ddunlin.memoryLimit=256m");

    @TempDir private Path dir;

    private static String write(RawConnection client, int key) {
        return client.call("SETRANGE", "key:" + key, Integer.toString(MIB), "x");
    }

    private static long anonymousBytes(ServerProcess node) throws IOException {
        return Files.readAllLines(Path.of("/proc", node.info("process_id"), "status")).stream()
                        .filter(line -> line.startsWith("RssAnon:"))
                        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                        .sum()
                * 1024;
    }

    @Test
    void givenALongKeyThatALargerHeapSaved_whenASmallNodeStarts_thenItIsLoaded()
            throws IOException {
        try (var before =
                ServerProcess.standalone(
                        List.of("-Xmx256m"), dir, "--rdbcompression no", "--dir " + dir)) {
            before.ask("SET", "k".repeat(15 * MIB), "value");
            before.ask("SAVE");
        }

        try (var node = ServerProcess.standalone(SMALL_NODE, dir, "--dir " + dir)) {
            Await.until("it has loaded", () -> node.info("loading").equals("0"));
            assertThat(node.ask("DBSIZE")).startsWith(":1");
        }
    }

    @ParameterizedTest
    @CsvSource({"allkeys-lru, :1048577", "noeviction, -OOM"})
    void givenAMaxmemoryThatCannotFit_whenMemoryRunsOut_thenThePolicyAppliesWithinTheLimit(
            String policy, String lastReply) throws IOException {
        try (var node =
                        ServerProcess.standalone(
                                SMALL_NODE,
                                dir,
                                "--maxmemory 250mb",
                                "--maxmemory-policy " + policy);
                var client = new RawConnection(node.port())) {
            assertThat(node.log())
                    .containsPattern(
                            "WARN .*maxmemory does not fit .*maxmemory_fitting="
                                    + node.info("maxmemory_fitting"));

            String reply = "";
            for (int key = 0; key < 220; key++) {
                reply = write(client, key);
            }

            assertThat(reply).startsWith(lastReply);
            assertThat(anonymousBytes(node)).isLessThan(256L * MIB);
            NodeMemory memory = NodeMemory.of(Info.parse(node.ask("INFO")));
            assertThat(memory.usedBytes())
                    .isGreaterThan(Long.parseLong(node.info("maxmemory_fitting")));
            assertThat(memory.limitedByProcess()).isTrue();
            assertThat(NodeMemory.isTight(memory.usedBytes(), memory.limitBytes())).isTrue();
        }
    }
}
