// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.formats.replication.RespText;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a replica says of the age of its data while its primary is away.
@ExpectedErrors("replica diverged")
class DataAgeTest {
    private static final ReplicationId A = new ReplicationId("a".repeat(40));

    @TempDir private Path directory;

    private String fullSync = "";

    @BeforeEach
    void writeFile() {
        fullSync =
                "+FULLRESYNC "
                        + A
                        + " 100\r\n"
                        + RespText.bulk(
                                MiniRdb.write(
                                        new SnapshotCut(A, 100, 0), Map.of(0, Map.of("k", "v"))));
    }

    private static void sync(ScriptedPrimary.Connection connection, String answer)
            throws Exception {
        assertThat(connection.next()).startsWith("PSYNC ");
        connection.send(answer);
        connection.expect("REPLCONF ACK 100");
    }

    @Test
    void givenALostLink_whenAttemptsToConnectFail_thenTheDataGrowsOlder() throws Exception {
        try (var primary = new ScriptedPrimary();
                var node = new FakeNode(directory, FakeNode.config())) {
            node.run(replication -> replication.follow("127.0.0.1", primary.port()));
            assertThat(node.on(() -> node.replication().asReplica().linkDownSinceMs()))
                    .isEqualTo(ReplicaRole.NEVER_UP);
            try (var connection = primary.acceptPsync()) {
                sync(connection, fullSync);
            }
            Await.until("link is lost", () -> node.linkState() != LinkState.CONNECTED);
            long sinceMs = node.on(() -> node.replication().asReplica().linkDownSinceMs());

            primary.accept().close();
            try (var refusal = primary.acceptPsync()) {
                assertThat(refusal.next()).startsWith("PSYNC ");
                refusal.send("-NOMASTERLINK Can't SYNC while not connected with my master\r\n");
            }
            primary.accept().close();

            assertThat(sinceMs).isPositive().isLessThanOrEqualTo(node.steadyMs());
            assertThat(node.on(() -> node.replication().asReplica().linkDownSinceMs()))
                    .isEqualTo(sinceMs);
            assertThat(node.on(() -> node.replication().asReplica().dataOffset())).isEqualTo(100);
        }
    }

    @Test
    void givenAWriteThatFails_whenAskedForAnElection_thenTheDataCountsForNothing()
            throws Exception {
        try (var primary = new ScriptedPrimary();
                var node = new FakeNode(directory, FakeNode.config())) {
            node.run(replication -> replication.follow("127.0.0.1", primary.port()));
            try (var connection = primary.acceptPsync()) {
                connection.next();
                connection.send(fullSync);
                connection.expect("REPLCONF ACK 100");
                connection.send(RespText.resp("SELECT", "16"));
                Await.until(
                        "diverged",
                        () -> node.on(() -> node.replication().asReplica().isDiverged()));
            }
            assertThat(node.on(() -> node.replication().asReplica().hasData())).isFalse();
            assertThat(node.on(() -> node.replication().asReplica().dataOffset())).isZero();
        }
    }

    @Test
    void givenDataOfAnotherShard_whenFollowing_thenItCountsForNothing() throws Exception {
        try (var primary = new ScriptedPrimary();
                var node = new FakeNode(directory, FakeNode.config())) {
            node.run(replication -> {
                replication.restore(new SnapshotCut(A, 50, 0), false);
                replication.follow(new NodeId("c".repeat(40)), "127.0.0.1", primary.port(), false);
            });
            assertThat(node.on(() -> node.replication().asReplica().hasData())).isFalse();
            assertThat(node.on(() -> node.replication().asReplica().dataOffset())).isZero();
            try (var connection = primary.acceptPsync()) {
                connection.expect("REPLCONF dunlin-node-id " + "c".repeat(40));
                connection.send("+OK\r\n");
                assertThat(connection.next()).isEqualTo("PSYNC ? -1");
                connection.send(fullSync);
                connection.expect("REPLCONF ACK 100");
            }
            assertThat(node.on(() -> node.replication().asReplica().hasData())).isTrue();
        }
    }

    @Test
    void givenADataSetThatArrives_whenItIsLoaded_thenTheReplicaHasNoneUntilTheEnd()
            throws Exception {
        try (var primary = new ScriptedPrimary();
                var node = new FakeNode(directory, FakeNode.config())) {
            node.run(replication -> {
                replication.restore(new SnapshotCut(A, 50, 0), false);
                replication.follow("127.0.0.1", primary.port());
            });
            assertThat(node.on(() -> node.replication().asReplica().dataOffset())).isEqualTo(50);
            node.holdLoads();
            try (var connection = primary.acceptPsync()) {
                assertThat(connection.next()).isEqualTo("PSYNC " + A + " 51");
                connection.send(fullSync);
                Await.until(
                        "loading", () -> !node.on(() -> node.replication().asReplica().hasData()));
                assertThat(node.on(() -> node.replication().asReplica().dataOffset())).isZero();
            }
            node.releaseLoad();

            Await.until("loaded", () -> node.on(() -> node.replication().asReplica().hasData()));
            assertThat(node.on(() -> node.replication().asReplica().dataOffset())).isEqualTo(100);
            assertThat(node.on(() -> node.replication().asReplica().linkDownSinceMs()))
                    .isPositive();
        }
    }
}
