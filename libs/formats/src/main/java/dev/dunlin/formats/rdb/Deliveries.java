// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import dev.dunlin.formats.memory.MappedBuffer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;

/// The pending entries of one consumer group, until their consumers are read. Millions of them do not fit into the Java heap.
///
/// ```
/// | ms i64 | seq i64 | delivery time i64 | delivery count i64 | the next, with a higher id ...
/// ```
///
/// Thread: one reader.
final class Deliveries {
    private static final int SEQ = 8;
    private static final int TIME = 16;
    private static final int COUNT = 24;
    private static final int ROW_BYTES = 32;
    private static final int HEAP_BYTES_MAX = 1 << 20;

    private ByteBuf rows = Unpooled.buffer(0);

    void add(StreamPart.Pending pending) throws IOException {
        if (rows.hasArray() && rows.writerIndex() > HEAP_BYTES_MAX) {
            rows = MappedBuffer.longest().writeBytes(rows);
        }
        if (rows.maxWritableBytes() < ROW_BYTES * pending.deliveries().length) {
            throw new IOException(
                    "a group with more than "
                            + rows.writerIndex() / ROW_BYTES
                            + " pending entries cannot be written as commands");
        }
        for (int i = 0; i < pending.deliveries().length; i++) {
            rows.writeLong(pending.ids()[2 * i])
                    .writeLong(pending.ids()[2 * i + 1])
                    .writeLong(pending.deliveredMs()[i])
                    .writeLong(pending.deliveries()[i]);
        }
    }

    /// {@return the row of an id that was added}
    int find(long ms, long seq) {
        int low = 0;
        int high = rows.writerIndex() / ROW_BYTES - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (ValueCommands.compare(
                            rows.getLong(middle * ROW_BYTES),
                            rows.getLong(middle * ROW_BYTES + SEQ),
                            ms,
                            seq)
                    < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    long deliveredMs(int row) {
        return rows.getLong(row * ROW_BYTES + TIME);
    }

    long count(int row) {
        return rows.getLong(row * ROW_BYTES + COUNT);
    }

    void clear() {
        rows.release();
        rows = Unpooled.buffer(0);
    }
}
