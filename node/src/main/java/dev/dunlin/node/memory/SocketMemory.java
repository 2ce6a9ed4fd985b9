// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import dev.dunlin.formats.memory.CLibrary;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.memory.NativeRegion;
import dev.dunlin.node.observe.ProcessStats;

/// Asks Linux what it keeps in the buffers of each socket of the process, where no control group adds that up.
///
/// Thread: one owner.
final class SocketMemory implements AutoCloseable {
    private static final CLibrary.Function GETSOCKOPT = CLibrary.function("getsockopt");
    private static final int SOL_SOCKET = 1;
    private static final int SO_MEMINFO = 55;

    // Offsets in the answer (linux/sock_diag.h). Its length follows it.
    private static final int RECEIVED = 0;
    private static final int RESERVED = 4 * Integer.BYTES;
    private static final int QUEUED = 5 * Integer.BYTES;
    private static final int ANSWER_BYTES = 6 * Integer.BYTES;

    private final NativeRegion answer = NativeRegion.reserve(NativeRegion.SYSTEM_PAGE_BYTES);

    /// {@return the sum; 0 on other systems} It takes one system call for each file descriptor.
    long measure() {
        long descriptors = ProcessStats.fileDescriptorSlots();
        long at = answer.address();
        long lengthAt = at + ANSWER_BYTES;
        Memory.putInt(lengthAt, ANSWER_BYTES);
        long bytes = 0;
        for (int fd = 0; fd < descriptors; fd++) {
            if ((int) GETSOCKOPT.call(fd, SOL_SOCKET, SO_MEMINFO, at, lengthAt, 0) == 0) {
                bytes += Memory.getInt(at + RECEIVED);
                bytes += Memory.getInt(at + RESERVED);
                bytes += Memory.getInt(at + QUEUED);
            }
        }
        return bytes;
    }

    @Override
    public void close() {
        answer.close();
    }
}
