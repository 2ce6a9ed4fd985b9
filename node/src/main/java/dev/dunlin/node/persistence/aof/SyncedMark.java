// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.aof;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.aof.FileSum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The file `synced` beside the append-only files: `<increment> <bytes> <crc32c>` in hexadecimal digits, and a line feed.
///
/// In lossless mode it says how much of the last increment is on disk. A file that was truncated looks like one whose last write was
/// interrupted, and only this mark tells them apart (ADR 48). It is overwritten after each sync, so it is never ahead of the increment.
///
/// Thread: the one that owns the files.
final class SyncedMark implements AutoCloseable {
    static final String NAME = "synced";
    private static final int BYTES_MAX = 64;
    private static final Pattern CONTENT = Pattern.compile("([0-9a-f]{16}) ([0-9a-f]{16}) ");

    /// @param sequence the number of an increment
    record Place(long sequence, long bytes) {}

    private final Disk disk;
    private final Path file;
    private Disk.@Nullable OpenFile open;
    private @Nullable Place written;

    SyncedMark(AofDirectory directory) {
        this.disk = directory.disk();
        this.file = directory.mark(NAME);
    }

    /// {@return the mark, or null when the file is missing or damaged}
    @Nullable Place read() throws IOException {
        if (!disk.exists(file)) {
            return null;
        }
        byte[] content = disk.read(file, BYTES_MAX);
        Matcher fields = CONTENT.matcher(new String(content, ISO_8859_1));
        if (!fields.lookingAt()) {
            return null;
        }
        var place =
                new Place(
                        HexFormat.fromHexDigitsToLong(fields.group(1)),
                        HexFormat.fromHexDigitsToLong(fields.group(2)));
        return Arrays.equals(content, text(place)) ? place : null;
    }

    private static byte[] text(Place place) {
        HexFormat hex = HexFormat.of();
        String numbers = hex.toHexDigits(place.sequence()) + " " + hex.toHexDigits(place.bytes());
        int crc = FileSum.of(numbers.getBytes(ISO_8859_1)).crc32c();
        return (numbers + " " + hex.toHexDigits(crc) + "\n").getBytes(ISO_8859_1);
    }

    /// Overwrites the mark without a sync.
    ///
    /// @return false if it says this already
    boolean write(Place place) throws IOException {
        if (place.equals(written)) {
            return false;
        }
        if (open == null) {
            open = disk.open(file, false);
        }
        ByteBuffer[] bytes = {ByteBuffer.wrap(text(place))};
        while (bytes[0].hasRemaining()) {
            open.write(bytes[0].position(), bytes);
        }
        written = place;
        return true;
    }

    void sync() throws IOException {
        if (open != null) {
            open.sync();
        }
    }

    @Override
    public void close() throws IOException {
        if (open != null) {
            open.close();
        }
    }
}
