// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server;

import dev.dunlin.node.disk.DiskSpace;
import dev.dunlin.node.persistence.aof.Disk;
import dev.dunlin.node.persistence.aof.SystemDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/// The real disk, until the test makes it fail.
public final class FaultyDisk implements Disk {
    private final Disk disk = new SystemDisk();
    public volatile String writeError = "";
    public volatile String syncError = "";
    public volatile CountDownLatch syncMayEnd = new CountDownLatch(0);

    /// What the disk reports; null for its real space.
    public volatile @Nullable DiskSpace space;

    @Override
    public DiskSpace space(Path directory) {
        DiskSpace reported = space;
        return reported == null ? disk.space(directory) : reported;
    }

    @Override
    public OpenFile open(Path file, boolean empty) throws IOException {
        OpenFile open = disk.open(file, empty);
        return new OpenFile() {
            @Override
            public long size() throws IOException {
                return open.size();
            }

            @Override
            public long write(long position, ByteBuffer[] buffers) throws IOException {
                if (!writeError.isEmpty()) {
                    // A full disk still writes what fits.
                    buffers[0].limit(Math.min(buffers[0].limit(), buffers[0].position() + 3));
                    open.write(position, new ByteBuffer[] {buffers[0]});
                    throw new IOException(writeError);
                }
                return open.write(position, buffers);
            }

            @Override
            public void truncate(long size) throws IOException {
                open.truncate(size);
            }

            @Override
            public void sync() throws IOException {
                try {
                    syncMayEnd.await();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
                if (!syncError.isEmpty()) {
                    throw new IOException(syncError);
                }
                open.sync();
            }

            @Override
            public void close() throws IOException {
                open.close();
            }
        };
    }

    @Override
    public byte[] read(Path file, int bytesMax) throws IOException {
        return disk.read(file, bytesMax);
    }

    @Override
    public boolean exists(Path file) {
        return disk.exists(file);
    }

    @Override
    public long size(Path file) throws IOException {
        return disk.size(file);
    }

    @Override
    public List<String> names(Path directory) throws IOException {
        return disk.names(directory);
    }

    @Override
    public void copy(Path from, Path to) throws IOException {
        disk.copy(from, to);
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        disk.createDirectory(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(Path file) throws IOException {
        disk.delete(file);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        disk.syncDirectory(directory);
    }
}
