// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;

import dev.dunlin.base.file.DataFiles;
import dev.dunlin.node.disk.DiskBudget;
import dev.dunlin.node.disk.DiskClaim;
import dev.dunlin.node.disk.DiskUse;
import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The temporary file of a [Spill]. The first write creates it and removes its name, so a crash leaves nothing behind. It is never synced.
///
/// The [DiskBudget] limits its size.
///
/// Thread: called on the node's loop, one transfer at a time. Each transfer runs in the background, and owns the file until it has ended.
public final class OldValuesFile {
    private static final Logger LOG = LoggerFactory.getLogger(OldValuesFile.class);

    /// @param bytes its readable bytes are written, or overwritten by a read; the transfer releases it
    record Extent(long position, ByteBuf bytes) {}

    /// Called on the loop when a transfer has ended.
    interface Done {
        /// @param problem null on success
        void ended(@Nullable String problem);
    }

    private interface Transfer {
        void run(FileChannel file) throws IOException;
    }

    private final Path directory;
    private final DiskBudget budget;
    private final Executor background;
    private final Executor loop;
    private @Nullable FileChannel channel;
    private boolean used;

    /// @param loop rejects tasks once the loop has ended
    public OldValuesFile(Path directory, DiskBudget budget, Executor background, Executor loop) {
        this.directory = directory;
        this.budget = budget;
        this.background = background;
        this.loop = loop;
    }

    /// @param extents in ascending order
    void write(List<Extent> extents, Done done) {
        DiskClaim claim = budget.claim(DiskUse.OLD_VALUES);
        start(
                extents,
                done,
                file -> {
                    long end = extents.getLast().position + extents.getLast().bytes.readableBytes();
                    long size = file.size();
                    claim.require(size, end - size);
                    for (Extent extent : extents) {
                        ByteBuffer from = extent.bytes.nioBuffer();
                        for (long at = extent.position; from.hasRemaining(); ) {
                            at += file.write(from, at);
                        }
                    }
                });
    }

    void read(List<Extent> extents, Done done) {
        start(
                extents,
                done,
                file -> {
                    for (Extent extent : extents) {
                        ByteBuffer into = extent.bytes.nioBuffer().slice();
                        while (into.hasRemaining()) {
                            if (file.read(into, extent.position + into.position()) < 0) {
                                throw new EOFException("the file is too short");
                            }
                        }
                    }
                });
    }

    private void start(List<Extent> extents, Done done, Transfer transfer) {
        used = true;
        try {
            background.execute(() -> end(extents, done, run(transfer)));
        } catch (RejectedExecutionException stopping) {
            end(extents, done, "the node is stopping");
        }
    }

    private @Nullable String run(Transfer transfer) {
        try {
            if (channel == null) {
                Path path = directory.resolve("temp-old-values-" + UUID.randomUUID());
                channel = DataFiles.open(path, CREATE_NEW, READ, DELETE_ON_CLOSE);
            }
            transfer.run(channel);
            return null;
        } catch (IOException e) {
            return e.getClass().getSimpleName() + ": " + e.getMessage();
        }
    }

    private void end(List<Extent> extents, Done done, @Nullable String problem) {
        extents.forEach(extent -> extent.bytes.release());
        try {
            loop.execute(() -> done.ended(problem));
        } catch (RejectedExecutionException ended) {
            closeChannel();
        }
    }

    /// Frees the disk space. No transfer may be running.
    void close() {
        try {
            if (used) {
                background.execute(this::closeChannel);
            }
        } catch (RejectedExecutionException stopping) {
            closeChannel();
        }
    }

    private void closeChannel() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.warn("file of old values not closed dir={}", directory, e);
        }
    }
}
