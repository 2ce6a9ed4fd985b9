// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.aof.AofChecksum;
import dev.dunlin.formats.aof.AofFormatException;
import dev.dunlin.formats.aof.AofManifest.AofFile;
import dev.dunlin.formats.aof.AofReader;
import dev.dunlin.formats.aof.CommandBlock;
import dev.dunlin.formats.aof.FileSum;
import dev.dunlin.testkit.Repetition;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The append-only file on a disk that loses power, and on disks where one operation fails, a different one each time.
///
/// The log consists of the numbers 1, 2, 3... Each number is a command, and sometimes several form a transaction. A base
/// says which number is the last that it replaces. What is loaded must always be the beginning of the log, and contain
/// everything that was promised.
class AofPowerLossTest {
    private static final int RUNS = Repetition.of("aof.power.runs", 100, 400);
    private static final Path HOME = Path.of("/sim");
    private static final int STEPS = 60;
    private static final List<FsyncPolicy> POLICIES = List.of(FsyncPolicy.values());

    /// Uses the files like a node, but without the thread and the clock.
    private static final class Writer {
        private final SimDisk disk;
        private final AofFiles files;
        private final FsyncPolicy policy;
        private final SplittableRandom random;
        private final AofAppender appender;
        private long appended;

        /// What must survive a power loss; `written` must survive a kill.
        private long promised;

        private long written;

        private boolean failing;

        Writer(SimDisk disk, FsyncPolicy policy, SplittableRandom random) throws Exception {
            this.disk = disk;
            this.policy = policy;
            this.random = random;
            files = new AofFiles(disk, HOME, "appendonlydir", "appendonly.aof", new NoKeeper());
            files.find();
            Disk.OpenFile file = files.openLast(new byte[0]);
            appender = new AofAppender(file, new AofChecksum(), 0);
        }

        void step() {
            int dice = random.nextInt(100);
            if (dice < 60) {
                append();
            } else if (dice < 80) {
                flush(policy == FsyncPolicy.ALWAYS);
            } else if (dice < 90) {
                flush(policy != FsyncPolicy.NO);
            } else {
                rewrite();
            }
        }

        private void append() {
            var text = new StringBuilder();
            int commands = 1 + random.nextInt(3);
            boolean unit = commands > 1 && random.nextBoolean();
            text.append(unit ? "*1\r\n$5\r\nMULTI\r\n" : "");
            for (int i = 0; i < commands; i++) {
                String number = Long.toString(++appended);
                String padding = "x".repeat(random.nextInt(40));
                text.append("*3\r\n$3\r\nSET\r\n$" + number.length() + "\r\n" + number + "\r\n");
                text.append("$" + padding.length() + "\r\n" + padding + "\r\n");
            }
            text.append(unit ? "*1\r\n$4\r\nEXEC\r\n" : "");
            ByteBuf bytes = Unpooled.copiedBuffer(text, ISO_8859_1);
            appender.add(AofBatch.of(List.of(bytes), appended));
        }

        private boolean flush(boolean sync) {
            appender.keepUntilSynced(policy == FsyncPolicy.ALWAYS);
            try {
                appender.write();
                if (sync) {
                    appender.sync();
                }
                files.settle();
                written = appender.writtenOffset();
                failing = false;
                if (!appender.suspect()) {
                    promised = appender.syncedOffset();
                }
                return true;
            } catch (IOException e) {
                failing = true;
                return false;
            }
        }

        /// Makes a base of the log as it is now, in one go.
        private void rewrite() {
            long cut = appended;
            if (!flush(true)) {
                return;
            }
            try {
                Disk.OpenFile next = files.startIncrement(appender.sum());
                appender.switchTo(next).close();
                int later = random.nextInt(3);
                for (int i = 0; i < later; i++) {
                    append();
                    flush(policy == FsyncPolicy.ALWAYS);
                }
                Path temporary = HOME.resolve("temp-base");
                files.installBase(writeBase(temporary, cut), 1);
                appender.trust();
                promised = Math.max(promised, cut);
                files.deleteHistory();
            } catch (IOException e) {
                // The previous files stay valid.
            }
        }

        private NewBase writeBase(Path path, long cut) throws IOException {
            String text = "*2\r\n$4\r\nBASE\r\n$" + (cut + "").length() + "\r\n" + cut + "\r\n";
            ByteBuffer[] bytes = {ByteBuffer.wrap(text.getBytes(ISO_8859_1))};
            try (Disk.OpenFile file = disk.open(path, true)) {
                long at = 0;
                while (bytes[0].hasRemaining()) {
                    at += file.write(at, bytes);
                }
                file.sync();
            }
            return new NewBase(path, false, false, FileSum.of(bytes[0].array()));
        }
    }

    /// {@return the last number that the files contain}
    private static long load(SimDisk disk) throws Exception {
        return load(disk, false, "");
    }

    /// @param mayBeDamaged whether to accept damage, and load what is before it, as `check-aof --fix` would leave it
    private static long load(SimDisk disk, boolean mayBeDamaged, String what) throws Exception {
        var files = new AofFiles(disk, HOME, "appendonlydir", "appendonly.aof", new NoKeeper());
        files.find();
        List<AofFile> toLoad = new ArrayList<>(files.manifest().toLoad());
        while (toLoad.size() > 1 && disk.size(files.path(toLoad.getLast())) == 0) {
            toLoad.removeLast();
        }
        long last = 0;
        for (AofFile file : toLoad) {
            byte[] content = disk.read(files.path(file), Integer.MAX_VALUE);
            FileSum sum = file.sum();
            if (sum != null && !mayBeDamaged) {
                assertThat(FileSum.of(Arrays.copyOf(content, (int) sum.bytes())))
                        .as("%s, sum of %s", what, file)
                        .isEqualTo(sum);
            }
            var reader =
                    new AofReader(
                            Channels.newChannel(new ByteArrayInputStream(content)),
                            0,
                            content.length,
                            (_, _) -> true,
                            64);
            for (CommandBlock block = next(reader, mayBeDamaged, what);
                    block != null;
                    block = next(reader, mayBeDamaged, what)) {
                while (block.nextCommand()) {
                    long number = Long.parseLong(new String(block.copy(1), ISO_8859_1));
                    if (new String(block.copy(0), ISO_8859_1).equals("BASE")) {
                        last = number;
                    } else {
                        assertThat(number).as("next command").isEqualTo(last + 1);
                        last = number;
                    }
                }
                block.release();
            }
            boolean cutOff = reader.isCutOff();
            reader.drop();
            assertThat(cutOff && !file.equals(toLoad.getLast()))
                    .as("%s is cut off, and not the last of %s", file, toLoad)
                    .isFalse();
        }
        return last;
    }

    private static @Nullable CommandBlock next(AofReader reader, boolean mayBeDamaged, String what)
            throws IOException {
        try {
            return reader.next();
        } catch (AofFormatException damaged) {
            if (mayBeDamaged) {
                return null;
            }
            throw new AssertionError(what + " at " + damaged.offset(), damaged);
        }
    }

    private static void check(Writer writer, SimDisk disk, String what) throws Exception {
        long afterKill = load(disk.afterKill());
        assertThat(afterKill).as("%s, kill", what).isBetween(writer.written, writer.appended);
        for (int i = 0; i < 3; i++) {
            // After a failed sync the system has forgotten which bytes are not on disk yet. So the
            // file may end in garbage until they are written again, or a base replaces them.
            boolean suspect = writer.failing || writer.appender.suspect();
            long afterPowerLoss = load(disk.afterPowerLoss(), suspect, what);
            assertThat(afterPowerLoss)
                    .as("%s, power loss", what)
                    .isBetween(writer.promised, writer.appended);
        }
    }

    @Test
    void givenEachPolicy_whenThePowerIsCutAtAnyMoment_thenAllThatWasPromisedIsThere()
            throws Exception {
        for (int seed = 0; seed < RUNS; seed++) {
            FsyncPolicy policy = POLICIES.get(seed % 3);
            var random = new SplittableRandom(seed);
            var disk = new SimDisk(random.split());
            var writer = new Writer(disk, policy, random);
            int steps = random.nextInt(STEPS);
            for (int i = 0; i < steps; i++) {
                writer.step();
            }
            check(writer, disk, "seed " + seed + " " + policy);
        }
    }

    @Test
    void givenEachOperationFailsInTurn_whenTheNodeGoesOn_thenNothingPromisedIsLost()
            throws Exception {
        for (int seed = 0; seed < 12; seed++) {
            FsyncPolicy policy = POLICIES.get(seed % 3);
            long operations = operationsOf(seed, policy);
            for (long failing = 0; failing < operations; failing++) {
                long lasting = 1 + (failing * 7 + seed) % 5;
                var random = new SplittableRandom(seed);
                var disk = new SimDisk(random.split());
                disk.failBetween(failing, failing + lasting, "No space left on device");
                Writer writer = startedAt(disk, policy, random);
                if (writer == null) {
                    continue;
                }
                String what = "seed " + seed + " " + policy + " failing " + failing;
                for (int i = 0; i < STEPS / 2; i++) {
                    writer.step();
                    if (i % 7 == 0) {
                        check(writer, disk, what + " step " + i);
                    }
                }
                // After the disk has recovered, everything works again,
                // and new writes are not lost.
                disk.failBetween(0, 0, "");
                assertThat(writer.flush(true)).as(what).isTrue();
                writer.rewrite();
                writer.append();
                assertThat(writer.flush(true)).as(what).isTrue();
                assertThat(writer.promised).isEqualTo(writer.appended);
                check(writer, disk, what + " healed");
            }
        }
    }

    private static long operationsOf(int seed, FsyncPolicy policy) throws Exception {
        var random = new SplittableRandom(seed);
        var disk = new SimDisk(random.split());
        var writer = new Writer(disk, policy, random);
        for (int i = 0; i < STEPS / 2; i++) {
            writer.step();
        }
        return disk.operations();
    }

    /// A node that cannot create its first files does not start. The next attempt finds what is there.
    private static @Nullable Writer startedAt(
            SimDisk disk, FsyncPolicy policy, SplittableRandom random) throws Exception {
        try {
            return new Writer(disk, policy, random);
        } catch (IOException failed) {
            assertThat(load(disk.afterKill())).isZero();
            assertThat(load(disk.afterPowerLoss())).isZero();
            return null;
        }
    }
}
