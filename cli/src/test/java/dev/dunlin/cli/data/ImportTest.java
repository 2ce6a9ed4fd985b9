// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.formats.aof.AofChecksum;
import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("NullAway.Init")
@SystemTest
class ImportTest {
    @TempDir static Path shared;
    @AutoClose static TestServers target;
    @AutoClose static TestServers cluster;
    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    @BeforeAll
    static void start() throws Exception {
        target = TestServers.ofDunlins(shared, 3);
        cluster = TestServers.ofRedis(shared, 2);
    }

    @BeforeEach
    void empty() throws IOException {
        target.empty();
        cluster.empty();
    }

    private TestServers redis(String... options) throws Exception {
        return open.add(TestServers.ofRedis(temp, 1, options));
    }

    private Path log(String... commands) throws IOException {
        var text = new StringBuilder();
        for (String command : commands) {
            text.append(RespClient.request((Object[]) Words.of(command)));
        }
        return Files.writeString(temp.resolve("appendonly.aof"), text);
    }

    @Test
    void givenTheDumpsOfACluster_whenImported_thenAllIsThereUnlessTwoOverlapOrOneIsShort()
            throws IOException {
        cluster.fill();
        cluster.each("SAVE");
        Path first = cluster.directory(0).resolve("dump.rdb");
        Path second = cluster.directory(1).resolve("dump.rdb");
        Path cut =
                Files.write(
                        temp.resolve("cut.rdb"), Arrays.copyOf(Files.readAllBytes(second), 500));

        assertThat(target.clusterctl(4, "import", first, first)).contains("both write to slot");
        assertThat(target.clusterctl(5, "import", first, cut)).contains(cut.toString());
        target.clusterctl(3, "import", first, "missing.rdb");
        target.clusterctl(0, "import", first, second);
        assertThat(target.contents()).isEqualTo(cluster.contents());
    }

    @Test
    void givenSeveralDatabasesThatTheTargetLacks_whenImported_thenTheAdviceCoversTheHighest()
            throws Exception {
        TestServers source = redis();
        source.run("SELECT 3", "SET a 1", "SELECT 9", "SET b 1", "SAVE");
        Path dump = source.directory(0).resolve("dump.rdb");

        assertThat(target.clusterctl(4, "import", dump)).contains("cluster-databases 10 ");
        assertThat(target.clusterctl(4, "import", dump, "--merge"))
                .contains("cluster-databases 10 ");
        target.clusterctl(0, "import", dump, "--exclude", "?", "--dry-run");
        assertThat(target.clusterctl(4, "import", dump, "--database", 4, "--flush", "--yes"))
                .contains("--database 4 chooses no key", "nothing was changed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--scan"})
    void givenPatterns_whenAServerIsImported_thenTheOtherKeysAreCountedAndNoOmission(String mode)
            throws Exception {
        TestServers source = redis("--repl-diskless-sync-delay", "0");
        source.run("MSET a:1 1 a:secret 1 b:1 1 b:tmp 1 c:1 1");
        String filter =
                "--match a:* --match b:* --exclude *:secret --exclude *:tmp --exclude typo -o json ";
        Object[] command = {
            "import", "--from", source.address(), Words.of((filter + mode).strip())
        };

        assertThat(target.clusterctl(4, (Object) command))
                .contains("leaves out no key", "--accept unmatched-patterns");
        assertThat(target.contents()).isEmpty();
        assertThat(target.clusterctl(0, command, "--accept", "unmatched-patterns"))
                .contains("warning: --exclude \"typo\" leaves out no key")
                .containsOnlyOnce(" no key")
                .containsPattern("\"filtered\" ?: 3")
                .containsPattern("\"verdict\" ?: \"exact\"");
        assertThat(target.contents()).containsOnlyKeys("a:1", "b:1");
    }

    @Test
    void givenKeysOfTheSameNames_whenALogIsMerged_thenItsResultReplacesThem() throws IOException {
        target.run("RPUSH list old", "SET count 10 EX 1000", "SET own 1");

        target.clusterctl(
                0, "import", log("RPUSH list a", "RPUSH list b", "INCR count"), "--merge", "--yes");

        assertThat(target.run("LRANGE list 0 -1").lines()).containsExactly("a", "b");
        assertThat(target.run("GET count")).isEqualTo("1");
        assertThat(target.run("TTL count")).isEqualTo("-1");
        assertThat(target.run("GET own")).isEqualTo("1");
    }

    @Test
    void givenALogThatRenamesAnExcludedKey_whenImported_thenTheFinalNamesDecide()
            throws IOException {
        Path log = log("SET tmp:1 a", "SET b b", "RENAME tmp:1 a", "RENAME b tmp:2", "SET tmp:3 c");

        assertThat(target.clusterctl(4, "import", log, log, "--exclude", "tmp:*"))
                .contains("both write to slot");
        assertThat(target.clusterctl(0, "import", log, "--exclude", "tmp:*"))
                .contains("; 2 left out by name");
        assertThat(target.contents()).containsOnlyKeys("a");
    }

    @Test
    void givenAShortLogBesideLongOnes_whenImportedWithAnExclusion_thenAllAreReplayed()
            throws IOException {
        List<Path> logs = new ArrayList<>();
        for (String key : List.of("a", "b", "c", "d", "e")) {
            var commands =
                    new ArrayList<>(Collections.nCopies(key.equals("e") ? 0 : 100_000, "SELECT 0"));
            commands.add("SET " + key + " 1");
            logs.add(Files.move(log(commands.toArray(String[]::new)), temp.resolve(key + ".aof")));
        }

        target.clusterctl(0, "import", logs, "--exclude", "a");

        assertThat(target.contents()).containsOnlyKeys("b", "c", "d", "e");
    }

    @Test
    void givenAnExclusion_whenAScanIsFollowed_thenOnlyOtherKeysAndTheFunctionsArrive()
            throws Exception {
        TestServers source = redis();
        source.run("MSET tmp:1 a b b");
        source.call(
                "FUNCTION",
                "LOAD",
                "#!lua name=kept\nredis.register_function('f', function() return 1 end)");
        Background importer =
                open.add(
                                target.start(
                                        "import",
                                        "--from",
                                        source.address(),
                                        Words.of("--scan --follow --exclude tmp:*")))
                        .awaitOutput("in sync");

        source.run("RENAME tmp:1 a", "RENAME b tmp:2", "SET tmp:3 c");

        assertThat(importer.stop()).contains("; 1 left out by name");
        assertThat(target.contents()).containsOnlyKeys("a");
        assertThat(target.at(0, "FUNCTION", "LIST")).contains("kept");
    }

    @ParameterizedTest
    @CsvSource({"--follow, add --scan", "--check, --dry-run"})
    void givenAModeThatCannotFilter_whenImported_thenItIsRefused(String mode, String advice) {
        assertThat(
                        target.clusterctl(
                                2, "import", "--from", cluster.address(), mode, "--exclude", "a"))
                .contains(advice);
    }

    @Test
    void givenAnExportWithGzip_whenImported_thenItIsUnpackedAndItsDamageIsFound() throws Exception {
        TestServers source = redis("--rdbchecksum", "no");
        source.fill();
        source.run("SAVE");
        Path export = gzip(source.directory(0).resolve("dump.rdb"));
        byte[] bytes = Files.readAllBytes(export);
        Path cut = Files.write(temp.resolve("cut.gz"), Arrays.copyOf(bytes, bytes.length / 2));
        // The checksum of gzip.
        bytes[bytes.length - 8]++;
        Path changed = Files.write(temp.resolve("changed.gz"), bytes);

        assertThat(target.clusterctl(5, "import", cut)).contains(cut.toString());
        assertThat(target.clusterctl(5, "import", changed)).contains(changed.toString(), "gzip");
        assertThat(target.clusterctl(4, "import", gzip(log("SET a 1")))).contains("gunzip");
        assertThat(target.contents()).isEmpty();
        target.clusterctl(0, "import", export);
        assertThat(target.contents()).isEqualTo(source.contents());
    }

    private Path gzip(Path file) throws IOException {
        Path packed = temp.resolve(file.getFileName() + ".gz");
        try (var out = new GZIPOutputStream(Files.newOutputStream(packed))) {
            Files.copy(file, out);
        }
        return packed;
    }

    @Test
    void givenAnAppendOnlyFolder_whenImported_thenItsKeysAreSpreadOverTheShards() throws Exception {
        TestServers source = redis("--appendonly", "yes", "--appendfsync", "no");
        source.fill();
        source.run(
                "MSET a 1 b 2 c 3",
                "DEL a b",
                "ZUNIONSTORE {ZADD3}copy 1 ZADD3",
                "RENAME text {text}2");

        assertThat(target.clusterctl(0, "import", source.directory(0).resolve("appendonlydir")))
                .contains("replayed in a temporary node");

        assertThat(target.contents()).isEqualTo(source.contents());
        assertThat(target.each("FCALL", "seven", 0)).containsOnly("7");
    }

    @Test
    void givenAFileOfAnEarlierReleaseWithStoredConfig_whenImported_thenThatCommandIsLeftOut()
            throws IOException {
        Path file = log("SET a 1", "STOREDCONFIG APPLY text", "SET b 2");

        assertThat(target.clusterctl(0, "import", file)).contains("Wrote 2 keys from");
    }

    @Test
    void givenALogThatClearsSlots_whenImported_thenOnlyTheirEarlierKeysAreGone()
            throws IOException {
        // The slots of a, b, c and d are 15495, 3300, 7365 and 11298.
        Path file =
                log(
                        "MSET a 1 b 1 c 1 d 1",
                        "CLUSTER FLUSHSLOT 15495",
                        "STANDBY CLEAR 0-4000 -1",
                        "STANDBY CLEAR 7365 0",
                        "STANDBY CLEAR 11298 1",
                        "SET {b}later 1");

        target.clusterctl(0, "import", file);

        assertThat(target.contents()).containsOnlyKeys("d", "{b}later");
    }

    @Test
    void givenAFileThatDiffersFromItsChecksum_whenImported_thenItIsRefused() throws IOException {
        Path file = log("SET a 1");
        Files.writeString(
                file,
                "#SUM:%08x:00000000\r\n".formatted(Files.size(file)),
                StandardOpenOption.APPEND);

        assertThat(target.clusterctl(5, "import", file))
                .contains("checksum mismatch between bytes 0 and");
    }

    @Test
    void givenTheDataOfRedis88_whenImportedAndImportedBack_thenItIsTheSame() throws Exception {
        TestServers source = open.add(TestServers.ofNewestRedis(temp));
        TestServers back = open.add(TestServers.ofNewestRedis(temp));
        source.fill();
        source.run(
                "HSETEX ttls PXAT 4000000000000 FIELDS 1 a 1",
                "ARINSERT array a 1 2.5",
                "ARSET array 5000 last",
                "XNACK XADD3 g FATAL IDS 2 3-1 1-1",
                "XCFGSET XADD3 IDMP-DURATION 86400",
                "VADD vectors VALUES 2 1 2 element");
        String id = source.run("XADD XADD3 IDMPAUTO producer * a b");
        String stream = source.run("XINFO STREAM XADD3 FULL");

        target.clusterctl(0, "import", "--from", source.address());
        target.each("CONFIG", "SET", "rdb-format", "redis-8.8");
        back.clusterctl(0, "import", "--from", target.address());
        target.each("CONFIG", "SET", "rdb-format", "redis");

        assertThat(back.contents()).isEqualTo(source.contents());
        assertThat(back.run("XINFO STREAM XADD3 FULL")).isEqualTo(stream);
        for (TestServers copy : List.of(target, back)) {
            assertThat(copy.run("ARNEXT array")).isEqualTo("3");
            assertThat(copy.run("HPEXPIRETIME ttls FIELDS 1 a")).isEqualTo("4000000000000");
            assertThat(copy.run("XADD XADD3 IDMPAUTO producer * a b")).isEqualTo(id);
        }
        source.run("FLUSHALL", "ARSET array 0 x");
        assertThat(cluster.clusterctl(4, "import", "--from", source.address()))
                .contains("needs ARMSET, which the target does not have");
    }

    @Test
    void givenASourceThatTakesWrites_whenItsSnapshotIsImported_thenTheCopyIsInexact()
            throws Exception {
        TestServers source = redis();
        source.run("SET a 1");

        var importing =
                CompletableFuture.supplyAsync(
                        () -> target.clusterctl(5, "import", "--from", source.address()));
        while (!importing.isDone()) {
            source.run("INCR writes");
        }

        assertThat(importing.get()).contains("source-writes");
        assertThat(target.run("GET a")).isEqualTo("1");
    }

    @Test
    void givenIdempotentAddsAsRedisLogsThem_whenImported_thenEntriesAndIdsAreThereOnce()
            throws IOException {
        Path log =
                log(
                        "XADD s IDMP producer one 99999999999999-1 a 1",
                        "XADD s IDMP producer one * a 1",
                        "xadd s maxlen = 5 idmpauto producer 99999999999999-2 a 2 b 3",
                        "XADD s idmpauto producer * a 2 b 3");

        target.clusterctl(0, "import", log);

        assertThat(target.run("XADD s IDMP producer one * a 1")).isEqualTo("99999999999999-1");
        assertThat(target.run("XADD s IDMPAUTO producer * b 3 a 2")).isEqualTo("99999999999999-2");
        assertThat(target.run("XLEN s")).isEqualTo("2");
    }

    @Test
    void givenTimesThatHavePassedInALog_whenImported_thenOnlyTheLastOfEachKeyCounts()
            throws IOException {
        Path log =
                log(
                        "SET session x PXAT 1000",
                        "PEXPIREAT session 4000000000000 GT",
                        "SET counter 1",
                        "EXPIREAT counter 1",
                        "INCR counter",
                        "SETEX old 100000 x",
                        "HSETEX h PXAT 1000 FIELDS 3 a 1 b 2 c 3",
                        "HPEXPIREAT h 4000000000000 FIELDS 1 a",
                        "HPERSIST h FIELDS 1 b",
                        "MULTI",
                        "SET torn 1");

        assertThat(target.clusterctl(4, "import", log)).contains("nothing was changed");
        assertThat(target.clusterctl(0, "import", log, "--accept", "last-command", "-o", "json"))
                .contains("ends within a command or transaction")
                .contains("an incomplete last command or transaction: ");

        assertThat(target.contents()).containsOnlyKeys("session", "old", "h");
        assertThat(target.run("PEXPIRETIME session")).isEqualTo("4000000000000");
        assertThat(Long.parseLong(target.run("TTL old"))).isBetween(90_000L, 100_001L);
        assertThat(target.run("HPEXPIRETIME h FIELDS 3 a b c")).isEqualTo("4000000000000\n-1\n-2");
    }

    @ParameterizedTest
    @CsvSource({
        "SELECT 5, cluster-databases 6",
        "MOVE a 7, cluster-databases 8",
        "COPY a a DB 4 REPLACE, cluster-databases 5",
        "TS.ADD j 1 1, --skip-modules"
    })
    void givenACommandThatCannotBeReplayed_whenImported_thenNothingIsWritten(
            String command, String why) throws IOException {
        assertThat(
                        target.clusterctl(
                                4,
                                "import",
                                log("SET a 1", command, "SET c 1"),
                                "--merge",
                                "--yes"))
                .contains(why);
        assertThat(target.contents()).isEmpty();
    }

    @Test
    void givenALogThatConnectsSlots_whenImported_thenTheTargetGetsOnlyItsResult()
            throws IOException {
        Path log = log("SET gone 1", "FLUSHALL", "RPUSH a 1", "RPUSH a 2", "RENAME a b", "INCR c");
        target.each("CONFIG", "RESETSTAT");

        target.clusterctl(0, "import", log);

        assertThat(target.contents()).containsOnlyKeys("b", "c");
        assertThat(target.run("LRANGE b 0 -1").lines()).containsExactly("1", "2");
        assertThat(String.join("", target.each("INFO", "commandstats")))
                .doesNotContain("changefeed|apply", "cmdstat_incr", "cmdstat_flushall");
    }

    @ParameterizedTest
    @CsvSource({
        "FLUSHALL, did not come from this source",
        "CLUSTER FLUSHSLOT 15495, both write to slot"
    })
    void givenALogThatWouldDeleteKeysOfAnother_whenImported_thenItIsRefused(
            String command, String why) throws IOException {
        Path other = Files.move(log("SET a 1"), temp.resolve("other.aof"));

        assertThat(target.clusterctl(4, "import", other, log("SET b 1", command))).contains(why);
    }

    @Test
    void givenALogAboveTheMemoryForItsReplay_whenImported_thenItIsTakenInPartsOrRefusedBeforehand()
            throws IOException {
        List<String> commands = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            commands.add("SETRANGE {%d}key 20000 x".formatted(i));
        }
        Object[] command = {"import", "--replay-memory", 8, "--flush", "--yes"};

        target.clusterctl(0, command, log(commands.toArray(String[]::new)));
        Map<String, String> imported = target.contents();
        assertThat(imported).hasSize(600);

        commands.replaceAll(each -> each.replace("{", "{one}{"));
        assertThat(target.clusterctl(4, command, log(commands.toArray(String[]::new))))
                .contains("does not fit", "--replay-memory", "nothing was changed");
        assertThat(target.contents()).isEqualTo(imported);
    }

    @ParameterizedTest
    @CsvSource({"redis-ver, 4000000000, 0", "valkey-ver, -1, 4"})
    void givenALogWithJson_whenImported_thenTheRulesOfItsWriterApply(
            String writer, String expiry, int statusOfClear) throws IOException {
        Path log = log("JSON.SET a $ 1", "EXPIREAT a 4000000000", "JSON.MSET a $ 2 b $ [3]");
        String base =
                "REDIS0011\u00fa"
                        + (char) writer.length()
                        + writer
                        + "\0019\u00ff"
                        + "\0".repeat(8);
        Files.writeString(log, base + Files.readString(log), ISO_8859_1);

        target.clusterctl(0, "import", log, "--accept", "json-results");

        assertThat(target.run("JSON.GET b")).isEqualTo("[3]");
        assertThat(target.run("EXPIRETIME a")).isEqualTo(expiry);
        Files.writeString(log, RespClient.request("JSON.CLEAR", "b"), StandardOpenOption.APPEND);
        target.clusterctl(
                statusOfClear, "import", log, "--merge", "--yes", "--accept", "json-results");
    }

    @ParameterizedTest
    @CsvSource({"false, [2]", "true, [3]"})
    void givenAWriteWhoseResultDiffers_whenImported_thenChecksumsTellDunlinFromRedis(
            boolean ofDunlin, String document) throws IOException {
        Path log = log("JSON.SET a $ [1]", "JSON.NUMINCRBY a $..[?(@>0)] 1");
        if (ofDunlin) {
            var checksum = new AofChecksum();
            byte[] line = new byte[AofChecksum.LINE_BYTES];
            checksum.update(ByteBuffer.wrap(Files.readAllBytes(log)));
            checksum.nextLine(line);
            Files.write(log, line, StandardOpenOption.APPEND);
        }

        target.clusterctl(ofDunlin ? 0 : 4, "import", log, "--dry-run");
        String output = target.clusterctl(0, "import", log, "--accept", "json-results");

        assertThat(target.run("JSON.GET a")).isEqualTo(document);
        assertThat(output.lines().filter(line -> line.contains("older RedisJSON")))
                .hasSize(ofDunlin ? 0 : 1);
    }

    @Test
    void givenOneDatabaseWithoutModules_whenImported_thenTheRestIsCounted() throws IOException {
        Path log = log("SET a 1", "SELECT 5", "SET b 1", "TS.ADD j 1 1");

        assertThat(target.clusterctl(0, "import", log, "--database", 5, "--skip-modules"))
                .contains("1 left out", "commands that begin with");
        assertThat(target.contents()).containsOnlyKeys("b");
    }

    @Test
    void givenASourceWithTlsAndAUser_whenImported_thenItsOwnOptionsOpenIt() throws Exception {
        var tls = new Authority(temp.resolve("ca")).issue("redis", "DNS:redis.example");
        int port = Ports.free();
        TestServers source =
                redis(
                        Programs.words(
                                "--tls-port",
                                port,
                                "--repl-diskless-sync",
                                "no",
                                tls.serverOptions()));
        source.fill();
        source.run(
                "ACL SETUSER reader on >secret +ping +info +cluster|nodes +cluster|info +replconf +psync");
        Path password = Files.writeString(temp.resolve("password"), "wrong\n");
        Object[] command = {
            "import",
            "--from",
            "127.0.0.1:" + port,
            "--from-user",
            "reader",
            "--from-password-file",
            password,
            "--from-tls-ca",
            tls.ca(),
            "--from-tls-cert",
            tls.certificate(),
            "--from-tls-key",
            tls.key()
        };

        target.clusterctl(7, command, "--from-tls-name", "redis.example");
        Files.writeString(password, "wrong\r\nsecret\r\n");
        assertThat(target.clusterctl(4, command)).contains("another name", "--from-tls-name");
        target.clusterctl(4, command, "--from-tls-name", "other.example");
        target.clusterctl(2, command, "--from-tls-name", "");
        target.clusterctl(0, command, "--from-tls-name", "none", "--dry-run");
        target.clusterctl(0, command, "--from-tls-name", "redis.example");
        assertThat(target.contents()).isEqualTo(source.contents());
    }

    @Test
    void givenDunlinAsTheSource_whenFollowedUntilQuiet_thenRedisHasItsData() throws IOException {
        target.fill();

        target.clusterctl(2, "import", "--from", target.address(), "--flush", "--yes");
        cluster.clusterctl(0, "import", "--from", target.address(), "--until-quiet", 0);
        assertThat(cluster.contents()).isNotEmpty().isEqualTo(target.contents());
    }

    @ParameterizedTest
    @ValueSource(strings = {"noeviction", "allkeys-lru"})
    void givenATargetThatIsTooSmall_whenImported_thenThatIsAFailure(String policy)
            throws Exception {
        TestServers small = redis("--maxmemory", "3mb", "--maxmemory-policy", policy);

        assertThat(
                        small.clusterctl(
                                policy.equals("noeviction") ? 1 : 5,
                                "import",
                                log(
                                        IntStream.range(0, 40)
                                                .mapToObj("SETRANGE %d 200000 x"::formatted)
                                                .toArray(String[]::new)),
                                "--skip-memory-check"))
                .contains("a part of the data", "raise maxmemory");
    }

    @Test
    void givenALogWhoseResultDoesNotFit_whenImportedWithFlush_thenTheTargetIsNotTouched()
            throws Exception {
        TestServers small = redis("--maxmemory", "3mb");
        small.run("SET precious 1");

        assertThat(
                        small.clusterctl(
                                4,
                                "import",
                                log("SETRANGE a 4000000 x", "SET b 1"),
                                "--flush",
                                "--yes"))
                .contains("not enough memory", "nothing was changed");
        assertThat(small.contents()).containsOnlyKeys("precious");

        small.clusterctl(
                0, "import", log("SETRANGE a 4000000 x", "SET b 1", "DEL a"), "--flush", "--yes");
        assertThat(small.contents()).containsOnlyKeys("b");
    }

    /// A Dunlin node needs less than half as much for them.
    @Test
    void givenTinyKeysThatDoNotFitIntoRedis_whenImportedWithFlush_thenTheTargetIsNotTouched()
            throws Exception {
        TestServers small = redis();
        small.run(
                "DEBUG POPULATE 100000",
                "SAVE",
                "FLUSHALL",
                "SET precious 1",
                "CONFIG SET maxmemory 7mb");

        small.clusterctl(4, "import", small.directory(0).resolve("dump.rdb"), "--flush", "--yes");

        assertThat(small.contents()).containsOnlyKeys("precious");
    }

    @Test
    void givenASnapshotThatDoesNotFit_whenImportedWithFlush_thenTheTargetIsNotTouched()
            throws Exception {
        TestServers large = redis();
        large.run("DEBUG POPULATE 1000 key 8000", "SAVE");
        Path dump = large.directory(0).resolve("dump.rdb");
        TestServers small = redis("--maxmemory", "4mb", "--maxmemory-policy", "allkeys-lru");
        small.run("SET precious 1");

        assertThat(small.clusterctl(4, "import", dump, "--flush", "--dry-run"))
                .contains("not enough memory");
        assertThat(small.clusterctl(4, "import", dump, "--flush", "--yes"))
                .contains("4.0 MiB", "nothing was changed");
        assertThat(small.clusterctl(4, "import", dump, "--merge", "--yes"))
                .contains("nothing was changed");
        assertThat(small.run("GET precious")).isEqualTo("1");

        assertThat(small.clusterctl(5, "import", dump, "--merge", "--yes", "--skip-memory-check"))
                .contains("warning: the data may not fit", "has evicted");
        small.run("CONFIG SET maxmemory 12mb");
        small.clusterctl(0, "import", dump, "--flush", "--yes");
        assertThat(small.contents()).isEqualTo(large.contents());
    }

    @Test
    void givenABusyClusterThatDropsItsLinks_whenFollowedUntilSigterm_thenNoWriteIsLostOrRepeated()
            throws Exception {
        cluster.fill();
        Background process;
        try (var writer =
                new Writer(i ->
                        cluster.run(
                                "RPUSH l" + i % 50 + " " + i, "EXPIRE l" + i % 50 + " 100000"))) {
            process = follow(cluster);
            cluster.each("FUNCTION", "DELETE", "lib");
            writer.awaitMore();
            assertThat(cluster.each("CLIENT", "KILL", "TYPE", "replica")).containsOnly("1");
            writer.awaitMore();
        }
        assertThat(process.stop()).contains("clients can switch now");
        assertThat(target.contents()).isEqualTo(cluster.contents());
        assertThat(target.each("FUNCTION", "LIST")).containsOnly("");
    }

    @Test
    void givenASourceThatDies_whenFollowed_thenItFailsAndWhatArrivedCanBeUsed() throws Exception {
        TestServers source = redis();
        source.fill();
        Map<String, String> before = source.contents();
        // Such a user makes it shift the TTLs, as on a Redis.
        target.each("ACL", "SETUSER", "plain", "on", ">secret", "~*", "+@all", "-@admin");
        Path password = Files.writeString(source.directory(0).resolve("password"), "secret");
        Background process = follow(source, "--user", "plain", "--password-file", password);
        source.close();

        assertThat(process.ending(1, 4))
                .contains(source.address(), "--release-times", "start the import again");
        target.clusterctl(0, "import", "--release-times");
        assertThat(target.contents()).isEqualTo(before);
    }

    @Test
    void givenAnImportThatIsKilled_whenNobodyRepairsIt_thenKeysHaveTheirTtlsAndExpire()
            throws Exception {
        TestServers source = redis();
        source.fill();
        Background process = follow(source);
        source.run("DEBUG REPLICATE SET late 1 PXAT " + System.currentTimeMillis());
        // The source sends no DEL for it.
        source.run(
                "DEBUG REPLICATE SET brief 1 PXAT " + System.currentTimeMillis(),
                "SET last 1 EX 100000");
        Await.until("it has arrived", () -> target.run("EXISTS last").equals("1"));

        TestServers.between();
        assertThat(target.run("EXISTS late")).isEqualTo("0");
        source.run("DEBUG REPLICATE PERSIST late");
        Await.until("a late write has found its key", () -> target.run("EXISTS late").equals("1"));
        target.run("DEL late");

        process.close();

        assertThat(target.contents()).isEqualTo(source.contents());
        int keys = source.contents().size();
        Await.until(
                "the expired key is deleted",
                () -> target.each("DBSIZE").stream().mapToInt(Integer::parseInt).sum() == keys);
    }

    @Test
    void givenRedisAsSource_whenAJsonWriteIsFollowed_thenItHasTheResultOfRedisButIsNotCalledExact()
            throws Exception {
        TestServers source = redis();
        Background process = follow(source);

        source.run("DEBUG REPLICATE JSON.SET a $ [1]");
        source.run("DEBUG REPLICATE JSON.NUMINCRBY a $..[?(@>0)] 1");

        Await.until("it has arrived", () -> target.run("JSON.GET a").equals("[2]"));
        assertThat(process.stop(5)).contains("--accept json-results");
    }

    private Background follow(TestServers source, Object... options) throws Exception {
        return open.add(
                        target.start(
                                "import",
                                "--from",
                                source.address(),
                                "--follow",
                                "--wait",
                                5,
                                options))
                .awaitOutput("in sync");
    }

    @Test
    void givenASourceThatIsDown_whenImported_thenTheAdviceChecksThatCluster() throws Exception {
        TestServers source = open.add(TestServers.ofOneShard(temp));
        source.run("CLUSTER DELSLOTS 0");

        assertThat(target.clusterctl(4, "import", "--from", source.address(), "--wait", 0))
                .contains("clusterctl check --seed " + source.address());
    }
}
