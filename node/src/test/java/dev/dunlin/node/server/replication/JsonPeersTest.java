// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.replication;

import static dev.dunlin.node.server.TestNodes.info;
import static dev.dunlin.node.server.TestNodes.line;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.testkit.CheckedNodes;
import dev.dunlin.node.testkit.JsonDialectWrite;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.RedisServer;
import dev.dunlin.testkit.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/// JSON writes in the files of earlier releases, and from primaries of other products.
@CheckedNodes
class JsonPeersTest {
    @TempDir private Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"JSON.CLEAR k", "JSON.SET k $ []", "JSON.ARRTRIM k $ 1 -1"})
    @ExpectedErrors({"== CRITICAL ==", "replica diverged"})
    void givenValkeyAsPrimary_whenAWriteWouldDiffer_thenTheReplicaSyncsAgain(String write)
            throws Exception {
        try (RedisServer primary = primary(Judge.VALKEY_9_1);
                Node replica = TestNodes.ready(dir)) {
            followWithADocument(primary, replica);

            replicate(primary, write);

            Await.until("it has the primary's data", () -> line(replica, "EXISTS k").equals(":0"));
            assertThat(info(replica, "unexpected_error_replies")).isEqualTo("1");
        }
    }

    @Test
    void givenRedisAsPrimary_whenTheDialectsDiffer_thenItsResultReachesFilesAndFurtherReplicas()
            throws Exception {
        try (RedisServer primary = primary(Judge.REDIS_8_8);
                Node replica =
                        TestNodes.ready(dir, "appendonly yes", "repl-diskless-sync-delay 0");
                Node further = TestNodes.ready(dir.resolve("further"))) {
            TestNodes.follow(replica, primary.port());
            TestNodes.awaitRewritten(replica);
            TestNodes.follow(further, replica.port());
            for (String command : recordedWrites()) {
                replicate(primary, command);
            }
            replicate(primary, "SET end 1");
            Await.until("all is applied", () -> line(further, "GET end").equals("$1"));

            assertDocuments(replica, JsonDialectWrite::inRedis);
            assertDocuments(further, JsonDialectWrite::inRedis);
        }
        try (Node node = TestNodes.ready(dir, "appendonly yes")) {
            assertDocuments(node, JsonDialectWrite::inRedis);
        }
    }

    @Test
    void givenAFileOfAnEarlierRelease_whenThisOneAppends_thenEachWriteKeepsItsResult()
            throws Exception {
        Path copy = Files.createDirectory(dir.resolve("appendonlydir"));
        try (var files =
                Files.newDirectoryStream(JsonDialectWrite.DIRECTORY.resolve("appendonlydir"))) {
            for (Path file : files) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        try (Node node = TestNodes.ready(dir, "appendonly yes")) {
            assertDocuments(node, JsonDialectWrite::inEarlierRelease);
            line(node, "SWAPDB 0 1");
            recordedWrites().forEach(command -> line(node, command));
        }
        // As after an edit, the manifest has no checksums.
        Path manifest = copy.resolve("appendonly.aof.manifest");
        Files.write(manifest, Files.readAllLines(manifest).stream().skip(1).toList());

        try (Node node = TestNodes.ready(dir, "appendonly yes")) {
            assertDocuments(node, JsonDialectWrite::inRedis);
            line(node, "SWAPDB 0 1");
            assertDocuments(node, JsonDialectWrite::inEarlierRelease);
        }
    }

    @Test
    void givenARollbackToRedis_whenANodeOpensTheFileAgain_thenTheWritesOfRedisKeepTheirResults()
            throws Exception {
        try (Node node = TestNodes.ready(dir, "appendonly yes")) {
            line(node, "SET before 1");
        }
        try (RedisServer redis =
                Judge.REDIS_8_8.start(dir, "--appendonly", "yes", "--appendfsync", "always")) {
            assertThat(
                            redis.ask(
                                    "EVAL",
                                    "redis.call('incr', 'before') return redis.call('incr', 'before')",
                                    "0"))
                    .contains("3");
        }
        append(dir, String.join(";", recordedWrites()));

        for (int start = 0; start < 2; start++) {
            try (Node node = TestNodes.ready(dir, "appendonly yes")) {
                assertDocuments(node, JsonDialectWrite::inRedis);
                line(node, "INCR after");
            }
        }
    }

    @Test
    void
            givenAFileOfRedisThatANodeHasContinued_whenRedisHasRewrittenTheManifest_thenItsResultsStay()
                    throws Exception {
        Path files = filesOf(Judge.REDIS_8_8, String.join(";", recordedWrites()));
        Path manifest = files.resolve("appendonlydir/appendonly.aof.manifest");
        byte[] ofRedis = Files.readAllBytes(manifest);
        try (Node node = TestNodes.ready(files, "appendonly yes")) {
            line(node, "SET own 1");
        }
        Files.write(manifest, ofRedis);

        try (Node node = TestNodes.ready(files, "appendonly yes")) {
            assertDocuments(node, JsonDialectWrite::inRedis);
        }
    }

    @Test
    @ExpectedErrors({"== CRITICAL ==", "not loaded", "not started"})
    void givenARollbackToRedis_whenOneOfItsWritesFailsHere_thenTheStartIsRefused()
            throws Exception {
        try (Node node = TestNodes.ready(dir, "appendonly yes")) {
            line(node, "SET own 1");
        }
        append(dir, "SELECT 0;JSON.SET k $ 2026-04-01");

        assertThatThrownBy(() -> TestNodes.ready(dir, "appendonly yes").close())
                .hasMessageContaining("aof-load-failed-json");
    }

    @Test
    void givenAFileOfRedis_whenWritesOfAnEarlierReleaseFollow_thenEachKeepsItsResult()
            throws Exception {
        String writes = String.join(";", recordedWrites());
        Path files = filesOf(Judge.REDIS_8_8, writes);
        try (Node node = TestNodes.ready(files, "appendonly yes")) {
            assertDocuments(node, JsonDialectWrite::inRedis);
            line(node, "SWAPDB 0 1");
        }
        append(files, writes);

        try (Node node = TestNodes.ready(files, "appendonly yes")) {
            assertDocuments(node, JsonDialectWrite::inEarlierRelease);
            line(node, "SWAPDB 0 1");
            assertDocuments(node, JsonDialectWrite::inRedis);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "JSON.SET k $ {\"a\":1};JSON.DEL k $.a;JSON.SET k $.b 2",
                "JSON.SET k $ 2026-04-01",
                "JSON.SET k $ {\"a\":1};JSON.DEL k $.a;RENAME k other",
                "RENAME k other;JSON.SET k $ 1"
            })
    @ExpectedErrors({"== CRITICAL ==", "not loaded", "not started", "has diverged"})
    void givenAFailingWriteOfAnOlderRedis_whenLoaded_thenItIsRefusedOrCountedUntilARewrite(
            String writes) throws Exception {
        Path files = filesOf(Judge.REDIS_8_8, writes);
        assertThatThrownBy(() -> TestNodes.ready(files, "appendonly yes").close())
                .hasMessageContainingAll(
                        "'k'", "BGREWRITEAOF", "aof-use-rdb-preamble yes", "aof-load-failed-json")
                .hasMessageFindingMatch("'(JSON.SET|RENAME)'");

        TestNodes.ready(files, "appendonly yes", "aof-load-failed-json yes").close();

        // Files that a node has opened need no override.
        try (Node node = TestNodes.ready(files, "appendonly yes")) {
            assertThat(info(node, "file_failed_writes")).isEqualTo("1");
            line(node, "BGREWRITEAOF");
            TestNodes.awaitInfo(node, "file_failed_writes", "0");
        }
    }

    @ParameterizedTest
    @CsvSource({"JSON.SET k $ [1];JSON.ARRAPPEND k $ 2, 1, 0", "RENAME k other, 0, 1"})
    @ExpectedErrors({"== CRITICAL ==", "has diverged"})
    void givenAFileOfRedis_whenLoaded_thenOnlyJsonWritesGetOneWarning(
            String writes, int warnings, String failed) throws Exception {
        Path files = filesOf(Judge.REDIS_8_8, writes);
        var logger = (Logger) LoggerFactory.getLogger("dev.dunlin.node.server.ReplayedCommands");
        var lines = new ListAppender<ILoggingEvent>();
        lines.start();
        logger.addAppender(lines);
        try (Node node = TestNodes.ready(files, "appendonly yes")) {
            assertThat(info(node, "file_failed_writes")).isEqualTo(failed);
        } finally {
            logger.detachAppender(lines);
        }

        assertThat(lines.list)
                .filteredOn(line -> line.getFormattedMessage().contains("older RedisJSON"))
                .hasSize(warnings);
    }

    private static List<String> recordedWrites() throws IOException {
        return JsonDialectWrite.all().stream().flatMap(write -> write.commands().stream()).toList();
    }

    private static void assertDocuments(Node node, Function<JsonDialectWrite, String> expected)
            throws IOException {
        for (JsonDialectWrite write : JsonDialectWrite.all()) {
            assertThat(line(node, "JSON.GET " + write.key()))
                    .as(write.command())
                    .isEqualTo("$" + expected.apply(write));
        }
    }

    @Test
    void givenRedisAsPrimary_whenItSendsSuchAWrite_thenItIsApplied() throws Exception {
        try (RedisServer primary = primary(Judge.REDIS_8_8);
                Node replica = TestNodes.ready(dir)) {
            followWithADocument(primary, replica);

            replicate(primary, "JSON.CLEAR k");

            Await.until("it is applied", () -> line(replica, "JSON.GET k").equals("$[]"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"JSON.CLEAR k", "MULTI;PEXPIREAT k 4000000000000;JSON.SET k $ [];EXEC"})
    @ExpectedErrors({"== CRITICAL ==", "not loaded", "not started"})
    void givenValkeysAppendOnlyFile_whenAWriteWouldDiffer_thenTheStartIsRefusedByName(String writes)
            throws Exception {
        Path files = filesOf(Judge.VALKEY_9_1, "JSON.SET k $ [1];" + writes);

        assertThatThrownBy(() -> TestNodes.ready(files, "appendonly yes").close())
                .hasMessageContainingAll("Valkey", "BGREWRITEAOF")
                .hasMessageFindingMatch("JSON.(CLEAR|SET)");
    }

    @Test
    void givenValkeysAppendOnlyFile_whenTheNodeHasAddedSuchAWrite_thenItStartsAgain()
            throws Exception {
        Path files = filesOf(Judge.VALKEY_9_1, "JSON.SET k $ [1]");
        try (Node node = TestNodes.ready(files, "appendonly yes")) {
            assertThat(line(node, "JSON.CLEAR k")).isEqualTo(":1");
        }

        try (Node node = TestNodes.ready(files, "appendonly yes")) {
            assertThat(line(node, "JSON.GET k")).isEqualTo("$[]");
        }
    }

    /// The server writes the base and the manifest. It has no module, so the commands are appended here.
    private Path filesOf(Judge server, String commands) throws IOException {
        Path files = Files.createDirectory(dir.resolve("foreign"));
        server.start(files, "--appendonly", "yes").close();
        append(files, commands);
        return files;
    }

    private static void append(Path files, String commands) throws IOException {
        for (String command : commands.split(";", -1)) {
            Files.writeString(
                    files.resolve("appendonlydir/appendonly.aof.1.incr.aof"),
                    RespClient.request((Object[]) command.split(" ", -1)),
                    StandardOpenOption.APPEND);
        }
    }

    private RedisServer primary(Judge judge) throws IOException {
        return judge.start(
                Files.createDirectory(dir.resolve("primary")), "--repl-diskless-sync-delay", "0");
    }

    private static void followWithADocument(RedisServer primary, Node replica) throws IOException {
        TestNodes.follow(replica, primary.port());
        replicate(primary, "JSON.SET k $ [1]");
        replicate(primary, "EXPIRE k 100000");
        replicate(primary, "JSON.ARRAPPEND k $ 2");
        Await.until("the writes are applied", () -> line(replica, "JSON.GET k").equals("$[1,2]"));
    }

    /// The primary has no module, and only passes the command on.
    private static void replicate(RedisServer primary, String command) throws IOException {
        assertThat(primary.ask(("DEBUG REPLICATE " + command).split(" "))).contains("OK");
    }
}
