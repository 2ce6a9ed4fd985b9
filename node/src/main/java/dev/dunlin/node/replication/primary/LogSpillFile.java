// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.formats.memory.MappedBuffer;
import dev.dunlin.node.disk.DiskClaim;
import dev.dunlin.node.loop.Failures;
import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A part of the log in a temporary file. The file is unlinked as soon as it is open, so a crash leaves nothing behind. It is never synced.
///
/// Thread: methods and callbacks run on the node's loop, and the I/O in the background. One write may run at a time, beside reads of
/// what earlier writes have completed.
final class LogSpillFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogSpillFile.class);

    private final Path directory;
    private final long startOffset;
    private final long endOffset;
    private final Executor background;
    private final Executor loop;

    /// The owner and the running tasks. The last of them closes the file.
    private final AtomicInteger users = new AtomicInteger(1);

    private volatile @Nullable FileChannel file;

    /// @param endOffset the offset of the log at which the file is full
    LogSpillFile(
            Path directory, long startOffset, long endOffset, Executor background, Executor loop) {
        this.directory = directory;
        this.startOffset = startOffset;
        this.endOffset = endOffset;
        this.background = background;
        this.loop = loop;
    }

    long startOffset() {
        return startOffset;
    }

    long endOffset() {
        return endOffset;
    }

    /// Writes the log from `offset` on, and releases the slices. It fails if the claim has no room.
    void write(
            long offset,
            List<ByteBuf> slices,
            DiskClaim claim,
            Runnable onWritten,
            Consumer<String> onError) {
        use(() -> {
            Runnable result = onWritten;
            try {
                writeOut(offset - startOffset, slices, claim);
            } catch (IOException | OutOfMemoryError e) {
                result = () -> onError.accept(e.toString());
            } finally {
                slices.forEach(ByteBuf::release);
            }
            Failures.post(loop, result, () -> {});
        });
    }

    /// Reads the log from `offset` on. `onRead` owns the buffer.
    void read(long offset, int bytes, Consumer<ByteBuf> onRead, Consumer<String> onError) {
        use(() -> {
            try {
                ByteBuf read = readIn(offset - startOffset, bytes);
                Failures.post(loop, () -> onRead.accept(read), read::release);
            } catch (IOException | OutOfMemoryError e) {
                Failures.post(loop, () -> onError.accept(e.toString()), () -> {});
            }
        });
    }

    /// Frees the disk space when the running tasks have ended. They still call back. Call this once.
    @Override
    public void close() {
        inBackground(this::leave);
    }

    private void use(Runnable task) {
        users.incrementAndGet();
        inBackground(() -> {
            try {
                task.run();
            } finally {
                leave();
            }
        });
    }

    private void inBackground(Runnable task) {
        try {
            background.execute(task);
        } catch (RejectedExecutionException stopping) {
            // The node serves nobody any more, and the task releases what it holds.
            LOG.debug("background executor has stopped", stopping);
            task.run();
        }
    }

    // ---- In the background ----

    private FileChannel open() throws IOException {
        FileChannel opened = file;
        if (opened == null) {
            Path path = Files.createTempFile(directory, "temp-spill-", ".log");
            try {
                opened = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE);
                file = opened;
            } finally {
                Files.delete(path);
            }
        }
        return opened;
    }

    private void writeOut(long position, List<ByteBuf> slices, DiskClaim claim) throws IOException {
        FileChannel out = open();
        claim.require(position, slices.stream().mapToLong(ByteBuf::readableBytes).sum());
        long at = position;
        for (ByteBuf slice : slices) {
            // A view of its own: the loop may send the same chunk meanwhile.
            ByteBuffer bytes = slice.nioBuffer();
            while (bytes.hasRemaining()) {
                at += out.write(bytes, at);
            }
        }
    }

    private ByteBuf readIn(long position, int length) throws IOException {
        ByteBuf into = MappedBuffer.allocate(length);
        try {
            ByteBuffer bytes = into.nioBuffer(0, length);
            while (bytes.hasRemaining()) {
                if (open().read(bytes, position + bytes.position()) < 0) {
                    throw new EOFException("the file is shorter than what was written");
                }
            }
            return into.writerIndex(length).retain();
        } finally {
            into.release();
        }
    }

    private void leave() {
        FileChannel opened = users.decrementAndGet() == 0 ? file : null;
        if (opened != null) {
            try {
                opened.close();
            } catch (IOException e) {
                LOG.warn("temporary file not closed directory={}", directory, e);
            }
        }
    }
}
