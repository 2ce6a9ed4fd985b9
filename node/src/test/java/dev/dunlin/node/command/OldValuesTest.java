// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.rdb.RdbLimits;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.disk.DiskBudget;
import dev.dunlin.node.disk.DiskSpace;
import dev.dunlin.node.persistence.snapshot.KeyspaceLoader;
import dev.dunlin.node.persistence.snapshot.KeyspaceSnapshot;
import dev.dunlin.node.persistence.snapshot.OldValuesFile;
import dev.dunlin.node.persistence.snapshot.Spill;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.testkit.SnapshotFiles;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Old values of a snapshot go to disk and come back. The test decides when each transfer runs and ends.
class OldValuesTest {
    private static final int MEMORY_BYTES_MAX = 1 << 20;
    private static final int KEYS = 1000;

    @TempDir private Path dir;

    @Test
    void givenRandomWritesAndTransfers_whenLoadedBack_thenTheDataIsThatOfTheCut() {
        Seeds.forEach(
                Repetition.of("snapshot.seeds", 6, 100),
                random -> {
                    try (var node = new Server(dir)) {
                        node.fill(random);
                        node.begin();
                        for (int i = 0; i < 4 * KEYS; i++) {
                            node.change(random);
                            switch (random.nextInt(100)) {
                                case 0 -> node.receive();
                                case 1 -> node.snapshot().writeAhead();
                                case 2, 3, 4, 5, 6 -> node.runTask();
                                default -> {}
                            }
                            while (node.spill.isBehind()) {
                                assertThat(node.runTask())
                                        .as("only the disk is waited for")
                                        .isTrue();
                            }
                            assertThat(node.spill.memoryBytes()).isLessThan(MEMORY_BYTES_MAX);
                        }
                        assertThat(node.spill.transfers()).isPositive();
                        assertThat(dir).isEmptyDirectory();
                        // Otherwise it is abandoned, and closing finds any leak.
                        if (random.nextInt(6) > 0) {
                            node.assertFileHasTheCut();
                        }
                    }
                });
    }

    @Test
    void givenMoreOldValuesInOneTurnThanTheLimit_whenTheDiskCatchesUp_thenTheSnapshotIsWhole()
            throws IOException {
        try (var node = new Server(dir)) {
            node.fill(new Random(1));
            node.begin();
            for (int i = 0; i < KEYS; i++) {
                node.call("DEL k" + i);
            }
            assertThat(node.spill.isBehind()).isTrue();

            node.runTask();
            node.runTask();

            assertThat(node.spill.isBehind()).as("writes wait for one transfer").isFalse();
            node.assertFileHasTheCut();
        }
    }

    @Test
    void givenDeletedValuesAndNoReceiver_whenWrittenAhead_thenTheirMemoryIsFree()
            throws IOException {
        try (var node = new Server(dir)) {
            node.fill(new Random(1));
            node.call("SETRANGE long 9000000 x");
            node.begin();
            node.call("DEL list h0 h1 long");
            node.reclaim();
            assertThat(node.harness.keyspace.keptBytes()).isGreaterThan(14_000_000);

            while (node.snapshot().writeAhead() || node.runTask()) {
                assertThat(node.spill.isBehind()).isFalse();
            }

            assertThat(node.harness.keyspace.keptBytes()).isZero();
            node.assertFileHasTheCut();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"must stay free", "NoSuchFileException", "it does not respond"})
    void givenADiskThatTakesNoMore_whenMemoryIsFullToo_thenTheSnapshotFailsAndNamesTheRemedy(
            String problem) {
        try (var node = new Server(problem.startsWith("NoSuch") ? dir.resolve("missing") : dir)) {
            node.freeBytes = 200_000;
            node.fill(new Random(1));
            node.begin();
            for (int i = 0; i < KEYS; i++) {
                assertThat(node.call("SET k" + i + " new").text()).isEqualTo("OK");
                if (problem.endsWith("respond")) {
                    node.spill.stall();
                } else {
                    node.runTask();
                }
                assertThat(node.spill.isBehind()).isFalse();
            }

            assertThat(node.snapshot().failure()).contains(problem, "give dir a working disk");
            assertThat(node.spill.memoryBytes()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    SETRANGE v 9000000 x           | SETBIT v 70000000 1; SETRANGE v 6553599 ab; BITFIELD v SET i64 26214337 -1
                    SETRANGE v 9000000 x           | APPEND v y; SETRANGE v 12000000 z; EXPIRE v 99; RENAME v w; SETRANGE w 9000000 z; DEL w
                    SETRANGE v 9000000 x           | EXPIRE v 99; RENAME v longer; PERSIST longer; SETBIT longer 70000000 1; MOVE longer 1
                    SETRANGE v 9000000 x; SETRANGE v 9100000 y; SETRANGE v 9200000 z | SETRANGE v 9300000 a; DEL v
                    SETRANGE v 9000000 x           | SET v short
                    SETRANGE v 9000000 x           | SETBIT v 70000000 1; FLUSHDB
                    BF.RESERVE v 0.1 15000000      | BF.ADD v a; BF.ADD v b
                    CF.RESERVE v 8000000; CF.ADD v a | CF.ADD v b; CF.DEL v a; CF.COMPACT v
                    CMS.INITBYDIM v 1200000 2      | CMS.INCRBY v a 1; CMS.INCRBY v b 2
                    TOPK.RESERVE v 3000 600000 2 0.9 | TOPK.ADD v a; TOPK.ADD v b
                    """)
    void givenALongValue_whenLittleOfItChanges_thenLittleIsCopied(String setUp, String changes)
            throws IOException {
        try (var node = new Server(dir)) {
            node.callAll(setUp);
            node.begin();
            for (String change : changes.split("; ", -1)) {
                node.callAll(change);
                assertThat(node.spill.memoryBytes()).isLessThan(MEMORY_BYTES_MAX);
                node.receive();
            }
            node.assertFileHasTheCut();
        }
    }

    @Test
    void givenALongString_whenAllOfItChanges_thenTheOldOneIsInTheFile() throws IOException {
        try (var node = new Server(dir)) {
            node.call("SETRANGE v 9000000 x");
            node.begin();
            node.receive();
            node.callAll("BITOP NOT v v");
            node.assertFileHasTheCut();
        }
    }

    private static final class Server implements AutoCloseable {
        final CommandHarness harness = new CommandHarness(false);
        final Client client = harness.client();
        final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        final ByteArrayOutputStream file = new ByteArrayOutputStream();
        final Path dir;
        final Spill spill;
        long freeBytes = 1L << 30;
        @Nullable KeyspaceSnapshot snapshot;
        List<Object> atCut = List.of();
        boolean notified;

        Server(Path dir) {
            this.dir = dir;
            var budget =
                    new DiskBudget(
                            () -> dir, () -> 1L << 30, _ -> new DiskSpace(freeBytes, 1L << 40));
            this.spill =
                    new Spill(
                            MEMORY_BYTES_MAX,
                            new OldValuesFile(dir, budget, tasks::add, tasks::add),
                            () -> {});
        }

        Reply call(String line) {
            harness.log.clear();
            return harness.call(client, line.split(" ", -1));
        }

        void callAll(String lines) {
            for (String line : lines.split("; ", -1)) {
                assertThat(call(line).type()).as(line).isNotEqualTo('-');
            }
        }

        void fill(Random random) {
            byte[] noise = new byte[1500];
            for (int i = 0; i < KEYS; i++) {
                random.nextBytes(noise);
                String value = Base64.getEncoder().encodeToString(noise);
                callAll("SELECT 1; SET k" + i + " other; SELECT 0; SET k" + i + " " + value);
                call("HSET h0 f" + i + " " + value);
                call("HSET h1 f" + i + " " + value);
                call("RPUSH list " + value);
            }
        }

        void change(Random random) {
            int i = random.nextInt(KEYS);
            call("SELECT " + (random.nextInt(5) == 0 ? 1 : 0));
            call(
                    switch (random.nextInt(5)) {
                        case 0 -> "SET k" + i + " new";
                        case 1 -> "DEL k" + i;
                        case 2 -> "HSET h" + random.nextInt(2) + " f" + i + " new";
                        case 3 -> "HDEL h" + random.nextInt(2) + " f" + i;
                        default -> "LPOP list";
                    });
        }

        List<Object> content() {
            return List.of(call("DEBUG DIGEST"), call("DUMP v").text().hashCode());
        }

        KeyspaceSnapshot snapshot() {
            return requireNonNull(snapshot);
        }

        void begin() {
            atCut = content();
            snapshot =
                    KeyspaceSnapshot.begin(
                            harness.keyspace,
                            SnapshotFiles.form(DataFormat.COMMON),
                            0,
                            () -> {},
                            spill);
            snapshot.onMore(() -> notified = true);
        }

        /// {@return whether there was a task}
        boolean runTask() {
            Runnable task = tasks.poll();
            if (task != null) {
                task.run();
            }
            return task != null;
        }

        void reclaim() {
            while (harness.keyspace.hasGarbage()) {
                harness.keyspace.reclaim(1000);
            }
        }

        /// {@return whether there was a slice}
        boolean receive() {
            ByteBuf slice = snapshot().next(16 << 10);
            assertThat(snapshot().failure()).isNull();
            if (slice != null) {
                assertThat(slice.readableBytes()).isLessThan(128 << 10);
                file.writeBytes(ByteBufUtil.getBytes(slice));
                slice.release();
            }
            return slice != null;
        }

        void assertFileHasTheCut() throws IOException {
            while (!snapshot().ended()) {
                notified = receive();
                while (!notified) {
                    assertThat(runTask()).as("a transfer that notifies the receiver").isTrue();
                }
                reclaim();
            }
            assertThat(spill.memoryBytes()).isZero();
            assertThat(harness.keyspace.keptBytes()).isZero();
            try (var loaded = new Server(dir)) {
                var loader =
                        new KeyspaceLoader(
                                loaded.harness.keyspace, loaded.harness.context.values());
                SnapshotFiles.load(file.toByteArray(), loader, RdbLimits.DEFAULT, 1 << 20, 1000);
                assertThat(loaded.content()).isEqualTo(atCut);
            }
        }

        @Override
        public void close() {
            if (snapshot != null) {
                snapshot.close();
            }
            while (runTask()) {
                assertThat(spill.memoryBytes()).isZero();
            }
            harness.close();
        }
    }
}
