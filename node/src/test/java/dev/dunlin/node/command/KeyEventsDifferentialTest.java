// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.testkit.CheckedNodes;
import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs random commands here and on Redis 8.8, with a client on each that subscribes to all keyspace notifications, and compares what
/// these clients hear of each command.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@CheckedNodes
class KeyEventsDifferentialTest {
    private static final int COMMANDS = Integer.getInteger("events.commands", 1000);
    private static final int BATCH = 20;
    private static final String END = "end";

    /// They would end the subscription or hide what follows.
    private static final String NOT_FOR_THIS = "(?i)multi|client|reset|hello|quit|flush.*";

    @AutoClose private NodeAndRedis both;
    private Peer peer;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        both = NodeAndRedis.startNewest(folder);
        peer = Peer.of(both.theirs);
    }

    private RespConnection listener(RespConnection client) throws IOException {
        client.call("FLUSHALL");
        client.call("SELECT", "0");
        client.call("DEBUG", "SET-ACTIVE-EXPIRE", "0");
        client.call(
                "CONFIG",
                "SET",
                "notify-keyspace-events",
                peer.redis() >= 808 ? "KEAmnocSTIV" : "KEAmn");
        RespConnection listener = both.another(client);
        listener.call("PSUBSCRIBE", "*");
        return listener;
    }

    /// What a listener has heard of a command: channel and content of each message.
    private record Heard(boolean failed, List<String> messages) {
        /// {@return the names of the events}
        List<String> events() {
            return messages.stream()
                    .filter(message -> message.startsWith("__keyevent"))
                    .map(message ->
                            message.substring(message.indexOf(':') + 1, message.indexOf(' ')))
                    .toList();
        }
    }

    private static void send(RespConnection client, List<List<String>> commands)
            throws IOException {
        List<List<String>> all = new ArrayList<>();
        for (List<String> command : commands) {
            all.add(command);
            all.add(List.of("PUBLISH", END, ""));
        }
        client.sendAll(all);
    }

    private static Heard hear(RespConnection client, RespConnection listener, List<String> command)
            throws IOException {
        boolean failed = client.read().isError();
        client.read();
        List<String> messages = new ArrayList<>();
        while (true) {
            List<Reply> message = listener.read().elements();
            String text = message.get(2).string() + " " + message.get(3).string();
            if (text.startsWith(END)) {
                return new Heard(failed, messages);
            }
            // XREAD looks for a missing key once more.
            boolean again =
                    text.contains("keymiss")
                            && command.getFirst().startsWith("XREAD")
                            && messages.contains(text);
            if (!again) {
                messages.add(text);
            }
        }
    }

    List<Family> families() {
        List<Family> families = new ArrayList<>(List.of(CommandGenerator.values()));
        families.addAll(LaterCommands.knownTo(peer));
        return families;
    }

    @ParameterizedTest
    @MethodSource("families")
    void givenRandomCommands_whenAllEventsAreHeard_thenTheyAreThoseOfRedis(Family family)
            throws IOException {
        var random = new Random(Seeds.LONG_RUN);
        Map<String, List<String>> differences = new TreeMap<>();
        try (var ourListener = listener(both.ours);
                var theirListener = listener(both.theirs)) {
            for (int i = 0; i < COMMANDS; i += BATCH) {
                List<List<String>> commands =
                        Stream.generate(() -> family.next(random))
                                .filter(command -> !command.getFirst().matches(NOT_FOR_THIS))
                                .limit(BATCH)
                                .toList();
                send(both.ours, commands);
                send(both.theirs, commands);
                boolean sameKeys = true;
                for (List<String> command : commands) {
                    Heard ours = hear(both.ours, ourListener, command);
                    Heard theirs = hear(both.theirs, theirListener, command);
                    // A command that fails may do so before or after it has looked for its keys.
                    boolean equal =
                            ours.failed == theirs.failed
                                    && (ours.failed || ours.messages.equals(theirs.messages));
                    if (sameKeys && !equal && ours.failed == theirs.failed) {
                        String kind =
                                "%s: %s not %s"
                                        .formatted(
                                                command.getFirst(), ours.events(), theirs.events());
                        if (!isKnown(kind)) {
                            differences.putIfAbsent(kind, command);
                        }
                    }
                    sameKeys &= equal;
                }
                if (!sameKeys) {
                    both.ours.call("FLUSHALL");
                    both.theirs.call("FLUSHALL");
                }
            }
        }
        assertThat(differences).as("-Dseed=%d", Seeds.LONG_RUN).isEmpty();
    }

    /// {@return whether the servers are known to tell different events here}
    private boolean isKnown(String kind) {
        // A BITFIELD whose writes all fail may have made or lengthened the key. Redis does not say
        // so, and not to its replicas either.
        boolean failedWrite = kind.matches("(?i)BITFIELD: \\[(new, )?setbit] not \\[(new)?]");
        // Valkey says of a key whose new TTL is over that it has expired. Redis deletes it.
        boolean expired = kind.matches(".*: \\[del] not \\[expired]");
        // Dunlin stores a value whose expiry time is over, and expires it later.
        boolean stored = kind.matches(".*: \\[.*set, expire] not \\[(keymiss|del|expired)?]");
        // In Redis, MSETEX alone has `expire` before `set`.
        boolean order = kind.matches("(?i)MSETEX: \\[.*set, expire] not \\[.*expire, set]");
        // Redis looks up the keys of these two writes as if it only read them.
        boolean missed = kind.matches("(?i)(DELEX|XACKDEL): \\[(expired)?] not \\[.*keymiss]");
        // For Valkey a negative offset of LIMIT counts as 0, where there are no elements otherwise.
        boolean offset = kind.matches("(?i)ZRANGESTORE: \\[(del)?] not \\[(new, )?zrangestore]");
        // It is chance which expired keys these commands find and delete.
        boolean found = kind.matches("(?i)(RANDOMKEY|SCAN): .*expired.*");
        return failedWrite
                || found
                || stored
                || order
                || missed
                || (peer.isValkey() && (expired || offset));
    }
}
