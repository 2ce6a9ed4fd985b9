// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.persistence;

import static dev.dunlin.node.server.TestNodes.ask;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.command.RandomCommands;
import dev.dunlin.node.server.Node;
import dev.dunlin.node.server.NodeFiles;
import dev.dunlin.node.server.RawConnection;
import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.RedisServer;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// redis-server loads our append-only files, and we load its files, after random commands of all types.
class AofInteropTest {
    private static final int COMMANDS = Integer.getInteger("aof.interop.commands", 1500);

    @TempDir private Path dir;

    /// A redis-server that has written its whole file when it is closed.
    private record Redis(RedisServer server) implements AutoCloseable {
        Redis(Path dir, String... more) throws IOException {
            this(
                    Judge.REDIS_7_0.start(
                            dir,
                            Programs.words(
                                    "--appendonly",
                                    "yes",
                                    "--auto-aof-rewrite-percentage",
                                    0,
                                    List.of(more))));
        }

        int port() {
            return server.port();
        }

        @Override
        public void close() {
            try (server) {
                server.stop();
            }
        }
    }

    private static Node dunlin(Path dir, String... more) throws Exception {
        return TestNodes.ready(
                dir,
                "appendonly yes",
                "save",
                "",
                "enable-debug-command yes",
                "auto-aof-rewrite-percentage 0",
                more);
    }

    private static void rewrite(int port) {
        try (var c = new RawConnection(port)) {
            assertThat(c.call("BGREWRITEAOF")).startsWith("+Background append only file");
            Await.until(
                    "it is rewritten",
                    () -> {
                        String info = c.call("INFO", "persistence");
                        return info.contains("aof_rewrite_in_progress:0")
                                && info.contains("aof_rewrites:1")
                                && info.contains("aof_last_bgrewrite_status:ok");
                    });
        }
    }

    @ParameterizedTest
    @CsvSource({"1,yes,false,no", "2,yes,true,yes", "3,no,true,no", "4,no,false,yes"})
    void givenOurFiles_whenRedisLoadsThem_thenItsDataIsOurs(
            long seed, String preamble, boolean rewritten, String timestamps) throws Exception {
        Map<String, String> ours;
        String[] options = {"aof-use-rdb-preamble", preamble, "aof-timestamp-enabled", timestamps};
        try (Node node = dunlin(dir, options)) {
            RandomCommands.write(node.port(), seed, COMMANDS);
            if (rewritten) {
                rewrite(node.port());
                RandomCommands.write(node.port(), seed + 100, COMMANDS / 2);
            }
            ours = RandomCommands.contents(node.port());
        }
        assertThat(check(dir)).contains("All AOF files and manifest are valid");
        try (var redis = new Redis(dir)) {
            assertThat(RandomCommands.contents(redis.port())).isEqualTo(ours);
        }
    }

    @Test
    void givenAFileThatSaysHowFarTheReplicationWas_whenRedisLoadsIt_thenItSkipsThat()
            throws Exception {
        Map<String, String> ours;
        try (Node node = dunlin(dir);
                Node replica = TestNodes.start(dir.resolve("replica"))) {
            ask(replica, "REPLICAOF", "127.0.0.1", "" + node.port());
            TestNodes.awaitLink(replica);
            RandomCommands.write(node.port(), 31, 500);
            // Replicas get this, but the file does not.
            ask(node, "PUBLISH", "channel", "message");
            RandomCommands.write(node.port(), 32, 500);
            ours = RandomCommands.contents(node.port());
        }
        assertThat(dir.resolve("appendonlydir/appendonly.aof.1.incr.aof"))
                .content(ISO_8859_1)
                .contains("#REPL:", "#SKIP:");
        var check = Programs.builder("redis-check-aof", "appendonlydir/appendonly.aof.manifest");
        assertThat(Programs.succeed(check.directory(dir.toFile()), ""))
                .contains("All AOF files and manifest are valid");
        try (var redis = new Redis(dir)) {
            assertThat(RandomCommands.contents(redis.port())).isEqualTo(ours);
        }
    }

    @ParameterizedTest
    @CsvSource({"11,yes,false,no", "12,yes,true,yes", "13,no,true,no"})
    void givenFilesOfRedis_whenWeLoadThem_thenOurDataIsItsAndItsIsOursAgain(
            long seed, String preamble, boolean rewritten, String timestamps) throws Exception {
        Map<String, String> its;
        try (var redis =
                new Redis(
                        dir,
                        "--aof-use-rdb-preamble",
                        preamble,
                        "--aof-timestamp-enabled",
                        timestamps)) {
            RandomCommands.write(redis.port(), seed, COMMANDS);
            if (rewritten) {
                rewrite(redis.port());
                RandomCommands.write(redis.port(), seed + 100, COMMANDS / 2);
            }
            its = RandomCommands.contents(redis.port());
        }
        Map<String, String> ours;
        try (Node node = dunlin(dir)) {
            assertThat(RandomCommands.contents(node.port())).isEqualTo(its);
            assertThat(ask(node, "DEBUG", "LOADAOF")).isEqualTo("+OK");
            assertThat(RandomCommands.contents(node.port())).isEqualTo(its);
            RandomCommands.write(node.port(), seed + 200, COMMANDS / 2);
            ours = RandomCommands.contents(node.port());
        }
        try (var redis = new Redis(dir)) {
            assertThat(RandomCommands.contents(redis.port())).isEqualTo(ours);
        }
    }

    @Test
    void givenSingleFileOfOldRedis_whenLoaded_thenItIsTheBaseOfADirectory() throws Exception {
        Path other = Files.createDirectory(dir.resolve("other"));
        try (var redis = new Redis(other)) {
            RandomCommands.write(redis.port(), 21, 500);
        }
        Path increment = other.resolve("appendonlydir/appendonly.aof.1.incr.aof");
        Files.move(increment, dir.resolve("appendonly.aof"), StandardCopyOption.REPLACE_EXISTING);
        Map<String, String> ours;
        try (Node node = dunlin(dir)) {
            ask(node, "SET", "after", "1");
            ours = RandomCommands.contents(node.port());
        }
        assertThat(dir.resolve("appendonly.aof")).doesNotExist();
        assertThat(NodeFiles.manifestWithoutChecksums(dir))
                .isEqualTo(
                        """
                        file appendonly.aof seq 1 type b
                        file appendonly.aof.1.incr.aof seq 1 type i
                        """);
        try (var redis = new Redis(dir)) {
            assertThat(RandomCommands.contents(redis.port())).isEqualTo(ours);
        }
    }

    private static String check(Path dir) {
        var bytes = new ByteArrayOutputStream();
        Path manifest = dir.resolve("appendonlydir/appendonly.aof.manifest");
        int status =
                dev.dunlin.node.tools.CheckAof.run(
                        List.of(manifest.toString()),
                        new PrintStream(bytes, true, ISO_8859_1),
                        new BufferedReader(new StringReader("")));
        assertThat(status).as(bytes.toString(ISO_8859_1)).isZero();
        return bytes.toString(ISO_8859_1);
    }
}
