// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.command.link.Delay;
import dev.dunlin.node.config.BufferLimits;
import dev.dunlin.node.durability.ReplyBarrier;
import dev.dunlin.node.durability.ReplyBarrier.Decision;
import dev.dunlin.node.durability.ReplyBarrier.Obstacle;
import dev.dunlin.node.loop.BufferMemory;
import dev.dunlin.node.loop.TurnLoop;
import dev.dunlin.node.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The replies of one client, from the command to the moment when the socket has taken them.
///
/// A reply is queued with the log position that it depends on. [#transmit] is the only way from the queue to the socket, and asks the
/// [ReplyBarrier] for each reply.
///
/// ```
/// IDLE <-> DUE <-> HELD        any state -> CLOSED
/// ```
///
/// Thread: owned by the node's loop.
final class ClientOutput {
    private enum State {
        /// Nothing is queued. The socket may still be sending.
        IDLE,
        /// [TurnReplies] will call [#send] at the end of the turn.
        DUE,
        /// The first queued reply waits in [HeldReplies].
        HELD,
        /// Further replies are dropped.
        CLOSED;

        boolean mayBecome(State next) {
            return switch (next) {
                case IDLE, HELD -> this == DUE;
                case DUE -> this == IDLE || this == HELD;
                case CLOSED -> true;
            };
        }
    }

    /// How many bytes of replies may be held before the client's next command has to wait as well.
    private static final long HELD_BYTES_MAX = 1 << 20;

    /// So many queued buffers of a client may be mostly empty, unless many clients have some.
    private static final int LOOSE_BUFFERS_MAX = 2;

    private final ClientConnection connection;
    private final ClientSocket socket;
    private final TurnReplies turn;
    private final ReplyBarrier barrier;
    private final TurnLoop loop;
    private final HeldReplies.Entry<ClientConnection> held;
    private final OutputWatch watch = new OutputWatch();
    private final BatchPrefixes prefixes = new BatchPrefixes();
    private State state = State.IDLE;

    /// Not yet given to the socket.
    private final List<ByteBuf> queued = new ArrayList<>();

    /// Kept, because creating a lambda is slow until the optimising compiler has compiled the caller.
    private final Consumer<ByteBuf> enqueue = queued::add;

    /// What each queued reply depends on; see [ReplyBarrier#dependence].
    private long[] dependences = new long[4];

    private long queuedBytes;

    /// The part of `queuedBytes` that the client has not asked for, at most.
    private long messageBytes;

    /// Whether a primary with a valid lease has made a queued reply. Then all may be sent only while the lease is valid.
    private boolean needsLease;

    /// Whether the next command must wait until nothing is queued, because the lease has expired or too much is held.
    private boolean stopsCommands;

    /// Everything given to the socket so far.
    private long writtenBytes;

    /// When the first queued reply began to wait, and `writtenBytes` at that time.
    private long heldAtMs;

    private long writtenBytesAtHold = -1;

    /// False while no output is pending. INFO and each tick ask all clients for theirs, and the socket's buffer is several cache misses away.
    private boolean mayHaveBytes;

    /// Whether others write to the socket too.
    private boolean isShared;

    ClientOutput(ClientConnection connection, ClientSocket socket, ClientParts parts) {
        this.connection = connection;
        this.socket = socket;
        this.turn = parts.replies;
        this.barrier = parts.barrier;
        this.loop = parts.loop;
        this.held = new HeldReplies.Entry<>(connection);
    }

    private void become(State next) {
        Invariant.check(state.mayBecome(next), "output changes its state in order");
        Invariant.check(
                next == State.DUE || (next == State.HELD) == (queuedBytes > 0 || !queued.isEmpty()),
                "no queued reply is forgotten");
        Invariant.check(
                (next == State.HELD) == (held.obstacle() != null), "held replies are in a line");
        state = next;
    }

    boolean isIdle() {
        return state == State.IDLE;
    }

    /// {@return whether the client's next command must wait for these replies}
    boolean stopsCommands() {
        return stopsCommands;
    }

    /// {@return whether a queued reply would be lost if the node became a replica now}
    boolean needsLease() {
        return needsLease;
    }

    /// Takes the replies that `reply` holds. They are sent at the end of the turn, or when they are safe.
    ///
    /// @param underLease whether they may be sent only while the primary's lease is valid
    /// @param dependence what they depend on; see [ReplyBarrier#dependence]
    void add(ReplyWriter reply, long bytes, boolean underLease, long dependence) {
        if (state == State.CLOSED) {
            reply.finish(ByteBuf::release);
            return;
        }
        int before = queued.size();
        reply.finish(enqueue);
        if (queued.size() > dependences.length) {
            dependences = Arrays.copyOf(dependences, 2 * queued.size());
        }
        Arrays.fill(dependences, before, queued.size(), dependence);
        for (int i = turn.hasManyClients() ? before : Math.max(before, LOOSE_BUFFERS_MAX);
                i < queued.size();
                i++) {
            queued.set(i, BufferMemory.fitted(queued.get(i)));
        }
        queuedBytes += bytes;
        mayHaveBytes = true;
        turn.queued(connection, bytes);
        boolean changesLine = underLease && !needsLease;
        needsLease |= underLease;
        if (state == State.HELD && !changesLine) {
            countHeld();
        } else {
            sendSoon();
        }
    }

    /// Notes that the first `bytes` of the next [#add] depend on no more than this.
    void beginsWith(long bytes, long dependence) {
        if (state != State.CLOSED) {
            long start = writtenBytes + queuedBytes;
            prefixes.add(start, start + bytes, dependence);
        }
    }

    /// Notes that so many bytes of the next [#add] are messages.
    void pushed(long bytes) {
        messageBytes += bytes;
    }

    /// Has [#send] called at the end of the turn.
    void sendSoon() {
        if (state == State.IDLE || state == State.HELD) {
            turn.held().remove(held);
            become(State.DUE);
            turn.add(connection);
        }
    }

    /// Called when [HeldReplies] has released the connection. A call of [#send] follows.
    void released() {
        become(State.DUE);
    }

    /// Sends the replies that may leave now, and holds the others.
    ///
    /// @return the decision for the first reply that was not sent; SEND if none is left. After ABORT, the caller closes the connection
    Decision send() {
        Invariant.check(state == State.DUE, "only due replies are sent");
        Decision lease = barrier.checkLease(needsLease);
        Decision decision = lease == Decision.SEND ? transmit() : lease;
        if (state == State.CLOSED) {
            return Decision.ABORT;
        }
        if (decision == Decision.WAIT) {
            hold(lease == Decision.WAIT ? Obstacle.LEASE : barrier.obstacle(dependences[0]));
        } else if (decision == Decision.SEND) {
            needsLease = false;
            stopsCommands = false;
            become(State.IDLE);
        }
        return decision;
    }

    private void hold(Obstacle obstacle) {
        if (obstacle == Obstacle.LEASE) {
            turn.waitsForLease();
            stopsCommands = true;
        }
        if (writtenBytesAtHold != writtenBytes) {
            writtenBytesAtHold = writtenBytes;
            heldAtMs = loop.steadyMs();
        }
        turn.held().hold(held, obstacle, dependences[0], needsLease);
        become(State.HELD);
        countHeld();
    }

    private void countHeld() {
        turn.held().countMessages(held, messageBytes);
        watch.excuse(messageBytes);
        stopsCommands |= queuedBytes > HELD_BYTES_MAX;
    }

    /// Sends the replies that need not wait, before the end of the turn. All else is left to [#send].
    ///
    /// @return as for that
    Decision sendEarly() {
        if (state != State.DUE) {
            return queued.isEmpty() ? Decision.SEND : Decision.WAIT;
        }
        Decision decision =
                barrier.checkLease(needsLease) == Decision.SEND ? transmit() : Decision.WAIT;
        // What has left needs no lease any more.
        needsLease &= !queued.isEmpty();
        return decision;
    }

    /// Writes replies in order, up to the first one that the barrier does not let pass.
    private Decision transmit() {
        Decision decision = transmitBuffers();
        while (decision == Decision.ABORT && state != State.CLOSED && splitFirstBatch()) {
            decision = transmitBuffers();
        }
        prefixes.sent(writtenBytes);
        return decision;
    }

    /// Separates the first replies from the rest of their aborted batch. {@return false if they are aborted too}
    private boolean splitFirstBatch() {
        BatchPrefixes.Prefix prefix = prefixes.longestAt(writtenBytes, barrier);
        if (prefix == null) {
            return false;
        }
        long leftBytes = prefix.bytes();
        for (int i = 0; leftBytes > 0; i++) {
            ByteBuf replies = queued.get(i);
            if (replies.readableBytes() > leftBytes) {
                queued.add(i, replies.readRetainedSlice((int) leftBytes));
                dependences = Arrays.copyOf(dependences, dependences.length + 1);
                System.arraycopy(dependences, i, dependences, i + 1, queued.size() - i - 1);
            }
            dependences[i] = prefix.dependence();
            leftBytes -= queued.get(i).readableBytes();
        }
        return true;
    }

    private Decision transmitBuffers() {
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
            if (count == 1 && socket.trySend(reply)) {
                queued.clear();
                return decision;
            }
            socket.write(reply);
        }
        // Clear the queue before flushing: if the flush closes the socket, whatever is still
        // queued is released there.
        if (safe == count) {
            queued.clear();
        } else if (safe > 0) {
            queued.subList(0, safe).clear();
            System.arraycopy(dependences, safe, dependences, 0, count - safe);
        }
        if (safe > 0) {
            socket.flush();
        }
        return decision;
    }

    /// {@return whether [#sendAhead] is possible: no earlier reply is waiting}
    boolean maySendAhead() {
        return state != State.CLOSED && queued.isEmpty() && socket.takesPieces();
    }

    /// Sends the beginning of the next reply, which the barrier has let pass; see [ClientSocket#sendPieces].
    long sendAhead(long pieces, int count) {
        long sent = socket.sendPieces(pieces, count);
        writtenBytes += sent;
        return sent;
    }

    /// Sends replies that show no data in the middle of a turn; see [BusyClients].
    void sendAtOnce(ReplyWriter reply) {
        Invariant.check(queued.isEmpty(), "replies stay in order");
        writtenBytes += reply.writtenBytes();
        mayHaveBytes = true;
        reply.finish(socket::write);
        socket.flush();
    }

    /// Notes that a stream is written to the socket besides these replies.
    void shareSocket() {
        isShared = true;
        mayHaveBytes = true;
    }

    /// Releases what is queued; the client will not get it.
    void close() {
        turn.held().remove(held);
        queued.forEach(ByteBuf::release);
        queued.clear();
        prefixes.sent(Long.MAX_VALUE);
        queuedBytes = 0;
        needsLease = false;
        become(State.CLOSED);
    }

    /// {@return what the first queued reply waits for, or null}
    @Nullable Delay delay() {
        return switch (held.obstacle()) {
            case null -> null;
            case LEASE -> new Delay(Delay.Cause.LEASE, heldAtMs);
            case COMMIT -> new Delay(Delay.Cause.COMMIT, heldAtMs);
            case DISK, DISK_UNLESS_FAILING -> new Delay(Delay.Cause.DISK, heldAtMs);
        };
    }

    // Sizes

    /// {@return bytes queued here and in the socket's buffer}
    long bytes() {
        if (!mayHaveBytes) {
            return 0;
        }
        long bytes = queuedBytes + socket.pendingBytes();
        mayHaveBytes = bytes > 0 || isShared;
        return bytes;
    }

    /// {@return the memory that they take, with only this client's part of what it shares with others}
    long memoryBytes() {
        if (!mayHaveBytes) {
            return 0;
        }
        long bytes = socket.memoryBytes() + prefixes.memoryBytes();
        for (int i = 0; i < queued.size(); i++) {
            ByteBuf reply = queued.get(i);
            bytes +=
                    BufferMemory.isShared(reply)
                            ? BufferMemory.partBytes(reply)
                            : reply.readableBytes() + unusedBytes(reply);
        }
        return bytes;
    }

    /// {@return the free part of a buffer, if that is large enough to count}
    static int unusedBytes(ByteBuf reply) {
        int bytes = reply.capacity() - reply.readableBytes();
        return bytes > ReplyWriter.SHORT_BYTES_MAX ? bytes : 0;
    }

    /// {@return how many bytes of messages wait for the barrier}
    long heldMessageBytes() {
        return held.messageBytes();
    }

    /// {@return whether `bytes` of pending replies are above the hard limit, or have been above the soft limit for too long}
    boolean exceeds(BufferLimits.Limit limit, long bytes) {
        return watch.exceeds(limit, bytes, loop.steadyMs());
    }

    /// {@return for how many milliseconds the client has taken nothing although something was sent to it; 0 when nothing is pending}
    long takesNothingMs() {
        long unsentBytes = socket.unsentBytes();
        return unsentBytes == 0 ? 0 : watch.sameForMs(writtenBytes - unsentBytes, loop.steadyMs());
    }

    /// {@return everything given to the socket so far}
    long writtenBytes() {
        return writtenBytes;
    }

    /// {@return a number that rises when the socket takes bytes}
    long takenBytes() {
        return writtenBytes - socket.unsentBytes();
    }
}
