// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.StreamPart.IdempotencyCounts;
import dev.dunlin.formats.rdb.StreamPart.IdempotencyLimits;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import java.util.List;
import java.util.function.IntConsumer;

/// What all streams remember for XADD IDMP: the latest ids of each producer, and the entries that were added with them.
///
/// ```
/// state      0          4         8       16           24    32          36
///            | duration | ids max | added | duplicates | ids | producers | flags |     one for each stream that has used IDMP
///
/// producer   0     8     12       16
///            | due | ids | oldest | newest |                                          in the table of producers; the key is its name
///
/// id         0    8     16
///            | ms | seq | next |                                                      in its producer's table; the key is the id
/// ```
///
/// An id expires `duration` seconds after the time in the id of its entry. Each node does that by its own clock, and logs nothing. One tree has all
/// producers by `due`, the time at which to look at their oldest id again. A snapshot that has not reached a stream yet need not see an expiry.
///
/// Thread: owned by the node's loop.
public final class IdempotentIds {
    private static final int DURATION = 0;
    private static final int IDS_MAX = 4;
    private static final int ADDED = 8;
    private static final int DUPLICATES = 16;
    private static final int IDS = 24;
    private static final int PRODUCERS = 32;
    private static final int FLAGS = 36;
    private static final int STATE_BYTES = 40;

    /// The limits would be lost in a file that has no room for them.
    private static final int OWN_LIMITS = 1;

    private static final int DROPPED = 2;

    private static final int DUE = 0;
    private static final int TABLE = 8;
    private static final int OLDEST = 12;
    private static final int NEWEST = 16;
    private static final int PRODUCER_BYTES = 20;

    private static final int MS = 0;
    private static final int SEQ = 8;
    private static final int NEXT = 16;
    private static final int ID_BYTES = 20;

    private final Allocator allocator;
    private final HashIndex tables;
    private final IdTree trees;
    private final StreamCuts cuts;
    private final Redis88Data redis88Data;

    /// Due time and producer -> state. It exists only while there are producers.
    private int byDue = Allocator.NULL;

    private IdempotencyLimits defaults = IdempotencyLimits.DEFAULT;

    IdempotentIds(HashIndex tables, IdTree trees, StreamCuts cuts, Redis88Data redis88Data) {
        this.allocator = tables.allocator();
        this.tables = tables;
        this.trees = trees;
        this.cuts = cuts;
        this.redis88Data = redis88Data;
    }

    /// Sets the limits of streams that have no state yet.
    public void defaults(IdempotencyLimits limits) {
        defaults = limits;
    }

    // States

    /// {@return a state without ids}
    public int create(IdempotencyLimits limits) {
        int state = allocator.allocate(STATE_BYTES);
        long at = allocator.address(state);
        Memory.fill(at, STATE_BYTES, (byte) 0);
        Memory.putInt(at + DURATION, limits.durationSeconds());
        Memory.putInt(at + IDS_MAX, limits.idsMax());
        Memory.putInt(at + PRODUCERS, tables.create());
        if (!limits.equals(defaults) || !limits.equals(IdempotencyLimits.DEFAULT)) {
            Memory.putInt(at + FLAGS, OWN_LIMITS);
            redis88Data.add(1);
        }
        return state;
    }

    /// Frees a state that no stream refers to any more, in slices.
    public void drop(int state) {
        redis88Data.add(-redis88Items(state));
        Memory.putInt(allocator.address(state) + FLAGS, DROPPED);
        Garbage garbage =
                _ -> {
                    if (!tables.drain(producers(state), 1, this::freeProducer)) {
                        return false;
                    }
                    tables.destroy(producers(state));
                    allocator.free(state);
                    return true;
                };
        cuts.dispose(state, garbage, ids(state));
    }

    /// {@return how many ids and limits of a state count as [Redis88Data]}
    public long redis88Items(int state) {
        return ids(state) + (Memory.getInt(allocator.address(state) + FLAGS) & OWN_LIMITS);
    }

    /// @param state or [Allocator#NULL], for the defaults
    public IdempotencyLimits limits(int state) {
        return state == Allocator.NULL
                ? defaults
                : new IdempotencyLimits(
                        Memory.getInt(allocator.address(state) + DURATION),
                        Memory.getInt(allocator.address(state) + IDS_MAX));
    }

    /// {@return how many ids are remembered}
    public long ids(int state) {
        return Memory.getLong(allocator.address(state) + IDS);
    }

    public int producerCount(int state) {
        return tables.size(producers(state));
    }

    /// @param state or [Allocator#NULL]
    public IdempotencyCounts counts(int state) {
        return state == Allocator.NULL
                ? new IdempotencyCounts(0, 0)
                : new IdempotencyCounts(
                        Memory.getLong(allocator.address(state) + ADDED),
                        Memory.getLong(allocator.address(state) + DUPLICATES));
    }

    public void counts(int state, IdempotencyCounts counts) {
        Memory.putLong(allocator.address(state) + ADDED, counts.added());
        Memory.putLong(allocator.address(state) + DUPLICATES, counts.duplicates());
    }

    public void countDuplicate(int state) {
        add(allocator.address(state) + DUPLICATES, 1);
    }

    /// {@return about how many bytes a state takes, from so many producers and the size of the first id of each}
    public long memoryBytes(int state, long samples) {
        return allocator.capacity(state)
                + tables.tableBytes(producers(state))
                + tables.estimateSum(producers(state), samples, this::producerBytes);
    }

    private long producerBytes(int producer) {
        return allocator.capacity(producer)
                + tables.tableBytes(table(producer))
                + idCount(producer) * allocator.capacity(oldest(producer));
    }

    int producers(int state) {
        return Memory.getInt(allocator.address(state) + PRODUCERS);
    }

    // Producers and their ids

    /// Visits the producers, each of which has at least one id. The visitor must not change this state.
    public void forEachProducer(int state, IntConsumer visitor) {
        tables.forEach(producers(state), visitor);
    }

    /// Visits a part of the producers; see [HashIndex#scan].
    public long scanProducers(int state, long cursor, IntConsumer visitor) {
        return tables.scan(producers(state), cursor, visitor);
    }

    public int idCount(int producer) {
        return tables.size(table(producer));
    }

    public int oldest(int producer) {
        return Memory.getInt(value(producer) + OLDEST);
    }

    /// {@return the producer's next newer id, or [Allocator#NULL]}
    public int next(int id) {
        return Memory.getInt(value(id) + NEXT);
    }

    /// {@return the milliseconds of the entry that was added with an id}
    public long ms(int id) {
        return Memory.getLong(value(id) + MS);
    }

    public long seq(int id) {
        return Memory.getLong(value(id) + SEQ);
    }

    /// {@return the address of the name of a producer, or of the bytes of an id}
    public long name(int ref) {
        return Entry.key(allocator.address(ref));
    }

    public int nameBytes(int ref) {
        return Entry.keyBytes(allocator.address(ref));
    }

    /// {@return the id, or [Allocator#NULL] if it is not remembered}
    public int find(int state, long producerName, int producerBytes, long id, int idBytes) {
        int producer = find(producers(state), producerName, producerBytes);
        return producer == Allocator.NULL ? Allocator.NULL : find(table(producer), id, idBytes);
    }

    private int find(int table, long name, int bytes) {
        return tables.find(table, name, bytes, tables.hash(name, bytes));
    }

    /// Remembers an id as the newest of its producer, also if it was there before. The oldest id makes room for it.
    public void add(
            int state,
            long producerName,
            int producerBytes,
            long id,
            int idBytes,
            long ms,
            long seq) {
        int producer = find(producers(state), producerName, producerBytes);
        if (producer == Allocator.NULL) {
            producer = insert(producers(state), producerName, producerBytes, PRODUCER_BYTES);
            Memory.putInt(value(producer) + TABLE, tables.create());
            schedule(state, producer, ms);
            List<ProducersCut> open = cuts.ofProducers(state);
            for (int i = 0; i < open.size(); i++) {
                open.get(i).created(producer);
            }
        }
        beforeChange(state, producer);
        int before = find(table(producer), id, idBytes);
        if (before != Allocator.NULL) {
            remove(state, producer, before);
        } else if (idCount(producer) >= Memory.getInt(allocator.address(state) + IDS_MAX)) {
            remove(state, producer, oldest(producer));
        }
        int made = insert(table(producer), id, idBytes, ID_BYTES);
        Memory.putLong(value(made) + MS, ms);
        Memory.putLong(value(made) + SEQ, seq);
        link(producer, Memory.getInt(value(producer) + NEWEST), made);
        Memory.putInt(value(producer) + NEWEST, made);
        add(allocator.address(state) + IDS, 1);
        add(allocator.address(state) + ADDED, 1);
        redis88Data.add(1);
    }

    private void beforeChange(int state, int producer) {
        List<ProducersCut> open = cuts.ofProducers(state);
        for (int i = 0; i < open.size(); i++) {
            open.get(i).beforeChange(producer);
        }
    }

    private int insert(int table, long name, int bytes, int valueBytes) {
        int ref = allocator.allocate(Entry.bytes(bytes, valueBytes, false));
        long entry = allocator.address(ref);
        Entry.initialize(entry, 0, bytes, valueBytes, false, 0);
        Memory.copy(name, Entry.key(entry), bytes);
        Memory.fill(Entry.value(entry), valueBytes, (byte) 0);
        tables.insert(table, ref, tables.hash(name, bytes));
        return ref;
    }

    /// @param previous [Allocator#NULL] to make `id` the oldest
    private void link(int producer, int previous, int id) {
        Memory.putInt(
                previous == Allocator.NULL ? value(producer) + OLDEST : value(previous) + NEXT, id);
    }

    private void remove(int state, int producer, int id) {
        int previous = Allocator.NULL;
        for (int at = oldest(producer); at != id; at = next(at)) {
            previous = at;
        }
        link(producer, previous, next(id));
        if (next(id) == Allocator.NULL) {
            Memory.putInt(value(producer) + NEWEST, previous);
        }
        tables.remove(table(producer), id, tables.hash(name(id), nameBytes(id)));
        allocator.free(id);
        add(allocator.address(state) + IDS, -1);
        redis88Data.add(-1);
    }

    private void freeProducer(int producer) {
        unschedule(producer);
        while (!tables.drain(table(producer), Integer.MAX_VALUE, allocator::free)) {
            // Each id is freed when it leaves the table.
        }
        tables.destroy(table(producer));
        allocator.free(producer);
    }

    // Expiry

    /// Forgets up to `idsMax` ids that have expired.
    public void expire(long unixMs, int idsMax) {
        int left = idsMax;
        while (left > 0 && byDue != Allocator.NULL && trees.high(trees.first(byDue)) <= unixMs) {
            long first = trees.first(byDue);
            int producer = (int) trees.low(first);
            int state = trees.payload(first);
            unschedule(producer);
            boolean dropped = Memory.getInt(allocator.address(state) + FLAGS) == DROPPED;
            left -= Math.max(1, dropped ? 0 : expire(state, producer, unixMs, left));
        }
    }

    /// {@return how many ids were forgotten}
    private int expire(int state, int producer, long unixMs, int idsMax) {
        beforeChange(state, producer);
        int forgotten = 0;
        while (forgotten < idsMax
                && oldest(producer) != Allocator.NULL
                && dueMs(state, ms(oldest(producer))) <= unixMs) {
            remove(state, producer, oldest(producer));
            forgotten++;
        }
        if (oldest(producer) == Allocator.NULL) {
            tables.remove(
                    producers(state), producer, tables.hash(name(producer), nameBytes(producer)));
            freeProducer(producer);
        } else {
            schedule(state, producer, ms(oldest(producer)));
        }
        return forgotten;
    }

    private long dueMs(int state, long entryMs) {
        long dueMs = entryMs + 1000L * Memory.getInt(allocator.address(state) + DURATION);
        return entryMs < 0 || dueMs < 0 ? Long.MAX_VALUE : dueMs;
    }

    private void schedule(int state, int producer, long entryMs) {
        if (byDue == Allocator.NULL) {
            byDue = trees.create();
        }
        long dueMs = dueMs(state, entryMs);
        Memory.putLong(value(producer) + DUE, dueMs);
        trees.insert(byDue, dueMs, producer, state);
    }

    private void unschedule(int producer) {
        if (byDue != Allocator.NULL
                && trees.remove(byDue, Memory.getLong(value(producer) + DUE), producer)
                && trees.size(byDue) == 0) {
            trees.destroy(byDue);
            byDue = Allocator.NULL;
        }
    }

    private int table(int producer) {
        return Memory.getInt(value(producer) + TABLE);
    }

    private long value(int ref) {
        return Entry.value(allocator.address(ref));
    }

    private static void add(long address, long change) {
        Memory.putLong(address, Memory.getLong(address) + change);
    }
}
