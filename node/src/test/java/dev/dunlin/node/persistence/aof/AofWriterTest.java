// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.aof.AofChecksum;
import dev.dunlin.formats.replication.RespText;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.ExpectedErrors;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The writer's thread: what it promises, and what it does while the disk fails.
@ExpectedErrors("append-only file cannot be written")
class AofWriterTest {
    private static final Path HOME = Path.of("/sim");

    private final SimDisk disk = new SimDisk(new SplittableRandom(1));
    private long offset;
    private long fileBytes;

    private AofWriter start(FsyncPolicy policy) throws Exception {
        var files = new AofFiles(disk, HOME, "d", "a", new NoKeeper());
        Disk.OpenFile file = files.openLast(new byte[0]);
        return new AofWriter(
                "aof-test", files, new AofAppender(file, new AofChecksum(), 0), policy, () -> {});
    }

    private AofBatch batch() {
        ByteBuf bytes = Unpooled.copiedBuffer(RespText.resp("SET", "k" + offset, "v"), ISO_8859_1);
        offset += bytes.readableBytes();
        fileBytes += bytes.readableBytes() + AofChecksum.LINE_BYTES;
        return AofBatch.of(List.of(bytes), offset);
    }

    @Test
    void givenAlways_whenAppended_thenItIsOnDisk() throws Exception {
        try (AofWriter writer = start(FsyncPolicy.ALWAYS)) {
            AofBatch batch = batch();
            assertThat(writer.appendNow(batch)).isFalse();
            writer.append(batch);
            Await.until("it is on disk", () -> writer.progress().syncedOffset() == offset);
            assertThat(bytesAfterPowerLoss()).isEqualTo(fileBytes);
        }
    }

    private long bytesAfterPowerLoss() throws Exception {
        return disk.afterPowerLoss().size(HOME.resolve("d/a.1.incr.aof"));
    }

    @Test
    void givenEverysec_whenTheLoopWritesByItself_thenItIsInTheFileAtOnceAndSoonOnDisk()
            throws Exception {
        try (AofWriter writer = start(FsyncPolicy.EVERYSEC)) {
            AofBatch batch = batch();
            Await.until("the batch is taken", () -> writer.appendNow(batch));
            assertThat(writer.progress().writtenOffset()).isEqualTo(offset);
            assertThat(disk.afterKill().size(HOME.resolve("d/a.1.incr.aof"))).isEqualTo(fileBytes);
            Await.until("it is on disk", () -> writer.progress().syncedOffset() == offset);
            assertThat(bytesAfterPowerLoss()).isEqualTo(fileBytes);
        }
    }

    @ParameterizedTest
    @EnumSource
    void givenDiskIsFull_whenThereIsRoomAgain_thenNothingIsMissing(FsyncPolicy policy)
            throws Exception {
        try (AofWriter writer = start(policy)) {
            disk.failBetween(0, Long.MAX_VALUE, "No space left on device");
            writer.append(batch());
            Await.until("the write fails", () -> writer.progress().failure() != null);
            assertThat(writer.progress().failure()).isEqualTo("No space left on device");
            var job = new CompletableFuture<String>();
            writer.perform((_, _) -> {}, problem -> job.complete(problem == null ? "" : problem));
            assertThat(job.join()).isEqualTo("No space left on device");
            writer.append(batch());
            disk.failBetween(0, 0, "");
            Await.until("the writer recovers", () -> writer.progress().failure() == null);
            Await.until("it is written", () -> writer.progress().writtenOffset() == offset);
            assertThat(writer.progress().suspect()).isFalse();
        }
        assertThat(bytesAfterPowerLoss()).isEqualTo(fileBytes);
    }

    @Test
    void givenAJobThatEndsTheThread_whenTheWriterIsStopped_thenTheFailureIsReported()
            throws Exception {
        AofWriter writer = start(FsyncPolicy.EVERYSEC);
        writer.perform(
                (_, _) -> {
                    throw new OutOfMemoryError("as the test wants");
                },
                _ -> {});

        assertThat(writer.stop().get()).contains("as the test wants");
    }

    @Test
    void givenWritesOfBothKinds_whenMixed_thenTheyAreInOrder() throws Exception {
        try (AofWriter writer = start(FsyncPolicy.EVERYSEC)) {
            var random = new SplittableRandom(7);
            for (int i = 0; i < 3000; i++) {
                AofBatch batch = batch();
                if (random.nextInt(4) == 0 || !writer.appendNow(batch)) {
                    writer.append(batch);
                }
                if (random.nextInt(50) == 0) {
                    writer.perform((_, appender) -> appender.sync(), _ -> {});
                }
            }
        }
        byte[] file = disk.afterKill().read(HOME.resolve("d/a.1.incr.aof"), Integer.MAX_VALUE);
        assertThat(file).hasSize((int) fileBytes);
        long expected = 0;
        String text = new String(file, ISO_8859_1);
        for (int at = 0; at < text.length(); ) {
            String command = RespText.resp("SET", "k" + expected, "v");
            assertThat(text.startsWith(command, at)).as("at %s", at).isTrue();
            at += command.length() + AofChecksum.LINE_BYTES;
            expected += command.length();
        }
    }

    @Test
    void givenFullDiskAtTheEnd_whenStopped_thenItSaysSo() throws Exception {
        AofWriter writer = start(FsyncPolicy.EVERYSEC);
        disk.failBetween(0, Long.MAX_VALUE, "No space left on device");
        writer.append(batch());

        assertThat(writer.stop().join()).isEqualTo("No space left on device");
    }
}
