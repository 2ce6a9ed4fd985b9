// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.store;

import dev.dunlin.base.file.AtomicFile;
import dev.dunlin.base.file.DataFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/// The steps of replacing a file, as an interface so that tests can make each of them fail.
interface Disk {
    /// Creates or overwrites `file`.
    void write(Path file, byte[] content) throws IOException;

    /// Changes the content of `file` with one write, which blanks what is left of the old content,
    /// and then cuts that off.
    void overwrite(Path file, byte[] content) throws IOException;

    /// Forces content and length of `file` to the device.
    void force(Path file) throws IOException;

    /// Replaces `target` with `source` atomically.
    void rename(Path source, Path target) throws IOException;

    /// Forces the names in `directory` to the device.
    void forceDirectory(Path directory) throws IOException;

    /// The real file system.
    final class Real implements Disk {
        @Override
        public void write(Path file, byte[] content) throws IOException {
            try (var channel = DataFiles.open(file, StandardOpenOption.TRUNCATE_EXISTING)) {
                var buffer = ByteBuffer.wrap(content);
                while (buffer.hasRemaining()) {
                    channel.write(buffer);
                }
            }
        }

        @Override
        public void overwrite(Path file, byte[] content) throws IOException {
            try (var out = new RandomAccessFile(DataFiles.prepare(file).toFile(), "rw")) {
                byte[] padded =
                        Arrays.copyOf(content, Math.max(content.length, (int) out.length()));
                Arrays.fill(padded, content.length, padded.length, (byte) '\n');
                out.write(padded);
                if (padded.length > content.length) {
                    out.setLength(content.length);
                }
            }
        }

        @Override
        public void force(Path file) throws IOException {
            try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                // This includes the length, and leaves out only the timestamps.
                channel.force(false);
            }
        }

        @Override
        public void rename(Path source, Path target) throws IOException {
            Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        }

        @Override
        public void forceDirectory(Path directory) throws IOException {
            AtomicFile.syncDirectory(directory);
        }
    }
}
