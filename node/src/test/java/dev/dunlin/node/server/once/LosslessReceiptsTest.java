// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.once;

import static dev.dunlin.node.server.LosslessCluster.TAG;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.LosslessCluster;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SystemTest
class LosslessReceiptsTest {
    @Test
    void givenAnUncommittedWrite_whenRepeated_thenTheRepeatWaitsAndTheNewPrimaryAnswersIt(
            @TempDir Path dir) throws Exception {
        String request = "ONCE SEQ s:1:" + System.currentTimeMillis() + " INCR " + TAG;
        try (var cluster = new LosslessCluster(dir, "always")) {
            cluster.form();
            cluster.keepSlowReplicas();
            cluster.disk(3).syncMayEnd = new CountDownLatch(1);
            try (var first = cluster.connect(0);
                    var repeat = cluster.connect(0)) {
                first.send(request + "\r\n");
                Await.until("it has run", () -> cluster.ask(0, "INFO").contains("\nreceipts:1"));

                repeat.send(request + "\r\n");
                Await.until(
                        "both wait for the commit",
                        () ->
                                cluster.ask(0, "CLIENT", "LIST")
                                                .lines()
                                                .filter(line -> line.contains(" wait=commit "))
                                                .count()
                                        == 2);
                cluster.disk(3).syncMayEnd.countDown();
                assertThat(first.reply()).isEqualTo(":1").isEqualTo(repeat.reply());
            }

            cluster.ask(3, "CLUSTER", "FAILOVER");
            assertThat(cluster.run(List.of(3), request.split(" ", -1))).isEqualTo(":1");
            assertThat(cluster.run(List.of(3), "GET", TAG)).isEqualTo("$1");
        }
    }
}
