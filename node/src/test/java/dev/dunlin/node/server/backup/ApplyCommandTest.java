// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.backup;

import static dev.dunlin.node.server.TestNodes.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RespClient;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// CHANGEFEED APPLY.
class ApplyCommandTest {
    @TempDir private Path dir;

    @Test
    void givenAFormThatOnlyAPrimaryMaySend_whenApplied_thenTheNodeAndItsReplicaHaveIt()
            throws Exception {
        try (Node node = TestNodes.ready(dir.resolve("primary"), "repl-diskless-sync-delay 0");
                Node replica = TestNodes.ready(dir.resolve("replica"))) {
            TestNodes.follow(replica, node.port());
            String logged = "XADD s MAXLEN = 5 LIMIT 9 1-1 f v";
            assertThat(line(node, logged)).startsWith("-ERR");

            assertThat(line(node, "CHANGEFEED APPLY 0 10 " + logged)).isEqualTo("+OK");
            assertThat(line(node, "CHANGEFEED APPLY 0 2 INCR s 0 2 INCR n"))
                    .contains("incr on s has failed: WRONGTYPE");

            Await.until(
                    "the replica has the last write", () -> line(replica, "GET n").equals("$1"));
            assertThat(line(replica, "XLEN s")).isEqualTo(":1");
            assertThat(line(replica, "CHANGEFEED APPLY")).startsWith("-READONLY");
        }
    }

    @Test
    void givenAnImportThatKeepsExpiredKeys_whenItsTimeMovesOn_thenOnlyOlderKeysAreDeleted()
            throws Exception {
        try (Node node = TestNodes.ready(dir);
                var importer = new RespClient(node.port())) {
            importer.call("CHANGEFEED", "APPLY", "KEEP-EXPIRED", 0);
            importer.call("SET", "old", 1, "PXAT", 1000);
            importer.call("SET", "recent", 1, "PXAT", 3000);
            assertThat(line(node, "EXISTS old recent")).isEqualTo(":0");

            importer.call("CHANGEFEED", "APPLY", "KEEP-EXPIRED", 2000);

            Await.until("one is deleted", () -> line(node, "DBSIZE").equals(":1"));
            assertThat(importer.call("GET", "recent")).isEqualTo("1");
            importer.call("RESET");
            Await.until("both are deleted", () -> line(node, "DBSIZE").equals(":0"));
        }
    }

    /// A transaction has one time, so a key that only gets this time as its expiry would still exist.
    @ParameterizedTest
    @CsvSource({
        "SET k 1, PEXPIRE k 0",
        "SET k 1, EXPIRE k 0",
        "HSET k f 1, HPEXPIRE k 0 FIELDS 1 f",
        "HSET k f 1, HGETEX k PX 0 FIELDS 1 f",
        "HSET k f 1, HSETEX k PX 0 FIELDS 1 f 2"
    })
    void givenAnImportThatKeepsExpiredKeys_whenAnotherClientExpiresAKeyNow_thenItIsGone(
            String write, String expiry) throws Exception {
        try (Node node = TestNodes.ready(dir);
                var importer = new RespClient(node.port());
                var client = new RawConnection(node.port())) {
            importer.call("CHANGEFEED", "APPLY", "KEEP-EXPIRED", 0);

            for (String command : List.of(write, "MULTI", expiry, "EXISTS k")) {
                client.send(command + "\r\n").reply();
            }

            assertThat(client.call("EXEC")).endsWith(" :0]");
            assertThat(line(node, "DBSIZE")).isEqualTo(":0");
        }
    }

    @Test
    void givenAWriteThatTheSenderMayNotSend_whenApplied_thenNoWriteRuns() throws Exception {
        try (Node node = TestNodes.ready(dir)) {
            line(node, "ACL SETUSER default resetkeys ~a");
            String first = "CHANGEFEED APPLY 0 3 SET a 1 ";

            assertThat(line(node, first + "0 3 SET b 1")).startsWith("-NOPERM");
            for (String bad :
                    List.of(
                            "0 1 FLUSHALL",
                            "0 2 WATCH a",
                            "0 4 EVAL x 1 a",
                            "0 1 GET",
                            "0 9 GET a",
                            "99 2 GET a",
                            "0")) {
                assertThat(line(node, first + bad)).as(bad).startsWith("-ERR");
            }
            line(node, "CONFIG SET maxmemory 1");
            assertThat(line(node, first + "0 2 DEL a")).startsWith("-OOM");

            assertThat(line(node, "DBSIZE")).isEqualTo(":0");
        }
    }

    @Test
    void givenAPfaddThatFailsHalfway_whenItsLogIsApplied_thenTheResultIsTheSameWithoutAnError()
            throws Exception {
        // Its one run covers only half of the registers.
        String damaged = "HYLL\u0001\0\0\0\0\0\0\0\0\0\0\u0080_\u00ff";
        try (Node node = TestNodes.ready(dir)) {
            int changed = 0;
            for (int first = 0; first < 10; first++) {
                String elements = first + " a b c d e f g h i j";
                TestNodes.ask(node, "MSET", "sent", damaged, "applied", damaged);
                assertThat(line(node, "PFADD sent " + elements)).startsWith("-INVALIDOBJ");
                if (!line(node, "GET sent").equals("$" + damaged)) {
                    changed++;
                    assertThat(line(node, "CHANGEFEED APPLY 0 13 PFADD applied " + elements))
                            .isEqualTo("+OK");
                    assertThat(line(node, "GET applied")).isEqualTo(line(node, "GET sent"));
                }
            }
            assertThat(changed).isPositive();
        }
    }
}
