// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.node.disk.DiskBudget;
import dev.dunlin.node.replication.log.LogReaderLimit;
import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.replication.primary.SyncFailure.Reason;
import dev.dunlin.node.replication.sync.SpillHost;
import dev.dunlin.testkit.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real files, but the test decides when each background task and each callback runs.
class LogSpillTest {
    private static final int KB = 1 << 10;
    private static final int MB = 1 << 20;
    private static final LogReaderLimit LIMIT = new LogReaderLimit(MB, MB / 2, 0, 0, 8 * MB);

    @TempDir private Path dir;
    private final Random random = new Random(Seeds.LONG_RUN);
    private final List<Runnable> tasks = new ArrayList<>();
    private final ReplicationLog log = new ReplicationLog(4 * KB, 16 * KB);
    private final LogSpill spill = new LogSpill(log, LIMIT, new Host(), tasks::add);
    private long nowMs;
    private long dataBytes;
    private String subdirectory = "";

    @BeforeEach
    void start() {
        log.follow();
        log.enableBacklog();
    }

    @AfterEach
    void stop() {
        spill.close();
        runTasks();
        log.close();
    }

    private static byte byteAt(long offset) {
        return (byte) ((offset * 0x9E3779B97F4A7C15L) >>> 56);
    }

    private void append(int count) {
        byte[] bytes = new byte[count];
        for (int i = 0; i < count; i++) {
            bytes[i] = byteAt(log.offset() + i);
        }
        log.appendApplied(Unpooled.wrappedBuffer(bytes), 0, count, 0);
        log.publish();
    }

    private void appendSlowly(int count) {
        for (int done = 0; done < count; done += 64 * KB) {
            append(64 * KB);
            runTasks();
            spill.tick();
        }
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.removeFirst().run();
        }
    }

    private FeedReader open() {
        return spill.open(log.offset(), () -> {});
    }

    private static void read(FeedReader reader, long count) {
        for (long left = count; left > 0; ) {
            long offset = reader.offset();
            ByteBuf slice = reader.next((int) left);
            if (slice == null) {
                return;
            }
            left -= slice.readableBytes();
            for (byte found : ByteBufUtil.getBytes(slice)) {
                if (found != byteAt(offset++)) {
                    throw new AssertionError("wrong byte before offset " + offset);
                }
            }
            slice.release();
        }
    }

    private void readAll(FeedReader reader) {
        for (int i = 0; i < 1000 && reader.available() > 0; i++) {
            read(reader, MB);
            runTasks();
        }
        assertThat(reader.failure()).isNull();
        assertThat(reader.offset()).isEqualTo(log.offset());
    }

    private void assertDropped(FeedReader reader, Reason reason, String detail) {
        SyncFailure failure = Objects.requireNonNull(reader.failure());
        assertThat(failure.reason()).isEqualTo(reason);
        assertThat(failure.detail()).contains(detail);
        spill.tick();
        assertThat(spill.diskBytes()).isZero();
    }

    @Test
    void givenTwoLaggingReaders_whenTheyCatchUp_thenTheyShareFilesThatAreFreedOnTheWay() {
        FeedReader first = open();
        appendSlowly(4 * MB);
        FeedReader second = open();
        appendSlowly(3 * MB);
        assertThat(spill.diskBytes()).isBetween(6L * MB, 7L * MB);
        assertThat(log.memoryBytes()).isLessThan(MB / 2);
        assertThat(dir).isEmptyDirectory();

        readAll(first);
        spill.tick();
        assertThat(spill.diskBytes()).isBetween(2L * MB, 3L * MB);
        readAll(second);
        spill.tick();
        assertThat(spill.diskBytes()).isZero();
    }

    @Test
    void
            givenAnyOrderOfWritesReadsAndDiskErrors_whenReadersChangeTheirSpeed_thenEachGetsEveryByte() {
        spill.limit(new LogReaderLimit(4 * MB, 0, 0, 0, 64 * MB));
        var readers = new ArrayList<>(List.of(open(), open(), open()));
        int[] speeds = new int[readers.size()];
        long diskBytesMax = 0;
        for (int step = 0; step < 30_000; step++) {
            int i = random.nextInt(speeds.length);
            switch (random.nextInt(5)) {
                case 0 -> append(random.nextInt(32 * KB));
                case 1 -> read(readers.get(i), random.nextInt(1 + speeds[i]));
                case 2 -> spill.tick();
                default -> {
                    if (!tasks.isEmpty()) {
                        tasks.remove(random.nextInt(tasks.size())).run();
                    }
                }
            }
            if (step % 300 == 0) {
                speeds[i] = random.nextInt(3) * 150 * KB;
            }
            boolean allNear = readers.stream().allMatch(reader -> reader.available() < 2 * MB);
            dataBytes = allNear && random.nextInt(4) == 0 ? Long.MAX_VALUE / 2 : 0;
            diskBytesMax = Math.max(diskBytesMax, spill.diskBytes());
        }

        readers.forEach(this::readAll);
        assertThat(diskBytesMax).isGreaterThan(2L * MB);
    }

    @Test
    void givenALinkALittleFasterThanTheWrites_whenWritesGoOn_thenTheReaderCatchesUp() {
        FeedReader reader = open();
        appendSlowly(2 * MB);

        for (int i = 0; i < 400; i++) {
            appendSlowly(64 * KB);
            read(reader, 72 * KB);
        }

        assertThat(reader.available()).isZero();
        assertThat(spill.diskBytes()).isZero();
    }

    @Test
    void givenAReaderBeyondTheSpillLimit_whenItIsDropped_thenAnotherGoesOn() {
        FeedReader slow = open();
        appendSlowly(7 * MB);
        FeedReader other = open();
        appendSlowly(2 * MB);

        readAll(other);
        assertDropped(slow, Reason.SPILL_LIMIT, "repl-spill-limit");
    }

    @Test
    void givenNoRoomForASave_whenTheLogGrows_thenTheDiskIsFreed() {
        FeedReader reader = open();
        appendSlowly(2 * MB);
        dataBytes = Long.MAX_VALUE / 2;
        appendSlowly(MB / 2);

        assertDropped(reader, Reason.SPILL_FAILED, "bytes free");
    }

    @Test
    void givenNoDirectory_whenAReaderLags_thenItMayUseWhatMemoryAllows() {
        subdirectory = "missing";
        FeedReader reader = open();
        appendSlowly(MB);
        readAll(reader);
        appendSlowly(2 * MB);

        assertDropped(reader, Reason.SPILL_FAILED, "missing");
    }

    @Test
    void givenADiskThatHangs_whenTheHardLimitIsReached_thenTheReaderIsDropped() {
        FeedReader reader = open();
        appendSlowly(2 * MB);
        append(MB / 2);
        append(MB);

        assertDropped(reader, Reason.OUTPUT_BUFFER_LIMIT, "faster than the disk");
    }

    @Test
    void givenADiskThatHangs_whenMemoryStaysAboveItsShare_thenTheReaderIsDropped() {
        FeedReader reader = open();
        append(MB);
        spill.tick();
        nowMs += LagRules.PEAK_MS_MAX;
        spill.tick();
        assertThat(reader.failure()).isNull();
        nowMs++;
        spill.tick();

        assertDropped(reader, Reason.OUTPUT_BUFFER_LIMIT, "faster than the disk");
    }

    @Test
    void givenFreeMemory_whenTheLogExceedsItsShare_thenTheReaderStaysUntilNothingIsFree() {
        var free = new AtomicBoolean(true);
        log.borrowWhile(free::get);
        spill.limit(new LogReaderLimit(MB, MB / 2, 0, 0, 8 * MB, 4 * MB));
        FeedReader reader = open();
        append(3 * MB);
        spill.tick();
        nowMs += 2 * LagRules.PEAK_MS_MAX;
        spill.tick();
        assertThat(reader.failure()).isNull();

        free.set(false);
        append(8 * KB);

        assertDropped(reader, Reason.OUTPUT_BUFFER_LIMIT, "faster than the disk");
    }

    @Test
    void givenFreeMemory_whenTheLogExceedsTheConfiguredLimit_thenTheReaderIsDropped() {
        log.borrowWhile(() -> true);
        spill.limit(new LogReaderLimit(MB, MB / 2, 0, 0, 8 * MB, 2 * MB));
        FeedReader reader = open();
        append(3 * MB);

        assertDropped(reader, Reason.OUTPUT_BUFFER_LIMIT, "faster than the disk");
    }

    /// The follower has confirmed the time 1, and is away.
    private void appendWhileAway(KeptLog kept, int count) {
        for (int done = 0; done < count; done += 64 * KB) {
            kept.tick(1, 2, 0);
            appendSlowly(64 * KB);
        }
    }

    @Test
    void givenAFollowerThatIsAway_whenItReturns_thenItReadsFromDiskAndItsReportFreesTheFiles() {
        var kept = new KeptLog("archive", log, spill, new Host());
        appendWhileAway(kept, 6 * MB);
        assertThat(log.memoryBytes()).isLessThan(MB / 2);
        assertThat(spill.firstOffset()).isZero();

        FeedReader returned = spill.open(3, () -> {});
        readAll(returned);
        kept.tick(3, 3, 0);
        spill.tick();

        assertThat(spill.diskBytes()).isZero();
    }

    @Test
    void givenNoFollower_whenTheLogGrows_thenNothingIsKept() {
        var kept = new KeptLog("archive", log, spill, new Host());
        kept.tick(0, 2, 0);
        appendSlowly(2 * MB);

        assertThat(spill.firstOffset()).isGreaterThan(2L * MB - 32 * KB);
    }

    @Test
    void givenAFullDisk_whenAnAbsentFollowerAndAReplicaLag_thenOnlyTheFollowerLosesItsLog() {
        var kept = new KeptLog("archive", log, spill, new Host());
        appendWhileAway(kept, 4 * MB);
        FeedReader replica = open();
        appendWhileAway(kept, 2 * MB);

        dataBytes = Long.MAX_VALUE / 2;
        appendWhileAway(kept, 256 * KB);
        dataBytes = 0;
        appendWhileAway(kept, 256 * KB);

        assertThat(spill.firstOffset()).isGreaterThanOrEqualTo(3L * MB);
        readAll(replica);
    }

    @Test
    void givenAKeptLog_whenAFullSyncReplacesIt_thenTheNewLogIsKept() {
        var kept = new KeptLog("archive", log, spill, new Host());
        appendWhileAway(kept, 2 * MB);

        log.resetTo(MB, 0);
        appendWhileAway(kept, 2 * MB);

        assertThat(spill.firstOffset()).isEqualTo(MB);
        readAll(spill.open(MB, () -> {}));
    }

    private final class Host implements SpillHost {
        @Override
        public long steadyMs() {
            return nowMs;
        }

        @Override
        public Executor background() {
            return tasks::add;
        }

        @Override
        public Path snapshotDirectory() {
            return dir.resolve(subdirectory);
        }

        @Override
        public DiskBudget diskBudget() {
            return new DiskBudget(this::snapshotDirectory, () -> dataBytes, DiskBudget::measure);
        }
    }
}
