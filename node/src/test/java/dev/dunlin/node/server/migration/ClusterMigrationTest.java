// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.migration;

import static dev.dunlin.node.server.JudgedCluster.ask;
import static dev.dunlin.node.server.JudgedCluster.awaitReplicated;
import static dev.dunlin.node.server.JudgedCluster.awaitTask;
import static dev.dunlin.node.server.JudgedCluster.beginImport;
import static dev.dunlin.node.server.JudgedCluster.id;
import static dev.dunlin.node.server.JudgedCluster.info;
import static dev.dunlin.node.server.JudgedCluster.ok;
import static dev.dunlin.node.server.JudgedCluster.replicate;
import static dev.dunlin.node.server.JudgedCluster.size;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.clusterbus.model.InternalSecret;
import dev.dunlin.node.server.JudgedCluster;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.SlotLoad;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Words;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// CLUSTER MIGRATION between Dunlin nodes and Redis 8.8.
class ClusterMigrationTest {
    @TempDir private Path dir;
    @AutoClose private JudgedCluster cluster;

    @BeforeEach
    void create() throws Exception {
        cluster = new JudgedCluster(dir);
    }

    private void migrate(int source, int target, String ranges) {
        String id = beginImport(target, ranges);
        assertThat(awaitTask(target, id, "completed"))
                .contains("$source $" + id(source), "$dest $" + id(target), "$operation $import");
        assertThat(awaitTask(source, id, "completed")).contains("$operation $migrate");
    }

    private void migrateToAndFro(int first, int second) {
        try (SlotLoad load = cluster.load(first)) {
            load.awaitWrites(1200);
            for (int i = 0; i < Repetition.of(1, 10); i++) {
                migrate(first, second, "0 4000 4500 8000");
                load.awaitWrites(200);
                migrate(second, first, "0 4000 4500 8000");
                load.awaitWrites(200);
            }
            migrate(second, first, "9000 16000");
            assertThat(load.end()).isEmpty();
        }
        cluster.assertAllKeysAt(first, second);
    }

    @Test
    void givenWrites_whenSlotsMigrateBetweenDunlinAndRedis_thenNothingIsLost() throws Exception {
        int dunlin = cluster.dunlin();
        int redis = cluster.server(Judge.REDIS_8_8, "--rdb-key-save-delay", "500");
        int redisReplica = cluster.server(Judge.REDIS_8_8);
        int dunlinReplica = cluster.dunlin();
        cluster.form(dunlin, redis);
        replicate(redisReplica, dunlin);
        replicate(dunlinReplica, redis);

        migrateToAndFro(dunlin, redis);

        awaitReplicated(dunlin, redisReplica);
        awaitReplicated(redis, dunlinReplica);
        cluster.awaitAgreement();
        cluster.assertAllKeysAt(redisReplica, dunlinReplica);
        for (int port : List.of(redis, redisReplica, dunlinReplica)) {
            assertThat(info(port, "unexpected_error_replies")).isEqualTo("0");
        }
    }

    @Test
    void givenWrites_whenSlotsMigrateBetweenDunlins_thenNothingIsLost() throws Exception {
        int first = cluster.dunlin("masterauth", "any");
        int second = cluster.dunlin("masterauth", "any");
        for (int port : List.of(first, second)) {
            ok(port, "ACL SETUSER peer on >any ~* +@all");
            ok(port, "CONFIG SET masteruser peer");
        }
        cluster.form(first, second);

        migrateToAndFro(first, second);

        ok(first, "DEBUG HALT-SLOT-MIGRATIONS replicating");
        String id = beginImport(second, "0 8000");
        awaitTask(second, id, "accumulate-buffer");
        assertThat(ask(second, "CLUSTER MIGRATION IMPORT 7 9"))
                .isEqualTo("-ERR overlapping import exists for slot range: 7-9");
        assertThat(ask(second, "TRIMSLOTS RANGES 1 7 9"))
                .isEqualTo("-ERR the slot 7 is being migrated");
        assertThat(ask(second, "CLUSTER MIGRATION CANCEL ID " + id)).isEqualTo(":1");
        awaitTask(first, id, "canceled");
        cluster.assertAllKeysAt(first, second);
    }

    @Test
    void givenMasterauthButNoPasswordYet_whenSlotsMigrateAndAReplicaSyncs_thenBothWork()
            throws Exception {
        int first = cluster.dunlin("masterauth", "new");
        int second = cluster.dunlin("masterauth", "new");
        int replica = cluster.dunlin("masterauth", "new");
        cluster.form(first, second);
        ok(first, "SET b 1");

        migrate(first, second, "0 4000");
        replicate(replica, second);

        awaitReplicated(second, replica);
        assertThat(ask(replica, "DBSIZE")).isEqualTo(":1");
    }

    @Test
    void givenDunlinAndRedis_whenUnusualKeysAndRequestsCome_thenTheyMigrateOrAreRefused()
            throws Exception {
        int dunlin = cluster.dunlin();
        int redis = cluster.server(Judge.REDIS_8_8);
        cluster.form(dunlin, redis);

        compareErrors(dunlin, redis);
        migrateLongValuesAndFieldTtls(dunlin, redis);
        extendTtlDuringImport(dunlin, redis);
        refuseUnknownType(dunlin, redis);
        trim(dunlin, redis);
    }

    private static void compareErrors(int dunlin, int redis) {
        String tasks =
                "STATUS ALL,STATUS ID,STATUS ID x,STATUS x,STATUS ALL x,CANCEL ID x,CANCEL ALL,CANCEL x y,x y,IMPORT 1,IMPORT 1 2 3,IMPORT 2 1,IMPORT a 1,IMPORT 1 16384,IMPORT 1 5 3 8,IMPORT 8000 9000";
        String trims =
                "RANGES 2 1 2,RANGES 0 1 2,RANGES x 1 2,RANGES 1 2 1,RANGES 1 1 16384,RANGES 2 1 5 3 8,RANGES 1 1 2 3,x 1 1 2";
        Stream.of(
                        Stream.of(tasks.split(",")).map(words -> "CLUSTER MIGRATION " + words),
                        Stream.of(trims.split(",")).map(words -> "TRIMSLOTS " + words),
                        Stream.of("CLUSTER SYNCSLOTS SYNC x 1 2"))
                .flatMap(commands -> commands)
                .forEach(command ->
                        assertThat(ask(dunlin, command))
                                .as(command)
                                .isEqualTo(ask(redis, command)));
        assertThat(ask(dunlin, "CLUSTER MIGRATION IMPORT 1 2"))
                .isEqualTo(ask(redis, "CLUSTER MIGRATION IMPORT 9000 9001"));
        assertThat(ask(dunlin, "TRIMSLOTS RANGES 1 1 2"))
                .isEqualTo("-ERR the slot 1 is served by this node");
    }

    /// The tag `b` belongs to slot 3300.
    private void migrateLongValuesAndFieldTtls(int dunlin, int redis) {
        String fill =
                "for i = 1, 20000 do redis.call('HSET', '{b}hash', i, i) redis.call('RPUSH', '{b}list', i) redis.call('ZADD', '{b}zset', i, i) end"
                        + " for i = 1, 1000 do redis.call('XADD', '{b}stream', i .. '-1', 'f', i) redis.call('SADD', '{b}set', 'm' .. i) end";
        try (var c = new RawConnection(dunlin)) {
            assertThat(c.call("EVAL", fill, "1", "{b}")).isEqualTo("$-1");
        }
        for (String command :
                List.of(
                        "SETRANGE {b}string 3000000 x",
                        "HSET {b}small a 1 b 2",
                        "HPEXPIREAT {b}small 19000000000000 FIELDS 1 a",
                        "HPEXPIREAT {b}hash 19000000000000 FIELDS 1 7",
                        "XGROUP CREATE {b}stream g 0",
                        "XREADGROUP GROUP g c COUNT 3 STREAMS {b}stream >")) {
            assertThat(ask(dunlin, command)).doesNotStartWith("-");
        }
        List<String> reads =
                List.of(
                        "DEBUG DIGEST-VALUE {b}list {b}zset {b}stream {b}set {b}string",
                        "HLEN {b}hash",
                        "HGETALL {b}small",
                        "HPEXPIRETIME {b}small FIELDS 2 a b",
                        "HPEXPIRETIME {b}hash FIELDS 2 7 8",
                        "XPENDING {b}stream g");
        List<String> before = reads.stream().map(read -> ask(dunlin, read)).toList();

        migrate(dunlin, redis, "3300 3300");
        assertThat(reads.stream().map(read -> ask(redis, read))).isEqualTo(before);
        migrate(redis, dunlin, "3300 3300");
        assertThat(reads.stream().map(read -> ask(dunlin, read))).isEqualTo(before);
    }

    /// The tags `a` and `x` belong to the slots 15495 and 16287. The first TTL ends during the snapshot, before the target reads PERSIST.
    private static void extendTtlDuringImport(int dunlin, int redis) {
        ok(redis, "MSET {a}1 1 {a}2 2 {a}3 3 {a}4 4 {a}5 5");
        ok(redis, "CONFIG SET rdb-key-save-delay 400000");
        ok(redis, "SET {x}ttl 1 PX 1500");
        String id = beginImport(dunlin, "15495 15495 16287 16287");
        awaitTask(redis, id, "send-bulk-and-stream");
        boolean inTime = ask(redis, "PERSIST {x}ttl").equals(":1");

        awaitTask(dunlin, id, "completed");
        assertThat(ask(dunlin, "GET {x}ttl")).isEqualTo(inTime ? "$1" : "$-1");
        awaitTask(redis, id, "completed");
    }

    private static void refuseUnknownType(int dunlin, int redis) {
        assertThat(ask(dunlin, "BF.ADD {b}filter x")).isEqualTo(":1");
        String id = beginImport(redis, "3300 3300");
        Await.until(
                "the source refuses",
                () ->
                        ask(dunlin, "CLUSTER MIGRATION STATUS ID " + id)
                                .contains("cannot migrate atomically to Redis"));
        assertThat(ask(redis, "CLUSTER MIGRATION CANCEL ALL")).isEqualTo(":1");
        assertThat(ask(dunlin, "BF.EXISTS {b}filter x")).isEqualTo(":1");
    }

    /// The tag `foo` belongs to slot 12182.
    private static void trim(int dunlin, int redis) {
        Await.until(
                "the slot opens",
                () -> ask(dunlin, "CLUSTER SETSLOT 12182 IMPORTING " + id(redis)).equals("+OK"));
        try (var c = new RawConnection(dunlin)) {
            c.call("ASKING");
            assertThat(c.call("SET", "foo", "1")).isEqualTo("+OK");
        }
        ok(dunlin, "TRIMSLOTS RANGES 1 12000 13000");
        assertThat(ask(dunlin, "CLUSTER COUNTKEYSINSLOT 12182")).isEqualTo(":0");
    }

    @Test
    void
            givenRedisSource_whenTheImportIsCancelledOrLacksMemoryOrItsSourceEnds_thenTheCopiesAreDeleted()
                    throws Exception {
        int redis = cluster.server(Judge.REDIS_8_8, "--rdb-key-save-delay", "300000");
        int dunlin = cluster.dunlin();
        cluster.form(redis, dunlin);
        cluster.fill(redis);
        int own = size(dunlin);

        beginImport(dunlin, "0 8000");
        Await.until("some keys have arrived", () -> size(dunlin) > own);
        assertThat(ask(dunlin, "CLUSTER MIGRATION CANCEL ALL")).isEqualTo(":1");
        cluster.assertAllKeysAt(redis, dunlin);

        ok(dunlin, "CONFIG SET maxmemory 1");
        assertThat(awaitTask(dunlin, beginImport(dunlin, "0 8000"), "failed")).contains("OOM");
        ok(dunlin, "CONFIG SET maxmemory 0");
        cluster.assertAllKeysAt(redis, dunlin);

        String id = beginImport(dunlin, "0 8000");
        Await.until("some keys have arrived", () -> size(dunlin) > own);
        cluster.stop(redis);
        assertThat(awaitTask(dunlin, id, "failed")).contains("Connection lost to source");
        Await.until("the copies are deleted", () -> size(dunlin) == own);
    }

    @Test
    void givenInternalSecretOfRedis_whenAClientLogsInWithIt_thenItMayOnlyMigrateSlots()
            throws Exception {
        int dunlin = cluster.dunlin();
        int redis = cluster.server(Judge.REDIS_8_8);
        ok(dunlin, "CLUSTER ADDSLOTSRANGE 0 16383");
        ok(dunlin, "CLUSTER MEET 127.0.0.1 " + redis);
        cluster.awaitAgreement();
        cluster.awaitUp();
        String secret = secretSentBy(redis, dunlin);
        try (var admin = new RawConnection(dunlin)) {
            assertThat(
                            admin.call(
                                    Words.of(
                                            "CONFIG SET requirepass password slowlog-log-slower-than 0")))
                    .isEqualTo("+OK");
            try (var c = new RawConnection(dunlin)) {
                assertThat(c.call("AUTH", InternalSecret.USER, "0".repeat(40)))
                        .isEqualTo("-WRONGPASS invalid internal password");
                assertThat(c.call("CLUSTER", "SYNCSLOTS", "CONF", "NODE-ID", id(redis)))
                        .startsWith("-NOAUTH");
                Await.until(
                        "the secret is known",
                        () -> c.call("AUTH", InternalSecret.USER, secret).equals("+OK"));

                for (String command :
                        List.of(
                                "GET b",
                                "CONFIG GET requirepass",
                                "SYNC",
                                "MULTI",
                                "CLUSTER NODES")) {
                    assertThat(c.call(command.split(" ", -1))).as(command).startsWith("-NOPERM");
                }
                assertThat(c.call("CLUSTER", "SYNCSLOTS", "TAKE")).isEqualTo("-ERR syntax error");
                assertThat(c.call("CLUSTER", "SYNCSLOTS", "SYNC", "0".repeat(40), "0", "1"))
                        .isEqualTo("-ERR The target is not another primary of this cluster");
                assertThat(c.call("RESET")).isEqualTo("+RESET");
                assertThat(c.call("GET", "b")).startsWith("-NOAUTH");
            }
            admin.call("AUTH", "password");
            for (String command :
                    List.of(
                            "SLOWLOG GET 128",
                            "ACL LOG",
                            "CLUSTER NODES",
                            "CLUSTER SHARDS",
                            "INFO ALL")) {
                assertThat(admin.call(command.split(" ", -1)))
                        .doesNotStartWith("-")
                        .doesNotContain(secret);
            }
        }
        assertThat(cluster.home(dunlin).resolve("nodes.conf")).content().doesNotContain(secret);
    }

    /// Lets the Dunlin announce a port of this test, so that the Redis logs in there.
    private static String secretSentBy(int redis, int dunlin) throws IOException {
        try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port.setSoTimeout(60_000);
            ok(dunlin, "CONFIG SET cluster-announce-port " + port.getLocalPort());
            Await.until(
                    "Redis knows the port",
                    () ->
                            JudgedCluster.isOk(redis)
                                    && ask(redis, "CLUSTER SLOTS")
                                            .contains(":" + port.getLocalPort() + " "));
            beginImport(redis, "0 1");
            try (Socket connection = port.accept()) {
                var lines =
                        new BufferedReader(
                                new InputStreamReader(connection.getInputStream(), US_ASCII));
                String secret = lines.lines().skip(6).findFirst().orElseThrow();
                ask(redis, "CLUSTER MIGRATION CANCEL ALL");
                return secret;
            }
        }
    }

    @Test
    @Tag(Repetition.TAG)
    void givenLosslessShards_whenSlotsMigrate_thenNothingIsLost() throws Exception {
        int first = cluster.dunlin("appendonly", "yes");
        int second = cluster.dunlin("appendonly", "yes");
        cluster.dunlin("appendonly", "yes");
        cluster.form(first, second);
        for (int port : List.of(first, second)) {
            Await.until(
                    "the mode is accepted",
                    () -> ask(port, "CLUSTER DURABILITY LOSSLESS").equals("+OK"));
        }
        for (int port : List.of(first, second)) {
            Await.until(
                    "the shard is lossless",
                    () ->
                            ask(port, "CLUSTER DURABILITY STATUS")
                                    .contains("durability_mode:lossless"));
        }
        cluster.fill(first);

        migrate(first, second, "0 4000");

        cluster.assertAllKeysAt(first, second);
    }

    @Test
    @Tag(Repetition.TAG)
    void givenRedisTarget_whenItEndsBeforeItTakesTheSlots_thenTheSourceServesThemAgain()
            throws Exception {
        int dunlin = cluster.dunlin("cluster-require-full-coverage", "no");
        int other = cluster.dunlin("cluster-require-full-coverage", "no");
        int redis = cluster.server(Judge.REDIS_8_8);
        cluster.form(dunlin, other);
        cluster.fill(dunlin);
        ok(dunlin, "DEBUG HALT-SLOT-MIGRATIONS failover-granted");
        String id = beginImport(redis, "0 4000");
        awaitTask(dunlin, id, "stream-eof");

        cluster.stop(redis);
        ok(dunlin, "DEBUG HALT-SLOT-MIGRATIONS off");

        assertThat(awaitTask(dunlin, id, "failed")).contains("did not take the slots in time");
        cluster.assertAllKeysAt(dunlin, other);
    }
}
