// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.replication.SnapshotSink;
import dev.dunlin.node.loop.NextTurn;
import dev.dunlin.node.replication.log.ReplicationLog;
import dev.dunlin.node.replication.log.SnapshotCut;
import dev.dunlin.node.replication.sync.DataFormat;
import dev.dunlin.node.replication.sync.ReplicationHost;
import dev.dunlin.node.replication.sync.SnapshotPace;
import dev.dunlin.node.replication.sync.SnapshotSource;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One full sync: a snapshot that is sent to one replica, or to several at once.
///
/// The next slice is taken from the source only when every replica's socket has room, so the slowest replica sets the pace and
/// slices do not pile up in memory. There is one slice per turn of the loop, so that commands run in between.
///
/// Thread: the node's loop.
final class FullSync {
    private static final Logger LOG = LoggerFactory.getLogger(FullSync.class);

    /// A slice with a long string is sent in pieces. Each shows that the replica makes progress, and TLS copies only one at a time.
    private static final int PIECE_BYTES = 256 << 10;

    private static final int PIECES_PER_TURN = 16;

    private final SnapshotCut cut;
    private final SnapshotSource source;
    private final boolean marked;
    private final DataFormat format;
    private final byte[] mark;
    private final ReplicationHost host;
    private final EventLoop loop;
    private final Runnable onDone;
    private final List<PrimaryFeed> feeds = new ArrayList<>();
    private final SnapshotPace pace = new SnapshotPace(System.nanoTime());
    private boolean sending;
    private boolean done;
    private boolean scheduled;

    /// The part of the latest slice that the sockets have not accepted yet.
    private @Nullable ByteBuf unsent;

    /// @param marked whether a mark ends the data set; otherwise its size is sent first, so the source must know the size
    ///     before anything can be sent
    /// @param format of the data set
    /// @param mark 40 random characters, which end the data set if `marked`
    FullSync(
            SnapshotCut cut,
            SnapshotSource source,
            boolean marked,
            DataFormat format,
            String mark,
            ReplicationHost host,
            EventLoop loop,
            Runnable onDone) {
        this.cut = cut;
        this.source = source;
        this.marked = marked;
        this.format = format;
        this.mark = mark.getBytes(US_ASCII);
        this.host = host;
        this.loop = loop;
        this.onDone = onDone;
        source.onMore(this::schedule);
    }

    /// {@return whether another replica may join: nothing has been sent yet, and the replica understands the format}
    boolean accepts(PrimaryFeed feed, boolean wantsMark) {
        return !sending
                && !done
                && wantsMark == marked
                && host.formatFor(feed.options()).equals(Optional.of(format))
                && !feeds.contains(feed);
    }

    /// {@return the offset of the log that the snapshot corresponds to}
    long offset() {
        return cut.offset();
    }

    /// {@return whether a replica could take more, but has to wait for the others}
    boolean hasReadyFeed() {
        return feeds.stream().anyMatch(PrimaryFeed::writable);
    }

    void add(PrimaryFeed feed, ReplicationLog log) {
        feeds.add(feed);
        feed.announce(cut, log);
    }

    /// A replica has disconnected. When none is left, the snapshot is abandoned.
    void remove(PrimaryFeed feed) {
        if (feeds.remove(feed) && !done) {
            if (feeds.isEmpty()) {
                finish();
            } else {
                schedule();
            }
        }
    }

    void dropFollowers() {
        for (PrimaryFeed feed : List.copyOf(feeds)) {
            if (feed.options().isFollower()) {
                LOG.info("follower's snapshot dropped reason=replica_waits");
                feed.close();
            }
        }
    }

    /// Continues in a separate turn of the loop.
    void schedule() {
        if (!scheduled && !done) {
            scheduled = true;
            NextTurn.run(loop, this::turn);
        }
    }

    private void turn() {
        scheduled = false;
        if (done) {
            return;
        }
        try {
            proceed();
        } catch (RuntimeException | OutOfMemoryError e) {
            // Without this, the sync would stall, and no other could start.
            if (!host.endsNode(e)) {
                LOG.error("full sync failed", e);
                fail(e.toString());
            }
        }
    }

    private void proceed() {
        if (source.failure() != null) {
            fail(source.failure());
            return;
        }
        if (!sending) {
            if (!marked && source.totalBytes() == SnapshotSink.UNKNOWN_BYTES) {
                // The size is not known yet; the source calls again when it is.
                return;
            }
            begin();
        }
        if (!allWritable()) {
            // A feed schedules the next turn when its socket has drained.
            return;
        }
        int bytes = pace.begin(System.nanoTime());
        if (bytes == 0) {
            schedule();
            return;
        }
        if (unsent == null) {
            unsent = source.next(bytes);
        }
        boolean hadBytes = unsent != null;
        sendPieces();
        pace.end(System.nanoTime());
        if (source.failure() != null) {
            fail(source.failure());
        } else if (unsent == null && source.ended()) {
            end();
        } else if (hadBytes) {
            schedule();
        }
    }

    private boolean allWritable() {
        for (PrimaryFeed feed : feeds) {
            if (!feed.writable()) {
                return false;
            }
        }
        return true;
    }

    private void sendPieces() {
        for (int i = 0; i < PIECES_PER_TURN && unsent != null && allWritable(); i++) {
            ByteBuf rest = unsent;
            if (rest.readableBytes() > PIECE_BYTES) {
                send(rest.readRetainedSlice(PIECE_BYTES));
            } else {
                unsent = null;
                send(rest);
            }
        }
    }

    private void begin() {
        sending = true;
        String header = marked ? "$EOF:" + new String(mark, US_ASCII) : "$" + source.totalBytes();
        for (PrimaryFeed feed : List.copyOf(feeds)) {
            feed.beginSnapshot(header);
        }
    }

    private void send(ByteBuf slice) {
        for (PrimaryFeed feed : List.copyOf(feeds)) {
            feed.sendSnapshot(slice.retainedDuplicate());
        }
        slice.release();
    }

    private void end() {
        List<PrimaryFeed> served = List.copyOf(feeds);
        if (marked) {
            send(Unpooled.copiedBuffer(mark));
        }
        finish();
        for (PrimaryFeed feed : served) {
            feed.endSnapshot(marked);
        }
    }

    private void fail(String reason) {
        List<PrimaryFeed> failed = List.copyOf(feeds);
        finish();
        for (PrimaryFeed feed : failed) {
            feed.fail(
                    new SyncFailure(
                            SyncFailure.Reason.SNAPSHOT_FAILED, "the snapshot failed: " + reason));
        }
    }

    private void finish() {
        if (!done) {
            done = true;
            feeds.clear();
            if (unsent != null) {
                unsent.release();
                unsent = null;
            }
            source.close();
            onDone.run();
        }
    }
}
