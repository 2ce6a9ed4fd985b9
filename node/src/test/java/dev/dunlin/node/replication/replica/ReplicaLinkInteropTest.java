// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.replication.FakeNode;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.log.ReplicationHistory;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.node.replication.sync.ReplicationConfig;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RedisServer;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node of ours as the replica of a real redis-server.
class ReplicaLinkInteropTest {
    @TempDir private Path directory;

    private static void fill(RedisServer redis, int db, int keys) throws Exception {
        redis.ask("SELECT", Integer.toString(db));
        for (int i = 0; i < keys; i++) {
            redis.ask("SET", "key:" + i, i % 3 == 0 ? Integer.toString(i) : "value " + i);
        }
        redis.ask("SELECT", "0");
    }

    private static void follow(FakeNode node, RedisServer redis) throws Exception {
        node.follow(redis.port());
        Await.until("link is up", () -> node.linkState() == LinkState.CONNECTED);
    }

    private static void sameOffset(FakeNode node, RedisServer redis) throws Exception {
        Await.until(
                "same offset",
                () -> redis.info("master_repl_offset").equals(Long.toString(node.offset())));
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "no"})
    void givenARealPrimary_whenFollowed_thenDataStreamAndOffsetAreItsOwn(String diskless)
            throws Exception {
        try (var redis = RedisServer.below(directory, "--repl-diskless-sync", diskless);
                var node = new FakeNode(directory)) {
            fill(redis, 0, 3_000);
            fill(redis, 3, 10);

            follow(node, redis);
            assertThat(node.size(0)).isEqualTo(3_000);
            assertThat(node.get(0, "key:999")).isEqualTo("999");
            assertThat(node.get(3, "key:7")).isEqualTo("value 7");

            redis.ask("SET", "a", "1");
            redis.ask("SELECT", "3");
            redis.ask("DEL", "key:7");
            redis.ask("MULTI");
            redis.ask("HSET", "h", "f", "v");
            redis.ask("SET", "b", "2");
            redis.ask("EXEC");
            assertThat(redis.ask("WAIT", "1", "10000")).isEqualTo("1");

            assertThat(node.applied())
                    .containsExactly(
                            "0 SET a 1", "3 DEL key:7", "(", "3 HSET h f v", "3 SET b 2", ")");
            assertThat(node.get(3, "h.f")).isEqualTo("v");
            sameOffset(node, redis);
            assertThat(node.on(() -> redis.info("master_replid")))
                    .isEqualTo(history(node).id().hex());
            assertThat(redis.info("slave0"))
                    .contains("state=online")
                    .contains("port=" + FakeNode.config().listeningPort());
        }
    }

    private static ReplicationHistory history(FakeNode node) throws Exception {
        return node.on(node.replication()::history);
    }

    @Test
    void givenALinkThatIsCut_whenItComesBack_thenOnlyTheMissingBytesAreSent() throws Exception {
        try (var redis = RedisServer.below(directory);
                var node = new FakeNode(directory)) {
            follow(node, redis);
            redis.ask("SELECT", "5");
            redis.ask("APPEND", "k", "a");
            sameOffset(node, redis);

            // The kill and the write are one turn of redis: the replica cannot be back in between.
            redis.ask("MULTI");
            redis.ask("CLIENT", "KILL", "TYPE", "replica");
            redis.ask("APPEND", "k", "b");
            redis.ask("EXEC");
            Await.until("it is back", () -> redis.info("sync_partial_ok").equals("1"));
            redis.ask("APPEND", "k", "c");
            Await.until("stream goes on", () -> node.get(5, "k").equals("abc"));

            assertThat(redis.info("sync_full")).isEqualTo("1");
            assertThat(node.loads()).isEqualTo(1);
            sameOffset(node, redis);
        }
    }

    @Test
    void givenAPassword_whenFollowed_thenTheLinkComesUpOnlyWithIt() throws Exception {
        try (var redis = RedisServer.below(directory, "--requirepass", "secret")) {
            ReplicationConfig plain = FakeNode.config();
            ReplicationConfig withPassword =
                    new ReplicationConfig(
                            plain.timeoutMs(),
                            plain.pingPeriodMs(),
                            plain.backlogBytes(),
                            plain.backlogTtlMs(),
                            true,
                            0,
                            0,
                            plain.outputLimit(),
                            Optional.empty(),
                            Optional.of("secret"),
                            7_777,
                            Optional.of("10.1.2.3"),
                            false);
            try (var node = new FakeNode(directory, withPassword)) {
                follow(node, redis);
                redis.ask("AUTH", "secret");
                assertThat(redis.info("slave0")).contains("ip=10.1.2.3,port=7777");
            }
        }
    }

    @Test
    void givenAFullSyncInPieces_whenRedisPings_thenTheyAreCountedAndNotApplied() throws Exception {
        try (var redis = RedisServer.below(directory, "--repl-ping-replica-period", "1");
                var node = new FakeNode(directory)) {
            follow(node, redis);
            long before = node.offset();

            Await.until("two pings", () -> node.offset() >= before + 28);

            assertThat(node.applied()).isEmpty();
            Await.until("acknowledged", () -> redis.info("slave0").contains("lag=0"));
        }
    }

    @Test
    void givenAReplicaOfOurReplica_whenThePrimaryWrites_thenTheBytesGoThroughUnchanged()
            throws Exception {
        try (var redis = RedisServer.below(directory);
                var node = new FakeNode(directory);
                var sub = RedisServer.below(directory)) {
            fill(redis, 2, 5);
            follow(node, redis);
            // Database 2 is selected in the stream when the sub-replica's snapshot is taken.
            redis.ask("SELECT", "2");
            redis.ask("SET", "x", "1");
            sameOffset(node, redis);

            sub.ask("REPLICAOF", "127.0.0.1", Integer.toString(node.port()));
            Await.until("sub is up", () -> sub.info("master_link_status").equals("up"));
            redis.ask("SET", "y", "2");
            redis.ask("MULTI");
            redis.ask("SET", "z", "3");
            redis.ask("DEL", "x");
            redis.ask("EXEC");

            Await.until(
                    "same offset",
                    () -> sub.info("slave_repl_offset").equals(redis.info("master_repl_offset")));
            sub.ask("SELECT", "2");
            assertThat(sub.ask("GET", "y")).isEqualTo("2");
            assertThat(sub.ask("GET", "z")).isEqualTo("3");
            assertThat(sub.ask("EXISTS", "x")).isEqualTo("0");
            assertThat(sub.info("master_replid")).isEqualTo(redis.info("master_replid"));
        }
    }

    @Test
    void givenASibling_whenOurReplicaIsPromoted_thenItGoesOnUnderTheNewName() throws Exception {
        try (var redis = RedisServer.below(directory);
                var node = new FakeNode(directory);
                var sibling = RedisServer.below(directory)) {
            sibling.ask("REPLICAOF", "127.0.0.1", Integer.toString(redis.port()));
            follow(node, redis);
            Await.until("sibling is up", () -> sibling.info("master_link_status").equals("up"));
            redis.ask("SET", "a", "1");
            sameOffset(node, redis);
            Await.until(
                    "sibling has it",
                    () -> sibling.info("slave_repl_offset").equals(Long.toString(node.offset())));
            String oldId = redis.info("master_replid");
            long fork = node.offset();
            redis.kill();

            node.run(Replication::promote);
            assertThat(history(node).previous().hex()).isEqualTo(oldId);
            assertThat(history(node).forkOffset()).isEqualTo(fork + 1);
            sibling.ask("REPLICAOF", "127.0.0.1", Integer.toString(node.port()));
            Await.until("sibling is up", () -> sibling.info("master_link_status").equals("up"));
            node.set(0, "b", "2");
            Await.until("stream goes on", () -> sibling.ask("GET", "b").equals("2"));

            assertThat(node.on(() -> sibling.info("master_replid2"))).isEqualTo(oldId);
            assertThat(node.fullSyncs()).isZero();
            assertThat(node.partialSyncs()).isOne();
        }
    }

    @Test
    void givenAPrimaryThatIsDown_whenFollowed_thenTheLinkRetriesUntilItIsUp() throws Exception {
        try (var node = new FakeNode(directory);
                var redis = RedisServer.below(directory)) {
            node.follow(1);
            Await.until("refused", () -> node.linkState() == LinkState.CONNECT);
            node.run(replication -> replication.follow("no-such-host.invalid", 1));
            Await.until("unknown", () -> node.linkState() == LinkState.CONNECT);

            follow(node, redis);
            assertThat(node.loads()).isEqualTo(1);
        }
    }
}
