// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.cluster;

import static dev.dunlin.node.server.JudgedCluster.ask;
import static dev.dunlin.node.server.JudgedCluster.id;
import static dev.dunlin.node.server.JudgedCluster.info;
import static dev.dunlin.node.server.JudgedCluster.ok;
import static dev.dunlin.node.server.JudgedCluster.replicate;
import static dev.dunlin.node.server.JudgedCluster.size;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.JudgedCluster;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What operators and their tools do to a cluster.
@SystemTest
class ClusterAdminTest {
    @TempDir private Path dir;
    @AutoClose private JudgedCluster cluster;

    @BeforeEach
    void create() throws Exception {
        cluster = new JudgedCluster(dir);
    }

    @Test
    void givenAnnouncedPort_whenItIsSet_thenTheNextCommandShowsIt() throws Exception {
        try (var c = new RawConnection(cluster.dunlin("cluster-ping-interval", "100"))) {
            for (int port = 1; port <= 50; port++) {
                c.send("CONFIG SET cluster-announce-port " + port + "\r\nCLUSTER NODES\r\n");
                assertThat(c.reply()).isEqualTo("+OK");
                assertThat(c.reply()).contains(":" + port + "@");
            }
        }
    }

    @Test
    void givenReplica_whenItPublishesInATransactionAndThenLeavesItsShard_thenItIsAnEmptyPrimary()
            throws Exception {
        int primary = cluster.dunlin();
        int other = cluster.dunlin();
        int replica = cluster.dunlin();
        cluster.form(primary, other);
        ok(primary, "SET b 1");
        replicate(replica, primary);
        try (var c = new RawConnection(replica)) {
            c.send("MULTI\r\nSPUBLISH b x\r\nEXEC\r\nMULTI\r\nSPUBLISH b x\r\nGET b\r\nEXEC\r\n");
            assertThat(Stream.generate(c::reply).limit(7).map(reply -> reply.split(" ", -1)[0]))
                    .containsExactly(
                            "+OK", "+QUEUED", "[:0]", "+OK", "+QUEUED", "-MOVED", "-EXECABORT");
        }

        ok(replica, "CLUSTER REPLICATE NO ONE");
        ok(primary, "CLUSTER REPLICATE NO ONE");

        Await.until(
                "it is an empty primary",
                () -> info(replica, "role").equals("master") && size(replica) == 0);
        Await.until(
                "its primary knows",
                () -> ask(primary, "CLUSTER REPLICAS " + id(primary)).equals("[]"));
        assertThat(ask(replica, "CLUSTER MYSHARDID"))
                .isNotEqualTo(ask(primary, "CLUSTER MYSHARDID"));
        assertThat(ask(primary, "GET b")).isEqualTo("$1");
        disturbBus(primary, other);
    }

    private static void disturbBus(int node, int other) {
        long beforeMs = newestLinkMs(node);
        ok(node, "DEBUG CLUSTERLINK KILL ALL " + id(other));
        Await.until("the links are new", () -> newestLinkMs(node) > beforeMs);

        ok(node, "CONFIG SET cluster-node-timeout 500");
        ok(node, "DEBUG CLOSE-CLUSTER-LINK-ON-PACKET-DROP 1");
        ok(node, "DEBUG DROP-CLUSTER-PACKET-FILTER -2");
        Await.until("the others are suspected", () -> ask(node, "CLUSTER NODES").contains("fail?"));
        ok(node, "DEBUG DROP-CLUSTER-PACKET-FILTER -1");
        Await.until("the others are back", () -> !ask(node, "CLUSTER NODES").contains("fail"));
    }

    private static long newestLinkMs(int node) {
        return Pattern.compile("create-time :([0-9]+)")
                .matcher(ask(node, "CLUSTER LINKS"))
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .max()
                .orElse(0);
    }

    @Test
    void givenRedis_whenItsClusterDirectivesAreSetOnADunlin_thenAllAreAccepted() throws Exception {
        String config = ask(cluster.server(Judge.REDIS_8_8), "CONFIG GET cluster-*");
        int dunlin = cluster.dunlin();

        assertThat(
                        Pattern.compile("\\$(cluster-[a-z-]+)")
                                .matcher(config)
                                .results()
                                .map(found -> found.group(1)))
                .hasSizeGreaterThan(20)
                .allSatisfy(name -> assertThat(ask(dunlin, "CONFIG GET " + name)).contains(name));
    }

    @Test
    void givenMixedCluster_whenRedisCliManagesIt_thenAllKeysSurvive() throws Exception {
        manage(cluster.server(Judge.REDIS_8_8), cluster.server(Judge.REDIS_8_8));
    }

    @Test
    @Tag(Repetition.TAG)
    void givenDunlinCluster_whenRedisCliManagesIt_thenAllKeysSurvive() throws Exception {
        manage(cluster.dunlin(), cluster.dunlin());
    }

    private void manage(int third, int added) throws Exception {
        int first = cluster.dunlin();
        int second = cluster.dunlin();
        String seed = address(first);
        cli("create " + seed + " " + address(second) + " " + address(third) + " --cluster-yes");
        cli("add-node " + address(added) + " " + seed);
        cluster.awaitAgreement();
        cluster.awaitUp();
        cluster.fill(first);

        cli(
                "reshard "
                        + seed
                        + " --cluster-from "
                        + id(first)
                        + " --cluster-to "
                        + id(added)
                        + " --cluster-slots 150 --cluster-yes");
        cluster.awaitAgreement();
        ok(second, "CLUSTER SETSLOT 3300 IMPORTING " + id(first));
        ok(first, "CLUSTER SETSLOT 3300 MIGRATING " + id(second));
        cli("fix " + seed + " --cluster-yes");
        cluster.awaitAgreement();
        // redis-cli fails if the emptied node becomes a replica while it still works, in a cluster
        // of Redis nodes too.
        ok(added, "CONFIG SET cluster-allow-replica-migration no");
        cli("rebalance " + seed + " --cluster-weight " + id(added) + "=0");
        cluster.awaitAgreement();
        cli("del-node " + seed + " " + id(added));

        assertThat(cli("check " + seed))
                .contains("[OK] All 16384 slots covered.")
                .doesNotContain("[WARNING]", "[ERR]");
        cluster.assertAllKeysAt(first, second, third);
    }

    private static String address(int port) {
        return "127.0.0.1:" + port;
    }

    private static String cli(String words) throws Exception {
        return Programs.run(
                Judge.REDIS_8_8.tool("redis-cli"), List.of(("--cluster " + words).split(" ", -1)));
    }
}
