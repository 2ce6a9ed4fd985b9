// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.collection;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.store.offheap.Allocator;
import java.util.List;

/// Shows the elements of a slice in native memory, one at a time, through one block. Closing frees the block.
///
/// Thread: the allocator's.
final class NativeTexts implements AutoCloseable {
    private final Allocator allocator;
    private final int block;

    NativeTexts(Allocator allocator, List<Blob> texts) {
        int bytes = 1;
        for (Blob text : texts) {
            bytes = text.isNative() ? bytes : Math.max(bytes, text.bytes());
        }
        this.allocator = allocator;
        this.block = allocator.allocate(bytes);
    }

    /// {@return where one of the texts is, until the next call}
    long address(Blob text) {
        if (text.isNative()) {
            return text.address();
        }
        long address = allocator.address(block);
        text.copyTo(address);
        return address;
    }

    @Override
    public void close() {
        allocator.free(block);
    }
}
