// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.formats.replication.RespText;
import dev.dunlin.node.replication.FakeNode;
import dev.dunlin.node.replication.MiniRdb;
import dev.dunlin.node.replication.ScriptedPrimary;
import dev.dunlin.node.replication.log.ReplicationId;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a replica says of the age of its data while its primary is away.
@ExpectedErrors("replica diverged")
class DataAgeTest {
    private static final ReplicationId A = new ReplicationId("a".repeat(40));
    private static final String FULL_SYNC =
            "+FULLRESYNC "
                    + A
                    + " 100\r\n"
                    + RespText.bulk(
                            MiniRdb.write(new SnapshotCut(A, 100, 0), Map.of(0, Map.of("k", "v"))));

    @TempDir private Path directory;

    @AutoClose private ScriptedPrimary primary;
    @AutoClose private FakeNode node;

    /// Only the node's loop may use it.
    private ReplicaRole replica;

    @BeforeEach
    void start() throws Exception {
        primary = new ScriptedPrimary();
        node = new FakeNode(directory);
        replica = node.replication().asReplica();
    }

    private static void sync(ScriptedPrimary.Connection connection) throws Exception {
        assertThat(connection.next()).startsWith("PSYNC ");
        connection.send(FULL_SYNC);
        connection.expect("REPLCONF ACK 100");
    }

    @Test
    void givenALostLink_whenAttemptsToConnectFail_thenTheDataGrowsOlder() throws Exception {
        node.follow(primary.port());
        assertThat(node.on(replica::linkDownSinceMs)).isEqualTo(ReplicaRole.NEVER_UP);
        try (var connection = primary.acceptPsync()) {
            sync(connection);
        }
        Await.until("link is lost", () -> node.linkState() != LinkState.CONNECTED);
        long sinceMs = node.on(replica::linkDownSinceMs);

        primary.accept().close();
        try (var refusal = primary.acceptPsync()) {
            assertThat(refusal.next()).startsWith("PSYNC ");
            refusal.send("-NOMASTERLINK Can't SYNC while not connected with my master\r\n");
        }
        primary.accept().close();

        assertThat(sinceMs).isPositive().isLessThanOrEqualTo(node.steadyMs());
        assertThat(node.on(replica::linkDownSinceMs)).isEqualTo(sinceMs);
        assertThat(node.on(replica::dataOffset)).isEqualTo(100);
    }

    @Test
    void givenAWriteThatFails_whenAskedForAnElection_thenTheDataCountsForNothing()
            throws Exception {
        node.follow(primary.port());
        try (var connection = primary.acceptPsync()) {
            sync(connection);
            connection.send(RespText.resp("SELECT", "16"));
            Await.until("diverged", () -> node.on(replica::isDiverged));
        }
        assertThat(node.on(replica::hasData)).isFalse();
        assertThat(node.on(replica::dataOffset)).isZero();
    }

    @Test
    void givenDataOfAnotherShard_whenFollowing_thenItCountsForNothing() throws Exception {
        node.run(replication -> {
            replication.restore(new SnapshotCut(A, 50, 0), false);
            replication.follow(new NodeId("c".repeat(40)), "127.0.0.1", primary.port(), false);
        });
        assertThat(node.on(replica::hasData)).isFalse();
        assertThat(node.on(replica::dataOffset)).isZero();
        try (var connection = primary.acceptPsync()) {
            connection.expect("REPLCONF dunlin-node-id " + "c".repeat(40));
            connection.send("+OK\r\n");
            assertThat(connection.next()).isEqualTo("PSYNC ? -1");
            connection.send(FULL_SYNC);
            connection.expect("REPLCONF ACK 100");
        }
        assertThat(node.on(replica::hasData)).isTrue();
    }

    @Test
    void givenADataSetThatArrives_whenItIsLoaded_thenTheReplicaHasNoneUntilTheEnd()
            throws Exception {
        node.run(replication -> {
            replication.restore(new SnapshotCut(A, 50, 0), false);
            replication.follow("127.0.0.1", primary.port());
        });
        assertThat(node.on(replica::dataOffset)).isEqualTo(50);
        node.holdLoads();
        try (var connection = primary.acceptPsync()) {
            assertThat(connection.next()).isEqualTo("PSYNC " + A + " 51");
            connection.send(FULL_SYNC);
            Await.until("loading", () -> !node.on(replica::hasData));
            assertThat(node.on(replica::dataOffset)).isZero();
        }
        node.releaseLoad();

        Await.until("loaded", () -> node.on(replica::hasData));
        assertThat(node.on(replica::dataOffset)).isEqualTo(100);
        assertThat(node.on(replica::linkDownSinceMs)).isPositive();
    }
}
