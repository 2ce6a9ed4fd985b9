// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.RedisServer;
import dev.dunlin.testkit.Seeds;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares what COMMAND says about each command with Redis 8.8 and Valkey 9.1. Where those two differ, a node follows Redis.
@SuppressWarnings("NullAway.Init") // Each test starts its own judge.
@Tag("long-run")
class CommandReferenceTest {
    private static final long SEED = Seeds.LONG_RUN;

    /// The elements of a row of COMMAND INFO, after the name and without the subcommands.
    private static final List<String> COLUMNS =
            List.of("arity", "flags", "first", "last", "step", "categories", "tips", "keys");

    /// Patterns of `command column` where a node differs from Redis.
    private static final List<String> OTHER_THAN_REDIS =
            List.of(
                    // Subscriptions do not count for maxmemory here, so they are allowed above it.
                    "[ps]?subscribe flags",
                    // It also takes NO ONE, as in Valkey.
                    "cluster\\|replicate arity");

    /// The same for Valkey, besides all in which Valkey differs from Redis.
    private static final List<String> OTHER_THAN_VALKEY =
            List.of(
                    // It has the flags of its sibling subcommands, which are those of Redis.
                    "client\\|capa flags", "script\\|show flags");

    /// Commands with the syntax of Valkey, which has more options than Redis.
    private static final Set<String> VALKEY_SYNTAX =
            Set.of(
                    Words.of(
                            "bgsave client|kill client|list cluster|replicate cluster|setslot geosearch geosearchstore hsetex shutdown"
                                    + " zscan"));

    @TempDir private Path folder;
    private final CommandHarness harness = new CommandHarness(false);
    private final Client client = harness.client();
    private final SoftAssertions softly = new SoftAssertions();
    private RedisServer server;
    private RespConnection theirs;

    @AfterEach
    void stop() throws IOException {
        harness.close();
        if (server != null) {
            theirs.close();
            server.close();
        }
    }

    private void start(Judge judge, int protocol) throws IOException {
        server = judge.start(folder);
        theirs = new RespConnection(server.port());
        theirs.call("HELLO", "" + protocol);
        client.resp3(protocol == 3);
    }

    private Set<String> common() throws IOException {
        Set<String> common = Peer.names(harness.call(client, "COMMAND", "LIST"));
        common.retainAll(Peer.names(theirs.call("COMMAND", "LIST")));
        return common;
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void givenRedis_whenRowsAreCompared_thenEachDifferenceIsExplained(int protocol)
            throws IOException {
        start(Judge.REDIS_8_8, protocol);
        for (String name : common()) {
            compareRows(name, OTHER_THAN_REDIS);
        }
        softly.assertAll();
    }

    @Test
    void givenValkey_whenRowsThatRedisLacksAreCompared_thenEachDifferenceIsExplained()
            throws IOException {
        start(Judge.VALKEY_9_1, 3);
        Set<String> names = common();
        try (RedisServer redis = Judge.REDIS_8_8.start(folder);
                var connection = new RespConnection(redis.port())) {
            names.removeAll(Peer.names(connection.call("COMMAND", "LIST")));
        }
        for (String name : names) {
            compareRows(name, OTHER_THAN_VALKEY);
        }
        softly.assertAll();
    }

    private void compareRows(String name, List<String> explained) throws IOException {
        List<Reply> ours =
                harness.call(client, "COMMAND", "INFO", name).elements().getFirst().elements();
        List<Reply> real = theirs.call("COMMAND", "INFO", name).elements().getFirst().elements();
        for (int i = 0; i < COLUMNS.size(); i++) {
            String cell = name + " " + COLUMNS.get(i);
            if (explained.stream().noneMatch(cell::matches)) {
                softly.assertThat(facts(ours.get(i + 1)))
                        .as(cell)
                        .isEqualTo(facts(real.get(i + 1)));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"REDIS_8_8,2", "REDIS_8_8,3", "VALKEY_9_1,3"})
    void givenAJudge_whenDocumentationIsCompared_thenNoOptionIsMissing(Judge judge, int protocol)
            throws IOException {
        start(judge, protocol);
        for (String name : common()) {
            Map<String, Reply> ours = entry(harness.call(client, "COMMAND", "DOCS", name));
            Map<String, Reply> real = entry(theirs.call("COMMAND", "DOCS", name));
            Set<String> missing = options(name, real);
            missing.removeAll(options(name, ours));
            softly.assertThat(missing).as("missing options").isEmpty();
            if (judge == (VALKEY_SYNTAX.contains(name) ? Judge.VALKEY_9_1 : Judge.REDIS_8_8)) {
                // The two projects number their releases differently.
                for (String field :
                        judge == Judge.REDIS_8_8
                                ? List.of("since", "group", "arguments")
                                : List.of("arguments")) {
                    softly.assertThat(facts(withoutLaterOptions(name, ours.get(field))))
                            .as("%s %s", name, field)
                            .isEqualTo(facts(real.get(field)));
                }
            }
        }
        softly.assertAll();
    }

    /// Requires and removes the options of Redis 8.10, which no judge has.
    private static @Nullable Reply withoutLaterOptions(String name, @Nullable Reply field) {
        if (!name.startsWith("xread") || field == null || field.elements().isEmpty()) {
            return field;
        }
        List<Reply> older = new ArrayList<>(field.elements());
        for (String token : List.of("MAXCOUNT", "MAXSIZE")) {
            assertThat(older.removeIf(each -> facts(each).contains(token))).as(token).isTrue();
        }
        return new Reply(field.type(), field.text(), older);
    }

    @Test
    void givenTheCommandsOfANode_whenAllDocumentationIsRead_thenItHasExactlyThose() {
        var documented = new TreeSet<String>();
        addDocumented(harness.call(client, "COMMAND", "DOCS"), documented);
        assertThat(documented)
                .as("add new commands to bin/lib/command-docs.own")
                .isEqualTo(Peer.names(harness.call(client, "COMMAND", "LIST")));
    }

    private static void addDocumented(Reply docs, Set<String> names) {
        docs.fields()
                .forEach((name, entry) -> {
                    assertThat(entry.fields()).as(name).containsKeys("summary", "since", "group");
                    names.add(name);
                    Reply subcommands = entry.fields().get("subcommands");
                    if (subcommands != null) {
                        addDocumented(subcommands, names);
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void givenEachCommandWithAnyArguments_whenItsKeysAreAskedFor_thenTheyAreTheSame(int version)
            throws IOException {
        start(Judge.REDIS_8_8, version);
        var random = new Random(SEED);
        String[] words = {"a", "b", "1", "2", "get", "keys", "0", ""};

        for (String name : common()) {
            for (int i = 0; i < 6; i++) {
                List<String> command = new ArrayList<>();
                command.add("COMMAND");
                boolean plain = random.nextBoolean();
                command.add(plain ? "GETKEYS" : "GETKEYSANDFLAGS");
                command.addAll(List.of(name.split("\\|")));
                for (int left = 1 + random.nextInt(6); left > 0; left--) {
                    command.add(words[random.nextInt(words.length)]);
                }
                softly.assertThat(harness.call(client, command))
                        .as("-Dseed=%d %s", SEED, command)
                        .isEqualTo(theirs.call(command));
            }
        }
        softly.assertAll();
    }

    /// {@return the tokens in the arguments of an entry, each after the command's name}
    private static Set<String> options(String command, Map<String, Reply> entry) {
        var options = new TreeSet<String>();
        Reply token = entry.get("token");
        if (token != null) {
            options.add(command + " " + token.string().toUpperCase(Locale.ROOT));
        }
        Reply arguments = entry.get("arguments");
        if (arguments != null) {
            arguments
                    .elements()
                    .forEach(argument -> options.addAll(options(command, argument.fields())));
        }
        return options;
    }

    /// {@return a reply without the texts for people, which each server words in its own way}
    private static String facts(@Nullable Reply reply) {
        if (reply == null || reply.elements().isEmpty()) {
            return String.valueOf(reply);
        }
        List<String> facts = new ArrayList<>();
        for (Iterator<Reply> elements = reply.elements().iterator(); elements.hasNext(); ) {
            Reply element = elements.next();
            if (element.string().matches("notes|summary")) {
                elements.next();
            } else {
                facts.add(facts(element));
            }
        }
        return reply.type() + facts.toString();
    }

    private static Map<String, Reply> entry(Reply docs) {
        return docs.elements().get(1).fields();
    }
}
