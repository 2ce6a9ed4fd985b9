// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.lifecycle;

import static dev.dunlin.node.server.TestNodes.ask;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.RespConnection;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Options that tools for Redis and Valkey rely on.
class ServerOptionsTest {
    @TempDir private Path dir;

    @Test
    void givenABackgroundSave_whenItIsCancelled_thenNoFileIsWritten() throws Exception {
        try (Node node = TestNodes.start(dir, "save", "");
                var client = new RespConnection(node.port())) {
            node.ready().get();
            assertThat(client.call("BGSAVE", "CANCEL").text())
                    .endsWith("not in progress or scheduled");
            // In a transaction, the save cannot end before it is cancelled.
            client.call("MULTI");
            client.call("BGSAVE");
            client.call("BGSAVE", "CANCEL");
            assertThat(client.call("EXEC").elements().getLast().text())
                    .isEqualTo("Background saving cancelled");
            assertThat(TestNodes.info(node, "rdb_bgsave_in_progress")).isEqualTo("0");
            assertThat(dir.resolve("dump.rdb")).doesNotExist();
            assertThat(client.call("SAVE").text()).isEqualTo("OK");
        }
    }

    @Test
    void givenTimestamps_whenABaseIsWrittenAsCommands_thenItBeginsWithOneAndLoads()
            throws Exception {
        String[] directives = {
            "appendonly", "yes", "aof-timestamp-enabled", "yes", "aof-use-rdb-preamble", "no"
        };
        try (Node node = TestNodes.start(dir, (Object[]) directives)) {
            node.ready().get();
            ask(node, "SET", "k", "v");
            ask(node, "BGREWRITEAOF");
            TestNodes.awaitRewritten(node);
        }
        assertThat(dir.resolve("appendonlydir/appendonly.aof.2.base.aof"))
                .content(UTF_8)
                .containsPattern("^#TS:\\d{10}\r\n");
        try (Node node = TestNodes.start(dir, (Object[]) directives)) {
            node.ready().get();
            assertThat(ask(node, "GET", "k")).isEqualTo("$v");
        }
    }

    @Test
    void givenAPrimaryWithSlots_whenShutDownSafely_thenItRefuses() throws Exception {
        try (Node node = TestNodes.clustered(dir)) {
            ask(node, "CLUSTER", "ADDSLOTS", "1");
            assertThat(ask(node, "SHUTDOWN", "SAFE")).contains("primary with slots");
        }
    }

    @Test
    void givenDirectivesOfTestSuites_whenANodeStarts_thenItAcceptsThem() throws Exception {
        try (Node node =
                TestNodes.start(
                        dir,
                        "rdb-key-save-delay 100",
                        "key-load-delay -1",
                        "enable-debug-assert yes")) {
            node.ready().get();
            assertThat(ask(node, "PING")).isEqualTo("+PONG");
        }
    }
}
