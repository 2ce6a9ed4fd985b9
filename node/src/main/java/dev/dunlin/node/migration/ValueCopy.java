// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.store.keyspace.TimedHash;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.keyspace.ValueObserver;
import dev.dunlin.store.keyspace.ValueType;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.Values;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What the target of a migration lacks of one long value. It reads the value in slices, and observes the changes of what it has read.
///
/// Thread: owned by the node's loop.
abstract sealed class ValueCopy implements ValueObserver
        permits StringCopy, TableCopy, ListCopy, ArrayCopy, StreamCopy {
    /// What the objects of one change take besides its texts.
    static final int CHANGE_BYTES = 200;

    private record Change(long bytes, Consumer<Slice> writer) {}

    /// Changes that the target must apply in their order.
    final class Changes {
        private final Queue<Change> queue = new ArrayDeque<>();

        /// @param arguments see [Slice#add]
        void add(SliceOperation operation, Object... arguments) {
            long bytes = CHANGE_BYTES;
            for (Object argument : arguments) {
                bytes += Slice.WORD_BYTES + (argument instanceof byte[] text ? text.length : 0);
            }
            if (keep(bytes)) {
                owe(bytes);
                queue.add(new Change(bytes, slice -> slice.add(operation, arguments)));
            }
        }

        /// {@return whether all have been written}
        boolean writeTo(Slice slice) {
            while (!queue.isEmpty() && !slice.isFull()) {
                Change change = queue.remove();
                change.writer.accept(slice);
                release(change.bytes);
            }
            return queue.isEmpty();
        }
    }

    final CommandContext context;

    /// These are sent before anything more is read.
    final Changes changes = new Changes();

    private final ChangeBudget budget;
    private long keptBytes;
    private long lagBytes;
    private boolean outdated;

    ValueCopy(CommandContext context, ChangeBudget budget) {
        this.context = context;
        this.budget = budget;
    }

    /// {@return a copy of an entry's value, or null if no commands can build that value}
    static @Nullable ValueCopy of(CommandContext context, int ref, ChangeBudget budget) {
        int kind = Entry.kind(context.entry(ref));
        return switch (ValueType.of(kind)) {
            case STRING -> new StringCopy(context, budget);
            case HASH, SET, SORTED_SET ->
                    ValueKind.hasTable(kind) ? new TableCopy(context, budget) : null;
            case LIST -> ValueKind.hasChain(kind) ? new ListCopy(context, budget) : null;
            case ARRAY -> new ArrayCopy(context, budget);
            case STREAM ->
                    StreamCopy.ofStream(context, budget, context.values().streams().open(ref));
            case SKETCH, VECTOR_SET, JSON -> null;
        };
    }

    /// {@return what [SliceOperation#LENGTH] compares} It is -1 for a hash whose fields may expire at other instants on the target.
    static long length(CommandContext context, int ref) {
        Values values = context.values();
        int kind = Entry.kind(context.entry(ref));
        return switch (ValueType.of(kind)) {
            case STRING -> Entry.valueBytes(context.entry(ref));
            case HASH -> TimedHash.is(kind) ? -1 : values.hashes().open(ref).count();
            case SET -> values.sets().open(ref).count();
            case SORTED_SET -> values.sortedSets().open(ref).count();
            case LIST -> values.lists().open(ref).count();
            case ARRAY -> values.arrays().open(ref).count();
            case STREAM -> values.streams().open(ref).length();
            case SKETCH, VECTOR_SET, JSON -> -1;
        };
    }

    /// Fills a slice. {@return whether the target has the whole value with it}
    final boolean fill(Slice slice, int ref) {
        boolean complete = changes.writeTo(slice) && read(slice, ref);
        lagBytes = complete ? 0 : Math.max(0, lagBytes - Slice.WORK_BYTES / 2);
        return complete;
    }

    /// Same as [#fill], when no [#changes] are left.
    abstract boolean read(Slice slice, int ref);

    /// {@return the work that writes have caused beyond half of each slice} The copy ends if this stays bounded.
    final long lagBytes() {
        return lagBytes;
    }

    /// Counts the work that a change causes.
    final void owe(long bytes) {
        lagBytes += bytes;
    }

    /// {@return whether the value must be sent again from its beginning}
    final boolean isOutdated() {
        return outdated;
    }

    @Override
    public final void replaced() {
        outdated = true;
    }

    /// Takes heap for a change. {@return false if there is none; the copy is outdated then}
    final boolean keep(long bytes) {
        outdated = outdated || !budget.take(bytes);
        keptBytes += outdated ? 0 : bytes;
        return !outdated;
    }

    final void release(long bytes) {
        keptBytes -= bytes;
        budget.giveBack(bytes);
    }

    /// {@return a text for a change} If it exceeds the budget, it is empty and the copy is outdated.
    final byte[] text(long address, int bytes) {
        byte[] text = new byte[keep(bytes) ? bytes : 0];
        release(text.length);
        Memory.copyOut(address, text, 0, text.length);
        return text;
    }

    void close() {
        release(keptBytes);
    }
}
