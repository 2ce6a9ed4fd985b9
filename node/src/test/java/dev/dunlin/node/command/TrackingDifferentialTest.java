// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static dev.dunlin.node.command.CommandGenerator.pick;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs random commands here and on Redis 8.8, with clients on each that use CLIENT TRACKING in all modes, and compares what these
/// clients hear.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TrackingDifferentialTest {
    private static final int COMMANDS = Integer.getInteger("tracking.commands", 4000);
    private static final String END = "end";
    private static final String[] KEYS = {"a", "b", "user:1", "user:2", "job:1"};

    @AutoClose private NodeAndRedis both;

    /// Whether FLUSHALL replies only when it has told all clients, as in Redis 8.
    private boolean repliesLast;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        both = NodeAndRedis.startNewest(folder);
        repliesLast = Peer.of(both.theirs).redis() >= 800;
        // With save points, FLUSHALL replies only when it has saved.
        both.ours.call("CONFIG", "SET", "save", "");
    }

    /// A client with a cache: what it hears besides the replies to its commands.
    private static final class Cache implements AutoCloseable {
        private final RespConnection connection;

        Cache(RespConnection connection) throws IOException {
            this.connection = connection;
            connection.call("HELLO", "3");
        }

        /// {@return all that comes until the reply to the last command, which is an ECHO}
        List<String> call(List<List<String>> commands) throws IOException {
            List<List<String>> all = new ArrayList<>(commands);
            all.add(List.of("ECHO", END));
            connection.sendAll(all);
            List<String> heard = new ArrayList<>();
            while (true) {
                String next = connection.read().toString();
                if (next.contains(END)) {
                    return heard;
                }
                heard.add(next);
            }
        }

        @Override
        public void close() throws IOException {
            connection.close();
        }
    }

    private static List<String> read(Random random) {
        String key = pick(random, KEYS);
        return switch (random.nextInt(6)) {
            case 0, 1, 2 -> List.of("GET", key);
            case 3 -> List.of("MGET", key, pick(random, KEYS));
            case 4 -> List.of("EVAL", "return redis.call('get', KEYS[1])", "1", key);
            default -> List.of("CLIENT", "CACHING", pick(random, "YES", "NO"));
        };
    }

    private static List<String> write(Random random) {
        String key = pick(random, KEYS);
        return switch (random.nextInt(12)) {
            case 0 -> List.of("DEL", key);
            case 1 -> List.of("FLUSHALL");
            case 2 -> List.of("EXPIRE", key, "100");
            case 3 -> List.of("MSET", key, "1", pick(random, KEYS), "2");
            case 4 -> List.of("EVAL", "return redis.call('set', KEYS[1], 'x')", "1", key);
            case 5 -> List.of("GET", key);
            default -> List.of("SET", key, "" + random.nextInt(9));
        };
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ON",
                "ON NOLOOP",
                "ON OPTIN",
                "ON OPTOUT",
                "ON BCAST",
                "ON BCAST NOLOOP PREFIX user: PREFIX job:"
            })
    void givenClientsWithCaches_whenKeysChange_thenTheyHearWhatTheyHearFromRedis(String mode)
            throws IOException {
        var random = new Random(Seeds.LONG_RUN);
        List<String> start = new ArrayList<>(List.of("CLIENT", "TRACKING"));
        start.addAll(List.of(mode.split(" ", -1)));
        both.ours.call("FLUSHALL");
        both.theirs.call("FLUSHALL");
        try (var ours = new Cache(both.another(both.ours));
                var theirs = new Cache(both.another(both.theirs))) {
            assertThat(ours.call(List.of(start))).isEqualTo(theirs.call(List.of(start)));
            for (int i = 0; i < COMMANDS; i++) {
                boolean own = random.nextInt(3) > 0;
                List<String> command = own && random.nextInt(4) > 0 ? read(random) : write(random);
                if (!own) {
                    both.ours.call(command);
                    both.theirs.call(command);
                }
                List<List<String>> said = own ? List.of(command) : List.of();
                List<String> our = ours.call(said);
                List<String> their = theirs.call(said);
                if (repliesLast && command.getFirst().equals("FLUSHALL")) {
                    Collections.sort(our);
                    Collections.sort(their);
                }
                if (!our.equals(their)) {
                    fail("%d %s%n ours   %s%n theirs %s", i, command, our, their);
                }
            }
        }
    }

    @Test
    void givenAnotherClientInResp2_whenItGetsTheMessages_thenTheyAreThoseOfRedis()
            throws IOException {
        List<String> heard = new ArrayList<>();
        for (RespConnection client : List.of(both.ours, both.theirs)) {
            try (var listener = both.another(client);
                    var reader = both.another(client)) {
                String id = listener.call("CLIENT", "ID").text();
                listener.call("SUBSCRIBE", "__redis__:invalidate");
                reader.call("CLIENT", "TRACKING", "ON", "REDIRECT", id);
                reader.call("GET", "k");
                client.call("SET", "k", "1");
                client.call("FLUSHALL");
                heard.add(listener.read() + " " + listener.read());
            }
        }
        assertThat(heard.getFirst()).isEqualTo(heard.getLast());
    }

    @Test
    void givenWrongOptions_whenTrackingBegins_thenTheErrorsAreThoseOfRedis() throws IOException {
        for (String line :
                List.of(
                        "CLIENT TRACKING ON PREFIX a",
                        "CLIENT TRACKING ON BCAST OPTIN",
                        "CLIENT TRACKING ON OPTIN OPTOUT",
                        "CLIENT TRACKING ON REDIRECT 123456",
                        "CLIENT TRACKING ON BCAST PREFIX a PREFIX ab",
                        "CLIENT TRACKING ON BCAST PREFIX a",
                        "CLIENT TRACKING ON BCAST PREFIX ab",
                        "CLIENT TRACKING ON",
                        "CLIENT TRACKINGINFO",
                        "CLIENT GETREDIR",
                        "CLIENT TRACKING OFF",
                        "CLIENT CACHING YES",
                        "CLIENT TRACKING ON OPTIN",
                        "CLIENT CACHING NO",
                        "CLIENT CACHING YES",
                        "CLIENT TRACKINGINFO",
                        "CLIENT TRACKING ON OPTOUT",
                        "CLIENT TRACKING OFF",
                        "CLIENT TRACKINGINFO")) {
            List<String> command = List.of(line.split(" ", -1));
            assertThat(both.ours.call(command)).as(line).isEqualTo(both.theirs.call(command));
        }
    }
}
