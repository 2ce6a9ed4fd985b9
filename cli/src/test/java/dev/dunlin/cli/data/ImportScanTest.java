// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.rdb.DumpPayload;
import dev.dunlin.formats.rdb.PayloadFile;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.RdbValue;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The sources lack the commands that hosted services forbid.
@SuppressWarnings("NullAway.Init")
@SystemTest
class ImportScanTest {
    static final String[] HOSTED =
            Words.of(
                    "--rename-command PSYNC a --rename-command SYNC b --rename-command CONFIG c"
                            + " --rename-command REPLCONF d --rename-command MODULE e");

    @TempDir static Path shared;
    @AutoClose static TestServers target;
    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    @BeforeAll
    static void start() throws Exception {
        target = TestServers.ofDunlins(shared, 3);
    }

    @BeforeEach
    void empty() throws IOException {
        target.empty();
    }

    private static String scan(int status, String source, Object... options) {
        return target.clusterctl(
                status, "import", "--scan", "--from", source, Programs.words(options));
    }

    @Test
    void givenAHostedCluster_whenTheErrorsAdviceIsFollowed_thenAllDataIsEqual() throws Exception {
        TestServers source = open.add(TestServers.ofRedis(temp, 2, HOSTED));
        assertThat(scan(0, source.address())).contains("Wrote 0 keys");
        source.fill();

        assertThat(target.clusterctl(1, "import", "--from", source.address()))
                .contains("import with --scan");
        assertThat(scan(0, source.address(), "-o", "json"))
                .contains("counted no write")
                .containsPattern("\"verdict\" ?: \"exact\"")
                .doesNotContain("warning:");

        assertThat(target.contents()).isEqualTo(source.contents());
        assertThat(target.each("FCALL", "seven", 0)).containsOnly("7");

        target.run("SET later 1");
        source.clusterctl(0, "import", "--from", target.address(), "--flush", "--yes");
        assertThat(source.contents()).as("after a rollback").isEqualTo(target.contents());
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS_8_8", "VALKEY_9_1"})
    void givenANewServer_whenScanned_thenFieldTtlsBinaryNamesAndDatabasesArrive(Judge judge)
            throws Exception {
        TestServers source = open.add(TestServers.of(temp, judge, HOSTED));
        source.run(
                "HSETEX ttls PXAT 4000000000000 FIELDS 1 a 1", "DEBUG POPULATE 3000", "SELECT 1");
        source.call("SET", "\0\r\n\u00ff", "binary");

        assertThat(scan(0, source.address())).containsPattern("Wrote 3,?002 keys");

        assertThat(target.run("HPEXPIRETIME ttls FIELDS 1 a")).isEqualTo("4000000000000");
        target.each("SELECT", 1);
        assertThat(target.call("GET", "\0\r\n\u00ff")).isEqualTo("binary");
    }

    @Test
    void givenAUserWithFewRights_whenScanned_thenNothingIsLeftOutSilently() throws Exception {
        TestServers source = open.add(TestServers.ofRedis(temp, 1, HOSTED));
        source.run(
                "SET a 1 EX 100000",
                "SET hidden 2",
                "ACL SETUSER reader on >secret ~a +ping +info +scan +dump +pttl");
        Object[] login = {
            "--from-user",
            "reader",
            "--from-password-file",
            Files.writeString(temp.resolve("password"), "secret")
        };

        assertThat(scan(ExitCode.DENIED.status(), source.address(), login))
                .contains("refuses DUMP of", "hidden");
        assertThat(target.contents()).isEmpty();
        source.run("ACL SETUSER reader ~*");

        assertThat(scan(0, source.address(), login)).contains("its functions are left out");
        assertThat(Long.parseLong(target.run("TTL a"))).isBetween(99_000L, 101_000L);
        assertThat(target.run("TTL hidden")).isEqualTo("-1");
    }

    @Test
    void
            givenAnOldServerWithoutFunctionsAndTracking_whenCheckedAndRolledBack_thenItsLimitsAreKnownInAdvance()
                    throws Exception {
        TestServers old =
                open.add(
                        TestServers.ofRedis(
                                temp,
                                1,
                                Programs.words(
                                        HOSTED,
                                        Stream.of("FUNCTION", "PEXPIRETIME", "CLIENT")
                                                .map(name -> List.of("--rename-command", name, ""))
                                                .toList())));
        old.run("SET earlier 1");
        assertThat(scan(0, old.address(), "--check"))
                .contains("a rollback cannot bring streams", "cannot --follow", "CLIENT TRACKING");
        assertThat(scan(4, old.address(), "--follow"))
                .contains("does not announce", "--scan alone");
        target.run("SET later 1", "XADD stream 1 a 1");
        Object[] rollback = {"import", "--from", target.address(), "--flush", "--yes"};

        assertThat(old.clusterctl(4, rollback))
                .contains("\"stream\"", "Redis 7.0", "nothing was changed");
        target.run("DEL stream");
        old.clusterctl(0, rollback);

        assertThat(old.run("KEYS *")).isEqualTo("later");
    }

    /// Valkey stores such a document.
    @Test
    void givenAJsonStringThatIsNotUtf8_whenImported_thenTheKeyIsNamedBeforeTheFlush()
            throws Exception {
        var body = new ByteArrayOutputStream();
        var rdb = new PayloadFile(body);
        var document = new RdbValue.Json(Blob.of("{\"name\":\"Ren\u00e9\"}".getBytes(ISO_8859_1)));
        rdb.entry(
                "customer:7".getBytes(ISO_8859_1),
                RdbRecord.Entry.NEVER,
                Blob.of(DumpPayload.of(document)).array());
        rdb.end();
        Path file = Files.write(temp.resolve("dump.rdb"), rdb.header());
        Files.write(file, body.toByteArray(), StandardOpenOption.APPEND);
        target.run("SET earlier 1");

        assertThat(target.clusterctl(4, "import", file, "--flush", "--yes"))
                .contains("customer:7", "not UTF-8");

        assertThat(target.contents()).containsOnlyKeys("earlier");
    }

    @Test
    void givenAHostedServer_whenChecked_thenItsKeysAreReadAndItsConfigurationIsNot()
            throws Exception {
        TestServers source = open.add(TestServers.ofRedis(temp, 1, HOSTED));
        source.run("MSET a 1 b 2");

        assertThat(scan(0, source.address(), "--check"))
                .contains("refuses MODULE LIST (ERR), CONFIG GET", "2 keys")
                .doesNotContain("rollback", "--follow");
        assertThat(
                        target.clusterctl(
                                5, "import", "--check", "--from", source.address(), "--wait", 0))
                .contains("unknown, because")
                .doesNotContain("0 keys", "fits");
    }

    @Test
    void givenASourceThatChanges_whenScanRepeatsAKeyAndNamesADeletedOne_thenTheListIsNotDoubled()
            throws Exception {
        TestServers real = open.add(TestServers.ofRedis(temp, 1));
        real.run("RPUSH list a b");
        // A real server repeats a key only by chance.
        List<String> script =
                List.of(
                        "EVAL",
                        "redis.call('INCR', 'new') return {'0', {'list', 'gone', 'list'}}",
                        "0");
        var source =
                open.add(
                        new ServiceProxy(
                                real.port(0),
                                command -> command.getFirst().equals("SCAN") ? script : command));

        assertThat(scan(5, source.address(), "-o", "json"))
                .contains("--accept source-writes", "\"inexact\"")
                .doesNotContain("--flush");

        assertThat(target.contents()).containsOnlyKeys("list");
        assertThat(target.run("LLEN list")).isEqualTo("2");
    }
}
