// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.pubsub;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.node.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The native memory of the messages that wait for the end of a batch.
///
/// Short bodies share a block, because a buffer for each would take a fifth of the time of a PUBLISH.
///
/// Thread: owned by the node's loop.
final class Bodies {
    /// Encoded bytes, valid until [#release].
    ///
    /// @param buffer has exactly these bytes; null if they are too few for a socket to send from there
    record Body(long address, int bytes, @Nullable ByteBuf buffer) {}

    private static final int BLOCK_BYTES = 8 * 1024;

    /// Room for `$`, a length and a line end.
    private static final int HEADER_BYTES_MAX = 16;

    private static final int CRLF = '\r' | '\n' << 8;

    private final ByteBufAllocator allocator;
    private final List<ByteBuf> buffers = new ArrayList<>();
    private long bytes;

    /// The free part of the last block.
    private long at;

    private long limit;

    Bodies(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /// {@return the channel and the content as two bulk strings}
    Body encode(long channel, int channelBytes, long content, int contentBytes) {
        int bytesMax = Math.addExact(2 * (HEADER_BYTES_MAX + 2) + channelBytes, contentBytes);
        if (bytesMax >= ReplyWriter.SHARED_BYTES_MIN) {
            ByteBuf own = allocator.directBuffer(bytesMax);
            long start = own.memoryAddress();
            long end = bulk(bulk(start, channel, channelBytes), content, contentBytes);
            return keep(own.writerIndex((int) (end - start)));
        }
        if (limit - at < bytesMax) {
            ByteBuf block = allocator.directBuffer(BLOCK_BYTES);
            buffers.add(block);
            at = block.memoryAddress();
            limit = at + BLOCK_BYTES;
        }
        long start = at;
        at = bulk(bulk(start, channel, channelBytes), content, contentBytes);
        bytes += bytesMax;
        return new Body(start, (int) (at - start), null);
    }

    /// Takes over `encoded`.
    Body keep(ByteBuf encoded) {
        buffers.add(encoded);
        bytes += encoded.capacity();
        return new Body(encoded.memoryAddress(), encoded.readableBytes(), encoded);
    }

    /// {@return about how much native memory the bodies take}
    long bytes() {
        return bytes;
    }

    void release() {
        buffers.forEach(ByteBuf::release);
        buffers.clear();
        bytes = 0;
        at = 0;
        limit = 0;
    }

    private static long bulk(long to, long from, int bytes) {
        Memory.putByte(to, (byte) '$');
        long next = Decimal.write(to + 1, bytes);
        Memory.putShort(next, (short) CRLF);
        Memory.copy(from, next + 2, bytes);
        next += 2L + bytes;
        Memory.putShort(next, (short) CRLF);
        return next + 2;
    }
}
