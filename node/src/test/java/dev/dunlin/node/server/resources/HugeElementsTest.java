// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbReader;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbSource;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Values of which a single piece is too large for the Java heap, through everything that reads RDB data.
@SystemTest
class HugeElementsTest {
    private static final int ELEMENT_BYTES = 12 << 20;
    private static final int PENDING = 250_000;
    private static final String KEYS = "bloom cuckoo hash list set zset stream vectors pending";

    @TempDir private Path dir;

    private ServerProcess start(String directMemory) throws IOException {
        return ServerProcess.standalone(
                ServerProcess.memory("32m", directMemory),
                dir,
                "--enable-debug-command yes",
                "--repl-diskless-sync-delay 0");
    }

    private static String ask(ServerProcess node, String line) {
        return node.ask(line.split(" ", -1));
    }

    private static void fill(ServerProcess node) {
        String huge = "x".repeat(ELEMENT_BYTES);
        assertThat(
                        List.of(
                                ask(node, "BF.RESERVE bloom 0.01 25000000"),
                                ask(node, "BF.ADD bloom item"),
                                ask(node, "CF.RESERVE cuckoo 16000000"),
                                ask(node, "CF.ADD cuckoo item"),
                                node.ask("HSET", "hash", huge, huge, "small", "1"),
                                ask(node, "HPEXPIREAT hash 4000000000000 FIELDS 1 small"),
                                node.ask("RPUSH", "list", huge, "small"),
                                node.ask("SADD", "set", huge),
                                node.ask("ZADD", "zset", "1", huge),
                                node.ask("XADD", "stream", "1-1", "f", huge),
                                ask(node, "VADD vectors VALUES 2 1 2 e"),
                                node.ask("VSETATTR", "vectors", "e", huge),
                                ask(node, "XGROUP CREATE pending g 0 MKSTREAM"),
                                node.ask(
                                        "EVAL",
                                        """
                                        for i = 1, ARGV[1] / 1000 do
                                          for j = 1, 1000 do redis.call('XADD', 'pending', i .. '-' .. j, 'f', 1) end
                                          redis.call('XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', 'pending', '>')
                                        end
                                        """,
                                        "0",
                                        "" + PENDING)))
                .noneMatch(reply -> reply.startsWith("-"));
    }

    private static void assertRefusesWhatNeedsTheHeap(ServerProcess node) {
        String huge = "x".repeat(ELEMENT_BYTES);
        ask(node, "TOPK.RESERVE top 2");
        assertThat(
                        List.of(
                                node.ask("SET", huge, "1"),
                                node.ask("TOPK.ADD", "top", huge),
                                node.ask("XGROUP", "CREATE", "pending", huge, "0"),
                                node.ask(
                                        "XREADGROUP",
                                        "GROUP",
                                        "g",
                                        huge,
                                        "STREAMS",
                                        "pending",
                                        ">")))
                .allMatch(reply -> reply.startsWith("-ERR") && reply.contains("DUNLIN_HEAP"));
    }

    private static List<String> contents(ServerProcess node) {
        return Stream.of(
                        "DEBUG DIGEST-VALUE " + KEYS,
                        "BF.MEXISTS bloom item other",
                        "CF.MEXISTS cuckoo item other",
                        "HPEXPIRETIME hash FIELDS 1 small",
                        "XPENDING pending g",
                        "VGETATTR vectors e")
                .map(line -> ask(node, line))
                .map(reply ->
                        reply.length() > 1000 ? reply.length() + ":" + reply.hashCode() : reply)
                .toList();
    }

    @Test
    void givenASmallHeap_whenHugeElementsAreReplicatedMigratedAndLoaded_thenTheyStayTheSame()
            throws Exception {
        try (var first = start("1g");
                var second = start("1g")) {
            fill(first);
            assertRefusesWhatNeedsTheHeap(first);
            List<String> contents = contents(first);
            assertThat(contents).contains("[:1 :0]", "[:4000000000000]");

            ask(second, "REPLICAOF 127.0.0.1 " + first.port());
            Await.until("in sync", 120_000, () -> second.info("master_link_status").equals("up"));
            assertThat(contents(second)).as("after a full sync").isEqualTo(contents);

            ask(second, "REPLICAOF NO ONE");
            ask(first, "FLUSHALL");
            ask(first, "CONFIG SET proto-max-bulk-len 1mb");
            assertThat(ask(second, "MIGRATE 127.0.0.1 " + first.port() + "  0 60000 KEYS " + KEYS))
                    .isEqualTo("+OK");
            assertThat(contents(first)).as("after MIGRATE").isEqualTo(contents);

            assertThat(ask(first, "DEBUG RELOAD")).isEqualTo("+OK");
            assertThat(contents(first)).as("after saving and loading").isEqualTo(contents);

            String header = ask(first, "BF.SCANDUMP bloom 0");
            assertThat(
                            first.ask(
                                    "BF.LOADCHUNK",
                                    "copy",
                                    "1",
                                    header.substring("[:1 $".length(), header.length() - 1)))
                    .isEqualTo("+OK");
            assertThat(ask(first, "BF.INFO copy")).isEqualTo(ask(first, "BF.INFO bloom"));
        }
    }

    /// A snapshot keeps at most a quarter of the direct memory of old data: here 16 MB.
    @Test
    void
            givenAFilterLargerThanASnapshotMayKeep_whenItChangesDuringAFullSync_thenItsOldStateArrives()
                    throws Exception {
        try (var node = start("64m");
                var client = new RawConnection(node.port());
                var replica = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            // This fills the socket, so that the snapshot waits before it gets to database 1.
            client.call("SETRANGE", "filler", "12000000", "x");
            client.call("SELECT", "1");
            client.call("BF.RESERVE", "bloom", "0.01", "25000000");
            client.call("BF.ADD", "bloom", "before");
            replica.setSoTimeout(60_000);
            replica.getOutputStream().write("REPLCONF capa eof\r\nPSYNC ? -1\r\n".getBytes(UTF_8));
            InputStream in = replica.getInputStream();
            skipPast(in, '$');
            skipPast(in, '\n');

            assertThat(client.call("BF.ADD", "bloom", "after")).isEqualTo(":1");

            List<Long> itemsInFilters = new ArrayList<>();
            try (var reader =
                    new RdbReader(RdbSource.of(in, Integer.MAX_VALUE), RdbLimits.DEFAULT)) {
                for (RdbRecord next = reader.next();
                        !(next instanceof RdbRecord.End);
                        next = reader.next()) {
                    if (next instanceof RdbRecord.Entry entry
                            && entry.value() instanceof RdbValue.Sketch sketch) {
                        itemsInFilters.add(sketch.bytes().view().getLong(1));
                    }
                }
            }
            assertThat(itemsInFilters).containsExactly(1L);
        }
    }

    static void skipPast(InputStream in, char mark) throws IOException {
        for (int next = in.read(); next != mark; next = in.read()) {
            assertThat(next).as("the end of the connection").isNotNegative();
        }
    }
}
