// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.server.FileDamage;
import dev.dunlin.node.server.LosslessCluster;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.tools.CheckAof;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.Ports;
import java.io.BufferedReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a node does about damage to its files: at startup, with and without another copy, and while it runs.
@ExpectedErrors({"not started", "the background check has found", "the files are damaged"})
class DamagedFilesTest {
    private static final String INCREMENT = "appendonlydir/appendonly.aof.1.incr.aof";
    private static final String PAGE = "x".repeat(10_000);
    private static final List<Integer> SHARD = List.of(0, 3);

    @TempDir private Path dir;

    @AutoClose private final Opened<AutoCloseable> open = new Opened<>();

    private Node start(Path home, Runnable onStop, String... more) throws Exception {
        return open.keep(
                TestNodes.ready(TestNodes.start(home, onStop, "appendonly yes", "save", "", more)));
    }

    private Node start(String... more) throws Exception {
        return start(dir, () -> {}, more);
    }

    private static void fill(Node node) {
        for (String key : List.of("before", "page", "after")) {
            assertThat(ask(node, "SET", key, key.equals("page") ? PAGE : "1")).isEqualTo("+OK");
        }
    }

    private static void replace(Path file, String text, String damaged) throws Exception {
        String content = Files.readString(file, ISO_8859_1);
        assertThat(content).contains(text);
        Files.writeString(file, content.replace(text, damaged), ISO_8859_1);
    }

    private static void rewrite(Node node) {
        ask(node, "BGREWRITEAOF");
        TestNodes.awaitRewritten(node);
    }

    private static void assertUnchanged(Map<Path, byte[]> before) {
        before.forEach((file, content) -> assertThat(file).hasBinaryContent(content));
    }

    /// The first length looks like an interrupted write, and the second change keeps the format valid.
    @ParameterizedTest
    @CsvSource({"$10000,$90000", "page,paid"})
    void givenDamageAndNoOtherCopy_whenStarted_thenItNamesThePlaceAndTheAdviceWorks(
            String text, String damaged) throws Exception {
        try (Node node = start()) {
            fill(node);
        }
        replace(dir.resolve(INCREMENT), text, damaged);
        Map<Path, byte[]> before = FileDamage.contents(dir);
        Path manifest = dir.resolve("appendonlydir/appendonly.aof.manifest");

        assertThatThrownBy(this::start)
                .hasMessageContainingAll(
                        dir.resolve(INCREMENT)
                                + " is damaged: checksum mismatch between bytes 79 and",
                        "check-aof --fix " + manifest);
        open.getLast().close();
        assertUnchanged(before);

        assertThat(checkAof(manifest.toString())).isOne();
        assertThat(checkAof("--fix", manifest.toString())).isZero();
        assertThat(ask(start(), "KEYS", "*")).isEqualTo("[$before]");
    }

    static int checkAof(String... words) {
        return CheckAof.run(
                List.of(words),
                new PrintStream(OutputStream.nullOutputStream()),
                new BufferedReader(new StringReader("y\n")));
    }

    @ParameterizedTest
    @CsvSource({"1.incr.aof, 1", "2.base.aof, 2"})
    void givenAnEditedFile_whenStarted_thenItLoadsOnlyAfterTheEditIsConfirmed(
            String name, int increment) throws Exception {
        try (Node node = start("aof-use-rdb-preamble", "no")) {
            fill(node);
            if (name.contains("base")) {
                rewrite(node);
            }
        }
        Path manifest = dir.resolve("appendonlydir/appendonly.aof.manifest");
        Path file = manifest.resolveSibling("appendonly.aof." + name);
        replace(file, "$6\r\nbefore", "$7\r\nearlier");
        Map<Path, byte[]> before = FileDamage.contents(dir);
        assertThatThrownBy(this::start).hasMessageContaining("check-aof --accept-edit " + manifest);
        assertThat(checkAof(manifest.toString())).isOne();
        assertUnchanged(before);

        assertThat(checkAof("--accept-edit", manifest.toString())).isZero();
        assertThat(checkAof(manifest.toString())).isZero();
        try (Node node = start()) {
            assertThat(ask(node, "MGET", "before", "earlier", "after")).isEqualTo("[$-1 $1 $1]");
            assertThat(KeptCopies.await(node, dir, "edited")).isNotEmptyDirectory();
            ask(node, "SET", "next", "1");
        }
        assertThat(ask(start(), "DBSIZE")).isEqualTo(":4");
        open.getLast().close();

        // The confirmation does not cover later changes.
        replace(
                manifest.resolveSibling("appendonly.aof." + increment + ".incr.aof"),
                "$4\r\nnext",
                "$2\r\nno");
        assertThatThrownBy(this::start).hasMessageContaining("checksum mismatch");
    }

    @Test
    void givenAFileThatEndsInZeros_whenChecked_thenItCanBeLoaded() throws Exception {
        try (Node node = start()) {
            fill(node);
        }
        Files.write(dir.resolve(INCREMENT), new byte[5000], StandardOpenOption.APPEND);

        assertThat(checkAof(dir.resolve(INCREMENT).toString())).isZero();
        assertThat(ask(start(), "DBSIZE")).isEqualTo(":3");
    }

    /// Appends a write that fails, as if the file lacked an earlier one.
    private static void appendFailingWrite(Path home) throws Exception {
        Files.writeString(
                lastIncrement(home),
                "*3\r\n$6\r\nRENAME\r\n$6\r\n{bar}a\r\n$6\r\n{bar}b\r\n",
                StandardOpenOption.APPEND);
    }

    @Test
    @ExpectedErrors({"== CRITICAL ==", "has diverged"})
    void givenALoggedWriteThatFails_whenStartedAlone_thenTheFileOutlivesARewrite()
            throws Exception {
        try (Node node = start()) {
            fill(node);
        }
        appendFailingWrite(dir);

        Node node = start();
        assertThat(info(node, "file_failed_writes")).isEqualTo("1");
        rewrite(node);

        assertThat(ask(node, "DBSIZE")).isEqualTo(":3");
        assertThat(KeptCopies.await(node, dir, "damaged").resolve("appendonly.aof.1.incr.aof"))
                .content(ISO_8859_1)
                .contains("RENAME");
    }

    /// One bit makes an increment history, which is deleted at startup.
    @Test
    void givenAManifestWithAnotherType_whenStarted_thenTheIncrementStays() throws Exception {
        try (Node node = start()) {
            fill(node);
        }
        replace(dir.resolve("appendonlydir/appendonly.aof.manifest"), "type i", "type h");

        assertThatThrownBy(this::start).hasMessageContaining("does not match its checksum");
        assertThat(dir.resolve(INCREMENT)).exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {".incr.aof", ".base.rdb", ".manifest", "dump.rdb"})
    void givenARunningNode_whenAFileIsDamaged_thenTheBackgroundCheckRepairsIt(String ending)
            throws Exception {
        String appendOnly = ending.equals("dump.rdb") ? "no" : "yes";
        try (Node node = start("appendonly", appendOnly, "save", "3600 1")) {
            fill(node);
            ask(node, "SAVE");
            ask(node, "CONFIG", "SET", "file-check-interval", "1");
            Await.until("a check ends", () -> !info(node, "file_checks").equals("0"));
            assertThat(info(node, "file_damages")).isEqualTo("0");

            FileDamage.FLIPPED_BIT.applyTo(
                    FileDamage.filesIn(dir).stream()
                            .filter(file -> file.toString().endsWith(ending))
                            .findFirst()
                            .orElseThrow(),
                    new SplittableRandom(1));

            Await.until(
                    "it is repaired",
                    () ->
                            info(node, "aof_rewrites").equals("1")
                                    || (info(node, "rdb_saves").equals("2")
                                            && info(node, "rdb_bgsave_in_progress").equals("0")));
            assertThat(info(node, "file_damages")).isNotEqualTo("0");
        }
        assertThat(ask(start("appendonly", appendOnly), "MGET", "before", "page", "after"))
                .isEqualTo("[$1 $" + PAGE + " $1]");
    }

    /// An asynchronous shard whose replica is down when its damaged primary starts. Later, a logged write fails on the new primary.
    @Test
    @ExpectedErrors({"not started", "the files are damaged", "== CRITICAL ==", "has diverged"})
    void givenADamagedPrimary_whenItsReplicaIsAway_thenItStopsAndIsRepairedLater()
            throws Exception {
        List<String[]> directives = new ArrayList<>();
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            directives.add(
                    new String[] {
                        "port " + Ports.free(),
                        "cluster-enabled yes",
                        "cluster-node-timeout 2000",
                        "repl-diskless-sync-delay 0"
                    });
            nodes.add(start(dir.resolve("node" + i), () -> {}, directives.get(i)));
        }
        TestNodes.formCluster(nodes);
        TestNodes.awaitRewritten(nodes.get(3));
        try (var c = new RawConnection(nodes.get(0).port())) {
            assertThat(c.call("SET", "{bar}", PAGE)).isEqualTo("+OK");
            assertThat(c.call("WAIT", "1", "60000")).isEqualTo(":1");
        }
        nodes.get(3).close();
        nodes.get(0).close();
        Path home = dir.resolve("node0");
        replace(home.resolve(INCREMENT), "$10000", "$90000");
        Map<Path, byte[]> before = FileDamage.contents(home.resolve("appendonlydir"));

        var stopped = new CompletableFuture<Boolean>();
        try (Node alone = start(home, () -> stopped.complete(true), directives.get(0))) {
            assertThat(info(alone, "file_awaiting_repair")).isEqualTo("1");
            assertThat(ask(alone, "DBSIZE")).startsWith("-LOADING The files");
            assertThat(ask(alone, "SAVE")).startsWith("-");
            assertThat(stopped.get(60, TimeUnit.SECONDS)).isTrue();
        }
        assertUnchanged(before);

        Node replica = start(dir.resolve("node3"), () -> {}, directives.get(3));
        Node repaired = start(home, () -> {}, directives.get(0));
        Await.until("it has a copy", () -> TestNodes.isSynced(repaired));
        Await.until("the replica serves", () -> ask(replica, "GET", "{bar}").equals("$" + PAGE));
        assertThat(ask(repaired, "DBSIZE")).isEqualTo(":1");
        TestNodes.awaitRewritten(repaired);
        assertThat(KeptCopies.await(repaired, home, "damaged").resolve("appendonly.aof.1.incr.aof"))
                .hasBinaryContent(before.get(home.resolve(INCREMENT)));

        replica.close();
        appendFailingWrite(dir.resolve("node3"));
        Node diverged = start(dir.resolve("node3"), () -> {}, directives.get(3));
        Await.until("it follows its replica", () -> TestNodes.isSynced(diverged));
        assertThat(info(diverged, "file_failed_writes")).isEqualTo("0");
        assertThat(ask(diverged, "DBSIZE")).isEqualTo(":1");
    }

    @Test
    void givenALosslessShard_whenItsMembersStartFromUnusualFiles_thenNoneLosesItsData()
            throws Exception {
        var cluster = new LosslessCluster(dir, "always");
        open.add(cluster);
        cluster.form();
        cluster.run(SHARD, "SET", LosslessCluster.TAG, PAGE);

        // A base of commands has no place for the replication offset, and no write follows it.
        for (int node : SHARD) {
            cluster.ask(node, "CONFIG", "SET", "aof-use-rdb-preamble", "no");
            cluster.ask(node, "BGREWRITEAOF");
            Await.until(
                    "it is rewritten",
                    () -> {
                        String info = cluster.ask(node, "INFO", "persistence");
                        return info.contains("aof_rewrite_in_progress:0")
                                && info.contains("aof_rewrite_scheduled:0");
                    });
            assertThat(lastIncrement(cluster.home(node))).content(ISO_8859_1).contains("#REPL:");
        }

        int replica = cluster.ask(3, "ROLE").contains("slave") ? 3 : 0;
        int primary = 3 - replica;
        cluster.stop(replica);
        cluster.run(List.of(primary), "SET", LosslessCluster.TAG, "only here");
        cluster.stop(primary);
        Path home = cluster.home(primary);
        Map<Path, byte[]> intact = FileDamage.contents(home.resolve("appendonlydir"));

        assertThatThrownBy(
                        () -> start(home, () -> {}, "cluster-enabled", "yes", "appendonly", "no"))
                .hasMessageContaining("Start it with 'appendonly yes'");
        assertUnchanged(intact);

        Path increment = lastIncrement(home);
        String text = Files.readString(increment, ISO_8859_1);
        Files.writeString(increment, text.substring(0, text.indexOf("only here")), ISO_8859_1);
        Map<Path, byte[]> truncated = FileDamage.contents(home.resolve("appendonlydir"));
        assertThatThrownBy(() -> cluster.start(primary))
                .hasMessageContaining(increment + " ends at byte " + text.indexOf("only here"));
        assertUnchanged(truncated);

        Files.writeString(increment, text, ISO_8859_1);
        cluster.start(primary);
        assertThat(cluster.run(List.of(primary), "GET", LosslessCluster.TAG))
                .isEqualTo("$only here");
    }

    private static Path lastIncrement(Path home) throws Exception {
        Path files = home.resolve("appendonlydir");
        String line = Files.readAllLines(files.resolve("appendonly.aof.manifest")).getLast();
        return files.resolve(line.split(" ", -1)[1]);
    }

    @Test
    void
            givenAFlushallThatWasEditedOut_whenTheBackgroundCheckRewritesTheFile_thenTheEditedOneIsKept()
                    throws Exception {
        Node node = start("appendfsync", "always");
        fill(node);
        ask(node, "FLUSHALL");
        replace(dir.resolve(INCREMENT), "*1\r\n$8\r\nFLUSHALL\r\n", "");

        ask(node, "CONFIG", "SET", "file-check-interval", "1");

        Await.until("the file is replaced", () -> Files.notExists(dir.resolve(INCREMENT)));
        assertThat(KeptCopies.await(node, dir, "damaged").resolve("appendonly.aof.1.incr.aof"))
                .content(ISO_8859_1)
                .contains(PAGE)
                .doesNotContain("FLUSHALL");
    }
}
