// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.config.BufferLimits;
import dev.dunlin.node.durability.ReplyBarrier;
import dev.dunlin.node.durability.ReplyBarrier.Decision;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.loop.DirectSend;
import dev.dunlin.node.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The replies of one client, from the command to the moment when the socket has taken them.
///
/// A reply is queued with the log position that it depends on, and is written once everything up to there is safe.
///
/// Thread: owned by the node's loop.
final class OutgoingReplies {
    /// How many bytes of replies may wait for the disk before the client's next command has to wait as well.
    private static final long QUEUED_BYTES_MAX = 1 << 20;

    /// So many queued buffers of a client may be mostly empty, unless many clients have some.
    private static final int LOOSE_BUFFERS_MAX = 2;

    /// Clients that wait for the memory of smaller buffers are served at the next tick.
    private static final int NOTICED_BYTES_MIN = 16 * 1024;

    private final ClientSocket socket;
    private final Runnable onFreed;
    private final SliceRules room;
    private final Channel channel;
    private final DirectSend direct;

    /// Not yet given to the socket.
    private final List<ByteBuf> queued = new ArrayList<>();

    /// Kept, because creating a lambda is slow until the optimising compiler has compiled the caller.
    private final Consumer<ByteBuf> enqueue = queued::add;

    /// What each queued reply depends on; see [ReplyBarrier#dependence].
    private long[] dependences = new long[4];

    private long queuedBytes;

    /// The part of `queuedBytes` that the client has not asked for, at most.
    private long messageBytes;

    /// Everything given to the socket so far.
    private long writtenBytes;

    private final OutputWatch watch = new OutputWatch();

    /// Large unused parts of the buffers that the channel has. A long reply keeps its whole buffer, also if most of it was sent at once.
    private long unusedBytes;

    /// Created for the first shared buffer.
    private @Nullable SharedWrites shared;

    /// @param onFreed called when the socket has taken a long reply
    OutgoingReplies(ClientSocket socket, SliceRules room, Runnable onFreed) {
        this.onFreed = onFreed;
        this.socket = socket;
        this.room = room;
        this.channel = socket.channel();
        this.direct = new DirectSend(channel);
    }

    /// Takes the replies that `reply` holds.
    ///
    /// @param dependence what they depend on; see [ReplyBarrier#dependence]
    /// @param amongMany whether many other clients have queued replies
    void add(ReplyWriter reply, long dependence, boolean amongMany) {
        int before = queued.size();
        queuedBytes += reply.writtenBytes();
        reply.finish(enqueue);
        for (int i = amongMany ? before : Math.max(before, LOOSE_BUFFERS_MAX);
                i < queued.size();
                i++) {
            queued.set(i, BufferMemory.fitted(queued.get(i)));
        }
        if (queued.size() > dependences.length) {
            dependences = Arrays.copyOf(dependences, 2 * queued.size());
        }
        Arrays.fill(dependences, before, queued.size(), dependence);
    }

    /// Notes that so many bytes of the next [#add] are messages.
    void pushed(long bytes) {
        messageBytes += bytes;
    }

    /// {@return what the first queued reply depends on}
    long firstDependence() {
        return dependences[0];
    }

    /// Notes that the queued replies have to wait. {@return how many of their bytes are messages}
    long held() {
        watch.excuse(messageBytes);
        return messageBytes;
    }

    /// Writes replies in order, up to the first one that the barrier does not let pass.
    ///
    /// @return the decision for that reply; SEND when nothing is queued any more
    Decision transmit(ReplyBarrier barrier) {
        int count = queued.size();
        int safe = 0;
        Decision decision = Decision.SEND;
        while (safe < count) {
            decision = barrier.checkWrites(dependences[safe]);
            if (decision != Decision.SEND) {
                break;
            }
            ByteBuf reply = queued.get(safe++);
            writtenBytes += reply.readableBytes();
            queuedBytes -= reply.readableBytes();
            messageBytes = Math.min(messageBytes, queuedBytes);
            if (count == 1 && !needsSlices(reply) && direct.trySend(reply)) {
                queued.clear();
                if (reply.capacity() >= NOTICED_BYTES_MIN) {
                    onFreed.run();
                }
                reply.release();
                return decision;
            }
            write(reply);
        }
        // Clear the queue before flushing: if the flush closes the channel, whatever is still
        // queued is released there.
        if (safe == count) {
            queued.clear();
        } else if (safe > 0) {
            queued.subList(0, safe).clear();
            System.arraycopy(dependences, safe, dependences, 0, count - safe);
        }
        if (safe > 0) {
            channel.flush();
        }
        return decision;
    }

    /// {@return whether the reply must pass [SlicedWrites], which limits the memory of encrypted copies}
    private boolean needsSlices(ByteBuf reply) {
        return socket.tls() != null
                && (BufferMemory.isShared(reply)
                        || (shared != null && shared.unencryptedBytes() > 0));
    }

    private void write(ByteBuf reply) {
        if (BufferMemory.isShared(reply)) {
            if (shared == null) {
                shared = new SharedWrites(socket, room);
            }
            shared.write(reply);
            return;
        }
        // Behind others, a reply of a few bytes would occupy two kilobytes but count as a few.
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        ByteBuf kept = pending == null || pending.isEmpty() ? reply : BufferMemory.fitted(reply);
        int unused = unusedBytes(kept);
        boolean isLong = kept.capacity() >= NOTICED_BYTES_MIN;
        ChannelFuture sent = channel.write(kept);
        if (isLong) {
            unusedBytes += unused;
            sent.addListener(_ -> {
                unusedBytes -= unused;
                onFreed.run();
            });
        }
    }

    private static int unusedBytes(ByteBuf reply) {
        int bytes = reply.capacity() - reply.readableBytes();
        return bytes > ReplyWriter.SHORT_BYTES_MAX ? bytes : 0;
    }

    /// {@return whether [#sendAhead] is possible: no earlier reply is waiting}
    boolean maySendAhead() {
        return queued.isEmpty() && direct.takesPieces();
    }

    /// Sends the beginning of the next reply, which the barrier has let pass; see [DirectSend#trySend(long, int)].
    long sendAhead(long pieces, int count) {
        long sent = direct.trySend(pieces, count);
        writtenBytes += sent;
        return sent;
    }

    /// Releases what is queued; the client will not get it.
    void drop() {
        queued.forEach(ByteBuf::release);
        queued.clear();
        queuedBytes = 0;
        messageBytes = 0;
    }

    /// {@return whether so much is queued that the client's next command must wait}
    boolean isFull() {
        return queuedBytes > QUEUED_BYTES_MAX;
    }

    /// {@return bytes queued here and in the socket's buffer}
    long bytes() {
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        return (pending == null ? 0 : pending.totalPendingWriteBytes())
                + queuedBytes
                + (shared == null ? 0 : shared.pendingBytes());
    }

    /// {@return the memory that they take, with only this client's part of what it shares with others}
    long memoryBytes() {
        long bytes = bytes();
        if (bytes == 0) {
            return 0;
        }
        for (int i = 0; i < queued.size(); i++) {
            ByteBuf reply = queued.get(i);
            if (BufferMemory.isShared(reply)) {
                bytes -= reply.readableBytes() - BufferMemory.partBytes(reply);
            } else {
                bytes += unusedBytes(reply);
            }
        }
        bytes += unusedBytes;
        return shared == null ? bytes : Math.max(0, bytes - shared.othersBytes());
    }

    /// {@return whether `bytes` of pending replies are above the hard limit, or have been above the soft limit for too long}
    boolean exceeds(BufferLimits.Limit limit, long bytes, long steadyMs) {
        return watch.exceeds(limit, bytes, steadyMs);
    }

    /// {@return for how many milliseconds the client has taken nothing although something was sent to it; 0 when nothing is pending}
    long takesNothingMs(long steadyMs) {
        long waitingBytes = waitingBytes();
        return waitingBytes == 0 ? 0 : watch.sameForMs(writtenBytes - waitingBytes, steadyMs);
    }

    /// {@return everything given to the socket so far}
    long writtenBytes() {
        return writtenBytes;
    }

    /// {@return a number that rises when the socket takes bytes}
    long takenBytes() {
        return writtenBytes - waitingBytes();
    }

    private long waitingBytes() {
        long[] waitingBytes = {shared == null ? 0 : shared.unencryptedBytes()};
        ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
        if (pending != null) {
            try {
                pending.forEachFlushedMessage(message -> {
                    waitingBytes[0] += ((ByteBuf) message).readableBytes();
                    return true;
                });
            } catch (Exception e) {
                throw Invariant.broken("looking at a buffer does not fail", e);
            }
        }
        return waitingBytes[0];
    }
}
