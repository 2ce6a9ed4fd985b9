// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.offheap;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import java.util.function.LongFunction;

/// The bytes of an array in a block, for code that only reads native memory. Closing frees the block.
///
/// Thread: the allocator's.
public final class NativeCopy implements AutoCloseable {
    private final Allocator allocator;
    private final int block;

    public NativeCopy(Allocator allocator, byte[] source) {
        this(allocator, source, source.length);
    }

    /// Copies only the first `bytes` bytes.
    public NativeCopy(Allocator allocator, byte[] source, int bytes) {
        this.allocator = allocator;
        this.block = allocator.allocate(Math.max(1, bytes));
        Memory.copyIn(source, 0, allocator.address(block), bytes);
    }

    /// {@return the result of `use` for the address of a blob, which is copied to native memory for it if necessary}
    public static <T> T withAddress(Allocator allocator, Blob blob, LongFunction<T> use) {
        if (blob.isNative()) {
            return use.apply(blob.address());
        }
        try (var copy = new NativeCopy(allocator, blob.array())) {
            return use.apply(copy.address());
        }
    }

    public long address() {
        return allocator.address(block);
    }

    @Override
    public void close() {
        allocator.free(block);
    }
}
