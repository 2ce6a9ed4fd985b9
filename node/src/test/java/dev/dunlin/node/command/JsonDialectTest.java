// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.testkit.JsonDialectWrite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What JSON writes log where the dialects differ. Each log is applied as that of Dunlin 1.1.0 and as that of Redis.
class JsonDialectTest {
    private static final String PADDING = "\"" + "x".repeat(300_000) + "\"";

    @AutoClose private final CommandHarness node = new CommandHarness(false);
    @AutoClose private final CommandHarness copy = new CommandHarness(false);
    private final Client client = node.client();
    private final List<List<String>> records = new ArrayList<>();

    private String call(String line) {
        return node.call(client, line.split(" ", -1)).string();
    }

    /// {@return the JSON commands that a write logs, once they have given its result in both dialects}
    private List<String> logOf(String before, String write) {
        String key = write.split(" ", -1)[1];
        node.call(client, "JSON.SET", key, "$", before);
        records.clear();
        node.onRecord = records::add;
        call(write);
        Client primary = copy.client();
        primary.fromPrimary(true);
        for (String spelling : List.of("JSON.", "jSOn.")) {
            copy.call(primary, "JSON.SET", key, "$", before);
            for (List<String> record : records) {
                List<String> words = new ArrayList<>(record);
                words.set(0, record.getFirst().replaceFirst("(?i)json\\.", spelling));
                copy.call(primary, words);
            }
            for (String read : List.of("JSON.GET", "PTTL")) {
                assertThat(copy.call(primary, read, key).string())
                        .as(write)
                        .isEqualTo(call(read + " " + key));
            }
        }
        return records.stream()
                .filter(words -> words.getFirst().contains("."))
                .map(words -> String.join(" ", words))
                .toList();
    }

    @Test
    void givenRecordedWrites_whenAClientOrALogHasThem_thenEachDialectGivesItsResult()
            throws IOException {
        for (JsonDialectWrite write : JsonDialectWrite.all()) {
            client.fromPrimary(false);
            logOf(write.before(), write.command());
            assertThat(call("JSON.GET " + write.key())).isEqualTo(write.inRedis());

            client.fromPrimary(true);
            logOf(write.before(), write.command().replace("JSON.", "jSOn."));
            assertThat(call("JSON.GET " + write.key())).isEqualTo(write.inRedis());
            logOf(write.before(), write.command());
            assertThat(call("JSON.GET " + write.key())).isEqualTo(write.inEarlierRelease());
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = " -> ",
            textBlock =
                    """
                    NUMINCRBY j $.a[?(@>1)] 1 -> NUMINCRBY j $.a[?(@>1)] 1
                    NUMINCRBY j $..[?(@==2)] 0.1 -> NUMINCRBY j $["a"][1] 0.1
                    SET j $..[?(@==2)] [128.25] XX EX 9 FPHA FP16 -> SET j $["a"][1] [128.25]
                    MSET j $..[?(@==2)] 7 -> MSET j $["a"][1] 7
                    DEL j $.a[2,0,0] -> DEL j $["a"][0,2]
                    TOGGLE j $..[?(@==true)] -> TOGGLE j $["\\"\\\\"]
                    CLEAR j $.a[1] -> SET j $["a"][1] 0
                    MERGE j $.b[0] {} -> SET j $["b"] [{}]
                    """)
    void givenALargeDocument_whenLittleChanges_thenLittleIsLogged(String write, String logged) {
        String before = "{\"a\":[1,2,3],\"b\":[4],\"\\\"\\\\\":true,\"z\":" + PADDING + "}";
        assertThat(logOf(before, "JSON." + write)).containsExactly("JSON." + logged);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "NUMINCRBY j %s 0.1",
                "SET j %s 2 PX 50",
                "MSET j %s 2 j $[0] 3",
                "DEL j %s"
            })
    void givenManyMatchesOrANameThatRedisLacks_whenChanged_thenTheDocumentIsLoggedOnce(
            String write) {
        for (String before : List.of("[" + "1,".repeat(500) + "5e-324]", "[{\" a\":1}]")) {
            assertThat(logOf(before, "JSON." + write.formatted("$..[?(@==1)]")))
                    .containsExactly("JSON.SET j $ " + call("JSON.GET j"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]-a]", "a{01}", "(?)a", "(?ii)a", "(?i-i)a", "(?P<1>a)", "a(?i)*"})
    void givenAnExpressionThatTheEnginesDisagreeOn_whenLogged_thenNoCopyEvaluatesIt(String regex) {
        String write = "DEL j $[?(@=~'" + regex + "'||@==1)]";
        assertThat(logOf("[\"a\",\"-\",1,2]", "JSON." + write))
                .isNotEmpty()
                .noneMatch(logged -> logged.contains("=~"));

        call("JSON.SET j $ [\"a\"]");
        client.fromPrimary(true);
        assertThat(call("jSOn." + write)).contains("other matches in Redis");
    }

    @Test
    void givenAStartOfTextBeyondAscii_whenAWriteTestsIt_thenOnlyLogsOfTheEarlierReleaseMatchMore() {
        String before = "[\"\\u00e9\",\"\\u00e9a\",1]";
        String write = "DEL j $[?(@=~'^.$')]";
        assertThat(logOf(before, "JSON." + write)).containsExactly("JSON.DEL j $[0]");

        client.fromPrimary(true);
        logOf(before, "jSOn." + write);
        assertThat(call("JSON.ARRLEN j")).isEqualTo("2");
        logOf(before, "JSON." + write);
        assertThat(call("JSON.GET j")).isEqualTo("[1]");
    }

    @Test
    void givenManyElements_whenDeleted_thenFewCommandsAreLogged() {
        assertThat(logOf("[" + "1,2,".repeat(2001) + PADDING + "]", "JSON.DEL j $..[?(@==1)]"))
                .hasSize(3);
        assertThat(logOf("[" + "1,".repeat(500) + "1]", "JSON.DEL j $..[?(@==1)]"))
                .containsExactly("JSON.DEL j $");
    }

    @ParameterizedTest
    @CsvSource(
            delimiterString = " -> ",
            textBlock =
                    """
                    {"a":null} -> JSON.MSET j $.a {} j $.a.b 1 -> {"a":{}} -> {"a":{"b":1}}
                    [] -> jSOn.MSET j $ {} j $.b 1 -> {"b":1} -> {"b":1}
                    2 -> JSON.DEL j $[?(@==2)] -> nil -> 2
                    [1,2,3,4] -> jSOn.DEL j $[0,0,3,3] -> [3] -> [2,3]
                    [[1],[2],1] -> jSOn.DEL j $[?(@[?(@==$[0])])] -> [1] -> [[1],[2],1]
                    {"a":1,"a,b":2,"c":3} -> jSOn.DEL j $["a","a,b"] -> {"c":3,"a,b":2} -> {"c":3}
                    {"+1":1,"+2":2,"b":4,"c":5} -> jSOn.DEL j $["+1","+2"] -> {"b":4,"c":5} -> {"c":5,"b":4}
                    {"a":[{"a":1}]} -> jSOn.MERGE j $..a {"0":{"a":2}} -> {"a":{"0":{"a":{"0":{"a":2}}}}} \
                    -> {"a":{"0":{"a":2}}}
                    """)
    void givenAResultThatNoClientGets_whenALogHasIt_thenItIsKept(
            String before, String write, String ofLog, String ofClient) {
        logOf(before, write);
        assertThat(call("JSON.GET j")).isEqualTo(ofClient);

        client.fromPrimary(true);
        logOf(before, write);
        assertThat(call("JSON.GET j")).isEqualTo(ofLog);
    }

    @ParameterizedTest
    @ValueSource(strings = {"(?x)a", "[a-z&&[^x]]", "\\\\p{Emoji}", "\\\\u0061", "a**"})
    void givenAnExpressionThatOnlyRedisReads_whenUsed_thenItIsAnError(String regex) {
        String write = "DEL j $[?(@=~'" + regex + "')]";
        call("JSON.SET j $ [\"a\"]");
        assertThat(call("JSON." + write)).contains("not supported");

        client.fromPrimary(true);
        assertThat(call("jSOn." + write)).contains("not supported");
        assertThat(call("JSON." + write)).isEqualTo("0");
    }

    @Test
    void givenAnEscapeInAnExpression_whenRedisHasLoggedIt_thenItFails() {
        String write = "DEL j $[?(@=~'\\\\d')]";
        assertThat(logOf("[\"a\",\"1\"]", "JSON." + write)).containsExactly("JSON.DEL j $[1]");

        client.fromPrimary(true);
        assertThat(call("jSOn." + write)).contains("other matches in Redis");
    }

    @Test
    void givenLongValuesForOneNode_whenTheirLogWouldBeTooLong_thenNothingChanges() {
        String before = "{\" a\":\"a\"}";
        node.call(client, "JSON.SET", "j", "$", "[" + before + "]");

        Reply reply =
                node.call(
                        client,
                        "JSON.STRAPPEND",
                        "j",
                        "$[" + "0,".repeat(999) + "0]..[?(@=='a')]",
                        "\"b\"" + " ".repeat(500_000));

        assertThat(reply.text()).contains("too long to replicate");
        assertThat(call("JSON.GET j [0]")).isEqualTo(before);
    }
}
