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
    private long position;

    FileCursor(FileChannel file, long position) {
        this.file = file;
        this.position = position;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
        int count = file.read(target, position);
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
