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
    private static final int PACKED_ELEMENT_BYTES = 2;
    private static final int TABLE_ELEMENT_BYTES = 14;
    private static final int SCORE_BYTES = 8;

    /// A hash, set or sorted set with more elements is a table, by default.
    private static final int PACKED_ELEMENTS_MAX = 128;

    /// The allocator rounds sizes up by about this part.
    private static final int ROUNDING_PART = 20;

    private long snapshotBytes;
    private long logBytes;
    private byte[] key = {};
    private long elements;

    /// {@return the memory of the snapshot's keys}
    public long snapshotBytes() {
        return snapshotBytes + snapshotBytes / ROUNDING_PART;
    }

    /// {@return the size of the logged commands} They may overwrite or delete each other, so this
    /// says little about memory.
    public long logBytes() {
        return logBytes;
    }

    void addLogged(List<byte[]> command) {
        logBytes += KEY_BYTES + bytes(command, 1, 1);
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
            elements = 0;
            snapshotBytes += KEY_BYTES + key.length;
        }
        int words = command.size() - 2;
        snapshotBytes +=
                switch (name) {
                    case "SET", "SETNX" -> bytes(command, 2, 1);
                    case "SETRANGE", "RESTORE", "RESTORE-ASKING" -> bytes(command, 3, 1);
                    case "RPUSH" -> bytes(command, 2, 1) + (long) words * PACKED_ELEMENT_BYTES;
                    case "SADD" -> bytes(command, 2, 1) + overhead(words);
                    case "HMSET" -> bytes(command, 2, 1) + overhead(words / 2);
                    case "ZADD" ->
                            bytes(command, 3, 2)
                                    + overhead(words / 2)
                                    + (long) (words / 2) * SCORE_BYTES;
                    // Entries share their field names.
                    case "XADD" -> bytes(command, 4, 2) + (long) words * PACKED_ELEMENT_BYTES;
                    default -> EXPIRY_BYTES;
                };
    }

    private long overhead(int added) {
        elements += added;
        return (long) added
                * (elements > PACKED_ELEMENTS_MAX ? TABLE_ELEMENT_BYTES : PACKED_ELEMENT_BYTES);
    }

    private static long bytes(List<byte[]> command, int first, int step) {
        long bytes = 0;
        for (int i = first; i < command.size(); i += step) {
            bytes += command.get(i).length;
        }
        return bytes;
    }
}
