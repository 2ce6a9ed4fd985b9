// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.store.value.array.ArrayCursor;
import dev.dunlin.store.value.array.ArrayValue;

/// Copies an array in the order of its indexes, and forwards the changes below the index that it has reached.
///
/// Thread: owned by the node's loop.
final class ArrayCopy extends ValueCopy {
    private static final long ALL_READ = ArrayValue.INDEX_MAX + 1;

    /// Unsigned.
    private long next;

    ArrayCopy(CommandContext context, ChangeBudget budget) {
        super(context, budget);
    }

    @Override
    public void arraySet(long index, long text, int bytes) {
        if (Long.compareUnsigned(index, next) < 0) {
            changes.add(SliceOperation.ARMSET, Long.toUnsignedString(index), text(text, bytes));
        } else {
            owe(2L * Slice.WORD_BYTES + bytes);
        }
    }

    @Override
    public void arrayRemoved(long low, long high) {
        if (Long.compareUnsigned(low, next) < 0) {
            changes.add(
                    SliceOperation.ARDELRANGE,
                    Long.toUnsignedString(low),
                    Long.toUnsignedString(high));
        }
    }

    @Override
    boolean read(Slice slice, int ref) {
        ArrayValue array = context.values().arrays().open(ref);
        if (next != ALL_READ) {
            for (ArrayCursor element = array.range(next, ArrayValue.INDEX_MAX); element.next(); ) {
                if (slice.isFull()) {
                    next = element.index();
                    return false;
                }
                slice.extend(SliceOperation.ARMSET);
                slice.word(Long.toUnsignedString(element.index()));
                slice.word(element.address(), element.bytes());
            }
            next = ALL_READ;
        }
        slice.add(SliceOperation.ARSEEK, Long.toUnsignedString(array.nextInsertion()));
        return true;
    }
}
