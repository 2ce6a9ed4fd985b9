// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.stream;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.StreamPart.IdempotencyCounts;
import dev.dunlin.formats.rdb.StreamPart.IdempotencyLimits;
import dev.dunlin.store.keyspace.IdempotentIds;
import dev.dunlin.store.keyspace.StreamLayout;
import dev.dunlin.store.offheap.Allocator;

/// The open stream's part of [IdempotentIds]. A stream has no state there until it uses XADD IDMP or XCFGSET.
///
/// Thread: owned by the node's loop.
public final class StreamIdempotency {
    private final IdempotentIds all;
    private final StreamValue owner;

    StreamIdempotency(IdempotentIds all, StreamValue owner) {
        this.all = all;
        this.owner = owner;
    }

    /// Sets the limits of all streams that have no state yet.
    public void defaults(int durationSeconds, int idsMax) {
        all.defaults(new IdempotencyLimits(durationSeconds, idsMax));
    }

    /// {@return whether the stream has state}
    public boolean isUsed() {
        return state() != Allocator.NULL;
    }

    private int state() {
        return StreamLayout.idempotency(owner.address());
    }

    private int stateToChange() {
        owner.beforeChange();
        if (!isUsed()) {
            Memory.putInt(owner.address() + StreamLayout.IDEMPOTENCY, all.create(limits()));
        }
        return state();
    }

    public IdempotencyLimits limits() {
        return all.limits(state());
    }

    /// Sets the limits. If they change, all ids are forgotten.
    ///
    /// @return whether they have changed
    public boolean limits(IdempotencyLimits limits) {
        int before = stateToChange();
        if (limits.equals(limits())) {
            return false;
        }
        int state = all.create(limits);
        all.counts(state, all.counts(before));
        all.drop(before);
        owner.observer().replaced();
        Memory.putInt(owner.address() + StreamLayout.IDEMPOTENCY, state);
        return true;
    }

    public IdempotencyCounts counts() {
        return all.counts(state());
    }

    void counts(IdempotencyCounts counts) {
        all.counts(stateToChange(), counts);
    }

    public void countDuplicate() {
        all.countDuplicate(stateToChange());
    }

    public int producers() {
        return isUsed() ? all.producerCount(state()) : 0;
    }

    public long ids() {
        return isUsed() ? all.ids(state()) : 0;
    }

    /// Looks for the entry that a producer has added with an id.
    ///
    /// @param entry receives the id of that entry
    /// @return whether the id is remembered
    public boolean find(long producer, int producerBytes, long id, int idBytes, StreamId entry) {
        int found =
                isUsed() ? all.find(state(), producer, producerBytes, id, idBytes) : Allocator.NULL;
        if (found != Allocator.NULL) {
            entry.set(all.ms(found), all.seq(found));
        }
        return found != Allocator.NULL;
    }

    /// Remembers that a producer has added an entry with an id.
    public void add(long producer, int producerBytes, long id, int idBytes, StreamId entry) {
        all.add(stateToChange(), producer, producerBytes, id, idBytes, entry.ms(), entry.seq());
        owner.observer()
                .idempotentIdAdded(producer, producerBytes, id, idBytes, entry.ms(), entry.seq());
    }

    /// {@return a copy of a stream's state, or [Allocator#NULL] if it has none}
    int copyOf(long stream) {
        int from = StreamLayout.idempotency(stream);
        if (from == Allocator.NULL) {
            return Allocator.NULL;
        }
        int copy = all.create(all.limits(from));
        all.forEachProducer(
                from,
                producer -> {
                    for (int id = all.oldest(producer); id != Allocator.NULL; id = all.next(id)) {
                        all.add(
                                copy,
                                all.name(producer),
                                all.nameBytes(producer),
                                all.name(id),
                                all.nameBytes(id),
                                all.ms(id),
                                all.seq(id));
                    }
                });
        all.counts(copy, all.counts(from));
        return copy;
    }

    long memoryBytes(long samples) {
        return isUsed() ? all.memoryBytes(state(), samples) : 0;
    }
}
