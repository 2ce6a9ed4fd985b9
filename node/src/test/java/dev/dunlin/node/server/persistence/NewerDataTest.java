// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.TestNodes.line;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a node does with arrays, idempotent ids and released entries over time, and beside servers that lack them.
class NewerDataTest {
    private static final String OLDER_DUNLIN =
            "REPLCONF capa eof capa psync2 capa dunlin-field-times";

    @TempDir private Path dir;

    private String savedVersion(Node node) throws IOException {
        assertThat(line(node, "SAVE")).isEqualTo("+OK");
        return new String(Files.readAllBytes(dir.resolve("dump.rdb")), 0, 9, ISO_8859_1);
    }

    private static String fullSync(Node node, String greeting) {
        try (var replica = new RawConnection(node.port())) {
            replica.call(greeting.split(" ", -1));
            return replica.call("PSYNC", "?", "-1").strip();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ARSET array 0 x, ARDEL array 0",
        "XNACK stream group FAIL IDS 1 1-1, XAUTOCLAIM stream group other 0 0",
        "XNACK stream group FAIL IDS 1 1-1, XGROUP DESTROY stream group",
        "XADD stream IDMP producer id * a b, DEL stream",
        "XCFGSET stream IDMP-MAXSIZE 5, XCFGSET stream IDMP-MAXSIZE 100"
    })
    void givenDataOfRedis88_whenItComesAndGoes_thenOlderServersAreRefusedOnlyMeanwhile(
            String create, String remove) throws Exception {
        try (Node node = TestNodes.start(dir, "repl-diskless-sync-delay", "0")) {
            line(node, "XADD stream 1-1 a b");
            line(node, "XGROUP CREATE stream group 0");
            line(node, "XREADGROUP GROUP group consumer STREAMS stream >");
            assertThat(savedVersion(node)).isEqualTo("REDIS0010");

            line(node, create);
            assertThat(savedVersion(node)).isEqualTo("REDIS0014");
            assertThat(fullSync(node, OLDER_DUNLIN))
                    .startsWith("-ERR full sync refused")
                    .contains("upgrade the replica");

            line(node, remove);
            assertThat(savedVersion(node)).isEqualTo("REDIS0010");
            assertThat(fullSync(node, OLDER_DUNLIN)).startsWith("+FULLRESYNC");
        }
    }

    @Test
    void givenAnIdempotentId_whenItsDurationHasPassed_thenItIsForgottenWithoutACommand()
            throws Exception {
        var clock = new AtomicLong(System.currentTimeMillis());
        try (Node node = TestNodes.start(dir, clock::get)) {
            String first = line(node, "XADD stream IDMP producer id * a b");
            clock.addAndGet(99_000);
            line(node, "XADD stream IDMP producer later * a b");
            assertThat(line(node, "XADD stream IDMP producer id * a b")).isEqualTo(first);

            clock.addAndGet(1000);
            Await.until(
                    "one id is left",
                    () -> line(node, "XINFO STREAM stream").contains("$iids-tracked :1"));
            clock.addAndGet(99_000);
            Await.until(
                    "no producer is left",
                    () -> line(node, "XINFO STREAM stream").contains("$pids-tracked :0"));

            assertThat(savedVersion(node)).isEqualTo("REDIS0010");
            assertThat(line(node, "XADD stream IDMP producer id * a b")).isNotEqualTo(first);
        }
    }

    @Test
    void givenIdempotentAdds_whenTheNodeRestartsFromItsLog_thenARepeatedOneAddsNothing()
            throws Exception {
        String first;
        try (Node node = TestNodes.ready(dir, "appendonly yes", "save", "")) {
            first = line(node, "XADD stream IDMPAUTO producer MAXLEN 0 * a b");
        }
        try (Node node = TestNodes.ready(dir, "appendonly", "yes")) {
            assertThat(line(node, "XADD stream IDMPAUTO producer * a b")).isEqualTo(first);
            assertThat(line(node, "XLEN stream")).isEqualTo(":0");
        }
    }

    @ParameterizedTest
    @CsvSource({"3600000, XNACK stream group SILENT IDS 1 1-1", "300, PING"})
    void givenAClientThatWaitsToClaim_whenAnEntryIsReleasedOrBecomesIdle_thenItGetsTheEntry(
            int minIdleMs, String command) throws Exception {
        var clock = new AtomicLong(System.currentTimeMillis());
        try (Node node = TestNodes.start(dir, clock::get);
                var waiting = new RawConnection(node.port())) {
            line(node, "XADD stream 1-1 a b");
            line(node, "XGROUP CREATE stream group 0");
            line(node, "XREADGROUP GROUP group first STREAMS stream >");
            waiting.send(
                    "XREADGROUP GROUP group second BLOCK 0 CLAIM "
                            + minIdleMs
                            + " STREAMS stream >\r\n");
            TestNodes.awaitInfo(node, "blocked_clients", "1");

            clock.addAndGet(300);
            line(node, command);

            assertThat(waiting.reply()).startsWith("[[$stream [[$1-1 [$a $b] :");
            assertThat(line(node, "XPENDING stream group")).endsWith("[[$second $1]]]");
        }
    }

    @Test
    void givenALongArrayAndAStreamWithNewerState_whenTheyMigrate_thenTheTargetHasThem()
            throws Exception {
        try (Node from = TestNodes.start(dir.resolve("from"), "enable-debug-command", "yes");
                Node to = TestNodes.start(dir.resolve("to"), "enable-debug-command", "yes")) {
            TestNodes.ask(
                    from,
                    "EVAL",
                    "for i = 1, 60000 do redis.call('arinsert', 'array', 'the value ' .. i) end",
                    "0");
            String id = line(from, "XADD stream IDMP producer id * a b");
            line(from, "XGROUP CREATE stream group 0");
            line(from, "XNACK stream group FATAL IDS 1 " + id.substring(1) + " FORCE");
            String digest = line(from, "DEBUG DIGEST");
            String stream = line(from, "XINFO STREAM stream FULL");

            assertThat(line(from, "MIGRATE 127.0.0.1 " + to.port() + "  0 30000 KEYS array stream"))
                    .isEqualTo("+OK");

            assertThat(line(to, "DEBUG DIGEST")).isEqualTo(digest);
            assertThat(line(to, "ARNEXT array")).isEqualTo(":60000");
            assertThat(line(to, "XINFO STREAM stream FULL"))
                    .isEqualTo(stream)
                    .contains("$nacked-count :1");
            assertThat(line(to, "XADD stream IDMP producer id * a b")).isEqualTo(id);
        }
    }

    @Test
    void givenHardRegularExpressions_whenArgrepRunsThem_thenItAnswersOrNamesItsLimit()
            throws Exception {
        try (Node node = TestNodes.start(dir)) {
            line(node, "ARSET array 0 " + "a".repeat(2000) + "!");

            for (String pattern :
                    List.of(
                            "^(a+)+$",
                            "(".repeat(1000) + "b" + ")".repeat(1000),
                            "(".repeat(500) + "a" + ")*b".repeat(500),
                            "((a?){200}){5}b",
                            "(?i)".repeat(500) + "b")) {
                assertThat(line(node, "ARGREP array - + RE " + pattern)).isEqualTo("[]");
            }
            assertThat(line(node, "ARGREP array - + RE ((a{255}){255}){255}"))
                    .contains("more than 4096 elements");
        }
    }

    @Test
    void givenDecimalFractions_whenAropAddsThem_thenTheSumIsExact() throws Exception {
        try (Node node = TestNodes.start(dir)) {
            line(
                    node,
                    "ARSET array 0 0.1 0.2 -0.3 9223372036854775807 0.375 -9223372036854775807 1e30 1e-7");

            assertThat(line(node, "AROP array 0 2 SUM")).isEqualTo("$0");
            assertThat(line(node, "AROP array 3 5 SUM")).isEqualTo("$0.375");
            assertThat(line(node, "AROP array 0 7 MAX")).isEqualTo("$1e+30");
            assertThat(line(node, "AROP array 6 7 MIN")).isEqualTo("$1e-07");
        }
    }
}
