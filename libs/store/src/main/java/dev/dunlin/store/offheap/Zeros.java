// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.formats.memory.Memory;

/// Clears long ranges of native memory.
///
/// Thread: stateless; called by the thread that owns the memory.
public final class Zeros {
    private Zeros() {}

    /// The JVM fills a range whose address and length are even in aligned steps of 2 to 8 bytes. For any other it uses vector
    /// instructions, which are up to six times as fast.
    public static void fill(long address, long bytes) {
        if (bytes > 0) {
            Memory.fill(address, (bytes - 1) | 1, (byte) 0);
            Memory.putByte(address + bytes - 1, (byte) 0);
        }
    }
}
