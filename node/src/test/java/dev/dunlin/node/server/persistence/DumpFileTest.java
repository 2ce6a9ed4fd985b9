// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.config.Directives;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.Ports;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The dump file of a node: saved while it serves, loaded when it starts again.
@ExpectedErrors({"Error trying to save the DB", "not started"})
class DumpFileTest {
    @TempDir private Path dir;

    /// Gives so many keys the same value, in one pipeline.
    private static void fill(RawConnection c, int keys, String value) {
        for (int i = 0; i < keys; i++) {
            c.send("SET k" + i + " " + value + "\r\n");
        }
        c.skipReplies(keys);
    }

    @Test
    void givenKeysOfAllDatabases_whenSavedAndStartedAgain_thenTheyAreThere() throws Exception {
        String digest;
        try (Node node = TestNodes.ready(dir, "enable-debug-command", "yes");
                var c = new RawConnection(node.port())) {
            c.call("SET", "a", "1");
            c.call("RPUSH", "list", "x", "y");
            c.call("SET", "t", "gone later", "PX", "100000");
            c.call("SELECT", "3");
            c.call("HSET", "h", "f", "v");
            assertThat(info(node, "rdb_changes_since_last_save")).isNotEqualTo("0");
            assertThat(c.call("SAVE")).isEqualTo("+OK");
            assertThat(info(node, "rdb_changes_since_last_save")).isEqualTo("0");
            assertThat(info(node, "rdb_saves")).isEqualTo("1");
            digest = c.call("DEBUG", "DIGEST");
        }
        assertThat(dir.resolve("dump.rdb")).exists();
        try (Node node = TestNodes.ready(dir, "enable-debug-command", "yes");
                var c = new RawConnection(node.port())) {
            assertThat(c.call("DEBUG", "DIGEST")).isEqualTo(digest);
            assertThat(info(node, "rdb_last_load_keys_loaded")).isEqualTo("4");
            assertThat(c.call("PTTL", "t")).matches(":\\d{4,}");
        }
    }

    @ParameterizedTest
    @CsvSource({"redis, true", "valkey, true", "common, false"})
    void givenFieldsThatExpire_whenSavedAndStartedAgain_thenTheyHaveTheirTimesUnlessAllCanRead(
            String format, boolean kept) throws Exception {
        List<String> times = new ArrayList<>();
        for (int round = 0; round < 2; round++) {
            try (Node node = TestNodes.ready(dir, "rdb-format", format);
                    var c = new RawConnection(node.port())) {
                if (round == 0) {
                    c.call("HSET", "small", "a", "1", "b", "2");
                    c.call("HPEXPIREAT", "small", "3000000000000", "FIELDS", "1", "a");
                    for (int i = 0; i < 600; i++) {
                        c.call("HSET", "large", "f" + i, "v" + i);
                    }
                    c.call("HPEXPIREAT", "large", "3000000000000", "FIELDS", "1", "f7");
                    c.call("HPEXPIREAT", "large", "2000000000000", "FIELDS", "1", "f8");
                    assertThat(c.call("SAVE")).isEqualTo("+OK");
                }
                times.add(
                        c.call("HPEXPIRETIME", "small", "FIELDS", "2", "a", "b")
                                + c.call("HPEXPIRETIME", "large", "FIELDS", "3", "f7", "f8", "f9")
                                + c.call("HGET", "large", "f8"));
            }
        }
        assertThat(times.getFirst())
                .isEqualTo("[:3000000000000 :-1][:3000000000000 :2000000000000 :-1]$v8");
        assertThat(times.getLast())
                .isEqualTo(kept ? times.getFirst() : "[:-1 :-1][:-1 :-1 :-1]$v8");
    }

    @Test
    void givenWritesGoOn_whenSavedInBackground_thenTheFileIsOfOneInstantAndLastsaveTells()
            throws Exception {
        try (Node node = TestNodes.ready(dir);
                var c = new RawConnection(node.port())) {
            fill(c, 20_000, "before");
            // In one batch, so that the save cannot end in between.
            c.send("BGSAVE\r\nBGSAVE\r\nINFO persistence\r\n");
            assertThat(c.reply()).isEqualTo("+Background saving started");
            assertThat(c.reply()).isEqualTo("-ERR Background save already in progress");
            assertThat(c.reply()).contains("rdb_bgsave_in_progress:1");
            fill(c, 20_000, "after");
            Await.until("it is saved", () -> info(node, "rdb_bgsave_in_progress").equals("0"));
            assertThat(info(node, "rdb_last_bgsave_status")).isEqualTo("ok");
            assertThat(info(node, "rdb_changes_since_last_save")).isEqualTo("20000");
            assertThat(c.call("LASTSAVE")).matches(":\\d{10}");
        }
        try (Node node = TestNodes.ready(dir);
                var c = new RawConnection(node.port())) {
            assertThat(c.call("DBSIZE")).isEqualTo(":20000");
            for (int i = 0; i < 20_000; i++) {
                c.send("GET k" + i + "\r\n");
            }
            for (int i = 0; i < 20_000; i++) {
                assertThat(c.reply()).isEqualTo("$before");
            }
        }
    }

    /// After a cancelled rewrite, the save cannot begin until its snapshot has been cleaned up.
    @ParameterizedTest
    @CsvSource({
        "BGSAVE, false, SET a new",
        "BGSAVE, false, FLUSHDB",
        "BGSAVE, true, SET a new",
        "BGREWRITEAOF, false, SET a new"
    })
    void givenAWriteInTheSamePipeline_whenSavedBeforeIt_thenTheFileLacksIt(
            String save, boolean afterCancelled, String write) throws Exception {
        try (Node node = TestNodes.ready(dir, "save", "");
                var c = new RawConnection(node.port())) {
            fill(c, 1000, "x");
            String before =
                    afterCancelled
                            ? "BGREWRITEAOF\r\nCONFIG SET appendonly yes\r\nCONFIG SET appendonly no\r\n"
                            : "";
            c.send(before + "SET a old\r\n" + save + "\r\n" + write + "\r\n");
            c.skipReplies(afterCancelled ? 4 : 1);
            assertThat(c.reply()).endsWith(" started");
            assertThat(c.reply()).isEqualTo("+OK");
            TestNodes.awaitInfo(node, "rdb_bgsave_in_progress", "0");
            TestNodes.awaitRewritten(node);
        }
        try (Node node = TestNodes.ready(dir, "appendonly", save.equals("BGSAVE") ? "no" : "yes")) {
            assertThat(ask(node, "GET", "a")).isEqualTo("$old");
        }
    }

    @Test
    void givenAFile_whenClientsComeBeforeItIsLoaded_thenNobodyFindsTheNodeEmpty() throws Exception {
        try (Node node = TestNodes.ready(dir);
                var c = new RawConnection(node.port())) {
            c.call("SET", "a", "1");
            assertThat(c.call("SAVE")).isEqualTo("+OK");
        }
        int port = Ports.free();
        for (int round = 0; round < 10; round++) {
            var first = new CompletableFuture<String>();
            Thread early = Thread.ofPlatform().start(() -> firstReply(port, first));
            try (Node node = TestNodes.ready(dir, "port", port)) {
                assertThat(first.get(20, TimeUnit.SECONDS)).isIn("LOADING", "1");
                assertThat(ask(node, "DBSIZE")).isEqualTo(":1");
            }
            early.join();
        }
    }

    /// Connects as soon as the node listens, and sends a command at once.
    private static void firstReply(int port, CompletableFuture<String> first) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!first.isDone() && System.nanoTime() < deadlineNs) {
            try (var c = new RawConnection(port)) {
                String reply = c.call("DBSIZE");
                first.complete(reply.startsWith("-LOADING ") ? "LOADING" : reply.substring(1));
            } catch (UncheckedIOException notYet) {
                Thread.onSpinWait();
            }
        }
    }

    @Test
    void givenBrokenFile_whenStarted_thenItSaysWhereAndKeepsTheFile() throws Exception {
        try (Node node = TestNodes.ready(dir);
                var c = new RawConnection(node.port())) {
            c.call("SET", "a", "some value of a length");
            c.call("SAVE");
        }
        Path dump = dir.resolve("dump.rdb");
        byte[] file = Files.readAllBytes(dump);
        file[file.length - 12] ^= 1;
        Files.write(dump, file);
        assertThatThrownBy(() -> TestNodes.ready(dir).close())
                .isInstanceOf(ExecutionException.class)
                .cause()
                .hasMessageContaining("at byte")
                .hasMessageContaining("checksum");
        assertThat(Files.readAllBytes(dump)).isEqualTo(file);
    }

    @Test
    void givenNoDirectoryToWriteTo_whenSaved_thenTheStatusIsAnErrorAndTheNextSaveMayDo()
            throws Exception {
        Path gone = dir.resolve("gone");
        try (Node node = TestNodes.start(gone);
                var c = new RawConnection(node.port())) {
            Files.delete(gone);
            c.call("SET", "a", "1");
            assertThat(c.call("SAVE")).isEqualTo("-ERR");
            assertThat(info(node, "rdb_last_bgsave_status")).isEqualTo("ok");
            assertThat(c.call("BGSAVE")).isEqualTo("+Background saving started");
            Await.until("it has failed", () -> info(node, "rdb_last_bgsave_status").equals("err"));
            assertThat(c.call("SET", "a", "2")).startsWith("-MISCONF Redis is configured to save");
            assertThat(c.call("PING")).startsWith("-MISCONF ");
            assertThat(c.call("GET", "a")).isEqualTo("$1");
            Files.createDirectory(gone);
            assertThat(c.call("SAVE")).isEqualTo("+OK");
            assertThat(info(node, "rdb_last_bgsave_status")).isEqualTo("ok");
            assertThat(c.call("SET", "a", "2")).isEqualTo("+OK");
            assertThat(gone.resolve("dump.rdb")).exists();
        }
    }

    @Test
    void givenSavePoints_whenTheNodeIsToldToEnd_thenTheLastWriteIsInTheFile() throws Exception {
        Node node = TestNodes.ready(dir);
        try (var c = new RawConnection(node.port())) {
            c.call("SET", "a", "1");
            c.send("SHUTDOWN\r\n");
            Await.until("it has ended", 10_000, () -> node.shutDown().isDone());
        } finally {
            node.close();
        }
        try (Node again = TestNodes.ready(dir)) {
            assertThat(ask(again, "GET", "a")).isEqualTo("$1");
            ask(again, "SET", "a", "2");
            again.signal(Directives.SHUTDOWN_ON_SIGTERM);
            again.awaitDrained();
        }
        try (Node again = TestNodes.ready(dir)) {
            assertThat(ask(again, "GET", "a")).isEqualTo("$2");
        }
    }

    @Test
    void givenNoSavePoints_whenTheNodeIsToldToEnd_thenNothingIsSavedUnlessItIsAskedFor()
            throws Exception {
        try (Node node = TestNodes.ready(dir, "save", "")) {
            ask(node, "SET", "a", "1");
            node.signal(Directives.SHUTDOWN_ON_SIGTERM);
            node.awaitDrained();
        }
        assertThat(dir.resolve("dump.rdb")).doesNotExist();
        try (Node node = TestNodes.ready(dir, "save", "");
                var c = new RawConnection(node.port())) {
            c.call("SET", "a", "2");
            c.send("SHUTDOWN SAVE\r\n");
            Await.until("it has ended", 10_000, () -> node.shutDown().isDone());
        }
        assertThat(dir.resolve("dump.rdb")).exists();
    }

    @Test
    void givenTheDirectoryIsGone_whenToldToEnd_thenTheNodeServesOnUnlessForced() throws Exception {
        Path gone = dir.resolve("gone");
        try (Node node = TestNodes.start(gone);
                var c = new RawConnection(node.port())) {
            Files.delete(gone);
            assertThat(c.call("SHUTDOWN")).isEqualTo("-ERR Errors trying to SHUTDOWN. Check logs.");
            assertThat(c.call("SET", "a", "1")).isEqualTo("+OK");
            c.send("SHUTDOWN FORCE\r\n");
            Await.until("it has ended", 10_000, () -> node.shutDown().isDone());
        }
    }

    @Test
    void givenADumpFile_whenAllIsFlushed_thenTheFileIsEmptyBeforeTheAnswer() throws Exception {
        try (Node node = TestNodes.ready(dir);
                var c = new RawConnection(node.port())) {
            c.call("SET", "a", "1");
            c.call("SAVE");
            assertThat(c.call("FLUSHALL")).isEqualTo("+OK");
            assertThat(info(node, "rdb_changes_since_last_save")).isEqualTo("0");
        }
        try (Node node = TestNodes.ready(dir)) {
            assertThat(ask(node, "DBSIZE")).isEqualTo(":0");
        }
    }

    @Test
    void givenASaveUnderWay_whenADatabaseIsFlushed_thenTheFileHasItsKeys() throws Exception {
        try (Node node = TestNodes.ready(dir);
                var c = new RawConnection(node.port())) {
            fill(c, 50_000, "v");
            c.call("BGSAVE");
            c.call("FLUSHDB");
            Await.until("it is saved", () -> info(node, "rdb_bgsave_in_progress").equals("0"));
            assertThat(info(node, "rdb_last_bgsave_status")).isEqualTo("ok");
        }
        try (Node node = TestNodes.ready(dir)) {
            assertThat(ask(node, "DBSIZE")).isEqualTo(":50000");
        }
    }

    @Test
    void givenASaveUnderWay_whenAllIsFlushed_thenItIsCalledOffAndAnEmptyFileWritten()
            throws Exception {
        try (Node node = TestNodes.ready(dir);
                var c = new RawConnection(node.port())) {
            fill(c, 50_000, "v");
            c.call("BGSAVE");
            assertThat(c.call("FLUSHALL")).isEqualTo("+OK");
            assertThat(info(node, "rdb_bgsave_in_progress")).isEqualTo("0");
            assertThat(info(node, "rdb_last_bgsave_status")).isEqualTo("ok");
        }
        try (Node node = TestNodes.ready(dir)) {
            assertThat(ask(node, "DBSIZE")).isEqualTo(":0");
        }
    }

    @Test
    void givenDebugReload_whenAskedWithItsOptions_thenTheDataGoesAndComesAsInRedis()
            throws Exception {
        try (Node node = TestNodes.ready(dir, "enable-debug-command", "yes");
                var c = new RawConnection(node.port())) {
            c.call("SET", "a", "1");
            assertThat(c.call("DEBUG", "RELOAD")).isEqualTo("+OK");
            assertThat(c.call("GET", "a")).isEqualTo("$1");
            c.call("SET", "a", "2");
            c.call("SET", "b", "3");
            assertThat(c.call("DEBUG", "RELOAD", "NOSAVE", "NOFLUSH"))
                    .isEqualTo("-ERR Error trying to load the RDB dump");
            assertThat(c.call("DEBUG", "RELOAD", "NOSAVE", "NOFLUSH", "MERGE")).isEqualTo("+OK");
            assertThat(c.call("MGET", "a", "b")).isEqualTo("[$1 $3]");
            assertThat(c.call("DEBUG", "RELOAD", "NOSAVE")).isEqualTo("+OK");
            assertThat(c.call("MGET", "a", "b")).isEqualTo("[$1 $-1]");
            assertThat(c.call("DEBUG", "RELOAD", "X"))
                    .isEqualTo(
                            "-ERR DEBUG RELOAD only supports the MERGE, NOFLUSH and NOSAVE"
                                    + " options.");
        }
    }
}
