// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.loop.BufferMemory;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The buffers that one connection is sending and that other connections hold too, such as a published message.
///
/// Thread: owned by the node's loop.
final class SharedWrites {
    /// About what one such write takes of the Java heap.
    private static final int WRITE_BYTES = 256;

    /// @param bytes what the channel counts until the socket has taken all of it
    private record Write(ByteBuf buffer, int bytes) {}

    private final Channel channel;
    private final ArrayDeque<Write> writes = new ArrayDeque<>(2);

    /// Null without TLS.
    private final @Nullable SlicedWrites slices;

    SharedWrites(Channel channel, boolean usesTls, SliceRules room) {
        this.channel = channel;
        slices = usesTls ? new SlicedWrites(room) : null;
        if (slices != null) {
            channel.pipeline().addLast(slices);
        }
    }

    /// Writes a buffer to the channel, which releases it.
    void write(ByteBuf buffer) {
        writes.add(new Write(buffer, buffer.readableBytes()));
        channel.write(buffer).addListener(_ -> writes.remove());
    }

    /// {@return the bytes that wait for encryption, and so are not in the channel's buffer yet}
    long unencryptedBytes() {
        return slices == null ? 0 : slices.unsentBytes();
    }

    /// {@return the same, counted as Netty counts those of a channel}
    long pendingBytes() {
        return slices == null ? 0 : slices.pendingBytes();
    }

    /// {@return how many of the connection's pending bytes count for other connections}
    long othersBytes() {
        long sum = 0;
        for (Write write : writes) {
            if (write.buffer.isReadable()) {
                int pending = slices == null ? write.bytes : write.buffer.readableBytes();
                sum += pending - BufferMemory.partBytes(write.buffer) - WRITE_BYTES;
            }
        }
        return sum;
    }
}
