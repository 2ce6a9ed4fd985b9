// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.memory;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledUnsafeDirectByteBuf;

/// A buffer that the JVM does not count as direct memory. Only the pages that are written take memory.
///
/// It is for work that must not fail because clients have used up `-XX:MaxDirectMemorySize`, and must not use it up for them: the log, and
/// long values in a snapshot. Its user limits its own size instead.
///
/// Thread: allocated on the node's loop, freed by the thread that releases it last.
public final class MappedBuffer extends UnpooledUnsafeDirectByteBuf {
    /// A little less than the JDK allows for a `ByteBuffer`.
    private static final int BYTES_MAX = Integer.MAX_VALUE - 4095;

    /// Beyond this a buffer prefers huge pages, because page faults take longer than filling it.
    private static final int SMALL_PAGES_BYTES = 2 << 20;

    private final NativeRegion region;

    private MappedBuffer(NativeRegion region) {
        super(
                UnpooledByteBufAllocator.DEFAULT,
                Memory.buffer(region.address(), Math.toIntExact(region.bytes())),
                Math.toIntExact(region.bytes()));
        this.region = region;
    }

    /// {@return an empty buffer for `bytes` bytes}
    public static ByteBuf allocate(int bytes) {
        NativeRegion region = NativeRegion.reserve(bytes);
        if (bytes > SMALL_PAGES_BYTES) {
            region.preferHugePages(
                    region.address() + SMALL_PAGES_BYTES, bytes - SMALL_PAGES_BYTES, true);
        }
        return new MappedBuffer(region).clear();
    }

    /// {@return an empty buffer that is as long as a buffer can be}
    public static ByteBuf longest() {
        return allocate(BYTES_MAX);
    }

    @Override
    protected void deallocate() {
        super.deallocate();
        region.close();
    }
}
