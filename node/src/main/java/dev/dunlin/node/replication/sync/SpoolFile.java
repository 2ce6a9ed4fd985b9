// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

import dev.dunlin.base.file.DataFiles;
import dev.dunlin.node.disk.DiskClaim;
import dev.dunlin.node.loop.Failures;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A temporary file that is written and read off the loop, in order, with callbacks on the loop.
///
/// After the first error later writes are dropped, and [#finish] reports it.
///
/// Thread: all methods and callbacks run on the node's loop. The file itself is used by one background task at a time, even after
/// the loop has ended, so that [#close()] always deletes it.
///
/// Memory: what was passed to [#write] and is not in the file yet ([#pendingBytes]); the caller must pause
/// above [#PENDING_BYTES_HIGH].
public final class SpoolFile implements AutoCloseable {
    /// Above this the caller should stop writing until it is called back.
    static final long PENDING_BYTES_HIGH = 4L << 20;

    /// As in Redis. One sync of gigabytes at the end would delay every other user of the disk, such as an append-only file.
    private static final long SYNC_BYTES = 8L << 20;

    private static final long PENDING_BYTES_LOW = 1L << 20;
    private static final Logger LOG = LoggerFactory.getLogger(SpoolFile.class);

    private final Path path;
    private final Executor background;
    private final EventLoop loop;
    private final Runnable onRoom;
    private boolean full;
    private boolean closed;
    private long pendingBytes;
    private long writtenBytes;
    private @Nullable IOException failure;

    /// Tasks that have not started, and whether one is running. Both are guarded by the queue's lock.
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

    private boolean busy;

    // Used by the background task only.
    private @Nullable FileChannel file;
    private long unsyncedBytes;

    /// @param onRoom called when the pending bytes have dropped again after they exceeded [#PENDING_BYTES_HIGH]
    public SpoolFile(Path path, Executor background, EventLoop loop, Runnable onRoom) {
        this.path = path;
        this.background = background;
        this.loop = loop;
        this.onRoom = onRoom;
    }

    public Path path() {
        return path;
    }

    /// {@return whether the caller should wait for room}
    public boolean full() {
        return full;
    }

    /// {@return bytes passed to [#write] so far}
    public long writtenBytes() {
        return writtenBytes;
    }

    /// {@return the first error of a write so far, or null}
    public @Nullable IOException failure() {
        return failure;
    }

    /// Deletes the files in the same directory whose names begin with `prefix`. Call this before the first write.
    public void deleteLeftovers(String prefix) {
        enqueue(() -> {
            try (var files = Files.newDirectoryStream(path.resolveSibling("."), prefix + "*")) {
                for (Path leftover : files) {
                    Files.deleteIfExists(leftover);
                }
            } catch (IOException | DirectoryIteratorException error) {
                LOG.warn(
                        "old temporary files not deleted prefix={} reason=\"{}\"",
                        prefix,
                        error.toString());
            }
        });
    }

    /// Appends `bytes` and releases it.
    public void write(ByteBuf bytes) {
        write(bytes, null);
    }

    /// Same, but it fails if there is a claim, and that has no room.
    public void write(ByteBuf bytes, @Nullable DiskClaim claim) {
        int length = bytes.readableBytes();
        if (closed || failure != null || length == 0) {
            bytes.release();
            return;
        }
        pendingBytes += length;
        writtenBytes += length;
        full |= pendingBytes > PENDING_BYTES_HIGH;
        enqueue(() -> {
            IOException error = writeOut(bytes, claim);
            Failures.post(loop, () -> written(length, error), () -> {});
        });
    }

    /// Makes everything written durable, then calls back with the error, or nothing.
    public void finish(Consumer<Optional<IOException>> onFinished) {
        enqueue(() -> {
            IOException error = sync();
            Failures.post(loop, () -> finished(error, onFinished), () -> {});
        });
    }

    private void finished(@Nullable IOException error, Consumer<Optional<IOException>> onFinished) {
        if (failure == null) {
            failure = error;
        }
        if (!closed) {
            onFinished.accept(Optional.ofNullable(failure));
        }
    }

    /// Reads `length` bytes at `position`, all of which were written. The callback owns the buffer.
    public void read(long position, int length, BiConsumer<ByteBuf, Optional<IOException>> onRead) {
        enqueue(() -> {
            ByteBuf into;
            try {
                into = Unpooled.directBuffer(length, length);
            } catch (OutOfMemoryError full) {
                var error = new IOException("no memory to read " + path, full);
                deliver(Unpooled.EMPTY_BUFFER, error, onRead);
                return;
            }
            deliver(into, readIn(into, position, length), onRead);
        });
    }

    private void deliver(
            ByteBuf bytes,
            @Nullable IOException error,
            BiConsumer<ByteBuf, Optional<IOException>> onRead) {
        Failures.post(
                loop,
                () -> {
                    if (closed) {
                        bytes.release();
                    } else {
                        onRead.accept(bytes, Optional.ofNullable(error));
                    }
                },
                bytes::release);
    }

    /// Closes the file after all tasks before this one, and deletes it unless it was moved.
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            enqueue(this::deleteFile);
        }
    }

    private void written(int length, @Nullable IOException error) {
        pendingBytes -= length;
        if (failure == null) {
            failure = error;
        }
        if (full && pendingBytes <= PENDING_BYTES_LOW) {
            full = false;
            if (!closed) {
                onRoom.run();
            }
        }
    }

    private void enqueue(Runnable task) {
        synchronized (tasks) {
            tasks.add(task);
            if (busy) {
                return;
            }
            busy = true;
        }
        try {
            background.execute(this::runTasks);
        } catch (RejectedExecutionException stopping) {
            // The node is shutting down. Running the tasks here holds up the loop for a
            // moment, but leaves no file behind.
            LOG.debug("background executor has stopped", stopping);
            runTasks();
        }
    }

    // ---- In the background ----

    private void runTasks() {
        while (true) {
            Runnable task;
            synchronized (tasks) {
                task = tasks.poll();
                if (task == null) {
                    busy = false;
                    return;
                }
            }
            task.run();
        }
    }

    private FileChannel open() throws IOException {
        FileChannel opened = file;
        if (opened == null) {
            opened =
                    DataFiles.open(
                            path, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.READ);
            file = opened;
        }
        return opened;
    }

    private @Nullable IOException writeOut(ByteBuf bytes, @Nullable DiskClaim claim) {
        try {
            FileChannel out = open();
            if (claim != null) {
                claim.require(out.position(), bytes.readableBytes());
            }
            while (bytes.isReadable()) {
                unsyncedBytes += bytes.readBytes(out, bytes.readableBytes());
            }
            if (unsyncedBytes >= SYNC_BYTES) {
                out.force(false);
                unsyncedBytes = 0;
            }
            return null;
        } catch (IOException error) {
            return error;
        } finally {
            bytes.release();
        }
    }

    private @Nullable IOException sync() {
        try {
            open().force(true);
            return null;
        } catch (IOException error) {
            return error;
        }
    }

    private @Nullable IOException readIn(ByteBuf into, long position, int length) {
        try {
            FileChannel in = open();
            while (into.readableBytes() < length) {
                int read =
                        into.writeBytes(
                                in, position + into.readableBytes(), length - into.readableBytes());
                if (read < 0) {
                    return new IOException("file is shorter than what was written: " + path);
                }
            }
            return null;
        } catch (IOException error) {
            return error;
        }
    }

    private void deleteFile() {
        try {
            if (file != null) {
                file.close();
            }
            Files.deleteIfExists(path);
        } catch (IOException error) {
            LOG.warn("temporary file not deleted path={}", path, error);
        }
    }
}
