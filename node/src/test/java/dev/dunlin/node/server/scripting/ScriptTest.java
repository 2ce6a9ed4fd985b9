// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.scripting;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.ServerProcess.Kind;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.SystemTest;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scripts as other clients, replicas, files and the cluster see them. `ScriptDifferentialTest` compares what they do with redis-server.
class ScriptTest {
    private static final String ENDLESS = "while true do end";
    private static final String BUSY =
            "-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";
    private static final String LIBRARY =
            """
            #!lua name=counters
            redis.register_function('hit', function(keys, args)
              return redis.call('INCRBY', keys[1], args[1])
            end)
            """;

    @TempDir private Path dir;

    private static void awaitBusy(Node node) {
        Await.until(
                "others are told that a script runs", () -> ask(node, "PING").startsWith("-BUSY "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"io_uring", "epoll", "nio"})
    void givenAScriptThatNeverEnds_whenOthersAsk_thenTheyHearBusyAndCanEndIt(String transport)
            throws Exception {
        Needs.transport(transport);
        try (Node node =
                        TestNodes.start(dir, "io-transport", transport, "busy-reply-threshold 50");
                var script = new RawConnection(node.port());
                var atOnce = new RawConnection(node.port());
                var other = new RawConnection(node.port())) {
            other.call("SET", "a", "1");
            // This client's command arrives at the same moment as the script, or before.
            atOnce.send("GET a\r\nPING\r\nGE");
            script.send("EVAL \"" + ENDLESS + "\" 0\r\nGET a\r\n");
            atOnce.send("T a\r\n");
            assertThat(atOnce.reply()).isIn("$1", BUSY);
            assertThat(atOnce.reply()).isIn("+PONG", BUSY);
            assertThat(atOnce.reply()).isIn("$1", BUSY);
            awaitBusy(node);

            assertThat(other.call("GET", "a")).startsWith("-BUSY Redis is busy running a script");
            assertThat(other.call("FUNCTION", "KILL")).startsWith("-BUSY");
            // A pipeline that is longer than one piece of the network's.
            other.send("GET a\r\n".repeat(20_000));
            for (int i = 0; i < 20_000; i++) {
                assertThat(other.reply()).startsWith("-BUSY");
            }
            assertThat(other.call("SCRIPT", "KILL")).isEqualTo("+OK");

            assertThat(script.reply()).contains("Script killed by user with SCRIPT KILL");
            assertThat(script.reply()).isEqualTo("$1");
            assertThat(other.call("GET", "a")).isEqualTo("$1");
            assertThat(other.call("SCRIPT", "KILL")).startsWith("-NOTBUSY");
        }
    }

    @SystemTest
    @Test
    void givenAScriptThatHasWritten_whenItNeverEnds_thenOnlyShutdownEndsIt() throws Exception {
        try (var node = ServerProcess.standalone(Kind.DUNLIN, dir, "--busy-reply-threshold 50");
                var script = new RawConnection(node.port());
                var other = new RawConnection(node.port())) {
            String write = "redis.call('set', 'a', 1) redis.log(redis.LOG_WARNING, 'a is set') ";
            script.send("EVAL \"" + write + ENDLESS + "\" 0\r\n");
            // A slow machine can pass the threshold before the write.
            Await.until("it has written", () -> node.log().contains("a is set"));
            Await.until("it is busy", () -> node.ask("PING").startsWith("-BUSY"));

            assertThat(other.call("SCRIPT", "KILL")).startsWith("-UNKILLABLE");
            other.send("SHUTDOWN NOSAVE\r\n");
            assertThat(other.isClosedByPeer()).isTrue();
        }
    }

    @SystemTest
    @Test
    void givenAScriptThatTakesAllMemory_whenRun_thenItFailsAndTheNodeGoesOn() throws Exception {
        try (var node = ServerProcess.standalone(Kind.DUNLIN, dir)) {
            for (String body :
                    List.of(
                            "local t = {} for i = 1, 1e9 do t[i] = {i} end",
                            "local s = 'x' while true do s = s .. s end",
                            "return string.rep('x', 1e9)")) {
                assertThat(node.ask("EVAL", body, "0")).startsWith("-ERR not enough memory");
            }
            assertThat(node.ask("EVAL", "return 1", "0")).isEqualTo(":1");
        }
    }

    @Test
    void givenThousandsOfScripts_whenRun_thenOldOnesAreForgottenWithTheirClasses()
            throws Exception {
        var classes = ManagementFactory.getClassLoadingMXBean();
        try (Node node = TestNodes.start(dir);
                var client = new RawConnection(node.port())) {
            client.call("EVAL", "return 1", "0");
            long before = classes.getLoadedClassCount();
            for (int i = 0; i < 1200; i++) {
                assertThat(client.call("EVAL", "return " + i, "0")).isEqualTo(":" + i);
            }

            assertThat(info(node, "number_of_cached_scripts")).isEqualTo("500");
            assertThat(info(node, "evicted_scripts")).isEqualTo("700");
            Await.until(
                    "their classes are unloaded",
                    () -> {
                        System.gc();
                        return classes.getLoadedClassCount() - before < 1000;
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "no"})
    void givenScriptsAndFunctions_whenReplicatedAndRestarted_thenTheirEffectsAreThere(String log)
            throws Exception {
        Path home = dir.resolve("primary");
        String[] options = {"appendonly", log, "repl-diskless-sync-delay", "0"};
        try (Node primary = TestNodes.start(home, (Object[]) options);
                Node replica =
                        TestNodes.start(
                                dir.resolve("replica"),
                                "replicaof",
                                "127.0.0.1 " + primary.port());
                var client = new RawConnection(primary.port())) {
            TestNodes.awaitLink(replica);
            assertThat(client.call("FUNCTION", "LOAD", LIBRARY)).isEqualTo("$counters");
            assertThat(client.call("FCALL", "hit", "1", "a", "5")).isEqualTo(":5");
            // What is random or depends on the time must be the same everywhere.
            String random = "redis.call('SET', KEYS[1], math.random(1e9) .. redis.call('TIME')[2])";
            client.call("EVAL", random, "1", "b");
            client.call("EVAL", "redis.call('SPOP', KEYS[1]) redis.call('SET', 'c', 1)", "1", "s");
            client.call("WAIT", "1", "10000");

            assertThat(ask(replica, "MGET", "a", "b", "c"))
                    .isEqualTo(client.call("MGET", "a", "b", "c"));
            assertThat(ask(replica, "FUNCTION", "LIST")).contains("$counters");
            assertThat(ask(replica, "FCALL", "hit", "1", "a", "1")).startsWith("-READONLY");
            if (log.equals("no")) {
                client.call("SAVE");
            }
        }
        try (Node again = TestNodes.start(home, (Object[]) options)) {
            Await.until("it serves", () -> ask(again, "PING").equals("+PONG"));
            assertThat(ask(again, "FCALL", "hit", "1", "a", "1")).isEqualTo(":6");
        }
    }

    @Test
    void givenAClusterWithoutAScriptTimeout_whenAScriptNeverEnds_thenItsNodeStaysPrimary()
            throws Exception {
        List<Node> nodes = TestNodes.cluster(dir, 3000);
        try (var script = new RawConnection(nodes.getFirst().port())) {
            Node busy = nodes.getFirst();
            ask(
                    busy,
                    "CONFIG",
                    "SET",
                    "busy-reply-threshold",
                    "50",
                    "cluster-script-timeout",
                    "-1");
            // The slot of `b` is 3300, that of `a` is 15495.
            assertThat(script.call("EVAL", "return redis.call('GET', 'a')", "1", "b"))
                    .contains("Script attempted to access a non local key in a cluster node");
            script.send("EVAL \"" + ENDLESS + "\" 1 b\r\n");
            awaitBusy(busy);

            String before = ask(nodes.get(1), "CLUSTER", "NODES");
            Await.holds(
                    "no node fails",
                    9000,
                    () -> {
                        String seen = ask(nodes.get(1), "CLUSTER", "NODES");
                        assertThat(seen).doesNotContain("fail");
                        assertThat(seen.lines().filter(line -> line.contains("master")).count())
                                .isEqualTo(
                                        before.lines()
                                                .filter(line -> line.contains("master"))
                                                .count());
                        return true;
                    });

            assertThat(ask(busy, "SCRIPT", "KILL")).isEqualTo("+OK");
            assertThat(ask(busy, "SET", "b", "1")).isEqualTo("+OK");
        } finally {
            nodes.forEach(Node::close);
        }
    }
}
