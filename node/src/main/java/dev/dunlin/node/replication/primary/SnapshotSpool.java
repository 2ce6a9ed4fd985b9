// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.formats.replication.SnapshotSink;
import dev.dunlin.node.disk.DiskBudget;
import dev.dunlin.node.disk.DiskUse;
import dev.dunlin.node.loop.NextTurn;
import dev.dunlin.node.replication.sync.ReplicationHost;
import dev.dunlin.node.replication.sync.SnapshotPace;
import dev.dunlin.node.replication.sync.SnapshotSource;
import dev.dunlin.node.replication.sync.SpoolFile;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Determines the size of a data set by writing all of it to a temporary file before it is sent.
/// Needed for replicas that do not understand an end mark, and with `repl-diskless-sync no`.
///
/// Thread: the node's loop. Memory: a few megabytes in transit to or from the file.
final class SnapshotSpool implements SnapshotSource {
    private static final int READ_BYTES = 256 << 10;

    private final SnapshotSource source;
    private final SpoolFile file;
    private final @Nullable DiskBudget budget;
    private final SnapshotPace pace = new SnapshotPace(System.nanoTime());
    private final EventLoop loop;
    private Runnable callback = () -> {};
    private long totalBytes = SnapshotSink.UNKNOWN_BYTES;
    private boolean finishing;
    private boolean scheduled;
    private boolean closed;
    private @Nullable String failure;

    private long readBytes;
    private long givenBytes;
    private boolean reading;
    private @Nullable ByteBuf ready;

    /// @param limited whether the [DiskBudget] is asked before each write
    SnapshotSpool(SnapshotSource source, boolean limited, ReplicationHost host, EventLoop loop) {
        this.budget = limited ? host.diskBudget() : null;
        this.source = source;
        this.loop = loop;
        this.file =
                new SpoolFile(
                        host.snapshotDirectory()
                                .resolve("temp-spool-" + System.identityHashCode(this) + ".rdb"),
                        host.background(),
                        loop,
                        this::schedule);
        source.onMore(this::schedule);
        schedule();
    }

    private void schedule() {
        if (!scheduled && !closed) {
            scheduled = true;
            NextTurn.run(loop, this::fill);
        }
    }

    /// Moves one slice from the source to the file, and schedules the next.
    private void fill() {
        scheduled = false;
        if (closed || finishing || file.full()) {
            return;
        }
        IOException writeError = file.failure();
        if (writeError != null) {
            failure = writeError.toString();
            callback.run();
            return;
        }
        int bytes = pace.begin(System.nanoTime());
        if (bytes == 0) {
            schedule();
            return;
        }
        ByteBuf slice;
        try {
            slice = source.next(bytes);
        } catch (OutOfMemoryError e) {
            failure = e.toString();
            callback.run();
            return;
        }
        if (slice != null) {
            file.write(slice, budget == null ? null : budget.claim(DiskUse.OPTIONAL));
        }
        pace.end(System.nanoTime());
        if (source.failure() != null) {
            failure = source.failure();
            callback.run();
        } else if (source.ended()) {
            finishing = true;
            file.finish(error -> {
                if (error.isPresent()) {
                    failure = error.get().toString();
                } else {
                    totalBytes = file.writtenBytes();
                }
                callback.run();
            });
        } else if (slice != null) {
            schedule();
        }
    }

    @Override
    public long totalBytes() {
        return totalBytes;
    }

    @Override
    public @Nullable ByteBuf next(int maxBytes) {
        if (totalBytes == SnapshotSink.UNKNOWN_BYTES || failure != null) {
            return null;
        }
        ByteBuf slice = ready;
        ready = null;
        if (slice != null) {
            givenBytes += slice.readableBytes();
        }
        if (!reading && readBytes < totalBytes) {
            reading = true;
            int bytes = (int) Math.min(READ_BYTES, totalBytes - readBytes);
            file.read(
                    readBytes,
                    bytes,
                    (buffer, error) -> {
                        reading = false;
                        if (error.isPresent()) {
                            buffer.release();
                            failure = error.get().toString();
                        } else {
                            readBytes += bytes;
                            ready = buffer;
                        }
                        callback.run();
                    });
        }
        return slice;
    }

    @Override
    public boolean ended() {
        return givenBytes == totalBytes;
    }

    @Override
    public @Nullable String failure() {
        return failure;
    }

    @Override
    public void onMore(Runnable onMore) {
        callback = onMore;
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            if (ready != null) {
                ready.release();
                ready = null;
            }
            source.close();
            file.close();
        }
    }
}
