// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledUnsafeDirectByteBuf;
import java.nio.ByteBuffer;

/// A few direct buffers of one size, which come back here when they are released. Taking one is much cheaper than asking Netty's pool, and the one
/// that was released last is still in the CPU cache.
///
/// The garbage collector frees their memory, so nothing has to be closed.
///
/// Thread: owned by the node's loop, which must also release the buffers.
public final class ReusedBuffers {
    private final int bytes;
    private final Reused[] free;
    private int freeCount;
    private int created;

    public ReusedBuffers(int bytes, int buffersMax) {
        this.bytes = bytes;
        this.free = new Reused[buffersMax];
    }

    /// {@return an empty buffer for exactly `wantedBytes`} It comes from `others` if the size differs, or if all buffers are in use.
    public ByteBuf take(int wantedBytes, ByteBufAllocator others) {
        if (wantedBytes == bytes) {
            if (freeCount > 0) {
                return free[--freeCount].revive();
            }
            if (created < free.length) {
                var buffer = new Reused(others);
                created++;
                return buffer.clear();
            }
        }
        return others.directBuffer(wantedBytes);
    }

    private final class Reused extends UnpooledUnsafeDirectByteBuf {
        Reused(ByteBufAllocator others) {
            super(others, ByteBuffer.allocateDirect(bytes), bytes);
        }

        ByteBuf revive() {
            resetRefCnt();
            return clear();
        }

        @Override
        protected void deallocate() {
            free[freeCount++] = this;
        }
    }
}
