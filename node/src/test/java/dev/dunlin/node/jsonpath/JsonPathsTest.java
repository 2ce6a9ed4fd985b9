// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.jsonpath;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.store.value.json.JsonDocument;
import dev.dunlin.store.value.json.JsonException;
import dev.dunlin.store.value.json.JsonMatches;
import dev.dunlin.store.value.json.JsonParser;
import dev.dunlin.store.value.json.JsonPrinter;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long-run")
class JsonPathsTest {
    private static final String DOCUMENT =
            """
            {"a":1," a":2,"a-b:c":3,"é🐦":4,"r":[1,2,3],"s":["ab","Ab","a\\rb","é🐦"],"t":[true,false,null],
             "n":[-0.0,9007199254740992,9007199254740993,18446744073709551615],
             "f":[{"i":0,"x":[1],"y":[1.0]},{"i":1,"x":{"a":5,"b":6},"y":{"b":6,"a":5}},{"i":2}]}
            """;

    private final JsonPaths paths = new JsonPaths();
    private final JsonParser parser = new JsonParser();
    private final JsonMatches matches = new JsonMatches();
    private final ByteBuf memory = MappedBuffer.allocate(1 << 20);
    private JsonDocument document = parser.parse(DOCUMENT.getBytes(UTF_8));

    @AfterEach
    void free() {
        parser.close();
        memory.release();
    }

    private JsonPath parse(byte[] path) {
        return paths.parse(memory.setBytes(0, path).memoryAddress(), path.length, true);
    }

    private JsonPath parse(String path) {
        return parse(path.getBytes(UTF_8));
    }

    private String select(String path) {
        paths.begin(true);
        paths.select(parse(path), document, matches);
        return IntStream.range(0, matches.count())
                .mapToObj(i -> JsonPrinter.text(document, matches.node(i)))
                .collect(Collectors.joining(",", "[", "]"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = " -> ",
            quoteCharacter = '`',
            textBlock =
                    """
                    $.r[-1] -> [3]
                    $.r[3] -> []
                    $.a.b[0] -> []
                    $ .é🐦 -> [4]
                    $["\\u00e9\\ud83d\\udc26", 'a'] -> [4,1]
                    $.r[2,:2,*] -> [3,1,2,1,2,3]
                    $.r[-9:9:2] -> [1,3]
                    $.r[::-1] -> [3,2,1]
                    $.r[9:0:-9223372036854775808] -> [3]
                    $.r[::0] -> []
                    $..a -> [1,5,5]
                    $.r[?@==1||@==2&&@==3] -> [1]
                    $.r[?@>$.a && !(@>=0.3e1)] -> [2]
                    $.n[?@==0] -> [-0.0]
                    $.n[?@>9007199254740992] -> [9007199254740993,18446744073709551615]
                    $.n[?@>18446744073709551614] -> [18446744073709551615]
                    $.s[?@>'ab'] -> ["é🐦"]
                    $.s[?length(@)==2] -> ["ab","Ab","é🐦"]
                    $.s[?match(@,'a.*')] -> ["ab"]
                    $.s[?search(@,'\\\\p{Lu}')] -> ["Ab"]
                    $.s[?search(@,'(')] -> []
                    $.f[?count(@.*)==3].i -> [0,1]
                    $.f[?value(@.*)==2].i -> [2]
                    $.f[?@.x[?@>5]].i -> [1]
                    a-b:c -> [3]
                    .r.[0] -> [1]
                    ["r"][1] -> [2]
                    $.f[?(@i==1)].i -> [1]
                    $.f[?(@.x.*==6)].i -> [1]
                    $.s[?(@=~"(?i)^AB")] -> ["ab","Ab"]
                    """)
    void givenAPath_whenEvaluated_thenItSelectsTheseNodes(String path, String nodes) {
        assertThat(select(path)).isEqualTo(nodes);
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = " -> ",
            quoteCharacter = '`',
            textBlock =
                    """
                            .r[-4] -> [1] -> []
                            [' a'] -> [1] -> [2]
                            .f[?@.x==@.y].i -> [0,1] -> [0,1,2]
                            .f[?@.x<=@.y].i -> [] -> [0,1,2]
                            .t[?@>false] -> [true] -> []
                            .r[?'a'=~'a'] -> [] -> [1,2,3]
                    """)
    void givenADifference_whenRedisRefusesThePath_thenTheRfcDecides(
            String segments, String redis, String rfc) {
        assertThat(select("$" + segments)).isEqualTo(redis);
        assertThat(select("$ " + segments)).isEqualTo(rfc);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "$.",
                "$..",
                "$[",
                "$[01]",
                "$[0,]",
                "$[a]",
                "$.a b",
                "$['a",
                "$['\\x']",
                "$['\\ud800']",
                "$['\\u12']",
                "$[99999999999999999999]",
                "$[?@==1.]",
                "$[?!@==1]",
                "$[?length(@)]",
                "$[?length(@.*)==1]",
                "$[?count(1)==1]"
            })
    void givenNoPath_whenParsed_thenThePositionIsNamed(String path) {
        assertThatThrownBy(() -> parse(path))
                .hasMessageStartingWith("ERR invalid JSON path at position");
    }

    @Test
    void givenAPathToANewMember_whenItsParentsAreSelected_thenTheyHaveTheirDepth() {
        JsonPath path = parse("f[2].new");

        paths.selectParents(path, document, matches);

        assertThat(JsonPrinter.text(document, matches.node(0))).isEqualTo("{\"i\":2}");
        assertThat(matches.depth(0)).isEqualTo(2);
        assertThat(path.lastName()).asString(UTF_8).isEqualTo("new");
        assertThat(path)
                .matches(JsonPath::isLegacy)
                .matches(JsonPath::isStatic)
                .isSameAs(parse("f[2].new"));
    }

    @Test
    void givenAPathBeyondALimit_whenEvaluated_thenItIsRefusedAndTheNextOneWorks() {
        assertThatThrownBy(() -> select("a".repeat(JsonPaths.PATH_BYTES_MAX + 1)))
                .hasMessageContaining("longer than");
        for (String opening : List.of("(", "@[?", "length(")) {
            assertThatThrownBy(() -> select("$[?" + opening.repeat(10_000)))
                    .hasMessageContaining("nested");
        }
        assertThatThrownBy(() -> select("$..[?".repeat(9) + "@" + "]".repeat(9)))
                .hasMessageContaining("steps");
        for (String regex :
                List.of(
                        "((a{999}){999}){999}",
                        "(a{999})(?i){9,999}",
                        "(?i)\u1c80",
                        "(?i)[a-\uffff]")) {
            assertThatThrownBy(() -> select("$.s[?@=~'" + regex + "']"))
                    .hasMessageContaining("regular expression");
        }
        assertThat(select("$.r.*")).isEqualTo("[1,2,3]");
    }

    @Test
    void givenTextsBeyondAscii_whenSearchedWithAssertions_thenTheMatchesAreThoseOfJava() {
        List<String> letters = List.of("", "a", "é", "語", "🐦", "\n");
        List<String> texts = List.of("");
        for (int length = 0; length < 3; length++) {
            texts =
                    texts.stream()
                            .flatMap(text -> letters.stream().map(text::concat))
                            .distinct()
                            .toList();
        }
        document = parser.parse(array(texts.stream()).getBytes(UTF_8));

        for (String regex :
                "^.$ ^é$ ^.a ^.{1,2}$ .^ \\A..\\z (?m)^é (?m)é$ (^.)+a é\\b é\\B. [^a]$ 🐦a"
                        .split(" ", -1)) {
            // In RE2, `$` matches before a last line end only with the flag m.
            var judge =
                    Pattern.compile(regex.startsWith("(?m)") ? regex : regex.replace("$", "\\z"));
            String literal = "'" + regex.replace("\\", "\\\\") + "'";
            String found = array(texts.stream().filter(judge.asPredicate()));
            assertThat(select("$[?@=~" + literal + "]")).as(regex).isEqualTo(found);
            assertThat(select("$[?search(@," + literal + ")]")).as(regex).isEqualTo(found);
            assertThat(select("$[?match(@," + literal + ")]"))
                    .as(regex)
                    .isEqualTo(array(texts.stream().filter(judge.asMatchPredicate())));
        }
    }

    private static String array(Stream<String> texts) {
        return texts.map(text -> '"' + text.replace("\n", "\\n") + '"')
                .collect(Collectors.joining(",", "[", "]"));
    }

    @Test
    void givenAPathAtTheLimits_whenEvaluated_thenTheStackSuffices() {
        document = parser.parse("[\"\u1c80\"]".getBytes(UTF_8));
        int half = Regexes.SIZE_MAX / 2;
        int levels = PathParser.NESTING_MAX;

        for (String regex :
                List.of("a?".repeat(half), "(".repeat(half) + ")".repeat(half), "(?i)в{0,999}")) {
            assertThat(select("$[?".repeat(levels) + "@=~'" + regex + "'" + "]".repeat(levels)))
                    .isNotEqualTo("[]");
        }
        assertThat(select("$" + "[?@]".repeat(30_000))).isEqualTo("[]");
    }

    @Test
    void givenRandomPaths_whenEvaluatedWholeOrDamaged_thenTheyGiveNodesOrAreRefused() {
        Seeds.forEach(
                3000,
                random -> {
                    String path = "$" + segments(random, 2);
                    select(path);
                    checkMatches();

                    byte[] damaged = path.getBytes(UTF_8);
                    for (int i = 0; i < 3; i++) {
                        damaged[random.nextInt(damaged.length)] =
                                i == 2
                                        ? (byte) random.nextInt()
                                        : damaged[random.nextInt(damaged.length)];
                        try {
                            paths.select(parse(damaged), document, matches);
                            checkMatches();
                        } catch (JsonException refused) {
                            assertThat(refused.reply()).startsWith("ERR invalid JSON path");
                        }
                    }
                });
    }

    @Test
    void givenRandomConditions_whenUnitedWithTheirNegation_thenEachChildIsSelectedOnce() {
        Seeds.forEach(
                Repetition.of(300, 1000),
                random -> {
                    String condition = condition(random, 2);
                    select("$..*");
                    int[] all =
                            IntStream.range(0, matches.count())
                                    .map(matches::node)
                                    .sorted()
                                    .toArray();

                    select("$..[?" + condition + ",?!(" + condition + ")]");

                    assertThat(
                                    IntStream.range(0, matches.count())
                                            .map(matches::node)
                                            .sorted()
                                            .toArray())
                            .isEqualTo(all);
                });
    }

    /// A write trusts the parent and the depth of a match.
    private void checkMatches() {
        for (int i = 0; i < matches.count(); i++) {
            assertThat(isBelow(i, document.root(), JsonDocument.NONE, 0)).isTrue();
        }
    }

    private boolean isBelow(int match, int node, int parent, int depth) {
        if (depth == matches.depth(match)) {
            return node == matches.node(match) && parent == matches.parent(match);
        }
        return IntStream.range(0, document.size(node))
                .anyMatch(i -> isBelow(match, document.child(node, i), node, depth + 1));
    }

    private static String segments(Random random, int levels) {
        var text = new StringBuilder();
        for (int left = random.nextInt(4); left > 0; left--) {
            text.append(
                    levels > 0 && random.nextInt(3) == 0
                            ? "[?" + condition(random, levels - 1) + "]"
                            : pick(
                                    random,
                                    ".* ..* .f .r ..x ['s','t'] [0] [-4] [1:] [::-2] [*,1] ['\\u0061']"));
        }
        return text.toString();
    }

    private static String condition(Random random, int levels) {
        String query = "@" + segments(random, levels);
        String comparison =
                pick(random, "== != < <= > >= =~")
                        + pick(random, "1 -2.5e0 'a.' true null @.y $.r.*");
        return switch (random.nextInt(levels > 0 ? 6 : 4)) {
            case 0 -> query;
            case 1 -> query + comparison;
            case 2 -> pick(random, "count value") + "(" + query + ")" + comparison;
            case 3 -> pick(random, "match(@,'[a-b]{1,2}') search(@,@) length(@)>1");
            case 4 -> "!(" + condition(random, levels - 1) + ")";
            default ->
                    condition(random, levels - 1)
                            + pick(random, "&& ||")
                            + condition(random, levels - 1);
        };
    }

    private static String pick(Random random, String words) {
        String[] choices = words.split(" ", -1);
        return choices[random.nextInt(choices.length)];
    }
}
