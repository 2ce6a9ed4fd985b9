// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.FastThreadLocal;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/// Encrypts one TLS record for [DirectSend], with the engine of the connection's `SslHandler`.
///
/// Thread: owned by the node's loop.
final class TlsRecordWriter {
    private static final int PLAIN_BYTES_MAX = 16 * 1024;

    /// Session tickets may precede the record.
    private static final int OUTPUT_BYTES = 2 * PLAIN_BYTES_MAX;

    /// Two views of the same memory.
    private record Output(ByteBuffer forEngine, ByteBuf forSocket) {}

    private static final FastThreadLocal<Output> OF_LOOP =
            new FastThreadLocal<>() {
                @Override
                protected Output initialValue() {
                    var memory = ByteBuffer.allocateDirect(OUTPUT_BYTES);
                    return new Output(memory, Unpooled.wrappedBuffer(memory));
                }
            };

    private final ChannelHandlerContext context;
    private final SslHandler handler;
    private final Output output = OF_LOOP.get();

    /// @param context that of the `SslHandler`
    TlsRecordWriter(ChannelHandlerContext context) {
        this.context = context;
        this.handler = (SslHandler) context.handler();
    }

    /// Only the handler can drive a handshake, and the JDK's engine may begin another one at any time.
    boolean takes(ByteBuf plain) {
        return plain.readableBytes() <= PLAIN_BYTES_MAX
                && handler.engine() instanceof ReferenceCountedOpenSslEngine
                && handler.handshakeFuture().isSuccess();
    }

    /// Consumes what the engine takes of `plain`. A failure goes to the handlers, which close the connection.
    ///
    /// @return bytes that must be sent before any others; valid until the next call on this loop
    ByteBuf encrypt(ByteBuf plain) {
        try {
            SSLEngineResult result =
                    handler.engine()
                            .wrap(
                                    plain.internalNioBuffer(
                                            plain.readerIndex(), plain.readableBytes()),
                                    output.forEngine.clear());
            plain.skipBytes(result.bytesConsumed());
            return output.forSocket.setIndex(0, result.bytesProduced());
        } catch (SSLException e) {
            context.fireExceptionCaught(e);
            return output.forSocket.clear();
        }
    }

    /// Sends what the engine has to say itself, such as an alert.
    ///
    /// @throws SSLException the reason for a fatal alert, which the engine reports only after the alert
    void sendOwnRecords() throws SSLException {
        var nothing = ByteBuffer.allocate(0);
        while (handler.engine().wrap(nothing, output.forEngine.clear()).bytesProduced() > 0) {
            queue(output.forSocket.setIndex(0, output.forEngine.position()));
            context.flush();
        }
    }

    /// Queues encrypted bytes that the socket has not taken. The channel's next flush sends them.
    void queue(ByteBuf encrypted) {
        context.write(BufferMemory.required(encrypted.readableBytes()).writeBytes(encrypted));
    }
}
