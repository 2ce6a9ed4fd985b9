// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.store.keyspace.IdempotentIds;
import dev.dunlin.store.keyspace.StreamLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.value.stream.StreamCursor;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Copies a stream in the order of its ids: each entry, and with it its pending entries in all groups. Changes up to the id that it has
/// reached are forwarded. Counters, consumers and idempotent ids follow the last entry.
///
/// No command makes an entry pending that was deleted or trimmed. So the target gets a placeholder, which the same slice removes.
///
/// Thread: owned by the node's loop.
final class StreamCopy extends ValueCopy {
    /// Each slice looks at all groups.
    private static final int GROUPS_MAX = 10_000;

    private final StreamGroups groups;
    private final Map<Integer, GroupCopy> groupCopies = new LinkedHashMap<>();

    /// The target has everything up to this id.
    private final StreamId reached = new StreamId();

    /// These wait until the target has their entries.
    private final Changes newIdempotentIds = new Changes();

    private boolean followsIdempotentIds;
    private final TableScan producers;

    private StreamCopy(CommandContext context, ChangeBudget budget, StreamValue stream) {
        super(context, budget);
        groups = new StreamGroups(context.keyspace());
        producers = new TableScan(context);
        // Creates a stream that has never had an entry.
        changes.add(SliceOperation.XGROUP, "CREATE", "", 0, "MKSTREAM");
        changes.add(SliceOperation.XGROUP, "DESTROY", "");
        for (int group : stream.groups().sorted()) {
            groupCreated(group);
        }
    }

    static @Nullable StreamCopy ofStream(
            CommandContext context, ChangeBudget budget, StreamValue stream) {
        return canBuild(stream) ? new StreamCopy(context, budget, stream) : null;
    }

    /// {@return whether commands can build the stream} XSETID and RESTORE can leave ids and counters that contradict each other.
    private static boolean canBuild(StreamValue stream) {
        StreamId last = stream.lastId(new StreamId());
        StreamGroups all = stream.groups();
        return all.count() <= GROUPS_MAX
                && stream.length() <= stream.entriesAdded()
                && last.comparedTo(stream.maxDeletedId(new StreamId())) >= 0
                && last.comparedTo(stream.lastEntryId(new StreamId())) >= 0
                && Arrays.stream(all.sorted())
                        .mapToLong(all::lastOfGroup)
                        .allMatch(at ->
                                at == StreamGroups.NONE
                                        || last.comparedTo(all.ms(at), all.seq(at)) >= 0);
    }

    private boolean wasSent(long ms, long seq) {
        return reached.comparedTo(ms, seq) >= 0;
    }

    @Override
    public void streamEntryAdded(long bytes) {
        owe(CHANGE_BYTES + bytes);
    }

    @Override
    public void streamEntryDeleted(long ms, long seq) {
        if (wasSent(ms, seq)) {
            changes.add(SliceOperation.XDEL, StreamId.text(ms, seq));
        }
    }

    @Override
    public void groupCreated(int group) {
        if (keep((long) CHANGE_BYTES + groups.nameBytes(group))) {
            groupCopies.put(
                    group, new GroupCopy(groups, group, nameOf(group), new TableScan(context)));
            changes.add(SliceOperation.XGROUP, "CREATE", nameOf(group), 0);
        }
    }

    @Override
    public void groupRemoving(int group) {
        if (groupCopies.remove(group) != null) {
            release((long) CHANGE_BYTES + groups.nameBytes(group));
            changes.add(SliceOperation.XGROUP, "DESTROY", nameOf(group));
        }
    }

    @Override
    public void consumerCreated(int group, int consumer) {
        changes.add(SliceOperation.XGROUP, "CREATECONSUMER", nameOf(group), nameOf(consumer));
    }

    @Override
    public void consumerRemoving(int group, int consumer) {
        changes.add(SliceOperation.XGROUP, "DELCONSUMER", nameOf(group), nameOf(consumer));
    }

    private byte[] nameOf(int ref) {
        return text(groups.nameAddress(ref), groups.nameBytes(ref));
    }

    @Override
    public void delivered(int group, int delivery, long ms, long seq) {
        GroupCopy copy = groupCopies.get(group);
        boolean released = groups.isReleased(delivery);
        // A forced delivery gets its consumer in a second step.
        if (copy == null || (!released && groups.consumer(delivery) == StreamGroups.MISSING)) {
            return;
        }
        copy.pendingChanged(released && !wasSent(ms, seq));
        if (wasSent(ms, seq)) {
            copy.describe(delivery, List.of(StreamId.text(ms, seq)), changes::add);
        } else {
            owe(Slice.WORD_BYTES);
        }
    }

    @Override
    public void acknowledged(int group, long ms, long seq) {
        GroupCopy copy = groupCopies.get(group);
        if (copy != null && wasSent(ms, seq)) {
            copy.pendingChanged(false);
            changes.add(SliceOperation.XACK, copy.name(), StreamId.text(ms, seq));
        }
    }

    @Override
    public void idempotentIdAdded(
            long producer, int producerBytes, long id, int idBytes, long ms, long seq) {
        if (followsIdempotentIds) {
            newIdempotentIds.add(
                    SliceOperation.XIDMPRECORD,
                    text(producer, producerBytes),
                    text(id, idBytes),
                    StreamId.text(ms, seq));
        }
    }

    @Override
    boolean read(Slice slice, int ref) {
        StreamValue stream = context.values().streams().open(ref);
        StreamCursor all =
                stream.cursor().forward(stream.address(), new StreamId(), new StreamId().setMax());
        StreamId first = all.next() ? new StreamId().set(all.ms(), all.seq()) : null;
        boolean complete = reached.isMax() || readEntries(slice, stream, first);
        if (first == null) {
            slice.add(SliceOperation.XTRIM, "MAXLEN", 0);
        } else {
            slice.add(SliceOperation.XTRIM, "MINID", first);
        }
        if (!complete) {
            return false;
        }
        slice.add(
                SliceOperation.XSETID,
                stream.lastId(reached),
                "ENTRIESADDED",
                stream.entriesAdded(),
                "MAXDELETEDID",
                stream.maxDeletedId(new StreamId()));
        for (GroupCopy group : groupCopies.values()) {
            if (!group.finish(slice)) {
                return false;
            }
        }
        return !stream.idempotency().isUsed()
                || readIdempotentIds(slice, StreamLayout.idempotency(stream.address()));
    }

    /// @param first the stream's first entry, if it has one
    private boolean readEntries(Slice slice, StreamValue stream, @Nullable StreamId first) {
        StreamId from = new StreamId().set(reached);
        from.increment();
        Queue<GroupCopy> pending =
                new PriorityQueue<>((left, right) ->
                        StreamId.compare(left.ms(), left.seq(), right.ms(), right.seq()));
        for (GroupCopy group : groupCopies.values()) {
            if (group.seek(from)) {
                pending.add(group);
            }
        }
        List<byte[]> deleted = new ArrayList<>();
        StreamCursor entry =
                stream.cursor().forward(stream.address(), from, new StreamId().setMax());
        boolean more = entry.next();
        while ((more || !pending.isEmpty()) && !slice.isFull()) {
            GroupCopy next = pending.peek();
            if (next != null
                    && (!more
                            || StreamId.compare(next.ms(), next.seq(), entry.ms(), entry.seq())
                                    < 0)) {
                byte[] id = StreamId.text(next.ms(), next.seq());
                reached.set(next.ms(), next.seq());
                slice.add(SliceOperation.XADD, id, "", "");
                // XTRIM removes the others, because XDEL would raise the highest deleted id.
                if (first != null && reached.comparedTo(first) > 0) {
                    deleted.add(id);
                }
            } else {
                reached.set(entry.ms(), entry.seq());
                writeEntry(slice, entry);
                more = entry.next();
            }
            writePending(slice, pending);
        }
        groupCopies.values().forEach(group -> group.endRun(slice));
        if (!deleted.isEmpty()) {
            slice.add(SliceOperation.XDEL, deleted.toArray());
        }
        return !more && pending.isEmpty();
    }

    private static void writeEntry(Slice slice, StreamCursor entry) {
        slice.add(SliceOperation.XADD, StreamId.text(entry.ms(), entry.seq()));
        for (long i = 0; i < entry.fieldCount(); i++) {
            entry.nextField();
            slice.word(entry.fieldAddress(), entry.fieldBytes());
            slice.word(entry.valueAddress(), entry.valueBytes());
        }
    }

    private void writePending(Slice slice, Queue<GroupCopy> pending) {
        while (!pending.isEmpty() && wasSent(pending.element().ms(), pending.element().seq())) {
            GroupCopy group = pending.remove();
            if (group.sendPending(slice, StreamId.text(reached.ms(), reached.seq()))) {
                pending.add(group);
            }
        }
    }

    private boolean readIdempotentIds(Slice slice, int state) {
        IdempotentIds all = context.keyspace().idempotentIds();
        if (!followsIdempotentIds) {
            slice.add(
                    SliceOperation.XCFGSET,
                    "IDMP-DURATION",
                    all.limits(state).durationSeconds(),
                    "IDMP-MAXSIZE",
                    all.limits(state).idsMax());
            followsIdempotentIds = true;
        }
        if (!newIdempotentIds.writeTo(slice)) {
            return false;
        }
        boolean producersSent =
                producers.fill(
                        slice,
                        (cursor, visitor) -> all.scanProducers(state, cursor, visitor),
                        producer -> {
                            for (int id = all.oldest(producer);
                                    id != Allocator.NULL;
                                    id = all.next(id)) {
                                slice.add(SliceOperation.XIDMPRECORD);
                                slice.word(all.name(producer), all.nameBytes(producer));
                                slice.word(all.name(id), all.nameBytes(id));
                                slice.word(StreamId.text(all.ms(id), all.seq(id)));
                            }
                        });

        slice.add(
                SliceOperation.IDEMPOTENCY_COUNTS,
                all.counts(state).added(),
                all.counts(state).duplicates());
        return producersSent;
    }
}
