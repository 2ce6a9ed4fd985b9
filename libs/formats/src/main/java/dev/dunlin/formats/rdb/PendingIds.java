// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.formats.rdb;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/// The pending entries of the consumer group that is being read, to check that each has exactly one owner. There may be millions.
///
/// ```
/// | ms i64 | seq i64 | has an owner u8 | the next, with a higher id ...
/// ```
///
/// Thread: one reader.
final class PendingIds {
    private static final int SEQ = 8;
    private static final int OWNED = 16;
    private static final int ROW_BYTES = 17;

    private final RdbDecoder decoder;
    private ByteBuf rows = Unpooled.buffer(0);
    private int unowned;

    PendingIds(RdbDecoder decoder) {
        this.decoder = decoder;
    }

    void clear() {
        rows.clear();
        unowned = 0;
    }

    /// Adds an id. All servers write them in ascending order.
    void add(long ms, long seq) throws RdbFormatException {
        int order = count() == 0 ? -1 : compare(count() - 1, ms, seq);
        if (order >= 0) {
            throw decoder.corrupt(
                    order == 0
                            ? "stream: a pending entry twice in its group"
                            : "stream: pending entries out of order");
        }
        rows = decoder.memory().growTable(rows, ROW_BYTES);
        if (rows.maxWritableBytes() < ROW_BYTES) {
            throw decoder.corrupt("stream: more than " + count() + " pending entries in a group");
        }
        rows.writeLong(ms).writeLong(seq).writeBoolean(false);
        unowned++;
    }

    /// {@return whether the id was there without an owner; it has one now}
    boolean own(long ms, long seq) {
        int low = 0;
        int high = count() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = compare(middle, ms, seq);
            if (order < 0) {
                low = middle + 1;
            } else if (order > 0) {
                high = middle - 1;
            } else if (rows.getBoolean(middle * ROW_BYTES + OWNED)) {
                return false;
            } else {
                rows.setBoolean(middle * ROW_BYTES + OWNED, true);
                unowned--;
                return true;
            }
        }
        return false;
    }

    boolean allHaveOwners() {
        return unowned == 0;
    }

    private int count() {
        return rows.writerIndex() / ROW_BYTES;
    }

    private int compare(int row, long ms, long seq) {
        int order = Long.compareUnsigned(rows.getLong(row * ROW_BYTES), ms);
        return order != 0 ? order : Long.compareUnsigned(rows.getLong(row * ROW_BYTES + SEQ), seq);
    }
}
