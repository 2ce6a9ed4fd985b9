// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.durability.ReplyBarrier;
import dev.dunlin.node.loop.BufferMemory;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// What the first replies of a client's queued batches depend on.
///
/// The replies of a batch wait together for its last write. If a failover undoes that write, the earlier ones may still have survived,
/// and their client must learn that (ADR 142). Positions count all bytes that the connection has sent or queued.
///
/// Thread: owned by the node's loop.
final class BatchPrefixes {
    // A prefix is three longs: the position of its batch, that of its own end, and its dependence.
    private static final int END_AT = Long.BYTES;
    private static final int DEPENDENCE_AT = 2 * Long.BYTES;
    private static final int PREFIX_BYTES = 3 * Long.BYTES;

    private static final int FIRST_BYTES = 16 * PREFIX_BYTES;

    /// The first replies of a batch.
    record Prefix(long bytes, long dependence) {}

    /// In the order of their ends. Null while there are none, so that other connections keep no memory.
    private @Nullable ByteBuf prefixes;

    /// Notes that the replies from the start of a batch up to `end` have this dependence.
    void add(long start, long end, long dependence) {
        ByteBuf all = prefixes;
        if (all != null) {
            int last = all.writerIndex() - PREFIX_BYTES;
            if (all.getLongLE(last + DEPENDENCE_AT) == dependence && all.getLongLE(last) == start) {
                all.setLongLE(last + END_AT, end);
                return;
            }
        }
        withRoom().writeLongLE(start).writeLongLE(end).writeLongLE(dependence);
    }

    private ByteBuf withRoom() {
        ByteBuf all = prefixes;
        if (all != null && all.writableBytes() >= PREFIX_BYTES) {
            return all;
        }
        ByteBuf larger =
                BufferMemory.required(FIRST_BYTES + (all == null ? 0 : 2 * all.readableBytes()));
        if (all != null) {
            larger.writeBytes(all);
            all.release();
        }
        prefixes = larger;
        return larger;
    }

    /// Forgets the prefixes that end at `position` or before it.
    void sent(long position) {
        ByteBuf all = prefixes;
        if (all == null) {
            return;
        }
        if (all.getLongLE(all.writerIndex() - PREFIX_BYTES + END_AT) <= position) {
            all.release();
            prefixes = null;
            return;
        }
        while (all.getLongLE(all.readerIndex() + END_AT) <= position) {
            all.skipBytes(PREFIX_BYTES);
        }
    }

    /// {@return the longest run of replies from `position` on that the barrier does not abort; null if there is none} It stays within the
    /// batch at that position.
    @Nullable Prefix longestAt(long position, ReplyBarrier barrier) {
        sent(position);
        ByteBuf all = prefixes;
        if (all == null) {
            return null;
        }
        Prefix longest = null;
        for (int at = all.readerIndex(); at < all.writerIndex(); at += PREFIX_BYTES) {
            long dependence = all.getLongLE(at + DEPENDENCE_AT);
            if (all.getLongLE(at) > position
                    || barrier.checkWrites(dependence) == ReplyBarrier.Decision.ABORT) {
                break;
            }
            longest = new Prefix(all.getLongLE(at + END_AT) - position, dependence);
        }
        return longest;
    }

    long memoryBytes() {
        return prefixes == null ? 0 : prefixes.capacity();
    }
}
