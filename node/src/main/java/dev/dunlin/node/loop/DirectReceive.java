// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.loop;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoRegistration;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.epoll.AbstractEpollStreamChannel;
import io.netty.channel.epoll.EpollIoEvent;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads a socket into the loop's one buffer and calls its receiver, without Netty's pipeline (ADR 6).
///
/// This is possible under epoll. It handles only the arrival of bytes, and the end of an idle connection. The channel handles all other events:
/// the end of the input, a hang-up, and room for writing. With TLS, a [TlsRecordReader] comes before the receiver.
///
/// [#start] is called with every transport, so no static field may need epoll's native library.
///
/// Thread: owned by the event loop.
public final class DirectReceive implements EpollIoHandle {
    private static final AttributeKey<DirectReceive> OF_CHANNEL =
            AttributeKey.valueOf(DirectReceive.class, "handle");
    static final int BUFFER_BYTES = 64 * 1024;

    /// The channel's handler. It still gets some reads, and all exceptions, through the pipeline.
    public interface Receiver {
        /// {@return whether it needs the next bytes only during the call} If not, they go through the pipeline.
        boolean borrowsBytes();

        /// {@return how many bytes it wants at most in the next read}
        default int readBytesMax() {
            return BUFFER_BYTES;
        }

        /// Takes all bytes of one read. It must neither keep nor release the buffer.
        void onReceived(ByteBuf bytes);

        /// Follows the last read of a turn.
        void onReadComplete();

        /// Called at the end of the input. {@return whether it has closed the channel} If not, the channel closes its receiving side first,
        /// which takes three more system calls.
        default boolean closeIfIdle() {
            return false;
        }
    }

    /// The receive buffer of one loop. The garbage collector frees it.
    static final class LoopBuffer {
        private final ByteBuf bytes =
                Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(BUFFER_BYTES));
        private final long address = bytes.memoryAddress();
    }

    private final EpollIoHandle netty;
    private final Channel channel;
    private final Socket socket;
    private final LoopBuffer buffer;
    private @Nullable Receiver receiver;
    private int readsMax;

    private DirectReceive(EpollIoHandle netty, Channel channel, Socket socket, LoopBuffer buffer) {
        this.netty = netty;
        this.channel = channel;
        this.socket = socket;
        this.buffer = buffer;
    }

    /// {@return what to register with epoll in place of a channel's own handle}
    static IoHandle around(IoHandle handle, LoopBuffer buffer) {
        if (handle instanceof Channel.Unsafe unsafe
                && unsafe.voidPromise().channel() instanceof AbstractEpollStreamChannel channel
                && channel.fd() instanceof Socket socket) {
            var direct = new DirectReceive((EpollIoHandle) handle, channel, socket, buffer);
            channel.attr(OF_CHANNEL).set(direct);
            return direct;
        }
        return handle;
    }

    /// Passes the bytes of a registered channel to `receiver` from now on, if that is possible. The channel's limit of
    /// reads in one turn still holds.
    public static void start(Channel channel, Receiver receiver) {
        if (channel.hasAttr(OF_CHANNEL)) {
            MaxMessagesRecvByteBufAllocator reads = channel.config().getRecvByteBufAllocator();
            DirectReceive direct = channel.attr(OF_CHANNEL).get();
            ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
            direct.receiver = tls == null ? receiver : TlsRecordReader.of(tls, receiver);
            direct.readsMax = reads.maxMessagesPerRead();
        }
    }

    @Override
    public void handle(IoRegistration registration, IoEvent event) {
        Receiver target = receiver;
        int ops = ((EpollIoEvent) event).ops().value();
        int input = EpollIoOps.EPOLLIN.value();
        boolean peerClosed = ops == (input | EpollIoOps.EPOLLRDHUP.value());
        if (target != null && (ops == input || peerClosed) && mayRead(target)) {
            boolean done = receive(target) ? !peerClosed || !socket.isOpen() : closeIfIdle(target);
            if (done) {
                return;
            }
        }
        netty.handle(registration, event);
    }

    private boolean closeIfIdle(Receiver target) {
        try {
            return target.closeIfIdle();
        } catch (RuntimeException | Error e) {
            channel.pipeline().fireExceptionCaught(e);
            return !socket.isOpen();
        }
    }

    /// The descriptor of a closed channel may belong to another socket already.
    private boolean mayRead(Receiver target) {
        return socket.isOpen() && channel.config().isAutoRead() && target.borrowsBytes();
    }

    /// Epoll reports the socket again if bytes remain.
    ///
    /// @return false at the end of the input, which the channel must read too
    private boolean receive(Receiver target) {
        int bytes = 0;
        try {
            int reads = 0;
            int bytesMax;
            do {
                bytesMax = Math.min(BUFFER_BYTES, target.readBytesMax());
                bytes = socket.recvAddress(buffer.address, 0, bytesMax);
                if (bytes > 0) {
                    target.onReceived(buffer.bytes.setIndex(0, bytes));
                }
            } while (bytes == bytesMax && ++reads < readsMax && mayRead(target));
        } catch (IOException | RuntimeException | Error e) {
            channel.pipeline().fireExceptionCaught(e);
        }
        try {
            target.onReadComplete();
        } catch (RuntimeException | Error e) {
            channel.pipeline().fireExceptionCaught(e);
        }
        return bytes >= 0;
    }

    @Override
    public FileDescriptor fd() {
        return netty.fd();
    }

    @Override
    public void registered() {
        netty.registered();
    }

    @Override
    public void unregistered() {
        netty.unregistered();
    }

    @Override
    public void close() {
        channel.unsafe().close(channel.unsafe().voidPromise());
    }
}
