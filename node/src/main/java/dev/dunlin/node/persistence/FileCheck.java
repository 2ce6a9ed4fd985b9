// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence;

import dev.dunlin.formats.aof.AofVerifier;
import dev.dunlin.node.persistence.aof.ExpectedFile;
import dev.dunlin.node.persistence.aof.PageCache;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies one file of a running node, some blocks at a time. It reads from the disk, because the page cache would hide damage there.
///
/// Thread: one at a time, which may wait for the disk.
final class FileCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FileCheck.class);

    private interface Blocks {
        /// Verifies one block. {@return whether there are more}
        boolean next() throws IOException;
    }

    private final Path file;
    private final @Nullable ExpectedFile expected;
    private @Nullable FileChannel channel;
    private @Nullable Blocks blocks;
    private boolean done;
    private @Nullable String damage;

    private FileCheck(Path file, @Nullable ExpectedFile expected) {
        this.file = file;
        this.expected = expected;
    }

    /// {@return a check of a part of the append-only file}
    static FileCheck of(ExpectedFile expected) {
        return new FileCheck(expected.file(), expected);
    }

    /// {@return a check of the dump file, which need not exist}
    static FileCheck ofDump(Path dump) {
        return new FileCheck(dump, null);
    }

    Path file() {
        return file;
    }

    boolean isDump() {
        return expected == null;
    }

    boolean isDone() {
        return done;
    }

    /// {@return what is wrong with the file, or null}
    @Nullable String damage() {
        return damage;
    }

    /// Verifies up to `count` blocks of [AofVerifier#BLOCK_BYTES].
    void advance(long count) {
        if (blocks == null) {
            open();
        }
        try {
            for (long i = 0; i < count && !done && blocks != null; i++) {
                done = !blocks.next();
            }
        } catch (IOException e) {
            damage = String.valueOf(e.getMessage());
            done = true;
        }
        if (done) {
            close();
        }
    }

    private void open() {
        try {
            channel = FileChannel.open(file);
            try (var cache = new PageCache(file)) {
                cache.release(0, Files.size(file));
            }
            blocks =
                    expected == null
                            ? new DumpVerifier(channel)::next
                            : new AofVerifier(channel, expected.sum().bytes(), expected.sum())
                                    ::next;
        } catch (NoSuchFileException _) {
            damage = isDump() ? null : "it is missing";
            done = true;
        } catch (IOException e) {
            // For example, the process has no file descriptor left. That says nothing about the
            // file.
            LOG.warn("cannot check a file for damage file={} reason=\"{}\"", file, e.toString());
            done = true;
        }
    }

    @Override
    public void close() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.warn("file not closed file={}", file, e);
        }
    }
}
