// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.file.DataFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file system of the operating system.
///
/// Thread: any; each open file belongs to one thread, which must not be interrupted, because that would close the file.
public final class SystemDisk implements Disk {
    private static final Logger LOG = LoggerFactory.getLogger(SystemDisk.class);

    /// Freeing a file takes up to a second for each GB.
    static final long FREED_LATER_BYTES_MIN = 16 << 20;

    private final Executor freeing;

    public SystemDisk() {
        this(task -> Thread.ofPlatform().name("file-delete").daemon().start(task));
    }

    /// @param freeing frees the space of large files that were deleted
    SystemDisk(Executor freeing) {
        this.freeing = freeing;
    }

    @Override
    public OpenFile open(Path file, boolean empty) throws IOException {
        FileChannel channel = DataFiles.open(file);
        if (empty) {
            channel.truncate(0);
        }
        return new ChannelFile(channel, new PageCache(file));
    }

    @Override
    public byte[] read(Path file, int bytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(bytesMax);
        }
    }

    @Override
    public boolean exists(Path file) {
        return Files.exists(file);
    }

    @Override
    public long size(Path file) throws IOException {
        return Files.size(file);
    }

    @Override
    public List<String> names(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName())).toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public void copy(Path from, Path to) throws IOException {
        // Not Files.copy, which would pass on the permissions of an older file.
        try (InputStream in = Files.newInputStream(from)) {
            // It may be a link to `from`.
            Files.deleteIfExists(to);
            try (FileChannel copy = DataFiles.open(to)) {
                in.transferTo(Channels.newOutputStream(copy));
                copy.force(false);
            }
        }
    }

    @Override
    public void link(Path from, Path to) throws IOException {
        try {
            Files.createLink(to, from);
        } catch (UnsupportedOperationException | FileSystemException _) {
            copy(from, to);
        }
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        DataFiles.createDirectories(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /// Replies wait for the thread that deletes. So a large file only loses its name here, and the last close frees its space.
    @Override
    public void delete(Path file) throws IOException {
        if (file.toFile().length() < FREED_LATER_BYTES_MIN || !Files.isReadable(file)) {
            Files.deleteIfExists(file);
            return;
        }
        FileChannel last = FileChannel.open(file);
        try {
            Files.deleteIfExists(file);
        } finally {
            freeing.execute(() -> close(last, file));
        }
    }

    private static void close(FileChannel last, Path file) {
        try {
            last.close();
        } catch (IOException e) {
            LOG.warn("deleted file not closed file={}", file, e);
        }
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        AtomicFile.syncDirectory(directory);
    }

    private static final class ChannelFile implements OpenFile {
        private static final long UNKNOWN = -1;

        private final FileChannel channel;
        private final PageCache cache;

        /// The position of the channel. Asking for it would be a system call for each write.
        private long at;

        ChannelFile(FileChannel channel, PageCache cache) {
            this.channel = channel;
            this.cache = cache;
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public long write(long position, ByteBuffer[] buffers) throws IOException {
            if (buffers.length == 1) {
                return channel.write(buffers[0], position);
            }
            boolean elsewhere = at != position;
            at = UNKNOWN;
            if (elsewhere) {
                channel.position(position);
            }
            long written = channel.write(buffers);
            at = position + written;
            return written;
        }

        @Override
        public void truncate(long size) throws IOException {
            at = UNKNOWN;
            channel.truncate(size);
        }

        @Override
        public void writeBack(long from, long to) {
            cache.release(from, to);
        }

        @Override
        public void sync() throws IOException {
            // This also makes the size of the file durable, only not its timestamps.
            channel.force(false);
        }

        @Override
        public void close() throws IOException {
            cache.close();
            channel.close();
        }
    }
}
