// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.store.keyspace.IdempotentIds;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.StreamLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.value.stream.IdleOrder;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamListpack;
import dev.dunlin.store.value.stream.StreamNode;
import io.netty.buffer.ByteBuf;

/// Writes streams as an RDB file contains them: first the nodes, and then ids, counters and consumer groups.
///
/// Thread: owned by the node's loop.
final class StreamWriter {
    private final NodeChain chains;
    private final StreamGroups groups;
    private final IdempotentIds idempotentIds;
    private final StreamListpack listpacks = new StreamListpack();
    private final StreamId id = new StreamId();

    StreamWriter(Keyspace keyspace) {
        this.chains = keyspace.chains();
        this.groups = new StreamGroups(keyspace);
        this.idempotentIds = keyspace.idempotentIds();
    }

    /// {@return the oldest type that Redis 7.0 or later has for all of a stream's data, apart from active times and counts of idempotent ids}
    RdbType oldestType(long stream) {
        int state = StreamLayout.idempotency(stream);
        boolean newer =
                StreamLayout.released(stream) > 0
                        || (state != Allocator.NULL && idempotentIds.redis88Items(state) > 0);
        return newer ? RdbType.STREAM_5 : RdbType.STREAM_2;
    }

    /// Writes one node.
    void node(RdbEncoder values, ByteBuf out, int node) {
        long content = chains.content(node);
        values.string(out, content, StreamNode.ID_BYTES);
        values.blob(
                out,
                StreamListpack.bytes(content),
                target -> listpacks.write(content, chains.bytes(node), target));
    }

    /// Writes what comes after the nodes.
    ///
    /// @param stream the entry's value
    /// @param type [RdbType#STREAM_2] or [RdbType#STREAM_5]
    void tail(RdbEncoder values, ByteBuf out, long stream, RdbType type) {
        values.length(out, Memory.getLong(stream + StreamLayout.LENGTH));
        id(values, out, stream + StreamLayout.LAST_ID);
        id(values, out, stream + StreamLayout.FIRST_ID);
        id(values, out, stream + StreamLayout.MAX_DELETED_ID);
        values.length(out, Memory.getLong(stream + StreamLayout.ENTRIES_ADDED));
        groups.of(stream);
        int[] all = groups.sorted();
        values.length(out, all.length);
        for (int group : all) {
            group(values, out, group, type);
            if (type == RdbType.STREAM_5) {
                released(values, out, group);
            }
        }
        if (type == RdbType.STREAM_5) {
            idempotency(values, out, StreamLayout.idempotency(stream));
        }
    }

    private void released(RdbEncoder values, ByteBuf out, int group) {
        IdleOrder order = groups.idleOrder();
        int released = order.released(group);
        values.length(out, released);
        long at = released == 0 ? StreamGroups.NONE : order.at(group, 0);
        for (int i = 0; i < released; i++, at = order.next(at)) {
            order.id(at, id);
            out.writeLong(id.ms()).writeLong(id.seq());
        }
    }

    private void idempotency(RdbEncoder values, ByteBuf out, int state) {
        IdempotentIds all = idempotentIds;
        values.length(out, all.limits(state).durationSeconds());
        values.length(out, all.limits(state).idsMax());
        values.length(out, state == Allocator.NULL ? 0 : all.producerCount(state));
        if (state != Allocator.NULL) {
            all.forEachProducer(
                    state,
                    producer -> {
                        values.string(out, all.name(producer), all.nameBytes(producer));
                        values.length(out, all.idCount(producer));
                        for (int used = all.oldest(producer);
                                used != Allocator.NULL;
                                used = all.next(used)) {
                            values.string(out, all.name(used), all.nameBytes(used));
                            values.length(out, all.ms(used));
                            values.length(out, all.seq(used));
                        }
                    });
        }
        values.length(out, all.counts(state).added());
        values.length(out, all.counts(state).duplicates());
    }

    private static void id(RdbEncoder values, ByteBuf out, long at) {
        values.length(out, Memory.getLong(at));
        values.length(out, Memory.getLong(at + StreamLayout.SEQUENCE));
    }

    private void group(RdbEncoder values, ByteBuf out, int group, RdbType type) {
        values.string(out, groups.nameAddress(group), groups.nameBytes(group));
        groups.lastId(group, id);
        values.length(out, id.ms());
        values.length(out, id.seq());
        values.length(out, groups.entriesRead(group));
        values.length(out, groups.groupPending(group));
        for (long at = groups.seekGroup(group, 0, 0);
                at != StreamGroups.NONE;
                at = groups.next(at)) {
            int delivery = groups.delivery(at);
            out.writeLong(groups.ms(at));
            out.writeLong(groups.seq(at));
            out.writeLongLE(groups.deliveredMs(delivery));
            values.length(out, groups.deliveries(delivery));
        }
        int[] consumers = groups.sortedConsumers(group);
        values.length(out, consumers.length);
        for (int consumer : consumers) {
            values.string(out, groups.nameAddress(consumer), groups.nameBytes(consumer));
            out.writeLongLE(groups.seenMs(consumer));
            if (type == RdbType.STREAM_5) {
                out.writeLongLE(groups.activeMs(consumer));
            }
            values.length(out, groups.consumerPending(consumer));
            for (long at = groups.seekConsumer(consumer, 0, 0);
                    at != StreamGroups.NONE;
                    at = groups.next(at)) {
                out.writeLong(groups.ms(at));
                out.writeLong(groups.seq(at));
            }
        }
    }

    /// Writes the record that follows a stream of the type [RdbType#STREAM_2] in a file.
    void activeTimes(RdbEncoder values, ByteBuf out, long stream) {
        if (groups.of(stream).count() > 0) {
            ActiveTimes.write(values, out, groups);
        }
    }
}
