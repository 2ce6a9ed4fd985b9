// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.replication;

import static dev.dunlin.node.server.TestNodes.info;
import static dev.dunlin.node.server.TestNodes.line;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.RespConnection;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.testkit.CheckedNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.RedisServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a Valkey replica gets for JSON writes. Its module has no package, so a connection with Valkey's handshake
/// reads the stream.
@CheckedNodes
class ValkeyReplicaJsonTest {
    private static final String AT_ONCE = "repl-diskless-sync-delay 0";
    private static final String EXPIRY = "PEXPIREAT k 4000000000000";

    /// A write to `{"t":"x","l":[1,2,3]}`, and the document that is sent in its place.
    private static final List<String> DIFFERING =
            List.of(
                    "JSON.SET k $ {\"n\":2} -> {\"n\":2}",
                    "JSON.CLEAR k $.* -> {\"t\":\"x\",\"l\":[]}",
                    "JSON.ARRTRIM k $.l 0 -2 -> {\"t\":\"x\",\"l\":[1,2]}",
                    "JSON.MERGE k $ {\"t\":null} -> {\"l\":[1,2,3]}",
                    "JSON.CLEAR k $.l[0] -> {\"t\":\"x\",\"l\":[0,2,3]}",
                    "JSON.MSET k $ {\"m\":0} k $.l 2 -> {\"m\":0}");

    @TempDir private Path dir;

    @Test
    void givenValkeyAsReplica_whenAWriteWouldDiffer_thenItGetsTheDocumentAndItsTtl()
            throws Exception {
        try (Node primary = TestNodes.ready(dir, AT_ONCE);
                Node replica = TestNodes.ready(dir.resolve("replica"));
                var valkey = new RespConnection(primary.port())) {
            TestNodes.follow(replica, primary.port());
            valkey.sendRaw(handshake(primary, offset(primary), true));
            valkey.read();
            assertThat(valkey.read().text()).startsWith("CONTINUE");

            for (String row : DIFFERING) {
                String[] parts = row.split(" -> ", 2);
                String first = "JSON.SET k $ {\"t\":\"x\",\"l\":[1,2,3]}";
                assertThat(sent(primary, valkey, "PERSIST k", first, EXPIRY))
                        .endsWith(first, EXPIRY);

                assertThat(sent(primary, valkey, parts[0]))
                        .containsExactly("MULTI", "JSON.SET k $ " + parts[1], EXPIRY, "EXEC");
                Await.until(
                        "the other replica has it",
                        () -> line(replica, "JSON.GET k").equals("$" + parts[1]));
            }
            assertThat(
                            sent(
                                    primary,
                                    valkey,
                                    "JSON.NUMINCRBY k $.m 1",
                                    "JSON.DEL k $.no",
                                    "JSON.DEL k $.m"))
                    .containsExactly("JSON.NUMINCRBY k $.m 1", "JSON.DEL k $");
            assertThat(info(primary, "sync_full")).isEqualTo("1");
        }
    }

    @Test
    void givenAJsonWriteInTheBacklog_whenValkeyLacksIt_thenOnlyValkeyNeedsAFullSync()
            throws Exception {
        try (Node primary = TestNodes.ready(dir, AT_ONCE);
                Node replica = TestNodes.ready(dir.resolve("replica"), AT_ONCE)) {
            TestNodes.follow(replica, primary.port());
            line(primary, "JSON.SET k $ [1]");
            long before = offset(primary);
            line(primary, "JSON.CLEAR k");
            long after = offset(primary);
            line(primary, "SET end 1");
            Await.until("the replica has all", () -> line(replica, "GET end").equals("$1"));

            assertThat(answer(primary, after, true)).startsWith("CONTINUE");
            for (Node node : List.of(primary, replica)) {
                assertThat(answer(node, offset(node), true)).startsWith("CONTINUE");
                assertThat(answer(node, before, false)).startsWith("CONTINUE");
                assertThat(answer(node, before, true)).startsWith("FULLRESYNC");
            }
        }
    }

    @Test
    void givenValkeyBehindAReplica_whenAWriteWouldDiffer_thenItSyncsAgainWithoutThatWrite()
            throws Exception {
        try (Node primary = TestNodes.ready(dir, AT_ONCE);
                Node replica = TestNodes.ready(dir.resolve("replica"), AT_ONCE);
                RedisServer valkey =
                        Judge.VALKEY_9_1.start(Files.createDirectory(dir.resolve("valkey")))) {
            TestNodes.follow(replica, primary.port());
            line(primary, "SET step 1");
            valkey.ask("REPLICAOF", "127.0.0.1", "" + replica.port());
            Await.until("it follows", () -> valkey.ask("GET", "step").contains("1"));

            // This Valkey could not load a document.
            line(
                    primary,
                    "EVAL redis.call('JSON.SET','k','$','[1]');redis.call('JSON.CLEAR','k');redis.call('DEL','k') 0");
            line(primary, "SET step 2");

            Await.until("it has all", () -> valkey.ask("GET", "step").contains("2"));
            assertThat(info(replica, "sync_full")).isEqualTo("2");
        }
    }

    private static long offset(Node node) throws IOException {
        return Long.parseLong(info(node, "master_repl_offset"));
    }

    /// {@return the reply to PSYNC} Empty lines may precede it.
    private static String answer(Node node, long offset, boolean asValkey) throws IOException {
        try (var link = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            link.setSoTimeout(60_000);
            link.getOutputStream().write(handshake(node, offset, asValkey).getBytes(US_ASCII));
            var lines =
                    new BufferedReader(new InputStreamReader(link.getInputStream(), US_ASCII))
                            .lines();
            return lines.filter(line -> !line.isEmpty())
                    .skip(1)
                    .findFirst()
                    .orElseThrow()
                    .substring(1);
        }
    }

    private static String handshake(Node node, long offset, boolean asValkey) throws IOException {
        return "REPLCONF capa eof capa psync2%s\r\nPSYNC %s %s\r\n"
                .formatted(
                        asValkey ? " version 9.1.0" : "", info(node, "master_replid"), offset + 1);
    }

    /// {@return the writes that the link gets for these commands}
    private static List<String> sent(Node primary, RespConnection link, String... commands)
            throws IOException {
        for (String command : commands) {
            assertThat(line(primary, command)).doesNotStartWith("-");
        }
        line(primary, "INCR end");
        List<String> writes = new ArrayList<>();
        while (!writes.contains("INCR end")) {
            writes.add(String.join(" ", link.read().strings()));
        }
        writes.removeAll(List.of("PING", "SELECT 0", "INCR end"));
        return writes;
    }
}
