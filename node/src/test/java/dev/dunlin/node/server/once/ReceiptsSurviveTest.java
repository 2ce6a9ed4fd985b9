// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.once;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static dev.dunlin.node.server.TestNodes.line;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Receipts go wherever their writes go, and a repeat is refused where they cannot.
class ReceiptsSurviveTest {
    /// The slot of the key `a`.
    private static final String SLOT = "15495";

    private static final String[] DEBUG = {"enable-debug-command yes"};
    private static final String OWN = "ONCE ID pay INCR a";

    private final long madeMs = System.currentTimeMillis();
    private final String inSession = "ONCE SEQ s:1:" + madeMs + " INCR a";

    @AutoClose final Opened<Node> nodes = new Opened<>();
    @TempDir Path dir;

    private Node start(String name, Object... directives) throws Exception {
        Node node = TestNodes.ready(dir.resolve(name), "repl-diskless-sync-delay 0", directives);
        nodes.add(node);
        return node;
    }

    private void write(Node node) {
        assertThat(line(node, OWN)).isEqualTo(":1");
        assertThat(line(node, inSession)).isEqualTo(":2");
    }

    private void assertRepeats(Node node) {
        assertThat(line(node, OWN)).isEqualTo(":1");
        assertThat(line(node, inSession)).isEqualTo(":2");
        assertThat(line(node, "ONCE SEQ new:1:" + madeMs + " INCR a")).isEqualTo(":3");
    }

    @ParameterizedTest
    @CsvSource({
        "no, yes, SAVE",
        "yes, yes, PING",
        "yes, yes, BGREWRITEAOF",
        "yes, no, BGREWRITEAOF"
    })
    void givenFiles_whenTheNodeRestarts_thenRepeatsGetTheirReplies(
            String appendOnly, String preamble, String command) throws Exception {
        Object[] directives = {"appendonly", appendOnly, "aof-use-rdb-preamble", preamble};
        try (Node node = TestNodes.ready(dir, directives)) {
            write(node);
            ask(node, "SET", "b", "\r\n\0ÿ");
            line(node, "ONCE ID binary GETDEL b");
            assertThat(line(node, command)).startsWith("+");
            TestNodes.awaitRewritten(node);
        }

        try (Node node = TestNodes.ready(dir, directives)) {
            assertRepeats(node);
            ask(node, "SET", "c", "\r\n\0ÿ");
            assertThat(line(node, "ONCE ID binary GETDEL b")).isEqualTo(line(node, "GET c"));
        }
    }

    @Test
    void givenALogThatEndsAnywhereInARequest_whenLoaded_thenItHasBothWriteAndReceiptOrNeither()
            throws Exception {
        try (Node node = TestNodes.ready(dir, "appendonly yes")) {
            line(node, "SET other 1");
            line(node, OWN);
        }
        String log =
                Files.readString(
                        dir.resolve("appendonlydir/appendonly.aof.1.incr.aof"), ISO_8859_1);
        int write = log.indexOf("*2\r\n$4\r\nINCR");

        for (String end : List.of("*3\r\n$8\r\nREPLCONF", "*1\r\n$4\r\nEXEC")) {
            Path cut = Files.createTempDirectory(dir, "cut");
            Files.writeString(
                    cut.resolve("appendonly.aof"),
                    log.substring(0, log.indexOf(end, write)).replaceAll("(?m)^#.*\r\n", ""),
                    ISO_8859_1);
            try (Node node = TestNodes.ready(cut, "appendonly yes")) {
                assertThat(line(node, "MGET other a")).isEqualTo("[$1 $-1]");
                assertThat(info(node, "receipts")).isEqualTo("0");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void givenAReplica_whenItTakesOver_thenRepeatsGetTheirReplies(boolean bySnapshot)
            throws Exception {
        Node primary = start("primary");
        Node replica = start("replica");
        if (bySnapshot) {
            write(primary);
        }
        TestNodes.follow(replica, primary.port());
        write(primary);
        TestNodes.awaitInfo(replica, "receipts", "2");
        assertThat(ask(replica, "ONCE", "ID", "x", "EVAL", "return 1", "0"))
                .startsWith("-READONLY");

        line(replica, "REPLICAOF NO ONE");

        assertRepeats(replica);
    }

    @Test
    void givenWritesDuringASave_whenItIsLoaded_thenEachReceiptMatchesItsCounter() throws Exception {
        int sessions = 3000;
        try (Node node = TestNodes.ready(dir, "save", "");
                var client = new RawConnection(node.port())) {
            for (int number = 1; number <= 3; number++) {
                var batch = new StringBuilder(number == 2 ? "BGSAVE\r\n" : "PING\r\n");
                for (int i = 0; i < sessions; i++) {
                    batch.append(
                            "SELECT %d\r\nONCE SEQ s%d:%d:%d INCR k%2$d\r\n"
                                    .formatted(i % 2, i, number, madeMs));
                }
                client.send(batch.toString()).skipReplies(2 * sessions + 1);
            }
            TestNodes.awaitInfo(node, "rdb_bgsave_in_progress", "0");
        }

        try (Node node = TestNodes.ready(dir, "save", "");
                var client = new RawConnection(node.port())) {
            assertThat(info(node, "receipts")).isEqualTo("" + sessions);
            for (int i = 0; i < sessions; i++) {
                client.send(
                        "SELECT %d\r\nONCE SEQ s%d:2:%d INCR k%2$d\r\n"
                                .formatted(i % 2, i, madeMs));
                client.skipReplies(1);
                assertThat(client.reply()).isEqualTo(":2");
            }
            assertThat(info(node, "repeated_requests")).isEqualTo("0");
        }
    }

    @Test
    void givenARedisReplica_whenItTakesOverAndHandsBack_thenNothingRunsTwice() throws Exception {
        Node node = start("node");
        write(node);
        try (var redis = RedisServer.below(dir, "--repl-diskless-sync-delay", "0")) {
            redis.ask("REPLICAOF", "127.0.0.1", "" + node.port());
            Await.until("it follows", () -> redis.info("master_link_status").equals("up"));
            assertThat(line(node, "ONCE ID other INCR a")).startsWith("-NORECEIPTS");
            assertThat(line(node, "ONCE SEQ t:1:" + madeMs + " LPOP none")).isEqualTo("$-1");
            assertThat(line(node, "ONCE SEQ t:2:" + madeMs + " INCR a")).isEqualTo(":3");
            Await.until("it has the write", () -> redis.call("GET", "a").contains("3"));
            assertThat(redis.log()).doesNotContain("CRITICAL");
            redis.ask("REPLICAOF", "NO", "ONE");

            Node back = start("back");
            TestNodes.follow(back, redis.port());
            line(back, "REPLICAOF NO ONE");

            assertThat(line(back, inSession)).startsWith("-RECEIPTGONE");
            assertThat(line(back, "GET a")).isEqualTo("$3");
        }
    }

    private void formTwoShards() throws Exception {
        TestNodes.primaries(dir, DEBUG, "0 8000", "8001 16383").forEach(nodes::add);
    }

    @Test
    void givenAMigration_whenItEnds_thenTheTargetKnowsEarlierAndLaterRequests() throws Exception {
        formTwoShards();
        Node target = nodes.get(0);
        Node source = nodes.get(1);
        String passed = "ONCE SEQ p:1:" + madeMs + " INCR {a}passed";
        String late = "ONCE SEQ l:1:" + madeMs + " INCR {a}late";
        write(source);
        line(source, passed);
        assertThat(line(source, "ONCE SEQ p:2:" + madeMs + " INCR stays{x}")).isEqualTo(":1");
        assertThat(line(source, "ONCE ID all FLUSHALL")).contains("needs a command with a key");
        line(source, "DEBUG HALT-SLOT-MIGRATIONS waiting-to-pause");
        TestNodes.migrateSlots(source, target, SLOT, SLOT);
        Await.until(
                "all is copied",
                () -> line(source, "CLUSTER GETSLOTMIGRATIONS").contains("waiting-to-pause"));
        line(source, late);
        line(source, "ONCE ID late INCR {a}late");

        line(source, "DEBUG HALT-SLOT-MIGRATIONS off");
        Await.until("the slot has moved", () -> line(target, "GET a").equals("$2"));

        assertRepeats(target);
        assertThat(line(target, passed)).startsWith("-RECEIPTGONE");
        assertThat(line(target, late)).isEqualTo(":1");
        assertThat(line(target, "ONCE ID late INCR {a}late")).isEqualTo(":2");
        TestNodes.awaitInfo(source, "receipts", "3");
        assertThat(line(source, inSession)).startsWith("-MOVED");
    }

    @Test
    void givenAMigrationKeyByKey_whenRequestsAreRepeated_thenNoneRunsTwice() throws Exception {
        formTwoShards();
        Node target = nodes.get(0);
        Node source = nodes.get(1);
        String open = "CLUSTER SETSLOT " + SLOT + " MIGRATING " + TestNodes.id(target);
        write(source);
        line(target, "CLUSTER SETSLOT " + SLOT + " IMPORTING " + TestNodes.id(source));
        assertThat(line(source, open)).contains("receipts of ONCE ID");
        line(source, "RECEIPTS FLUSH");
        assertThat(line(source, open)).isEqualTo("+OK");
        assertThat(line(source, OWN)).startsWith("-TRYAGAIN");
        line(source, "MIGRATE 127.0.0.1 " + target.port() + " a 0 50000");

        assertThat(line(source, inSession)).isEqualTo(":2");
        assertThat(line(source, "ONCE SEQ new:1:" + madeMs + " INCR a")).startsWith("-ASK");
        line(target, "CLUSTER SETSLOT " + SLOT + " NODE " + TestNodes.id(target));

        assertThat(line(target, inSession)).startsWith("-RECEIPTGONE");
        assertThat(line(target, "ONCE SEQ new:1:" + madeMs + " INCR {bar}")).isEqualTo(":1");
        assertThat(line(target, "GET a")).isEqualTo("$2");
    }
}
