// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.dunlin.testkit.Io;
import java.lang.management.ManagementFactory;

/// Checks that a reader takes heap for the bytes that it gets, and not for the lengths that they announce.
final class HeapUse {
    /// Compression makes up to 88 bytes of one, an element of one byte becomes an array of 24, and some are copied.
    static final long BYTES_PER_BYTE_MAX = 400;

    private static final long BYTES_ANYWAY = 512 << 10;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private HeapUse() {}

    static void check(long inputBytes, Io.Task reading) {
        long bytesMax = BYTES_ANYWAY + BYTES_PER_BYTE_MAX * inputBytes;
        if (allocatedBy(reading) > bytesMax) {
            // The first run may have loaded classes.
            assertThat(allocatedBy(reading))
                    .as("heap for %d bytes", inputBytes)
                    .isLessThanOrEqualTo(bytesMax);
        }
    }

    private static long allocatedBy(Io.Task reading) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        Io.run(reading);
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }
}
