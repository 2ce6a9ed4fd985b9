// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.FastThreadLocal;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Decrypts whole TLS records of application data for [DirectReceive], with the engine of the connection's
/// `SslHandler`. The handler gets all else: handshakes, incomplete records, and the alerts of TLS 1.2.
///
/// Thread: owned by the node's loop.
public final class TlsRecordReader implements DirectReceive.Receiver {
    // The header of a record: type, version, length (RFC 8446, 5.1).
    private static final int HEADER_BYTES = 5;
    private static final int LENGTH_AT = 3;
    private static final byte APPLICATION_DATA = 23;

    /// With its header and its authentication tag.
    private static final int RECORD_BYTES_MAX = HEADER_BYTES + (1 << 14) + 256;

    /// An `SslHandler` that lets records bypass it.
    public interface Handler {
        /// {@return whether the handshake is complete, and the handler holds no received bytes}
        boolean isBetweenRecords();

        /// {@return whether the engine has read close_notify} An engine that goes on encrypting does not report it.
        boolean hasCloseNotify();
    }

    /// Two views of the same memory.
    private record Output(ByteBuffer forEngine, ByteBuf forReceiver) {}

    /// The records of one read always fit, because each is longer than its content.
    private static final FastThreadLocal<Output> OF_LOOP =
            new FastThreadLocal<>() {
                @Override
                protected Output initialValue() {
                    var memory = ByteBuffer.allocateDirect(DirectReceive.BUFFER_BYTES);
                    return new Output(memory, Unpooled.wrappedBuffer(memory));
                }
            };

    private final ChannelHandlerContext context;
    private final Handler handler;
    private final SSLEngine engine;
    private final DirectReceive.Receiver receiver;
    private final Output output = OF_LOOP.get();

    /// Whether the handler has got bytes in this turn.
    private boolean passedOn;

    private TlsRecordReader(
            ChannelHandlerContext context,
            Handler handler,
            SSLEngine engine,
            DirectReceive.Receiver receiver) {
        this.context = context;
        this.handler = handler;
        this.engine = engine;
        this.receiver = receiver;
    }

    /// {@return a reader that decrypts for `receiver`} It is null for the JDK's engine, which may begin another
    /// handshake at any time.
    ///
    /// @param context that of the `SslHandler`
    static @Nullable TlsRecordReader of(
            ChannelHandlerContext context, DirectReceive.Receiver receiver) {
        SSLEngine engine = ((SslHandler) context.handler()).engine();
        return context.handler() instanceof Handler handler
                        && engine instanceof ReferenceCountedOpenSslEngine
                ? new TlsRecordReader(context, handler, engine, receiver)
                : null;
    }

    @Override
    public boolean borrowsBytes() {
        return handler.isBetweenRecords() && receiver.borrowsBytes();
    }

    @Override
    public int readBytesMax() {
        return Math.max(RECORD_BYTES_MAX, receiver.readBytesMax());
    }

    @Override
    public void onReceived(ByteBuf bytes) {
        ByteBuffer encrypted = bytes.internalNioBuffer(bytes.readerIndex(), bytes.readableBytes());
        ByteBuffer plain = output.forEngine.clear();
        SSLException failure = null;
        boolean ended = false;
        try {
            ended = decrypt(encrypted, plain);
        } catch (SSLException e) {
            failure = e;
        }
        // The engine gives out only what it has authenticated.
        if (plain.position() > 0) {
            receiver.onReceived(output.forReceiver.setIndex(0, plain.position()));
        }
        if (failure != null) {
            context.fireExceptionCaught(new DecoderException(failure));
            context.close();
        } else if (ended) {
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        } else if (encrypted.hasRemaining() && context.channel().isActive()) {
            passedOn = true;
            context.pipeline()
                    .fireChannelRead(
                            BufferMemory.required(encrypted.remaining()).writeBytes(encrypted));
        }
    }

    /// Leaves in `encrypted` what the handler must see.
    ///
    /// @return whether the input has ended with close_notify
    private boolean decrypt(ByteBuffer encrypted, ByteBuffer plain) throws SSLException {
        while (beginsWithWholeRecord(encrypted)) {
            int start = encrypted.position();
            SSLEngineResult result = engine.unwrap(encrypted, plain);
            if (result.getStatus() != SSLEngineResult.Status.OK || result.bytesConsumed() == 0) {
                // An engine that has closed gives the handler the same status.
                encrypted.position(start);
                return false;
            }
            if (result.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NEED_WRAP) {
                new TlsRecordWriter(context).sendOwnRecords();
            }
            if (result.bytesProduced() == 0 && handler.hasCloseNotify()) {
                return true;
            }
        }
        return false;
    }

    private static boolean beginsWithWholeRecord(ByteBuffer encrypted) {
        int at = encrypted.position();
        int contentBytes = encrypted.remaining() - HEADER_BYTES;
        return contentBytes > 0
                && encrypted.get(at) == APPLICATION_DATA
                && encrypted.getChar(at + LENGTH_AT) <= contentBytes;
    }

    @Override
    public void onReadComplete() {
        if (passedOn) {
            passedOn = false;
            context.pipeline().fireChannelReadComplete();
        } else {
            receiver.onReadComplete();
        }
    }
}
