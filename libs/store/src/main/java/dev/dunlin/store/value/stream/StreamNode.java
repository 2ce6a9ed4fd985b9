// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.stream;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.value.encoding.ListpackEncoding;
import dev.dunlin.store.value.encoding.Pack;

/// How one node of a stream is laid out.
///
/// ```
/// 0        8         16         20            24               28          32
/// | u64 ms | u64 seq | u32 live | u32 deleted | u32 file bytes | u32 first | n | field 1 ... field n | entry | entry ...
/// ```
///
/// The id is big-endian, as in an RDB file. It is that of the first entry that was ever added to the node, and so are the fields, which are
/// called the master's. They and `n` are elements as in a [Pack]. `first` is the position of the first [StreamEntry].
///
/// `file bytes` is what fields and entries take in a [StreamListpack]. With it a node is full exactly when Redis's would be, which decides what
/// `XTRIM ~` removes.
///
/// Thread: stateless; nodes belong to the node's loop.
public final class StreamNode {
    /// Bytes of the id, with which a node begins.
    public static final int ID_BYTES = 16;

    static final int HEADER_BYTES = 32;

    private static final int LIVE = 16;
    private static final int DELETED = 20;
    private static final int FILE_BYTES = 24;
    private static final int FIRST = 28;

    private StreamNode() {}

    /// Begins a node without entries, and returns the address for the master's fields.
    static long begin(long content, long ms, long seq, int fields) {
        Memory.putLong(content, Long.reverseBytes(ms));
        Memory.putLong(content + Long.BYTES, Long.reverseBytes(seq));
        Memory.putInt(content + LIVE, 0);
        Memory.putInt(content + DELETED, 0);
        return ListpackEncoding.writeInteger(content + HEADER_BYTES, fields);
    }

    /// Notes that the master's fields end at the address `end`, and how many bytes they take in a listpack.
    static void endFields(long content, long end, int fileBytes) {
        Memory.putInt(content + FIRST, (int) (end - content));
        Memory.putInt(content + FILE_BYTES, fileBytes);
    }

    /// Counts a new entry, which takes `fileBytes` in a listpack.
    static void countAdded(long content, int fileBytes) {
        Memory.putInt(content + LIVE, live(content) + 1);
        Memory.putInt(content + FILE_BYTES, fileBytes(content) + fileBytes);
    }

    static void countDeleted(long content) {
        Memory.putInt(content + LIVE, live(content) - 1);
        Memory.putInt(content + DELETED, deleted(content) + 1);
    }

    static long ms(long content) {
        return Long.reverseBytes(Memory.getLong(content));
    }

    static long seq(long content) {
        return Long.reverseBytes(Memory.getLong(content + Long.BYTES));
    }

    /// {@return how many entries are not deleted}
    public static int live(long content) {
        return Memory.getInt(content + LIVE);
    }

    static int deleted(long content) {
        return Memory.getInt(content + DELETED);
    }

    static int fileBytes(long content) {
        return Memory.getInt(content + FILE_BYTES);
    }

    /// {@return how many fields the master has}
    static int fields(long content) {
        return (int) Pack.integer(content, HEADER_BYTES);
    }

    static int firstField(long content) {
        return Pack.next(content, HEADER_BYTES);
    }

    static int firstEntry(long content) {
        return Memory.getInt(content + FIRST);
    }
}
