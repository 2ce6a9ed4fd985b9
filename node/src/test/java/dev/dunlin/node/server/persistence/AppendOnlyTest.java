// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.NodeFiles.manifestWithoutChecksums;
import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.formats.aof.AofChecksum;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A node with an append-only file, over sockets: through restarts, rewrites, and changes of its settings.
class AppendOnlyTest {
    @TempDir private Path dir;

    private Node start(String... more) throws Exception {
        return TestNodes.ready(dir, "appendonly yes", "save", "", more);
    }

    private List<String> files() throws Exception {
        try (var files = Files.list(dir.resolve("appendonlydir"))) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private String manifest() throws Exception {
        return manifestWithoutChecksums(dir);
    }

    @ParameterizedTest
    @CsvSource({"1, aof", "5000000, rdb"})
    void givenReferencesToDeletedEntries_whenRewrittenAsCommands_thenAStartHasThem(
            int bytes, String form) throws Exception {
        String id;
        try (Node node = start("aof-use-rdb-preamble no")) {
            for (String command :
                    List.of(
                            "XGROUP CREATE pending g 0 MKSTREAM",
                            "XADD pending 1-1 f v",
                            "XADD pending 2-1 f v",
                            "XREADGROUP GROUP g c STREAMS pending >",
                            "XDEL pending 2-1",
                            "XSETID pending 2-1 MAXDELETEDID 0-1",
                            "XADD ids 1-1 f v",
                            "XCFGSET ids IDMP-DURATION 86400")) {
                assertThat(TestNodes.line(node, command)).doesNotStartWith("-");
            }
            ask(node, "CONFIG", "SET", "rdbcompression", "no");
            ask(node, "XADD", "pending", "3-1", "f", "v".repeat(bytes));
            ask(node, "XADD", "ids", "2-1", "f", "v".repeat(bytes));
            id = TestNodes.line(node, "XADD ids IDMP producer one * f v");
            ask(node, "XDEL", "ids", id.substring(1));
            ask(node, "BGREWRITEAOF");
            TestNodes.awaitRewritten(node);
        }
        assertThat(files()).contains("appendonly.aof.2.base." + form);
        try (Node node = start()) {
            assertThat(ask(node, "XACK", "pending", "g", "1-1", "2-1")).isEqualTo(":2");
            assertThat(TestNodes.line(node, "XADD ids IDMP producer one * f v")).isEqualTo(id);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"always", "everysec", "no"})
    void givenWrites_whenTheNodeIsClosedAndStarted_thenAllAreThere(String policy) throws Exception {
        try (Node node = start("appendfsync", policy);
                var c = new RawConnection(node.port())) {
            assertThat(c.call("SET", "a", "1")).isEqualTo("+OK");
            assertThat(c.call("SELECT", "3")).isEqualTo("+OK");
            assertThat(c.call("RPUSH", "l", "x", "y")).isEqualTo(":2");
            c.call("MULTI");
            c.call("INCR", "n");
            c.call("INCR", "n");
            assertThat(c.call("EXEC")).isEqualTo("[:1 :2]");
            assertThat(c.call("SET", "t", "1", "PXAT", "3000000000000")).isEqualTo("+OK");
        }
        assertThat(files())
                .containsExactly(
                        "appendonly.aof.1.base.rdb",
                        "appendonly.aof.1.incr.aof",
                        "appendonly.aof.manifest");
        try (Node node = start("appendfsync", policy);
                var c = new RawConnection(node.port())) {
            assertThat(c.call("GET", "a")).isEqualTo("$1");
            c.call("SELECT", "3");
            assertThat(c.call("LRANGE", "l", "0", "-1")).isEqualTo("[$x $y]");
            assertThat(c.call("GET", "n")).isEqualTo("$2");
            assertThat(c.call("PEXPIRETIME", "t")).isEqualTo(":3000000000000");
            assertThat(c.call("INCR", "n")).isEqualTo(":3");
        }
        try (Node node = start();
                var c = new RawConnection(node.port())) {
            c.call("SELECT", "3");
            assertThat(c.call("GET", "n")).isEqualTo("$3");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "no"})
    void givenRewrite_whenStartedAnew_thenTheNewBaseAndItsIncrementStandForAll(String preamble)
            throws Exception {
        try (Node node = start("aof-use-rdb-preamble", preamble);
                var c = new RawConnection(node.port())) {
            for (int i = 0; i < 1000; i++) {
                c.call("SET", "k" + i % 10, "v" + i);
            }
            c.call("ZADD", "z", "1.5", "m", "-inf", "n");
            c.call("XADD", "s", "1-1", "f", "v");
            c.call("XGROUP", "CREATE", "s", "g", "0");
            c.call("XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">");
            assertThat(c.call("BGREWRITEAOF"))
                    .isEqualTo("+Background append only file rewriting started");
            c.call("SELECT", "2");
            c.call("SET", "during", "1");
            Await.until("rewritten", () -> info(node, "aof_rewrites").equals("1"));
            Await.until("tidied", () -> manifestHas(2));
            c.call("SET", "after", "1");
        }
        String base = "appendonly.aof.2.base." + (preamble.equals("yes") ? "rdb" : "aof");
        assertThat(files())
                .containsExactly(base, "appendonly.aof.2.incr.aof", "appendonly.aof.manifest");
        assertThat(manifest())
                .isEqualTo(
                        "file "
                                + base
                                + " seq 2 type b\n"
                                + "file appendonly.aof.2.incr.aof seq 2 type i\n");
        try (Node node = start();
                var c = new RawConnection(node.port())) {
            assertThat(c.call("DBSIZE")).isEqualTo(":12");
            assertThat(c.call("GET", "k9")).isEqualTo("$v999");
            assertThat(c.call("ZRANGE", "z", "0", "-1", "WITHSCORES"))
                    .isEqualTo("[$n $-inf $m $1.5]");
            assertThat(c.call("XPENDING", "s", "g")).isEqualTo("[:1 $1-1 $1-1 [[$c $1]]]");
            c.call("SELECT", "2");
            assertThat(c.call("MGET", "during", "after")).isEqualTo("[$1 $1]");
        }
    }

    private boolean manifestHas(int lines) {
        try {
            return manifest().lines().count() == lines;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void givenNodeWithoutFile_whenTurnedOn_thenItsDataAndAllThatFollowsAreInIt() throws Exception {
        try (Node node = start("appendonly", "no");
                var c = new RawConnection(node.port())) {
            c.call("SET", "before", "1");
            // Scripts wait from then on until no rewrite is in progress.
            c.send("CONFIG SET appendonly yes\r\nINFO persistence\r\n");
            assertThat(c.reply()).isEqualTo("+OK");
            assertThat(c.reply()).contains("aof_rewrite_in_progress:1");
            c.call("SET", "during", "1");
            Await.until("rewritten", () -> info(node, "aof_rewrites").equals("1"));
            c.call("SET", "after", "1");
        }
        assertThat(files())
                .containsExactly(
                        "appendonly.aof.1.base.rdb",
                        "appendonly.aof.1.incr.aof",
                        "appendonly.aof.manifest");
        try (Node node = start();
                var c = new RawConnection(node.port())) {
            assertThat(c.call("MGET", "before", "during", "after")).isEqualTo("[$1 $1 $1]");
            assertThat(c.call("CONFIG", "SET", "appendonly", "no")).isEqualTo("+OK");
            c.call("SET", "not", "logged");
            assertThat(c.call("CONFIG", "SET", "appendonly", "yes")).isEqualTo("+OK");
            Await.until("rewritten", () -> info(node, "aof_rewrites").equals("1"));
        }
        assertThat(manifest())
                .contains("appendonly.aof.2.base.rdb seq 2 type b")
                .contains("appendonly.aof.2.incr.aof seq 2 type i");
    }

    @Test
    @ExpectedErrors("not started")
    void givenCutOffTail_whenStarted_thenItIsTakenAwayOrRefused() throws Exception {
        try (Node node = start();
                var c = new RawConnection(node.port())) {
            c.call("SET", "a", "1");
            c.call("MULTI");
            c.call("SET", "b", "1");
            c.call("SET", "c", "1");
            c.call("EXEC");
        }
        Path increment = dir.resolve("appendonlydir/appendonly.aof.1.incr.aof");
        byte[] all = upToTheLastCommand(increment);
        Files.write(increment, java.util.Arrays.copyOf(all, all.length - 3));
        assertThatThrownBy(() -> start("aof-load-truncated no"))
                .hasMessageContaining("Unexpected end of file");
        assertThat(Files.size(increment)).isEqualTo(all.length - 3);
        try (Node node = start();
                var c = new RawConnection(node.port())) {
            assertThat(c.call("MGET", "a", "b", "c")).isEqualTo("[$1 $-1 $-1]");
            c.call("SET", "d", "1");
        }
        try (Node node = start();
                var c = new RawConnection(node.port())) {
            assertThat(c.call("MGET", "a", "b", "d")).isEqualTo("[$1 $-1 $1]");
        }
    }

    /// As some file systems leave a file that was growing when the power went.
    @ParameterizedTest
    @ValueSource(ints = {0, 3, 7})
    void givenZerosAtTheEnd_whenStarted_thenTheyAreTakenAwayWithTheCommandThatTheyCutOff(int cut)
            throws Exception {
        try (Node node = start()) {
            ask(node, "SET", "a", "1");
            ask(node, "SET", "b", "1");
        }
        Path increment = dir.resolve("appendonlydir/appendonly.aof.1.incr.aof");
        byte[] all = upToTheLastCommand(increment);
        java.util.Arrays.fill(all, all.length - cut, all.length, (byte) 0);
        Files.write(increment, java.util.Arrays.copyOf(all, all.length + 5000));
        for (int round = 0; round < 2; round++) {
            try (Node node = start()) {
                assertThat(ask(node, "MGET", "a", "b"))
                        .isEqualTo(cut == 0 ? "[$1 $1]" : "[$1 $-1]");
            }
        }
        assertThat(Files.size(increment)).isLessThanOrEqualTo(all.length);
    }

    private static byte[] upToTheLastCommand(Path increment) throws Exception {
        byte[] all = Files.readAllBytes(increment);
        return java.util.Arrays.copyOf(all, all.length - AofChecksum.LINE_BYTES);
    }

    @Test
    void givenAlways_whenManyClientsWriteInPipelines_thenRepliesKeepTheirOrder() throws Exception {
        try (Node node = start("appendfsync", "always")) {
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                List<Future<?>> clients = new ArrayList<>();
                for (int t = 0; t < 6; t++) {
                    String key = "n" + t;
                    clients.add(threads.submit(() -> countInPipelines(node, key)));
                }
                for (Future<?> client : clients) {
                    client.get();
                }
            }
            try (var c = new RawConnection(node.port())) {
                assertThat(c.call("SET", "last", "1")).isEqualTo("+OK");
                assertThat(c.call("WAITAOF", "1", "0", "0")).isEqualTo("[:1 :0]");
            }
        }
    }

    private static void countInPipelines(Node node, String key) {
        try (var c = new RawConnection(node.port())) {
            for (int round = 0; round < 40; round++) {
                c.send(("INCR " + key + "\r\nGET " + key + "\r\n").repeat(8));
                for (int i = 1; i <= 8; i++) {
                    int n = round * 8 + i;
                    assertThat(c.reply() + c.reply()).isEqualTo(":" + n + "$" + n);
                }
            }
        }
    }

    @Test
    void givenClusterNode_whenStartedAnew_thenItsSlotsHaveTheirKeys() throws Exception {
        for (int round = 0; round < 2; round++) {
            try (Node node = start("cluster-enabled", "yes");
                    var c = new RawConnection(node.port())) {
                if (round == 0) {
                    c.call("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
                }
                Await.until("its cluster is up", () -> TestNodes.isOk(node));
                for (int i = 0; i < 50; i++) {
                    if (round == 0) {
                        assertThat(c.call("SET", "k" + i, "v" + i)).isEqualTo("+OK");
                    }
                    assertThat(c.call("GET", "k" + i)).isEqualTo("$v" + i);
                }
                if (round == 0) {
                    assertThat(c.call("BGREWRITEAOF")).startsWith("+");
                    Await.until("done", () -> info(node, "aof_rewrites").equals("1"));
                    c.call("DEL", "k0");
                    c.call("SET", "k0", "v0");
                }
                assertThat(c.call("CLUSTER", "COUNTKEYSINSLOT", "7629")).startsWith(":");
            }
        }
    }

    @Test
    void givenHistoryThatIsKept_whenStartedWithoutThatWish_thenItIsDeleted() throws Exception {
        try (Node node = start("aof-disable-auto-gc", "yes")) {
            ask(node, "SET", "a", "1");
            ask(node, "BGREWRITEAOF");
            Await.until("rewritten", () -> info(node, "aof_rewrites").equals("1"));
        }
        assertThat(manifest())
                .isEqualTo(
                        """
                        file appendonly.aof.2.base.rdb seq 2 type b
                        file appendonly.aof.1.base.rdb seq 1 type h
                        file appendonly.aof.1.incr.aof seq 1 type h
                        file appendonly.aof.2.incr.aof seq 2 type i
                        """);
        try (Node node = start()) {
            Await.until("tidied", () -> manifestHas(2));
            assertThat(ask(node, "GET", "a")).isEqualTo("$1");
        }
        assertThat(files())
                .containsExactly(
                        "appendonly.aof.2.base.rdb",
                        "appendonly.aof.2.incr.aof",
                        "appendonly.aof.manifest");
    }

    @Test
    void givenNodeThatAppendsNothing_whenRewritten_thenThereIsABaseToStartFrom() throws Exception {
        try (Node node = start("appendonly", "no")) {
            ask(node, "SET", "a", "1");
            assertThat(ask(node, "BGREWRITEAOF"))
                    .isEqualTo("+Background append only file rewriting started");
            Await.until("rewritten", () -> info(node, "aof_rewrites").equals("1"));
        }
        assertThat(manifest()).isEqualTo("file appendonly.aof.1.base.rdb seq 1 type b\n");
        try (Node node = start()) {
            assertThat(ask(node, "GET", "a")).isEqualTo("$1");
        }
    }

    @Test
    void givenFileThatGrows_whenItHasDoubled_thenItIsRewrittenByItself() throws Exception {
        try (Node node = start("auto-aof-rewrite-min-size", "20kb");
                var c = new RawConnection(node.port())) {
            String value = "v".repeat(1000);
            for (int i = 0; i < 100 && info(node, "aof_rewrites").equals("0"); i++) {
                assertThat(c.call("SET", "k", value)).isEqualTo("+OK");
            }
            Await.until("rewritten", () -> !info(node, "aof_rewrites").equals("0"));
            // Writes during the rewrite go to another file, so the base stays small.
            assertThat(dir.resolve("appendonlydir/appendonly.aof.2.base.rdb"))
                    .isRegularFile()
                    .satisfies(base -> assertThat(Files.size(base)).isLessThan(2_000));
        }
    }
}
