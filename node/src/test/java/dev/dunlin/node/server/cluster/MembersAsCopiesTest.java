// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.cluster;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.id;
import static dev.dunlin.node.server.TestNodes.info;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// In a cluster, only its nodes count as copies of the data.
@SuppressWarnings("NullAway.Init")
class MembersAsCopiesTest {
    @TempDir private Path dir;
    @AutoClose private final Opened<Node> nodes = new Opened<>();
    private Node primary;
    private Node replica;

    @BeforeEach
    void form() throws Exception {
        primary = nodes.keep(TestNodes.primaries(dir, new String[0], "0 16383").getFirst());
        replica = nodes.keep(TestNodes.clustered(dir.resolve("replica")));
        TestNodes.meet(nodes);
        ask(replica, "CLUSTER", "REPLICATE", id(primary));
        Await.until(
                "the replica is in sync",
                () ->
                        TestNodes.isSynced(replica)
                                && ask(primary, "CLUSTER", "NODES").contains("slave"));
    }

    private String writeAndWait(String timeoutMs) {
        try (var client = new RawConnection(primary.port())) {
            assertThat(client.call("INCR", "n")).startsWith(":");
            return client.call("WAIT", "1", timeoutMs);
        }
    }

    /// The replica stays on the cluster bus, and a standalone server replicates in its place.
    private Node replaceTheReplicaByAnOutsider() throws Exception {
        ask(replica, "CONFIG", "SET", "masteruser", "nobody", "masterauth", "wrong");
        ask(replica, "CLIENT", "KILL", "TYPE", "master");
        Await.until("the link is down", () -> info(primary, "connected_slaves").equals("0"));
        Node outsider =
                nodes.keep(
                        TestNodes.start(
                                dir.resolve("outsider"),
                                "replicaof",
                                "127.0.0.1 " + primary.port()));
        Await.until(
                "it is online", () -> ask(primary, "INFO", "replication").contains("state=online"));
        return outsider;
    }

    @Test
    void givenOnlyAnOutsiderReplicates_whenCopiesAreCounted_thenThereIsNone() throws Exception {
        assertThat(writeAndWait("15000")).isEqualTo(":1");
        Node outsider = replaceTheReplicaByAnOutsider();

        try (var client = new RawConnection(primary.port())) {
            client.call("SET", "k", "v");
            long written = Long.parseLong(info(primary, "master_repl_offset"));
            Await.until("the outsider has it", () -> ask(outsider, "GET", "k").equals("$v"));
            Await.until("it has acknowledged", () -> acknowledgedOffset() >= written);
            assertThat(client.call("WAIT", "1", "1")).isEqualTo(":0");
        }
        assertThat(ask(primary, "INFO", "replication"))
                .contains(
                        "connected_slaves:1",
                        "replicas_outside_cluster:127.0.0.1:" + outsider.port());
        ask(primary, "CONFIG", "SET", "min-replicas-to-write", "1");
        assertThat(ask(primary, "SET", "k", "w")).startsWith("-NOREPLICAS");
    }

    @Test
    void givenOnlyAnOutsiderReplicatesTheTarget_whenASlotMigrates_thenItWaitsForTheReplica()
            throws Exception {
        Node other = nodes.keep(TestNodes.clustered(dir.resolve("other")));
        TestNodes.meet(nodes);
        Await.until("it knows the owner", () -> ask(other, "CLUSTER", "NODES").contains("0-16383"));
        TestNodes.migrateSlots(primary, other, "5061", "5061");
        Await.until("it has the slot", () -> ask(other, "SET", "{bar}", "kept").equals("+OK"));
        Await.until("the source knows", () -> ask(primary, "GET", "{bar}").startsWith("-MOVED"));
        replaceTheReplicaByAnOutsider();

        TestNodes.migrateSlots(other, primary, "5061", "5061");

        Await.until(
                "the migration has failed",
                () ->
                        ask(other, "CLUSTER", "GETSLOTMIGRATIONS")
                                .contains("Replicas of the target"));
        assertThat(ask(other, "GET", "{bar}")).isEqualTo("$kept");
    }

    private long acknowledgedOffset() {
        return Long.parseLong(
                ask(primary, "INFO", "replication").replaceAll("(?s).*,offset=(\\d+),.*", "$1"));
    }

    @Test
    void givenAForgottenReplica_whenItRunsOnOrRestarts_thenItGetsNoWritesAndIsReported()
            throws Exception {
        assertThat(ask(primary, "CLUSTER", "FORGET", id(replica))).isEqualTo("+OK");

        assertRefused(replica, replica.port());
        replica.close();
        assertRefused(
                nodes.keep(
                        TestNodes.clustered(dir.resolve("replica"), "replica-announce-port", "1")),
                1);
    }

    private void assertRefused(Node removed, int port) {
        String syncs = syncs();
        Await.until(
                "it is refused",
                () ->
                        ask(primary, "INFO", "replication")
                                .contains("replicas_refused:127.0.0.1:" + port + "\r"));
        assertThat(writeAndWait("1")).isEqualTo(":0");
        assertThat(syncs()).isEqualTo(syncs);
        assertThat(info(primary, "connected_slaves")).isEqualTo("0");
        assertThat(ask(removed, "DBSIZE")).isEqualTo(":0");
    }

    private String syncs() {
        return info(primary, "sync_full") + " " + info(primary, "sync_partial_ok");
    }
}
