// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.follow;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.run.Resources;
import dev.dunlin.backup.run.ScratchFile;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Names of keys, each of them once, in the order of their arrival. The first are in memory, and the others in files. A name has one char
/// per byte.
///
/// Thread: one at a time.
public final class NameSet implements Closeable {
    /// Where sets keep their names, and how much room each has.
    public record Storage(Path scratch, long memoryBytesMax, long fileBytesMax) {
        public static Storage in(Path scratch) {
            return new Storage(scratch, 2 << 20, 1L << 30);
        }
    }

    /// Takes some of the names.
    @FunctionalInterface
    interface Batches {
        void accept(List<String> names) throws IOException;
    }

    private record Overflow(ScratchFile names, KeySet hashes) {}

    /// What the heap needs for a name, besides its bytes.
    private static final int ENTRY_BYTES = 96;

    private final Storage storage;
    private final Resources open = new Resources();
    private final Set<String> inMemory = new LinkedHashSet<>();
    private @Nullable Overflow overflow;
    private long memoryBytes;
    private long fileBytes;
    private long size;

    NameSet(Storage storage) {
        this.storage = storage;
    }

    long size() {
        return size;
    }

    boolean contains(String name) throws IOException {
        return inMemory.contains(name)
                || (overflow != null && overflow.hashes.contains(0, name.getBytes(ISO_8859_1)));
    }

    /// {@return false if the set is full, and lacks the name}
    boolean add(String name) throws IOException {
        if (inMemory.contains(name)) {
            return true;
        }
        if (memoryBytes >= storage.memoryBytesMax) {
            return fileBytes < storage.fileBytesMax ? addToFile(name) : contains(name);
        }
        inMemory.add(name);
        memoryBytes += ENTRY_BYTES + name.length();
        size++;
        return true;
    }

    private boolean addToFile(String name) throws IOException {
        if (overflow == null) {
            overflow =
                    new Overflow(
                            open.add(new ScratchFile(storage.scratch)),
                            open.add(new KeySet(storage.scratch)));
        }
        byte[] bytes = name.getBytes(ISO_8859_1);
        if (overflow.hashes.add(0, bytes)) {
            var entry = ByteBuffer.allocate(Integer.BYTES + bytes.length);
            overflow.names.write(
                    fileBytes, entry.putInt(bytes.length).put(bytes).array(), 0, entry.capacity());
            fileBytes += entry.capacity();
            size++;
        }
        return true;
    }

    /// Passes on all names, at most so many at a time. None may be added meanwhile.
    void forEachBatch(int countMax, Batches batches) throws IOException {
        var first = inMemory.iterator();
        DataInputStream others =
                overflow == null
                        ? null
                        : new DataInputStream(
                                new BufferedInputStream(overflow.names.read(0, fileBytes)));
        for (long left = size; left > 0; ) {
            List<String> batch = new ArrayList<>();
            for (long bytes = 0;
                    left > 0 && batch.size() < countMax && bytes <= storage.memoryBytesMax;
                    left--) {
                batch.add(
                        others == null || first.hasNext()
                                ? first.next()
                                : new String(others.readNBytes(others.readInt()), ISO_8859_1));
                bytes += batch.getLast().length();
            }
            batches.accept(batch);
        }
    }

    @Override
    public void close() throws IOException {
        open.close();
    }
}
