// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// WAIT beside a replica that hangs.
class WaitTest {
    @TempDir private Path dir;

    @Test
    void givenAReplicaThatHangs_whenAWaitingClientIsServed_thenItsWaitCoversTheDeletion()
            throws Exception {
        try (var primary = TestNodes.start(dir.resolve("primary"));
                var replica =
                        ServerProcess.standalone(
                                Kind.REDIS, dir, "--replicaof", "127.0.0.1 " + primary.port());
                var worker = new RawConnection(primary.port());
                var other = new RawConnection(primary.port())) {
            worker.send("BLPOP jobs 0\r\n");
            Await.until(
                    "it is blocked",
                    10_000,
                    () -> other.call("INFO", "clients").contains("blocked_clients:1"));
            Await.until(
                    "the replica has everything so far",
                    () -> {
                        other.call("SET", "k", "v");
                        return other.call("WAIT", "1", "1000").equals(":1");
                    });
            replica.freeze(true);
            other.call("RPUSH", "jobs", "a");
            assertThat(worker.reply()).isEqualTo("[$jobs $a]");

            assertThat(worker.call("WAIT", "1", "50")).isEqualTo(":0");

            replica.freeze(false);
            assertThat(worker.call("WAIT", "1", "10000")).isEqualTo(":1");
        }
    }
}
