// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.fuzz;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.DebugAllocator;
import dev.dunlin.store.offheap.SlabAllocator;

/// Puts bytes into checked memory, where a parser fails if it reads a byte before or after them.
final class CheckedInput implements AutoCloseable {
    private final DebugAllocator allocator = new DebugAllocator(SlabAllocator.create(1L << 30));
    private int block = allocator.allocate(1);

    /// {@return the address of a copy} The copy before it is freed.
    long put(byte[] input, int from, int to) {
        allocator.free(block);
        block = allocator.allocate(Math.max(1, to - from));
        long address = allocator.address(block);
        Memory.copyIn(input, from, address, to - from);
        return address;
    }

    static String text(long address, int bytes) {
        byte[] copy = new byte[bytes];
        Memory.copyOut(address, copy, 0, bytes);
        return Samples.text(copy);
    }

    @Override
    public void close() {
        allocator.free(block);
        allocator.close();
    }
}
