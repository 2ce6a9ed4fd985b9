// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Two nodes never have the same amount of free heap.
@SystemTest
class ReplicaHeapTest {
    @TempDir private Path dir;

    @Test
    void givenAReplicaWithLessFreeHeap_whenAWriteJustFitsOnThePrimary_thenTheReplicaAppliesIt()
            throws Exception {
        try (var primary =
                        ServerProcess.standalone(
                                ServerProcess.memory("68m", "256m"),
                                dir,
                                "--repl-diskless-sync-delay 0");
                var replica =
                        ServerProcess.standalone(
                                ServerProcess.memory("64m", "256m"),
                                dir,
                                "--replicaof 127.0.0.1",
                                primary.port())) {
            replica.awaitLink();
            primary.ask("TOPK.RESERVE", "top", "100", "10000", "5", "0.9");

            String reply = "";
            for (int i = 0; i < 100 && !reply.startsWith("-"); i++) {
                reply = primary.ask("TOPK.ADD", "top", i + "x".repeat(250_000));
            }

            assertThat(reply).contains("needs more of the Java heap");
            primary.awaitReplicated(replica);
            assertThat(replica.info("total_divergences")).isEqualTo("0");
        }
    }
}
