// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A data set is loaded into a cluster whose nodes.conf disagrees about its slots. redis-server shows what should happen where
/// both do the same.
@SystemTest
class LoadedSlotsTest {

    /// Slots of the keys `b`, `c`, `bar`, `foo`.
    private static final List<Integer> SLOTS = List.of(3300, 7365, 5061, 12182);

    @TempDir private Path dir;

    /// {@return a node that owns all slots, has saved four keys, and was stopped}
    private ServerProcess withData(Kind kind) throws Exception {
        var server =
                new ServerProcess(kind, dir, 15_000, "--cluster-require-full-coverage no")
                        .answering();
        server.ask("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        for (String key : List.of("b", "c", "bar", "foo")) {
            Await.until("it takes writes", () -> server.ask("SET", key, "1").equals("+OK"));
        }
        server.shutDown();
        return server;
    }

    private static List<String> mySlots(ServerProcess server) {
        String line =
                server.ask("CLUSTER", "NODES")
                        .lines()
                        .filter(each -> each.contains("myself"))
                        .findFirst()
                        .orElseThrow();
        String[] words = line.split(" ", -1);
        return Arrays.stream(words).skip(8).sorted().toList();
    }

    @ParameterizedTest
    @EnumSource
    void givenKeysOfSlotsThatNobodyOwns_whenStarted_thenTheNodeTakesThem(Kind kind)
            throws Exception {
        try (var server = withData(kind)) {
            Files.delete(server.home().resolve("nodes.conf"));
            server.start();
            Await.until("it serves", server::answers);

            Await.until("it answers for them", () -> server.ask("GET", "foo").equals("$1"));
            assertThat(mySlots(server))
                    .containsExactlyElementsOf(SLOTS.stream().map(s -> "" + s).sorted().toList());
        }
    }

    /// Redis marks such slots as importing, from where `redis-cli --cluster fix` brings deleted keys back.
    @Test
    void givenKeysOfSlotsThatAnotherOwns_whenStarted_thenTheyAreSetAsideAndDeleted()
            throws Exception {
        try (var server = withData(Kind.DUNLIN);
                var other = new ServerProcess(Kind.DUNLIN, dir, 15_000).answering()) {
            // Only the answer of a majority shows that the keys are not needed here.
            other.ask("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
            Path file = server.home().resolve("nodes.conf");
            String mine =
                    Files.readString(file)
                            .replace(" connected 0-16383", " connected")
                            .replaceAll(" (cluster|checksum) .*", "");
            Files.delete(server.home().resolve("nodes.conf.synced"));
            Files.writeString(
                    file,
                    other.ask("CLUSTER", "NODES")
                                    .substring(1)
                                    .replace("myself,", "")
                                    .replaceFirst(" \\S*:", " 127.0.0.1:")
                            + mine);
            server.start();
            Await.until("it serves", server::answers);

            Await.until("they are gone", () -> server.ask("DBSIZE").equals(":0"));
            assertThat(mySlots(server)).isEmpty();
            assertThat(server.home().resolve("set-aside")).isNotEmptyDirectory();
        }
    }
}
