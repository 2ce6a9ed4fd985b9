// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.base.cluster.LinkRefusal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.security.SecureRandom;
import java.util.Arrays;

/// Both ends of a new link prove that they know a secret, without sending it. Then this handler
/// leaves the pipeline.
///
/// ```
/// caller                            listener
///   greeting: mark, random bytes ->
///                                <- greeting
///   proof                        ->
///                                <- proof
/// ```
///
/// A proof signs the role of its sender and both greetings, so it can be neither replayed nor sent
/// back. The caller proves first: an unauthenticated peer gets no material for offline guessing. A
/// peer that stops halfway is dropped like any silent link. A refusal is passed on as a user event.
///
/// Thread: the bus loop.
public final class SecretHandshake extends ChannelDuplexHandler {
    private static final byte[] MARK = "DunlinS1".getBytes(US_ASCII);
    private static final int GREETING_BYTES = MARK.length + 32;

    private final BusSecrets secrets;
    private final boolean inbound;

    private final byte[] greeting = new byte[GREETING_BYTES];
    private final ByteBuffer peerGreeting = ByteBuffer.allocate(GREETING_BYTES);
    private final ByteBuffer peerProof = ByteBuffer.allocate(BusSecrets.PROOF_BYTES);

    /// Frames that wait for the peer's proof. They count towards the link's send buffer.
    @SuppressWarnings("NullAway.Init") // It needs a channel that has its loop.
    private PendingWriteQueue frames;

    private boolean refused;

    public SecretHandshake(boolean inbound, BusSecrets secrets, SecureRandom random) {
        this.secrets = secrets;
        this.inbound = inbound;
        random.nextBytes(greeting);
        System.arraycopy(MARK, 0, greeting, 0, MARK.length);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        frames = new PendingWriteQueue(context.channel());
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (!inbound) {
            send(context, greeting);
        }
        context.fireChannelActive();
    }

    @Override
    public void write(ChannelHandlerContext context, Object frame, ChannelPromise promise) {
        frames.add(frame, promise);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf received = (ByteBuf) message;
        if (peerGreeting.hasRemaining() && fill(peerGreeting, received)) {
            onGreeting(context);
        }
        if (!refused && fill(peerProof, received) && onProof(context)) {
            context.fireChannelRead(received);
        } else {
            received.release();
        }
    }

    /// {@return whether `part` is complete}
    private static boolean fill(ByteBuffer part, ByteBuf received) {
        while (part.hasRemaining() && received.isReadable()) {
            part.put(received.readByte());
        }
        return !part.hasRemaining();
    }

    private void onGreeting(ChannelHandlerContext context) {
        if (Arrays.equals(MARK, 0, MARK.length, peerGreeting.array(), 0, MARK.length)) {
            send(context, inbound ? greeting : secrets.prove(challenge(false)));
        } else {
            refuse(context);
        }
    }

    private boolean onProof(ChannelHandlerContext context) {
        if (!secrets.accepts(challenge(!inbound), peerProof.array())) {
            refuse(context);
            return false;
        }
        if (inbound) {
            send(context, secrets.prove(challenge(true)));
        }
        context.pipeline().remove(this);
        frames.removeAndWriteAll();
        context.flush();
        return true;
    }

    private byte[] challenge(boolean forListener) {
        return ByteBuffer.allocate(1 + 2 * GREETING_BYTES)
                .put((byte) (forListener ? 'L' : 'C'))
                .put(inbound ? peerGreeting.array() : greeting)
                .put(inbound ? greeting : peerGreeting.array())
                .array();
    }

    private static void send(ChannelHandlerContext context, byte[] bytes) {
        context.writeAndFlush(Unpooled.wrappedBuffer(bytes), context.voidPromise());
    }

    private void refuse(ChannelHandlerContext context) {
        refused = true;
        context.fireUserEventTriggered(LinkRefusal.Reason.SECRET);
        context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        // Before its greeting, the peer has not seen our proof, so it has closed for another
        // reason.
        if (!inbound && !refused && !peerGreeting.hasRemaining()) {
            context.fireUserEventTriggered(LinkRefusal.Reason.SECRET);
        }
        frames.removeAndFailAll(new ClosedChannelException());
        context.fireChannelInactive();
    }
}
