// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Expiring fields on replicas. A replica of ours knows their expiry times, redis-server 7.0 does not, and both delete a
/// field when the primary says so.
class HashExpiryReplicationTest {

    @TempDir private Path folder;

    @Test
    void givenAReplicaOfOurs_whenSynced_thenItHasTheTimesAndLosesWhatThePrimaryExpires()
            throws Exception {
        try (Node first = start("a");
                Node second = start("b");
                var primary = new RespConnection(first.port());
                var replica = new RespConnection(second.port())) {
            fill(primary);
            replica.follow(first.port());
            assertThat(times(replica)).isEqualTo(times(primary));
            assertThat(replica.digest()).isEqualTo(primary.digest());
            streamed(primary);

            Await.until("both have the same data", () -> replica.digest().equals(primary.digest()));
            awaitReply(primary, "HLEN", "brief", 0);
            awaitReply(replica, "EXISTS", "brief", 0);
            awaitReply(primary, "HLEN", "large", 1998);
            awaitReply(replica, "HLEN", "large", 1998);
            awaitReply(primary, "HLEN", "streamed", 1);
            awaitReply(replica, "HLEN", "streamed", 1);
            // Nothing expires any more while the two are asked.
            assertThat(times(replica)).isEqualTo(times(primary));
            assertThat(replica.digest()).isEqualTo(primary.digest());
        }
    }

    @Test
    void givenRedis70AsReplica_whenItAsksForAFullSync_thenItIsRefusedUnlessFieldTtlsMayBeDropped()
            throws Exception {
        try (Node node = start("a");
                var redis = Judge.startOldest(folder);
                var primary = new RespConnection(node.port());
                var replica = new RespConnection(redis.port())) {
            fill(primary);
            try (var likeRedis = new RespConnection(node.port())) {
                likeRedis.call("REPLCONF", "capa", "eof", "capa", "psync2");
                assertThat(likeRedis.call("PSYNC", "?", "-1").toString())
                        .startsWith("-ERR full sync refused: the data has field TTLs");
            }
            primary.call("CONFIG", "SET", "rdb-format", "common");
            replica.follow(node.port());
            assertThat(pairs(replica, "small")).isEqualTo(pairs(primary, "small"));
            assertThat(pairs(replica, "large")).isEqualTo(pairs(primary, "large"));
            // Redis 7.0 refuses HSETEX with a TTL whole, because HPEXPIREAT is in its transaction.
            primary.call("HSETEX", "refused", "EX", "1000", "FIELDS", "1", "a", "1");
            primary.call("HSET", "brief", "a", "1");
            primary.call("HPEXPIRE", "brief", "50", "FIELDS", "1", "a");
            primary.call("HSETEX", "streamed", "FIELDS", "2", "late", "2", "x", "y");
            primary.call("HPEXPIRE", "streamed", "30", "FIELDS", "1", "x");

            Await.until(
                    "the late write is replicated",
                    () -> replica.call("HGET", "streamed", "late").string().equals("2"));
            awaitReply(replica, "EXISTS", "brief", 0);
            Await.until(
                    "both have the same fields",
                    () -> pairs(replica, "streamed").equals(pairs(primary, "streamed")));
            assertThat(replica.call("HGETALL", "streamed").elements()).hasSize(2);
            assertThat(replica.call("EXISTS", "refused").integer()).isZero();
        }
    }

    @Test
    void givenADump_whenRedis70RestoresIt_thenItRefusesUnlessFieldTtlsMayBeDropped()
            throws Exception {
        try (Node node = start("a");
                var redis = Judge.startOldest(folder);
                var ours = new RespConnection(node.port());
                var theirs = new RespConnection(redis.port())) {
            fill(ours);
            assertThat(
                            theirs.call(
                                            "RESTORE",
                                            "small",
                                            "0",
                                            ours.call("DUMP", "small").string())
                                    .toString())
                    .startsWith("-ERR DUMP payload version");
            ours.call("CONFIG", "SET", "rdb-format", "common");
            for (String key : List.of("small", "large")) {
                String dump = ours.call("DUMP", key).string();
                assertThat(theirs.call("RESTORE", key, "0", dump)).hasToString("+OK");
                assertThat(pairs(theirs, key)).isEqualTo(pairs(ours, key));
                assertThat(
                                ours.call(
                                        Words.of(
                                                "MIGRATE 127.0.0.1 {} {} 0 5000 COPY REPLACE",
                                                "" + redis.port(),
                                                key)))
                        .hasToString("+OK");
                assertThat(pairs(theirs, key)).isEqualTo(pairs(ours, key));
            }
        }
    }

    @Test
    void givenFieldTtls_whenRedisCliCopiesTheDataSet_thenANodeThatLoadsItHasThem()
            throws Exception {
        Path copy = Files.createDirectory(folder.resolve("copy"));
        try (Node node = start("a");
                var original = new RespConnection(node.port())) {
            fill(original);

            Programs.run("redis-cli", "-p", node.port(), "--rdb", copy.resolve("dump.rdb"));

            try (Node loaded = TestNodes.ready(copy);
                    var copied = new RespConnection(loaded.port())) {
                assertThat(times(copied)).isEqualTo(times(original));
            }
        }
    }

    private static void awaitReply(RespConnection server, String command, String key, long reply) {
        Await.until(
                command + " " + key + " is " + reply,
                () -> server.call(command, key).integer() == reply);
    }

    /// One small and one large hash, with and without expiry times in the far future.
    private static void fill(RespConnection primary) throws IOException {
        primary.call("HSET", "small", "a", "1", "b", "2", "3", "4");
        primary.call("HEXPIRE", "small", "1000", "FIELDS", "2", "a", "3");
        for (int i = 0; i < 2000; i++) {
            primary.call("HSET", "large", "field:" + i, "" + i);
        }
        for (int i = 0; i < 2000; i += 3) {
            primary.call("HPEXPIRE", "large", "" + (500_000 + i), "FIELDS", "1", "field:" + i);
        }
    }

    private static void streamed(RespConnection primary) throws IOException {
        primary.call("HSETEX", "streamed", "EX", "1000", "FIELDS", "1", "late", "1");
        primary.call("HSETEX", "streamed", "KEEPTTL", "FIELDS", "2", "late", "2", "x", "y");
        primary.call("HPEXPIRE", "streamed", "30", "FIELDS", "1", "x");
        primary.call("HSETEX", "brief", "PX", "50", "FIELDS", "2", "a", "1", "b", "2");
        primary.call("HPEXPIRE", "large", "40", "FIELDS", "2", "field:1", "field:2");
    }

    private static List<String> times(RespConnection connection) throws IOException {
        List<String> times = new ArrayList<>();
        for (String key : List.of("small", "large")) {
            List<String> command = new ArrayList<>(List.of("HPEXPIRETIME", key, "FIELDS", "2003"));
            command.addAll(List.of("a", "b", "3"));
            for (int i = 0; i < 2000; i++) {
                command.add("field:" + i);
            }
            times.add(connection.call(command).toString());
        }
        return times;
    }

    private static String pairs(RespConnection connection, String key) throws IOException {
        return connection.call("HGETALL", key).sorted(2).toString();
    }

    private Node start(String name) throws Exception {
        return TestNodes.start(
                folder.resolve(name),
                "io-transport nio",
                "repl-diskless-sync-delay 0",
                "enable-debug-command yes");
    }
}
