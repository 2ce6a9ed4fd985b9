// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.formats.aof.AofChecksum;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AofAppenderTest {
    private static final int MIB = 1 << 20;

    @Test
    void givenMuchThatIsNotSynced_whenItIsWrittenBack_thenTheFileIsWholeAndNothingCountsAsSynced(
            @TempDir Path dir) throws Exception {
        Path file = dir.resolve("incr.aof");
        var data = new byte[23 * MIB];
        new SplittableRandom(1).nextBytes(data);

        try (var appender =
                new AofAppender(new SystemDisk().open(file, true), new AofChecksum(), 0)) {
            for (int mib = 1; mib <= 23; mib++) {
                appender.add(
                        AofBatch.of(
                                List.of(Unpooled.wrappedBuffer(data, (mib - 1) * MIB, MIB)), mib));
                appender.write();
                assertThat(appender.isWriteBackDue()).as("at %d MiB", mib).isEqualTo(mib % 8 == 0);
                appender.writeBackIfDue();
            }
            assertThat(appender.syncedOffset()).isZero();
            appender.sync();
            assertThat(appender.syncedOffset()).isEqualTo(23);
        }

        byte[] written = Files.readAllBytes(file);
        assertThat(written).hasSize(23 * (MIB + AofChecksum.LINE_BYTES));
        for (int mib = 0; mib < 23; mib++) {
            int at = mib * (MIB + AofChecksum.LINE_BYTES);
            assertThat(Arrays.equals(written, at, at + MIB, data, mib * MIB, (mib + 1) * MIB))
                    .isTrue();
        }
    }

    @Test
    void givenSmallBatches_whenWrittenOneByOneOrTogether_thenTheFilesAreEqual(@TempDir Path dir)
            throws Exception {
        assertThat(written(dir.resolve("single"), 1))
                .isEqualTo(written(dir.resolve("together"), 1000));
    }

    /// Batches have parts on the heap and outside of it. Some are empty, and some are too large to be copied.
    private static byte[] written(Path file, int batchesPerWrite) throws Exception {
        var random = new SplittableRandom(2);
        try (var appender =
                new AofAppender(new SystemDisk().open(file, true), new AofChecksum(), 0)) {
            for (int batch = 1; batch <= 1000; batch++) {
                List<ByteBuf> parts = new ArrayList<>();
                for (int i = random.nextInt(4); i > 0; i--) {
                    var data = new byte[2 + random.nextInt(4000)];
                    random.nextBytes(data);
                    ByteBuf part =
                            random.nextBoolean()
                                    ? Unpooled.directBuffer(data.length)
                                    : Unpooled.buffer();
                    parts.add(part.writeBytes(data).skipBytes(1));
                }
                appender.add(AofBatch.of(parts, batch));
                if (batch % batchesPerWrite == 0) {
                    appender.write();
                }
            }
            assertThat(appender.writtenOffset()).isEqualTo(1000);
            assertThat(appender.fileBytes()).isEqualTo(Files.size(file));
        }
        return Files.readAllBytes(file);
    }
}
