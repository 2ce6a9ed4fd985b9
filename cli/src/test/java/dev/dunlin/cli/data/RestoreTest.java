// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static dev.dunlin.cli.data.TestServers.between;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Checkout;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What clients and operators see of a restore. All tests read one archive, of a cluster with one shard.
@SuppressWarnings("NullAway.Init")
@SystemTest
class RestoreTest {
    /// That of the tag `{b}`, which the first node of the target owns.
    private static final int SLOT = 3300;

    @TempDir static Path temp;
    @AutoClose static TestServers target;
    static Path place;
    static Instant beforeRename;
    static Map<String, String> contentsBeforeRename;
    static Map<String, String> contentsAtEnd;

    @BeforeAll
    static void makeArchive() throws Exception {
        place = temp.resolve("archive");
        target = TestServers.ofDunlins(temp, 2);
        try (var source = TestServers.ofOneShard(temp, "--primary-port", Ports.free())) {
            for (int i = 0; i < 40; i++) {
                source.run("SETRANGE old:" + i + " 100000 x");
            }
            source.run("SET {b}balance 100", "RPUSH {b}list a", "SET {b}moved old");
            try (Background archive =
                    source.start("archive", place).awaitOutput("made the base backup")) {
                for (int i = 0; i < 40; i++) {
                    source.run("LPUSH jobs done", "RPOP jobs", "SETRANGE new:" + i + " 100000 x");
                }
                // The first TTL has passed long before the restore.
                source.run("MULTI", "SET session 1 PX 1", "PEXPIRE session 100000000", "EXEC");
                source.run(
                        "INCRBY {b}balance 50",
                        "RPUSH {b}list b",
                        "APPEND {b}moved er",
                        "MSET x 1 y 2",
                        "XADD s MAXLEN ~ 9 LIMIT 9 * f v");
                contentsBeforeRename = source.contents();
                beforeRename = between();
                source.run("RENAME old:1 {b}renamed");
                contentsAtEnd = source.contents();
                between();
                archive.stop();
            }
        }
    }

    @BeforeEach
    void empty() throws IOException {
        target.empty();
    }

    @Test
    void givenAWaitingWorker_whenATimeIsRestored_thenItGetsNoJobThatWasDone() throws Exception {
        int node = Slot.ofKey("jobs".getBytes(UTF_8)) / (Slot.COUNT / 2);
        try (var worker = new RespClient(target.port(node));
                var thread = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<String> job = thread.submit(() -> worker.call("BRPOP", "jobs", 100));
            Await.until(
                    "it waits",
                    () -> target.at(node, "INFO", "clients").contains("blocked_clients:1"));

            assertThat(target.clusterctl(0, "restore", place, "--to-time", beforeRename))
                    .doesNotContain("temporary node", "leaves out");

            assertThatThrownBy(job::get).hasMessageContaining("LOADING");
        }
        assertThat(target.contents()).isEqualTo(contentsBeforeRename).containsKey("session");
    }

    @Test
    void givenExclusions_whenATimeIsRestored_thenTheKeysOfThatTimeAreFilteredAndCounted()
            throws IOException {
        Object[] restore = {"restore", place, "--to-time", "latest", "--exclude", "old:*"};

        assertThat(
                        target.clusterctl(
                                0, restore, "--match", "{b}*", "--match", "old:2", "--dry-run"))
                .contains("Would write 4 keys", "; at least ");
        assertThat(target.clusterctl(0, restore, "--exclude", "new:*"))
                .contains("; 79 left out by name");

        var expected = new TreeMap<>(contentsAtEnd);
        expected.keySet().removeIf(key -> key.matches("(old|new):.*"));
        assertThat(target.contents()).isEqualTo(expected).containsKey("{b}renamed");
    }

    @Test
    void givenAReplicaAndAnArchive_whenTheirClusterIsRestored_thenBothGetOnlyTheResult()
            throws Exception {
        Path second = temp.resolve("second");
        try (var primary = TestServers.ofOneShard(temp);
                var replica =
                        TestServers.ofReplica(temp, primary, "--notify-keyspace-events", "EA");
                var listener = new RespClient(replica.port(0));
                Background archive =
                        primary.start("archive", second).awaitOutput("made the base backup")) {
            listener.call("SUBSCRIBE", "__keyevent@0__:lpush");
            Await.until(
                    "the archive has reported",
                    () -> primary.at(0, "INFO", "cluster").contains("archive_lag_ms"));

            assertThat(primary.clusterctl(0, "restore", place, "--to-time", beforeRename))
                    .contains("copies the slots again");

            assertThat(replica.contents()).isEqualTo(contentsBeforeRename);
            assertThat(listener.call("PING")).as("no event comes before it").startsWith("pong");
            archive.awaitOutput("cannot be restored");
            between();
            archive.stop();
        }
        assertThat(target.cli().run("history", second.toString(), "--command", "rpop").out())
                .doesNotContain("jobs");
        target.clusterctl(0, "restore", second, "--to-time", "latest");
        assertThat(target.contents()).isEqualTo(contentsBeforeRename);
    }

    @Test
    void givenASingleServer_whenATimeIsRestored_thenItGetsOnlyTheResult() throws Exception {
        try (var single = TestServers.ofDunlins(temp, 1)) {
            single.clusterctl(2, "restore", place, "--to-time", beforeRename, "--slots", "0-99");

            single.clusterctl(0, "restore", place, "--to-time", beforeRename);

            assertThat(single.contents()).isEqualTo(contentsBeforeRename);
            assertThat(single.at(0, "INFO", "commandstats")).doesNotContain("lpush", "rpop");
        }
    }

    @Test
    void givenARenameAcrossSlotsAndLittleMemory_whenRestoredIntoTwoShards_thenItIsReplayedInParts()
            throws Exception {
        assertThat(
                        target.clusterctl(
                                0, "restore", place, "--to-time", "latest", "--replay-memory", 3))
                .contains("temporary node, because RENAME");

        assertThat(target.contents()).isEqualTo(contentsAtEnd);
    }

    @Test
    @Tag(Repetition.TAG)
    void givenLittleMemory_whenRehearsed_thenAllKeysAreRestoredInParts() {
        var result = target.cli().run("rehearse", place.toString(), "--replay-memory", "3");

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.out())
                .containsPattern(": " + contentsAtEnd.size() + " keys in \\d+ parts");
    }

    @Test
    void givenACluster_whenRehearsalsPassAndFail_thenCheckShowsTheLastResult() throws Exception {
        Path own = temp.resolve("rehearsed");
        try (var source = TestServers.ofOneShard(temp)) {
            // As an import that was killed leaves it.
            source.run("SET a 1 PXAT 37000000000000");
            try (Background archive =
                    source.start("archive", own).awaitOutput("made the base backup")) {
                source.run("SET b 2");
                between();
                archive.stop();
            }
            assertThat(source.clusterctl(4, "rehearse", place))
                    .contains("the archive is of the cluster");
            assertThat(check(source)).contains("REHEARSAL_FAILED", "the archive is of the cluster");

            assertThat(source.clusterctl(5, "rehearse", own)).contains("--accept shifted-ttls");
            assertThat(source.clusterctl(0, "rehearse", own, "--accept", "shifted-ttls"))
                    .contains("2 keys in 1 part");
            assertThat(check(source))
                    .contains("REHEARSAL_PASSED")
                    .doesNotContain("REHEARSAL_FAILED");

            try (var files = Files.walk(own)) {
                Path dump =
                        files.filter(file -> file.toString().endsWith(".rdb"))
                                .findAny()
                                .orElseThrow();
                byte[] bytes = Files.readAllBytes(dump);
                bytes[bytes.length - 1] ^= 1;
                Files.write(dump, bytes);
            }
            source.clusterctl(5, "rehearse", own);
            assertThat(check(source))
                    .contains("REHEARSAL_FAILED", ".rdb")
                    .doesNotContain("REHEARSAL_PASSED");
        }
    }

    private static String check(TestServers cluster) {
        return cluster.cli()
                .run("check", "-o", "json", "--seed", "127.0.0.1:" + cluster.port(0))
                .out();
    }

    @Test
    void givenALiveCluster_whenSomeSlotsAreRestored_thenOnlyTheirKeysChange() throws Exception {
        target.run("SET {b}balance 0", "SET {b}later 1", "SET x live");
        target.each(
                "FUNCTION",
                "LOAD",
                "#!lua name=own\nredis.register_function('own', function() return 7 end)");
        Object[] restore = {"restore", place, "--to-time", beforeRename, "--slots", "5," + SLOT};
        assertThat(target.clusterctl(10, (Object) restore)).contains("2 keys");
        target.clusterctl(2, "restore", place, "--slots", "0-16384");

        assertThat(target.clusterctl(0, restore, "--yes")).contains("3 keys and 3 commands");

        assertThat(target.contents()).containsOnlyKeys("{b}balance", "{b}list", "{b}moved", "x");
        assertThat(target.run("GET {b}balance")).isEqualTo("150");
        assertThat(target.run("GET x")).isEqualTo("live");
        assertThat(target.each("FCALL", "own", 0)).containsOnly("7");
    }

    @Test
    void givenARestoreThatFails_whenClientsAndCheckAsk_thenTheSlotsStayHeldUntilItIsRepeated()
            throws Exception {
        Object[] restore = {"restore", place, "--to-time", beforeRename, "--flush", "--yes"};
        target.each("CONFIG", "SET", "maxmemory", "1mb");
        assertThat(target.clusterctl(1, restore, "--skip-memory-check"))
                .contains("OOM", "get LOADING");
        target.each("CONFIG", "SET", "maxmemory", 0);

        assertThatThrownBy(() -> target.run("GET x")).hasMessageContaining("LOADING");
        assertThat(target.clusterctl(5, "check"))
                .contains("SLOTS_HELD", "restore PLACE --flush")
                .doesNotContain("recover --from");
        assertThat(target.clusterctl(4, restore, "--slots", SLOT))
                .contains("held by clusterctl restore", "nothing was changed");
        target.clusterctl(0, (Object) restore);

        assertThat(target.contents()).isEqualTo(contentsBeforeRename);
    }

    @Test
    void givenAUserWhoMayNotFlushFunctions_whenTheRestoreIsChecked_thenNoKeyIsDeleted()
            throws Exception {
        target.run("SET x live");
        target.each("ACL", "SETUSER", "weak", "on", ">secret", "~*", "+@all", "-function|flush");
        Path password = Files.writeString(temp.resolve("password"), "secret");

        for (String how : List.of("--dry-run", "--yes")) {
            assertThat(
                            target.clusterctl(
                                    7,
                                    "restore",
                                    place,
                                    "--to-time",
                                    beforeRename,
                                    "--flush",
                                    how,
                                    "--user",
                                    "weak",
                                    "--password-file",
                                    password))
                    .contains("FUNCTION FLUSH", "nothing was changed");
        }

        assertThat(target.run("GET x")).isEqualTo("live");
    }

    @Test
    void
            givenKeysThatAMigrationHasBrought_whenARecoveryIsRepeated_thenTheyStayAndTheOthersComeFromTheLog()
                    throws Exception {
        try (var cluster = TestServers.ofDunlins(temp, 2)) {
            cluster.at(
                    1, "CLUSTER", "SETSLOT", SLOT, "IMPORTING", cluster.at(0, "CLUSTER", "MYID"));
            cluster.at(1, "ASKING");
            cluster.at(1, "SET", "{b}moved", "newest");
            // As after a recovery that was interrupted after its first key.
            cluster.each("CLUSTER", "DURABILITY", "HOLD-SLOTS", 1, SLOT);
            String owner = cluster.at(1, "CLUSTER", "MYID");
            cluster.at(1, "CLUSTER", "SETSLOT", SLOT, "NODE", owner);
            cluster.at(0, "CLUSTER", "SETSLOT", SLOT, "NODE", owner);
            cluster.at(1, "CLUSTER", "DURABILITY", "LOAD-SLOTS", 1);
            cluster.at(1, "SET", "{b}balance", 150);

            assertThat(cluster.clusterctl(0, "recover", "--from", place, "--yes"))
                    .contains("2 keys of the target stayed");
            assertThat(cluster.loads().getLast().subject().slots()).isEqualTo("" + SLOT);

            assertThat(cluster.contents())
                    .containsOnlyKeys("{b}balance", "{b}list", "{b}moved", "{b}renamed");
            assertThat(cluster.run("GET {b}moved")).isEqualTo("newest");
            assertThat(cluster.run("LRANGE {b}list 0 -1").lines()).containsExactly("a", "b");
        }
    }

    /// The node, the archiver and the backup code of that release have written the files.
    @Test
    void givenAnArchiveAndABackupOfRelease3d15536b_whenRestored_thenTheyHaveTheirData()
            throws Exception {
        Path files = Checkout.path("cli/src/test/resources/release-3d15536b");

        target.clusterctl(0, "backup", files.resolve("backups"), "--verify");
        target.clusterctl(0, "restore", files.resolve("backups"));
        Map<String, String> ofBackup = target.contents();
        target.clusterctl(
                0, "restore", files.resolve("archive"), "--to-time", "latest", "--flush", "--yes");

        assertThat(target.contents())
                .isEqualTo(ofBackup)
                .containsOnlyKeys("balance", "fields", "events", "bloom");
        assertThat(target.run("GET balance")).isEqualTo("150");
        assertThat(target.run("HPEXPIRETIME fields FIELDS 1 a")).isEqualTo("4000000000000");
        assertThat(target.each("FCALL", "seven", 0)).containsOnly("7");
    }

    @Test
    void givenABackupOfAStreamWithAnEmptyNode_whenRestoredIntoRedis_thenItIsAccepted()
            throws Exception {
        try (TestServers redis = TestServers.ofNewestRedis(temp)) {
            redis.run("XADD s 1 f v", "XADD s 2 f v", "XDEL s 2", "XTRIM s MINID 2");
            redis.clusterctl(0, "backup", temp.resolve("empty-node"));

            redis.clusterctl(0, "restore", temp.resolve("empty-node"), "--flush", "--yes");

            assertThat(redis.run("XADD s 2-* f v")).isEqualTo("2-1");
        }
    }
}
