// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class SlicedWritesTest {
    private static final class FullSocket extends ChannelOutboundHandlerAdapter {
        @Override
        public void flush(ChannelHandlerContext context) {}
    }

    @Test
    void givenAClientThatReadsNothing_whenItIsClosed_thenItsOneSliceAndTheMessageAreFree() {
        var room = new SliceRules(8 << 20);
        int sliceBytes = room.sliceBytes();
        var slices = new SlicedWrites(room);
        var channel = new EmbeddedChannel(new FullSocket(), slices);
        ByteBuf message = Unpooled.buffer().writeZero(100_000);

        var first = channel.writeAndFlush(message.slice().retain());
        var second = channel.writeAndFlush(Unpooled.buffer().writeZero(10));
        assertThat(slices.unsentBytes()).isEqualTo(100_010 - sliceBytes);
        assertThat(room.sliceBytes()).isLessThan(sliceBytes);

        channel.close();
        assertThat(first.cause()).isNotNull();
        assertThat(second.cause()).isNotNull();
        assertThat(message.refCnt()).isEqualTo(1);
        assertThat(slices.pendingBytes()).isZero();
        assertThat(room.sliceBytes()).isEqualTo(sliceBytes);
    }
}
