// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.lossless;

import static dev.dunlin.node.server.LosslessCluster.TAG;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.LosslessCluster;
import dev.dunlin.node.server.ProcessCluster;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.InfoField;
import dev.dunlin.testkit.Needs;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Lossless mode on real sockets and files. The simulation in `clusterbus` has the overlapping faults.
@SystemTest
class LosslessTest {
    private static final List<Integer> SHARD = List.of(0, 3);
    private static final String KEY = TAG + "key";
    private static final long HAND_OVER_NS = TimeUnit.SECONDS.toNanos(10);

    @TempDir private Path dir;
    @AutoClose private final Opened<LosslessCluster> clusters = new Opened<>();

    private LosslessCluster start(String appendfsync) throws Exception {
        var cluster = clusters.keep(new LosslessCluster(dir, appendfsync));
        cluster.form();
        return cluster;
    }

    @Test
    void
            givenAnUncommittedWrite_whenClientsReadPopAndSubscribeAndTheShardFailsOver_thenTheySeeItWhenTheNewPrimaryCommits()
                    throws Exception {
        LosslessCluster cluster = start("always");
        cluster.keepSlowReplicas();
        cluster.ask(0, "CONFIG", "SET", "notify-keyspace-events", "KA");
        try (var writer = cluster.connect(0);
                var reader = cluster.connect(0);
                var popper = cluster.connect(0);
                var listener = cluster.connect(0);
                var remote = cluster.connect(1);
                var cache = cluster.connect(0);
                var operator = cluster.connect(3)) {
            listener.call("SUBSCRIBE", "__keyspace@0__:" + KEY);
            remote.call("SUBSCRIBE", "news");
            popper.send("BLPOP " + TAG + "list 0\r\n");
            Await.until(
                    "BLPOP waits",
                    () -> cluster.ask(0, "INFO", "clients").contains("blocked_clients:1"));
            cluster.disk(3).syncMayEnd = new CountDownLatch(1);

            writer.send(
                    "MULTI\r\nPUBLISH news paid\r\nSET "
                            + KEY
                            + " paid\r\nRPUSH "
                            + TAG
                            + "list job\r\nEXEC\r\n");
            Await.until(
                    "the write has run", () -> !cluster.status(0, "uncommitted_bytes").equals("0"));
            reader.send("GET " + KEY + "\r\n");

            assertThat(cache.call("CLIENT", "DURABILITY", "OFF")).isEqualTo("+OK");
            assertThat(cache.call("GET", KEY)).isEqualTo("$paid");
            Await.until("the replica has it", () -> cluster.ask(3, "DBSIZE").equals(":1"));
            operator.send("CLUSTER FAILOVER FORCE\r\n");
            TestNodes.awaitInfo(cluster.node(0), "role", "slave");
            assertThat(List.of(reader, popper, listener, writer, remote))
                    .noneMatch(waiting -> waiting.hasReplyWithin(1));

            cluster.disk(3).syncMayEnd.countDown();

            assertThat(reader.reply()).isEqualTo("$paid");
            assertThat(popper.reply()).endsWith("$job]");
            assertThat(listener.reply()).endsWith("$set]");
            writer.skipReplies(4);
            assertThat(writer.reply()).isEqualTo("[:0 +OK :1]");
            assertThat(remote.reply()).isEqualTo("[$message $news $paid]");
            cluster.run(List.of(3), "SET", KEY, "later");
            cluster.ask(0, "PUBLISH", "news", "later");
            assertThat(remote.reply()).isEqualTo("[$message $news $later]");
        }
    }

    @Test
    void givenADroppedReplica_whenThePrimaryStops_thenTheShardWaitsForItOrForAnAcceptedLoss()
            throws Exception {
        LosslessCluster cluster = start("always");
        cluster.run(SHARD, "SET", KEY, "on both");
        cluster.stop(3);
        cluster.run(List.of(0), "SET", KEY, "on one");
        assertThat(cluster.status(0, "members")).isEqualTo(cluster.id(0));
        cluster.stop(0);

        cluster.start(3);
        cluster.awaitStatus(3, "in_sync", "0");
        assertThat(cluster.ask(3, "CLUSTER", "FAILOVER", "FORCE"))
                .contains("not in the in-sync set");
        assertThat(cluster.ask(3, "CLUSTER", "FAILOVER", "TAKEOVER")).contains("ACCEPT-LOSS");
        cluster.start(0);
        assertThat(cluster.run(SHARD, "GET", KEY)).isEqualTo("$on one");
        cluster.awaitComplete();

        // The primary comes back empty, and its replica has the data.
        int primary = cluster.status(0, "primary").equals(cluster.id(0)) ? 0 : 3;
        cluster.stop(primary);
        cluster.deleteData(primary);
        cluster.start(primary);
        assertThat(cluster.run(SHARD, "GET", KEY)).isEqualTo("$on one");
        cluster.awaitComplete();

        // No member has the data.
        int last = 3 - primary;
        for (int node : List.of(last, primary)) {
            cluster.stop(node);
            cluster.deleteData(node);
        }
        cluster.start(0);
        cluster.start(3);
        Await.until(
                "the shard says why it is down",
                () ->
                        SHARD.stream()
                                .anyMatch(node ->
                                        cluster.status(node, "state")
                                                .equals("waiting-for-member")));
        assertThat(cluster.ask(last, "GET", KEY)).startsWith("-");
        cluster.run(List.of(last), "CLUSTER", "DURABILITY", "ACCEPT-LOSS");
        assertThat(cluster.run(SHARD, "GET", KEY)).isEqualTo("$-1");
        assertThat(cluster.status(last, "losses_accepted")).isEqualTo("1");
    }

    @Test
    void givenMemoryStrength_whenAllNodesShutDownAndStart_thenTheShardsServeWithoutAnOperator()
            throws Exception {
        LosslessCluster cluster = start("everysec");
        cluster.run(SHARD, "SET", KEY, "kept");
        assertThat(cluster.status(0, "strength")).isEqualTo("memory");
        assertThat(dir.resolve("node0/appendonlydir/incarnation")).doesNotExist();

        for (int i = 0; i < 6; i++) {
            cluster.stop(i);
        }
        for (int i = 5; i >= 0; i--) {
            cluster.start(i);
        }

        assertThat(cluster.run(SHARD, "GET", KEY)).isEqualTo("$kept");
        cluster.awaitComplete();
        Path incarnation = dir.resolve("node0/appendonlydir/incarnation");
        Await.until("it acknowledges from its memory", () -> !Files.exists(incarnation));

        // A node that is left alone syncs before it replies.
        int primary = cluster.status(0, "primary").equals(cluster.id(0)) ? 0 : 3;
        assertThat(cluster.ask(primary, "CONFIG", "SET", "appendonly", "no"))
                .contains("needs its append-only file");
        cluster.stop(3 - primary);
        cluster.run(List.of(primary), "SET", KEY, "alone");
        assertThat(cluster.home(primary).resolve("appendonlydir/incarnation")).exists();
        cluster.disk(primary).syncMayEnd = new CountDownLatch(1);
        try (var writer = cluster.connect(primary)) {
            assertThat(writer.send("SET " + KEY + " synced\r\n").hasReplyWithin(200)).isFalse();
            cluster.disk(primary).syncMayEnd.countDown();
            assertThat(writer.reply()).isEqualTo("+OK");
        }
        assertThat(cluster.status(primary, "strength")).isEqualTo("memory");
    }

    @Test
    void givenAPrimaryThatHandsOverAtItsShutdown_whenItEnds_thenItHasFollowedTheNewOneMeanwhile()
            throws Exception {
        LosslessCluster cluster = start("always");
        cluster.ask(0, "CONFIG", "SET", "auto-failover-on-shutdown", "yes");

        try (RawConnection operator = cluster.connect(0)) {
            operator.send("SHUTDOWN\r\n");
            Await.until(
                    "the old primary follows",
                    () -> cluster.ask(3, "INFO", "stats").contains("sync_partial_ok:1"));
            assertThat(cluster.ask(3, "INFO", "replication")).contains("role:master");
        }
    }

    @Test
    void givenAWriter_whenRedisCliRemovesAndAddsANodeAndReshards_thenEveryWriteIsThere()
            throws Exception {
        Needs.program("redis-cli");
        LosslessCluster cluster = start("always");
        String seed = "127.0.0.1:" + cluster.port(1);
        List<Integer> all = List.of(0, 5);
        // The slot of this key is 0, which is the first to move.
        String key = "{06S}";
        var written = new AtomicInteger();
        var stop = new AtomicBoolean();
        var writer =
                CompletableFuture.runAsync(
                        () -> {
                            while (!stop.get()) {
                                cluster.run(
                                        all,
                                        "SADD",
                                        key,
                                        Integer.toString(written.incrementAndGet()));
                            }
                        },
                        Thread.ofVirtual()::start);
        try {
            ProcessCluster.redisCli("--cluster", "del-node", seed, cluster.id(5));
            assertThat(cluster.status(2, "members")).isEqualTo(cluster.id(2));
            cluster.run(List.of(5), "CLUSTER", "RESET", "HARD");
            String added = cluster.ask(5, "CLUSTER", "MYID").substring(1);
            ProcessCluster.redisCli("--cluster", "add-node", "127.0.0.1:" + cluster.port(5), seed);
            Await.until(
                    "all nodes know each other",
                    () ->
                            IntStream.range(0, 6)
                                    .mapToObj(node -> cluster.ask(node, "CLUSTER", "NODES"))
                                    .allMatch(text ->
                                            text.contains(added)
                                                    && text.split("connected", -1).length == 7
                                                    && !text.contains("handshake")));

            ProcessCluster.redisCli(
                    (Object[])
                            Words.of(
                                    "--cluster reshard {} --cluster-from {} --cluster-to {} --cluster-slots 2 --cluster-yes",
                                    seed,
                                    cluster.id(0),
                                    added));
        } finally {
            stop.set(true);
        }

        writer.join();
        assertThat(cluster.status(5, "mode")).isEqualTo("lossless");
        assertThat(cluster.run(List.of(5), "SCARD", key)).isEqualTo(":" + written.get());
    }

    @Test
    void givenASlowDisk_whenACommitWaitsForIt_thenItIsNamedAfterwards() throws Exception {
        LosslessCluster cluster = start("always");
        cluster.keepSlowReplicas();
        for (int slow : SHARD) {
            cluster.ask(slow, "CONFIG", "SET", "latency-monitor-threshold", "400");
            String cause = slow == 0 ? "disk" : cluster.id(slow);
            cluster.disk(slow).syncMayEnd = new CountDownLatch(1);
            try (var writer = cluster.connect(0)) {
                writer.send("INCR " + KEY + "\r\n");
                cluster.awaitStatus(0, "commit_waits_for", cause);
                Await.until(
                        "the wait is long",
                        () -> Long.parseLong(cluster.status(0, "commit_wait_ms")) > 600);
                cluster.disk(slow).syncMayEnd.countDown();
                writer.reply();
            }
            Await.until(
                    "LATENCY has the sync",
                    () -> cluster.ask(slow, "LATENCY", "LATEST").contains("aof-fsync-always"));
        }

        Await.until("it is counted", () -> !cluster.status(0, "slow_commits").equals("0"));
        assertThat(cluster.ask(0, "LATENCY", "LATEST")).contains("commit");
        assertThat(cluster.status(0, "slow_commits_for")).isIn("disk", cluster.id(3));
        assertThat(Long.parseLong(cluster.status(0, "commit_p99_microseconds")))
                .isGreaterThan(500_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    @Tag(Repetition.TAG)
    void givenAMemberThatStartsFromAnOldCopy_whenTheIntactOneReturns_thenItSetsItsWritesAside(
            int old) throws Exception {
        LosslessCluster cluster = start("always");
        int intact = 3 - old;
        cluster.run(SHARD, "SET", KEY, "old");
        Programs.run("cp", "-a", cluster.home(old), dir.resolve("copy"));
        Path mark = cluster.home(intact).resolve("nodes.conf.served");
        long copied =
                Long.parseLong(
                        InfoField.value(
                                cluster.ask(0, "INFO", "replication"), "master_repl_offset"));
        cluster.run(SHARD, "SET", TAG + "new", "paid");
        // A replica has the key before a heartbeat tells it of the commit.
        Await.until("it knows of the commit", () -> committedOffset(mark) > copied);

        cluster.stop(3);
        cluster.stop(0);
        Files.move(cluster.home(old), dir.resolve("lost"));
        Files.move(dir.resolve("copy"), cluster.home(old));
        cluster.start(old);
        assertThat(cluster.run(List.of(old), "EXISTS", TAG + "new")).isEqualTo(":0");

        cluster.start(intact);

        Await.until(
                "it reports the loss",
                () -> cluster.ask(intact, "INFO", "everything").contains("older-primary"));
        assertThat(cluster.home(intact).resolve("set-aside")).isNotEmptyDirectory();
        cluster.awaitComplete();
    }

    private static long committedOffset(Path mark) throws IOException {
        Matcher offset =
                Pattern.compile("committed offset=(\\d+)")
                        .matcher(Files.exists(mark) ? Files.readString(mark) : "");
        return offset.find() ? Long.parseLong(offset.group(1)) : 0;
    }

    @Test
    void givenAWriter_whenItsSlotMigratesAndItsShardIsHandedOver_thenEveryAcknowledgedWriteIsThere()
            throws Exception {
        LosslessCluster cluster = start("always");
        List<Integer> all = List.of(0, 1, 3, 4);
        var acknowledged = new ArrayList<String>();
        Runnable write =
                () -> {
                    String member = Integer.toString(acknowledged.size());
                    cluster.run(all, "SADD", KEY, member);
                    acknowledged.add(member);
                };
        write.run();
        assertThat(cluster.ask(0, "CLUSTER", "SETSLOT", "5061", "NODE", cluster.id(1)))
                .contains("only by CLUSTER MIGRATESLOTS");
        assertThat(cluster.ask(1, "CLUSTER", "FORGET", cluster.id(0)))
                .contains("CLUSTER DURABILITY RELEASE");
        String longKey = TAG + "long";
        cluster.run(all, "SETRANGE", longKey, "600000", "x");

        // A migration or a hand-over gives up if a busy disk is slow, so both are asked for until
        // they have happened.
        Await.until(
                "the slot has migrated",
                () -> {
                    cluster.ask(
                            0,
                            Words.of(
                                    "CLUSTER MIGRATESLOTS SLOTSRANGE 5000 5100 NODE {}",
                                    cluster.id(1)));
                    write.run();
                    return cluster.ask(0, "CLUSTER", "GETSLOTMIGRATIONS").contains("success");
                });
        Await.until("the source deletes its copy", () -> cluster.ask(0, "DBSIZE").equals(":0"));
        assertThat(cluster.run(all, "STRLEN", longKey)).isEqualTo(":600001");
        cluster.awaitComplete();
        long[] askedNs = {System.nanoTime() - HAND_OVER_NS};
        Await.until(
                "the replica serves",
                () -> {
                    if (System.nanoTime() - askedNs[0] >= HAND_OVER_NS
                            && cluster.ask(4, "CLUSTER", "FAILOVER").equals("+OK")) {
                        askedNs[0] = System.nanoTime();
                    }
                    write.run();
                    return cluster.ask(4, "SCARD", KEY).startsWith(":");
                });

        assertThat(cluster.run(all, "SCARD", KEY)).isEqualTo(":" + acknowledged.size());
    }

    @Test
    @Tag(Repetition.TAG)
    void givenTwoKeepersInOneZone_whenTheNodesSaySo_thenOneIsReplaced() throws Exception {
        LosslessCluster cluster = start("everysec");
        assertThat(cluster.ask(0, "CONFIG", "SET", "cluster-announce-location", "a"))
                .contains("zone/machine");

        for (int node : List.of(0, 1, 3, 4)) {
            cluster.ask(node, "CONFIG", "SET", "cluster-announce-location", "a/host-" + node);
        }
        cluster.ask(2, "CONFIG", "SET", "availability-zone", "b");
        cluster.ask(5, "CONFIG", "SET", "cluster-announce-location", "c/");

        Await.until(
                "each zone has a keeper",
                () ->
                        List.of(cluster.status(0, "keepers").split(","))
                                .containsAll(List.of(cluster.id(2), cluster.id(5))));
    }

    @Test
    void givenTwoRequiredCopies_whenTheReplicaStops_thenWritesAreRefusedUntilTheModeIsOff()
            throws Exception {
        LosslessCluster cluster = start("everysec");
        cluster.requireTwoCopies();
        cluster.stop(3);

        try (var writer = cluster.connect(0)) {
            writer.send("SET " + KEY + " waits\r\n");
            cluster.awaitStatus(0, "state", "waiting-for-copies");
            assertThat(cluster.ask(0, "SET", KEY, "refused")).startsWith("-NOREPLICAS");
            assertThat(writer.hasReplyWithin(1)).isFalse();

            cluster.run(List.of(0), "CLUSTER", "DURABILITY", "ASYNC");

            assertThat(writer.reply()).isEqualTo("+OK");
        }
        assertThat(cluster.status(0, "mode")).isEqualTo("async");
        assertThat(cluster.run(List.of(0), "SET", KEY, "accepted")).isEqualTo("+OK");
    }

    @Test
    void givenNoAppendfsyncOnRewrite_whenTheReplicaRewrites_thenItStillAcknowledges()
            throws Exception {
        LosslessCluster cluster = start("always");
        cluster.requireTwoCopies();
        cluster.ask(3, "CONFIG", "SET", "no-appendfsync-on-rewrite", "yes");
        // The rewrite cannot open a named pipe, and so cannot end, until the pipe has a reader.
        Path pipe = cluster.temporaryBase(3);
        Programs.run("mkfifo", pipe);
        try (var writer = cluster.connect(0)) {
            cluster.run(List.of(3), "BGREWRITEAOF");

            Await.holds(
                    "writes are committed",
                    1000,
                    () ->
                            writer.send("INCR " + KEY + "\r\n").hasReplyWithin(20_000)
                                    && !writer.reply().isEmpty());

            assertThat(cluster.run(SHARD, "INCR", KEY)).startsWith(":");
            assertThat(cluster.ask(3, "INFO", "persistence")).contains("aof_rewrite_in_progress:1");
        } finally {
            new RandomAccessFile(pipe.toFile(), "rw").close();
        }
    }

    @Test
    void givenTheLockOfTheManual_whenItsPrimaryStops_thenItStaysTakenAndTokensGrow()
            throws Exception {
        List<String> scripts =
                Pattern.compile("(?s)```lua\n(.*?)```")
                        .matcher(Files.readString(Path.of("../docs/applications/lossless.md")))
                        .results()
                        .map(block -> block.group(1))
                        .toList();
        LosslessCluster cluster = start("always");
        BiFunction<List<Integer>, String, String> acquire =
                (nodes, owner) ->
                        cluster.run(
                                nodes,
                                "EVAL",
                                scripts.get(0),
                                "2",
                                TAG + "lock",
                                TAG + "token",
                                owner,
                                "600000");
        Function<String, String> release =
                owner -> cluster.run(List.of(3), "EVAL", scripts.get(1), "1", TAG + "lock", owner);
        assertThat(acquire.apply(List.of(0), "first")).isEqualTo(":1");

        cluster.stop(0);

        assertThat(acquire.apply(List.of(3), "second")).isEqualTo("$-1");
        assertThat(acquire.apply(List.of(3), "first")).as("a retry").isEqualTo(":1");
        assertThat(release.apply("second")).isEqualTo(":0");
        assertThat(release.apply("first")).isEqualTo(":1");
        assertThat(acquire.apply(List.of(3), "second")).isEqualTo(":2");
    }
}
