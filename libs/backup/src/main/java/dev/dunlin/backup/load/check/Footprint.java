// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.load.check;

import dev.dunlin.backup.log.CommandText;
import java.util.Arrays;
import java.util.List;

/// Estimates the memory that the commands of one input will take in one shard.
///
/// The overheads are those of a Dunlin node. Redis needs more for each key, so there the estimate
/// is low.
///
/// Thread: that of its input.
public final class Footprint {
    private static final int KEY_BYTES = 20;
    private static final int EXPIRY_BYTES = 16;
    static final int PACKED_ELEMENT_BYTES = 2;

    /// The allocator rounds sizes up by about this part.
    private static final int ROUNDING_PART = 20;

    /// A larger block takes whole pages.
    private static final int SLAB_BYTES_MAX = 8192;

    private static final int PAGE_BYTES = 4096;

    private long snapshotBytes;
    private long logBytes;
    private byte[] key = {};
    private CollectionSize collection = new CollectionSize();

    /// Of the hashes, sets and sorted sets before the current key.
    private long collectionBytes;

    private long growthBytes;

    private long sketchBytes;
    private boolean sketchIsNext;

    /// {@return the memory of the snapshot's keys}
    public long snapshotBytes() {
        return rounded(snapshotBytes) + sketchBytes + collectionBytes + collection.bytes();
    }

    /// {@return how much more memory the snapshot's keys may need than on their source}
    long growthBytes() {
        return growthBytes + collection.growthBytes();
    }

    /// {@return the size of the logged commands} They may overwrite or delete each other, so this
    /// says little about memory.
    public long logBytes() {
        return logBytes;
    }

    void addLogged(List<byte[]> command) {
        logBytes += KEY_BYTES + bytes(command, 1, 1);
    }

    /// Counts the next RESTORE with this size instead of that of its payload.
    public void expectSketch(long bytes) {
        sketchBytes +=
                bytes > SLAB_BYTES_MAX
                        ? Math.ceilDiv(bytes, PAGE_BYTES) * PAGE_BYTES
                        : rounded(bytes);
        sketchIsNext = true;
    }

    /// {@return the memory of the snapshot's sketches}
    long sketchBytes() {
        return sketchBytes;
    }

    /// Counts a command that rebuilds a part of a key. Those of one key follow each other.
    public void addRebuilding(List<byte[]> command) {
        String name = CommandText.name(command);
        if (name.equals("UNLINK")) {
            // A temporary name is used for one key after another.
            key = new byte[0];
        }
        if (name.equals("XGROUP") || name.equals("UNLINK") || name.equals("RENAMENX")) {
            return;
        }
        if (!Arrays.equals(key, command.get(1))) {
            key = command.get(1);
            collectionBytes += collection.bytes();
            growthBytes += collection.growthBytes();
            collection = new CollectionSize();
            snapshotBytes += KEY_BYTES + key.length;
        }
        if (collection.add(name, command)) {
            return;
        }
        int words = command.size() - 2;
        snapshotBytes +=
                switch (name) {
                    case "SET", "SETNX" -> bytes(command, 2, 1);
                    case "SETRANGE" -> bytes(command, 3, 1);
                    case "RESTORE", "RESTORE-ASKING" -> {
                        long bytes = sketchIsNext ? 0 : bytes(command, 3, 1);
                        sketchIsNext = false;
                        yield bytes;
                    }
                    case "ARMSET" -> bytes(command, 3, 2) + (long) words * PACKED_ELEMENT_BYTES;
                    case "RPUSH" -> bytes(command, 2, 1) + (long) words * PACKED_ELEMENT_BYTES;
                    // Entries share their field names.
                    case "XADD" -> bytes(command, 4, 2) + (long) words * PACKED_ELEMENT_BYTES;
                    default -> EXPIRY_BYTES;
                };
    }

    static long rounded(long bytes) {
        return bytes + bytes / ROUNDING_PART;
    }

    private static long bytes(List<byte[]> command, int first, int step) {
        long bytes = 0;
        for (int i = first; i < command.size(); i += step) {
            bytes += command.get(i).length;
        }
        return bytes;
    }
}
