// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.SystemTest;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node in its own process, with as little memory as a small container. One client uses more than there is,
/// and the others must not notice.
@SystemTest
class FullNodeTest {
    private static final List<String> SMALL = List.of("-Xmx64m", "-XX:MaxDirectMemorySize=32m");
    private static final String DATA_MAX = "100mb";

    private static final String VALUE = "x".repeat(1000);
    private static final int PIPELINE = 100;

    /// A request that lacks its last byte and its end.
    private static final byte[] LONG_VALUE = "z".repeat(6 << 20).getBytes(ISO_8859_1);

    private static final String LONG_HEAD =
            "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$" + (LONG_VALUE.length + 1) + "\r\n";

    @TempDir private Path dir;

    private ServerProcess start(String... options) throws Exception {
        return start(SMALL, options);
    }

    private ServerProcess start(List<String> limits, String... options) throws Exception {
        return ServerProcess.standalone(limits, dir, "--enable-debug-command yes", options);
    }

    private ServerProcess replicaOf(ServerProcess primary) throws Exception {
        return start("--maxmemory", DATA_MAX, "--replicaof", "127.0.0.1 " + primary.port());
    }

    /// A client that sets keys until there is no room left.
    private static final class Writer {
        final CompletableFuture<String> end = new CompletableFuture<>();

        private final Runnable beforeBatch;

        Writer(int port) {
            this(port, () -> {});
        }

        Writer(int port, Runnable beforeBatch) {
            this.beforeBatch = beforeBatch;
            Thread.ofVirtual()
                    .start(() -> {
                        try (var c = new RawConnection(port)) {
                            end.complete(write(c));
                        } catch (UncheckedIOException e) {
                            end.complete("cut off: " + e.getMessage());
                        } catch (AssertionError e) {
                            end.completeExceptionally(e);
                        }
                    });
        }

        private String write(RawConnection c) {
            for (int round = 0; ; round++) {
                beforeBatch.run();
                var batch = new StringBuilder();
                for (int i = 0; i < PIPELINE; i++) {
                    batch.append(RespClient.request("SET", "key:" + round + ":" + i, VALUE));
                }
                c.send(batch.toString().getBytes(ISO_8859_1));
                for (int i = 0; i < PIPELINE; i++) {
                    String reply = c.reply();
                    if (!reply.equals("+OK")) {
                        return reply;
                    }
                }
            }
        }
    }

    /// A client that checks all the time whether the node answers.
    private static final class Pinger implements AutoCloseable {
        private final CountDownLatch closing = new CountDownLatch(1);
        private final CompletableFuture<String> end = new CompletableFuture<>();

        Pinger(int port) {
            Thread.ofVirtual()
                    .start(() -> {
                        try (var c = new RawConnection(port)) {
                            String reply = "+PONG";
                            while (reply.equals("+PONG")
                                    && !closing.await(
                                            5, java.util.concurrent.TimeUnit.MILLISECONDS)) {
                                reply = c.call("PING");
                            }
                            end.complete(reply);
                        } catch (UncheckedIOException | InterruptedException e) {
                            end.complete("cut off: " + e.getMessage());
                        }
                    });
        }

        @Override
        public void close() {
            closing.countDown();
            assertThat(end.join()).isEqualTo("+PONG");
        }
    }

    private static void assertSynced(ServerProcess primary, ServerProcess replica) {
        Await.until(
                "the replica has all",
                120_000,
                () ->
                        replica.info("master_link_status").equals("up")
                                && replica.info("slave_repl_offset")
                                        .equals(primary.info("master_repl_offset")));
        assertThat(digest(replica)).isEqualTo(digest(primary));
    }

    private static String digest(ServerProcess node) {
        try (var c = new RawConnection(node.port())) {
            c.send("DEBUG DIGEST\r\n");
            Await.until("the digest", 120_000, () -> c.hasReplyWithin(1000));
            return c.reply();
        }
    }

    /// As with 32 GiB of data in an ordinary node.
    @Test
    void givenNoMaxmemory_whenTheRegionForDataIsFull_thenWritesAreRefusedUntilKeysAreDeleted()
            throws Exception {
        try (var node = start(List.of("-Ddunlin.regionBytes=" + (64 << 20)))) {
            assertThat(new Writer(node.port()).end.join()).as(node.log()).startsWith("-OOM");
            assertThat(Long.parseLong(node.info("used_memory_dataset"))).isGreaterThan(55L << 20);

            assertThat(node.ask("GET", "key:0:0")).isEqualTo("$" + VALUE);
            assertThat(node.ask("SET", "more", "1")).startsWith("-OOM");
            for (int i = 0; i < PIPELINE; i++) {
                node.ask("DEL", "key:0:" + i);
            }
            assertThat(node.ask("SET", "more", "1")).isEqualTo("+OK");
        }
    }

    @Test
    void givenAReplicaThatPauses_whenAClientWritesUntilTheNodeIsFull_thenNobodyIsCutOff()
            throws Exception {
        try (var primary = start("--maxmemory", DATA_MAX);
                var replica = replicaOf(primary)) {
            replica.awaitLink();
            try (var _ = new Pinger(primary.port())) {
                replica.freeze(true);
                var writer = new Writer(primary.port(), () -> awaitSpill(primary));

                assertThat(writer.end.join()).startsWith("-OOM");
                replica.freeze(false);
            }
            assertSynced(primary, replica);
            assertThat(primary.info("sync_full")).isEqualTo("1");
        }
    }

    /// A replica is dropped if writes outrun the disk, which other tests may keep busy.
    private static void awaitSpill(ServerProcess primary) {
        Await.until(
                "the log has left memory",
                () -> Long.parseLong(primary.info("mem_total_replication_buffers")) < 8 << 20);
    }

    @Test
    void givenAReplicaThatHangs_whenAClientWrites_thenItIsDroppedAndComesBack() throws Exception {
        try (var primary = start("--maxmemory", DATA_MAX, "--repl-spill-limit", "32mb");
                var replica = replicaOf(primary)) {
            replica.awaitLink();
            try (var _ = new Pinger(primary.port())) {
                replica.freeze(true);
                var writer = new Writer(primary.port());

                assertThat(writer.end.join()).startsWith("-OOM");
                assertThat(primary.info("connected_slaves")).isEqualTo("0");
                assertThat(primary.log()).contains("replica dropped");
                replica.freeze(false);
            }
            assertSynced(primary, replica);
        }
    }

    @Test
    void givenLongRequestsThatNeverEnd_whenAnotherWaitsForTheirRoom_thenOnlyTheirClientsAreDropped()
            throws Exception {
        try (var node = start();
                var _ = new Pinger(node.port());
                var first = new RawConnection(node.port());
                var second = new RawConnection(node.port());
                var last = new RawConnection(node.port())) {
            first.send(LONG_HEAD).send(LONG_VALUE);
            second.send(LONG_HEAD).send(LONG_VALUE);
            Await.until(
                    "they have all room",
                    () -> Long.parseLong(node.info("mem_clients_normal")) > 12 << 20);

            last.send(LONG_HEAD).send(LONG_VALUE);

            assertThat(last.send("z\r\n").reply()).isEqualTo("+OK");
            assertThat(node.log()).contains("sends nothing").doesNotContain("OutOfMemoryError");
        }
    }

    /// There is room for two of the twelve.
    @Test
    void givenLongRequests_whenASlowScriptHoldsThemUp_thenTheyWaitAndAreServedAfterIt()
            throws Exception {
        try (var node = start("--busy-reply-threshold", "10");
                var slow = new RawConnection(node.port());
                var c = new RawConnection(node.port());
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            slow.send("EVAL \"while true do end\" 0\r\n");
            Await.until("it is busy", () -> c.call("PING").startsWith("-BUSY"));
            var begun = new CountDownLatch(12);
            List<Future<String>> replies = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                replies.add(
                        threads.submit(() -> {
                            try (var sender = new RawConnection(node.port())) {
                                sender.call("PING");
                                sender.send(LONG_HEAD);
                                begun.countDown();
                                return sender.send(LONG_VALUE).send("z\r\n").reply();
                            }
                        }));
            }
            begun.await();
            // Each reply takes a turn, in which the node could read 256 KiB of each request.
            for (int i = 0; i < 30; i++) {
                c.call("PING");
            }
            assertThat(c.call("SCRIPT", "KILL")).isEqualTo("+OK");
            assertThat(slow.reply()).startsWith("-ERR Script killed");

            for (Future<String> reply : replies) {
                assertThat(reply.get()).isEqualTo("+OK");
            }
            assertThat(node.log()).doesNotContain("OutOfMemoryError", "client evicted");
        }
    }

    @Test
    void givenALargeValue_whenManyReadItAtOnce_thenEachGetsIt() throws Exception {
        String large = "y".repeat(5 << 20);
        try (var node = start()) {
            assertThat(node.ask("SET", "large", large)).isEqualTo("+OK");
            List<RawConnection> readers = new ArrayList<>();
            try (var _ = new Pinger(node.port());
                    var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                for (int i = 0; i < 40; i++) {
                    readers.add(new RawConnection(node.port()));
                }
                readers.forEach(reader -> reader.send("GET large\r\n"));

                // The node may answer in any order, so each client has its own thread.
                List<Future<Integer>> lengths = new ArrayList<>();
                for (RawConnection reader : readers) {
                    lengths.add(threads.submit(() -> reader.reply().length()));
                }
                for (Future<Integer> length : lengths) {
                    assertThat(length.get()).isEqualTo(large.length() + 1);
                }
            } finally {
                readers.forEach(RawConnection::close);
            }
            assertThat(node.info("evicted_clients")).isEqualTo("0");
        }
    }

    @Test
    void givenClientsThatDoNotRead_whenTheyTakeAllRoom_thenTheyGoAndAnotherIsServed()
            throws Exception {
        // The kernel takes up to 4 MB of a reply. The rest must leave no room for another one.
        int bytes = 11 << 20;
        try (var node = start()) {
            assertThat(node.ask("SETRANGE", "large", Integer.toString(bytes - 1), "x"))
                    .isEqualTo(":" + bytes);
            List<RawConnection> idle = new ArrayList<>();
            try (var _ = new Pinger(node.port())) {
                for (int i = 0; i < 2; i++) {
                    idle.add(new RawConnection(node.port()).send("GET large\r\n"));
                }
                Await.until(
                        "one of them has its reply",
                        () -> node.ask("CLIENT", "LIST").matches("(?s).* omem=[1-9].*"));

                assertThat(node.ask("GET", "large").length()).isEqualTo(1 + bytes);
            } finally {
                idle.forEach(RawConnection::close);
            }
            assertThat(node.log()).contains("reads nothing");
        }
    }

    @Test
    void givenAReplyThatNeverFits_whenItIsAskedFor_thenOnlyThatCommandFails() throws Exception {
        try (var node = start();
                var c = new RawConnection(node.port())) {
            assertThat(c.call("SETRANGE", "huge", "60000000", "end")).isEqualTo(":60000003");

            assertThat(c.call("GET", "huge")).startsWith("-ERR the reply takes more than");

            assertThat(c.call("GETRANGE", "huge", "-3", "-1")).isEqualTo("$end");
        }
    }

    @Test
    void givenAWriteWhoseReplyNeverFits_whenItIsSent_thenItRunsOnlyInATransaction()
            throws Exception {
        try (var node = start();
                var c = new RawConnection(node.port())) {
            for (int i = 0; i < 50; i++) {
                c.call("RPUSH", "list", "x".repeat(1 << 20));
            }
            c.call("SETRANGE", "huge", "60000000", "end");

            c.send(
                    "PING\r\nLPOP list 49\r\nMULTI\r\nINCR n\r\nGETDEL huge\r\nINCR list\r\nINCR n\r\nEXEC\r\n");

            assertThat(c.reply()).isEqualTo("+PONG");
            assertThat(c.reply()).startsWith("-ERR the reply takes more than");
            assertThat(Stream.generate(c::reply).limit(6).toList().getLast())
                    .startsWith("-ERR the command has run");
            assertThat(c.call("LLEN", "list")).isEqualTo(":50");
            assertThat(c.call("MGET", "n", "huge")).isEqualTo("[$2 $-1]");
        }
    }

    @Test
    void givenValuesLongerThanAllBuffers_whenTheNodeSaves_thenTheFileHasThem() throws Exception {
        try (var node = start();
                var c = new RawConnection(node.port())) {
            c.call("SETRANGE", "huge", "80000000", "end");
            for (int i = 0; i < 8; i++) {
                c.call("SETRANGE", "large" + i, "6000000", "end");
            }

            assertThat(c.call("SAVE")).as(node.log()).isEqualTo("+OK");

            node.kill();
            node.start();
            Await.until("it has loaded", () -> node.answers() || node.hasEnded());
            assertThat(node.hasEnded()).as(node.log()).isFalse();
            assertThat(node.ask("DBSIZE")).isEqualTo(":9");
            assertThat(node.ask("GETRANGE", "huge", "80000000", "-1")).isEqualTo("$end");
        }
    }

    @Test
    void givenAValueThatTheHeapCannotHold_whenItIsMonitoredAndRestored_thenTheNodeGoesOn()
            throws Exception {
        try (var node = start(ServerProcess.memory("48m", "256m"));
                var monitor = new RawConnection(node.port());
                var c = new RawConnection(node.port())) {
            monitor.call("MONITOR");

            assertThat(c.call("SET", "k", "x".repeat(25 << 20))).isEqualTo("+OK");

            assertThat(monitor.reply()).endsWith("\"k\" \"... (1 more arguments)\"");
            assertThat(c.call("RESTORE", "copy", "0", c.call("DUMP", "k").substring(1)))
                    .isEqualTo("+OK");
        }
    }

    @Test
    void givenAReplyThatTakesNearlyAllRoom_whenTheNextCommandFails_thenTheClientGetsBoth()
            throws Exception {
        int bytes = (12 << 20) - 8000;
        try (var node = start();
                var c = new RawConnection(node.port())) {
            c.call("SETRANGE", "large", Integer.toString(bytes - 1), "x");

            c.send("GET large\r\nLLEN large\r\n");

            assertThat(c.reply().length()).isEqualTo(1 + bytes);
            assertThat(c.reply()).startsWith("-WRONGTYPE");
        }
    }

    @Test
    void givenAPipeline_whenItsRepliesFitOnlyOneAfterTheOther_thenTheClientGetsAll()
            throws Exception {
        int bytes = 7 << 20;
        try (var node = start();
                var c = new RawConnection(node.port())) {
            c.call("SETRANGE", "large", Integer.toString(bytes - 1), "x");

            c.send("GET large\r\n".repeat(4));

            assertThat(Stream.generate(c::reply).limit(4).map(String::length))
                    .containsOnly(1 + bytes);
        }
    }
}
