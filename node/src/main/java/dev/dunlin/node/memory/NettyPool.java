// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.memory;

import dev.dunlin.formats.memory.CLibrary;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.internal.PlatformDependent;
import org.jspecify.annotations.Nullable;

/// Netty's pool, and the C heap from which it takes its chunks. Creating this initialises neither.
///
/// Thread: any.
final class NettyPool implements BufferPool {
    /// The C library keeps freed buffers for reuse, but the data cannot use them. Only glibc does so, and has the remedy.
    private static final class CHeap {
        static final CLibrary.@Nullable Function TRIM = CLibrary.find("malloc_trim");
    }

    @Override
    public long allocatedBytes() {
        return PlatformDependent.usedDirectMemory();
    }

    @Override
    public void releaseCached() {
        boolean _ = PooledByteBufAllocator.DEFAULT.trimCurrentThreadCache();
    }

    @Override
    public void returnFreed() {
        if (CHeap.TRIM != null) {
            long _ = CHeap.TRIM.call(0, 0, 0);
        }
    }
}
