// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.rdb.ArrayElements;
import dev.dunlin.formats.rdb.DumpPayload;
import dev.dunlin.formats.rdb.FieldTtlTrailer;
import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A value whose payload lists its elements one by one is loaded in bulk. It must be what commands would have built from them.
class ElementRestoreTest {
    private static final long LATER_MS = 4_000_000_000_000L;

    private final CommandHarness node = new CommandHarness(false);
    private final Client client = node.client();
    private final RdbEncoder encoder = new RdbEncoder(false);

    @AfterEach
    void close() {
        node.close();
    }

    private Reply call(Object... words) {
        return node.call(client, Stream.of(words).map(String::valueOf).toArray(String[]::new));
    }

    private ByteBuf begin(RdbType type) {
        call("DEL", "b");
        return Unpooled.buffer().writeByte(type.code());
    }

    private void write(ByteBuf out, String text) {
        encoder.string(out, text.getBytes(ISO_8859_1), 0, text.length());
    }

    private String restore(ByteBuf payload) {
        DumpPayload.seal(payload, 0);
        return call("RESTORE", "r", "0", payload.toString(ISO_8859_1), "REPLACE").text();
    }

    private void assertRestoredAsBuilt(ByteBuf payload) {
        assertThat(restore(payload)).isEqualTo("OK");
        Reply encoding = call("OBJECT", "ENCODING", "b");
        assertThat(call("OBJECT", "ENCODING", "r")).isEqualTo(encoding);
        if (!encoding.string().equals("hashtable")) {
            assertThat(call("DUMP", "r")).isEqualTo(call("DUMP", "b"));
        }
    }

    /// Also sets limits that they may exceed.
    private List<String> names(Random random, String type) {
        call("CONFIG", "SET", type + "-max-listpack-entries", random.nextInt(40));
        call("CONFIG", "SET", type + "-max-listpack-value", random.nextInt(100));
        return random.ints(random.nextInt(1, 25), 0, 700)
                .distinct()
                .mapToObj(n -> n % 4 == 0 ? "" + (n - 99) * n * n : "m".repeat(n / 10) + ":" + n)
                .toList();
    }

    @Test
    void givenMembers_whenRestored_thenTheSetIsWhatSaddBuilds() throws Exception {
        Seeds.forEach(
                100,
                random -> {
                    List<String> members = names(random, "set");
                    ByteBuf payload = begin(RdbType.SET);
                    encoder.length(payload, members.size());
                    for (String member : members) {
                        write(payload, member);
                        call("SADD", "b", member);
                    }

                    assertRestoredAsBuilt(payload);
                    assertThat(call("SMEMBERS", "r").strings())
                            .containsExactlyInAnyOrderElementsOf(members);
                });
    }

    /// A trailer may have its fields in any order, twice, or without a pair.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenFieldTtls_whenRestored_thenTheHashIsWhatHpexpireatBuilds(boolean inTrailer)
            throws Exception {
        Seeds.forEach(
                100,
                random -> {
                    List<String> fields = names(random, "hash");
                    ByteBuf payload = begin(inTrailer ? RdbType.HASH : RdbType.HASH_METADATA);
                    if (!inTrailer) {
                        payload.writeLongLE(LATER_MS);
                    }
                    encoder.length(payload, fields.size());
                    List<String> expiring = new ArrayList<>();
                    for (String field : fields) {
                        boolean expires = random.nextInt(3) == 0;
                        if (expires) {
                            expiring.add(field);
                        }
                        if (!inTrailer) {
                            encoder.length(payload, expires ? expiring.size() : 0);
                        }
                        write(payload, field);
                        write(payload, fields.getLast());
                        call("HSET", "b", field, fields.getLast());
                    }
                    if (inTrailer && random.nextBoolean()) {
                        expiring.addAll(List.of("missing", fields.getFirst()));
                        Collections.shuffle(expiring, random);
                    }
                    int start = payload.writerIndex();
                    for (int i = 0; i < expiring.size(); i++) {
                        String field = expiring.get(i);
                        call("HPEXPIREAT", "b", LATER_MS + i, "FIELDS", 1, field);
                        if (inTrailer) {
                            payload.writeIntLE(field.length()).writeCharSequence(field, ISO_8859_1);
                            payload.writeLongLE(LATER_MS + i);
                        }
                    }
                    FieldTtlTrailer.end(payload, start);

                    assertRestoredAsBuilt(payload);
                    for (String field : fields) {
                        assertThat(call("HGET", "r", field).string()).isEqualTo(fields.getLast());
                        assertThat(call("HPEXPIRETIME", "r", "FIELDS", 1, field))
                                .isEqualTo(call("HPEXPIRETIME", "b", "FIELDS", 1, field));
                    }
                    long nowMs = node.nowMs;
                    node.nowMs = LATER_MS + 3;
                    assertThat(call("HGETALL", "r").strings())
                            .containsExactlyInAnyOrderElementsOf(call("HGETALL", "b").strings());
                    node.nowMs = nowMs;
                });
    }

    @ParameterizedTest
    @CsvSource({
        "SET, 3, a b a",
        "SET, 3, a 7 7",
        "SET, 2, 7 7",
        "HASH, 2, a x a y",
        "HASH, 2, 7 x 7 x"
    })
    void givenADuplicate_whenRestored_thenItIsRefused(RdbType type, int count, String elements) {
        ByteBuf payload = begin(type);
        encoder.length(payload, count);
        Stream.of(elements.split(" ", -1)).forEach(element -> write(payload, element));

        assertThat(restore(payload)).startsWith("ERR Bad data format");
        assertThat(call("EXISTS", "r").integer()).isZero();
    }

    /// The longer arrays take several slices.
    @Test
    void givenArrayElementsInAnyOrder_whenRestored_thenTheArrayIsWhatArsetBuilds()
            throws Exception {
        Seeds.forEach(
                12,
                random -> {
                    List<Long> indexes = new ArrayList<>();
                    int stepMax = 1 << random.nextInt(18);
                    long index = random.nextBoolean() ? 0 : Long.MAX_VALUE - 500;
                    for (int i = random.nextInt(1500); i >= 0; i--) {
                        indexes.add(index);
                        index += 1 + random.nextInt(stepMax);
                    }
                    boolean ascending = random.nextBoolean();
                    for (int i = ascending ? 0 : 20; i > 0; i--) {
                        Collections.swap(
                                indexes,
                                random.nextInt(indexes.size()),
                                random.nextInt(indexes.size()));
                    }
                    ByteBuf payload = array(indexes, random);

                    assertRestoredAsBuilt(payload);
                    assertThat(call("ARCOUNT", "r").integer()).isEqualTo(indexes.size());
                    for (long each : indexes) {
                        String text = Long.toUnsignedString(each);
                        assertThat(call("ARGET", "r", text)).isEqualTo(call("ARGET", "b", text));
                    }
                    if (ascending) {
                        assertThat(call("MEMORY", "USAGE", "r", "SAMPLES", 0).integer())
                                .isLessThanOrEqualTo(
                                        call("MEMORY", "USAGE", "b", "SAMPLES", 0).integer());
                    }
                    indexes.add(indexes.get(random.nextInt(indexes.size())));
                    assertThat(restore(array(indexes, random))).startsWith("ERR Bad data format");
                });
    }

    private ByteBuf array(List<Long> indexes, Random random) {
        ByteBuf payload = begin(RdbType.ARRAY);
        ArrayElements.writeHead(encoder, payload, indexes.size(), 0);
        for (long index : indexes) {
            String value = "v".repeat(random.nextInt(random.nextInt(100) == 0 ? 4000 : 24));
            encoder.length(payload, index);
            write(payload.writeByte(0), value);
            call("ARSET", "b", Long.toUnsignedString(index), value);
        }
        return payload;
    }

    @Test
    void givenALargeSortedSet_whenDumped_thenItsMembersAreInOrder() throws IOException {
        var random = new Random(1);
        for (int i = 0; i < 500; i++) {
            call("ZADD", "b", random.nextInt(100), "m" + i);
        }
        byte[] payload = call("DUMP", "b").string().getBytes(ISO_8859_1);

        List<String> members = new ArrayList<>();
        var read =
                (RdbValue.ScoredMembers)
                        DumpPayload.decode(payload, 0, payload.length, RdbLimits.DEFAULT);
        while (read.next()) {
            members.add(new String(read.member().array(), ISO_8859_1));
        }

        assertThat(members).isEqualTo(call("ZRANGE", "b", 0, -1).strings());
    }
}
