// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.config.Directives;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a node with `appendonly yes` does with the files that it finds when it starts.
@ExpectedErrors("not started")
class AppendOnlyStartTest {
    /// So many that a base of them takes longer than ending the process.
    private static final int KEYS = 200_000;

    @TempDir private Path dir;

    private Node start(String... more) throws Exception {
        return TestNodes.ready(dir, "save", "", more);
    }

    private Path appendOnly(String name) {
        return dir.resolve("appendonlydir").resolve(name);
    }

    @Test
    void givenOnlyADump_whenStartedWithAppendOnly_thenItIsLoadedAndTheFileBeginsWithIt()
            throws Exception {
        try (Node node = start()) {
            ask(node, "SET", "saved", "1");
            ask(node, "SAVE");
        }
        try (Node node = start("appendonly", "yes")) {
            assertThat(ask(node, "GET", "saved")).isEqualTo("$1");
            ask(node, "INCR", "saved");
        }
        Files.delete(dir.resolve("dump.rdb"));
        try (Node node = start("appendonly", "yes")) {
            assertThat(ask(node, "GET", "saved")).isEqualTo("$2");
        }
    }

    @Test
    void givenScoresThatRedisRoundsToZero_whenItsFileIsLoaded_thenNoWriteIsMissing()
            throws Exception {
        try (var file = Files.newBufferedWriter(dir.resolve("appendonly.aof"))) {
            for (String command :
                    List.of(
                            "ZADD z 2.4e-324 a",
                            "ZINCRBY z 2.4e-324 b",
                            "ZUNIONSTORE u 1 z WEIGHTS 2.4e-324")) {
                file.write(RespClient.request((Object[]) command.split(" ", -1)));
            }
        }
        try (Node node = start("appendonly", "yes")) {
            assertThat(ask(node, "ZRANGE", "u", "0", "-1", "WITHSCORES"))
                    .isEqualTo("[$a $0 $b $0]");
            assertThat(ask(node, "ZADD", "z", "2.4e-324", "c")).startsWith("-ERR");
        }
    }

    /// Somebody has forgotten the directive, and turns it on while the node is running.
    @ParameterizedTest
    @ValueSource(strings = {"CONFIG SET appendonly yes", "BGREWRITEAOF"})
    void givenAFileThatWasNotLoaded_whenAnotherTakesItsPlace_thenItIsKept(String command)
            throws Exception {
        try (Node node = start("appendonly", "yes")) {
            ask(node, "SET", "old", "1");
        }
        try (Node node = start()) {
            ask(node, "SET", "new", "2");
            ask(node, command.split(" "));
            Await.until("rewritten", () -> TestNodes.info(node, "aof_rewrites").equals("1"));
            ask(node, "BGREWRITEAOF");
            Await.until("again", () -> TestNodes.info(node, "aof_rewrites").equals("2"));
        }
        try (Node node = start("appendonly", "yes")) {
            assertThat(ask(node, "MGET", "old", "new")).isEqualTo("[$-1 $2]");
            Files.move(KeptCopies.await(node, dir, "not-loaded"), dir.resolve("kept"));
        }
        try (Node node = start("appendonly", "yes", "appenddirname", "kept")) {
            assertThat(ask(node, "MGET", "old", "new")).isEqualTo("[$1 $-1]");
        }
    }

    /// The dump is newer than a file that was given up, and must count after a crash.
    @SystemTest
    @Test
    void givenAnOlderFile_whenTheNodeEndsBeforeTheFirstBaseIsComplete_thenTheDumpIsLoaded()
            throws Exception {
        try (Node node = start("appendonly", "yes")) {
            ask(node, "SET", "old", "1");
        }
        var options = new String[] {"--cluster-enabled", "no", "--dir", dir.toString()};
        try (var node = new ServerProcess(Kind.DUNLIN, dir, 0, (Object[]) options).answering()) {
            node.ask("EVAL", "for i = 1, " + KEYS + " do redis.call('SET', i, i) end", "0");
            assertThat(node.ask("SAVE")).isEqualTo("+OK");
            assertThat(node.ask("CONFIG", "SET", "appendonly", "yes")).isEqualTo("+OK");
            Await.until(
                    "the older file is moved",
                    () -> node.ask("INFO", "persistence").contains("reason=not-loaded"));
            node.kill();
        }
        try (Node node = start("appendonly", "yes")) {
            assertThat(ask(node, "DBSIZE")).isEqualTo(":" + KEYS);
        }
    }

    @Test
    void
            givenABrokenDump_whenStartedWithAppendOnlyForTheFirstTime_thenItIsRefusedAndNothingWritten()
                    throws Exception {
        Path dump = Files.writeString(dir.resolve("dump.rdb"), "REDIS0011 and then no more");
        assertThatThrownBy(() -> start("appendonly", "yes"))
                .hasMessageContaining("cannot load " + dump + ", which is left as it is: at byte ");
        assertThat(dir.resolve("appendonlydir")).doesNotExist();
    }

    /// {@return a dump with the key `saved`}
    private static byte[] dumpOfAnother(Path home) throws Exception {
        try (Node node = TestNodes.ready(home, "save", "")) {
            ask(node, "SET", "saved", "1");
            ask(node, "SAVE");
        }
        return Files.readAllBytes(home.resolve("dump.rdb"));
    }

    /// A package starts its service at once, and the operator brings the dump later.
    @ParameterizedTest
    @CsvSource({"yes, true", "yes, false", "no, true"})
    void givenAFileThatNeverHadAWrite_whenRestartedWithADump_thenItBeginsWithTheDump(
            String preamble, boolean stopsFirst, @TempDir Path other) throws Exception {
        byte[] saved = dumpOfAnother(other);
        Path dump = dir.resolve("dump.rdb");
        String[] shipped = {
            "appendonly", "yes", "save", "3600 1", "aof-use-rdb-preamble", preamble
        };
        try (Node node = start(shipped)) {
            ask(node, "SAVE");
        }
        try (Node node = start(shipped)) {
            if (!stopsFirst) {
                Files.write(dump, saved);
            }
            shutDown(node);
        }
        if (stopsFirst) {
            Files.write(dump, saved);
        }
        try (Node node = start(shipped)) {
            Files.delete(dump);
            assertThat(ask(node, "INCR", "saved")).isEqualTo(":2");
            assertThat(KeptCopies.copies(node)).isEmpty();
        }
        try (Node node = start(shipped)) {
            assertThat(ask(node, "GET", "saved")).isEqualTo("$2");
        }
    }

    private static void shutDown(Node node) {
        node.signal(Directives.SHUTDOWN_ON_SIGTERM);
        node.awaitDrained();
    }

    @Test
    void givenTheFirstWrite_whenShutDown_thenTheDumpIsSaved() throws Exception {
        try (Node node = start("appendonly", "yes", "save", "3600 1")) {
            ask(node, "SET", "saved", "1");
            shutDown(node);
        }
        assertThat(dir.resolve("dump.rdb")).exists();
    }

    @ParameterizedTest
    @CsvSource({
        "yes, DEL saved,",
        "yes, FLUSHALL,",
        "yes, FLUSHALL, BGREWRITEAOF",
        "no, DEL saved, BGREWRITEAOF",
        "no, FLUSHALL, CONFIG SET appendonly yes"
    })
    void givenAFileWhoseKeysWereDeleted_whenStartedBesideAnOldDump_thenThatIsOnlyKept(
            String appendOnly, String deletion, @Nullable String rewrite) throws Exception {
        Path dump = dir.resolve("dump.rdb");
        try (Node node = start("appendonly", appendOnly)) {
            ask(node, "SET", "saved", "1");
            ask(node, "SAVE");
            ask(node, deletion.split(" "));
            if (rewrite != null) {
                ask(node, rewrite.split(" "));
                TestNodes.awaitInfo(node, "aof_rewrites", "1");
            }
        }
        byte[] saved = Files.readAllBytes(dump);
        for (int round = 0; round < 2; round++) {
            try (Node node = start("appendonly", "yes")) {
                assertThat(ask(node, "DBSIZE")).isEqualTo(":0");
                assertThat(ask(node, "SAVE")).isEqualTo("+OK");
                assertThat(KeptCopies.await(node, dir, "not-loaded").resolve("dump.rdb"))
                        .hasBinaryContent(saved);
                assertThat(KeptCopies.copies(node)).hasSize(1);
            }
            assertThat(Files.readAllBytes(dump)).isNotEqualTo(saved);
        }
    }

    @Test
    void givenABackupWithoutTheManifest_whenStarted_thenItsFilesAreLoadedAndContinued()
            throws Exception {
        try (Node node = start("appendonly", "yes")) {
            ask(node, "SET", "n", "1");
        }
        Files.delete(appendOnly("appendonly.aof.manifest"));
        for (int n = 1; n < 3; n++) {
            try (Node node = start("appendonly", "yes")) {
                assertThat(ask(node, "GET", "n")).isEqualTo("$" + n);
                ask(node, "INCR", "n");
            }
            assertThat(appendOnly("appendonly.aof.manifest")).exists();
        }
    }

    @Test
    void givenFilesThatMayBelongTogetherInTwoWays_whenStartedWithoutManifest_thenItIsRefused()
            throws Exception {
        Files.createDirectory(dir.resolve("appendonlydir"));
        Files.createFile(appendOnly("appendonly.aof.2.base.aof"));
        Files.createFile(appendOnly("appendonly.aof.1.incr.aof"));
        Files.createFile(appendOnly("appendonly.aof.2.incr.aof"));
        assertThatThrownBy(() -> start("appendonly", "yes"))
                .hasMessageContaining("not appendonly.aof.manifest")
                .hasMessageContaining("Restore that file");
        assertThat(appendOnly("appendonly.aof.manifest")).doesNotExist();
    }
}
