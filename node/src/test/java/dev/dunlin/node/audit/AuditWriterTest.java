// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.audit;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Await;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class AuditWriterTest {
    @Test
    void givenADiskThatHangs_whenTheQueueIsFull_thenLinesAreDroppedAndTheFileGetsTheirNumber() {
        List<String> batches = new CopyOnWriteArrayList<>();
        var diskIsBack = new CompletableFuture<Boolean>();
        var writer =
                new AuditWriter(
                        lines -> {
                            batches.add(new String(lines, US_ASCII));
                            diskIsBack.join();
                        },
                        InstantSource.fixed(Instant.EPOCH));
        writer.start();
        writer.offer("first\n");
        Await.until("the write hangs", () -> !batches.isEmpty());
        String line = "x".repeat(1023) + "\n";
        int fitting = AuditWriter.QUEUE_BYTES_MAX / line.length();

        for (int i = 0; i < fitting + 7; i++) {
            writer.offer(line);
        }

        assertThat(writer.dropped()).isEqualTo(7);
        diskIsBack.complete(true);
        Await.until("the queue is written", () -> batches.size() == 2);
        writer.close();
        assertThat(batches).hasSize(2);
        assertThat(batches.getLast().lines().toList())
                .hasSize(fitting + 1)
                .endsWith(
                        "{\"time\":\"1970-01-01T00:00:00.000Z\",\"event\":\"dropped\",\"count\":7}");
    }
}
