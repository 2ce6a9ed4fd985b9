// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.RandomCommands;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.node.tools.CheckRdb;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Programs;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// redis-server loads our dump files, and we load its files, after random commands of all types in all
/// databases. All keys are compared.
class DumpInteropTest {
    private static final int COMMANDS = Integer.getInteger("rdb.interop.commands", 4000);
    private static final String LIBRARY =
            "#!lua name=mylib\nredis.register_function('f', function(keys, args) return 1 end)";

    @TempDir private Path dir;

    private static Node dunlin(Path dir) throws Exception {
        return TestNodes.ready(dir, "save", "", "enable-debug-command yes");
    }

    private static String digest(int port) {
        return RawConnection.once(port, "DEBUG", "DIGEST");
    }

    private static void save(int port) {
        assertThat(RawConnection.once(port, "SAVE")).isEqualTo("+OK");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void givenADumpOfRedis_whenLoadedHereAndSavedAndLoadedThereAgain_thenNothingHasChanged(
            long seed) throws Exception {
        Map<String, String> theirs;
        String theirDigest;
        try (var redis = Judge.REDIS_7_0.start(dir);
                var c = new RawConnection(redis.port())) {
            RandomCommands.write(redis.port(), seed, COMMANDS);
            large(redis.port());
            assertThat(c.call("FUNCTION", "LOAD", LIBRARY)).isEqualTo("$mylib");
            save(redis.port());
            theirs = RandomCommands.contents(redis.port());
            theirDigest = digest(redis.port());
        }
        try (Node node = dunlin(dir)) {
            assertThat(RandomCommands.contents(node.port())).isEqualTo(theirs);
            assertThat(digest(node.port())).isEqualTo(theirDigest);
            Files.delete(dir.resolve("dump.rdb"));
            save(node.port());
        }
        check();
        try (var redis = Judge.REDIS_7_0.start(dir);
                var c = new RawConnection(redis.port())) {
            assertThat(digest(redis.port())).isEqualTo(theirDigest);
            assertThat(c.call("FUNCTION", "LIST")).contains("$mylib");
            assertThat(RandomCommands.contents(redis.port())).isEqualTo(theirs);
        }
    }

    @Test
    void givenOurData_whenSavedAmidWrites_thenRedisLoadsTheStateOfOneInstant() throws Exception {
        String before;
        try (Node node = dunlin(dir);
                var c = new RawConnection(node.port())) {
            RandomCommands.write(node.port(), 3, COMMANDS);
            large(node.port());
            before = digest(node.port());
            assertThat(c.call("BGSAVE")).isEqualTo("+Background saving started");
            RandomCommands.write(node.port(), 4, COMMANDS / 4);
            Await.until(
                    "it is saved",
                    () -> c.call("INFO", "persistence").contains("rdb_bgsave_in_progress:0"));
        }
        check();
        try (var redis = Judge.REDIS_7_0.start(dir)) {
            assertThat(digest(redis.port())).isEqualTo(before);
        }
    }

    /// Collections that are too large for the small encodings, and keys that expire.
    private static void large(int port) {
        try (var c = new RawConnection(port)) {
            c.call("SELECT", "7");
            for (int i = 0; i < 1500; i++) {
                c.call("HSET", "hash", "field" + i, "value".repeat(i % 30));
                c.call("RPUSH", "list", "element".repeat(i % 50) + i);
                c.call("SADD", "set", "member" + i);
                c.call("SADD", "intset", "" + i * 7L * (i % 3 == 0 ? 1 : 1_000_000_007L));
                c.call("ZADD", "zset", "" + i / 7.0, "member" + i);
                c.call("XADD", "stream", "" + (i + 1), "f" + i % 3, "v" + i);
            }
            c.call("XGROUP", "CREATE", "stream", "group", "0");
            c.call("XREADGROUP", "GROUP", "group", "me", "COUNT", "300", "STREAMS", "stream", ">");
            c.call("XACK", "stream", "group", "5-0", "6-0");
            c.call("XDEL", "stream", "7-0", "1000-0");
            c.call("SET", "text", "some text ".repeat(10_000));
            c.call("SET", "later", "v", "PXAT", "4000000000000");
            c.call("PEXPIREAT", "hash", "4100000000000");
        }
    }

    private void check() throws Exception {
        try (var log = new PrintStream(dir.resolve("check.log").toFile())) {
            int status = CheckRdb.run(List.of(dir.resolve("dump.rdb").toString()), log);
            assertThat(status).as("see check.log").isZero();
        }
        Programs.run("redis-check-rdb", dir.resolve("dump.rdb"));
    }

    @Test
    void givenLongStringsThatRedisHasCompressed_whenLoaded_thenTheyAreTheSame() throws Exception {
        var random = new Random(1);
        String theirDigest;
        try (var redis = Judge.REDIS_7_0.start(dir);
                var c = new RawConnection(redis.port())) {
            var text = new StringBuilder();
            while (text.length() < 3_000_000) {
                text.repeat("word" + random.nextInt(2000), 1 + random.nextInt(3));
            }
            c.call("SET", "text", text.toString(), "EX", "10000");
            c.call("SETBIT", "zeros", "20000000", "1");
            theirDigest = digest(redis.port());
            save(redis.port());
        }
        assertThat(Files.size(dir.resolve("dump.rdb"))).isLessThan(2_000_000);

        try (Node node = dunlin(dir)) {
            assertThat(digest(node.port())).isEqualTo(theirDigest);
        }
    }
}
