// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.store.keyspace.GroupIndex;
import dev.dunlin.store.value.stream.StreamCursor;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Deletes entries of a stream one by one, for one command, and logs that in words that every Redis understands: XACK and XDEL.
final class StreamDeletions {
    static final int DELETED = 1;
    static final int REFERENCED = 2;
    static final int MISSING = -1;

    private static final byte[] XDEL = "XDEL".getBytes(US_ASCII);
    private static final byte[] XACK = "XACK".getBytes(US_ASCII);

    private final CommandContext ctx;
    private final StreamValue stream;
    private final References rule;
    private final List<byte[]> deleted = new ArrayList<>();

    /// Ids that groups have forgotten, by the group's name.
    private final Map<String, List<byte[]>> forgotten = new LinkedHashMap<>();

    private final StreamId known = new StreamId();
    private final StreamId current = new StreamId();
    private final IntPredicate hasPending = this::hasPending;
    private final IntPredicate collectHolder = this::collectHolder;

    /// Null if the rule does not look at groups.
    private final @Nullable GroupIndex index;

    /// The groups that have the current entry pending.
    private int[] holders = {};

    private int holderCount;
    private boolean acknowledged;
    private boolean first;
    private boolean marksDeleted = true;
    private int count;

    StreamDeletions(CommandContext ctx, StreamValue stream, References rule) {
        this.ctx = ctx;
        this.stream = stream;
        this.rule = rule;
        this.index = rule == References.KEEP ? null : stream.groups().index();
    }

    /// Says that the entries are trimmed. Redis does not count that for the highest deleted id. A primary does, because it logs XDEL.
    StreamDeletions trimming() {
        marksDeleted = !ctx.client().fromPrimary();
        return this;
    }

    /// {@return [#DELETED], [#REFERENCED] or [#MISSING]}
    int delete(StreamId id) {
        current.set(id);
        if (!release()) {
            return REFERENCED;
        }
        if (!stream.delete(id.ms(), id.seq())) {
            return MISSING;
        }
        countDeleted();
        return DELETED;
    }

    /// Same as [#delete] for the entry that a cursor shows; see [StreamValue#deleteShown].
    void deleteShown(StreamCursor cursor) {
        current.set(cursor.ms(), cursor.seq());
        if (release()) {
            stream.deleteShown(cursor);
            countDeleted();
        }
    }

    private void countDeleted() {
        first |= stream.firstId(known).comparedTo(current) == 0;
        if (marksDeleted && stream.maxDeletedId(known).comparedTo(current) < 0) {
            stream.setMaxDeletedId(current);
        }
        count++;
        if (ctx.effects().listening()) {
            deleted.add(StreamId.text(current.ms(), current.seq()));
        }
    }

    /// Applies the rule to the current entry. Groups may still have it pending even if it was deleted earlier.
    ///
    /// @return whether it may be deleted
    private boolean release() {
        if (index == null) {
            return true;
        }
        long ms = current.ms();
        long seq = current.seq();
        if (rule == References.ACKNOWLEDGED) {
            return current.comparedTo(index.readMs(), index.readSeq()) <= 0
                    && !index.anyPending(ms, seq, ms, seq, hasPending);
        }
        holderCount = 0;
        boolean _ = index.anyPending(ms, seq, ms, seq, collectHolder);
        if (holderCount > 0) {
            for (int group : stream.groups().sortByName(Arrays.copyOf(holders, holderCount))) {
                forget(group, current);
            }
        }
        return true;
    }

    private boolean hasPending(int group) {
        return stream.groups().findDelivery(group, current.ms(), current.seq())
                != StreamGroups.MISSING;
    }

    private boolean collectHolder(int group) {
        if (hasPending(group)) {
            if (holderCount == holders.length) {
                holders = Arrays.copyOf(holders, 2 * holderCount + 1);
            }
            holders[holderCount++] = group;
        }
        return false;
    }

    /// Acknowledges an entry.
    ///
    /// @return whether the group had it pending
    boolean forget(int group, StreamId id) {
        StreamGroups groups = stream.groups();
        int delivery = groups.findDelivery(group, id.ms(), id.seq());
        if (delivery == StreamGroups.MISSING) {
            return false;
        }
        groups.acknowledge(group, delivery, id.ms(), id.seq());
        acknowledged = true;
        if (ctx.effects().listening()) {
            byte[] name = HeapRoom.copy(groups.nameAddress(group), groups.nameBytes(group));
            forgotten
                    .computeIfAbsent(new String(name, ISO_8859_1), _ -> new ArrayList<>())
                    .add(StreamId.text(id.ms(), id.seq()));
        }
        return true;
    }

    int count() {
        return count;
    }

    /// {@return whether anything has changed, be it only what groups have pending}
    boolean hasChanged() {
        return count > 0 || acknowledged;
    }

    /// Completes the stream's own records after the last deletion.
    void end() {
        if (count > 0 && (first || stream.length() == 0)) {
            stream.findFirstId();
        }
    }

    /// Logs what was deleted, in place of the command.
    void log(byte[] key) {
        if (!ctx.effects().listening()) {
            return;
        }
        forgotten.forEach((group, ids) -> {
            byte[] name = group.getBytes(ISO_8859_1);
            ctx.effects().instead(command(List.of(XACK, key, name), ids));
        });
        if (!deleted.isEmpty()) {
            ctx.effects().instead(command(List.of(XDEL, key), deleted));
        }
    }

    private static byte[][] command(List<byte[]> start, List<byte[]> ids) {
        List<byte[]> words = new ArrayList<>(start);
        words.addAll(ids);
        return words.toArray(byte[][]::new);
    }
}
