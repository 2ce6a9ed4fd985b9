// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.node.command.services.SliceStep;
import dev.dunlin.store.offheap.Entry;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// A long value on its way to another Dunlin node, one [Slice] in each RESTORE. It observes the value until [#close].
///
/// Thread: owned by the node's loop.
final class SlicedKey {
    /// A longer slice has a long element, and takes several batches.
    private static final int UNSPLIT_BYTES_MAX = 4 * KeyBatch.BYTES;

    enum Progress {
        /// The command is not complete, so nothing else may be sent before the next call.
        PIECE,
        /// A slice was sent, and more are due.
        MORE,
        /// A slice was sent, with which the target has the value as it is now.
        CAUGHT_UP,
        /// The value was deleted or replaced, and nothing was sent.
        OUTDATED,
        /// An element exceeds the target's limit, and nothing was sent.
        TOO_LONG
    }

    private final CommandContext context;
    private final KeyName name;
    private final ValueCopy value;
    private final SliceStep step;
    private final TargetLimit limit;
    private @Nullable ByteBuf unsent;
    private boolean begun;
    private boolean hadTtl;

    private SlicedKey(
            CommandContext context,
            KeyName name,
            ValueCopy value,
            SliceStep step,
            TargetLimit limit) {
        this.context = context;
        this.name = name;
        this.value = value;
        this.step = step;
        this.limit = limit;
    }

    /// {@return the transfer of an entry, or null if it must go in one RESTORE}
    ///
    /// @param step [SliceStep#APPLY] or [SliceStep#ADD]
    static @Nullable SlicedKey of(
            CommandContext context,
            KeyName name,
            int ref,
            SliceStep step,
            TargetLimit limit,
            ChangeBudget budget) {
        ValueCopy value = limit.takesSlices() ? ValueCopy.of(context, ref, budget) : null;
        if (value == null) {
            return null;
        }
        if (value.isOutdated()) {
            // The names of its groups exceed the budget.
            value.close();
            return null;
        }
        context.keyspace().database(name.database()).observe(ref, value);
        return new SlicedKey(context, name, value, step, limit);
    }

    KeyName name() {
        return name;
    }

    /// See [ValueCopy#lagBytes].
    long lagBytes() {
        return value.lagBytes();
    }

    /// See [ValueCopy#isOutdated].
    boolean isOutdated() {
        return value.isOutdated();
    }

    /// {@return whether the key had a TTL at any slice}
    boolean hadTtl() {
        return hadTtl;
    }

    /// Adds the next slice, or the next piece of a long one.
    ///
    /// @param last whether clients cannot change the key any more. Only then does the target get the TTL, or its copy might expire first
    Progress advance(KeyBatch batch, boolean last) {
        boolean complete = false;
        if (unsent == null) {
            int ref = batch.findStored(name);
            if (value.isOutdated() || ref == CommandContext.MISSING) {
                return Progress.OUTDATED;
            }
            var slice = new Slice();
            try {
                complete = fill(slice, ref, last);
            } catch (IndexOutOfBoundsException full) {
                return Progress.TOO_LONG;
            } finally {
                unsent = slice.payload();
            }
            if (!limit.allows(name, unsent.readableBytes())) {
                return Progress.TOO_LONG;
            }
            batch.beginSlice(name, unsent.readableBytes());
        }
        if (unsent.readableBytes() > UNSPLIT_BYTES_MAX) {
            batch.piece(unsent);
            return Progress.PIECE;
        }
        batch.payload().writeBytes(unsent);
        batch.endSlice(step);
        releaseUnsent();
        return complete ? Progress.CAUGHT_UP : Progress.MORE;
    }

    private boolean fill(Slice slice, int ref, boolean last) {
        if (!begun) {
            slice.add(SliceOperation.DEL);
            begun = true;
        }
        long entry = context.entry(ref);
        hadTtl |= Entry.expires(entry);
        if (!value.fill(slice, ref)) {
            return false;
        }
        long length = ValueCopy.length(context, ref);
        if (length >= 0) {
            slice.add(SliceOperation.LENGTH, length);
        }
        if (last && Entry.expires(entry)) {
            slice.add(SliceOperation.PEXPIREAT, Entry.expireAtMs(entry));
        } else if (last) {
            slice.add(SliceOperation.PERSIST);
        }
        return true;
    }

    private void releaseUnsent() {
        if (unsent != null) {
            unsent.release();
            unsent = null;
        }
    }

    void close() {
        context.keyspace().database(name.database()).stopObserving(name.name(), value);
        value.close();
        releaseUnsent();
    }
}
