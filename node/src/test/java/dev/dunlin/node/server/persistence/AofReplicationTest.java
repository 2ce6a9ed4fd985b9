// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.follow;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.NodeFiles;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RedisServer;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Append-only files of primaries and replicas, and WAITAOF over both.
class AofReplicationTest {
    @TempDir private Path dir;

    private Node start(String name, String... more) throws Exception {
        return TestNodes.ready(dir.resolve(name), "save", "", "repl-diskless-sync-delay 0", more);
    }

    private static void awaitOn(Node node) {
        Await.until(
                "its file is on",
                () -> {
                    String info = ask(node, "INFO", "persistence");
                    return info.contains("aof_rewrite_in_progress:0")
                            && info.contains("aof_rewrites:1");
                });
    }

    @Test
    void givenBothHaveFiles_whenWaitedFor_thenDisksOfBothAreCounted() throws Exception {
        try (Node primary = start("p", "appendonly", "yes");
                Node replica = start("r", "appendonly", "yes");
                var c = new RawConnection(primary.port())) {
            assertThat(c.call("SET", "old", "1")).isEqualTo("+OK");
            follow(replica, primary.port());
            awaitOn(replica);
            assertThat(c.call("SET", "a", "1")).isEqualTo("+OK");
            assertThat(c.call("WAITAOF", "1", "1", "20000")).isEqualTo("[:1 :1]");
            assertThat(c.call("WAITAOF", "0", "2", "50")).isEqualTo("[:1 :1]");
            c.call("MULTI");
            c.call("WAITAOF", "1", "9", "0");
            // In a transaction WAITAOF does not wait, so the counts
            // depend on how far both nodes are.
            assertThat(c.call("EXEC")).startsWith("[[:");
            try (var atReplica = new RawConnection(replica.port())) {
                assertThat(atReplica.call("WAITAOF", "0", "0", "0"))
                        .startsWith("-ERR WAITAOF cannot be used with replica instances.");
            }
        }
        try (Node alone = start("r", "appendonly", "yes")) {
            assertThat(ask(alone, "MGET", "old", "a")).isEqualTo("[$1 $1]");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1 0 0 | -ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.",
                "2 0 0 | -ERR value is out of range, value must between 0 and 1",
                "x 0 0 | -ERR value is not an integer or out of range",
                "0 -1 0 | -ERR value is out of range, must be positive",
                "0 0 -1 | -ERR timeout is negative",
                "0 0 x | -ERR timeout is not an integer or out of range",
                "0 0 0 | [:0 :0]"
            })
    void givenNoFile_whenWaitedFor_thenTheAnswerIsRediss(String arguments, String answer)
            throws Exception {
        try (Node node = start("n");
                var c = new RawConnection(node.port())) {
            assertThat(c.call(("WAITAOF " + arguments).split(" "))).isEqualTo(answer);
        }
    }

    @Test
    void givenRedisAsPrimary_whenItPingsAndAsks_thenOurFileHoldsItsWritesAndNothingElse()
            throws Exception {
        try (var redis = RedisServer.below(dir);
                Node replica = start("r", "appendonly", "yes", "appendfsync", "always")) {
            redis.ask("CONFIG", "SET", "repl-ping-replica-period", "1");
            redis.ask("CONFIG", "SET", "repl-diskless-sync-delay", "0");
            redis.ask("SET", "old", "1");
            follow(replica, redis.port());
            awaitOn(replica);
            redis.ask("SELECT", "3");
            for (int i = 0; i < 20; i++) {
                redis.ask("SET", "k" + i, "1");
                redis.ask("WAIT", "1", "100");
            }
            redis.ask("EVAL", "redis.call('incr','n') redis.call('incr','n')", "0");
            long offset = Long.parseLong(redis.info("master_repl_offset"));
            Await.until(
                    "a ping has come",
                    () -> Long.parseLong(TestNodes.info(replica, "slave_repl_offset")) > offset);
        }
        assertThat(NodeFiles.increments(dir.resolve("r")).toLowerCase(Locale.ROOT))
                .contains("$3\r\nk19\r\n")
                .doesNotContain("ping")
                .doesNotContain("getack");
        try (Node alone = start("r", "appendonly", "yes")) {
            assertThat(ask(alone, "GET", "old")).isEqualTo("$1");
            try (var c = new RawConnection(alone.port())) {
                c.call("SELECT", "3");
                assertThat(c.call("MGET", "k0", "k19", "n")).isEqualTo("[$1 $1 $2]");
            }
        }
    }
}
