// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.sentinel;

import static dev.dunlin.node.server.RawConnection.once;
import static dev.dunlin.node.server.TestNodes.ask;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.server.TestShard;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.SystemTest;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What clients of one shard see of stuck nodes and of failovers.
@SystemTest
class OneShardFaultsTest {
    private static final int NODE_TIMEOUT_MS = 3000;

    /// Ends when the node has refused a HELLO, which it answers during a script.
    private static final String WRITE_AND_LOOP =
            "redis.call('SET', 'half', 1) while not redis.call('INFO', 'errorstats'):find('errorstat_NOPROTO') do end";

    @AutoClose private final TestShard shard = new TestShard();
    @TempDir private Path dir;

    @Test
    void givenWorkersBehindARelay_whenTheRelayIsStuck_thenTheyTakeNoJob() throws Exception {
        shard.form(dir, NODE_TIMEOUT_MS, _ -> List.of("enable-debug-command yes"));
        Node primary = shard.nodes.getFirst();
        try (var stuck = new RawConnection(shard.primaryPorts.get(1));
                var healthy = new RawConnection(shard.primaryPorts.get(2));
                var sleeper = new RawConnection(shard.nodes.get(1).port())) {
            stuck.send("BRPOP jobs 0\r\n");
            TestNodes.awaitInfo(primary, "blocked_clients", "1");
            healthy.send("BRPOP jobs 0\r\n");
            TestNodes.awaitInfo(primary, "blocked_clients", "2");

            sleeper.send("DEBUG SLEEP 12\r\n");

            TestNodes.awaitInfo(primary, "blocked_clients", "1");
            ask(primary, "LPUSH", "jobs", "first", "second");
            assertThat(healthy.reply()).isEqualTo("[$jobs $first]");
            assertThat(ask(primary, "LLEN", "jobs")).isEqualTo(":1");
        }
    }

    @Test
    void givenAScriptThatHasWritten_whenItDoesNotEnd_thenAReplicaTakesOverWithoutItsWrite()
            throws Exception {
        shard.form(dir, NODE_TIMEOUT_MS, _ -> List.of("busy-reply-threshold 50"));
        Node old = shard.nodes.getFirst();
        try (var worker = new RawConnection(shard.primaryPorts.getFirst());
                var script = new RawConnection(old.port())) {
            worker.send("BRPOP jobs 0\r\n");
            TestNodes.awaitInfo(old, "blocked_clients", "1");

            script.send("EVAL \"" + WRITE_AND_LOOP + "\" 0\r\n");
            Await.until("it is busy", () -> ask(old, "PING").startsWith("-BUSY"));
            try {
                assertThat(shard.sentinel(0, "MASTER")).contains("$name $mymaster");
                Await.until("a replica takes over", () -> shard.isPrimary(1) || shard.isPrimary(2));
                assertThat(worker.isClosedByPeer()).isTrue();
                assertThat(shard.sentinel(0, "GET-MASTER-ADDR-BY-NAME"))
                        .doesNotContain("$" + shard.primaryPorts.getFirst());
            } finally {
                ask(old, "HELLO", "9");
            }

            Await.until("the old primary follows", () -> TestNodes.isSynced(old));
            assertThat(once(shard.replicaPorts.getFirst(), "EXISTS", "half")).isEqualTo(":0");
        }
    }

    @Test
    void givenAScriptThatOnlyReads_whenItDoesNotEnd_thenItIsStoppedAndThePrimaryStays()
            throws Exception {
        shard.form(dir, NODE_TIMEOUT_MS, _ -> List.of("cluster-script-timeout 1"));

        assertThat(once(shard.primaryPorts.get(1), "EVAL", "while true do end", "0"))
                .contains("cluster-script-timeout");
        assertThat(shard.isPrimary(0)).isTrue();
    }

    @Test
    void givenARestartedNode_whenItDoesNotKnowThePrimary_thenItsSentinelPortClosesConnections()
            throws Exception {
        shard.form(dir, NODE_TIMEOUT_MS, _ -> List.of());
        shard.nodes.reversed().forEach(Node::close);

        int port = shard.sentinelPorts.get(1);
        shard.nodes.add(
                TestNodes.clustered(
                        dir.resolve("node1"),
                        "cluster-voters all",
                        "primary-port " + shard.primaryPorts.get(1),
                        "sentinel-port " + port));

        try (var client = new RawConnection(port)) {
            assertThat(client.isClosedByPeer()).isTrue();
        }
    }

    @Test
    void givenBusyWorkersOnEveryNode_whenFailoversArePlanned_thenNoJobIsLost() throws Exception {
        shard.form(dir, 10_000, _ -> List.of());
        Set<String> pushed = ConcurrentHashMap.newKeySet();
        Set<String> taken = ConcurrentHashMap.newKeySet();
        var working = new AtomicBoolean(true);
        var producing = new AtomicBoolean(true);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                List<Future<?>> producers = new ArrayList<>();
                for (int port : shard.primaryPorts) {
                    producers.add(
                            threads.submit(() ->
                                    repeat(
                                            port,
                                            producing,
                                            (client, number) -> {
                                                String job = port + "-" + number;
                                                if (client.call("LPUSH", "jobs", job)
                                                        .startsWith(":")) {
                                                    pushed.add("[$jobs $" + job + "]");
                                                }
                                            })));
                    threads.execute(() ->
                            repeat(
                                    port,
                                    working,
                                    (client, _) -> taken.add(client.call("BRPOP", "jobs", "0.1"))));
                }
                for (int next : List.of(1, 2, 0, 2)) {
                    int before = pushed.size();
                    Await.until("jobs are pushed", () -> pushed.size() > before + 300);
                    Node node = shard.nodes.get(next);
                    Await.until(
                            "it takes over",
                            () ->
                                    shard.isPrimary(next)
                                            || (TestNodes.isSynced(node)
                                                    && ask(node, "CLUSTER", "FAILOVER").isEmpty()));
                }
                producing.set(false);
                for (Future<?> producer : producers) {
                    producer.get();
                }
                Await.until(
                        "the queue is empty",
                        () -> ask(shard.nodes.get(2), "LLEN", "jobs").equals(":0"));
            } finally {
                producing.set(false);
                working.set(false);
            }
        }
        pushed.removeAll(taken);
        assertThat(pushed).isEmpty();
    }

    private interface Step {
        void run(RawConnection client, long number);
    }

    private static void repeat(int port, AtomicBoolean goOn, Step step) {
        long number = 0;
        while (goOn.get()) {
            try (var client = new RawConnection(port)) {
                while (goOn.get()) {
                    step.run(client, number++);
                }
            } catch (UncheckedIOException _) {
                // A failover closes the connection.
            }
        }
    }
}
