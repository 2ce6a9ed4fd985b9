// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.store.value.collection.ListBookmark;
import dev.dunlin.store.value.collection.ListValue;
import java.util.function.BiConsumer;

/// Copies a list. The target has one range of it, so pushes and pops only change four numbers.
///
/// ```
/// source                  | unsentFirst | sent | the rest |
/// target                  | poppedFirst | sent | poppedLast |
/// ```
///
/// Thread: owned by the node's loop.
final class ListCopy extends ValueCopy {
    private final ListBookmark bookmark;
    private long unsentFirst;
    private long sent;
    private long poppedFirst;
    private long poppedLast;

    /// What the running LREM has removed from the range that was sent.
    private byte[] match = {};

    private long matches;

    ListCopy(CommandContext context, ChangeBudget budget) {
        super(context, budget);
        bookmark = new ListBookmark(context.keyspace().chains());
    }

    @Override
    public void listPushed(boolean first, int bytes) {
        owe((long) Slice.WORD_BYTES + bytes);
        if (first) {
            unsentFirst++;
            bookmark.pushedFirst();
        }
    }

    @Override
    public void listTrimming(boolean first, long elements, long count) {
        bookmark.trimming(first, elements, count);
        long unsent = first ? unsentFirst : count - unsentFirst - sent;
        long popped = Math.clamp(elements - unsent, 0, sent);
        sent -= popped;
        if (first) {
            poppedFirst += popped;
            unsentFirst = Math.max(0, unsentFirst - elements);
        } else {
            poppedLast += popped;
            unsentFirst = Math.min(unsentFirst, count - elements);
        }
    }

    @Override
    public void listSet(long index, long text, int bytes) {
        if (changesSent(index)) {
            changes.add(SliceOperation.LSET, index - unsentFirst, text(text, bytes));
        }
    }

    @Override
    public void listInserted(
            long index, boolean behind, long pivot, int pivotBytes, long text, int bytes) {
        if (changesSent(index)) {
            changes.add(
                    SliceOperation.LINSERT,
                    behind ? "AFTER" : "BEFORE",
                    text(pivot, pivotBytes),
                    text(text, bytes));
            sent++;
        } else {
            owe((long) Slice.WORD_BYTES + bytes);
            unsentFirst += index < unsentFirst ? 1 : 0;
        }
    }

    @Override
    public void listMatchRemoved(long index, long text, int bytes) {
        if (changesSent(index)) {
            if (matches++ == 0) {
                match = text(text, bytes);
            }
            sent--;
        } else if (index < unsentFirst) {
            unsentFirst--;
        }
    }

    @Override
    public void listMatchesRemoved(boolean first) {
        if (matches > 0) {
            changes.add(SliceOperation.LREM, first ? matches : -matches, match);
            match = new byte[0];
            matches = 0;
        }
    }

    /// Prepares for a change inside the list. {@return whether the target has that element}
    private boolean changesSent(long index) {
        bookmark.clear();
        boolean wasSent = index >= unsentFirst && index < unsentFirst + sent;
        if (wasSent) {
            trim(changes::add);
        }
        return wasSent;
    }

    private void trim(BiConsumer<SliceOperation, Object[]> to) {
        if (poppedFirst + poppedLast > 0) {
            to.accept(SliceOperation.LTRIM, new Object[] {poppedFirst, -1 - poppedLast});
            poppedFirst = 0;
            poppedLast = 0;
        }
    }

    @Override
    boolean read(Slice slice, int ref) {
        trim(slice::add);
        ListValue list = context.values().lists().open(ref);
        boolean more = unsentFirst > 0 && list.seek(unsentFirst - 1);
        for (; more && !slice.isFull(); more = list.previous()) {
            push(slice, SliceOperation.LPUSH, list);
            unsentFirst--;
        }
        if (more) {
            return false;
        }
        for (more = list.seek(sent, bookmark); more && !slice.isFull(); more = list.next()) {
            push(slice, SliceOperation.RPUSH, list);
        }
        if (more) {
            list.mark(sent, bookmark);
        } else {
            bookmark.clear();
        }
        return !more;
    }

    private void push(Slice slice, SliceOperation end, ListValue list) {
        list.show();
        slice.extend(end);
        slice.word(list.elementAddress(), list.elementBytes());
        sent++;
    }
}
