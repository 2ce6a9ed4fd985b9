// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.backup.feed.Change;
import dev.dunlin.backup.feed.Write;
import dev.dunlin.base.cluster.SlotSet;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.Deflater;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// One object of an archive's log. It is a gzip file, whose checksum covers all of it. Numbers are big-endian.
///
/// ```
/// file:    "DUNLIN-LOG-1" | change ... | 0 | bytes of the index as JSON
/// change:  1 | feed | offset | time | count | write ...
/// write:   database | slot, or -1 and the slots as text | count | bytes ...
/// bytes:   length | content
/// ```
///
/// Thread: one.
final class Segment {
    private static final byte[] MAGIC = "DUNLIN-LOG-1".getBytes(US_ASCII);
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int SEVERAL_SLOTS = -1;

    /// The checksum is right, so a later release has probably written the object.
    static final class UnknownFormatException extends IOException {
        UnknownFormatException() {
            super("it has a format that this clusterctl does not read");
        }
    }

    /// Gets the changes of a segment.
    @FunctionalInterface
    interface Reader {
        void accept(Change change) throws IOException;
    }

    private final ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    private final DataOutputStream out;

    Segment() throws IOException {
        var gzip =
                new GZIPOutputStream(compressed, BUFFER_BYTES) {
                    {
                        def.setLevel(Deflater.BEST_SPEED);
                    }
                };
        out = new DataOutputStream(new BufferedOutputStream(gzip, BUFFER_BYTES));
        out.write(MAGIC);
    }

    /// {@return about how many bytes it has so far}
    int bytes() {
        return compressed.size();
    }

    void add(Change change) throws IOException {
        out.writeBoolean(true);
        out.writeUTF(change.feed());
        out.writeLong(change.offset());
        out.writeLong(change.timeMs());
        out.writeInt(change.writes().size());
        for (Write write : change.writes()) {
            out.writeInt(write.database());
            switch (write) {
                case Write.OnKeys onKeys -> out.writeInt(onKeys.slot());
                case Write.OnSlots onSlots -> {
                    out.writeInt(SEVERAL_SLOTS);
                    write(onSlots.slots().toString().getBytes(US_ASCII));
                }
            }
            out.writeInt(write.words().size());
            for (byte[] word : write.words()) {
                write(word);
            }
        }
    }

    private void write(byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /// {@return the object}
    byte[] finish(ArchiveIndex index) throws IOException {
        out.writeBoolean(false);
        write(IndexJson.encode(index));
        out.close();
        return compressed.toByteArray();
    }

    static long sum(byte[] object) {
        var crc = new CRC32C();
        crc.update(object);
        return crc.getValue();
    }

    /// {@return the index of an object whose checksum is right}
    ///
    /// @throws IOException if it is damaged
    static ArchiveIndex verify(byte[] object) throws IOException {
        // First the checksum, so that no damaged length is believed.
        try (var in = new GZIPInputStream(new ByteArrayInputStream(object), BUFFER_BYTES)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        try {
            return read(object, _ -> {});
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /// Reads an object that [#verify] has accepted. {@return its index}
    static ArchiveIndex read(byte[] object, Reader reader) throws IOException {
        try (var in =
                new DataInputStream(
                        new BufferedInputStream(
                                new GZIPInputStream(new ByteArrayInputStream(object), BUFFER_BYTES),
                                BUFFER_BYTES))) {
            if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
                throw new UnknownFormatException();
            }
            while (in.readBoolean()) {
                reader.accept(new Change(in.readUTF(), in.readLong(), in.readLong(), writes(in)));
            }
            return IndexJson.decode(bytes(in));
        }
    }

    private static List<Write> writes(DataInputStream in) throws IOException {
        List<Write> writes = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            int database = in.readInt();
            int slot = in.readInt();
            writes.add(
                    slot == SEVERAL_SLOTS
                            ? new Write.OnSlots(
                                    database,
                                    SlotSet.parse(new String(bytes(in), US_ASCII)),
                                    words(in))
                            : new Write.OnKeys(database, slot, words(in)));
        }
        return writes;
    }

    private static List<byte[]> words(DataInputStream in) throws IOException {
        List<byte[]> words = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            words.add(bytes(in));
        }
        return words;
    }

    private static byte[] bytes(DataInputStream in) throws IOException {
        int length = in.readInt();
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("it ends within a word");
        }
        return bytes;
    }
}
