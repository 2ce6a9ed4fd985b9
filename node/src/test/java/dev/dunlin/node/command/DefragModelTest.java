// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.persistence.snapshot.KeyspaceSnapshot;
import dev.dunlin.node.persistence.snapshot.SnapshotForm;
import dev.dunlin.node.replication.DataFormat;
import dev.dunlin.store.keyspace.Defragmenter;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Two nodes get the same commands. One of them is defragmented all the time, on an allocator that moves every block in each pass
/// and detects damage and leaks. Their data and their snapshots must be the same.
class DefragModelTest {
    private static final int COMMANDS = Integer.getInteger("model.operations", 2_500);

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, true", "4, true"})
    void givenRandomCommands_whenAllMovesMeanwhile_thenNobodyNotices(long seed, boolean cluster) {
        var random = new Random(seed);
        try (var moving = new CommandHarness(cluster);
                var still = new CommandHarness(cluster)) {
            Client first = moving.client();
            Client second = still.client();
            var defragmenter = new Defragmenter(moving.keyspace);
            var snapshots = new Snapshots(moving, still);
            for (int i = 0; i < COMMANDS; i++) {
                long pass = random.nextInt(3);
                moving.nowMs += pass;
                still.nowMs += pass;
                List<String> command = command(random);
                assertThat(DefragModelTest.reply(moving, first, command))
                        .describedAs("seed %d, %d: %s", seed, i, command)
                        .isEqualTo(reply(still, second, command));
                if (!defragmenter.isRunning()) {
                    defragmenter.begin();
                }
                defragmenter.step(1 + random.nextInt(60));
                snapshots.step(random);
                if (i % 250 == 249) {
                    defragmenter.step(Integer.MAX_VALUE);
                    assertThat(moving.call(first, "DEBUG", "DIGEST").text())
                            .describedAs("seed %d, after %d", seed, i)
                            .isEqualTo(still.call(second, "DEBUG", "DIGEST").text());
                }
            }
            assertThat(defragmenter.hits()).isGreaterThan(COMMANDS);
            defragmenter.end();
            snapshots.close();
        }
    }

    /// Sorts the elements of sets and hashes, whose order depends on the table.
    private static List<String> reply(CommandHarness harness, Client client, List<String> command) {
        Reply reply = harness.call(client, command);
        return switch (command.getFirst()) {
            case "SMEMBERS", "HGETALL" ->
                    List.of(reply.sorted(command.getFirst().equals("HGETALL") ? 2 : 1).toString());
            default -> List.of(reply.toString());
        };
    }

    private static List<String> command(Random random) {
        String tag = "{" + random.nextInt(4) + "}";
        int number = random.nextInt(6);
        return switch (random.nextInt(16)) {
            case 0 -> List.of("SET", tag + "s" + number, "v".repeat(random.nextInt(300)));
            case 1 -> List.of("SET", tag + "s" + number, "v", "PX", "" + (1 + random.nextInt(300)));
            case 2 -> many("HSET", tag + "h" + number, random, true);
            case 3 -> many("HDEL", tag + "h" + number, random, false);
            case 4 ->
                    List.of(
                            "HPEXPIRE",
                            tag + "h" + number,
                            "" + (1 + random.nextInt(400)),
                            "FIELDS",
                            "1",
                            "f" + random.nextInt(200));
            case 5 -> many("SADD", tag + "m" + number, random, false);
            case 6 -> many("SREM", tag + "m" + number, random, false);
            case 7 -> scores(tag + "z" + number, random);
            case 8 -> many("ZREM", tag + "z" + number, random, false);
            case 9 -> many("RPUSH", tag + "l" + number, random, false);
            case 10 -> List.of("LPOP", tag + "l" + number, "" + (1 + random.nextInt(60)));
            case 11 ->
                    List.of(
                            "XADD",
                            tag + "x" + number,
                            nextId(random),
                            "field",
                            "v".repeat(random.nextInt(400)));
            case 12 -> List.of("XTRIM", tag + "x" + number, "MAXLEN", "" + random.nextInt(100));
            case 13 -> List.of("DEL", tag + "shmzlx".charAt(random.nextInt(6)) + random.nextInt(6));
            case 14 ->
                    switch (random.nextInt(5)) {
                        case 0 -> List.of("HGETALL", tag + "h" + number);
                        case 1 -> List.of("SMEMBERS", tag + "m" + number);
                        case 2 -> List.of("ZRANGE", tag + "z" + number, "0", "-1", "WITHSCORES");
                        case 3 -> List.of("LRANGE", tag + "l" + number, "0", "-1");
                        default -> List.of("XRANGE", tag + "x" + number, "-", "+");
                    };
            default ->
                    List.of(
                            "COPY",
                            tag + "hmzlx".charAt(random.nextInt(5)) + number,
                            tag + "c" + random.nextInt(3),
                            "REPLACE");
        };
    }

    private static String nextId(Random random) {
        // It rises most of the time. Both nodes refuse an id that is too small.
        return (System.nanoTime() / 1000) + "-" + random.nextInt(3);
    }

    private static List<String> many(String name, String key, Random random, boolean pairs) {
        List<String> command = new ArrayList<>(List.of(name, key));
        for (int i = 1 + random.nextInt(60); i > 0; i--) {
            command.add("f" + random.nextInt(name.startsWith("HDEL") ? 300 : 900));
            if (pairs) {
                command.add("v".repeat(random.nextInt(40)));
            }
        }
        return command;
    }

    private static List<String> scores(String key, Random random) {
        List<String> command = new ArrayList<>(List.of("ZADD", key));
        for (int i = 1 + random.nextInt(60); i > 0; i--) {
            command.add("" + random.nextInt(50));
            command.add("f" + random.nextInt(900));
        }
        return command;
    }

    /// A snapshot of each node, begun after the same command and written in slices.
    private static final class Snapshots {
        private static final SnapshotForm FORM =
                SnapshotForm.forFile(null, false, DataFormat.REDIS, List.of());

        private final CommandHarness moving;
        private final CommandHarness still;
        private KeyspaceSnapshot ofMoving;
        private KeyspaceSnapshot ofStill;
        private long bytesOfMoving;
        private long bytesOfStill;

        Snapshots(CommandHarness moving, CommandHarness still) {
            this.moving = moving;
            this.still = still;
            begin();
        }

        private void begin() {
            bytesOfMoving = 0;
            bytesOfStill = 0;
            ofMoving = KeyspaceSnapshot.begin(moving.keyspace, FORM, 0, () -> {});
            ofStill = KeyspaceSnapshot.begin(still.keyspace, FORM, 0, () -> {});
        }

        void step(Random random) {
            if (random.nextInt(10) > 0) {
                return;
            }
            bytesOfMoving += take(ofMoving);
            bytesOfStill += take(ofStill);
            if (ofMoving.ended() || ofStill.ended()) {
                close();
                begin();
            }
        }

        /// Finishes both snapshots. They have the same entries in a different order, so only their sizes can be compared.
        void close() {
            while (!ofMoving.ended()) {
                bytesOfMoving += take(ofMoving);
            }
            while (!ofStill.ended()) {
                bytesOfStill += take(ofStill);
            }
            assertThat(moving.keyspace.keptBytes()).isZero();
            assertThat(ofMoving.failure()).isNull();
            ofMoving.close();
            ofStill.close();
            // The sizes differ slightly: in the digits of `used-mem`, and in the number of
            // opcodes that select a database.
            assertThat(bytesOfMoving).isBetween(bytesOfStill - 200, bytesOfStill + 200);
        }

        private static long take(KeyspaceSnapshot snapshot) {
            ByteBuf slice = snapshot.next(4096);
            if (slice == null) {
                return 0;
            }
            int bytes = slice.readableBytes();
            slice.release();
            return bytes;
        }
    }
}
