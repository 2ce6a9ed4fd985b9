// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.DataSetText.Detail;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.RedisServer;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import dev.dunlin.testkit.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A data set with every type and feature goes from Redis 8.8 to a node, and from there to another Redis 8.8. All three must hold the same.
class RoundTripTest {
    private static final int COMMANDS = Repetition.of(400, 5000);
    private static final String[] DIRECTIVES = {
        "--repl-diskless-sync-delay",
        "0",
        "--appendonly",
        "yes",
        "--auto-aof-rewrite-percentage",
        "0"
    };

    @TempDir static Path sourceFolder;
    @AutoClose private static RedisServer source;
    private static Map<String, String> expected;

    @TempDir private Path ourFolder;
    @TempDir private Path targetFolder;

    @BeforeAll
    static void fillSource() throws Exception {
        source = Judge.REDIS_8_8.start(sourceFolder, DIRECTIVES);
        try (var redis = new RespConnection(source.port())) {
            fill(redis);
            expected = DataSetText.of(redis, Detail.EXACT);
            redis.call("SAVE");
            rewrite(redis);
        }
    }

    private static void fill(RespConnection redis) throws IOException {
        redis.call("CONFIG", "SET", "proto-max-bulk-len", "1mb");
        var random = new Random(Seeds.LONG_RUN);
        for (Family family : RandomCommands.familiesWithData(Peer.of(redis))) {
            RandomCommands.write(redis, family, random, COMMANDS);
        }
        // What chance may have left out, and values that a snapshot writes in slices.
        for (String command :
                List.of(
                        "HSETEX {}ttls PXAT 9999999999999 FIELDS 1 field value",
                        "VADD {}vectors VALUES 3 1 2 3 element SETATTR {\"a\":1}",
                        "ARSET {}floats 0 3.5 1.0 -0.0 0.25 100000.0 4611686018427387904.0 0.1 -7 2305843009213693951",
                        "XADD {}stream 1-1 a 1",
                        "XADD {}stream 2-1 a 2",
                        "XGROUP CREATE {}stream group 0",
                        "XGROUP CREATECONSUMER {}stream group idle",
                        "XREADGROUP GROUP group busy STREAMS {}stream >",
                        "XNACK {}stream group FATAL IDS 2 2-1 1-1",
                        "XCFGSET {}stream IDMP-DURATION 86400",
                        "XADD {}stream IDMP producer one * a 3",
                        "XADD {}stream IDMPAUTO producer * a 4 b 5")) {
            assertThat(redis.call(List.of(command.split(" "))).isError()).as(command).isFalse();
        }
        redis.call(
                "EVAL",
                "for i = 1, 20000 do redis.call('arset', KEYS[1], i * (i % 3 + 1), 'value ' .. i) end",
                "1",
                "{}large");
        redis.call(
                "FUNCTION",
                "LOAD",
                "#!lua name=library\nredis.register_function('one', function() return 1 end)");
        RandomCommands.keepForLong(redis);
    }

    private static void rewrite(RespConnection server) throws IOException {
        Await.until(
                "a rewrite starts", () -> server.call("BGREWRITEAOF").text().contains("started"));
        Await.until(
                "the rewrite has ended",
                () ->
                        server.call("INFO", "persistence")
                                .string()
                                .contains("aof_rewrite_in_progress:0"));
    }

    @Test
    void givenADump_whenANodeLoadsAndSavesIt_thenRedisLoadsTheSame() throws Exception {
        Files.copy(sourceFolder.resolve("dump.rdb"), ourFolder.resolve("dump.rdb"));
        try (Node node = TestNodes.ready(ourFolder);
                var ours = new RespConnection(node.port())) {
            check("the node", ours);
            ours.call("SAVE");
        }
        Files.copy(ourFolder.resolve("dump.rdb"), targetFolder.resolve("dump.rdb"));
        checkTargetAfterStart();
    }

    @Test
    void givenAnAppendOnlyDirectory_whenANodeLoadsAndRewritesIt_thenRedisLoadsTheSame()
            throws Exception {
        copyAppendOnly(sourceFolder, ourFolder);
        try (Node node = TestNodes.ready(ourFolder, "appendonly", "yes");
                var ours = new RespConnection(node.port())) {
            check("the node", ours);
            rewrite(ours);
        }
        copyAppendOnly(ourFolder, targetFolder);
        checkTargetAfterStart(DIRECTIVES);
    }

    @Test
    void givenABaseOfCommands_whenANodeAndRedisLoadIt_thenTheyHaveTheNewDataTypes()
            throws Exception {
        Files.copy(sourceFolder.resolve("dump.rdb"), ourFolder.resolve("dump.rdb"));
        try (Node node = TestNodes.ready(ourFolder, "appendonly yes", "aof-use-rdb-preamble no");
                var ours = new RespConnection(node.port())) {
            rewrite(ours);
        }
        copyAppendOnly(ourFolder, targetFolder);
        try (Node node = TestNodes.ready(ourFolder, "appendonly", "yes");
                RedisServer target = Judge.REDIS_8_8.start(targetFolder, DIRECTIVES);
                var ours = new RespConnection(node.port());
                var theirs = new RespConnection(target.port());
                var first = new RespConnection(source.port())) {
            awaitLoaded(theirs);
            // Commands cannot create pending entries that were deleted, which the random streams
            // have.
            Map<String, String> fixed = DataSetText.of(first, Detail.OF_LOG);
            fixed.entrySet()
                    .removeIf(line ->
                            !line.getKey().startsWith("{}")
                                    && !line.getValue().startsWith("array"));
            for (RespConnection server : List.of(ours, theirs)) {
                Map<String, String> loaded = DataSetText.of(server, Detail.OF_LOG);
                loaded.keySet().retainAll(fixed.keySet());
                DataSetText.assertSame("after loading commands", loaded, fixed);
            }
        }
    }

    @Test
    void givenReplication_whenTheDataPassesThroughANode_thenRedisGetsTheSame() throws Exception {
        try (Node node =
                        TestNodes.ready(
                                ourFolder, "repl-diskless-sync-delay 0", "rdb-format redis-8.8");
                RedisServer target = Judge.REDIS_8_8.start(targetFolder);
                var ours = new RespConnection(node.port());
                var theirs = new RespConnection(target.port())) {
            ours.follow(source.port());
            check("the node", ours);
            ours.call("REPLICAOF", "NO", "ONE");
            theirs.follow(node.port());
            check("the target", theirs);
        }
    }

    @Test
    void givenPayloads_whenTheyAreRestoredOnANodeAndDumpedAgain_thenRedisGetsTheSame()
            throws Exception {
        try (Node node = TestNodes.ready(ourFolder, "rdb-format", "redis-8.8");
                RedisServer target = Judge.REDIS_8_8.start(targetFolder);
                var first = new RespConnection(source.port());
                var ours = new RespConnection(node.port());
                var theirs = new RespConnection(target.port())) {
            restoreAll(first, ours);
            check("the node", ours);
            restoreAll(ours, theirs);
            check("the target", theirs);
        }
    }

    private static void restoreAll(RespConnection from, RespConnection to) throws IOException {
        for (Reply name : from.call("KEYS", "*").elements()) {
            String key = name.string();
            String time = "" + Math.max(0, from.call("PEXPIRETIME", key).integer());
            assertThat(
                            to.call("RESTORE", key, time, from.call("DUMP", key).string(), "ABSTTL")
                                    .text())
                    .as(key)
                    .isEqualTo("OK");
        }
        to.call("FUNCTION", "RESTORE", from.call("FUNCTION", "DUMP").string());
    }

    private static void copyAppendOnly(Path from, Path to) throws IOException {
        Path directory = Files.createDirectory(to.resolve("appendonlydir"));
        try (Stream<Path> files = Files.list(from.resolve("appendonlydir"))) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve(file.getFileName()));
            }
        }
    }

    private void checkTargetAfterStart(String... directives) throws IOException {
        try (RedisServer target = Judge.REDIS_8_8.start(targetFolder, directives);
                var theirs = new RespConnection(target.port())) {
            awaitLoaded(theirs);
            check("the target", theirs);
        }
    }

    private static void awaitLoaded(RespConnection server) {
        Await.until("the data is loaded", () -> !server.call("DBSIZE").isError());
    }

    private static void check(String who, RespConnection server) throws IOException {
        DataSetText.assertSame(who, DataSetText.of(server, Detail.EXACT), expected);
        if (!server.call("ROLE").toString().contains("slave")) {
            // The order of released entries and the idempotent ids show only in what commands do.
            // The copy keeps the stream as it is.
            server.call("COPY", "{}stream", "{}copy");
            assertThat(
                            server.call(
                                            Words.of(
                                                    "XREADGROUP GROUP group other COUNT 1 CLAIM 1000 STREAMS {}copy >"))
                                    .toString())
                    .contains("2-1");
            server.call("XADD", "{}copy", "IDMP", "producer", "one", "*", "a", "3");
            server.call("XADD", "{}copy", "IDMPAUTO", "producer", "*", "b", "5", "a", "4");
            assertThat(server.call("XLEN", "{}copy").integer()).as(who).isEqualTo(4);
            server.call("DEL", "{}copy");
        }
    }
}
