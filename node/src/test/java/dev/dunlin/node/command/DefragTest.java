// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real node returns memory to the operating system when much of it is unused.
class DefragTest {
    private static final int KEYS = 60_000;

    @TempDir private Path folder;
    @AutoClose private Node node;
    @AutoClose private RespConnection client;

    @BeforeEach
    void start() throws Exception {
        node =
                TestNodes.start(
                        folder,
                        "activedefrag no",
                        "enable-debug-command yes",
                        "active-defrag-ignore-bytes 1",
                        "active-defrag-cycle-min 50",
                        "active-defrag-cycle-max 99");
        client = new RespConnection(node.port());
    }

    private void fillAndDeleteMost() throws IOException {
        var random = new SplittableRandom(1);
        for (int from = 0; from < KEYS; from += 500) {
            List<List<String>> batch = new ArrayList<>();
            for (int i = from; i < from + 500; i++) {
                batch.add(List.of("SET", "key:" + i, "v".repeat(random.nextInt(600))));
            }
            run(batch);
        }
        List<String> command = new ArrayList<>(List.of("RPUSH", "list"));
        List<String> scored = new ArrayList<>(List.of("ZADD", "scored"));
        for (int i = 0; i < 2000; i++) {
            command.add("element:" + i);
            scored.add("" + i % 100);
            scored.add("member:" + i);
        }
        run(List.of(command, scored));
        for (int from = 0; from < KEYS; from += 500) {
            List<List<String>> batch = new ArrayList<>();
            for (int i = from; i < from + 500; i++) {
                if (i % 10 != 0) {
                    batch.add(List.of("DEL", "key:" + i));
                }
            }
            run(batch);
        }
    }

    private void run(List<List<String>> batch) throws IOException {
        client.sendAll(batch);
        for (int i = 0; i < batch.size(); i++) {
            assertThat(client.read().isError()).isFalse();
        }
    }

    @Test
    void givenMostKeysDeleted_whenDefragIsTurnedOn_thenTheirMemoryGoesBack() throws Exception {
        fillAndDeleteMost();
        long used = client.info("allocator_allocated");
        // About a tenth of some 18 MB is in use.
        assertThat(client.info("allocator_resident")).isGreaterThan(used + 8_000_000);
        assertThat(client.info("active_defrag_running")).isZero();
        assertThat(client.info("total_active_defrag_time")).isZero();
        String digest = client.call("DEBUG", "DIGEST").text();
        assertThat(digest).matches("[0-9a-f]{40}");

        client.call("CONFIG", "SET", "activedefrag", "yes");

        // Each of the 75 size classes may keep one slab that is not full, and one more.
        Await.until(
                "given back",
                () -> client.info("allocator_resident") < used + 150 * 65_536L + 1_000_000);
        assertThat(client.info("active_defrag_hits")).isPositive();
        assertThat(client.info("active_defrag_key_hits")).isPositive();
        assertThat(client.call("DEBUG", "DIGEST").text()).isEqualTo(digest);
        for (int i = 0; i < KEYS; i += 10) {
            assertThat(client.call("EXISTS", "key:" + i).integer()).isEqualTo(1);
        }
        assertThat(client.call("LLEN", "list").integer()).isEqualTo(2000);
        assertThat(client.call("ZCOUNT", "scored", "10", "19").integer()).isEqualTo(200);
    }

    @Test
    void givenFreePagesKeptForReuse_whenPurgeIsAskedFor_thenTheyGoBack() throws Exception {
        // Values of 40 KB are too large for slabs, and the gaps between them are
        // too small to be returned at once.
        List<List<String>> batch = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            batch.add(List.of("SET", "key:" + i, "v".repeat(40_000)));
        }
        for (int i = 0; i < 200; i += 2) {
            batch.add(List.of("DEL", "key:" + i));
        }
        run(batch);
        long used = client.info("allocator_allocated");
        assertThat(client.info("allocator_resident")).isGreaterThan(used + 4_000_000);

        assertThat(client.call("MEMORY", "PURGE").text()).isEqualTo("OK");

        Await.until("given back", () -> client.info("allocator_resident") < used + 2_500_000);
    }
}
