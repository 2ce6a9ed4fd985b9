// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.warmup;

import dev.dunlin.formats.memory.CBytes;
import dev.dunlin.formats.memory.CLibrary;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Map;

/// Sets the time slice of a thread with `sched_setattr` of Linux. Before 6.12, the call succeeds without that effect.
///
/// Thread: stateless.
final class TimeSlice {
    /// The C library has a function for this system call only since glibc 2.41.
    private static final Map<String, Integer> SCHED_SETATTR = Map.of("amd64", 314, "aarch64", 274);

    private static final int SCHED_ATTR_BYTES = 48;
    private static final long SCHED_FLAG_KEEP_POLICY = 0x08;

    private TimeSlice() {}

    /// {@return whether the kernel accepted it}
    ///
    /// @param niceness the thread's, because the same call sets it
    static boolean set(int threadId, int niceness, long sliceNs) {
        Integer call = SCHED_SETATTR.get(System.getProperty("os.arch"));
        if (call == null) {
            return false;
        }
        // struct sched_attr: size, policy, flags, nice, priority, runtime, and two unused fields.
        ByteBuffer attributes =
                ByteBuffer.allocate(SCHED_ATTR_BYTES)
                        .order(ByteOrder.nativeOrder())
                        .putInt(SCHED_ATTR_BYTES)
                        .putInt(0)
                        .putLong(SCHED_FLAG_KEEP_POLICY)
                        .putInt(niceness)
                        .putInt(0)
                        .putLong(sliceNs);
        try (var bytes = new CBytes(attributes.array())) {
            return CLibrary.function("syscall").call(call, threadId, bytes.address(), 0, 0, 0) == 0;
        }
    }
}
