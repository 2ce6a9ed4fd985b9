// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.rdb.DumpPayload;
import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// A packed value that is restored as a whole must be what commands would have built from its elements.
class PackedRestoreTest {
    private static final List<String> LIMITS =
            List.of(
                    "hash-max-listpack-entries",
                    "hash-max-listpack-value",
                    "zset-max-listpack-entries",
                    "zset-max-listpack-value",
                    "set-max-listpack-entries",
                    "set-max-listpack-value",
                    "set-max-intset-entries");

    private final CommandHarness node = new CommandHarness(false);
    private final Client client = node.client();
    private final RdbEncoder encoder = new RdbEncoder(false);

    @AfterEach
    void close() {
        node.close();
    }

    private Reply call(String... words) {
        return node.call(client, words);
    }

    /// Encodes short elements. `#7` is the integer 7, `##7` the same in three bytes, and anything else a string.
    private static byte[] listpack(List<String> elements) {
        ByteBuf out = Unpooled.buffer().writeIntLE(0).writeShortLE(elements.size());
        for (String element : elements) {
            int start = out.writerIndex();
            if (element.startsWith("##")) {
                out.writeByte(0xf1).writeShortLE(Integer.parseInt(element.substring(2)));
            } else if (element.startsWith("#")) {
                long value = Long.parseLong(element.substring(1));
                if (value >= 0 && value <= 127) {
                    out.writeByte((int) value);
                } else {
                    out.writeByte(0xf4).writeLongLE(value);
                }
            } else {
                out.writeByte(0x80 | element.length()).writeCharSequence(element, ISO_8859_1);
            }
            out.writeByte(out.writerIndex() - start);
        }
        out.writeByte(0xff).setIntLE(0, out.writerIndex());
        return out.toString(ISO_8859_1).getBytes(ISO_8859_1);
    }

    private Reply restore(RdbType type, List<String> elements) {
        byte[] listpack = listpack(elements);
        ByteBuf out = Unpooled.buffer().writeByte(type.code());
        if (type == RdbType.LIST_QUICKLIST_2) {
            // One node, which is packed.
            out.writeByte(1).writeByte(2);
        }
        encoder.string(out, listpack, 0, listpack.length);
        DumpPayload.seal(out, 0);
        return call("RESTORE", "r", "0", out.toString(ISO_8859_1), "REPLACE");
    }

    private void build(RdbType type, List<String> elements) {
        call("DEL", "b");
        List<String> texts = elements.stream().map(it -> it.replace("#", "")).toList();
        for (int i = 0; i < texts.size(); i++) {
            Reply reply =
                    switch (type) {
                        case HASH_LISTPACK -> call("HSET", "b", texts.get(i), texts.get(++i));
                        case SORTED_SET_LISTPACK ->
                                call("ZADD", "b", texts.get(++i), texts.get(i - 1));
                        case SET_LISTPACK -> call("SADD", "b", texts.get(i));
                        default -> call("RPUSH", "b", texts.get(i));
                    };
            assertThat(reply.isError()).as("%s", reply).isFalse();
        }
    }

    private void check(RdbType type, List<String> elements) {
        assertThat(restore(type, elements).text()).as("%s", elements).isEqualTo("OK");
        build(type, elements);
        Reply encoding = call("OBJECT", "ENCODING", "b");

        assertThat(call("OBJECT", "ENCODING", "r")).as("%s", elements).isEqualTo(encoding);
        assertThat(call("DUMP", "r")).as("%s", elements).isEqualTo(call("DUMP", "b"));
        assertThat(call("MEMORY", "USAGE", "r", "SAMPLES", "0").integer())
                .isLessThanOrEqualTo(call("MEMORY", "USAGE", "b", "SAMPLES", "0").integer());
    }

    @ParameterizedTest
    @CsvSource({
        "HASH_LISTPACK, a #1 #2 b",
        "HASH_LISTPACK, 7 a",
        "HASH_LISTPACK, ##7 a",
        "LIST_QUICKLIST_2, a #1 a",
        "LIST_QUICKLIST_2, a -12 ##3",
        "SET_LISTPACK, a #2 #1",
        "SET_LISTPACK, #2 #1 a",
        "SET_LISTPACK, #2 #1",
        "SET_LISTPACK, a 5",
        "SORTED_SET_LISTPACK, a -inf b -0.5 #10 #1 #9 #1 c 1.5e+300 d inf",
        "SORTED_SET_LISTPACK, a #2 b #1",
        "SORTED_SET_LISTPACK, b 1.5 a 1.5",
        "SORTED_SET_LISTPACK, #9 #1 #10 #1",
        "SORTED_SET_LISTPACK, a 0.10000000000000001",
        "SORTED_SET_LISTPACK, a 0.30000000000000004",
        "SORTED_SET_LISTPACK, a 0.30000000000000005",
        "SORTED_SET_LISTPACK, a #9007199254740993",
        "SORTED_SET_LISTPACK, a #9223372036854775807",
        "SORTED_SET_LISTPACK, a 0.0000001",
        "SORTED_SET_LISTPACK, a 1.50",
        "SORTED_SET_LISTPACK, a 01.5",
        "SORTED_SET_LISTPACK, a .5",
        "SORTED_SET_LISTPACK, a 5.",
        "SORTED_SET_LISTPACK, a -0",
        "SORTED_SET_LISTPACK, a +inf",
    })
    void givenAListpackInAnyForm_whenRestored_thenItIsWhatCommandsBuild(
            RdbType type, String elements) {
        check(type, List.of(elements.split(" ", -1)));
    }

    @ParameterizedTest
    @CsvSource({
        "HASH_LISTPACK, a x b y a z",
        "HASH_LISTPACK, #7 x 7 y",
        "SET_LISTPACK, a b a",
        "SET_LISTPACK, a #7 ##7",
        "SORTED_SET_LISTPACK, a #1 b #2 a #3",
        "SORTED_SET_LISTPACK, a #1 a #1",
        "SORTED_SET_LISTPACK, a nan",
        "SORTED_SET_LISTPACK, a 1.5.5",
        "SORTED_SET_LISTPACK, a -",
        "SORTED_SET_LISTPACK, 'a '",
    })
    void givenADuplicateOrNoScore_whenRestored_thenItIsRefused(RdbType type, String elements) {
        assertThat(restore(type, List.of(elements.split(" ", -1))).text())
                .startsWith("ERR Bad data format");
    }

    @ParameterizedTest
    @EnumSource(
            names = {"HASH_LISTPACK", "LIST_QUICKLIST_2", "SET_LISTPACK", "SORTED_SET_LISTPACK"})
    void givenAnEmptyListpack_whenRestored_thenItIsRefused(RdbType type) {
        assertThat(restore(type, List.of()).text()).startsWith("ERR Bad data format");
    }

    @Test
    void givenOtherLimits_whenAListpackIsRestored_thenTheyDecideOnItsEncoding() throws Exception {
        Seeds.forEach(
                40,
                random -> {
                    LIMITS.forEach(limit -> call("CONFIG", "SET", limit, "" + random.nextInt(30)));
                    List<String> members = members(random);
                    List<String> pairs = new ArrayList<>();
                    double score = -random.nextDouble(100);
                    for (String member : members) {
                        score += random.nextDouble(10);
                        pairs.addAll(List.of(member, Double.toString(score)));
                    }
                    check(RdbType.SET_LISTPACK, members);
                    check(RdbType.HASH_LISTPACK, pairs);
                    check(RdbType.SORTED_SET_LISTPACK, pairs);
                });
    }

    private static List<String> members(Random random) {
        return random.ints(random.nextInt(1, 25), 0, 128)
                .distinct()
                .mapToObj(n -> n % 4 == 0 ? "#" + n : "m".repeat(1 + n / 10) + n)
                .toList();
    }
}
