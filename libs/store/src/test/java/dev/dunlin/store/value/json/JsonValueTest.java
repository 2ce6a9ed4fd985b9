// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.json;

import static dev.dunlin.store.value.json.JsonDocument.NONE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.SlabAllocator;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Changes to a stored document, against [JsonModel].
@Tag("long-run")
class JsonValueTest {
    @AutoClose
    private final Keyspace keyspace =
            new Keyspace(new DebugAllocator(SlabAllocator.create()), 1, 1, 42);

    @AutoClose private final JsonParser parser = new JsonParser();
    private final JsonValue value = new JsonValue(keyspace);
    private final JsonDocument document = value.document();

    @BeforeEach
    void addKey() {
        long key = keyspace.allocateScratch(1);
        Memory.putByte(key, (byte) 'k');
        long hash = keyspace.hash(key, 1);
        Database database = keyspace.database(0);
        value.open(
                database,
                0,
                database.insert(0, key, 1, hash, ValueKind.JSON, 0, Database.NO_EXPIRY),
                hash);
    }

    private JsonDocument draft(String text) {
        return parser.parse(text.getBytes(UTF_8));
    }

    private int entryBytes() {
        return Entry.valueBytes(keyspace.allocator().address(value.ref()));
    }

    @Test
    void givenRandomChanges_whenTheDocumentGrowsAndIsCompacted_thenItEqualsTheModel() {
        Seeds.forEach(
                Repetition.of(10, 500),
                random -> {
                    value.replace(draft("{}"));
                    Object model = JsonModel.parse("{}");
                    for (int i = 1; i <= 1500; i++) {
                        model = change(random, document.root(), model);
                        value.tidy();
                        if (i % 250 == 0) {
                            assertThat(JsonModel.parse(JsonPrinter.text(document, document.root())))
                                    .isEqualTo(model);
                        }
                    }
                });
    }

    /// {@return the model of a node after a change in or below it}
    private Object change(Random r, int node, Object model) {
        if (model instanceof Map<?, ?> members) {
            return changeObject(r, node, new HashMap<>(members));
        }
        if (model instanceof List<?> elements) {
            return changeArray(r, node, new ArrayList<>(elements));
        }
        if (model instanceof String string) {
            String suffix = JsonModel.randomString(r);
            value.edit().append(node, draft(suffix), document.root());
            return string + JsonModel.parse(suffix);
        }
        if (r.nextBoolean()) {
            long number = r.nextLong() >> r.nextInt(64);
            value.edit().setInteger(node, number);
            return BigInteger.valueOf(number);
        }
        return set(r, node);
    }

    private Object set(Random r, int node) {
        String text = JsonModel.randomText(r, 2);
        value.edit().set(node, draft(text), document.root());
        return JsonModel.parse(text);
    }

    private Object changeObject(Random r, int node, Map<Object, Object> members) {
        String name = "m" + r.nextInt(r.nextBoolean() ? 4 : 170);
        int member = document.member(node, name.getBytes(UTF_8));
        assertThat(member != NONE).isEqualTo(members.containsKey(name));
        if (member == NONE) {
            members.put(name, set(r, value.edit().addMember(node, name.getBytes(UTF_8))));
        } else if (r.nextInt(5) == 0) {
            value.edit().merge(node, draft("{\"" + name + "\":null}"), document.root());
            members.remove(name);
        } else {
            members.put(name, change(r, member, Objects.requireNonNull(members.get(name))));
        }
        return members;
    }

    private Object changeArray(Random r, int node, List<Object> elements) {
        int at = r.nextInt(elements.size() + 1);
        if (at == elements.size() || r.nextInt(3) == 0) {
            String text = JsonModel.randomText(r, 1);
            value.edit().insert(node, at, draft("[" + text + "]"), document.root());
            elements.add(at, JsonModel.parse(text));
        } else if (r.nextBoolean()) {
            int to = r.nextInt(at, elements.size() + 1);
            value.edit().removeRange(node, at, to);
            elements.subList(at, to).clear();
        } else {
            elements.set(at, change(r, document.child(node, at), elements.get(at)));
        }
        return elements;
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "{}", "\"\""})
    void givenRepeatedAppends_whenTheDocumentGrows_thenTheCopiedBytesStayProportional(
            String empty) {
        value.replace(draft(empty));
        int root = document.root();
        long copiedBytes = 0;
        for (int i = 0; i < 50_000; i++) {
            long before = document.body(root);
            switch (empty) {
                case "[]" -> value.edit().insert(root, i, draft("[1]"), root);
                case "{}" -> value.edit().addMember(root, ("m" + i).getBytes(UTF_8));
                default -> value.edit().append(root, draft("\"text\""), root);
            }
            copiedBytes += document.body(root) == before ? 0 : entryBytes();
            value.tidy();
        }
        assertThat(copiedBytes).isLessThan(20L * entryBytes());
    }

    @Test
    void givenManySimilarObjects_whenStoredAndRemoved_thenTheMemoryFollowsTheText() {
        String text =
                Collections.nCopies(900, "{\"sku\":\"A-1234\",\"price\":19.99,\"quantity\":2}")
                        .toString();
        value.replace(draft(text));
        assertThat(entryBytes()).isLessThan(text.length());

        value.edit().removeRange(document.root(), 1, 900);
        value.tidy();
        assertThat(entryBytes()).isLessThan(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {64, 65, 129})
    void givenAWidePatch_whenMergedWhereNoObjectIs_thenEachMemberIsFound(int members) {
        String patch =
                IntStream.range(0, members)
                        .mapToObj(i -> "\"m" + i + "\":" + i)
                        .collect(Collectors.joining(",", "{", "}"));
        // The new object gets memory that has been used.
        value.replace(draft("\"" + "\\u0001\\u0000\\u0000\\u0000".repeat(2000) + "\""));
        draft("1").copyTo(document.base());

        value.edit().merge(document.root(), draft(patch), document.root());

        assertThat(JsonPrinter.text(document, document.root())).isEqualTo(patch);
        assertThat(draft(patch).same(document.root(), document, document.root())).isTrue();
    }

    @Test
    void givenAWrongReference_whenItIsUsed_thenAnInvariantBreaks() {
        value.replace(draft("[1,\"text\",[]]"));
        int root = document.root();
        var matches = new JsonMatches();
        matches.add(root, NONE, 0);

        assertBroken(() -> JsonDeletion.remove(value, matches, false, _ -> {}));
        assertBroken(() -> document.kind(NONE));
        assertBroken(() -> document.child(root, 3));
        assertBroken(() -> document.child(document.child(root, 0), 0));
        assertBroken(() -> document.member(root, new byte[1]));
        assertBroken(() -> value.edit().setInteger(document.usedBytes(), 1));
        assertBroken(() -> value.edit().removeRange(root, 4, 4));
        Memory.putByte(document.body(document.child(root, 1)), (byte) 200);
        assertBroken(() -> JsonPrinter.text(document, root));
    }

    @Test
    void givenAnIndexWithoutAFreeCell_whenItIsSearched_thenTheSearchEnds() {
        value.replace(draft("{}"));
        int root = document.root();
        IntStream.range(0, 65)
                .forEach(i -> value.edit().addMember(root, ("m" + i).getBytes(UTF_8)));
        long end = document.body(root) + document.bodyBytes(root);
        for (long cell = end - MemberIndex.bytes(128); cell < end; cell += Integer.BYTES) {
            Memory.putInt(cell, 1);
        }

        assertBroken(() -> document.member(root, new byte[1]));
        assertBroken(() -> document.member(root, document.base(), 1));
        assertBroken(() -> value.edit().removeMember(root, document.child(root, 0)));
        assertBroken(() -> value.edit().addMember(root, new byte[1]));
    }

    private static void assertBroken(Runnable access) {
        assertThatThrownBy(access::run).isInstanceOf(Invariant.Broken.class);
    }

    @Test
    void givenRepeatedAppends_whenTheirGrowthIsEstimated_thenItIncludesEachCopy() {
        value.replace(draft("\"\""));
        long expected = document.usedBytes() + JsonGrowth.ofAppends(document, new int[400], 1);

        for (int i = 0; i < 400; i++) {
            value.edit().append(document.root(), draft("\"a\""), document.root());
        }

        assertThat((long) document.usedBytes()).isEqualTo(expected).isGreaterThan(30_000);
    }

    @Test
    void givenALongTextWithManyNames_whenLoaded_thenTheyAreStillShared() {
        String objects =
                IntStream.range(0, 20_000)
                        .mapToObj(i -> "{\"%032d\":0}".formatted(i % 1000))
                        .collect(Collectors.joining(",", "[", "]"));
        int fewShared = draft(objects).usedBytes();

        assertThat(
                        draft("[" + objects + ",\"" + "x".repeat(32 << 20) + "\"]").usedBytes()
                                - (32 << 20))
                .isLessThan(fewShared / 2);
    }
}
