// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.migration;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.ServerProcess;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Opened;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Migrations of values that exceed the target's limit of a request.
class SlicedMigrationTest {
    private static final String[] OPTIONS = {
        "enable-debug-command",
        "yes",
        "repl-diskless-sync-delay",
        "0",
        "client-query-buffer-limit",
        "1mb",
        "cluster-node-timeout",
        "15000",
        "appendonly",
        "yes"
    };
    private static final int ELEMENTS = 4000;

    @TempDir private Path dir;
    @AutoClose private final Opened<Node> nodes = new Opened<>();

    private void startCluster() throws Exception {
        nodes.addAll(TestNodes.primaries(dir, OPTIONS, "0 8191", "8192 16383"));
    }

    private Node source() {
        return nodes.get(0);
    }

    private Node target() {
        return nodes.get(1);
    }

    private void migrateUntil(String state) {
        line(source(), "DEBUG HALT-SLOT-MIGRATIONS " + state);
        TestNodes.migrateSlots(source(), target(), "3300", "3300");
    }

    private boolean isIn(String state) {
        String status = line(source(), "CLUSTER GETSLOTMIGRATIONS");
        assertThat(status).doesNotContain("$failed");
        return status.contains("$" + state);
    }

    private void finish() {
        line(source(), "DEBUG HALT-SLOT-MIGRATIONS off");
        Await.until(
                "it ends",
                120_000,
                () ->
                        line(source(), "CLUSTER GETSLOTMIGRATIONS")
                                .matches("(?s).*(failed|success).*"));
    }

    static LongStream seeds() {
        return LongStream.range(0, Repetition.of(1, 10)).map(run -> Seeds.LONG_RUN + run);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void givenWritesToAllTypes_whenTheyMigrateDuringAFullSync_thenTargetReplicaAndFileHaveThem(
            long seed) throws Exception {
        startCluster();
        Node replica = nodes.keep(TestNodes.clustered(dir.resolve("replica"), (Object[]) OPTIONS));
        TestNodes.meet(List.of(source(), target(), replica));
        LongValueLoad.fill(source(), ELEMENTS);
        var random = new SplittableRandom(seed);

        migrateUntil("waiting-to-pause");
        try (var writer = new RawConnection(source().port())) {
            for (int round = 0; round < 30 || !isIn("waiting-to-pause"); round++) {
                LongValueLoad.write(writer, random, ELEMENTS);
                if (round == 10) {
                    ask(replica, "CLUSTER", "REPLICATE", TestNodes.id(target()));
                    line(source(), "BGSAVE");
                }
            }
            LongValueLoad.write(writer, random, ELEMENTS);
        }
        List<String> facts = LongValueLoad.facts(source().port());
        TestNodes.awaitLink(replica);
        finish();

        assertThat(isIn("success")).isTrue();
        assertThat(LongValueLoad.facts(target().port())).isEqualTo(facts);
        Await.until(
                "the replica has them", () -> LongValueLoad.facts(replica.port()).equals(facts));
        assertThat(TestNodes.info(target(), "sync_full")).isEqualTo("1");
        Await.until("the file is loaded", () -> line(target(), "DEBUG LOADAOF").equals("+OK"));
        assertThat(LongValueLoad.facts(target().port())).isEqualTo(facts);
    }

    @Test
    void givenAQueueThatGrowsFasterThanItIsSent_whenItMigrates_thenEachPushArrivesOnce()
            throws Exception {
        startCluster();
        String push =
                "for i = 1, 300 do redis.call('RPUSH', KEYS[1], string.rep(ARGV[1] .. i, 200)) end redis.call('LPOP', KEYS[1], 30) return redis.call('LLEN', KEYS[1])";
        int pushes = 0;
        try (var writer = new RawConnection(source().port())) {
            while (writer.call("EVAL", push, "1", "{b}", "p" + pushes).startsWith(":")) {
                if (++pushes == 10) {
                    migrateUntil("off");
                }
                assertThat(pushes).isLessThan(2000);
            }
        }
        finish();

        assertThat(line(target(), "LLEN {b}")).isEqualTo(":" + 270 * pushes);
        assertThat(line(target(), "LINDEX {b} -1")).startsWith("$p" + (pushes - 1) + "300");
    }

    @Test
    void givenOnlyPendingEntries_whenTheStreamMigrates_thenItsGroupIsTheSame() throws Exception {
        startCluster();
        ask(
                source(),
                "EVAL",
                "for i = 1, 30000 do redis.call('XADD', KEYS[1], i, 'f', 'v') end redis.call('XGROUP', 'CREATE', KEYS[1], 'g', 0) redis.call('XREADGROUP', 'GROUP', 'g', 'c', 'STREAMS', KEYS[1], '>')",
                "1",
                "{b}");
        line(source(), "XCFGSET {b} IDMP-DURATION 9999");
        String added = line(source(), "XADD {b} IDMP p once * f v");
        line(source(), "XNACK {b} g FAIL IDS 3 9 20000 5");
        line(source(), "XTRIM {b} MAXLEN 0");
        // This lowers the count of the group too.
        line(source(), "XSETID {b} " + added.substring(1) + " ENTRIESADDED 5");
        String dump = line(source(), "DUMP {b}");

        migrateUntil("off");
        finish();

        assertThat(isIn("success")).isTrue();
        assertThat(line(target(), "DUMP {b}").equals(dump)).as("the same DUMP").isTrue();
        assertThat(line(target(), "XADD {b} IDMP p once * f v")).isEqualTo(added);
    }

    @Test
    void
            givenAnElementAboveTheLimit_whenItsSlotMigrates_thenTheKeyIsNamedAndARetryWithMoreRoomSucceeds()
                    throws Exception {
        startCluster();
        ask(
                source(),
                "EVAL",
                "redis.call('RPUSH', KEYS[1], string.rep('x', 200000), string.rep('y', 2000000), 'z')",
                "1",
                "{b}jobs");
        String digest = line(source(), "DEBUG DIGEST-VALUE {b}jobs");

        migrateUntil("off");
        finish();

        assertThat(line(source(), "CLUSTER GETSLOTMIGRATIONS"))
                .contains("too long", "1048576 bytes", "(key '{b}jobs')");
        Await.until("the partial value is deleted", () -> line(target(), "DBSIZE").equals(":0"));
        line(target(), "CONFIG SET client-query-buffer-limit 4mb");
        migrateUntil("off");
        Await.until("it has migrated", () -> line(target(), "LLEN {b}jobs").equals(":3"));
        assertThat(line(target(), "DEBUG DIGEST-VALUE {b}jobs")).isEqualTo(digest);
    }

    @Test
    void givenAllTypes_whenTheyMigrateKeyByKey_thenTheTargetHasThemAndNoOtherKey()
            throws Exception {
        startCluster();
        LongValueLoad.fill(source(), 11_000);
        // MIGRATE sends what remains of a TTL.
        line(source(), "PERSIST {b}string");
        line(source(), "PERSIST {b}list");
        List<String> facts = LongValueLoad.facts(source().port());
        line(source(), "EXPIRE {b}list 90000");
        line(target(), "CLUSTER SETSLOT 3300 IMPORTING " + TestNodes.id(source()));
        String migrate = "MIGRATE 127.0.0.1 " + target().port();
        assertThat(line(source(), migrate + " {b}list 0 60000 COPY")).isEqualTo("+OK");
        assertThat(line(source(), migrate + " {b}list 0 60000"))
                .endsWith("BUSYKEY Target key name already exists.");

        for (String key : LongValueLoad.KEYS) {
            assertThat(line(source(), migrate + " " + key + " 0 60000 REPLACE")).isEqualTo("+OK");
        }

        line(target(), "CLUSTER SETSLOT 3300 NODE " + TestNodes.id(target()));
        assertThat(line(target(), "TTL {b}list")).matches(":(89...|90000)");
        line(target(), "PERSIST {b}list");
        assertThat(LongValueLoad.facts(target().port())).isEqualTo(facts);
        assertThat(line(target(), "DBSIZE")).isEqualTo(":" + LongValueLoad.KEYS.size());
        assertThat(line(source(), "DBSIZE")).isEqualTo(":0");
    }

    @Test
    void givenARedisReplicaOfTheTarget_whenValuesArriveInSlices_thenItHasThem() throws Exception {
        startCluster();
        try (var redis = ServerProcess.standalone(ServerProcess.Kind.REDIS, dir)) {
            redis.ask("REPLICAOF", "127.0.0.1", Integer.toString(target().port()));
            Await.until("it is in sync", () -> redis.info("master_link_status").equals("up"));
            LongValueLoad.fill(source(), 2000);
            // Redis 7.0 has neither arrays nor field TTLs.
            line(source(), "DEL {b}array {b}timed");
            String[] read = {
                "EVAL_RO",
                """
                local all = {redis.call('LRANGE', '{b}list', 0, -1), redis.call('GET', '{b}string'), redis.call('XRANGE', '{b}stream', '-', '+'),
                  redis.call('XPENDING', '{b}stream', 'g1'), redis.call('HLEN', '{b}hash'), redis.call('SCARD', '{b}set')}
                for i, word in ipairs(redis.call('ZRANGE', '{b}zset', 0, -2, 'WITHSCORES')) do
                  all[#all + 1] = i % 2 == 0 and struct.pack('d', tonumber(word)) or word
                end
                return redis.sha1hex(cmsgpack.pack(all))
                """,
                "1",
                "{b}"
            };
            String digest = ask(source(), read);

            migrateUntil("off");
            finish();

            assertThat(ask(target(), read)).startsWith("$").isEqualTo(digest);
            Await.until("Redis has them", () -> redis.ask(read).equals(digest));
            assertThat(redis.log()).doesNotContain("CRITICAL");
        }
    }

    @Test
    void givenAChangeFeed_whenExpiredValuesArriveInSlices_thenTheTargetKeepsThemAsAFollowerDoes()
            throws Exception {
        startCluster();
        LongValueLoad.fill(source(), 2000);
        line(source(), "DEBUG SET-ACTIVE-EXPIRE 0");
        line(target(), "DEBUG SET-ACTIVE-EXPIRE 0");
        assertThat(line(source(), "CHANGEFEED ON")).doesNotStartWith("-");
        line(source(), "PEXPIRE {b}list 1");
        line(source(), "HPEXPIRE {b}timed 1 FIELDS 1 7");

        migrateUntil("off");
        finish();

        assertThat(isIn("success")).isTrue();
        assertThat(line(target(), "DBSIZE")).isEqualTo(":" + LongValueLoad.KEYS.size());
        assertThat(line(target(), "LLEN {b}list")).isEqualTo(":0");
        assertThat(line(target(), "HEXISTS {b}timed 7")).isEqualTo(":0");
        assertThat(TestNodes.info(target(), "expired_subkeys")).isEqualTo("1");
    }

    @Test
    void givenAValueThatIsReplacedAgainAndAgain_whenItsSlotMigrates_thenTheLastOneArrives()
            throws Exception {
        startCluster();
        String replace = "return redis.call('SET', KEYS[1], ARGV[1] .. string.rep(' ', 2000000))";
        int version = 0;
        try (var writer = new RawConnection(source().port())) {
            while (writer.call("EVAL", replace, "1", "{b}", "v" + version).equals("+OK")) {
                if (++version == 1) {
                    migrateUntil("off");
                }
                assertThat(line(source(), "CLUSTER GETSLOTMIGRATIONS")).doesNotContain("failed");
            }
        }

        assertThat(line(target(), "GETRANGE {b} 0 9").strip()).isEqualTo("$v" + (version - 1));
    }

    /// Only the first of these states comes before the source asks the target to prepare.
    @ParameterizedTest
    @CsvSource({
        "replicating, {b}sent",
        "replicating, {b}new",
        "waiting-to-pause, {b}sent",
        "waiting-to-pause, {b}new"
    })
    void givenALongValueThatIsStoredLate_whenTheHandoverBegins_thenTheTargetHasItAlready(
            String state, String key) throws Exception {
        startCluster();
        line(source(), "SETRANGE {b}sent 600000 x");
        migrateUntil(state);
        Await.until("it is copied", () -> isIn(state) && line(target(), "DBSIZE").equals(":1"));
        ask(
                source(),
                "EVAL",
                "redis.call('DEL', KEYS[1]) for i = 1, 2000 do redis.call('SADD', KEYS[1], i .. string.rep('x', 500)) end",
                "1",
                key);

        line(source(), "DEBUG HALT-SLOT-MIGRATIONS failover-paused");
        Await.until(
                "clients are held",
                () ->
                        line(source(), "CLUSTER GETSLOTMIGRATIONS")
                                .matches("(?s).*(failed|failover-paused).*"));

        assertThat(line(target(), "INFO commandstats")).contains("cmdstat_sadd:");
    }

    @Test
    void givenElementsThatFitOnlyOneByOne_whenTheirTablesMigrate_thenTheTargetHasThem()
            throws Exception {
        startCluster();
        ask(
                source(),
                "EVAL",
                """
                redis.call('XGROUP', 'CREATE', '{b}stream', 'g', 0, 'MKSTREAM')
                redis.call('XADD', '{b}stream', 1, 'f', string.rep('x', 600000))
                for i = 1, 20 do
                  local long = string.rep('x', 400000) .. i
                  redis.call('HSET', '{b}hash', i, long)
                  redis.call('SADD', '{b}set', long)
                  redis.call('ZADD', '{b}zset', i, long)
                  redis.call('XGROUP', 'CREATECONSUMER', '{b}stream', 'g', long)
                  redis.call('XADD', '{b}stream', 'IDMP', long, 'id', '*', 'f', 'v')
                end
                """,
                "1",
                "{b}");
        String digests = "DEBUG DIGEST-VALUE {b}hash {b}set {b}zset {b}stream";
        String before = line(source(), digests) + line(source(), "XINFO GROUPS {b}stream");

        migrateUntil("off");
        finish();

        assertThat(isIn("success")).isTrue();
        assertThat(line(target(), digests) + line(target(), "XINFO GROUPS {b}stream"))
                .isEqualTo(before);
        assertThat(line(target(), "XINFO STREAM {b}stream")).contains("$pids-tracked :20");
    }

    /// {@return a part of the payload of a slice}
    static String operation(String... words) {
        var payload = new StringBuilder(length(words.length));
        for (String word : words) {
            payload.append(length(word.length())).append(word);
        }
        return payload.toString();
    }

    private static String length(int value) {
        return new String(
                ByteBuffer.allocate(Integer.BYTES).putInt(Integer.reverseBytes(value)).array(),
                StandardCharsets.ISO_8859_1);
    }

    private static String slice(RawConnection client, String step, String... words) {
        return client.call(
                "RESTORE",
                "k",
                "0",
                words.length == 0 ? "" : operation(words),
                "REPLACE",
                "SLICE",
                step);
    }

    @Test
    void givenAPartialValue_whenItsTransferFails_thenOnlyTheOldValueIsThere() throws Exception {
        Node node = nodes.keep(TestNodes.start(dir));
        try (var client = new RawConnection(node.port())) {
            slice(client, "BEGIN");
            slice(client, "ADD", "RPUSH", "a");
            line(node, "FLUSHALL");
            assertThat(slice(client, "ADD", "RPUSH", "b")).startsWith("-TRYAGAIN");
            line(node, "SET k old");
            assertThat(slice(client, "APPLY", "DEL")).startsWith("-ERR");
            for (String invalid :
                    List.of(
                            "DEL k",
                            "FLUSHALL",
                            "RENAME k",
                            "XGROUP",
                            "LSET",
                            "LENGTH 2",
                            "SETRANGE 999999999 x",
                            "CONSUMER_TIMES g c 1 1")) {
                slice(client, "BEGIN");
                slice(client, "ADD", "RPUSH", "a");
                assertThat(slice(client, "ADD", invalid.split(" ", -1)))
                        .as(invalid)
                        .startsWith("-");
                assertThat(slice(client, "END")).startsWith("-TRYAGAIN");
            }
            slice(client, "BEGIN");
            assertThat(client.call("RESTORE", "k", "0", "\1\0\0\0\7\0\0\0DEL", "SLICE", "ADD"))
                    .isEqualTo("-ERR Bad data format");
            slice(client, "BEGIN");
            assertThat(slice(client, "ADD", "RPUSH", "a")).isEqualTo("+OK");
            assertThat(line(node, "GET k")).isEqualTo("$old");
        }

        Await.until("the temporary key is deleted", () -> line(node, "KEYS *").equals("[$k]"));
    }
}
