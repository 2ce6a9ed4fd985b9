// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A length or count that is far too large must cost neither time nor memory.
class HugeLengthsTest {
    private static final RdbLimits LIMITS = new RdbLimits(1 << 20, 16, true);

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /// The peer announces 16 MB and then sends little: memory must only grow with what it sends.
    @Test
    void givenALengthThatIsALie_whenTheSourceIsAStream_thenMemoryFollowsTheBytesThatCome() {
        byte[] start = RdbText.unhex("524544495330303130" + "00 01 6b 80 01000000");
        byte[] file = Arrays.copyOf(start, start.length + 100_000);
        long before = THREADS.getCurrentThreadAllocatedBytes();

        var reader = new RdbReader(RdbSource.of(new ByteArrayInputStream(file)), RdbLimits.DEFAULT);

        assertThatThrownBy(reader::next)
                .isInstanceOf(RdbFormatException.class)
                .hasMessageContaining("unexpected end of input");
        assertThat(THREADS.getCurrentThreadAllocatedBytes() - before).isLessThan(1 << 20);
    }

    /// A collection that never ends takes no memory, as long as its reader keeps none of it.
    @Test
    void givenAnEndlessHash_whenReadPairByPair_thenMemoryIsThatOfAPair() throws Exception {
        byte[] start = RdbText.unhex("524544495330303130" + "04 01 6b 81 00ffffffffffffff");
        var endless =
                new InputStream() {
                    private int position;

                    @Override
                    public int read() {
                        // Field and value: one byte each.
                        return position < start.length
                                ? start[position++] & 0xff
                                : (position++ - start.length) % 2 == 0 ? 1 : 'x';
                    }

                    @Override
                    public int read(byte[] target, int index, int count) {
                        for (int i = 0; i < count; i++) {
                            target[index + i] = (byte) read();
                        }
                        return count;
                    }
                };
        var reader = new RdbReader(RdbSource.of(endless), RdbLimits.DEFAULT);
        var hash = (RdbValue.HashPairs) ((RdbRecord.Entry) reader.next()).value();

        for (int i = 0; i < 1_000_000; i++) {
            assertThat(hash.next()).isTrue();
        }
        assertThat(hash.count()).isEqualTo(0x00ffffffffffffffL);
        assertThat(reader.offset()).isEqualTo(start.length + 4_000_000L);
    }

    /// The time limit is far above what any file takes, and far below a hang.
    @Test
    void givenClaimsOfHugeCounts_whenRead_thenTheyAreAnsweredAtOnce() {
        for (String type : List.of("01", "02", "03", "04", "05", "0e", "12", "0f", "13", "15")) {
            byte[] file =
                    RdbText.unhex("524544495330303130" + type + "01 6b 81 7fffffffffffffff 00");
            assertTimeoutPreemptively(
                    Duration.ofSeconds(10),
                    () ->
                            assertThatThrownBy(() ->
                                            readAll(
                                                    new RdbReader(
                                                            RdbSource.of(
                                                                    new ByteArrayInputStream(file)),
                                                            LIMITS)))
                                    .as("type " + type)
                                    .isInstanceOf(RdbFormatException.class));
        }
    }

    private static void readAll(RdbReader reader) throws IOException {
        for (RdbRecord record = reader.next();
                !(record instanceof RdbRecord.End);
                record = reader.next()) {
            if (record instanceof RdbRecord.Entry entry) {
                entry.value().drain();
            }
        }
    }
}
