// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.lossless;

import static dev.dunlin.node.server.LosslessCluster.TAG;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.LosslessCluster;
import dev.dunlin.node.server.NodeAccess;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Replies and messages that wait for a commit, because the disk of the replica hangs.
@SystemTest
class HeldRepliesTest {
    private static final String OLD = TAG + "old";

    @AutoClose private LosslessCluster cluster;

    @BeforeEach
    void hangReplica(@TempDir Path dir) throws Exception {
        cluster = new LosslessCluster(dir, "always");
        cluster.form();
        cluster.keepSlowReplicas();
        cluster.run(List.of(0), "SET", OLD, "committed");
        cluster.disk(3).syncMayEnd = new CountDownLatch(1);
    }

    @Test
    void givenWaitingWriters_whenAnotherClientReads_thenOnlyThatClientIsAskedToSend() {
        int reads = 100;
        List<RawConnection> writers =
                IntStream.range(0, 200)
                        .mapToObj(i -> cluster.connect(0).send("INCR " + TAG + i + "\r\n"))
                        .toList();
        try (var reader = cluster.connect(0)) {
            Await.until(
                    "all writes have run",
                    () -> reader.call("INFO", "commandstats").contains("incr:calls=200,"));
            long before = NodeAccess.sendAttempts(cluster.node(0));

            for (int i = 0; i < reads; i++) {
                assertThat(reader.call("GET", OLD)).isEqualTo("$committed");
            }

            assertThat(NodeAccess.sendAttempts(cluster.node(0)) - before).isEqualTo(reads);
            assertThat(reader.call("CLIENT", "LIST").lines())
                    .filteredOn(line -> line.contains(" wait=commit "))
                    .hasSameSizeAs(writers);
            cluster.disk(3).syncMayEnd.countDown();
            writers.forEach(writer -> assertThat(writer.reply()).isEqualTo(":1"));
        } finally {
            writers.forEach(RawConnection::close);
        }
    }

    @Test
    void givenASubscriberThatReads_whenMessagesWait_thenTheirPublisherWaitsAndNoneIsLost()
            throws Exception {
        int count = 100;
        String text = "x".repeat(200_000);
        cluster.run(List.of(0), "CONFIG", "SET", "client-output-buffer-limit", "pubsub 6mb 0 0");
        var published = new AtomicInteger();
        try (var threads = Executors.newCachedThreadPool();
                var subscriber = cluster.connect(0);
                var publisher = cluster.connect(0);
                var writer = cluster.connect(0)) {
            subscriber.call("SUBSCRIBE", "news");
            writer.send("INCR " + TAG + "new\r\n");
            Await.until("it has run", () -> !cluster.status(0, "uncommitted_bytes").equals("0"));

            Future<?> publishing =
                    threads.submit(() -> {
                        while (published.get() < count) {
                            publisher.call("PUBLISH", "news", text);
                            published.incrementAndGet();
                        }
                    });
            Await.until(
                    "the publisher waits or has ended",
                    () ->
                            publishing.isDone()
                                    || cluster.ask(0, "CLIENT", "LIST").contains("wait=held "));

            assertThat(published.get()).isLessThan(count / 2);
            assertThat(cluster.ask(0, "PUBSUB", "NUMSUB", "news")).isEqualTo("[$news :1]");
            cluster.run(
                    List.of(0), "CONFIG", "SET", "client-output-buffer-limit", "pubsub 12mb 0 0");
            cluster.disk(3).syncMayEnd.countDown();
            for (int i = 0; i < count; i++) {
                assertThat(subscriber.reply()).hasSizeGreaterThan(text.length());
            }
            publishing.get();
        }
    }
}
