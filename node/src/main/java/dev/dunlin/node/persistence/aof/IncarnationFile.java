// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The file `incarnation` beside the append-only files: `<incarnation> <offset>` and a line feed.
///
/// It exists only while these files have every write that the incarnation has acknowledged in lossless mode (ADR 37).
///
/// Thread: any, one at a time. Every method may wait for the disk.
public final class IncarnationFile {
    static final String NAME = "incarnation";

    private static final int BYTES_MAX = 64;
    private static final Pattern CONTENT = Pattern.compile("([1-9][0-9]{0,17}) ([0-9]{1,18})\n");

    /// @param offset the append-only files had the log up to here when the file was written. Files with less are not the same files
    public record Content(long incarnation, long offset) {}

    private final Disk disk;
    private final Path directory;
    private final Path file;

    public IncarnationFile(AofDirectory directory) {
        this.disk = directory.disk();
        this.directory = directory.path();
        this.file = directory.mark(NAME);
    }

    /// {@return a new incarnation}
    public static long random(RandomGenerator random) {
        return random.nextLong(1, 1_000_000_000_000_000_000L);
    }

    public Path path() {
        return file;
    }

    public boolean exists() {
        return disk.exists(file);
    }

    /// {@return the content, or null when the file is missing or incomplete}
    public @Nullable Content read() throws IOException {
        if (!disk.exists(file)) {
            return null;
        }
        Matcher fields =
                CONTENT.matcher(
                        new String(disk.read(file, BYTES_MAX), StandardCharsets.ISO_8859_1));
        return fields.matches()
                ? new Content(Long.parseLong(fields.group(1)), Long.parseLong(fields.group(2)))
                : null;
    }

    /// Replaces the file atomically, and returns when that is durable.
    public void write(Content content) throws IOException {
        Path temporary = directory.resolve(file.getFileName() + ".tmp");
        ByteBuffer[] bytes = {
            ByteBuffer.wrap(
                    (content.incarnation() + " " + content.offset() + "\n")
                            .getBytes(StandardCharsets.ISO_8859_1))
        };
        try (Disk.OpenFile open = disk.open(temporary, true)) {
            while (bytes[0].hasRemaining()) {
                open.write(bytes[0].position(), bytes);
            }
            open.sync();
        }
        disk.rename(temporary, file);
        disk.syncDirectory(directory);
    }

    /// Deletes the file, and returns when that is durable.
    public void delete() throws IOException {
        if (disk.exists(file)) {
            disk.delete(file);
            disk.syncDirectory(directory);
        }
    }
}
