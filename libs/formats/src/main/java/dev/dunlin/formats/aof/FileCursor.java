// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.aof;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;

/// Reads an open file with a position of its own, so that several readers can share the file.
///
/// Thread: one reader.
final class FileCursor implements ReadableByteChannel {
    private final FileChannel file;
    private final long end;
    private long position;

    /// @param end where to stop, even if the file is longer
    FileCursor(FileChannel file, long position, long end) {
        this.end = end;
        this.file = file;
        this.position = position;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        if (position >= end) {
            return -1;
        }
        int wanted = (int) Math.min(target.remaining(), end - position);
        int count = file.read(target.slice(target.position(), wanted), position);
        target.position(target.position() + Math.max(0, count));
        position += Math.max(0, count);
        return count;
    }

    @Override
    public boolean isOpen() {
        return file.isOpen();
    }

    /// Leaves the file open.
    @Override
    public void close() {}
}
