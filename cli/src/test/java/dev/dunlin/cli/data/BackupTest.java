// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.dunlin.backup.run.Progress;
import dev.dunlin.base.Digests;
import dev.dunlin.base.cluster.Info;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("NullAway.Init")
@SystemTest
class BackupTest {
    @TempDir static Path shared;
    @AutoClose static TestServers three;
    @AutoClose static TestServers five;
    @TempDir Path place;

    @BeforeAll
    static void start() throws Exception {
        three = TestServers.ofDunlins(shared, 3);
        five = TestServers.ofDunlins(shared, 5);
    }

    @BeforeEach
    void empty() throws IOException {
        three.empty();
        five.empty();
    }

    private Path backUp(TestServers flock) throws IOException {
        return Path.of(
                new ObjectMapper()
                        .readTree(flock.clusterctl(0, "backup", place, "-o", "json"))
                        .at("/status/address")
                        .asText());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenANodeThatRefusesWritesForMemory_whenRestoredAtItsOwnSize_thenItHasAllKeys(
            boolean clustered, @TempDir Path temp) throws Exception {
        Object[] limit = {"--maxmemory", "32mb"};
        try (var node =
                        clustered
                                ? TestServers.ofOneShard(temp, limit)
                                : TestServers.ofDunlins(temp, 1, limit);
                var _ = clustered ? TestServers.ofReplica(temp, node, limit) : null) {
            String fill = "for i=1,100 do redis.call('SET',KEYS[1]..i,string.rep('x',980)) end";
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < 1000; i++) {
                                    node.call("EVAL", fill, 1, "{" + i + "}");
                                }
                            })
                    .hasMessageContaining("OOM");
            String keys = node.run("DBSIZE");
            backUp(node);

            assertThat(node.clusterctl(0, "restore", place, "--flush", "--yes"))
                    .contains("will be full");

            assertThat(node.run("DBSIZE")).isEqualTo(keys);
            node.run("CONFIG SET maxmemory 28mb");
            node.clusterctl(4, "restore", place, "--flush", "--yes");
        }
    }

    /// Scores that arrive in order fill a tree better than a restore does, so those sets no longer fit.
    static Stream<Arguments> collections() {
        var usual =
                List.of(
                        arguments(300, "'SADD', k, 'member' .. i", 0),
                        arguments(1000, "'ZADD', k, i, 'member' .. i", 4),
                        arguments(2, "'XADD', k, '*', 'job', i", 0));
        var further =
                List.of(
                        arguments(600, "'HSET', k, 'field' .. i, 'value'", 0),
                        arguments(
                                600,
                                "'HSETEX', k, 'EX', 9000, 'FIELDS', 1, 'field' .. i, 'value'",
                                0),
                        arguments(
                                1,
                                "'JSON.SET', k, '$', '[' .. string.rep('{\"a\":1},', 50) .. '1]'",
                                0),
                        arguments(100, "'ZADD', k, math.random(), 'member' .. i", 0),
                        arguments(1000, "'ZADD', k, math.random(), 'member' .. i", 0));
        return Repetition.variants(usual, further).stream().flatMap(List::stream);
    }

    @ParameterizedTest
    @MethodSource("collections")
    void givenANodeFullOfCollections_whenRestored_thenItSucceedsOrChangesNothing(
            int elements, String write, int status, @TempDir Path temp) throws Exception {
        try (var node = TestServers.ofDunlins(temp, 1, "--maxmemory", "32mb")) {
            String fill =
                    "for j=1,10 do local k=KEYS[1]..j for i=1,%d do redis.call(%s) end end"
                            .formatted(elements, write);
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < 10_000; i++) {
                                    node.call("EVAL", fill, 1, "{" + i + "}");
                                }
                            })
                    .hasMessageContaining("OOM");
            String keys = node.run("DBSIZE");
            backUp(node);

            node.clusterctl(status, "restore", place, "--flush", "--yes");
            node.run("CONFIG SET maxmemory 28mb");
            node.clusterctl(4, "restore", place, "--flush", "--yes");

            assertThat(node.run("DBSIZE")).isEqualTo(keys);
        }
    }

    /// Both take several times as much memory as in the file. The temporary node has room for a fraction of them.
    @Test
    void givenStreamsAndDocumentsThatDoNotFit_whenRestoredByName_thenTheTargetKeepsItsKeys(
            @TempDir Path temp) throws Exception {
        try (var node = TestServers.ofOneShard(temp)) {
            String fill =
                    "for i=1,8000 do redis.call('XADD',KEYS[1]..'s'..i,'*','job',i) "
                            + "redis.call('JSON.SET',KEYS[1]..'j'..i,'$','['..string.rep('{\"a\":1},',50)..'1]') end";
            node.call("EVAL", fill, 1, "{k}");
            long usedBytes = Long.parseLong(Info.parse(node.run("INFO memory")).get("used_memory"));
            backUp(node);
            Object[] restore = {
                "restore", place, "--match", "{k}*", "--flush", "--yes", "--replay-memory", 8
            };
            node.run(
                    "FLUSHALL SYNC", "SET precious 1", "CONFIG SET maxmemory " + usedBytes * 3 / 4);

            assertThat(node.clusterctl(4, (Object) restore)).contains("not enough memory");
            assertThat(node.contents()).containsOnlyKeys("precious");

            node.run("CONFIG SET maxmemory " + usedBytes * 5 / 4);
            node.clusterctl(0, (Object) restore);
            assertThat(node.run("DBSIZE")).isEqualTo("16000");
        }
    }

    @Test
    void givenSketchesOrArraysThatDoNotFit_whenRestoredByName_thenNothingIsWritten(
            @TempDir Path temp) throws Exception {
        try (var node = TestServers.ofDunlins(temp, 1, "--maxmemory", "128mb")) {
            String fill =
                    "for i=1,30 do redis.call('BF.RESERVE',KEYS[1]..'bf'..i,0.01,1000000) end "
                            + "for i=0,199999 do redis.call('ARSET',KEYS[1]..'ar'..i%100,math.floor(i/100),string.rep('x',150)) end";
            node.call("EVAL", fill, 1, "{k}");
            backUp(node);
            node.run("FLUSHALL SYNC", "CONFIG SET maxmemory 24mb");

            node.clusterctl(4, "restore", place, "--match", "*bf*");
            node.clusterctl(4, "restore", place, "--match", "*ar*");
            assertThat(node.run("DBSIZE")).isEqualTo("0");

            node.run("CONFIG SET maxmemory 48mb");
            node.clusterctl(0, "restore", place, "--match", "*bf*");
            assertThat(node.run("DBSIZE")).isEqualTo("30");
        }
    }

    /// The slot of `{a}` is 15495, and that of `{b}` is 3300.
    @Test
    void givenSlotsWithKeysOfDifferentSizes_whenSomeAreRestored_thenTheSizeOfThoseThatStayDecides(
            @TempDir Path temp) throws Exception {
        try (var node = TestServers.ofOneShard(temp, "--maxmemory", "32mb")) {
            String fill =
                    "for i=1,ARGV[1] do redis.call('SET',KEYS[1]..i,string.rep('x',ARGV[2])) end";
            node.call("EVAL", fill, 1, "{b}saved", 130, 70_000);
            backUp(node);

            node.run("FLUSHALL SYNC");
            node.call("EVAL", fill, 1, "{a}", 270, 100_000);
            node.call("EVAL", fill, 1, "{b}", 20_000, 1);
            node.clusterctl(4, "restore", place, "--slots", "3300", "--yes");
            node.clusterctl(4, "restore", place, "--merge", "--yes");
            node.clusterctl(4, "restore", place, "--only-missing");
            assertThat(node.run("DBSIZE")).isEqualTo("20270");

            node.run("FLUSHALL SYNC");
            node.call("EVAL", fill, 1, "{b}", 270, 100_000);
            node.call("EVAL", fill, 1, "{a}", 20_000, 1);
            node.clusterctl(0, "restore", place, "--slots", "3300", "--yes");
            assertThat(node.run("DBSIZE")).isEqualTo("20130");

            // A sample would be unlikely to have one of the large keys.
            node.run("FLUSHALL SYNC");
            node.call("EVAL", fill, 1, "{a}", 20_000, 1);
            node.call("EVAL", fill, 1, "{b}", 40_000, 1);
            node.call("EVAL", fill, 1, "{a}large", 3, 8_000_000);
            node.clusterctl(4, "restore", place, "--slots", "3300", "--yes");
        }
    }

    @Test
    void givenFullNodes_whenRestoredWithTheSameSettings_thenOnlyACacheMayLackAFewKeys(
            @TempDir Path temp) throws Exception {
        try (var node = TestServers.ofDunlins(temp, 1, "--maxmemory", "32mb")) {
            String fill =
                    "for i=1,ARGV[2] do redis.call('SET',KEYS[1]..ARGV[1]..i,string.rep('x',980)) end";
            node.call("EVAL", fill, 1, "{k}", "a", 30_500);
            backUp(node);
            node.clusterctl(0, "restore", place, "--flush", "--yes");
            assertThat(node.each("DBSIZE")).containsExactly("30500");

            node.each("CONFIG", "SET", "maxmemory-policy", "allkeys-lru");
            node.call("EVAL", fill, 1, "{k}", "b", 3000);
            backUp(node);
            assertThat(
                            node.clusterctl(
                                    0,
                                    "restore",
                                    place,
                                    "--flush",
                                    "--yes",
                                    "--accept",
                                    "target-evictions"))
                    .contains("will be a full cache");
            assertThat(Long.parseLong(node.each("DBSIZE").getFirst())).isGreaterThan(30_000);

            assertThat(node.clusterctl(4, "restore", place, "--merge", "--yes"))
                    .contains("not enough memory");
            node.each("CONFIG", "SET", "maxmemory", "24mb");
            assertThat(node.clusterctl(4, "restore", place, "--flush", "--yes"))
                    .contains("not enough memory");
        }
    }

    @Test
    void
            givenABackupUnderLoad_whenRestoredIntoThreeAndFiveShards_thenAllThatWasAcknowledgedIsThere()
                    throws Exception {
        three.fill();
        three.run(
                "HPEXPIREAT HSET700 4000000000000 FIELDS 1 5",
                "BF.ADD seen x",
                "VADD vectors VALUES 2 1 2 v");
        // Too long to be sent in one piece.
        three.call(
                "EVAL",
                "for i=1,100 do redis.call('XADD',KEYS[1],'*','f',string.rep('x',100000)) end",
                1,
                "events");
        three.run(
                "XGROUP CREATE events g 0",
                "XREADGROUP GROUP g c COUNT 3 STREAMS events >",
                "XTRIM events MAXLEN 99");
        three.each("SELECT", 1);
        three.run("SET other 1");
        three.each("SELECT", 0);
        Map<String, String> before = three.contents();
        int acknowledged;
        try (var writer =
                new Writer(i -> three.call("SET", "k" + i, i, "PXAT", 4_000_000_000_000L + i))) {
            acknowledged = writer.rounds();
            backUp(three);
        }
        three.empty();

        for (TestServers target : List.of(three, five)) {
            assertThat(target.clusterctl(0, "restore", place, "-o", "json"))
                    .contains("\"verdict\" : \"exact\"");

            assertThat(target.contents()).containsAllEntriesOf(before);
            for (int i = 0; i < acknowledged; i++) {
                assertThat(target.run("PEXPIRETIME k" + i))
                        .isEqualTo("" + (4_000_000_000_000L + i));
            }
            assertThat(target.each("FCALL", "seven", 0)).containsOnly("7");
            assertThat(target.run("HPEXPIRETIME HSET700 FIELDS 2 5 6"))
                    .isEqualTo("4000000000000\n-1");
            assertThat(target.run("XPENDING XADD3 g")).startsWith("3\n");
            assertThat(target.run("XPENDING events g")).startsWith("3\n");
            assertThat(target.run("BF.EXISTS seen x")).isEqualTo("1");
            assertThat(target.run("VSIM vectors ELE v")).isEqualTo("v");
            target.each("SELECT", 1);
            assertThat(target.contents()).containsOnlyKeys("other");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shard-2.rdb", "manifest.json", "SHA256SUMS"})
    void givenAChangedShortenedOrMissingFile_whenRestored_thenTheBackupIsNamedAndNothingIsFlushed(
            String name) throws IOException {
        three.fill();
        five.run("SET mine 1");
        Path backup = backUp(three);
        three.clusterctl(0, "backup", place, "--verify");
        byte[] whole = Files.readAllBytes(backup.resolve(name));
        byte[] changed = whole.clone();
        changed[changed.length - 3] ^= 1;

        for (byte[] content :
                List.of(changed, Arrays.copyOf(whole, whole.length / 2), new byte[0])) {
            Files.write(backup.resolve(name), content);
            assertThat(five.clusterctl(5, "restore", place, "--flush", "--yes"))
                    .contains(backup + " is damaged", name, "nothing was changed");
            three.clusterctl(5, "backup", backup, "--verify");
        }
        Files.delete(backup.resolve(name));
        assertThat(five.clusterctl(5, "restore", place, "--flush", "--yes"))
                .contains(name + " is missing");
        assertThat(five.contents()).containsOnlyKeys("mine");
    }

    @Test
    void givenAnEmptyOrHalfWrittenNewestBackup_whenRestored_thenTheOlderOneMustBeNamed()
            throws IOException {
        three.run("SET k 1");
        Path older = backUp(three);
        three.empty();
        Path newer = backUp(three);
        assertThat(five.clusterctl(5, "restore", place)).contains(newer + ", is empty");
        Files.delete(newer.resolve("SHA256SUMS"));

        assertThat(five.clusterctl(5, "restore", place))
                .contains(newer + ", is incomplete", "with data: " + older);
        assertThat(five.clusterctl(0, "backup", place, "--list"))
                .contains(newer.getFileName() + "  incomplete");
        five.clusterctl(0, "restore", older);
    }

    @Test
    void givenAMissingShardFile_whenListedAndPruned_thenTheBackupIsDamagedAndDoesNotCount()
            throws IOException {
        three.run("SET k 1");
        Path whole = backUp(three);
        Path damaged = backUp(three);
        Files.delete(damaged.resolve("shard-1.rdb"));

        assertThat(three.clusterctl(0, "backup", place, "--list"))
                .contains(whole.getFileName() + "  complete", damaged.getFileName() + "  damaged");
        assertThat(
                        new ObjectMapper()
                                .readTree(
                                        three.clusterctl(
                                                0, "backup", place, "--list", "-o", "json"))
                                .findValuesAsText("complete"))
                .containsExactly("true", "false");
        three.clusterctl(0, "backup", place, "--keep", 2);
        assertThat(whole).exists();
    }

    @Test
    void givenAnEmptyAndAMissingDirectory_whenListed_thenOnlyTheMissingOneIsAnError() {
        assertThat(three.clusterctl(0, "backup", place, "--list")).contains("No backups");
        assertThat(three.clusterctl(3, "backup", place.resolve("nosuch"), "--list"))
                .contains("there is no directory");
    }

    @Test
    void givenLostLibraries_whenMissingKeysAreRestored_thenOnlyThoseAreAdded() throws Exception {
        String library =
                "#!lua name=%1$s\nredis.register_function('%1$s', function() return %2$d end)";
        three.run("SET a 1");
        three.each("FUNCTION", "LOAD", library.formatted("lost", 1));
        three.each("FUNCTION", "LOAD", library.formatted("changed", 1));
        backUp(three);
        three.empty();
        three.each("FUNCTION", "LOAD", library.formatted("changed", 2));

        three.clusterctl(0, "restore", place, "--only-missing");

        assertThat(three.each("FCALL", "lost", 0)).containsOnly("1");
        assertThat(three.each("FCALL", "changed", 0)).containsOnly("2");
    }

    @Test
    void givenALibraryThatDiffersBetweenShards_whenRestored_thenOnlyThatOneNeedsConsent()
            throws IOException {
        String library =
                "#!lua name=%1$s\nredis.register_function('%1$s', function() return %2$d end)";
        three.each("FUNCTION", "LOAD", library.formatted("same", 1));
        three.each("FUNCTION", "LOAD", library.formatted("price", 1));
        three.at(1, "FUNCTION", "LOAD", "REPLACE", library.formatted("price", 2));
        backUp(three);

        assertThat(five.clusterctl(4, "restore", place, "--dry-run"))
                .containsOnlyOnce("function library")
                .contains("library price differs between");
        assertThat(
                        five.clusterctl(
                                0,
                                "restore",
                                place,
                                "--dry-run",
                                "--accept",
                                "library-versions",
                                "-o",
                                "json"))
                .contains("all but one version of function libraries: price");
    }

    @Test
    void givenABackupOfANewerRedis_whenRestored_thenItIsNotCalledDamaged() throws IOException {
        Path backup = backUp(three);
        Path shard = backup.resolve("shard-0.rdb");
        Path sums = backup.resolve("SHA256SUMS");
        Files.writeString(shard, "REDIS0099 and data");
        five.clusterctl(5, "restore", backup);
        String sum = HexFormat.of().formatHex(Digests.sha256().digest(Files.readAllBytes(shard)));
        Files.writeString(sums, Files.readString(sums).replaceFirst("\\w+(?=  shard-0)", sum));

        assertThat(five.clusterctl(4, "restore", backup)).contains("next: use a newer Dunlin");
    }

    @Test
    void givenATargetWithKeys_whenRestored_thenTheUserDecides() throws IOException {
        three.run("RPUSH list a");
        backUp(three);
        five.run("RPUSH list b", "SET mine 1");

        five.clusterctl(4, "restore", place);
        five.clusterctl(10, "restore", place, "--flush");
        five.clusterctl(0, "restore", place, "--flush", "--yes", "--dry-run");
        assertThat(five.run("LRANGE list 0 -1")).isEqualTo("b");
        five.clusterctl(0, "restore", place, "--merge", "--yes");
        assertThat(five.run("LRANGE list 0 -1")).isEqualTo("a");
        assertThat(five.contents()).containsKey("mine");
        five.clusterctl(0, "restore", place, "--flush", "--yes");
        assertThat(five.contents()).isEqualTo(three.contents());
    }

    @Test
    void givenRetention_whenBackedUp_thenOnlyOldBackupsGoAndEmptyOnesPushNoneOut()
            throws IOException {
        Path ancient = Files.move(backUp(three), place.resolve("20200101T000000.000Z"));
        Path killed = Files.move(backUp(three), place.resolve("20200102T000000.000Z"));
        Files.move(killed.resolve("SHA256SUMS"), killed.resolve("SHA256SUMS.part"));
        Path future = Files.move(backUp(three), place.resolve("29990101T000000.000Z"));
        Path renamed = Files.move(backUp(three), place.resolve("before-upgrade"));
        Path running = backUp(three);
        Files.delete(running.resolve("SHA256SUMS"));
        Path recent = backUp(three);
        Files.writeString(recent.resolve("notes"), "mine");

        assertThat(three.clusterctl(0, "backup", place, "--keep", 1))
                .containsOnlyOnce("Deleted")
                .contains("Deleted " + killed.getFileName());
        three.run("SET k 1");
        assertThat(three.clusterctl(0, "backup", place, "--keep", 1, "--keep-days", 7))
                .hasLineCount(2);
        assertThat(List.of(ancient, killed)).noneMatch(Files::exists);
        assertThat(three.clusterctl(0, "backup", place, "--keep", 2)).hasLineCount(3);
        assertThat(recent.toFile().list()).containsExactly("notes");
        assertThat(List.of(future, renamed, running)).allMatch(Files::exists);
    }

    @Test
    void givenAnOpenSlot_whenBackedUp_thenNothingIsWritten() throws IOException {
        three.at(0, "CLUSTER", "SETSLOT", 5, "MIGRATING", three.at(1, "CLUSTER", "MYID"));
        try {
            assertThat(three.clusterctl(4, "backup", place, "--wait", 0))
                    .contains("slot 5 is being migrated");
        } finally {
            three.at(0, "CLUSTER", "SETSLOT", 5, "STABLE");
        }
        assertThat(place).isEmptyDirectory();
    }

    @Test
    void givenSlotsThatMoveBetweenTwoSnapshots_whenBackedUp_thenEachKeyIsThereOnce()
            throws Exception {
        for (int i = 0; i < 200; i++) {
            five.run("RPUSH k" + i + " x");
        }
        Map<String, String> before = five.contents();
        // The old owner begins its snapshot after the move, and the new one before it.
        var backup = backUpUntilTheFirstShardWaits();
        five.at(
                0,
                "CLUSTER",
                "MIGRATESLOTS",
                "SLOTSRANGE",
                1000,
                3000,
                "NODE",
                five.at(1, "CLUSTER", "MYID"));
        Await.until(
                "the slots have moved",
                TestServers.DEADLINE_MS,
                () ->
                        five.each("CLUSTER", "NODES").stream()
                                .allMatch(nodes -> nodes.contains("1000-3000")));
        five.at(0, "CONFIG", "SET", "repl-diskless-sync-delay", 0);
        backup.join();
        // Until then the old owner has copies, which the next test would count.
        Await.until(
                "the move is over",
                TestServers.DEADLINE_MS,
                () ->
                        five.each("DBSIZE").stream().mapToInt(Integer::parseInt).sum()
                                == before.size());

        three.clusterctl(0, "restore", place);
        assertThat(three.contents()).isEqualTo(before);
    }

    @Test
    void givenANodeThatDropsTheConnection_whenBackedUp_thenASecondAttemptSucceeds()
            throws Exception {
        five.fill();
        var backup = backUpUntilTheFirstShardWaits();
        five.at(0, "CLIENT", "KILL", "TYPE", "replica");
        five.at(0, "CONFIG", "SET", "repl-diskless-sync-delay", 0);

        assertThat(backup.join()).contains("retrying once");
        three.clusterctl(0, "restore", place);
        assertThat(three.contents()).isEqualTo(five.contents());
    }

    private CompletableFuture<String> backUpUntilTheFirstShardWaits() throws Exception {
        five.at(0, "CONFIG", "SET", "repl-diskless-sync-delay", 1000);
        var backup =
                CompletableFuture.supplyAsync(
                        () -> five.clusterctl(0, "backup", place, "--wait", 120));
        Await.until(
                "the snapshot is asked for",
                TestServers.DEADLINE_MS,
                () -> five.at(0, "INFO").contains("wait_bgsave"));
        return backup;
    }

    @Test
    void givenAQuarterDone_whenShown_thenTheLineHasSpeedAndEta() {
        var phase = new Progress(_ -> {}).begin("writing", 4L << 30);
        phase.addBytes(1L << 30);

        assertThat(ProgressLine.text(phase, "", phase.beganNs() + 8_000_000_000L))
                .matches("writing  25%  1.0G  128.*M/s  ETA 24s");
    }
}
