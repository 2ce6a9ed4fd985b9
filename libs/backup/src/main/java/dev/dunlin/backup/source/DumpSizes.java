// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.source;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.OptionalLong;
import java.util.SequencedMap;

/// Remembers the last DUMP of one server's large keys. A size in memory is often several times that of the reply, so it would refuse
/// keys that are known to fit.
///
/// Thread: one at a time.
public final class DumpSizes {
    private static final int KEYS_MAX = 1024;
    private static final int NAME_BYTES_MAX = 4096;

    private record Key(int database, ByteBuffer name) {}

    private record Dump(long memoryBytes, long replyBytes) {}

    /// The oldest is first.
    private final SequencedMap<Key, Dump> dumps = new LinkedHashMap<>();

    public void onDumped(int database, byte[] name, long memoryBytes, long replyBytes) {
        var key = new Key(database, ByteBuffer.wrap(name));
        if (memoryBytes <= ReadBudgetRules.ORDINARY_BYTES_MAX || replyBytes == 0) {
            dumps.remove(key);
        } else if (name.length <= NAME_BYTES_MAX) {
            dumps.putLast(key, new Dump(memoryBytes, replyBytes));
            if (dumps.size() > KEYS_MAX) {
                dumps.pollFirstEntry();
            }
        }
    }

    /// {@return the size of the last reply; empty if the key is not known as a large one}
    public OptionalLong last(int database, byte[] name) {
        Dump dump = dumps.get(new Key(database, ByteBuffer.wrap(name)));
        return dump == null ? OptionalLong.empty() : OptionalLong.of(dump.replyBytes);
    }

    /// {@return how large the next reply may be} What the key has grown by counts in full.
    public long expected(int database, byte[] name, long memoryBytes) {
        Dump dump = dumps.get(new Key(database, ByteBuffer.wrap(name)));
        return dump == null
                ? memoryBytes
                : Math.min(
                        memoryBytes, dump.replyBytes + Math.max(0, memoryBytes - dump.memoryBytes));
    }
}
