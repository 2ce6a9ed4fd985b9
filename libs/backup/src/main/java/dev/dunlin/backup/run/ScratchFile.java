// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.run;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// A temporary file that has no name, so that nothing is left of it however the process ends.
///
/// Thread: any.
public final class ScratchFile implements Closeable {
    /// A file grows by so much at a time. The first step needs no permission.
    private static final long STEP_BYTES = 16 << 20;

    /// Decides whether a file may grow.
    @FunctionalInterface
    public interface Limit {
        void require(long moreBytes) throws IOException;
    }

    private final Path folder;
    private final Limit limit;
    private volatile long allowedBytes = STEP_BYTES;
    private final FileChannel file;

    public ScratchFile(Path folder) throws IOException {
        this(folder, _ -> {});
    }

    public ScratchFile(Path folder, Limit limit) throws IOException {
        this.folder = folder;
        this.limit = limit;
        try {
            file =
                    FileChannel.open(
                            Files.createTempFile(folder, "dunlin-", ".tmp"),
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE,
                            StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw unwritable(folder, e);
        }
    }

    /// {@return one in `$TMPDIR`, or else in Java's directory for temporary files}
    public static ScratchFile inTemporaryDirectory() throws IOException {
        String named = System.getenv("TMPDIR");
        return new ScratchFile(
                Path.of(
                        named == null || named.isEmpty()
                                ? System.getProperty("java.io.tmpdir")
                                : named));
    }

    private static BackupException unwritable(Path folder, IOException cause) {
        return new BackupException(
                BackupException.Kind.FAILED,
                "cannot write a temporary file in " + folder + ": " + cause,
                "set TMPDIR to a directory with free space");
    }

    public void write(long position, byte[] bytes, int index, int count) throws IOException {
        if (position + count > allowedBytes) {
            limit.require(count + STEP_BYTES);
            allowedBytes = position + count + STEP_BYTES;
        }
        var rest = ByteBuffer.wrap(bytes, index, count).slice();
        try {
            while (rest.hasRemaining()) {
                file.write(rest, position + rest.position());
            }
        } catch (IOException e) {
            throw unwritable(folder, e);
        }
    }

    /// {@return the bytes from one position up to another}
    public InputStream read(long from, long to) {
        return BlockInput.of(file, from, to);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
