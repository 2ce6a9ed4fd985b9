// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node must be able to load all that it has logged, with the same memory, and no write of its primary may end it.
@SystemTest
class LongestWriteTest {
    @TempDir private Path dir;

    @Test
    void givenScriptsThatWroteAsMuchAsTheyMay_whenTheNodeRestarts_thenItHasAllWrites()
            throws Exception {
        try (var node =
                ServerProcess.standalone(
                        ServerProcess.memory("32m", "32m"),
                        dir,
                        "--appendonly yes",
                        "--appendfsync always",
                        "--auto-aof-rewrite-percentage 0")) {
            assertThat(node.ask("EVAL", "while true do redis.call('incr','n') end", "0"))
                    .contains("written more than");
            String longValues =
                    "local v = string.rep('v', 3e6) while true do redis.call('append','s',v) end";
            assertThat(node.ask("EVAL", longValues, "0")).contains("written more than");
            String count = node.ask("GET", "n");
            String length = node.ask("STRLEN", "s");

            node.kill();
            node.startAgain();

            assertThat(node.ask("GET", "n")).isEqualTo(count);
            assertThat(node.ask("STRLEN", "s")).isEqualTo(length);
        }
    }

    @Test
    @ExpectedErrors("replica diverged")
    void givenMoreArgumentsThanTheReplicasHeapHolds_whenReplicated_thenAFullSyncRepairsIt()
            throws Exception {
        int elements = 1_500_000;
        try (var primary = ServerProcess.standalone(ServerProcess.memory("256m", "256m"), dir);
                var replica = ServerProcess.standalone(ServerProcess.memory("32m", "128m"), dir);
                var c = new RawConnection(primary.port())) {
            replica.ask("REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
            replica.awaitLink();

            c.send(
                    "*"
                            + (2 + elements)
                            + "\r\n$5\r\nRPUSH\r\n"
                            + "$1\r\na\r\n".repeat(1 + elements));

            assertThat(c.reply()).isEqualTo(":" + elements);
            Await.until(
                    "the replica has the list",
                    () -> replica.ask("LLEN", "a").equals(":" + elements));
        }
    }
}
