// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a node with `appendonly yes` does with the files that it finds when it starts.
@Timeout(60)
@ExpectedErrors("not started")
class AppendOnlyStartTest {
    /// So many that a base of them takes longer than ending the process.
    private static final int KEYS = 200_000;

    @TempDir private Path dir;

    private Node start(String... more) throws Exception {
        var directives = new ArrayList<>(List.of("save", ""));
        directives.addAll(List.of(more));
        Node node = TestNodes.start(dir, directives.toArray(String[]::new));
        try {
            node.ready().get(20, TimeUnit.SECONDS);
        } catch (Exception refused) {
            node.close();
            throw refused;
        }
        return node;
    }

    private Path appendOnly(String name) {
        return dir.resolve("appendonlydir").resolve(name);
    }

    @Test
    void givenOnlyADump_whenStartedWithAppendOnly_thenItIsLoadedAndTheFileBeginsWithIt()
            throws Exception {
        try (Node node = start()) {
            TestNodes.ask(node, "SET", "saved", "1");
            TestNodes.ask(node, "SAVE");
        }
        try (Node node = start("appendonly", "yes")) {
            assertThat(TestNodes.ask(node, "GET", "saved")).isEqualTo("$1");
            TestNodes.ask(node, "INCR", "saved");
        }
        Files.delete(dir.resolve("dump.rdb"));
        try (Node node = start("appendonly", "yes")) {
            assertThat(TestNodes.ask(node, "GET", "saved")).isEqualTo("$2");
        }
    }

    /// Somebody has forgotten the directive, and turns it on while the node is running.
    @ParameterizedTest
    @ValueSource(strings = {"CONFIG SET appendonly yes", "BGREWRITEAOF"})
    void givenAFileThatWasNotLoaded_whenAnotherTakesItsPlace_thenItIsKept(String command)
            throws Exception {
        try (Node node = start("appendonly", "yes")) {
            TestNodes.ask(node, "SET", "old", "1");
        }
        try (Node node = start()) {
            TestNodes.ask(node, "SET", "new", "2");
            TestNodes.ask(node, command.split(" "));
            TestNodes.await(
                    "rewritten", 20, () -> TestNodes.info(node, "aof_rewrites").equals("1"));
            TestNodes.ask(node, "BGREWRITEAOF");
            TestNodes.await("again", 20, () -> TestNodes.info(node, "aof_rewrites").equals("2"));
        }
        try (Node node = start("appendonly", "yes")) {
            assertThat(TestNodes.ask(node, "MGET", "old", "new")).isEqualTo("[$-1 $2]");
        }
        try (Node node = start("appendonly", "yes", "appenddirname", "appendonlydir.old")) {
            assertThat(TestNodes.ask(node, "MGET", "old", "new")).isEqualTo("[$1 $-1]");
        }
    }

    /// The dump is newer than a file that was given up, and must count after a crash.
    @SystemTest
    @Test
    void givenAnOlderFile_whenTheNodeEndsBeforeTheFirstBaseIsComplete_thenTheDumpIsLoaded()
            throws Exception {
        try (Node node = start("appendonly", "yes")) {
            TestNodes.ask(node, "SET", "old", "1");
        }
        var options = new String[] {"--cluster-enabled", "no", "--dir", dir.toString()};
        try (var node = new ServerProcess(ServerProcess.Kind.DUNLIN, dir, 0, options)) {
            TestNodes.await("it serves", 30, node::answers);
            node.ask("EVAL", "for i = 1, " + KEYS + " do redis.call('SET', i, i) end", "0");
            assertThat(node.ask("SAVE")).isEqualTo("+OK");
            assertThat(node.ask("CONFIG", "SET", "appendonly", "yes")).isEqualTo("+OK");
            TestNodes.await(
                    "the older file is moved",
                    20,
                    () -> Files.exists(dir.resolve("appendonlydir.old")));
            node.kill();
        }
        try (Node node = start("appendonly", "yes")) {
            assertThat(TestNodes.ask(node, "DBSIZE")).isEqualTo(":" + KEYS);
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

    /// What Redis leaves when it is started with `appendonly yes` for the first time.
    @Test
    void givenAnEmptyAppendOnlyFileBesideADump_whenSaved_thenTheDumpIsKept() throws Exception {
        Path dump = dir.resolve("dump.rdb");
        try (Node node = start()) {
            TestNodes.ask(node, "SET", "saved", "1");
            TestNodes.ask(node, "SAVE");
        }
        byte[] saved = Files.readAllBytes(dump);
        Files.delete(dump);
        start("appendonly", "yes").close();
        Files.write(dump, saved);
        for (int round = 0; round < 2; round++) {
            try (Node node = start("appendonly", "yes")) {
                assertThat(TestNodes.ask(node, "DBSIZE")).isEqualTo(":0");
                assertThat(TestNodes.ask(node, "SAVE")).isEqualTo("+OK");
            }
            assertThat(Files.readAllBytes(dump)).isNotEqualTo(saved);
            assertThat(Files.readAllBytes(dir.resolve("dump.rdb.old"))).isEqualTo(saved);
        }
    }

    @Test
    void givenABackupWithoutTheManifest_whenStarted_thenItsFilesAreLoadedAndContinued()
            throws Exception {
        try (Node node = start("appendonly", "yes")) {
            TestNodes.ask(node, "SET", "n", "1");
        }
        Files.delete(appendOnly("appendonly.aof.manifest"));
        for (int n = 1; n < 3; n++) {
            try (Node node = start("appendonly", "yes")) {
                assertThat(TestNodes.ask(node, "GET", "n")).isEqualTo("$" + n);
                TestNodes.ask(node, "INCR", "n");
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
