// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.rdb.DumpPayload;
import dev.dunlin.formats.rdb.RdbFormatException;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.formats.rdb.StreamPart;
import dev.dunlin.testkit.Repetition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Streams on a node and on a real server, with either as the other's replica; and streams copied with DUMP and RESTORE.
@Tag("long-run")
class StreamReplicationTest extends ReplicationContract {
    private static final int COMMANDS = Repetition.of(1000, 3000);
    private static final int LONG_STREAM = 30_000;
    private static final List<String> KEYS = List.of("s0", "s1", "s2", "long", "future", "counted");

    @Override
    void replicate(RespConnection primary) throws IOException {
        RespConnection replica = both.other(primary);
        var random = new Random(SEED);
        for (int i = 1; i <= LONG_STREAM; i++) {
            primary.call("XADD", "history", i + "-1", "name", "value of " + i, "n", "" + i);
        }
        primary.call("XGROUP", "CREATE", "history", "g", "0");
        primary.call(
                "XREADGROUP", "GROUP", "g", "early", "COUNT", "5000", "STREAMS", "history", ">");
        load(primary, random);
        both.replicate(primary);
        // Change the stream while the copy is being made and sent.
        for (int i = 0; i < 200; i++) {
            primary.call("XDEL", "history", (1 + random.nextInt(LONG_STREAM)) + "-1");
            primary.call("XADD", "history", "MAXLEN", "~", "29500", "99999-*", "name", "late");
            primary.call(
                    "XREADGROUP", "GROUP", "g", "late", "COUNT", "3", "STREAMS", "history", ">");
            primary.call("XACK", "history", "g", (1 + random.nextInt(5000)) + "-1");
        }
        load(primary, random);
        both.awaitSameData(primary, SEED);
        assertThat(replica.call("XLEN", "history")).isEqualTo(primary.call("XLEN", "history"));
        assertThat(replica.call("XPENDING", "history", "g"))
                .isEqualTo(primary.call("XPENDING", "history", "g"));
        for (String key : KEYS) {
            if (primary.call("TYPE", key).text().equals("stream")) {
                // Only summaries are compared, because delivery counts are not
                // fully replicated, in Redis either.
                for (String group : List.of("g", "h", "")) {
                    assertThat(replica.call("XPENDING", key, group))
                            .as("-Dseed=%d: %s %s", SEED, key, group)
                            .isEqualTo(primary.call("XPENDING", key, group));
                }
            }
        }
    }

    private static void load(RespConnection primary, Random random) throws IOException {
        for (int i = 0; i < COMMANDS; i++) {
            primary.call(StreamGenerator.next(random));
        }
    }

    /// Compares groups and consumers, which digests do not cover.
    private static void assertSameInfo(String key, RespConnection left, RespConnection right)
            throws IOException {
        List<String> question = List.of("XINFO", "STREAM", key, "FULL", "COUNT", "0");
        Reply expected = left.call(question);
        Reply actual = right.call(question);
        assertThat(StreamDifferences.sameCopy(actual, expected))
                .as("-Dseed=%d: %s, expected %s", SEED, actual, expected)
                .isTrue();
    }

    @Test
    void givenStreamsOfAllForms_whenDumpedAndRestoredOnTheOtherServer_thenTheyAreTheSame()
            throws IOException {
        var random = new Random(SEED);
        for (int round = 0; round < 4; round++) {
            for (RespConnection from : List.of(ours, theirs)) {
                RespConnection to = both.other(from);
                from.call("FLUSHALL");
                load(from, random);
                for (String key : KEYS) {
                    if (from.call("TYPE", key).text().equals("stream")) {
                        copy(key, from, to);
                        assertSameInfo(key, from, to);
                        String back = to.call("DUMP", key).string();
                        assertThat(from.call("RESTORE", "back", "0", back, "REPLACE").text())
                                .isEqualTo("OK");
                        to.call("RENAME", key, "back");
                        assertSameInfo("back", from, to);
                    }
                }
            }
        }
    }

    @Test
    void
            givenTheSameCommands_whenNodesAreFilledTrimmedAndDeletedFrom_thenTheirBytesAreThoseOfRedis()
                    throws IOException, RdbFormatException {
        var random = new Random(SEED);
        for (int i = 0; i < COMMANDS; i++) {
            List<String> command = StreamGenerator.next(random);
            ours.call(command);
            theirs.call(command);
        }
        for (String key : KEYS) {
            if (theirs.call("TYPE", key).text().equals("stream")) {
                List<String> expected = nodes(theirs, key);
                // A node leaves out a listpack whose first element counts 0 entries.
                expected.removeIf(node -> node.matches("\\S+ .{12}00.*"));
                assertThat(nodes(ours, key)).as("-Dseed=%d", SEED).isEqualTo(expected);
            }
        }
    }

    private static List<String> nodes(RespConnection server, String key)
            throws IOException, RdbFormatException {
        byte[] payload = server.call("DUMP", key).string().getBytes(ISO_8859_1);
        RdbValue value = DumpPayload.decode(payload, 0, payload.length, RdbLimits.DEFAULT);
        List<String> nodes = new ArrayList<>();
        var parts = (RdbValue.StreamParts) value;
        for (StreamPart part = parts.next(); part != null; part = parts.next()) {
            if (part instanceof StreamPart.Node(long ms, long seq, Blob listpack)) {
                nodes.add(ms + "-" + seq + " " + HexFormat.of().formatHex(listpack.array()));
            }
        }
        return nodes;
    }
}
