// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.resources;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.CommandGenerator;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.node.testkit.Shortage;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.Seeds;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A primary and its replica run out of memory at random while they serve random commands, sync, save and rewrite. Either may end. But once
/// there is memory again, nothing stands still, and both hold the same data as their files.
///
/// `-Dshortage.rounds=100` is the long form.
@SystemTest
// Work may fail, and a node may end. A damaged file, a torn snapshot or a failed start is a bug.
@ExpectedErrors({
    Shortage.MESSAGE,
    "internal_error",
    "internal error",
    "had to stop",
    "unexpected error",
    "thread has failed",
    "periodic task failed",
    "event loop step failed",
    "Failed to submit a listener",
    "replication link failed",
    "full sync failed",
    "data set not loaded",
    "diverged",
    "== CRITICAL ==",
    "primary has older data",
    "append-only file cannot be written",
    "append-only file not",
    "append-only file is not complete",
    "cannot create the append-only file"
})
class ReplicationShortageTest {
    private static final int ROUNDS = Integer.getInteger("shortage.rounds", 1);
    private static final int COMMANDS = 150;

    private static final List<CommandGenerator> FAMILIES =
            List.of(
                    CommandGenerator.STRINGS,
                    CommandGenerator.HASHES,
                    CommandGenerator.LISTS,
                    CommandGenerator.SETS,
                    CommandGenerator.SORTED_SETS,
                    CommandGenerator.STREAMS,
                    CommandGenerator.BITMAPS);

    @TempDir private Path dir;
    private final Random random = new Random(Seeds.LONG_RUN);

    private ServerProcess start(Path shortage) throws IOException {
        return new ServerProcess(
                Kind.DUNLIN,
                List.of("-Xmx128m", "-XX:AOTMode=off", Shortage.option(shortage)),
                dir,
                15_000,
                (Object[])
                        "--cluster-enabled no --enable-debug-command yes --appendonly yes --proto-max-bulk-len 1mb"
                                .split(" ", -1));
    }

    @Test
    void givenAllocationsThatFail_whenThereIsMemoryAgain_thenPrimaryReplicaAndFilesHoldTheSame()
            throws Exception {
        Path shortage = dir.resolve("shortage");
        for (int round = 0; round < ROUNDS; round++) {
            try (var primary = start(shortage);
                    var replica = start(shortage)) {
                try {
                    awaitSame(primary, replica);
                    Files.createFile(shortage);
                    work(primary, replica);
                    Files.delete(shortage);

                    awaitSame(primary, replica);
                    assertFilesHoldAll(replica);
                    assertFilesHoldAll(primary);
                    assertThat(primary.log() + replica.log()).contains(Shortage.MESSAGE);
                } catch (AssertionError | UncheckedIOException e) {
                    System.out.println("primary:\n" + primary.log() + "replica:\n" + replica.log());
                    throw new AssertionError(
                            e.getMessage()
                                    + "\nprimary: "
                                    + stateOf(primary)
                                    + "\nreplica: "
                                    + stateOf(replica),
                            e);
                }
            }
        }
    }

    private void work(ServerProcess primary, ServerProcess replica) {
        for (int step = 0; step < 25; step++) {
            try (var c = new RawConnection(primary.port())) {
                switch (random.nextInt(5)) {
                    case 0 -> c.call("CLIENT", "KILL", "TYPE", "replica");
                    case 1 -> c.call("BGSAVE", "SCHEDULE");
                    case 2 -> c.call("BGREWRITEAOF");
                    case 3 ->
                            c.call(
                                    "EVAL",
                                    "redis.call('incr','n') redis.call('setrange','long',600000,'x')",
                                    "0");
                    default -> {
                        c.call(
                                "CONFIG",
                                "SET",
                                "repl-diskless-sync",
                                random.nextBoolean() ? "yes" : "no");
                        replica.ask("REPLICAOF", "NO", "ONE");
                        follow(primary, replica);
                    }
                }
                for (int i = 0; i < COMMANDS; i++) {
                    List<String> command =
                            FAMILIES.get(random.nextInt(FAMILIES.size())).next(random);
                    if (!command.getFirst().equals("CONFIG")) {
                        c.call(command.toArray(String[]::new));
                    }
                }
            } catch (UncheckedIOException closed) {
                assertThat(closed.getCause())
                        .as("a client is answered or disconnected")
                        .isNotInstanceOf(java.net.SocketTimeoutException.class);
            }
        }
    }

    private static void follow(ServerProcess primary, ServerProcess replica) {
        replica.ask("REPLICAOF", "127.0.0.1", Integer.toString(primary.port()));
    }

    private static void awaitSame(ServerProcess primary, ServerProcess replica) {
        Await.until(
                "both hold the same, and no work is left",
                () -> {
                    Stream.of(primary, replica)
                            .filter(ServerProcess::hasEnded)
                            .forEach(ServerProcess::start);
                    follow(primary, replica);
                    return isIdle(primary)
                            && isIdle(replica)
                            && replica.info("master_link_status").equals("up")
                            && digest(replica).equals(digest(primary));
                });
    }

    private static boolean isIdle(ServerProcess node) {
        return node.ask("INFO", "persistence")
                .lines()
                .toList()
                .containsAll(
                        List.of(
                                "loading:0",
                                "rdb_bgsave_in_progress:0",
                                "aof_rewrite_in_progress:0",
                                "aof_rewrite_scheduled:0"));
    }

    private static void assertFilesHoldAll(ServerProcess node) {
        String before = digest(node);
        Await.until("it loads its file", () -> node.ask("DEBUG", "LOADAOF").equals("+OK"));
        assertThat(digest(node)).as("the append-only file").isEqualTo(before);
        Await.until("it saves", () -> node.ask("SAVE").equals("+OK"));
    }

    /// The failures are not the same twice, so a report has to say all that is known.
    private static String stateOf(ServerProcess node) {
        try {
            return node.ask("INFO", "persistence", "replication")
                            .lines()
                            .filter(line ->
                                    line.matches(
                                            ".*(loading|progress|scheduled|status|offset|state=).*"))
                            .toList()
                    + " "
                    + digest(node)
                    + " "
                    + node.log().lines().filter(line -> line.startsWith("no memory")).toList();
        } catch (UncheckedIOException e) {
            return (node.hasEnded() ? "has ended: " : "does not answer: ") + e.getMessage();
        }
    }

    private static String digest(ServerProcess node) {
        return node.ask("DEBUG", "DIGEST");
    }
}
