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
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Replicas as Sentinel clients see them: their port, their listing and their priority.
@SystemTest
class ReplicaPortTest {
    @AutoClose private final TestShard shard = new TestShard();
    @TempDir private Path dir;

    @Test
    void givenAReplicaPort_whenUsed_thenItIsAStandaloneReplicaUnderTheListedAddress()
            throws Exception {
        shard.form(dir, 10_000, _ -> List.of());
        int port = shard.replicaPorts.get(1);
        int primaryPort = shard.primaryPorts.getFirst();
        once(primaryPort, "MSET", "a", "1", "b", "2");

        Await.until("it has the keys", () -> once(port, "MGET", "a", "b").equals("[$1 $2]"));
        assertThat(once(port, "EVAL", "return redis.call('MGET', 'a', 'b')", "0"))
                .isEqualTo("[$1 $2]");
        assertThat(once(port, "ROLE"))
                .startsWith("[$slave $127.0.0.1 :" + primaryPort + " $connected");
        assertThat(once(port, "INFO"))
                .contains("redis_mode:standalone", "master_port:" + primaryPort);
        assertThat(shard.sentinel(2, "REPLICAS")).contains("$name $127.0.0.1:" + port);
        assertThat(once(primaryPort, "ROLE")).contains("$" + port + " ");
        assertThat(once(primaryPort, "INFO", "replication")).contains("port=" + port + ",");
        assertThat(ask(shard.nodes.getFirst(), "ROLE"))
                .contains("$" + shard.nodes.get(1).port() + " ");
        for (int each : shard.replicaPorts) {
            assertThat(once(each, "SET", "a", "2")).startsWith("-READONLY");
            assertThat(once(each, "EVAL", "return redis.call('SET', 'a', 2)", "0"))
                    .startsWith("-READONLY");
        }
        assertThat(once(shard.replicaPorts.getFirst(), "GET", "a")).isEqualTo("$1");
    }

    @Test
    void givenAReader_whenItsReplicaIsPromoted_thenItIsDisconnectedAndOtherReadersStay()
            throws Exception {
        shard.form(dir, 10_000, _ -> List.of());
        try (var promoted = new RawConnection(shard.replicaPorts.get(1));
                var other = new RawConnection(shard.replicaPorts.get(2))) {
            promoted.call("PING");
            other.call("PING");

            assertThat(ask(shard.nodes.get(1), "CLUSTER", "FAILOVER")).isEqualTo("+OK");

            assertThat(promoted.isClosedByPeer()).isTrue();
            String primary = ":" + shard.primaryPorts.get(1) + " ";
            Await.until("the other follows", () -> other.call("ROLE").contains(primary));
        }
    }

    @Test
    void givenNoReplicaMayTakeOver_whenThePrimaryIsGone_thenReadsGoOn() throws Exception {
        shard.form(dir, 2000, _ -> List.of("replica-priority 0"));
        once(shard.primaryPorts.getFirst(), "SET", "a", "1");
        int port = shard.replicaPorts.get(1);
        Await.until("it has the key", () -> once(port, "GET", "a").equals("$1"));
        assertThat(shard.sentinel(0, "FAILOVER")).startsWith("-NOGOODSLAVE");

        shard.nodes.getFirst().close();

        Await.until(
                "it has failed",
                () -> shard.sentinel(1, "MASTER").contains("s_down,o_down,master"));
        Await.holds(
                "no replica takes over", 2000, () -> !shard.isPrimary(1) && !shard.isPrimary(2));
        assertThat(once(port, "GET", "a")).isEqualTo("$1");
        assertThat(shard.sentinel(1, "GET-MASTER-ADDR-BY-NAME"))
                .isEqualTo("[$127.0.0.1 $" + shard.primaryPorts.getFirst() + "]");
    }

    @Test
    void givenPriorities_whenThePrimaryIsReplaced_thenTheLowestTakesOver() throws Exception {
        shard.form(dir, 4000, _ -> List.of("repl-ping-replica-period 3600"));
        // Without priorities, the smaller id would win.
        int preferred =
                TestNodes.id(shard.nodes.get(1)).compareTo(TestNodes.id(shard.nodes.get(2))) > 0
                        ? 1
                        : 2;
        ask(shard.nodes.get(preferred), "CONFIG", "SET", "replica-priority", "50");
        ask(shard.nodes.getFirst(), "CONFIG", "SET", "replica-priority", "10");
        Await.until(
                "the other knows it",
                () -> shard.sentinel(3 - preferred, "REPLICAS").contains("$slave-priority $50"));

        assertThat(shard.sentinel(3 - preferred, "FAILOVER")).isEqualTo("+OK");
        Await.until("the preferred replica takes over", () -> shard.isPrimary(preferred));
        Await.until("the first node follows it", () -> TestNodes.isSynced(shard.nodes.getFirst()));
        Await.until(
                "it takes over again",
                () -> shard.isPrimary(0) || shard.sentinel(preferred, "FAILOVER").isEmpty());
        for (int replica = 1; replica < 3; replica++) {
            Node node = shard.nodes.get(replica);
            Await.until(
                    "it follows the first node",
                    () ->
                            TestNodes.isSynced(node)
                                    && TestNodes.info(node, "master_port")
                                            .equals("" + shard.nodes.getFirst().port()));
        }

        shard.nodes.getFirst().close();
        Await.until("a replica is elected", () -> shard.isPrimary(1) || shard.isPrimary(2));
        assertThat(shard.isPrimary(preferred)).isTrue();
    }

    @Test
    void givenPriorities_whenThePrimaryShutsDown_thenItHandsOverToTheLowest() throws Exception {
        shard.form(dir, 10_000, _ -> List.of());
        int preferred =
                TestNodes.id(shard.nodes.get(1)).compareTo(TestNodes.id(shard.nodes.get(2))) > 0
                        ? 1
                        : 2;
        ask(shard.nodes.get(preferred), "CONFIG", "SET", "replica-priority", "50");
        Await.until(
                "the primary knows it",
                () -> shard.sentinel(0, "REPLICAS").contains("$slave-priority $50"));

        try (var operator = new RawConnection(shard.nodes.getFirst().port())) {
            operator.send("SHUTDOWN NOSAVE FAILOVER\r\n");
            Await.until("a replica takes over", () -> shard.isPrimary(1) || shard.isPrimary(2));
        }

        assertThat(shard.isPrimary(preferred)).isTrue();
    }

    @Test
    void givenMappedPortsAndAHiddenReplica_whenListed_thenTheAnnouncedOnesAreNamed()
            throws Exception {
        shard.form(
                dir,
                10_000,
                node ->
                        List.of(
                                        List.of(
                                                "primary-announce-port 1",
                                                "sentinel-announce-port 2"),
                                        List.of("replica-announce-port 3"),
                                        List.of("replica-announced no"))
                                .get(node));

        assertThat(shard.sentinel(1, "GET-MASTER-ADDR-BY-NAME")).isEqualTo("[$127.0.0.1 $1]");
        assertThat(shard.sentinel(1, "SENTINELS")).contains("$port $2 ");
        assertThat(shard.sentinel(0, "REPLICAS"))
                .contains("$name $127.0.0.1:3 ")
                .containsOnlyOnce("$name ");
        assertThat(ask(shard.nodes.getFirst(), "ROLE"))
                .contains("$" + shard.nodes.get(1).port() + " ");
    }
}
