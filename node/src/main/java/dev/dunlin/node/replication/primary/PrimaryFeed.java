// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.replication.log.ReplicationState;
import dev.dunlin.node.replication.log.ReplicationStats;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.sync.PeerSocket;
import dev.dunlin.node.replication.sync.ReplicaOptions;
import dev.dunlin.node.replication.sync.ReplicationHost;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves one attached replica: the reply to PSYNC, the data set if it is needed, then the log.
///
/// ```
/// partial:  +CONTINUE <id>                                              log ...
/// full:     +FULLRESYNC <id> <offset>  \n \n  $<n> data                 log ...
///                                             $EOF:<mark> data <mark>   (silence until the first ACK) log ...
/// ```
///
/// Its [FeedReader] is opened as soon as the offset is fixed, even if the log cannot be sent yet. Bytes are sent only while the
/// socket accepts them, so a slow replica has no queue of its own.
///
/// A reader outside a lossless shard gets only committed writes. The log stops at the commit offset, and the last slice of the
/// data set waits until all writes in it are committed (ADR 49).
///
/// It is a handler in the connection's pipeline only to learn when the socket becomes writable and when it closes. The server
/// parses what the replica sends, like the commands of any client, and calls [#onAck].
///
/// Thread: the node's loop.
public final class PrimaryFeed extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(PrimaryFeed.class);

    private static final int SLICE_BYTES = 64 << 10;

    /// A follower gets the writes of this time together, which saves a system call for each turn of the loop.
    private static final long FOLLOWER_BATCH_MS = 10;

    private static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(256 << 10, 1 << 20);

    /// Is told what happens to a feed.
    interface Owner {
        /// The socket accepts bytes of the data set again.
        void onWritable(PrimaryFeed feed);

        /// The feed is about to be closed, because it cannot go on.
        void onFailed(PrimaryFeed feed, SyncFailure failure);

        /// The receiver has been sent all that it has asked for so far. Called once.
        void onCaughtUp(PrimaryFeed feed);

        /// The connection is closed.
        void onClosed(PrimaryFeed feed);
    }

    private final PeerSocket socket;
    private final ReplicaOptions options;
    private final ReplicaProgress progress;
    private final ReplicationHost host;
    private final ReplicationStats stats;
    private final LogSpill spill;
    private final Owner owner;
    private @Nullable FeedReader reader;
    private OptionalLong sharedOffset = OptionalLong.empty();
    private boolean closed;
    private boolean failed;
    private boolean caughtUp;

    /// The offset that must be committed before the data set is complete.
    private long snapshotOffset;

    /// The latest slice of the data set, while that offset is not committed.
    private @Nullable ByteBuf heldSlice;

    /// What to do when the held slice has been sent, if it is the last one.
    private @Nullable Runnable afterHeldSlice;

    private boolean logAwaitsCommit;

    private final EventLoop loop;

    /// Whether a follower's next batch is scheduled, and up to which offset it gets the log without that delay.
    private boolean batchScheduled;

    private long urgentOffset;

    PrimaryFeed(
            Channel channel,
            ReplicaOptions options,
            ReplicaProgress progress,
            ReplicationHost host,
            ReplicationStats stats,
            LogSpill spill,
            Owner owner) {
        this.socket = new PeerSocket(channel);
        this.loop = channel.eventLoop();
        this.stats = stats;
        this.options = options;
        this.progress = progress;
        this.host = host;
        this.spill = spill;
        this.owner = owner;
        channel.config().setWriteBufferWaterMark(WATER_MARK);
        channel.pipeline().addFirst(this);
    }

    /// {@return what is known about the replica}
    public ReplicaProgress progress() {
        return progress;
    }

    ReplicaOptions options() {
        return options;
    }

    // ---- Partial sync ----

    /// Continues at `nextByte`, which must be in the backlog or in the spill.
    void startPartial(ReplicationState state, long nextByte) {
        sendLine(options.psync2() ? "+CONTINUE " + state.history().id() : "+CONTINUE");
        reader = spill.open(nextByte - 1, this::pump);
        progress.enter(ReplicaState.ONLINE, host.steadyMs());
        pump();
    }

    // ---- Full sync ----

    /// Notes up to which offset our data contains the history that the replica asked for. A Dunlin replica gets it as a fourth word
    /// of `+FULLRESYNC`, for its `OlderPrimaryCheck`; Redis and 1.3.0 ignore that word.
    void shares(OptionalLong offset) {
        if (options.isDunlin()) {
            sharedOffset = offset;
        }
    }

    /// Tells the replica at which offset its snapshot was taken, and keeps the log from there on.
    void announce(SnapshotCut cut, ReplicationLog log) {
        snapshotOffset = Math.min(cut.offset(), log.effectsOffset());
        if (progress.sendsAcks()) {
            String shared = sharedOffset.isPresent() ? " " + sharedOffset.getAsLong() : "";
            sendLine("+FULLRESYNC " + cut.id() + " " + cut.offset() + shared);
        }
        if (!options.rdbOnly()) {
            reader = spill.open(cut.offset(), this::pump);
        }
    }

    /// Sends the first line of the transfer. After it no keepalive may be sent, because the replica would take it for data.
    void beginSnapshot(String header) {
        progress.enter(ReplicaState.SEND_SNAPSHOT, host.steadyMs());
        sendLine(header);
    }

    boolean writable() {
        return socket.writable();
    }

    /// Sends a slice of the data set, and takes ownership of it.
    void sendSnapshot(ByteBuf slice) {
        if (closed || !slice.isReadable()) {
            slice.release();
            return;
        }
        sendHeldSlice();
        if (sendableOffset() < snapshotOffset) {
            heldSlice = slice;
        } else {
            sendSlice(slice);
        }
    }

    private long sendableOffset() {
        return options.isOutsideShard() ? host.inSync().exportableOffset() : Long.MAX_VALUE;
    }

    private void sendHeldSlice() {
        ByteBuf held = heldSlice;
        if (held != null) {
            heldSlice = null;
            sendSlice(held);
        }
    }

    /// {@return whether the end of the data set waits for a commit}
    boolean awaitsCommit() {
        return afterHeldSlice != null;
    }

    /// Sends what has waited for a commit, if that has happened.
    void sendCommitted() {
        Runnable end = afterHeldSlice;
        if (end != null && sendableOffset() >= snapshotOffset) {
            afterHeldSlice = null;
            sendHeldSlice();
            end.run();
        } else if (logAwaitsCommit) {
            pump();
        }
    }

    private void sendSlice(ByteBuf slice) {
        stats.bytesSent += slice.readableBytes();
        socket.send(slice);
        // The socket has accepted the slices before this one, so the replica is alive.
        progress.onHeard(host.steadyMs());
        progress.onTook(host.steadyMs());
    }

    /// The data set has been sent.
    ///
    /// @param marked whether a mark ends the data set. The replica might take the next bytes for data, so nothing may
    ///     follow before its first ACK
    void endSnapshot(boolean marked) {
        if (heldSlice != null) {
            afterHeldSlice = () -> endSnapshot(marked);
            sendCommitted();
            return;
        }
        if (options.rdbOnly()) {
            owner.onCaughtUp(this);
            socket.closeAfterWrites();
            return;
        }
        progress.enter(marked ? ReplicaState.AWAIT_ACK : ReplicaState.ONLINE, host.steadyMs());
        pump();
    }

    // ---- From the replica ----

    /// REPLCONF ACK.
    void onAck(long offset) {
        progress.onAck(offset, host.steadyMs());
        if (progress.state() == ReplicaState.AWAIT_ACK) {
            progress.enter(ReplicaState.ONLINE, host.steadyMs());
        }
        if (!caughtUp) {
            pump();
        }
    }

    // ---- Connection ----

    /// Sends a newline, which does not count in the offset, while the replica waits for the data
    /// set.
    void keepAlive() {
        socket.send("\n");
    }

    /// Drops the receiver, and reports why.
    void fail(SyncFailure failure) {
        if (!failed && !closed) {
            failed = true;
            owner.onFailed(this, failure);
            close();
        }
    }

    void close() {
        if (reader != null) {
            // The connection closes in a later task. A reset of the log until then is no failure.
            reader.close();
            reader = null;
        }
        socket.close();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (socket.writable()) {
            if (progress.state() == ReplicaState.SEND_SNAPSHOT) {
                owner.onWritable(this);
            } else {
                pump();
            }
        }
        ctx.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (!closed) {
            closed = true;
            afterHeldSlice = null;
            if (heldSlice != null) {
                heldSlice.release();
                heldSlice = null;
            }
            if (reader != null) {
                reader.close();
                reader = null;
            }
            owner.onClosed(this);
        }
        ctx.fireChannelInactive();
    }

    /// {@return whether the replica gets the writes from now on through the log}
    boolean hasReader() {
        return reader != null;
    }

    /// {@return bytes of the log that are kept for this replica}
    long lagBytes() {
        return reader == null ? 0 : reader.available();
    }

    void sendAtOnceUpTo(long offset) {
        urgentOffset = offset;
        if (options.isFollower()) {
            pump();
        }
    }

    private void pump() {
        FeedReader from = reader;
        if (from == null
                || !options.isFollower()
                || from.offset() < urgentOffset
                || from.available() >= SLICE_BYTES) {
            sendNow();
        } else if (!batchScheduled && (from.available() > 0 || from.failure() != null)) {
            batchScheduled = true;
            var _ = loop.schedule(this::sendBatch, FOLLOWER_BATCH_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void sendBatch() {
        batchScheduled = false;
        sendNow();
    }

    /// Sends as much of the log as the socket accepts. If that fails, this replica is dropped, and the log's other readers go on.
    private void sendNow() {
        try {
            sendLog();
        } catch (RuntimeException | OutOfMemoryError e) {
            if (!host.endsNode(e)) {
                LOG.error(
                        "replica dropped replica={}:{} reason=internal_error",
                        progress.ip(),
                        progress.port(),
                        e);
                close();
            }
        }
    }

    private void sendLog() {
        FeedReader from = reader;
        if (from == null || closed) {
            return;
        }
        SyncFailure failure = from.failure();
        if (failure != null) {
            fail(failure);
            return;
        }
        if (progress.state() != ReplicaState.ONLINE) {
            return;
        }
        boolean written = false;
        boolean queued = false;
        long sendable = sendableOffset();
        logAwaitsCommit = sendable != Long.MAX_VALUE;
        while (socket.writable() && from.offset() < sendable) {
            ByteBuf slice = from.next((int) Math.min(SLICE_BYTES, sendable - from.offset()));
            if (slice == null) {
                break;
            }
            stats.bytesSent += slice.readableBytes();
            queued |= socket.write(slice);
            written = true;
        }
        if (written) {
            progress.onTook(host.steadyMs());
        }
        if (!caughtUp
                && !progress.isLoading()
                && (from.available() == 0 || from.offset() >= sendable)) {
            caughtUp = true;
            owner.onCaughtUp(this);
        }
        if (queued) {
            socket.flush();
        }
    }

    /// Answers the request for a full sync with an error, and closes the connection.
    void refuse(String error) {
        sendLine("-" + error);
        socket.closeAfterWrites();
    }

    private void sendLine(String line) {
        socket.send(line + "\r\n");
    }
}
