// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;

/// Reads the producers of one stream once, as they were at one instant, while their idempotent ids change and expire.
///
/// A producer has at most 10,000 ids. It is copied before it first changes, or when the scan finds it. The copies form a queue, in which the ids of
/// a producer follow it, the oldest first. Each copy is an [Entry] with the same name:
///
/// ```
/// producer   | number of ids | 0 |
/// id         | ms | seq |
/// ```
///
/// Thread: owned by the node's loop.
public final class ProducersCut {
    private static final int VALUE_BYTES = 16;

    private final Allocator allocator;
    private final HashIndex tables;
    private final IdTree trees;
    private final IdempotentIds ids;
    private final Reclaimer reclaimer;
    private final StreamCuts cuts;
    private final int state;

    /// The producers that were copied, or that are newer than the cut.
    private final int ignored;

    /// Running number -> copy.
    private final int copies;

    private long copyCount;
    private long cursor;

    ProducersCut(Keyspace keyspace, int state) {
        this.allocator = keyspace.allocator();
        this.tables = keyspace.index();
        this.trees = keyspace.idTrees();
        this.ids = keyspace.idempotentIds();
        this.reclaimer = keyspace.reclaimer();
        this.cuts = keyspace.streamCuts();
        this.state = state;
        this.ignored = trees.create();
        this.copies = trees.create();
    }

    int state() {
        return state;
    }

    /// Looks for more producers, unless a copy is waiting. There must be an unread producer.
    ///
    /// @return whether there is a [#first]
    public boolean find() {
        if (trees.size(copies) == 0) {
            cursor = tables.scan(ids.producers(state), cursor, this::beforeChange);
        }
        return trees.size(copies) > 0;
    }

    /// {@return the first unread copy}
    public int first() {
        return trees.payload(trees.first(copies));
    }

    /// Frees the first copy.
    public void pass() {
        int copy = first();
        trees.remove(copies, 0, trees.low(trees.first(copies)));
        freeCopy(copy);
    }

    private void freeCopy(int copy) {
        cuts.countKept(-allocator.capacity(copy));
        allocator.free(copy);
    }

    void created(int producer) {
        trees.insert(ignored, 0, producer, Allocator.NULL);
    }

    void beforeChange(int producer) {
        if (trees.insert(ignored, 0, producer, Allocator.NULL)) {
            copy(producer, ids.idCount(producer), 0);
            for (int id = ids.oldest(producer); id != Allocator.NULL; id = ids.next(id)) {
                copy(id, ids.ms(id), ids.seq(id));
            }
        }
    }

    private void copy(int named, long first, long second) {
        int nameBytes = ids.nameBytes(named);
        int copy = allocator.allocate(Entry.bytes(nameBytes, VALUE_BYTES, false));
        long entry = allocator.address(copy);
        Entry.initialize(entry, 0, nameBytes, VALUE_BYTES, false, 0);
        Memory.copy(ids.name(named), Entry.key(entry), nameBytes);
        Memory.putLong(Entry.value(entry), first);
        Memory.putLong(Entry.value(entry) + StreamLayout.SEQUENCE, second);
        trees.insert(copies, 0, copyCount++, copy);
        cuts.countKept(allocator.capacity(copy));
    }

    void free() {
        reclaimer.freeTree(trees, ignored, _ -> {});
        reclaimer.freeTree(trees, copies, this::freeCopy);
    }
}
