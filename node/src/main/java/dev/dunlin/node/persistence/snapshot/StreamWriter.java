// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.store.keyspace.IdempotentIds;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.StreamLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.value.stream.StreamGroups;

/// Measures what follows the nodes of a stream in a file ([StreamTail]).
///
/// Thread: owned by the node's loop.
final class StreamWriter {
    /// A tail with more items is not written in one go.
    static final int SHORT_TAIL_ITEMS_MAX = 256;

    private static final int NAME_BYTES_PER_ITEM = 256;

    private final StreamGroups groups;
    private final IdempotentIds idempotentIds;
    private long items;

    StreamWriter(Keyspace keyspace) {
        this.groups = new StreamGroups(keyspace);
        this.idempotentIds = keyspace.idempotentIds();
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
