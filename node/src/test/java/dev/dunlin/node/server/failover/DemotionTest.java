// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.failover;

import static dev.dunlin.node.server.TestNodes.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.server.TestShard;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the clients of a shard see when its cluster stops being the active one, and what the shard keeps of a pair.
class DemotionTest {
    @AutoClose final TestShard shard = new TestShard();
    @AutoClose final Opened<RawConnection> connections = new Opened<>();

    private RawConnection after(int port, String... command) {
        var connection = new RawConnection(port);
        connections.add(connection);
        assertThat(connection.call(command)).doesNotStartWith("-");
        return connection;
    }

    @Test
    void givenClientsOfAllKinds_whenDemoted_thenOnlyReadersStayAndSentinelNamesNoPrimary(
            @TempDir Path dir) throws Exception {
        shard.form(dir, 60_000, _ -> List.of());
        Node primary = shard.nodes.getFirst();
        RawConnection operator = after(primary.port(), "STANDBY", "PAIR", "p,active,1,false");
        RawConnection reader =
                after(primary.port(), "EVAL", "return redis.call('GET', 'a')", "1", "a");
        RawConnection worker = after(primary.port(), "PING").send("BRPOP jobs 0\r\n");
        List<RawConnection> moving =
                List.of(
                        worker,
                        after(primary.port(), "SET", "a", "1"),
                        after(primary.port(), "EVAL", "return redis.call('INCR', 'a')", "1", "a"),
                        after(primary.port(), "PUBLISH", "other", "1"),
                        after(primary.port(), "SUBSCRIBE", "paid"),
                        after(shard.nodes.get(1).port(), "SUBSCRIBE", "paid"),
                        after(shard.primaryPorts.get(2), "GET", "a"));
        TestNodes.awaitInfo(primary, "blocked_clients", "1");

        assertThat(operator.call("STANDBY", "DEMOTE", "p,demoted,1,false")).isEqualTo("+OK");
        RawConnection later = after(primary.port(), "SUBSCRIBE", "paid");

        assertThat(worker.reply()).startsWith("-READONLY");
        assertThat(moving).allMatch(RawConnection::isClosedByPeer);
        assertThat(later.call("PING")).contains("pong");
        assertThat(reader.call("GET", "a")).isEqualTo("$2");
        assertThat(operator.call("WAIT", "2", "0")).isEqualTo(":2");
        for (int node = 0; node < 3; node++) {
            assertThat(shard.sentinel(node, "GET-MASTER-ADDR-BY-NAME")).doesNotContain("127.0.0.1");
            assertThat(shard.sentinel(node, "MASTER")).contains("No such master");
        }
        assertThat(operator.call("STANDBY", "ROLE", "p,demoted,1,false", ",none,0,false"))
                .startsWith("-CONFLICT");

        RawConnection listener = after(shard.sentinelPorts.get(1), "SUBSCRIBE", "+switch-master");
        assertThat(operator.call("STANDBY", "ROLE", "p,demoted,1,false", "p,active,2,false"))
                .isEqualTo("+OK");
        assertThat(listener.reply()).contains(" " + shard.primaryPorts.getFirst());
        assertThat(shard.sentinel(1, "GET-MASTER-ADDR-BY-NAME")).contains("127.0.0.1");
    }

    @ParameterizedTest
    @CsvSource({"standby, false", "demoted, false", "standby, true", "demoted, true"})
    void givenAClusterThatIsNotActive_whenItRestartsEmptyOrFromAnOldDump_thenItRefusesWrites(
            String role, boolean oldDump, @TempDir Path dir) throws Exception {
        try (Node node = withId(dir)) {
            assertThat(line(node, "STANDBY PAIR p,active,1,false")).isEqualTo("+OK");
            if (oldDump) {
                assertThat(line(node, "SAVE")).isEqualTo("+OK");
            }
            assertThat(line(node, "STANDBY ROLE p,active,1,false p," + role + ",2,false"))
                    .isEqualTo("+OK");
        }

        try (Node node = withId(dir)) {
            assertThat(line(node, "SET a 1")).contains("READONLY", "standby cluster");
            assertThat(line(node, "STANDBY PAIR ,none,0,false ANSWER ended")).isNotEmpty();
            assertThat(line(node, "STANDBY PAIR q,active,1,false")).startsWith("-CONFLICT");
            assertThat(line(node, "SET a 1")).contains("READONLY", "standby cluster");
        }
    }

    @Test
    void givenAnActiveCluster_whenItRestartsEmpty_thenItHasTheSafeSettingsUntilThePairEnds(
            @TempDir Path dir) throws Exception {
        try (Node node = withId(dir)) {
            assertThat(line(node, "STANDBY PAIR p,active,1,false")).isEqualTo("+OK");
        }

        try (Node node = withId(dir)) {
            assertThat(line(node, "SET a 1")).startsWith("-READONLY This shard has no role");
            assertThat(line(node, "CONFIG GET standby-remote-demotion")).contains("$no");
            assertThat(line(node, "STANDBY PAIR ,none,0,false ANSWER ended")).isEqualTo("+OK");
            assertThat(line(node, "CONFIG GET standby-remote-demotion")).contains("$yes");
            assertThat(line(node, "CONFIG GET standby-require-role")).contains("$no");
            assertThat(line(node, "STANDBY PAIR q,active,1,false")).isEqualTo("+OK");
        }

        try (Node node = withId(dir, "standby-require-role no")) {
            assertThat(line(node, "SET a 1")).as("a chosen value stays").isEqualTo("+OK");
        }
    }

    /// Starts or restarts a cluster of one node that saves no data by itself.
    private static Node withId(Path dir, String... directives) throws Exception {
        Node node = TestNodes.withAllSlots(dir, "save", "", List.of(directives));
        Await.until("it has an id", () -> line(node, "CLUSTER INFO").contains("cluster_id:"));
        return node;
    }

    @Test
    void givenAStandby_whenASlotGoesToANewNode_thenThatIsAStandbyWithoutTheKeys(@TempDir Path dir)
            throws Exception {
        try (Node old = withId(dir.resolve("old"));
                Node added = TestNodes.clustered(dir.resolve("added"))) {
            assertThat(line(old, "STANDBY ROLE ,none,0,false p,standby,1,false")).isEqualTo("+OK");
            TestNodes.meet(List.of(old, added));

            Await.until(
                    "it waits for its keys",
                    () -> {
                        // Until the two epochs differ, a heartbeat can take the slot back.
                        line(added, "CLUSTER BUMPEPOCH");
                        line(added, "CLUSTER SETSLOT 15495 NODE " + TestNodes.id(added));
                        return line(added, "GET a").startsWith("-LOADING");
                    });
            assertThat(line(added, "SET a 1")).contains("READONLY", "standby cluster");
        }
    }

    @Test
    void givenAnAnswerWithoutAFeed_whenReplicatedAndReloaded_thenItStaysUntilAReset(
            @TempDir Path dir) throws Exception {
        shard.form(
                dir, 60_000, _ -> List.of("standby-ask-partner yes", "enable-debug-command yes"));
        Node primary = shard.nodes.getFirst();
        Node replica = shard.nodes.get(1);
        assertThat(line(primary, "STANDBY PAIR ,none,0,false ANSWER maybe")).contains("syntax");

        assertThat(line(primary, "STANDBY PAIR ,none,0,false ANSWER unreached")).isEqualTo("+OK");
        Await.until(
                "the replica has it",
                () -> line(replica, "INFO cluster").contains("answer:unreached"));
        for (String command :
                List.of(
                        "STANDBY PAIR ,none,0,false ANSWER ended",
                        "CHANGEFEED ON",
                        "CHANGEFEED OFF",
                        "DEBUG RELOAD")) {
            assertThat(line(primary, command)).isEqualTo("+OK");
        }

        assertThat(line(primary, "INFO cluster")).contains("answer:ended");
        Await.until("it is reset", () -> line(replica, "CLUSTER RESET HARD").equals("+OK"));
        assertThat(line(replica, "INFO cluster")).contains("answer:not-asked");
    }

    @Test
    void givenARequiredRole_whenAShardHasNone_thenItRefusesWritesUnlessItWasInUse(@TempDir Path dir)
            throws Exception {
        shard.form(dir, 60_000, _ -> List.of());
        shard.nodes.forEach(node -> line(node, "CONFIG SET standby-require-role yes"));
        Node primary = shard.nodes.getFirst();
        assertThat(line(primary, "SET a 1")).startsWith("-READONLY This shard has no role");
        assertThat(
                        after(primary.port(), "GET", "a")
                                .call("EVAL", "return redis.call('INCR', 'a')", "1", "a"))
                .contains("no role");
        assertThat(shard.sentinel(1, "MASTER")).contains("No such master");

        for (String command :
                List.of(
                        "CONFIG SET standby-require-role no",
                        "SET a 1",
                        "CONFIG SET standby-require-role yes",
                        "SET a 2")) {
            assertThat(line(primary, command)).isEqualTo("+OK");
        }
        Await.until(
                "the replica knows that it is in use",
                () -> line(shard.nodes.get(1), "CHANGEFEED STATE").contains("answer=clear"));

        assertThat(line(primary, "FLUSHALL")).isEqualTo("+OK");
        assertThat(line(primary, "SET a 3")).isEqualTo("+OK");
    }
}
