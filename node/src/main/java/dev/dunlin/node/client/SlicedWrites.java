// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.loop.BufferMemory;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;

/// Passes shared bytes to TLS one slice at a time, as the socket takes them. Encryption makes a copy for each client, so a whole message
/// would no longer be shared. Later writes wait behind the shared bytes.
///
/// Thread: owned by the node's loop.
final class SlicedWrites extends ChannelOutboundHandlerAdapter {
    /// What Netty counts for a waiting write besides its bytes.
    private static final int WRITE_BYTES = 96;

    private record Write(ByteBuf bytes, ChannelPromise promise) {}

    private final SliceRules room;
    private final ArrayDeque<Write> waiting = new ArrayDeque<>(2);
    private long unsentBytes;
    private boolean sliceIsUnderWay;

    SlicedWrites(SliceRules room) {
        this.room = room;
    }

    /// {@return the bytes that were not passed on yet}
    long unsentBytes() {
        return unsentBytes;
    }

    /// {@return the same, counted as Netty counts those of a channel}
    long pendingBytes() {
        return unsentBytes + (long) WRITE_BYTES * waiting.size();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf bytes = (ByteBuf) message;
        if (waiting.isEmpty() && !BufferMemory.isShared(bytes)) {
            context.write(bytes, promise);
        } else {
            unsentBytes += bytes.readableBytes();
            waiting.add(new Write(bytes, promise.unvoid()));
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (sliceIsUnderWay || waiting.isEmpty()) {
            context.flush();
        }
        sendSlices(context);
    }

    private void sendSlices(ChannelHandlerContext context) {
        while (!sliceIsUnderWay && !waiting.isEmpty()) {
            sliceIsUnderWay = true;
            long before = unsentBytes;
            ChannelFuture sent = writeSlice(context);
            long bytes = before - unsentBytes;
            context.flush();
            if (sent.isDone()) {
                sliceEnded(context, sent);
            } else {
                room.encrypted(bytes);
                sent.addListener(_ -> {
                    room.encrypted(-bytes);
                    sliceEnded(context, sent);
                    sendSlices(context);
                });
            }
        }
    }

    /// {@return the result of the slice's last write}
    private ChannelFuture writeSlice(ChannelHandlerContext context) {
        int freeBytes = room.sliceBytes();
        ChannelFuture last;
        do {
            ByteBuf next = waiting.getFirst().bytes;
            int bytes = Math.min(freeBytes, next.readableBytes());
            freeBytes -= bytes;
            unsentBytes -= bytes;
            ByteBuf part = next.readSlice(bytes);
            last =
                    next.isReadable()
                            ? context.write(part.retain())
                            : context.write(part, waiting.remove().promise);
        } while (freeBytes > 0 && !waiting.isEmpty());
        return last;
    }

    private void sliceEnded(ChannelHandlerContext context, ChannelFuture sent) {
        sliceIsUnderWay = false;
        if (!sent.isSuccess()) {
            drop(sent.cause());
            context.close();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (!waiting.isEmpty()) {
            drop(new ClosedChannelException());
        }
    }

    private void drop(Throwable cause) {
        while (!waiting.isEmpty()) {
            Write write = waiting.remove();
            unsentBytes -= write.bytes.readableBytes();
            write.bytes.release();
            write.promise.tryFailure(cause);
        }
    }
}
