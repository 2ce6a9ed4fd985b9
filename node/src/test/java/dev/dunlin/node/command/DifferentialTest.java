// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.testkit.CheckedNodes;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.RedisServer;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Random commands to a node of ours and to each [Judge]: the replies must be equal, and so must the keys in the end.
///
/// A failure prints its seed; `-Dseed=N` repeats it. `-Ddifferential.commands=1000000` is the long form, and `-Ddifferential.family=SETS`
/// runs one family only. `-Ddifferential.judge=VALKEY_9_1` compares with one judge only.
@SuppressWarnings("NullAway.Init") // It does not know how JUnit fills a parameterized class.
@Tag("long-run")
@ParameterizedClass
@MethodSource("judges")
@CheckedNodes
class DifferentialTest {
    private static final int COMMANDS = Repetition.of("differential.commands", 6_000, 25_000);
    private static final int ROUND = 25_000;

    /// The short form sends so many to the judges besides the newest Redis.
    private static final int COMMANDS_OF_OTHERS =
            Repetition.of("differential.commands", 2_000, 25_000);

    /// Scripts send only one in so many: what they add is the conversion of replies.
    private static final int SCRIPTS_PART = 5;

    private static final String JUDGE = System.getProperty("differential.judge", ".*");
    private static final String FAMILY = System.getProperty("differential.family", "");
    private static final long SEED = Seeds.LONG_RUN;
    private static final int DATABASES = CommandHarness.DATABASES;

    @TempDir static Path folder;

    /// Closing it also checks that no block of native memory has leaked.
    @AutoClose private static Node node;

    private static RedisServer redis;
    private static Peer peer;

    @Parameter private Judge judge;

    /// A server that is named takes the place of the first judge.
    static List<Judge> judges() {
        return Arrays.stream(Judge.values())
                .filter(judge -> judge.name().matches(JUDGE))
                .limit(Judge.isNamed() ? 1 : Long.MAX_VALUE)
                .toList();
    }

    private int commands() {
        return judge == Judge.REDIS_8_8 ? COMMANDS : COMMANDS_OF_OTHERS;
    }

    @BeforeParameterizedClassInvocation
    static void startJudge(Judge judge) throws IOException {
        String[] directives = {"--databases", "" + DATABASES};
        redis =
                Judge.isNamed()
                        ? Judge.startOldest(folder, directives)
                        : judge.start(folder, directives);
        try (var client = new RespConnection(redis.port())) {
            peer = Peer.of(client);
        }
    }

    @AfterParameterizedClassInvocation
    static void stopJudge() {
        if (redis != null) {
            redis.close();
        }
    }

    @BeforeAll
    static void start() throws Exception {

        // Without save points, like the other server.
        node =
                TestNodes.start(
                        folder,
                        "save",
                        "",
                        "databases " + DATABASES,
                        "io-transport nio",
                        "enable-debug-command yes");
    }

    /// {@return all families that the server beside us knows, or the one that is wanted}
    static List<Family> families() {
        List<Family> families = new ArrayList<>(List.of(CommandGenerator.values()));
        families.addAll(LaterCommands.knownTo(peer));
        families.removeIf(family -> !FAMILY.isEmpty() && !family.toString().matches(FAMILY));
        return families;
    }

    @ParameterizedTest
    @MethodSource("families")
    void givenResp2_whenRandomCommandsRunOnBothServers_thenRepliesAndKeysAreEqual(Family family)
            throws IOException {
        try (var ours = new RespConnection(node.port());
                var theirs = new RespConnection(redis.port())) {
            compare(family, commands(), new Socket(ours), new Socket(theirs));
        }
    }

    @ParameterizedTest
    @MethodSource("families")
    void givenResp3_whenRandomCommandsRunOnBothServers_thenRepliesAndKeysAreEqual(Family family)
            throws IOException {
        try (var harness = new CommandHarness(false);
                var theirs = new RespConnection(redis.port())) {
            Client client = harness.client();
            client.resp3(true);
            theirs.call("HELLO", "3");
            compare(
                    family,
                    commands(),
                    new InProcess(harness, client, new ArrayDeque<>()),
                    new Socket(theirs));
        }
    }

    @ParameterizedTest
    @MethodSource("families")
    void givenScripts_whenTheySendRandomCommands_thenRepliesAndKeysAreEqual(Family family)
            throws IOException {
        try (var ours = new RespConnection(node.port());
                var theirs = new RespConnection(redis.port())) {
            compare(
                    family,
                    commands() / SCRIPTS_PART,
                    new ThroughScripts(new Socket(ours), peer),
                    new ThroughScripts(new Socket(theirs), peer));
        }
    }

    private static void compare(
            Family family, int all, DifferentialRun.Server ours, DifferentialRun.Server theirs)
            throws IOException {
        var run = new DifferentialRun(ours, theirs, peer);
        // Keys are compared at the end of each round, and do not grow for ever.
        for (int round = 0; round * ROUND < all; round++) {
            long seed = SEED + round;
            int commands = Math.min(ROUND, all - round * ROUND);
            Collection<String> differences = run.compare(family, new Random(seed), commands);
            assertThat(differences).as("%s, -Dseed=%d", family, seed).isEmpty();
        }
    }

    private record Socket(RespConnection connection) implements DifferentialRun.Server {
        @Override
        public void send(List<List<String>> commands) throws IOException {
            connection.sendAll(commands);
        }

        @Override
        public byte[] readBytes() throws IOException {
            return connection.readBytes();
        }
    }

    /// Runs commands at once and keeps the replies.
    private record InProcess(CommandHarness harness, Client client, Queue<byte[]> replies)
            implements DifferentialRun.Server {
        @Override
        public void send(List<List<String>> commands) {
            for (List<String> command : commands) {
                harness.nowMs = System.currentTimeMillis();
                harness.keyspace.access().time(harness.nowMs);
                replies.add(harness.run(client, command));
            }
            harness.log.clear();
        }

        @Override
        public byte[] readBytes() {
            return replies.remove();
        }
    }
}
