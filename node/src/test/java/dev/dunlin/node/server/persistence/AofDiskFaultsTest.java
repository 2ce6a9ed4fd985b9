// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.FaultyDisk;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What clients notice of a disk that is full, broken or slow. No write may be lost that was acknowledged
/// under the promise of `appendfsync`.
@ExpectedErrors("append-only file cannot be written")
class AofDiskFaultsTest {
    private static final String FULL = "No space left on device";

    @TempDir private Path dir;

    private final FaultyDisk disk = new FaultyDisk();

    private Node start(String policy) throws Exception {
        var settings = TestNodes.settings(dir, "save", "", "appendonly yes", "appendfsync", policy);
        Node node = Node.start(settings, () -> {}, disk, InstantSource.system());
        Await.until("it serves", () -> ask(node, "PING").equals("+PONG"));
        return node;
    }

    private void assertKept(String... keys) throws Exception {
        try (Node node = TestNodes.start(dir, "appendonly yes", "save", "")) {
            Await.until("it serves", () -> TestNodes.ask(node, "PING").equals("+PONG"));
            for (String key : keys) {
                assertThat(TestNodes.ask(node, "GET", key)).as(key).isEqualTo("$1");
            }
        }
    }

    /// The process ends as soon as one of them returns.
    @Test
    void givenTwoThreads_whenTheyCloseTheNode_thenBothWaitForTheLastWrite() throws Exception {
        Node node = start("everysec");
        ask(node, "SET", "last", "1");
        disk.syncMayEnd = new CountDownLatch(1);
        var one = CompletableFuture.runAsync(node::close, Thread.ofPlatform()::start);
        var other = CompletableFuture.runAsync(node::close, Thread.ofPlatform()::start);

        assertThat(CompletableFuture.anyOf(one, other).copy())
                .failsWithin(Duration.ofMillis(300))
                .withThrowableOfType(TimeoutException.class);

        disk.syncMayEnd.countDown();
        CompletableFuture.allOf(one, other).get(20, TimeUnit.SECONDS);
        assertKept("last");
    }

    /// It would acknowledge writes that its closed file never gets.
    @Test
    void givenAReplicaThatCloses_whenItsLastWriteIsSlow_thenItDoesNotFollowAgain()
            throws Exception {
        try (Node primary =
                TestNodes.start(dir.resolve("other"), "repl-diskless-sync-delay", "0")) {
            Node replica = start("everysec");
            TestNodes.follow(replica, primary.port());
            TestNodes.awaitRewritten(replica);
            disk.syncMayEnd = new CountDownLatch(1);
            var closed = CompletableFuture.runAsync(replica::close, Thread.ofPlatform()::start);

            // A replica tries to connect once a second.
            assertThat(closed.copy())
                    .failsWithin(Duration.ofMillis(2500))
                    .withThrowableOfType(TimeoutException.class);
            disk.syncMayEnd.countDown();
            closed.get(20, TimeUnit.SECONDS);

            assertThat(ask(primary, "INFO", "stats")).contains("sync_full:1", "sync_partial_ok:0");
        }
    }

    @ParameterizedTest
    @CsvSource({"everysec", "no"})
    void givenFullDisk_whenWritten_thenRedissErrorComesAndAllThatWasTakenIsKept(String policy)
            throws Exception {
        String refused = "-MISCONF Errors writing to the AOF file: " + FULL;
        try (Node node = start(policy)) {
            assertThat(ask(node, "SET", "before", "1")).isEqualTo("+OK");
            disk.writeError = FULL;
            // As in Redis, the write that causes the failure is
            // answered before the failure is known.
            assertThat(ask(node, "SET", "first", "1")).isEqualTo("+OK");
            Await.until("it is refused", 10_000, () -> ask(node, "SET", "x", "1").equals(refused));
            assertThat(ask(node, "PING")).isEqualTo(refused);
            assertThat(ask(node, "GET", "first")).isEqualTo("$1");
            assertThat(ask(node, "INFO", "persistence")).contains("aof_last_write_status:err");
            disk.writeError = "";
            Await.until("it goes on", 10_000, () -> ask(node, "SET", "after", "1").equals("+OK"));
            assertThat(ask(node, "INFO", "persistence")).contains("aof_last_write_status:ok");
        }
        assertKept("before", "first", "after");
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void givenAlwaysAndABrokenDisk_whenWritten_thenNobodyIsToldWhatIsNotOnIt(boolean onSync)
            throws Exception {
        String reason = onSync ? "Input/output error" : FULL;
        try (Node node = start("always");
                var writer = new RawConnection(node.port())) {
            assertThat(writer.call("SET", "before", "1")).isEqualTo("+OK");
            if (onSync) {
                disk.syncError = reason;
            } else {
                disk.writeError = reason;
            }
            writer.send("SET unsure 1\r\n");
            Await.until(
                    "the failure is seen",
                    10_000,
                    () -> ask(node, "INFO", "persistence").contains("aof_last_write_status:err"));
            assertThat(ask(node, "SET", "x", "1"))
                    .isEqualTo("-MISCONF Errors writing to the AOF file: " + reason);
            assertThat(ask(node, "GET", "before")).isEqualTo("$1");
            assertThat(writer.hasReplyWithin(200)).isFalse();
            disk.syncError = "";
            disk.writeError = "";
            assertThat(writer.reply()).isEqualTo("+OK");
            assertThat(writer.call("SET", "after", "1")).isEqualTo("+OK");
        }
        assertKept("before", "unsure", "after");
    }

    @Test
    void givenSyncThatHangs_whenReadAndWritten_thenTheNodeAnswersUntilWritesHaveToWait()
            throws Exception {
        try (Node node = start("everysec");
                var writer = new RawConnection(node.port())) {
            disk.syncMayEnd = new CountDownLatch(1);
            assertThat(writer.call("SET", "a", "1")).isEqualTo("+OK");
            Await.until(
                    "the sync has begun",
                    10_000,
                    () -> ask(node, "INFO", "persistence").contains("aof_pending_bio_fsync:1"));
            assertThat(writer.call("SET", "b", "1")).isEqualTo("+OK");
            assertThat(ask(node, "INFO", "persistence")).doesNotContain("aof_buffer_length:0");
            Await.until(
                    "writes wait",
                    10_000,
                    () -> ask(node, "INFO", "persistence").contains("aof_delayed_fsync:1"));
            writer.send("SET c 1\r\n");
            assertThat(writer.hasReplyWithin(200)).isFalse();
            assertThat(ask(node, "GET", "b")).isEqualTo("$1");
            disk.syncMayEnd.countDown();
            assertThat(writer.reply()).isEqualTo("+OK");
            // A pause of the process in that time would take the blame.
            Await.until(
                    "the wait is a stall",
                    () -> ask(node, "INFO", "stalls").matches("(?s).*cause=(sync|frozen|gc).*"));
        }
        assertKept("a", "b", "c");
    }

    @Test
    void givenWritesThatWaitForTheDisk_whenTheirClientClosesItsSendingSide_thenTheyStillRun()
            throws Exception {
        try (Node node = start("everysec");
                var writer = new RawConnection(node.port())) {
            disk.syncMayEnd = new CountDownLatch(1);
            ask(node, "SET", "a", "1");
            Await.until(
                    "the sync has begun",
                    () -> TestNodes.info(node, "aof_pending_bio_fsync").equals("1"));
            ask(node, "SET", "b", "1");
            Await.until("writes wait", () -> TestNodes.info(node, "aof_delayed_fsync").equals("1"));

            writer.send("SET c 1\r\n").endInput();
            Await.until(
                    "it has been retried",
                    () ->
                            ask(node, "CLIENT", "LIST")
                                    .matches("(?s).* wait=held wait-ms=\\d{3,}.*"));
            disk.syncMayEnd.countDown();

            assertThat(writer.untilClosed()).isEqualTo("+OK\r\n");
        }
        assertKept("a", "b", "c");
    }

    @Test
    void givenAlwaysAndASlowSync_whenOneWaitsForIt_thenReadersOfItsWriteWaitToo() throws Exception {
        try (Node node = start("always");
                var writer = new RawConnection(node.port());
                var reader = new RawConnection(node.port());
                var idle = new RawConnection(node.port())) {
            assertThat(writer.call("SET", "a", "0")).isEqualTo("+OK");
            disk.syncMayEnd = new CountDownLatch(1);
            writer.send("SET a 1\r\n");
            assertThat(writer.hasReplyWithin(100)).isFalse();
            reader.send("GET a\r\nECHO x\r\n");
            assertThat(reader.hasReplyWithin(100)).isFalse();
            disk.syncMayEnd.countDown();
            assertThat(writer.reply()).isEqualTo("+OK");
            assertThat(reader.reply()).isEqualTo("$1");
            assertThat(reader.reply()).isEqualTo("$x");
            assertThat(idle.call("PING")).isEqualTo("+PONG");
        }
        assertKept("a");
    }
}
