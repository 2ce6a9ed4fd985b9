// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.ClusterLoad;
import dev.dunlin.node.server.ProcessCluster;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Sends SIGTERM to nodes of a cluster, each in its own process, while a client writes: what `kubectl delete pod` does.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SystemTest
class PlannedEndTest {

    /// Without a hand-over, slots would be out of service for longer than half of this.
    private static final int NODE_TIMEOUT_MS = 15_000;

    /// Shared, because it takes long to form. Each test leaves it whole.
    @AutoClose private final ProcessCluster cluster = new ProcessCluster();

    @AutoClose private final ProcessCluster mixed = new ProcessCluster();

    @BeforeAll
    void form(@TempDir Path dir) throws Exception {
        cluster.formOfDunlins(
                dir, NODE_TIMEOUT_MS, "--auto-failover-on-shutdown yes", "--save", "3600 1");
    }

    @BeforeEach
    void empty() {
        cluster.awaitWhole();
        cluster.primaries().forEach(primary -> primary.ask("FLUSHALL"));
    }

    /// {@return the acknowledged writes that no node has}
    private static List<String> lost(List<ServerProcess> nodes, Map<String, Long> acknowledged) {
        List<String> lost = new ArrayList<>();
        for (Map.Entry<String, Long> entry : acknowledged.entrySet()) {
            String key = entry.getKey();
            if (key.startsWith("brief:")) {
                continue;
            }
            long found = -1;
            for (ServerProcess node : nodes) {
                String answer =
                        key.startsWith("hash:")
                                ? node.ask("HGET", key, "number")
                                : node.ask("GET", key);
                if (answer.matches("\\$\\d+")) {
                    found = Long.parseLong(answer.substring(1));
                }
            }
            // A write that was not acknowledged may still have been carried out.
            if (found < entry.getValue()) {
                lost.add(key + " acknowledged " + entry.getValue() + " found " + found);
            }
        }
        return lost;
    }

    /// A replica takes over from a dead primary too, but only in a planned failover does it send MFSTART.
    private static void awaitHandOver(ServerProcess primary, ServerProcess replica) {
        Await.until("it has ended", primary::hasEnded);
        assertThat(replica.isPrimary()).isTrue();
        assertThat(replica.ask("CLUSTER", "INFO")).contains("cluster_stats_messages_mfstart_sent:");
    }

    @Test
    void givenAWriter_whenAPrimaryIsToldToEnd_thenItsReplicaTakesOverAndNothingIsLost()
            throws Exception {
        try (var load = new ClusterLoad(cluster.nodes())) {
            for (ServerProcess primary : cluster.primaries().subList(0, Repetition.of(1, 3))) {
                ServerProcess replica = cluster.replicaOf(primary);
                int full = number(replica, "sync_full");
                int partial = number(replica, "sync_partial_ok");
                load.awaitWrites(1000);
                primary.terminate();
                awaitHandOver(primary, replica);
                load.awaitWrites(1000);

                primary.startAgain();
                cluster.awaitWhole();
                assertThat(number(replica, "sync_full")).isEqualTo(full);
                assertThat(number(replica, "sync_partial_ok")).isEqualTo(partial + 1);
            }
            load.end();
            assertThat(lost(cluster.primaries(), load.acknowledged())).isEmpty();
        }
    }

    @Test
    @Tag(Repetition.TAG)
    void givenReplicasThatAreRedisServers_whenAPrimaryIsToldToEnd_thenTheyTakeOver(
            @TempDir Path dir) throws Exception {
        mixed.formMixed(dir, NODE_TIMEOUT_MS);
        try (mixed;
                var load = new ClusterLoad(mixed.nodes())) {
            ProcessCluster.Shard shard = mixed.shardUnder(Kind.DUNLIN);
            ServerProcess primary = shard.primary();
            primary.ask("CONFIG", "SET", "save", "3600 1");
            load.awaitWrites(1000);
            try (var c = new RawConnection(primary.port())) {
                c.send("SHUTDOWN FAILOVER\r\n");
                awaitHandOver(primary, shard.replica());
            }
            load.awaitWrites(1000);

            primary.startAgain();
            mixed.awaitWhole();
            assertThat(shard.replica().info("sync_full")).isEqualTo("0");
            load.end();
            assertThat(lost(mixed.primaries(), load.acknowledged())).isEmpty();
        }
    }

    @Test
    void givenAWholeShard_whenBothAreToldToEnd_thenBothDoAndNothingIsLost() throws Exception {
        try (var load = new ClusterLoad(cluster.nodes())) {
            ServerProcess primary = cluster.primaries().getFirst();
            ServerProcess replica = cluster.replicaOf(primary);
            load.awaitWrites(1000);

            replica.terminate();
            primary.terminate();
            Await.until("both have ended", () -> primary.hasEnded() && replica.hasEnded());

            primary.start();
            replica.start();
            Await.until("both answer", () -> primary.answers() && replica.answers());
            cluster.awaitWhole();
            load.awaitWrites(1000);
            load.end();
            assertThat(lost(cluster.primaries(), load.acknowledged())).isEmpty();
        }
    }

    @Test
    void givenAClientThatKnowsTheOldOwner_whenThatEnds_thenItIsSentOnUntilItAsksNoMore()
            throws Exception {
        ServerProcess node = cluster.primaries().getFirst();
        String key = keyOf(node);
        // The second time it is a replica, which has no slots to hand over.
        for (String role : List.of("primary", "replica")) {
            assertThat(node.isPrimary()).isEqualTo(role.equals("primary"));
            node.terminate();
            try (var c = new RawConnection(node.port())) {
                Await.until("it sends clients on", () -> isMoved(c.call("SET", key, "2")));
                long askUntilNs = System.nanoTime() + 3_000_000_000L;
                while (System.nanoTime() < askUntilNs) {
                    assertThat(isMoved(c.call("SET", key, "2"))).isTrue();
                }
            }
            Await.until("it has ended", node::hasEnded);

            node.startAgain();
            cluster.awaitWhole();
        }
    }

    private static int number(ServerProcess node, String field) {
        return Integer.parseInt(node.info(field));
    }

    private static String keyOf(ServerProcess primary) {
        return IntStream.range(0, 1000)
                .mapToObj(i -> "key" + i)
                .filter(key -> primary.ask("SET", key, "1").equals("+OK"))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isMoved(String reply) {
        return reply.startsWith("-MOVED ");
    }
}
