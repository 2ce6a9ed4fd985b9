// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import dev.dunlin.formats.memory.MappedBuffer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.IntSupplier;

/// Buffers for what a socket has received, also when direct memory has run out. With io_uring, an allocation that fails here would end the
/// node.
public final class ReceiveBuffers extends AdaptiveRecvByteBufAllocator {
    private static final int REUSED_MAX = 64;

    private final ReusedBuffers reused;
    private IntSupplier bytesMax = () -> Integer.MAX_VALUE;

    /// For buffers that grow and shrink with the traffic, and that any thread may release.
    public ReceiveBuffers() {
        reused = new ReusedBuffers(0, 0);
    }

    /// For buffers that only the loop releases. A connection gets larger ones while its reads fill them.
    public ReceiveBuffers(int usualBytes, int bytesMax) {
        super(usualBytes, usualBytes, bytesMax);
        reused = new ReusedBuffers(usualBytes, REUSED_MAX);
    }

    /// Makes reads no longer than `limit` says at the time.
    public ReceiveBuffers limitedTo(IntSupplier limit) {
        bytesMax = limit;
        return this;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new WithFallback((ExtendedHandle) super.newHandle());
    }

    private final class WithFallback extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle usual;

        WithFallback(ExtendedHandle usual) {
            super(usual);
            this.usual = usual;
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMore) {
            return usual.continueReading(maybeMore);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            int bytes = Math.min(guess(), bytesMax.getAsInt());
            try {
                return reused.take(bytes, allocator);
            } catch (OutOfMemoryError full) {
                BufferMemory.warnOfShortage();
                return MappedBuffer.allocate(bytes);
            }
        }
    }
}
