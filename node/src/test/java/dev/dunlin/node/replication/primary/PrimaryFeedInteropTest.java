// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.replication.FakeNode;
import dev.dunlin.node.replication.MiniRdb;
import dev.dunlin.node.replication.Replication;
import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.replication.sync.ReplicationConfig;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node of ours as the primary of a real redis-server.
class PrimaryFeedInteropTest {
    @TempDir private Path directory;

    private static void attach(RedisServer redis, FakeNode node) throws Exception {
        redis.ask("REPLICAOF", "127.0.0.1", Integer.toString(node.port()));
        Await.until("link is up", () -> redis.info("master_link_status").equals("up"));
    }

    private static void sameOffset(RedisServer redis, FakeNode node) throws Exception {
        Await.until(
                "same offset",
                () -> redis.info("slave_repl_offset").equals(Long.toString(node.offset())));
    }

    private static int waitFor(FakeNode node, int replicas, long timeoutMs) throws Exception {
        AtomicInteger answer = new AtomicInteger(-1);
        node.run(replication -> {
            long offset = replication.log().offset();
            var wait =
                    replication
                            .asPrimary()
                            .waitForAcks(
                                    acks -> acks.countAcked(offset) >= replicas,
                                    node.steadyMs() + timeoutMs,
                                    () ->
                                            answer.set(
                                                    replication
                                                            .asPrimary()
                                                            .acks()
                                                            .countAcked(offset)));
            assertThat(wait.isPresent()).isEqualTo(answer.get() < 0);
        });
        Await.until("WAIT is answered", () -> answer.get() >= 0);
        return answer.get();
    }

    @ParameterizedTest
    @CsvSource({"true,false", "false,false", "false,true", "true,true"})
    void givenWritesDuringTheTransfer_whenAReplicaAttaches_thenEachIsAppliedOnce(
            boolean diskless, boolean sizesKnown) throws Exception {
        try (var node = new FakeNode(directory, FakeNode.config().withSnapshots(diskless, 0, 0));
                var redis = RedisServer.below(directory)) {
            node.knowSizes(sizesKnown);
            for (int i = 0; i < 2_000; i++) {
                node.set(0, "key:" + i, "value " + i);
            }
            node.set(4, "count", "x");
            node.holdSnapshots(1_000);

            redis.ask("REPLICAOF", "127.0.0.1", Integer.toString(node.port()));
            Await.until("snapshot is cut", () -> node.fullSyncs() == 1);
            // The snapshot was taken before these writes. They belong to the stream, and must not
            // reach the replica before its ACK.
            for (int i = 0; i < 50; i++) {
                node.append(4, "count", "y");
            }
            node.append(0, "key:5", "!");
            node.releaseSnapshot();
            Await.until("link is up", () -> redis.info("master_link_status").equals("up"));

            assertThat(waitFor(node, 1, 15_000)).isEqualTo(1);
            assertThat(redis.ask("DBSIZE")).isEqualTo("2000");
            assertThat(redis.ask("GET", "key:5")).isEqualTo("value 5!");
            redis.ask("SELECT", "4");
            assertThat(redis.ask("GET", "count")).isEqualTo("x" + "y".repeat(50));
            sameOffset(redis, node);
            assertThat(redis.isAlive()).isTrue();
            try (var files = Files.list(directory)) {
                assertThat(files.filter(file -> file.toString().endsWith(".rdb"))).isEmpty();
            }
        }
    }

    @Test
    void givenALinkThatIsCut_whenTheReplicaComesBack_thenItGetsOnlyTheRest() throws Exception {
        try (var node = new FakeNode(directory);
                var redis = RedisServer.below(directory)) {
            attach(redis, node);
            node.append(7, "k", "a");
            sameOffset(redis, node);

            redis.ask("CLIENT", "KILL", "TYPE", "master");
            node.append(7, "k", "b");
            Await.until("it is back", () -> node.partialSyncs() == 1);
            node.append(7, "k", "c");

            sameOffset(redis, node);
            redis.ask("SELECT", "7");
            assertThat(redis.ask("GET", "k")).isEqualTo("abc");
            assertThat(node.fullSyncs()).isEqualTo(1);
            assertThat(node.partialSyncs()).isEqualTo(1);
        }
    }

    @Test
    void givenMoreWritesThanTheBacklogHolds_whenTheReplicaComesBack_thenItGetsEverything()
            throws Exception {
        try (var node = new FakeNode(directory);
                var redis = RedisServer.below(directory)) {
            attach(redis, node);
            sameOffset(redis, node);

            redis.ask("CLIENT", "PAUSE", "1", "WRITE");
            redis.ask("REPLICAOF", "127.0.0.1", "1");
            node.run(replication -> {
                for (int i = 0; i < 1_500; i++) {
                    node.propagate(0, "SET", "big", "z".repeat(1_000));
                }
            });
            node.set(0, "big", "last");
            attach(redis, node);

            assertThat(node.fullSyncs()).isEqualTo(2);
            assertThat(node.partialSyncs()).isEqualTo(0);
            assertThat(redis.ask("GET", "big")).isEqualTo("last");
            sameOffset(redis, node);
        }
    }

    @Test
    void givenUnitsAndPings_whenStreamed_thenRedisCountsEveryByteAsWeDo() throws Exception {
        ReplicationConfig pings = FakeNode.config().withTimes(60_000, 1_000);
        try (var node = new FakeNode(directory, pings);
                var redis = RedisServer.below(directory)) {
            attach(redis, node);
            node.run(replication -> {
                replication.log().beginUnit(1);
                node.propagate(1, "SET", "a", "1");
                node.propagate(2, "SET", "b", "2");
                replication.log().endUnit();
                node.propagate(1, "SET", "c", "3");
            });
            long before = node.offset();
            Await.until("two pings", () -> node.offset() >= before + 28);

            assertThat(waitFor(node, 1, 15_000)).isEqualTo(1);
            sameOffset(redis, node);
            redis.ask("SELECT", "2");
            assertThat(redis.ask("GET", "b")).isEqualTo("2");
            assertThat(redis.ask("EXISTS", "c")).isEqualTo("0");
            assertThat(waitFor(node, 2, 50)).isEqualTo(1);
            assertThat(redis.info("sync_full")).isEqualTo("0");
        }
    }

    @Test
    void givenTwoReplicas_whenTheyComeTogether_thenTheyShareOneSnapshot() throws Exception {
        ReplicationConfig patient = FakeNode.config().withSnapshots(true, 20_000, 2);
        try (var node = new FakeNode(directory, patient);
                var one = RedisServer.below(directory);
                var two = RedisServer.below(directory)) {
            node.set(0, "k", "v");
            one.ask("REPLICAOF", "127.0.0.1", Integer.toString(node.port()));
            Await.until("the first waits", () -> node.fullSyncs() == 1);
            two.ask("REPLICAOF", "127.0.0.1", Integer.toString(node.port()));

            Await.until("first is up", () -> one.info("master_link_status").equals("up"));
            Await.until("second is up", () -> two.info("master_link_status").equals("up"));
            node.set(0, "k", "w");
            assertThat(waitFor(node, 2, 15_000)).isEqualTo(2);
            assertThat(one.ask("GET", "k")).isEqualTo("w");
            assertThat(two.ask("GET", "k")).isEqualTo("w");
        }
    }

    @Test
    void givenAStreamInSomeDatabase_whenAnotherReplicaAttaches_thenTheNextWriteSelectsAgain()
            throws Exception {
        try (var node = new FakeNode(directory);
                var one = RedisServer.below(directory);
                var two = RedisServer.below(directory)) {
            attach(one, node);
            node.set(4, "k", "v");
            attach(two, node);

            // Otherwise a replica that does not read repl-stream-db would use database 0.
            node.run(replication ->
                    assertThat(replication.log().streamDb()).isEqualTo(ReplicationLog.NO_DB));
            node.append(4, "k", "w");
            sameOffset(two, node);
            two.ask("SELECT", "4");
            assertThat(two.ask("GET", "k")).isEqualTo("vw");
        }
    }

    @Test
    void givenARedisReplicaIsPromoted_whenWeFollowIt_thenItIsAPartialSyncAndBack()
            throws Exception {
        try (var node = new FakeNode(directory);
                var redis = RedisServer.below(directory)) {
            attach(redis, node);
            node.set(0, "a", "1");
            sameOffset(redis, node);

            redis.ask("REPLICAOF", "NO", "ONE");
            redis.ask("SET", "b", "2");
            node.follow(redis.port());
            Await.until("we have its write", () -> node.get(0, "b").equals("2"));
            assertThat(redis.info("sync_partial_ok")).isEqualTo("1");
            assertThat(redis.info("sync_full")).isEqualTo("0");
            assertThat(node.loads()).isZero();

            // And back to the old roles.
            node.run(Replication::promote);
            attach(redis, node);
            node.set(0, "c", "3");
            Await.until("it has ours", () -> redis.ask("GET", "c").equals("3"));
            assertThat(node.fullSyncs()).isEqualTo(1);
            assertThat(node.partialSyncs()).isEqualTo(1);
        }
    }

    @Test
    void givenRedisCli_whenItAsksForAnRdb_thenItGetsOneAndTheConnectionEnds() throws Exception {
        try (var node = new FakeNode(directory)) {
            node.set(0, "k", "v");
            Path file = directory.resolve("got.file");

            Programs.run("redis-cli", "-p", node.port(), "--rdb", file);

            assertThat(MiniRdb.read(Files.readAllBytes(file)).data().get(0))
                    .containsEntry("k", "v");
            Await.until("connection is closed", () -> node.replicas() == 0);
        }
    }
}
