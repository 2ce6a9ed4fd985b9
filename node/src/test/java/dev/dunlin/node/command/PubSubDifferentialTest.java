// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static dev.dunlin.node.command.CommandGenerator.pick;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.RedisServer;
import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The same subscriptions and messages on a node of ours and on Redis 8.8: each client must receive the same bytes.
///
/// A failure prints its seed; `-Dseed=N` repeats it. `-Ddifferential.commands=1000000` is the long form.
@Tag("long-run")
class PubSubDifferentialTest {
    private static final int COMMANDS = Integer.getInteger("differential.commands", 3000);
    private static final int COMMANDS_PER_ROUND = 60;
    private static final String[] NAMES = {"a", "b", "ab", "a b", "", "*"};
    private static final String[] PATTERNS = {"a*", "*", "?b", "[ab]", "", "\\*", "a"};

    @TempDir static Path folder;

    @AutoClose private static Node node;
    @AutoClose private static RedisServer redis;

    @BeforeAll
    static void start() throws Exception {

        redis = Judge.startNewest(folder);
        node = TestNodes.start(folder);
    }

    /// Three clients of one server: two that subscribe, one for each protocol, and one that only publishes and asks.
    private static final class Clients implements AutoCloseable {
        private final List<RespConnection> all = new ArrayList<>();

        Clients(int port) throws IOException {
            for (int i = 0; i < 3; i++) {
                all.add(new RespConnection(port));
            }
            all.get(1).call("HELLO", "3");
        }

        /// {@return what each client receives until everything that follows from the command has arrived}
        List<List<String>> send(int client, List<List<String>> commands, String end)
                throws IOException {
            all.get(client).sendAll(commands);
            // First the sender: when it has its reply, messages to the others are on their way.
            List<List<String>> received = new ArrayList<>(List.of(List.of(), List.of(), List.of()));
            for (int i = 0; i < all.size(); i++) {
                int next = (client + i) % all.size();
                RespConnection connection = all.get(next);
                connection.send(List.of("PING", end));
                received.set(next, connection.readUntil(end + "\r\n").lines().toList());
            }
            return received;
        }

        @Override
        public void close() throws IOException {
            for (RespConnection connection : all) {
                connection.close();
            }
        }
    }

    @Test
    void givenThreeClients_whenTheySubscribeAndPublishAtRandom_thenAllReceiveWhatRedisSends()
            throws IOException {
        var random = new Random(Seeds.LONG_RUN);
        for (int i = 0; i < COMMANDS; i += COMMANDS_PER_ROUND) {
            try (var ours = new Clients(node.port());
                    var theirs = new Clients(redis.port())) {
                List<String> sent = new ArrayList<>();
                for (int j = 0; j < COMMANDS_PER_ROUND; j++) {
                    int client = random.nextInt(3);
                    List<String> command = client == 2 ? asks(random) : subscribes(random);
                    sent.add(client + ": " + command);
                    String end = "end" + j;
                    assertThat(comparable(command, ours.send(client, List.of(command), end)))
                            .as("-Dseed=%d: %s", Seeds.LONG_RUN, sent)
                            .isEqualTo(
                                    comparable(
                                            command, theirs.send(client, List.of(command), end)));
                }
            }
        }
    }

    /// The order in which Redis lists channels, and tells one client of several subscriptions, depends on its hash tables. So does
    /// whether a client gets its own message before or after the reply, on the version.
    private static List<List<String>> comparable(
            List<String> command, List<List<String>> received) {
        boolean ordered = command.size() > 1 && !command.getFirst().contains("PUB");
        return ordered
                ? received
                : received.stream().map(lines -> lines.stream().sorted().toList()).toList();
    }

    private static List<String> subscribes(Random random) {
        return switch (random.nextInt(12)) {
            case 0, 1 -> words(random, "SUBSCRIBE", NAMES);
            case 2, 3 -> words(random, "PSUBSCRIBE", PATTERNS);
            case 4 -> words(random, "SSUBSCRIBE", NAMES);
            case 5 -> words(random, "UNSUBSCRIBE", NAMES);
            case 6 -> words(random, "PUNSUBSCRIBE", PATTERNS);
            case 7 -> words(random, "SUNSUBSCRIBE", NAMES);
            case 8 -> List.of(pick(random, "UNSUBSCRIBE", "PUNSUBSCRIBE", "SUNSUBSCRIBE"));
            case 9 -> List.of("PUBLISH", pick(random, NAMES), "from a subscriber");
            case 10 -> List.of(pick(random, "PING", "SUBSCRIBE", "GET", "CLIENT"), "x", "y");
            default -> List.of("PUBSUB", "NUMSUB", "a", "b");
        };
    }

    private static List<String> asks(Random random) {
        return switch (random.nextInt(9)) {
            case 0, 1, 2 -> List.of("PUBLISH", pick(random, NAMES), "m" + random.nextInt(100));
            case 3 -> List.of("SPUBLISH", pick(random, NAMES), "");
            case 4 -> List.of("PUBSUB", pick(random, "CHANNELS", "SHARDCHANNELS"));
            case 5 -> List.of("PUBSUB", "CHANNELS", pick(random, PATTERNS));
            case 6 -> List.of("PUBSUB", "NUMPAT");
            case 7 -> List.of("PUBSUB", pick(random, "NUMSUB", "SHARDNUMSUB"), "a", "none", "a");
            default ->
                    List.of("PUBSUB", pick(random, "HELP", "NOPE", "NUMPAT", "CHANNELS"), "a", "b");
        };
    }

    private static List<String> words(Random random, String command, String[] from) {
        List<String> words = new ArrayList<>(List.of(command));
        int count = 1 + random.nextInt(3);
        for (int i = 0; i < count; i++) {
            words.add(pick(random, from));
        }
        return words;
    }

    @Test
    void givenATransaction_whenItSubscribesAndPublishes_thenTheBytesAreThoseOfRedis()
            throws IOException {
        List<List<String>> commands =
                List.of(
                        List.of("MULTI"),
                        List.of("SUBSCRIBE", "x", "y"),
                        List.of("UNSUBSCRIBE", "x", "y"),
                        List.of("EXEC"),
                        List.of("CLIENT", "REPLY", "OFF"),
                        List.of("SUBSCRIBE", "z"),
                        List.of("UNSUBSCRIBE", "z"),
                        List.of("CLIENT", "REPLY", "ON"));
        try (var ours = new Clients(node.port());
                var theirs = new Clients(redis.port())) {
            assertThat(ours.send(0, commands, "end")).isEqualTo(theirs.send(0, commands, "end"));
        }
    }

    @Test
    void givenASubscriber_whenItResets_thenItIsAnOrdinaryClientAgain() throws IOException {
        try (var ours = new Clients(node.port());
                var theirs = new Clients(redis.port())) {
            for (List<String> command :
                    List.of(
                            List.of("SUBSCRIBE", "a"),
                            List.of("CLIENT", "ID"),
                            List.of("RESET"),
                            List.of("PUBLISH", "a", "nobody"),
                            List.of("GET", "a"))) {
                List<List<String>> their = theirs.send(0, List.of(command), "end");
                assertThat(ours.send(0, List.of(command), "end"))
                        .as(command.toString())
                        .isEqualTo(their);
            }
        }
    }
}
