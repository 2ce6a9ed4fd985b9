// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.MappedBuffer;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The native memory in which a reader keeps what may be too long for the Java heap.
///
/// An element of a collection has at most two strings, so the last two long strings are kept, and older ones are freed.
///
/// Thread: one reader.
final class ReaderMemory {
    private static final int STRINGS_KEPT = 2;

    private final ArrayDeque<ByteBuf> strings = new ArrayDeque<>(STRINGS_KEPT);
    private @Nullable ByteBuf table;

    /// {@return an empty buffer for a long string}
    ByteBuf forString(int bytes) {
        return keep(MappedBuffer.allocate(bytes));
    }

    /// {@return a string that is being built, with room for `more` bytes: `string` itself, or a copy in native memory once it is long}
    ByteBuf growString(ByteBuf string, long more) {
        return outgrowsHeap(string, more)
                ? keep(MappedBuffer.longest()).writeBytes(string)
                : string;
    }

    /// Same as [#growString] for a table of the reader's own. It replaces the previous table.
    ByteBuf growTable(ByteBuf current, long more) {
        if (!outgrowsHeap(current, more)) {
            return current;
        }
        freeTable();
        table = MappedBuffer.longest().writeBytes(current);
        return table;
    }

    private static boolean outgrowsHeap(ByteBuf buffer, long more) {
        return !buffer.hasMemoryAddress() && buffer.writerIndex() + more >= Blob.LONG_BYTES;
    }

    private ByteBuf keep(ByteBuf string) {
        if (strings.size() == STRINGS_KEPT) {
            strings.remove().release();
        }
        strings.add(string);
        return string;
    }

    /// {@return the long strings that are valid now; they stay so until the caller releases them}
    List<ByteBuf> retainStrings() {
        return strings.stream().map(ByteBuf::retain).toList();
    }

    /// Frees everything. The reader may go on with another value.
    void free() {
        while (!strings.isEmpty()) {
            strings.remove().release();
        }
        freeTable();
    }

    private void freeTable() {
        if (table != null) {
            table.release();
            table = null;
        }
    }
}
