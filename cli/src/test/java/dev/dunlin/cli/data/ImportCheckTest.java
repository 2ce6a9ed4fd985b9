// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.cli.local.DunlinNode;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RespClient;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `clusterctl import` tells about data that does not carry over, with and without `--check`.
@SystemTest
class ImportCheckTest {
    private static final String END = "\u00ff" + "\0".repeat(8);

    /// The head of a record of RediSearch outside the keys: its id, and when it is loaded. The number of indexes follows.
    private static final String SEARCH =
            "\u00f7\u0081~\u00df\u00e2\u009d\u00d7\u00b1\u00d0\u0017\2\1";

    private static final String MODULE_KEY = "\7\3doc\u0081" + "\0".repeat(6) + "\4\0" + "\2\1\0";

    @AutoClose final Resources open = new Resources();
    @TempDir Path temp;

    private Path file(String name, String content) throws IOException {
        return Files.writeString(temp.resolve(name), content, ISO_8859_1);
    }

    private Path log(String... commands) throws IOException {
        return file(
                "appendonly.aof",
                Stream.of(commands)
                        .map(command -> RespClient.request((Object[]) Words.of(command)))
                        .collect(Collectors.joining()));
    }

    private String check(TestServers any, int status, Object... arguments) throws IOException {
        var result =
                any.cli()
                        .run(
                                Programs.words(
                                        "import",
                                        "--check",
                                        "--node-binary",
                                        DunlinNode.program(temp),
                                        arguments));
        assertThat(result.status()).as(result.out() + result.err()).isEqualTo(status);
        return result.out();
    }

    @Test
    void givenRedis88_whenChecked_thenOnlyWhatDunlinLacksIsListedAndNothingChanges()
            throws Exception {
        TestServers source = open.add(TestServers.ofNewestRedis(temp));
        source.run(
                "RPUSH a job",
                "RPOPLPUSH a b",
                "ACL SETUSER app on >hunter2 ~it's* +@read (~x +set)",
                "CONFIG SET hz 50");
        var before = source.contents();

        assertThat(check(source, 0, "--from", source.address()))
                .contains(
                        "for 1 key",
                        "One shard:       fits",
                        "RPOPLPUSH",
                        "hz has no effect",
                        "No obstacle")
                .doesNotContain("unknown to Dunlin", "hunter2");
        assertThat(source.contents()).isEqualTo(before);
    }

    @Test
    void givenFilesWithSeveralObstacles_whenChecked_thenAllAreListed() throws Exception {
        TestServers any = open.add(TestServers.ofRedis(temp, 1));
        Path dump =
                file(
                        "dump.rdb",
                        "REDIS0012" + SEARCH + "\2\1\5\3idx\0" + MODULE_KEY + "\0\1a\1b" + END);
        Path configuration =
                file(
                        "redis.conf",
                        "\u00ef\u00bb\u00bfloadmodule /opt/redisearch.so\r\nloadmodule /opt/cell.so\r\nuser app +@graph\r\n");

        assertThat(check(any, 5, dump, "--config", configuration))
                .contains(
                        "search indexes",
                        "such as \"doc\"",
                        "cell.so",
                        "+@graph",
                        "loadmodule redisearch has no effect",
                        "Found 4 obstacles");
        assertThat(check(any, 5, log("SELECT 3", "RENAME a b", "FT.DROPINDEX j"), "-o", "json"))
                .contains(
                        "\"fitsOneShard\" : true",
                        "cluster-databases 4",
                        "1 logged write had keys in several slots",
                        "FT.DROPINDEX");
    }

    @Test
    void givenASearchIndex_whenImported_thenItNeedsConsentUnlikeAnUnusedModule() throws Exception {
        TestServers target = open.add(TestServers.ofRedis(temp, 1));

        assertThat(
                        target.clusterctl(
                                0,
                                "import",
                                file("unused.rdb", "REDIS0012" + SEARCH + "\2\0\0" + END)))
                .doesNotContain("warning");
        Path used = file("used.rdb", "REDIS0012" + SEARCH + "\2\1\5\3idx\0" + END);
        assertThat(target.clusterctl(4, "import", used))
                .contains("search indexes", "--accept module-data");
        assertThat(target.clusterctl(0, "import", used, "--skip-modules", "-o", "json"))
                .contains("\"verdict\" : \"accepted\"", "\"module-data\"");
    }

    @Test
    void givenNewerFiles_whenImported_thenTheOptionOrTheTargetsDirectiveAllowsThem()
            throws Exception {
        TestServers target = open.add(TestServers.ofDunlins(temp, 1));
        Path redis = file("redis.rdb", "REDIS0016\0\1a\1b" + END);
        Path valkey = file("valkey.rdb", "VALKEY082\0\1c\1d" + END);

        assertThat(target.clusterctl(4, "import", redis)).contains("rdb-version-check relaxed");
        target.clusterctl(0, "import", redis, "--rdb-version-check", "relaxed");
        target.run("CONFIG SET rdb-version-check relaxed");
        target.clusterctl(0, "import", valkey, "--merge", "--yes");
        assertThat(
                        target.clusterctl(
                                4,
                                "import",
                                file("new.rdb", "VALKEY081\0\1e\1f\27\3new?" + END),
                                "--flush",
                                "--yes"))
                .contains("the key 'new' has the type 23 of RDB version 81");
        assertThat(target.contents()).containsOnlyKeys("a", "c");
    }

    @Test
    void givenTransactions_whenFollowed_thenTheTargetRunsEachAsOneOrTheSplitIsNamed()
            throws Exception {
        TestServers single =
                open.add(
                        TestServers.ofRedis(
                                temp, 1, "--appendonly", "yes", "--appendfsync", "always"));
        TestServers sharded = open.add(TestServers.ofRedis(temp, 2));
        TestServers source =
                open.add(TestServers.ofRedis(temp, 1, "--repl-diskless-sync-delay", "0"));
        Object[] follow = {"import", "--from", source.address(), "--follow"};
        Background intoSingle = open.add(single.start(follow)).awaitOutput("in sync");
        Background intoSharded = open.add(sharded.start(follow)).awaitOutput("in sync");

        source.run("MULTI", "SET a 1", "INCR {a}n", "SET b 1", "EXEC", "SET c 1");

        intoSingle.await("it has arrived", () -> single.run("GET c").equals("1"));
        intoSharded.await("it has arrived", () -> sharded.run("GET c").equals("1"));
        assertThat(intoSingle.stop()).doesNotContain("warning");
        assertThat(
                        Files.readString(
                                        single.directory(0)
                                                .resolve("appendonlydir/appendonly.aof.1.incr.aof"))
                                .replaceAll("[*$]\\d+\r\n", "")
                                .replace("\r\n", " "))
                .contains("MULTI ", "SET a 1 INCR {a}n SET b 1 EXEC SET c 1");
        assertThat(intoSharded.stop()).contains("atomicity of writes to several slots");
        assertThat(String.join("", sharded.each("INFO", "commandstats")))
                .containsOnlyOnce("cmdstat_exec:calls=1,");
        assertThat(
                        single.clusterctl(
                                1,
                                "import",
                                log("MULTI", "SET a 1", "LPUSH a 1", "EXEC"),
                                "--flush",
                                "--yes"))
                .contains("WRONGTYPE", "nothing was changed");
    }
}
