// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.backup.run.ScratchFile;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/// Names of keys, in the order of their arrival. The newest are in memory, where a name that comes again is dropped. The others are in a file.
///
/// Thread: one at a time.
final class KeyQueue implements Closeable {
    static final long FILE_BYTES_MAX = 1L << 30;

    private static final int MEMORY_BYTES_MAX = 1 << 20;

    /// What the heap needs for a name, besides its bytes.
    private static final int ENTRY_BYTES = 96;

    private final ScratchFile file;
    private final long fileBytesMax;
    private final SequencedSet<String> newest = new LinkedHashSet<>();
    private long newestBytes;
    private long namesInFile;
    private long readPosition;
    private long writePosition;

    KeyQueue(Path scratch, long fileBytesMax) throws IOException {
        this.file = new ScratchFile(scratch);
        this.fileBytesMax = fileBytesMax;
    }

    long size() {
        return namesInFile + newest.size();
    }

    /// {@return false if the queue is full} The name is not added then.
    ///
    /// @param name one char per byte
    boolean add(String name) throws IOException {
        if (newestBytes >= MEMORY_BYTES_MAX) {
            if (writePosition + newestBytes > fileBytesMax) {
                return false;
            }
            moveToFile();
        }
        if (newest.add(name)) {
            newestBytes += ENTRY_BYTES + name.length();
        }
        return true;
    }

    private void moveToFile() throws IOException {
        var block = new ByteArrayOutputStream();
        var out = new DataOutputStream(block);
        for (String name : newest) {
            out.writeInt(name.length());
            out.write(name.getBytes(ISO_8859_1));
        }
        file.write(writePosition, block.toByteArray(), 0, block.size());
        writePosition += block.size();
        namesInFile += newest.size();
        newest.clear();
        newestBytes = 0;
    }

    /// Removes the oldest names, and returns them.
    List<byte[]> take(int countMax) throws IOException {
        List<byte[]> names = new ArrayList<>();
        if (namesInFile > 0) {
            var in =
                    new DataInputStream(
                            new BufferedInputStream(file.read(readPosition, writePosition)));
            for (; namesInFile > 0 && names.size() < countMax; namesInFile--) {
                names.add(in.readNBytes(in.readInt()));
                readPosition += Integer.BYTES + names.getLast().length;
            }
            if (namesInFile == 0) {
                readPosition = 0;
                writePosition = 0;
            }
        }
        while (!newest.isEmpty() && names.size() < countMax) {
            names.add(newest.removeFirst().getBytes(ISO_8859_1));
            newestBytes -= ENTRY_BYTES + names.getLast().length;
        }
        return names;
    }

    void clear() {
        newest.clear();
        newestBytes = 0;
        namesInFile = 0;
        readPosition = 0;
        writePosition = 0;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
