// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// HELLO, AUTH, CLIENT and the like, sent to a node of ours and to Redis 8.8, both with a
/// password: the replies must be equal.
///
/// A failure prints its seed; `-Dseed=N` repeats it. `-Ddifferential.commands=1000000` is the long form.
@Tag("long-run")
class ConnectionDifferentialTest {
    private static final int COMMANDS = Integer.getInteger("differential.commands", 6000);
    private static final long SEED = Seeds.LONG_RUN;
    private static final int COMMANDS_PER_CONNECTION = 40;
    private static final String END = "the-end";
    private static final int DATABASES = 4;

    @TempDir static Path folder;

    @AutoClose private static Node node;
    @AutoClose private static RedisServer redis;
    private static Peer peer;
    private static KnownDifferences known;

    @BeforeAll
    static void start() throws Exception {

        redis =
                Judge.startNewest(
                        folder,
                        "--databases",
                        "" + DATABASES,
                        "--requirepass",
                        ConnectionGenerator.PASSWORD);
        try (var client = new RespConnection(redis.port())) {
            client.call("AUTH", ConnectionGenerator.PASSWORD);
            peer = Peer.of(client);
            known = new KnownDifferences(peer);
        }
        // Without save points, like the other server.
        node =
                TestNodes.start(
                        folder,
                        "save",
                        "",
                        "databases",
                        DATABASES,
                        "io-transport nio",
                        "requirepass",
                        ConnectionGenerator.PASSWORD);
    }

    /// Each new connection begins without a password, with one, or with one in RESP3.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "AUTH " + ConnectionGenerator.PASSWORD,
                "HELLO 3 AUTH default " + ConnectionGenerator.PASSWORD
            })
    void givenFreshConnections_whenRandomCommandsRunOnBothServers_thenRepliesAreEqual(
            String greeting) throws IOException {
        var random = new Random(SEED);
        for (int i = 0; i < COMMANDS; i += COMMANDS_PER_CONNECTION) {
            try (var ours = new RespConnection(node.port());
                    var theirs = new RespConnection(redis.port())) {
                List<List<String>> sent = new ArrayList<>();
                if (!greeting.isEmpty()) {
                    compare(List.of(greeting.split(" ", -1)), sent, ours, theirs);
                }
                boolean same = true;
                for (int j = 0; same && j < COMMANDS_PER_CONNECTION; j++) {
                    List<String> command = ConnectionGenerator.next(random);
                    same =
                            isStrange(command)
                                    || isLoginAfterMulti(command, sent)
                                    || compare(command, sent, ours, theirs);
                }
            }
        }
    }

    /// {@return whether both connections are still in the same state}
    private static boolean compare(
            List<String> command,
            List<List<String>> sent,
            RespConnection ours,
            RespConnection theirs)
            throws IOException {
        sent.add(command);
        Reply our = call("our node", ours, sent);
        Reply their = call("redis-server", theirs, sent);
        if (isHalfDone(command) && (our.isError() || their.isError())) {
            return false;
        }
        if (!known.acceptable(command, our, their) && !acceptableInExec(sent, our, their)) {
            fail(
                    "-Dseed=%d: %s%n ours   %s%n theirs %s%n after %s",
                    SEED, command, our, their, sent);
        }
        return our.isError() == their.isError();
    }

    /// {@return whether each result of an EXEC is acceptable for one of the commands before it}
    private static boolean acceptableInExec(List<List<String>> sent, Reply our, Reply their) {
        int results = our.elements().size();
        return sent.getLast().equals(List.of("EXEC"))
                && results > 0
                && results == their.elements().size()
                && IntStream.range(0, results)
                        .allMatch(i ->
                                sent.stream()
                                        .anyMatch(command ->
                                                known.acceptable(
                                                        command,
                                                        our.elements().get(i),
                                                        their.elements().get(i))));
    }

    /// In a transaction, Redis 8 does not reply to a wrong password.
    private static boolean isLoginAfterMulti(List<String> command, List<List<String>> sent) {
        return command.stream().anyMatch("auth"::equalsIgnoreCase)
                && sent.contains(List.of("MULTI"));
    }

    /// In a transaction, Valkey refuses CLIENT REPLY. It also does not tell an unauthenticated client which commands it has.
    private static boolean isStrange(List<String> command) {
        return switch (command.getFirst()) {
            case "MULTI", "NOSUCH" -> peer.isValkey();

            default -> false;
        };
    }

    /// HELLO of 7.0 follows its options one by one until one is wrong. Later servers, and ours, check all of them first.
    private static boolean isHalfDone(List<String> command) {
        return peer.redis() < 702
                && command.getFirst().equalsIgnoreCase("hello")
                && command.size() > 4;
    }

    private static Reply call(String who, RespConnection server, List<List<String>> sent)
            throws IOException {
        try {
            return server.call(sent.getLast());
        } catch (IOException e) {
            throw new IOException("-Dseed=%d: %s does not answer %s".formatted(SEED, who, sent), e);
        }
    }

    /// After CLIENT REPLY there are fewer replies than commands, so only the whole output can be compared.
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void givenPipelinesWithReplyOffAndSkip_whenTheyRunOnBothServers_thenTheSameRepliesAreLeft(
            int protocol) throws IOException {
        var random = new Random(SEED);
        for (int i = 0; i < COMMANDS / 20; i++) {
            List<List<String>> pipeline = new ArrayList<>();
            for (int j = random.nextInt(12); j > 0; j--) {
                List<String> command = pipelined(random);
                if (!isStrange(command)) {
                    pipeline.add(command);
                }
            }
            pipeline.add(List.of("DISCARD"));
            pipeline.add(List.of("AUTH", ConnectionGenerator.PASSWORD));
            compareReplies(protocol, pipeline);
        }
    }

    /// Valkey 9.1 refuses CLIENT REPLY there. A SKIP inside a transaction stays in effect after a later OFF, so it suppresses the reply to the command after EXEC.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "CLIENT REPLY SKIP,CLIENT REPLY OFF,CLIENT REPLY SKIP,CLIENT REPLY ON",
                "CLIENT REPLY OFF,CLIENT REPLY SKIP,CLIENT REPLY ON",
                "CLIENT REPLY SKIP,CLIENT REPLY ON",
                "CLIENT REPLY SKIP,CLIENT REPLY OFF"
            })
    void givenReplyModesInATransaction_whenItRuns_thenTheSameRepliesAreLeft(String commands)
            throws IOException {
        assumeTrue(!peer.isValkey(), "it has no reply modes in transactions");
        List<List<String>> pipeline = new ArrayList<>();
        pipeline.add(List.of("MULTI"));
        for (String command : commands.split(",", -1)) {
            pipeline.add(List.of(command.split(" ", -1)));
        }
        pipeline.add(List.of("EXEC"));
        pipeline.add(List.of("PING", "1"));
        pipeline.add(List.of("PING", "2"));
        compareReplies(2, pipeline);
    }

    private static void compareReplies(int protocol, List<List<String>> pipeline)
            throws IOException {
        pipeline.add(List.of("CLIENT", "REPLY", "ON"));
        pipeline.add(List.of("PING", END));
        assertThat(replies(node.port(), protocol, pipeline))
                .as("-Dseed=%d: %s", SEED, pipeline)
                .isEqualTo(replies(redis.port(), protocol, pipeline));
    }

    private static List<String> pipelined(Random random) {
        return switch (random.nextInt(10)) {
            case 0 -> List.of("CLIENT", "REPLY", "OFF");
            case 1, 2 -> List.of("CLIENT", "REPLY", "SKIP");
            case 3 -> List.of("CLIENT", "REPLY", "ON");
            case 4 -> List.of("MULTI");
            case 5 -> List.of("EXEC");
            case 6 -> List.of("RESET");
            case 7 -> List.of("NOSUCH", "x");
            case 8 -> List.of("HELLO", "" + (2 + random.nextInt(2)), "NOSUCH");
            default -> List.of("PING", "" + random.nextInt(100));
        };
    }

    private static String replies(int port, int protocol, List<List<String>> pipeline)
            throws IOException {
        try (var connection = new RespConnection(port)) {
            String password = ConnectionGenerator.PASSWORD;
            connection.call("HELLO", "" + protocol, "AUTH", "default", password);
            connection.sendAll(pipeline);
            return connection.readUntil("$" + END.length() + "\r\n" + END + "\r\n");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "OPTIN OPTOUT",
                "BCAST OPTIN",
                "BCAST OPTOUT NOLOOP",
                "PREFIX a",
                "PREFIX",
                "REDIRECT",
                "REDIRECT x",
                "REDIRECT 99999999",
                "nosuch"
            })
    void givenTrackingOptionsThatDoNotGoTogether_whenTurnedOn_thenBothServersSaySo(String options)
            throws IOException {
        List<String> command = new ArrayList<>(List.of("CLIENT", "TRACKING", "ON"));
        command.addAll(List.of(options.split(" ", -1)));
        try (var ours = new RespConnection(node.port());
                var theirs = new RespConnection(redis.port())) {
            ours.call("AUTH", ConnectionGenerator.PASSWORD);
            theirs.call("AUTH", ConnectionGenerator.PASSWORD);

            Reply their = theirs.call(command);
            assertThat(their.isError()).isTrue();
            assertThat(ours.call(command)).isEqualTo(their);
        }
    }

    @Test
    void givenHelp_whenAsked_thenOnlyTheLinesOfNewerSubcommandsAreMore(@TempDir Path oldFolder)
            throws IOException {
        // Later servers have other texts.
        try (RedisServer old = Judge.REDIS_7_0.start(oldFolder);
                var ours = new RespConnection(node.port());
                var theirs = new RespConnection(old.port())) {
            ours.call("AUTH", ConnectionGenerator.PASSWORD);

            List<Reply> more = new ArrayList<>(ours.call("CLIENT", "HELP").elements());
            List<Reply> less = theirs.call("CLIENT", "HELP").elements();

            more.removeAll(less);
            assertThat(more.stream().map(Reply::text))
                    .containsExactly(
                            "CAPA <option> [options...]",
                            "    Say what this client can do. Options are:",
                            "    * REDIRECT: follow a replica to its primary.",
                            "SETINFO <option> <value>",
                            "    Set client meta attr. Options are:",
                            "    * LIB-NAME: the client lib name.",
                            "    * LIB-VER: the client lib version.",
                            "NO-TOUCH (ON|OFF)",
                            "    Will not touch LRU/LFU stats when this mode is on.",
                            "DURABILITY (ON|OFF)",
                            "    Whether replies wait for the commit in lossless mode (default: ON).",
                            "IMPORT-SOURCE (ON|OFF)",
                            "    See expired keys, while the node is in import-mode.");
            assertThat(ours.call("CLIENT", "HELP").elements()).containsSubsequence(less);
        }
    }
}
