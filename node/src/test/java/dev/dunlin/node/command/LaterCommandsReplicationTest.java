// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.testkit.Await;
import dev.dunlin.clusterbus.testkit.Repetition;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Commands that Redis 7.0 lacks, between a node and the newest servers as its primary and as its replica.
@Tag("long-run")
class LaterCommandsReplicationTest {
    private static final int COMMANDS = Repetition.of("differential.commands", 1_500, 25_000);
    private static final String FAMILIES =
            "CONDITIONS|COMPARISONS|BOUNDED_COUNTERS|COUNTED_MEMBERS|POLYGONS|HASH_OPTIONS_LAST";

    @TempDir private Path ourFolder;
    @TempDir private Path theirFolder;

    @ParameterizedTest
    @CsvSource({"REDIS_8_8, true", "REDIS_8_8, false", "VALKEY_9_1, true", "VALKEY_9_1, false"})
    void givenAReplica_whenThePrimaryRunsRandomCommands_thenBothHoldTheSameKeys(
            Judge judge, boolean nodeIsPrimary) throws Exception {
        try (ReferenceServer server = judge.start(theirFolder, "--repl-diskless-sync-delay", "0");
                Node node = TestNodes.start(ourFolder, "repl-diskless-sync-delay", "0");
                var theirs = new RespConnection(server.port());
                var ours = new RespConnection(node.port())) {
            RespConnection primary = nodeIsPrimary ? ours : theirs;
            RespConnection replica = nodeIsPrimary ? theirs : ours;
            replica.call(
                    "REPLICAOF", "127.0.0.1", "" + (nodeIsPrimary ? node.port() : server.port()));
            awaitCopy(primary, replica, "start");
            var random = new Random(Seeds.LONG_RUN);

            for (Family family : LaterCommands.knownTo(Peer.of(theirs))) {
                if (family.toString().matches(FAMILIES)) {
                    for (int i = 0; i < COMMANDS; i++) {
                        List<String> command = family.next(random);
                        if (!command.getFirst().equals("CONFIG")) {
                            primary.call(command);
                        }
                    }
                    awaitCopy(primary, replica, family.toString());

                    Map<String, String> expected = contents(primary);
                    assertThat(expected).hasSizeGreaterThan(2);
                    assertThat(contents(replica))
                            .as("%s, -Dseed=%d", family, Seeds.LONG_RUN)
                            .isEqualTo(expected);
                }
            }
            assertThat(primary.call("INFO", "stats").string()).contains("sync_full:1\r\n");
            assertThat(replica.call("INFO", "stats").string())
                    .contains("unexpected_error_replies:0\r\n");
        }
    }

    private static void awaitCopy(RespConnection primary, RespConnection replica, String mark)
            throws IOException {
        primary.call("SET", "mark", mark);
        Await.until(
                "the replica has the mark " + mark,
                () -> replica.call("GET", "mark").string().equals(mark));
    }

    /// {@return the expiry time and the value of each key; of a hash also the expiry times of its fields}
    private static Map<String, String> contents(RespConnection server) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        for (Reply name : server.call("KEYS", "*").elements()) {
            String key = name.string();
            String type = server.call("TYPE", key).text();
            Reply value = server.call(DifferentialRun.content(type, key));
            List<Reply> elements = value.elements();
            contents.put(
                    key,
                    type
                            + " "
                            + server.call("PEXPIRETIME", key)
                            + " "
                            + (elements.isEmpty() ? value : ""));
            for (int i = 0; i < elements.size(); i += type.equals("set") ? 1 : 2) {
                String element = elements.get(i).string();
                contents.put(
                        key + " " + element,
                        switch (type) {
                            case "hash" ->
                                    elements.get(i + 1)
                                            + " "
                                            + server.call(
                                                    "HPEXPIRETIME", key, "FIELDS", "1", element);
                            // The servers print scores in different ways, and some keep no -0.
                            case "zset" ->
                                    ""
                                            + (Double.parseDouble(
                                                            elements.get(i + 1)
                                                                    .string()
                                                                    .replace("inf", "Infinity"))
                                                    + 0.0);
                            default -> "";
                        });
            }
        }
        return contents;
    }
}
