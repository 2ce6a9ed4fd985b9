// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.rdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.server.TestNodes;
import dev.dunlin.testkit.Judge;
import dev.dunlin.testkit.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.Jedis;

/// Hashes and streams have layouts of their own in memory. Outside, they must be redis-server's listpacks, byte for byte.
class ListpackFormTest {
    private static final String KEY = "k";

    /// Around the lengths at which an encoding or a back length grows.
    private static final int[] LENGTHS = {
        0, 1, 61, 62, 63, 64, 120, 125, 126, 4095, 4096, 16377, 16378
    };

    private final Random random = new Random(Seeds.LONG_RUN);

    @TempDir private Path dir;

    private String text() {
        return switch (random.nextInt(8)) {
            case 0 -> "x".repeat(LENGTHS[random.nextInt(LENGTHS.length)]);
            case 1, 2, 3 -> Long.toString(random.nextLong() >> random.nextInt(64));
            default -> "t" + random.nextInt(1000);
        };
    }

    @Test
    void givenASmallHash_whenItChanges_thenItsDumpIsThatOfRedis() throws Exception {
        List<List<String>> commands = new ArrayList<>();
        commands.add(List.of("CONFIG", "SET", "hash-max-listpack-value", "20000"));
        for (int i = 0; i < 600; i++) {
            String field = (i % 2 == 0 ? "" : "f") + random.nextInt(40);
            commands.add(
                    random.nextInt(4) == 0
                            ? List.of("HDEL", KEY, field)
                            : List.of("HSET", KEY, field, text()));
        }
        compare(commands);
    }

    @ParameterizedTest
    @CsvSource({"4096, 100", "200, 0", "0, 300"})
    void givenAStream_whenItChanges_thenItsNodesAreThoseOfRedis(String bytesMax, String entriesMax)
            throws Exception {
        List<List<String>> commands = new ArrayList<>();
        commands.add(
                List.of(
                        "CONFIG",
                        "SET",
                        "stream-node-max-bytes",
                        bytesMax,
                        "stream-node-max-entries",
                        entriesMax));
        List<String> ids = new ArrayList<>();
        long ms = 1;
        long seq = 0;
        for (int i = 0; i < 1000; i++) {
            seq++;
            if (random.nextInt(3) == 0) {
                ms += 1L << random.nextInt(50);
                seq = random.nextLong() >>> random.nextInt(64);
            }
            String id = ms + "-" + Long.toUnsignedString(seq);
            ids.add(id);
            commands.add(
                    random.nextInt(4) == 0
                            ? List.of("XADD", KEY, id, text(), text(), text(), text())
                            : List.of("XADD", KEY, id, "f", text()));
            switch (random.nextInt(40)) {
                case 0, 1, 2, 3 ->
                        commands.add(List.of("XDEL", KEY, ids.get(random.nextInt(ids.size()))));
                case 4 ->
                        commands.add(
                                List.of(
                                        "XTRIM",
                                        KEY,
                                        "MAXLEN",
                                        random.nextBoolean() ? "~" : "=",
                                        "350"));
                default -> {}
            }
        }
        compare(commands);
    }

    @Test
    void givenMoreElementsThanAListpackCounts_whenTheyAreDumped_thenItIsAsInRedis()
            throws Exception {
        List<String> entry = new ArrayList<>(List.of("XADD", KEY, "1-1"));
        entry.addAll(Collections.nCopies(70_000, "7"));
        compare(List.of(entry));
    }

    /// Runs the commands on both servers. Now and then, the node saves and loads what it has, and goes on with that.
    private void compare(List<List<String>> commands) throws Exception {
        try (var node =
                        TestNodes.start(
                                dir.resolve("node"),
                                "rdbcompression no",
                                "enable-debug-command yes");
                var ours = new Jedis("127.0.0.1", node.port(), 60_000);
                var server = Judge.REDIS_7_0.start(dir, "--rdbcompression", "no");
                var redis = new Jedis("127.0.0.1", server.port(), 10_000)) {
            for (int i = 0; i < commands.size(); i++) {
                assertThat(call(ours, commands.get(i)))
                        .as("command %d, -Dseed=%d", i, Seeds.LONG_RUN)
                        .isEqualTo(call(redis, commands.get(i)));
                if (i % 100 == 0) {
                    byte[] expected = redis.dump(KEY);
                    assertThat(ours.dump(KEY)).as("-Dseed=%d", Seeds.LONG_RUN).isEqualTo(expected);
                    call(ours, List.of("DEBUG", "RELOAD"));
                    assertThat(ours.dump(KEY))
                            .as("loaded, -Dseed=%d", Seeds.LONG_RUN)
                            .isEqualTo(expected);
                }
            }
        }
    }

    private static Object call(Jedis server, List<String> words) {
        return server.sendCommand(
                () -> words.getFirst().getBytes(UTF_8),
                words.stream().skip(1).toArray(String[]::new));
    }
}
