// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.store.offheap.Entry;
import java.util.BitSet;

/// Copies a string page by page. A page that is written is sent again.
///
/// Thread: owned by the node's loop.
final class StringCopy extends ValueCopy {
    private static final int PAGE_BYTES = 1024;

    /// The end of the year 9999.
    private static final long FAR_FUTURE_MS = 253_402_300_799_000L;

    private final BitSet sentPages = new BitSet();
    private int bytesAtTarget;

    StringCopy(CommandContext context, ChangeBudget budget) {
        super(context, budget);
    }

    @Override
    public void bytesChanged(long offset, int bytes) {
        int first = (int) (offset / PAGE_BYTES);
        owe(bytes + (sentPages.get(first) ? PAGE_BYTES : 0L));
        sentPages.clear(first, (int) Math.ceilDiv(offset + bytes, PAGE_BYTES));
    }

    @Override
    boolean read(Slice slice, int ref) {
        long entry = context.entry(ref);
        int bytes = Entry.valueBytes(entry);
        // The target copies a string whenever it grows or gets its first TTL, so both happen first.
        if (bytesAtTarget == 0 && Entry.expires(entry)) {
            write(slice, entry, 0, 1);
            slice.add(SliceOperation.PEXPIREAT, FAR_FUTURE_MS);
        }
        if (bytesAtTarget < bytes) {
            write(slice, entry, bytes - 1L, bytes);
            bytesAtTarget = bytes;
        }
        for (int page = sentPages.nextClearBit(0);
                (long) page * PAGE_BYTES < bytes;
                page = sentPages.nextClearBit(page)) {
            if (slice.isFull()) {
                return false;
            }
            int end = page + 1;
            while (end - page < Slice.WORK_BYTES / PAGE_BYTES && !sentPages.get(end)) {
                end++;
            }
            write(slice, entry, (long) page * PAGE_BYTES, Math.min(bytes, (long) end * PAGE_BYTES));
            sentPages.set(page, end);
        }
        return true;
    }

    private static void write(Slice slice, long entry, long from, long to) {
        slice.add(SliceOperation.SETRANGE, from);
        slice.word(Entry.value(entry) + from, (int) (to - from));
    }
}
