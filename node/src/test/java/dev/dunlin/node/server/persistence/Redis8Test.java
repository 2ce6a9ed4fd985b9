// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.TestNodes.ask;
import static dev.dunlin.node.server.TestNodes.info;
import static dev.dunlin.node.server.TestNodes.line;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.config.CommandLine;
import dev.dunlin.node.config.ConfigRewrite;
import dev.dunlin.node.config.FilterDirectives;
import dev.dunlin.node.config.Settings;
import dev.dunlin.node.server.Families;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.tools.CheckConfig;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import dev.dunlin.testkit.Opened;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What users of Redis 8 bring: its configuration, newer files, and details of its commands.
class Redis8Test {
    private static final String CONFIGURATION =
            """
            loadmodule /usr/local/lib/redis/modules//redisbloom.so ERROR_RATE 0.004
            loadmodule /usr/local/lib/redis/modules//redisearch.so
            loadmodule /usr/local/lib/redis/modules//rejson.so
            loadmodule /usr/local/lib/redis/modules//redistimeseries.so
            search-timeout 700
            ts-retention-policy 20
            cf-bucket-size 4
            repl-rdb-channel no
            lua-enable-deprecated-api yes
            lazyexpire-nested-arbitrary-keys no
            loading-process-events-interval-bytes 2048
            watchdog-period 500
            use-exit-on-panic yes
            user app on nopass ~* +@all -@json +json.get -@search -@timeseries -FT.DROPINDEX
            """;

    @AutoClose private final Opened<Node> nodes = new Opened<>();
    @TempDir private Path dir;

    private String checkConfig(int status, String text) throws Exception {
        Path file = Files.writeString(dir.resolve("redis.conf"), text);
        var out = new ByteArrayOutputStream();
        var commands = new CommandTable(Families.all()).catalog();
        assertThat(
                        CheckConfig.run(
                                List.of(file.toString()),
                                commands,
                                InputStream.nullInputStream(),
                                new PrintStream(out, true, UTF_8)))
                .as(out.toString(UTF_8))
                .isEqualTo(status);
        return out.toString(UTF_8);
    }

    @Test
    void givenTheConfigurationOfRedis8_whenRead_thenItIsKeptAndWhatHasNoEffectIsNamed()
            throws Exception {
        assertThat(checkConfig(0, CONFIGURATION))
                .contains(
                        "loadmodule redisearch has no effect",
                        "search-timeout has no effect",
                        "watchdog-period has no effect",
                        "-@search -@timeseries -ft.dropindex of the user app")
                .doesNotContain("bloom", "json", "cf-bucket-size");

        Path file = dir.resolve("redis.conf");
        Settings settings =
                CommandLine.parse(List.of(file.toString()), InputStream.nullInputStream())
                        .settings();
        assertThat(settings.get(FilterDirectives.BLOOM_ERROR_RATE)).isEqualTo(0.004);
        ConfigRewrite.write(file, settings, settings.users());
        assertThat(Files.readString(file))
                .contains("\nsearch-timeout 700\n", "rejson.so", "-@json")
                .doesNotContain("???");
    }

    @Test
    void givenSeveralWrongLines_whenChecked_thenAllAreListedWithoutPasswords() throws Exception {
        String wrong =
                "loadmodule /opt/redisgears.so\nnew-password hunter2\nuser a on >hunter2 +@graph\nuser b +nonsense\n";

        assertThat(checkConfig(1, wrong))
                .contains(
                        "redis.conf:1: loadmodule",
                        "redisgears.so",
                        "redis.conf:2: new-password",
                        "'a'",
                        "'b'")
                .doesNotContain("hunter2");
    }

    @Test
    void givenFilterDirectives_whenFiltersAreCreated_thenAReplicaWithOthersGetsTheSame()
            throws Exception {
        Node primary =
                nodes.keep(
                        TestNodes.ready(
                                dir.resolve("a"),
                                "bf-initial-size 500",
                                "bf-error-rate 0.0001",
                                "cf-bucket-size 4",
                                "enable-debug-command yes",
                                "repl-diskless-sync-delay 0"));
        Node replica =
                nodes.keep(
                        TestNodes.ready(
                                dir.resolve("b"),
                                "bf-expansion-factor 0",
                                "cf-bucket-size 200",
                                "cf-max-expansions 1",
                                "enable-debug-command yes"));
        TestNodes.follow(replica, primary.port());
        TestNodes.awaitLink(replica);

        for (String command :
                List.of(
                        "BF.ADD b x",
                        "BF.RESERVE r 0.1 10",
                        "BF.INSERT n NONSCALING ITEMS x",
                        "CF.ADD c x",
                        "CF.INSERT i CAPACITY 8 ITEMS x",
                        "CF.RESERVE s 100")) {
            assertThat(line(primary, command)).doesNotStartWith("-");
        }

        assertThat(line(primary, "BF.INFO b CAPACITY")).isEqualTo("[:500]");
        assertThat(line(primary, "CF.INFO c")).contains("Bucket size :4");
        Await.until("the replica has all", () -> line(replica, "DBSIZE").equals(":6"));
        for (String key : List.of("b", "r", "n", "c", "i", "s")) {
            assertThat(ask(replica, "DUMP", key)).as(key).isEqualTo(ask(primary, "DUMP", key));
        }
    }

    @Test
    void givenARedisVersion_whenAsked_thenItIsReportedEverywhere() throws Exception {
        Node node = nodes.keep(TestNodes.ready(dir, "redis-version 8.8.0"));

        assertThat(info(node, "redis_version")).isEqualTo("8.8.0");
        assertThat(ask(node, "HELLO")).contains("$version $8.8.0");
        assertThat(ask(node, "EVAL", "return {redis.REDIS_VERSION, redis.REDIS_VERSION_NUM}", "0"))
                .isEqualTo("[$8.8.0 :" + 0x080800 + "]");
    }

    @Test
    @ExpectedErrors("RDB version")
    void givenAFileOfANewerVersion_whenLoaded_thenOnlyRelaxedTakesItAndAnUnknownTypeIsNamed()
            throws Exception {
        String known = "REDIS0016\0\1a\1b";
        String end = "\u00ff" + "\0".repeat(8);
        Path file =
                Files.writeString(dir.resolve("dump.rdb"), known + "\50\3new?" + end, ISO_8859_1);

        assertThatThrownBy(() -> TestNodes.ready(dir))
                .hasStackTraceContaining("rdb-version-check relaxed");
        assertThatThrownBy(() -> TestNodes.ready(dir, "rdb-version-check relaxed"))
                .hasStackTraceContaining("the key 'new' has the type 40 of RDB version 16");
        assertThat(Files.readString(file, ISO_8859_1)).contains("new?");

        Files.writeString(file, known + end, ISO_8859_1);
        assertThat(ask(nodes.keep(TestNodes.ready(dir, "rdb-version-check relaxed")), "GET", "a"))
                .isEqualTo("$b");
    }

    @Test
    void givenAScript_whenItReadsTheTime_thenThatStandsStillAndTtlsCountFromIt() throws Exception {
        Node node = nodes.keep(TestNodes.ready(dir));
        String script =
                """
                local first = redis.call('TIME')
                local began = os.clock() while os.clock() < began + 0.02 do end
                local now = redis.call('TIME')
                redis.call('SET', 'lease', 1, 'PX', 1000)
                return {now[2] - first[2], redis.call('PEXPIRETIME', 'lease') - now[1] * 1000 - math.floor(now[2] / 1000)}
                """;
        assertThat(ask(node, "EVAL", script, "0")).isEqualTo("[:0 :1000]");

        try (var client = new RawConnection(node.port())) {
            client.send("EVAL \"return redis.call('TIME')\" 0\r\n".repeat(3));
            assertThat(List.of(client.reply(), client.reply(), client.reply()))
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void givenSmallDifferencesOfTheTestSuites_whenTried_thenTheRepliesAreThoseOfRedis()
            throws Exception {
        Node node = nodes.keep(TestNodes.ready(dir, "enable-module-command yes"));

        ask(node, "EVAL", "return redis.error_reply('LIMIT reached')", "0");
        assertThat(info(node, "cmdstat_eval")).endsWith("failed_calls=1");
        assertThat(ask(node, "EVAL", "return redis.acl_check_cmd('get')", "0"))
                .contains("Wrong number of args for redis.acl_check_cmd()");
        assertThat(line(node, "MODULE LOAD x.so"))
                .contains("cannot load")
                .doesNotContain("enable-module-command");

        Node target = nodes.keep(TestNodes.ready(dir.resolve("target")));
        line(node, "SET k v");
        assertThat(line(node, "MIGRATE 127.0.0.1 " + target.port() + " k 0 60000"))
                .isEqualTo("+OK");
        assertThat(info(node, "migrate_cached_sockets")).isEqualTo("1");

        try (var client = new RawConnection(node.port())) {
            assertThat(client.call("WAIT", "2", "" + Long.MAX_VALUE))
                    .isEqualTo("-ERR timeout is out of range");
            for (int i = 0;
                    i < 100_000 && (i % 500 != 0 || info(node, "evicted_scripts").equals("0"));
                    i++) {
                client.call("EVAL", "return " + i, "0");
            }
        }
        assertThat(info(node, "evicted_scripts")).isNotEqualTo("0");
        line(node, "CONFIG RESETSTAT");
        ask(node, "SCRIPT", "LOAD", "return 'kept'");
        assertThat(info(node, "evicted_scripts")).isEqualTo("0");
    }

    @Test
    void givenAWaitForTheFile_whenTheFileIsTurnedOff_thenItEndsWithAnError() throws Exception {
        Node node = nodes.keep(TestNodes.ready(dir, "appendonly yes", "appendfsync no"));
        try (var client = new RawConnection(node.port())) {
            client.call("SET", "a", "1");
            // No replica exists, so only the end of the file can end the wait.
            client.send("WAITAOF 1 1 0\r\n");
            TestNodes.awaitInfo(node, "blocked_clients", "1");

            line(node, "CONFIG SET appendonly no");

            assertThat(client.reply()).contains("appendonly is disabled");
        }
    }

    @Test
    void givenASubscriberAboveItsSoftLimit_whenNoMessageFollows_thenItIsDisconnected()
            throws Exception {
        Node node = nodes.keep(TestNodes.ready(dir));
        ask(node, "CONFIG", "SET", "client-output-buffer-limit", "pubsub 0 1mb 2");
        try (var stalled = new RawConnection(node.port())) {
            stalled.call("SUBSCRIBE", "news");

            assertThat(ask(node, "PUBLISH", "news", "x".repeat(20 << 20))).isEqualTo(":1");

            TestNodes.awaitInfo(node, "pubsub_clients", "0");
        }
    }

    @Test
    void givenLinesOfNewerServersAndOfValkeysJson_whenChecked_thenOnlyALostProtectionIsAnError()
            throws Exception {
        String lines =
                """
                loadmodule /usr/lib/valkey/libjson.so
                json.max-path-limit 128
                json.max-document-size 0
                tls-expected-peer-name ""
                repl-compression-max-latency 100
                forkless-infrastructure-enabled yes
                forkless-policy prefer-forkless
                hotkeys-top-k 16
                hotkeys-sampling-percentage 1
                hotkeys-window-seconds 1
                repl-throttling-enabled no
                maxclients-reserved 10
                priority-subnets 10.0.0.0/8 192.168.0.0/16
                priority-preemptive-poll-interval-us 2000
                """;

        assertThat(checkConfig(0, lines))
                .contains("json.max-path-limit has no effect", "maxclients-reserved has no effect")
                .doesNotContain("loadmodule");
        assertThat(checkConfig(1, "tls-expected-peer-name nodes.example"))
                .contains("cluster-bus-secret-file");
    }

    @Test
    void givenANodesConfThatWouldStopTheStart_whenChecked_thenItsLineIsNamedAndNothingIsWritten()
            throws Exception {
        String lines = "cluster-enabled yes\ncluster-config-file n.conf\ndir " + dir;
        String node = "a".repeat(40) + " :0@0,,availability-zone=a myself,%s - 0 0 0 connected\n";
        checkConfig(0, lines);

        Files.writeString(dir.resolve("n.conf"), node.formatted("master"));
        checkConfig(0, lines);

        Files.writeString(dir.resolve("n.conf"), node.formatted("emperor"));
        assertThat(checkConfig(1, lines)).contains("n.conf: line 1: unknown flag");
        checkConfig(0, lines + "\ncluster-enabled no");
        assertThat(dir.toFile().list()).containsExactlyInAnyOrder("n.conf", "redis.conf");
    }
}
