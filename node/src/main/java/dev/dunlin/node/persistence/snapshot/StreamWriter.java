// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.formats.rdb.RdbEncoder;
import dev.dunlin.formats.rdb.RdbType;
import dev.dunlin.store.keyspace.IdempotentIds;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.StreamLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamListpack;
import dev.dunlin.store.value.stream.StreamNode;
import io.netty.buffer.ByteBuf;

/// Writes the nodes of streams as an RDB file contains them, and measures what follows them ([StreamTail]).
///
/// Thread: owned by the node's loop.
final class StreamWriter {
    /// A tail with more items is not written in one go.
    static final int SHORT_TAIL_ITEMS_MAX = 256;

    private static final int NAME_BYTES_PER_ITEM = 256;

    private final NodeChain chains;
    private final StreamGroups groups;
    private final IdempotentIds idempotentIds;
    private final StreamListpack listpacks = new StreamListpack();
    private long items;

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

    /// {@return how many groups, consumers, pending entries and idempotent ids a stream has; a long name counts as several} Counting stops above
    /// [#SHORT_TAIL_ITEMS_MAX].
    long tailItems(long stream) {
        int state = StreamLayout.idempotency(stream);
        items =
                groups.of(stream).count()
                        + (state == Allocator.NULL ? 0 : idempotentIds.ids(state));
        if (items <= SHORT_TAIL_ITEMS_MAX) {
            groups.forEach(this::countGroup);
        }
        if (items <= SHORT_TAIL_ITEMS_MAX && state != Allocator.NULL) {
            idempotentIds.forEachProducer(state, this::countProducer);
        }
        return items;
    }

    private void countGroup(int group) {
        countName(groups.nameBytes(group));
        items += (long) groups.groupPending(group) + groups.consumerCount(group);
        if (items <= SHORT_TAIL_ITEMS_MAX) {
            groups.forEachConsumer(group, consumer -> countName(groups.nameBytes(consumer)));
        }
    }

    private void countProducer(int producer) {
        countName(idempotentIds.nameBytes(producer));
        for (int id = idempotentIds.oldest(producer);
                id != Allocator.NULL;
                id = idempotentIds.next(id)) {
            countName(idempotentIds.nameBytes(id));
        }
    }

    private void countName(int bytes) {
        items += bytes / NAME_BYTES_PER_ITEM;
    }
}
