// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.testkit.CheckedNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands and options of Redis 8.10, compared with the older commands that they stand for. [RecordedRepliesTest]
/// has the replies of that server.
@CheckedNodes
class Redis810CommandsTest {
    @AutoClose private final CommandHarness node = new CommandHarness(false);
    private final Client client = node.client();
    private final Random random = new Random(810);

    private Reply call(String line) {
        return node.call(client, line.split(" ", -1));
    }

    private String pick(String... words) {
        return words[random.nextInt(words.length)];
    }

    private List<String> list(String key) {
        return call("LRANGE " + key + " 0 -1").strings();
    }

    @ParameterizedTest
    @CsvSource({
        "b LEFT RIGHT, 1, 234, 91",
        "b LEFT LEFT COUNT 2 OBO, 21, 34, 219",
        "b LEFT LEFT COUNT 2 BULK, 12, 34, 129",
        "b LEFT RIGHT EXACTLY 2 OBO, 12, 34, 912",
        "b LEFT RIGHT COUNT 9 BULK, 1234, '', 91234",
        "b RIGHT LEFT COUNT 2 OBO, 34, 12, 349",
        "b RIGHT LEFT COUNT 2 BULK, 34, 12, 349",
        "b RIGHT RIGHT COUNT 2 OBO, 43, 12, 943",
        "b RIGHT RIGHT COUNT 2 BULK, 34, 12, 934",
        "b LEFT LEFT EXACTLY 5 BULK, '', 1234, 9",
        "a LEFT LEFT COUNT 2 OBO, 21, 2134, 9",
        "a LEFT RIGHT COUNT 3 BULK, 123, 4123, 9",
        "a RIGHT RIGHT COUNT 4 OBO, 4321, 4321, 9",
    })
    void givenTwoLists_whenSeveralElementsMove_thenTheReplyHasTheTargetsOrder(
            String rest, String reply, String a, String b) {
        call("RPUSH a 1 2 3 4");
        call("RPUSH b 9");
        call("EXPIRE a 100");

        assertThat(String.join("", call("LMOVEM a " + rest).strings())).isEqualTo(reply);

        assertThat(String.join("", list("a"))).isEqualTo(a);
        assertThat(String.join("", list("b"))).isEqualTo(b);
        assertThat(call("TTL a").integer()).isEqualTo(a.isEmpty() ? -2 : 100);
    }

    @Test
    void givenRandomMoves_whenRedis70AppliesTheLog_thenItHasTheSameListsAndTtls(@TempDir Path dir)
            throws IOException {
        List<List<String>> log = new ArrayList<>();
        node.onRecord = log::add;
        try (var server = Judge.REDIS_7_0.start(dir);
                var redis = new RespConnection(server.port())) {
            for (int i = 0; i < 300; i++) {
                String source = pick("a", "b", "c");
                call("RPUSH " + source + " " + i + " " + "x".repeat(i % 50 == 49 ? 40_000 : i % 9));
                call("PEXPIREAT " + source + " 9000000000000");
                call(
                        String.join(
                                " ",
                                "LMOVEM",
                                source,
                                pick("a", "b", "c"),
                                pick("LEFT", "RIGHT"),
                                pick("LEFT", "RIGHT"),
                                pick("COUNT", "EXACTLY"),
                                pick("1", "3", "150", "9999"),
                                pick("OBO", "BULK")));

                for (List<String> command : log) {
                    assertThat(redis.call(command).isError()).as(command.getFirst()).isFalse();
                }
                log.clear();
                for (String key : List.of("a", "b", "c")) {
                    assertThat(redis.call("LRANGE", key, "0", "-1").strings()).isEqualTo(list(key));
                    assertThat(redis.call("PEXPIRETIME", key))
                            .isEqualTo(call("PEXPIRETIME " + key));
                }
            }
        }
    }

    @Test
    void
            givenAClientThatWaitsForThree_whenElementsArriveOneByOne_thenItDelaysNobodyAndGetsAllAtOnce(
                    @TempDir Path dir) throws Exception {
        try (var real = TestNodes.ready(dir, "notify-keyspace-events KA");
                var three = new RespConnection(real.port());
                var any = new RespConnection(real.port())) {
            assertThat(any.call("BLMOVEM", "a", "b", "LEFT", "LEFT", "0.01")).hasToString("*nil");
            three.sendRaw("BLMOVEM a b LEFT RIGHT 0 EXACTLY 3 BULK\r\n");
            Await.until("one waits", () -> TestNodes.info(real, "blocked_clients").equals("1"));
            any.sendRaw("BLMOVEM a b LEFT RIGHT 0 COUNT 3 BULK\r\n");
            Await.until("both wait", () -> TestNodes.info(real, "blocked_clients").equals("2"));

            for (int i = 1; i <= 4; i++) {
                TestNodes.ask(real, "RPUSH", "a", "" + i);
            }

            assertThat(any.read().strings()).containsExactly("1");
            assertThat(three.read().strings()).containsExactly("2", "3", "4");

            any.call("PSUBSCRIBE", "*");
            three.call("LMOVEM", "b", "a", "RIGHT", "LEFT", "COUNT", "9", "OBO");
            three.call("LMOVEM", "a", "a", "LEFT", "RIGHT");
            three.call("LMOVEM", "a", "a", "RIGHT", "LEFT", "COUNT", "9", "OBO");
            for (String event :
                    List.of(
                            ":a lpush",
                            ":b rpop",
                            ":b del",
                            ":a lpop",
                            ":a rpush",
                            ":a rpop",
                            ":a lpush")) {
                assertThat(String.join(" ", any.read().strings())).endsWith(event);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "LMOVEM a b LEFT UP, syntax",
        "LMOVEM a b LEFT LEFT COUNT 1, syntax",
        "LMOVEM a b LEFT LEFT SOME 1 OBO, syntax",
        "LMOVEM a b LEFT LEFT COUNT 1 ANY, syntax",
        "LMOVEM a b LEFT LEFT EXACTLY 0 OBO, greater than 0",
        "LMOVEM a text LEFT LEFT, WRONGTYPE",
        "BLMOVEM text a LEFT LEFT 0, WRONGTYPE",
        "BLMOVEM a b LEFT LEFT -1, negative",
        "SUNIONCARD 0 b, numkeys",
        "SUNIONCARD 2 b, Number of keys",
        "SUNIONCARD 1 b LIMIT -1, negative",
        "SDIFFCARD 1 b APPROX, syntax",
        "SDIFFCARD 2 b text, WRONGTYPE",
        "XREAD MAXCOUNT 0 STREAMS b 0, MAXCOUNT must be a positive",
        "XREAD MAXSIZE x STREAMS b 0, not an integer",
        "XREAD MAXCOUNT 1 COUNT 2 STREAMS b 0, equal to COUNT",
    })
    void givenWrongArguments_whenSent_thenNothingChanges(String command, String error) {
        call("RPUSH a 1");
        call("SET text 1");
        node.takeLog();

        assertThat(call(command).toString()).startsWith("-").contains(error);

        assertThat(node.takeLog()).isEmpty();
        assertThat(list("a")).containsExactly("1");
    }

    @Test
    void givenSetsOfEachEncoding_whenCounted_thenTheCountIsTheSizeOfTheResult() {
        for (int i = 0; i < 300; i++) {
            call("SADD integers " + random.nextInt(60));
            call("SADD few " + pick("", "m") + random.nextInt(5));
            call("SADD packed " + pick("", "m") + random.nextInt(40));
            call("SADD table m" + i + " " + 2 * i);
            int count = 1 + random.nextInt(5);
            var keys = new StringBuilder();
            for (int k = 0; k < count; k++) {
                keys.append(' ').append(pick("integers", "few", "packed", "table", "missing"));
            }
            int limit = 1 + random.nextInt(2 * i + 1);
            for (String name : List.of("SUNION", "SDIFF")) {
                int size = call(name + keys).elements().size();
                String line =
                        name
                                + "CARD "
                                + count
                                + keys
                                + (name.equals("SUNION") ? pick("", " APPROX") : "");

                assertThat(call(line + pick("", " LIMIT 0")).integer()).as(line).isEqualTo(size);
                assertThat(call(line + " LIMIT " + limit).integer())
                        .as(line)
                        .isEqualTo(Math.min(size, limit));
            }
        }
    }

    /// Two streams of 12 entries. Four of each are pending, and one of those is deleted.
    private void fillStreams() {
        call("FLUSHALL");
        for (String key : List.of("s", "t")) {
            for (int i = 1; i <= 12; i++) {
                call("XADD " + key + " " + i + " f " + "v".repeat(i * i));
            }
            call("XGROUP CREATE " + key + " g 0");
            call("XREADGROUP GROUP g c COUNT 4 STREAMS " + key + " >");
            call("XDEL " + key + " 2");
        }
    }

    private static List<String> entries(Reply reply) {
        List<String> all = new ArrayList<>();
        for (Reply stream : reply.elements()) {
            String key = stream.elements().getFirst().string();
            stream.elements().getLast().elements().forEach(entry -> all.add(key + entry));
        }
        return all;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "XREAD ? STREAMS s missing t s 0 0 3 9",
                "XREADGROUP GROUP g c ? STREAMS s t > >",
                "XREADGROUP GROUP g c ? NOACK STREAMS s t s 0 0 >",
                "XREADGROUP GROUP g d ? STREAMS s t 0 >",
                "XREADGROUP GROUP g d CLAIM 0 ? STREAMS s t > >"
            })
    void givenALimitForTheWholeReply_whenRead_thenItHasTheFirstEntriesUpToTheLimit(String command) {
        List<String> all = read(command, "COUNT 0");
        for (int count = 1; count <= all.size(); count++) {
            assertThat(read(command, "MAXCOUNT " + count)).isEqualTo(all.subList(0, count));

            fillStreams();
            int bytes =
                    node.run(
                                    client,
                                    List.of(
                                            command.replace("?", "MAXCOUNT " + count)
                                                    .split(" ", -1)))
                            .length;
            // The limit is within the last entry, whose fields alone take 18 bytes or more.
            assertThat(read(command, "MAXSIZE " + (bytes - 18))).isEqualTo(all.subList(0, count));
        }
    }

    private List<String> read(String command, String option) {
        fillStreams();
        return entries(call(command.replace("?", option)));
    }

    @Test
    void givenALimit_whenAGroupReads_thenOnlyTheEntriesOfTheReplyAreDeliveredAndLogged() {
        fillStreams();
        node.takeLog();

        assertThat(entries(call("XREADGROUP GROUP g c COUNT 2 MAXCOUNT 3 STREAMS s s t > > >")))
                .hasSize(3);

        assertThat(node.takeLog())
                .noneMatch(line -> line.contains("MAXCOUNT"))
                .filteredOn(line -> line.contains("XCLAIM"))
                .hasSize(3);
        assertThat(call("XPENDING t g").elements().getFirst().integer()).isEqualTo(5);
        assertThat(entries(call("XREADGROUP GROUP g c STREAMS s t > >"))).hasSize(13);
    }
}
