// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import org.junit.jupiter.api.Test;

class ReusedBuffersTest {
    private static final ByteBufAllocator OTHERS = PooledByteBufAllocator.DEFAULT;
    private final ReusedBuffers buffers = new ReusedBuffers(64, 1);

    @Test
    void givenAReleasedBuffer_whenOneIsTaken_thenItComesBackEmpty() {
        ByteBuf first = buffers.take(64, OTHERS).writeLong(7);
        first.release();

        ByteBuf second = buffers.take(64, OTHERS);

        assertThat(second).isSameAs(first);
        assertThat(second.writableBytes()).isEqualTo(64);
        assertThat(second.release()).isTrue();
    }

    @Test
    void givenASliceInUse_whenAnotherBufferIsWritten_thenTheSliceKeepsItsBytes() {
        ByteBuf first = buffers.take(64, OTHERS).writeLong(7);
        ByteBuf slice = first.retainedSlice();
        first.release();

        ByteBuf second = buffers.take(64, OTHERS).writeLong(8);

        assertThat(slice.readLong()).isEqualTo(7);
        slice.release();
        second.release();
    }
}
