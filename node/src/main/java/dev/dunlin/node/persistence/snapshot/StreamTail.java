// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import static java.util.Objects.requireNonNull;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.formats.rdb.StreamPart.IdempotencyCounts;
import dev.dunlin.formats.rdb.StreamPart.IdempotencyLimits;
import dev.dunlin.store.keyspace.GroupsCut;
import dev.dunlin.store.keyspace.IdempotentIds;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ProducersCut;
import dev.dunlin.store.keyspace.StreamCuts;
import dev.dunlin.store.keyspace.StreamLayout;
import dev.dunlin.store.keyspace.TreeCut;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Writes what follows the nodes of a stream, in steps, as it was when this object was created. The stream may change or be deleted meanwhile.
///
/// ```
/// ids and counters | groups | limits | producers | counts          the last three only in STREAM_5
///
/// group      name, last id, entries read | pending | consumers | released, only in STREAM_5
/// consumer   name, times | ids of its pending entries
/// producer   name | idempotent ids
/// ```
///
/// Thread: owned by the node's loop.
final class StreamTail implements AutoCloseable {
    private static final int ITEMS_PER_STEP = 256;

    /// The work of sorting one bucket of a table, in items.
    private static final int SORT_ITEMS = 64;

    private static final int NAME_BYTES_PER_STEP = RdbEncoder.COMPRESS_BYTES_MAX;

    /// What is written next.
    private enum Phase {
        FACTS,
        GROUP_COUNT,
        GROUP_NAME,
        GROUP,
        PENDING,
        CONSUMER_COUNT,
        CONSUMER_NAME,
        CONSUMER,
        OWNED,
        RELEASED,
        LIMITS,
        PRODUCER_NAME,
        PRODUCER,
        ID_NAME,
        ID,
        DONE
    }

    private final Allocator allocator;
    private final StreamCuts cuts;
    private final RdbType type;

    /// From the length to the entries added, in the order of both [StreamLayout] and the file.
    private final long[] facts =
            new long[(StreamLayout.IDEMPOTENCY - StreamLayout.LENGTH) / Long.BYTES];

    private final IdempotencyLimits limits;
    private final IdempotencyCounts counts;
    private final @Nullable GroupsCut groups;
    private final @Nullable ProducersCut producers;
    private final ActiveTimes.Writer activeTimes = new ActiveTimes.Writer();

    private Phase phase = Phase.FACTS;
    private int group;
    private int consumer;
    private int producersLeft;
    private long idsLeft;
    private int items;

    /// The unwritten part of a long name.
    private long nameAddress;

    private int nameBytesLeft;

    /// @param stream the entry's value
    /// @param type [RdbType#STREAM_2] or [RdbType#STREAM_5]
    StreamTail(Keyspace keyspace, long stream, RdbType type) {
        this.allocator = keyspace.allocator();
        this.cuts = keyspace.streamCuts();
        this.type = type;
        Arrays.setAll(
                facts, i -> Memory.getLong(stream + StreamLayout.LENGTH + (long) i * Long.BYTES));
        IdempotentIds ids = keyspace.idempotentIds();
        int state = StreamLayout.idempotency(stream);
        int table = StreamLayout.groups(stream);
        this.limits = ids.limits(state);
        this.counts = ids.counts(state);
        this.producersLeft = state == Allocator.NULL ? 0 : ids.producerCount(state);
        this.groups = table == Allocator.NULL ? null : cuts.openGroups(table);
        this.producers = producersLeft == 0 ? null : cuts.openProducers(state);
    }

    boolean isDone() {
        return phase == Phase.DONE;
    }

    /// Writes at most 256 items or about 64 KiB, and maybe nothing.
    ///
    /// @return the work done, in items; at least 1
    int step(RdbEncoder values, ByteBuf out) {
        items = 1;
        if (nameBytesLeft > 0) {
            int bytes = Math.min(NAME_BYTES_PER_STEP, nameBytesLeft);
            values.raw(out, nameAddress, bytes);
            nameAddress += bytes;
            nameBytesLeft -= bytes;
            return items;
        }
        phase =
                switch (phase) {
                    case FACTS -> facts(values, out);
                    case GROUP_COUNT ->
                            count(values, out, GroupsCut.STREAM) ? Phase.GROUP_NAME : phase;
                    case GROUP_NAME -> groupName(values, out);
                    case GROUP -> group(values, out);
                    case PENDING -> pending(values, out);
                    case CONSUMER_COUNT -> count(values, out, group) ? Phase.CONSUMER_NAME : phase;
                    case CONSUMER_NAME -> consumerName(values, out);
                    case CONSUMER -> consumer(values, out);
                    case OWNED -> owned(out);
                    case RELEASED -> released(out);
                    case LIMITS -> limits(values, out);
                    case PRODUCER_NAME -> producerName(values, out);
                    case PRODUCER -> producer(values, out);
                    case ID_NAME -> idName(values, out);
                    case ID -> id(values, out);
                    case DONE -> Phase.DONE;
                };
        return items;
    }

    /// Writes all that is left.
    void finish(RdbEncoder values, ByteBuf out) {
        while (!isDone()) {
            step(values, out);
        }
    }

    /// Writes the record that follows the complete stream in a file, if there is one.
    void afterEntry(RdbEncoder values, ByteBuf out) {
        activeTimes.write(values, out);
    }

    private Phase facts(RdbEncoder values, ByteBuf out) {
        for (long fact : facts) {
            values.length(out, fact);
        }
        if (groups == null) {
            values.length(out, 0);
            return Phase.LIMITS;
        }
        return Phase.GROUP_COUNT;
    }

    private void name(RdbEncoder values, ByteBuf out, int ref) {
        long entry = allocator.address(ref);
        if (Entry.keyBytes(entry) <= NAME_BYTES_PER_STEP) {
            values.string(out, Entry.key(entry), Entry.keyBytes(entry));
        } else {
            nameAddress = Entry.key(entry);
            nameBytesLeft = Entry.keyBytes(entry);
            values.length(out, nameBytesLeft);
        }
    }

    // Groups

    private GroupsCut groups() {
        return requireNonNull(groups);
    }

    /// {@return whether the members are sorted, and their number is written}
    private boolean count(RdbEncoder values, ByteBuf out, int parent) {
        items = SORT_ITEMS;
        boolean sorted = groups().sort(parent);
        if (sorted) {
            values.length(out, groups().left(parent));
        }
        return sorted;
    }

    /// {@return whether the last item was read}
    private boolean read(long cut, TreeCut.Visitor visitor) {
        items = Math.max(1, groups().items().read(cut, ITEMS_PER_STEP, visitor));
        return groups().items().left(cut) == 0;
    }

    private Phase groupName(RdbEncoder values, ByteBuf out) {
        if (groups().left(GroupsCut.STREAM) == 0) {
            return Phase.LIMITS;
        }
        group = groups().first(GroupsCut.STREAM);
        name(values, out, group);
        return Phase.GROUP;
    }

    private Phase group(RdbEncoder values, ByteBuf out) {
        long fields = groups().group(group);
        entryId(values, out, fields + StreamLayout.GROUP_LAST_ID);
        values.length(out, Memory.getLong(fields + StreamLayout.ENTRIES_READ));
        values.length(out, groups().items().left(groups().pending(group)));
        return Phase.PENDING;
    }

    private Phase pending(RdbEncoder values, ByteBuf out) {
        TreeCut.Visitor write =
                (ms, seq, delivery) -> {
                    out.writeLong(ms).writeLong(seq);
                    out.writeLongLE(Memory.getLong(delivery + StreamLayout.DELIVERY_TIME));
                    values.length(out, Memory.getLong(delivery + StreamLayout.DELIVERY_COUNT));
                };
        return read(groups().pending(group), write) ? Phase.CONSUMER_COUNT : Phase.PENDING;
    }

    private Phase consumerName(RdbEncoder values, ByteBuf out) {
        if (groups().left(group) > 0) {
            consumer = groups().first(group);
            name(values, out, consumer);
            return Phase.CONSUMER;
        }
        if (type == RdbType.STREAM_5) {
            values.length(out, groups().items().left(groups().released(group)));
            return Phase.RELEASED;
        }
        return endGroup();
    }

    private Phase consumer(RdbEncoder values, ByteBuf out) {
        long fields = groups().consumer(consumer);
        long seenMs = Memory.getLong(fields + StreamLayout.SEEN_TIME);
        long activeMs = Memory.getLong(fields + StreamLayout.ACTIVE_TIME);
        out.writeLongLE(seenMs);
        if (type == RdbType.STREAM_5) {
            out.writeLongLE(activeMs);
        } else {
            activeTimes.add(seenMs, activeMs);
        }
        values.length(out, groups().items().left(groups().owned(consumer)));
        return Phase.OWNED;
    }

    private Phase owned(ByteBuf out) {
        if (!read(groups().owned(consumer), (ms, seq, _) -> out.writeLong(ms).writeLong(seq))) {
            return Phase.OWNED;
        }
        groups().pass(group, consumer);
        return Phase.CONSUMER_NAME;
    }

    private Phase released(ByteBuf out) {
        TreeCut.Visitor write =
                (_, _, id) ->
                        out.writeLong(Memory.getLong(id))
                                .writeLong(Memory.getLong(id + StreamLayout.SEQUENCE));
        return read(groups().released(group), write) ? endGroup() : Phase.RELEASED;
    }

    private Phase endGroup() {
        groups().pass(GroupsCut.STREAM, group);
        return Phase.GROUP_NAME;
    }

    // Idempotent ids

    private ProducersCut producers() {
        return requireNonNull(producers);
    }

    private Phase limits(RdbEncoder values, ByteBuf out) {
        if (type != RdbType.STREAM_5) {
            return Phase.DONE;
        }
        values.length(out, limits.durationSeconds());
        values.length(out, limits.idsMax());
        values.length(out, producersLeft);
        return Phase.PRODUCER_NAME;
    }

    private Phase producerName(RdbEncoder values, ByteBuf out) {
        if (producersLeft == 0) {
            values.length(out, counts.added());
            values.length(out, counts.duplicates());
            return Phase.DONE;
        }
        if (!producers().find()) {
            return Phase.PRODUCER_NAME;
        }
        producersLeft--;
        name(values, out, producers().first());
        return Phase.PRODUCER;
    }

    private Phase producer(RdbEncoder values, ByteBuf out) {
        idsLeft = Memory.getLong(Entry.value(allocator.address(producers().first())));
        values.length(out, idsLeft);
        producers().pass();
        return Phase.ID_NAME;
    }

    private Phase idName(RdbEncoder values, ByteBuf out) {
        if (idsLeft == 0) {
            return Phase.PRODUCER_NAME;
        }
        idsLeft--;
        name(values, out, producers().first());
        return Phase.ID;
    }

    private Phase id(RdbEncoder values, ByteBuf out) {
        entryId(values, out, Entry.value(allocator.address(producers().first())));
        producers().pass();
        return Phase.ID_NAME;
    }

    private static void entryId(RdbEncoder values, ByteBuf out, long at) {
        values.length(out, Memory.getLong(at));
        values.length(out, Memory.getLong(at + StreamLayout.SEQUENCE));
    }

    /// Releases the old state. It may be called again, also after the keyspace was closed.
    @Override
    public void close() {
        if (groups != null) {
            cuts.close(groups);
        }
        if (producers != null) {
            cuts.close(producers);
        }
    }
}
