// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.DataSetText.Detail;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.RedisServer;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A primary runs random commands of every family that creates data. It has two replicas: a node, and one of the newest servers. They must hold the
/// same, also after they have saved and loaded their data. If the primary is a node, it must hold that too.
///
/// The log of a Redis or Valkey primary leaves out some changes of consumer groups, so its replicas can differ from it.
@Tag("long-run")
class LaterCommandsReplicationTest {
    private static final int COMMANDS = Repetition.of("differential.commands", 500, 25_000);
    private static final int ROUND = 25_000;
    private static final String FAMILY = System.getProperty("differential.family", ".*");
    private static final String[] OURS = {
        "repl-diskless-sync-delay",
        "0",
        "enable-debug-command",
        "yes",
        "repl-backlog-size",
        "64mb",
        "save",
        ""
    };

    @TempDir private Path primaryFolder;
    @TempDir private Path ourFolder;
    @TempDir private Path theirFolder;

    @ParameterizedTest
    @EnumSource(names = {"REDIS_8_8", "VALKEY_9_1"})
    void givenANodeAsPrimary_whenItRunsRandomCommands_thenAllHoldTheSame(Judge judge)
            throws Exception {
        try (Node primary = TestNodes.start(primaryFolder, (Object[]) OURS)) {
            replicate(judge, primary.port(), true);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS_8_8", "VALKEY_9_1"})
    void givenAnotherServerAsPrimary_whenItRunsRandomCommands_thenItsReplicasHoldTheSame(
            Judge judge) throws Exception {
        try (RedisServer primary = judge.start(primaryFolder, "--repl-diskless-sync-delay", "0")) {
            replicate(judge, primary.port(), false);
        }
    }

    private void replicate(Judge judge, int primaryPort, boolean primaryIsNode) throws Exception {
        try (RedisServer server = judge.start(theirFolder);
                Node node = TestNodes.start(ourFolder, (Object[]) OURS);
                var primary = new RespConnection(primaryPort);
                var theirs = new RespConnection(server.port());
                var ours = new RespConnection(node.port())) {
            primary.call("CONFIG", "SET", "proto-max-bulk-len", "1mb");
            for (RespConnection replica : List.of(ours, theirs)) {
                replica.call("REPLICAOF", "127.0.0.1", "" + primaryPort);
                awaitCopy(primary, replica, "start");
            }
            var random = new Random(Seeds.LONG_RUN);
            for (Family family : RandomCommands.familiesWithData(Peer.of(theirs))) {
                for (int sent = 0;
                        sent < COMMANDS && family.toString().matches(FAMILY);
                        sent += ROUND) {
                    RandomCommands.write(primary, family, random, Math.min(ROUND, COMMANDS - sent));
                    RandomCommands.keepForLong(primary);
                    awaitCopy(primary, ours, family + " " + sent);
                    awaitCopy(primary, theirs, family + " " + sent);
                    Detail detail =
                            judge == Judge.VALKEY_9_1
                                    ? Detail.OF_VALKEY_REPLICA
                                    : Detail.OF_REDIS_REPLICA;
                    DataSetText.assertSame(
                            family + " beside the other replica",
                            DataSetText.of(ours, detail),
                            DataSetText.of(theirs, detail));
                    if (primaryIsNode) {
                        DataSetText.assertSame(
                                family + " beside the primary",
                                DataSetText.of(ours, Detail.OF_LOG),
                                DataSetText.of(primary, Detail.OF_LOG));
                    }
                    checkReload(family, ours);
                    primary.call("FLUSHALL");
                }
            }

            for (RespConnection replica : List.of(ours, theirs)) {
                assertThat(replica.call("INFO", "commandstats").string().lines())
                        .filteredOn(line -> line.matches(".*failed_calls=[1-9].*"))
                        .isEmpty();
                assertThat(replica.call("INFO", "stats").string().lines())
                        .contains("unexpected_error_replies:0");
            }
            assertThat(primary.call("INFO", "stats").string().lines()).contains("sync_full:2");
        }
    }

    private static void checkReload(Family family, RespConnection node) throws IOException {
        Map<String, String> before = DataSetText.of(node, Detail.EXACT);
        assertThat(node.call("DEBUG", "RELOAD").text()).isEqualTo("OK");
        DataSetText.assertSame(
                family + " after a save and load", DataSetText.of(node, Detail.EXACT), before);
    }

    private static void awaitCopy(RespConnection primary, RespConnection replica, String mark)
            throws IOException {
        primary.call("SET", "mark", mark);
        Await.until(
                "the replica has the mark " + mark,
                () -> replica.call("GET", "mark").string().equals(mark));
    }
}
