// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.stream;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.GroupIndex;
import dev.dunlin.store.keyspace.GroupsCut;
import dev.dunlin.store.keyspace.IdTree;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.StreamCuts;
import dev.dunlin.store.keyspace.StreamLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.offheap.OrderedTree.Tie;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The consumer groups of the open stream, their consumers, and the entries that were delivered and not acknowledged yet.
///
/// Groups, consumers and deliveries are identified by references, which stay the same as long as they exist. Groups and consumers
/// are returned in the order of their names, pending deliveries in the order of their ids.
///
/// Thread: owned by the node's loop.
public final class StreamGroups {
    /// How many entries a group has read, when that is not known.
    public static final long UNKNOWN = -1;

    /// How many entries a group still has to read, when that is not known.
    public static final long UNKNOWN_LAG = Long.MIN_VALUE;

    /// The active time of a consumer that has never been active.
    public static final long NEVER = -1;

    /// The position that means no delivery.
    public static final long NONE = IdTree.NONE;

    /// Means that there is no such group, consumer or delivery.
    public static final int MISSING = Allocator.NULL;

    private static final int[] NOTHING = {};

    /// In place of the consumer of a delivery that XNACK has released. No consumer fits into the last 8 bytes of the region.
    private static final int RELEASED = -1;

    private final Keyspace keyspace;
    private final Allocator allocator;
    private final HashIndex tables;
    private final IdTree trees;
    private final IdleOrder idleOrder;

    /// The stream whose groups these are; null for an object that only reads.
    private final @Nullable StreamValue owner;

    /// Address of the stream's value, for an object that only reads.
    private long readStream;

    /// Creates an object that only reads; [#of] sets the stream.
    public StreamGroups(Keyspace keyspace) {
        this(keyspace, null);
    }

    StreamGroups(Keyspace keyspace, @Nullable StreamValue owner) {
        this.keyspace = keyspace;
        this.allocator = keyspace.allocator();
        this.tables = keyspace.index();
        this.trees = keyspace.idTrees();
        this.idleOrder = new IdleOrder(keyspace, this);
        this.owner = owner;
    }

    /// Sets the stream whose groups are read.
    public StreamGroups of(long stream) {
        readStream = stream;
        return this;
    }

    private long stream() {
        return owner == null ? readStream : owner.address();
    }

    private StreamValue owner() {
        return Objects.requireNonNull(owner);
    }

    private void beforeChange() {
        owner().beforeChange();
    }

    // Readers that need the old state. Call [#beforeChange] first, because it may open one.

    private List<GroupsCut> cuts() {
        StreamCuts all = keyspace.streamCuts();
        return all.isEmpty() ? List.of() : all.ofGroups(StreamLayout.groups(stream()));
    }

    private void created(int member) {
        List<GroupsCut> open = cuts();
        for (int i = 0; i < open.size(); i++) {
            open.get(i).created(member);
        }
    }

    private void beforeGroupChange(int group) {
        keyspace.groupIndexes().beforeChange(StreamLayout.groups(stream()), group);
        List<GroupsCut> open = cuts();
        for (int i = 0; i < open.size(); i++) {
            open.get(i).beforeGroupChange(group);
        }
    }

    private void beforeConsumerChange(int consumer) {
        List<GroupsCut> open = cuts();
        for (int i = 0; i < open.size(); i++) {
            open.get(i).beforeConsumerChange(consumer);
        }
    }

    private void beforePendingChange(int group, long ms, long seq) {
        keyspace.groupIndexes().beforeChange(StreamLayout.groups(stream()), group);
        List<GroupsCut> open = cuts();
        for (int i = 0; i < open.size(); i++) {
            open.get(i).beforePendingChange(group, ms, seq);
        }
    }

    private void beforeOwnedChange(int consumer, long ms, long seq) {
        List<GroupsCut> open = cuts();
        for (int i = 0; i < open.size(); i++) {
            open.get(i).beforeOwnedChange(consumer, ms, seq);
        }
    }

    void beforeIdleChange(int group, long high, long low) {
        List<GroupsCut> open = cuts();
        for (int i = 0; i < open.size(); i++) {
            open.get(i).beforeIdleChange(group, high, low);
        }
    }

    // Groups

    /// {@return how many groups there are}
    public int count() {
        int table = StreamLayout.groups(stream());
        return table == Allocator.NULL ? 0 : tables.size(table);
    }

    /// {@return the group of this name, or [#MISSING]}
    public int find(long name, int bytes) {
        int table = StreamLayout.groups(stream());
        return table == Allocator.NULL
                ? MISSING
                : tables.find(table, name, bytes, tables.hash(name, bytes));
    }

    /// Adds a group, whose name must not be there yet.
    ///
    /// @param entriesRead or [#UNKNOWN]
    public int create(long name, int bytes, StreamId lastId, long entriesRead) {
        beforeChange();
        int group = create(stream(), name, bytes, lastId.ms(), lastId.seq(), entriesRead);
        owner().observer().groupCreated(group);
        return group;
    }

    private int create(
            long ofStream, long name, int bytes, long lastMs, long lastSeq, long entriesRead) {
        int table = StreamLayout.groups(ofStream);
        if (table == Allocator.NULL) {
            table = tables.create();
            Memory.putInt(ofStream + StreamLayout.GROUPS, table);
        }
        keyspace.groupIndexes().forget(table);
        int group = named(name, bytes, StreamLayout.GROUP_BYTES);
        long value = value(group);
        Memory.putLong(value + StreamLayout.GROUP_LAST_ID, lastMs);
        Memory.putLong(value + StreamLayout.GROUP_LAST_ID + StreamLayout.SEQUENCE, lastSeq);
        Memory.putLong(value + StreamLayout.ENTRIES_READ, entriesRead);
        Memory.putInt(value + StreamLayout.GROUP_PENDING, trees.create());
        Memory.putInt(value + StreamLayout.CONSUMERS, tables.create());
        Memory.putInt(value + StreamLayout.IDLE_ORDER, Allocator.NULL);
        Memory.putInt(value + StreamLayout.LAST_TURN, 0);
        tables.insert(table, group, tables.hash(nameAddress(group), bytes));
        return group;
    }

    private int named(long name, int bytes, int valueBytes) {
        int ref = allocator.allocate(Entry.bytes(bytes, valueBytes, false));
        long entry = allocator.address(ref);
        Entry.initialize(entry, 0, bytes, valueBytes, false, 0);
        Memory.copy(name, Entry.key(entry), bytes);
        created(ref);
        return ref;
    }

    /// Removes a group with everything that belongs to it, which is freed in slices.
    public void remove(int group) {
        owner().observer().groupRemoving(group);
        beforeChange();
        tables.remove(
                StreamLayout.groups(stream()),
                group,
                tables.hash(nameAddress(group), nameBytes(group)));
        keyspace.groupIndexes().forget(StreamLayout.groups(stream()));
        countReleased(-idleOrder.released(group));
        keyspace.streamCuts().dispose(StreamLayout.groups(stream()), GroupsCut.STREAM, group);
    }

    /// {@return all groups in the order of their names}
    public int[] sorted() {
        return sorted(StreamLayout.groups(stream()));
    }

    /// See [GroupIndexes#of].
    public GroupIndex index() {
        return keyspace.groupIndexes().of(StreamLayout.groups(stream()));
    }

    private int[] sorted(int table) {
        return table == Allocator.NULL ? NOTHING : sortByName(tables.toArray(table));
    }

    /// {@return the same array of groups or consumers, in the order of their names}
    public int[] sortByName(int[] refs) {
        // A heapsort, because the library sorts only boxed numbers with a comparator, and they take
        // six times the memory.
        for (int parent = refs.length / 2 - 1; parent >= 0; parent--) {
            sink(refs, parent, refs[parent], refs.length);
        }
        for (int end = refs.length - 1; end > 0; end--) {
            int last = refs[end];
            refs[end] = refs[0];
            sink(refs, 0, last, end);
        }
        return refs;
    }

    /// Puts `ref` into the heap in the first `size` places, at `from` or below.
    private void sink(int[] refs, int from, int ref, int size) {
        int at = from;
        for (int child = 2 * at + 1; child < size; child = 2 * at + 1) {
            if (child + 1 < size && compareNames(refs[child], refs[child + 1]) < 0) {
                child++;
            }
            if (compareNames(ref, refs[child]) >= 0) {
                break;
            }
            refs[at] = refs[child];
            at = child;
        }
        refs[at] = ref;
    }

    private int compareNames(int left, int right) {
        return Memory.compare(
                nameAddress(left), nameBytes(left), nameAddress(right), nameBytes(right));
    }

    /// {@return the address of a group's or consumer's name}
    public long nameAddress(int ref) {
        return Entry.key(allocator.address(ref));
    }

    public int nameBytes(int ref) {
        return Entry.keyBytes(allocator.address(ref));
    }

    private long value(int ref) {
        return Entry.value(allocator.address(ref));
    }

    public StreamId lastId(int group, StreamId target) {
        long at = value(group) + StreamLayout.GROUP_LAST_ID;
        return target.set(Memory.getLong(at), Memory.getLong(at + StreamLayout.SEQUENCE));
    }

    public void setLastId(int group, StreamId id) {
        beforeChange();
        beforeGroupChange(group);
        long at = value(group) + StreamLayout.GROUP_LAST_ID;
        Memory.putLong(at, id.ms());
        Memory.putLong(at + StreamLayout.SEQUENCE, id.seq());
    }

    /// {@return how many entries the group has read, or [#UNKNOWN]} It is never more than were added, because Redis 8.10
    /// refuses a file with such a count.
    public long entriesRead(int group) {
        return Memory.getLong(value(group) + StreamLayout.ENTRIES_READ);
    }

    public void entriesRead(int group, long entries) {
        beforeChange();
        beforeGroupChange(group);
        Memory.putLong(value(group) + StreamLayout.ENTRIES_READ, entries);
    }

    /// {@return how many entries the group still has to read, or [#UNKNOWN_LAG]}
    public long lag(int group) {
        long added = owner().entriesAdded();
        if (added == 0 || owner().length() == 0) {
            return 0;
        }
        long at = value(group) + StreamLayout.GROUP_LAST_ID;
        long ms = Memory.getLong(at);
        long seq = Memory.getLong(at + StreamLayout.SEQUENCE);
        if (owner().startsAfter(ms, seq) && !owner().mayHaveDeletedFrom(ms, seq)) {
            // Entries that were trimmed before the group read them do not count.
            return owner().length();
        }
        long read = entriesRead(group);
        if (read == UNKNOWN || owner().mayHaveDeletedFrom(ms, seq)) {
            read = owner().entriesUpTo(ms, seq);
        }
        return read == UNKNOWN ? UNKNOWN_LAG : added - read;
    }

    // Consumers

    /// Visits the groups in any order. The visitor must not change them.
    public void forEach(IntConsumer visitor) {
        if (count() > 0) {
            tables.forEach(StreamLayout.groups(stream()), visitor);
        }
    }

    /// Visits the consumers of a group in any order. The visitor must not change them.
    public void forEachConsumer(int group, IntConsumer visitor) {
        tables.forEach(consumers(group), visitor);
    }

    public int consumerCount(int group) {
        return tables.size(consumers(group));
    }

    private int consumers(int group) {
        return Memory.getInt(value(group) + StreamLayout.CONSUMERS);
    }

    /// {@return the consumer of this name, or [#MISSING]}
    public int findConsumer(int group, long name, int bytes) {
        return tables.find(consumers(group), name, bytes, tables.hash(name, bytes));
    }

    /// Adds a consumer, whose name must not be there yet.
    public int createConsumer(int group, long name, int bytes, long seenMs, long activeMs) {
        beforeChange();
        int consumer = named(name, bytes, StreamLayout.CONSUMER_BYTES);
        long value = value(consumer);
        Memory.putLong(value + StreamLayout.SEEN_TIME, seenMs);
        Memory.putLong(value + StreamLayout.ACTIVE_TIME, activeMs);
        Memory.putInt(value + StreamLayout.CONSUMER_PENDING, trees.create());
        tables.insert(consumers(group), consumer, tables.hash(nameAddress(consumer), bytes));
        owner().observer().consumerCreated(group, consumer);
        return consumer;
    }

    /// Removes a consumer, and what was delivered to it from the group's pending deliveries.
    public void removeConsumer(int group, int consumer) {
        owner().observer().consumerRemoving(group, consumer);
        beforeChange();
        int pending = pendingOf(consumer);
        int ofGroup = pendingOfGroup(group);
        for (long at = trees.first(pending); at != NONE; at = trees.next(at)) {
            beforePendingChange(group, trees.high(at), trees.low(at));
            trees.remove(ofGroup, trees.high(at), trees.low(at));
            idleOrder.remove(group, trees.payload(at));
            allocator.free(trees.payload(at));
        }
        tables.remove(
                consumers(group),
                consumer,
                tables.hash(nameAddress(consumer), nameBytes(consumer)));
        keyspace.streamCuts().dispose(StreamLayout.groups(stream()), group, consumer);
    }

    /// Visits a part of a group's consumers; see [HashIndex#scan].
    public long scanConsumers(int group, long cursor, IntConsumer visitor) {
        return tables.scan(consumers(group), cursor, visitor);
    }

    /// {@return all consumers of a group in the order of their names}
    public int[] sortedConsumers(int group) {
        return sorted(consumers(group));
    }

    /// Same as [#sortedConsumers], for those that have pending entries.
    public int[] sortedBusyConsumers(int group) {
        int[] refs = tables.toArray(consumers(group));
        int busy = 0;
        for (int consumer : refs) {
            if (consumerPending(consumer) > 0) {
                refs[busy++] = consumer;
            }
        }
        return sortByName(Arrays.copyOf(refs, busy));
    }

    /// {@return when the consumer last tried to read or claim entries, Unix time in milliseconds}
    public long seenMs(int consumer) {
        return Memory.getLong(value(consumer) + StreamLayout.SEEN_TIME);
    }

    public void seenMs(int consumer, long ms) {
        beforeChange();
        beforeConsumerChange(consumer);
        Memory.putLong(value(consumer) + StreamLayout.SEEN_TIME, ms);
    }

    /// {@return when the consumer last received entries, or [#NEVER]}
    public long activeMs(int consumer) {
        return Memory.getLong(value(consumer) + StreamLayout.ACTIVE_TIME);
    }

    public void activeMs(int consumer, long ms) {
        beforeChange();
        beforeConsumerChange(consumer);
        Memory.putLong(value(consumer) + StreamLayout.ACTIVE_TIME, ms);
    }

    // Deliveries

    private int pendingOfGroup(int group) {
        return Memory.getInt(value(group) + StreamLayout.GROUP_PENDING);
    }

    private int pendingOf(int consumer) {
        return Memory.getInt(value(consumer) + StreamLayout.CONSUMER_PENDING);
    }

    /// {@return how many deliveries of a group are pending}
    public int groupPending(int group) {
        return trees.size(pendingOfGroup(group));
    }

    /// {@return how many deliveries to a consumer are pending}
    public int consumerPending(int consumer) {
        return trees.size(pendingOf(consumer));
    }

    /// {@return the position of the group's first pending delivery with this id or a higher one, or [#NONE]; valid until
    /// something changes}
    public long seekGroup(int group, long ms, long seq) {
        return trees.seek(pendingOfGroup(group), ms, seq, Tie.COMPARE);
    }

    /// {@return the position of the consumer's first pending delivery with this id or a higher one, or [#NONE]; valid until
    /// something changes}
    public long seekConsumer(int consumer, long ms, long seq) {
        return trees.seek(pendingOf(consumer), ms, seq, Tie.COMPARE);
    }

    /// {@return the position of the group's last pending delivery, or [#NONE]}
    public long lastOfGroup(int group) {
        return trees.last(pendingOfGroup(group));
    }

    public long next(long position) {
        return trees.next(position);
    }

    public long ms(long position) {
        return trees.high(position);
    }

    public long seq(long position) {
        return trees.low(position);
    }

    /// {@return the delivery at a position}
    public int delivery(long position) {
        return trees.payload(position);
    }

    /// {@return the group's pending delivery of an entry, or [#MISSING]}
    public int findDelivery(int group, long ms, long seq) {
        long position = trees.find(pendingOfGroup(group), ms, seq);
        return position == NONE ? MISSING : trees.payload(position);
    }

    /// {@return whether the entry is released, or was last delivered at least `minIdleMs` ago} A minimum of 0 accepts every entry, even one whose
    /// delivery time is in the future.
    public boolean isIdle(int delivery, long minIdleMs, long unixMs) {
        return minIdleMs == 0
                || isReleased(delivery)
                || unixMs - deliveredMs(delivery) >= minIdleMs;
    }

    /// {@return whether XNACK has taken the entry from its consumer} Its delivery time is 0 then.
    public boolean isReleased(int delivery) {
        return Memory.getInt(allocator.address(delivery) + StreamLayout.DELIVERY_CONSUMER)
                == RELEASED;
    }

    public IdleOrder idleOrder() {
        return idleOrder;
    }

    /// {@return when the entry was last delivered, Unix time in milliseconds}
    public long deliveredMs(int delivery) {
        return Memory.getLong(allocator.address(delivery) + StreamLayout.DELIVERY_TIME);
    }

    /// {@return how often the entry was delivered}
    public long deliveries(int delivery) {
        return Memory.getLong(allocator.address(delivery) + StreamLayout.DELIVERY_COUNT);
    }

    /// {@return the delivery count after one more delivery} The highest count stays: it is the mark of XNACK FATAL.
    public long oneMoreDelivery(int delivery) {
        return Math.min(deliveries(delivery), Long.MAX_VALUE - 1) + 1;
    }

    /// {@return the consumer that the entry was delivered to, or [#MISSING] if it is released or while a file is being read}
    public int consumer(int delivery) {
        return isReleased(delivery)
                ? MISSING
                : Memory.getInt(allocator.address(delivery) + StreamLayout.DELIVERY_CONSUMER);
    }

    /// Adds a pending delivery, unless the entry already has one in this group.
    ///
    /// @param consumer or [#MISSING], to be set later
    /// @return the delivery, or [#MISSING] when the entry already had one
    public int deliver(int group, int consumer, long ms, long seq, long atMs, long count) {
        beforeChange();
        beforePendingChange(group, ms, seq);
        int delivery = allocator.allocate(StreamLayout.DELIVERY_BYTES);
        if (!trees.insert(pendingOfGroup(group), ms, seq, delivery)) {
            allocator.free(delivery);
            return MISSING;
        }
        Memory.putInt(allocator.address(delivery) + StreamLayout.DELIVERY_CONSUMER, MISSING);
        assign(delivery, ms, seq, consumer);
        stamp(group, delivery, atMs, count);
        idleOrder.add(group, delivery, ms, seq);
        owner().observer().delivered(group, delivery, ms, seq);
        return delivery;
    }

    /// Records that a pending entry was delivered again, to the same consumer or to another.
    public void deliverAgain(
            int group, int delivery, int consumer, StreamId id, long atMs, long count) {
        beforeChange();
        beforePendingChange(group, id.ms(), id.seq());
        idleOrder.remove(group, delivery);
        assign(delivery, id.ms(), id.seq(), consumer);
        stamp(group, delivery, atMs, count);
        idleOrder.add(group, delivery, id.ms(), id.seq());
        owner().observer().delivered(group, delivery, id.ms(), id.seq());
    }

    /// Takes a pending entry from its consumer, and makes it the last of the released ones.
    public void release(int group, int delivery, StreamId id, long count) {
        idleOrder.requireTree(group);
        deliverAgain(group, delivery, RELEASED, id, 0, count);
    }

    private void stamp(int group, int delivery, long atMs, long count) {
        long address = allocator.address(delivery);
        long lastTurn = value(group) + StreamLayout.LAST_TURN;
        Memory.putInt(lastTurn, Memory.getInt(lastTurn) + 1);
        Memory.putLong(address + StreamLayout.DELIVERY_TIME, atMs);
        Memory.putLong(address + StreamLayout.DELIVERY_COUNT, count);
        Memory.putInt(address + StreamLayout.DELIVERY_TURN, Memory.getInt(lastTurn));
    }

    /// Sets the consumer of a delivery that is not in an [IdleOrder].
    ///
    /// @param consumer or [#MISSING] or [#RELEASED]
    void assign(int delivery, long ms, long seq, int consumer) {
        long pointer = allocator.address(delivery) + StreamLayout.DELIVERY_CONSUMER;
        int before = Memory.getInt(pointer);
        if (before == consumer) {
            return;
        }
        if (before == RELEASED) {
            countReleased(-1);
        } else if (before != MISSING) {
            beforeOwnedChange(before, ms, seq);
            trees.remove(pendingOf(before), ms, seq);
        }
        if (consumer == RELEASED) {
            countReleased(1);
        } else if (consumer != MISSING) {
            beforeOwnedChange(consumer, ms, seq);
            trees.insert(pendingOf(consumer), ms, seq, delivery);
        }
        Memory.putInt(pointer, consumer);
    }

    private void countReleased(int change) {
        Memory.putInt(stream() + StreamLayout.RELEASED, StreamLayout.released(stream()) + change);
        keyspace.redis88Data().add(change);
    }

    /// Removes a pending delivery.
    public void acknowledge(int group, int delivery, long ms, long seq) {
        owner().observer().acknowledged(group, ms, seq);
        beforeChange();
        beforePendingChange(group, ms, seq);
        idleOrder.remove(group, delivery);
        trees.remove(pendingOfGroup(group), ms, seq);
        assign(delivery, ms, seq, MISSING);
        allocator.free(delivery);
    }

    // All groups

    /// Copies all groups of the stream whose value is at `from` to the one whose value is at `to`, which must not have any.
    void copy(long from, long to) {
        for (int group : sorted(StreamLayout.groups(from))) {
            long value = value(group) + StreamLayout.GROUP_LAST_ID;
            int copied =
                    create(
                            to,
                            nameAddress(group),
                            nameBytes(group),
                            Memory.getLong(value),
                            Memory.getLong(value + StreamLayout.SEQUENCE),
                            entriesRead(group));
            for (int consumer : sorted(consumers(group))) {
                createConsumer(
                        copied,
                        nameAddress(consumer),
                        nameBytes(consumer),
                        seenMs(consumer),
                        activeMs(consumer));
            }
            for (long at = trees.first(pendingOfGroup(group)); at != NONE; at = trees.next(at)) {
                int delivery = trees.payload(at);
                int consumer = consumer(delivery);
                int made =
                        deliver(
                                copied,
                                isReleased(delivery)
                                        ? RELEASED
                                        : findConsumer(
                                                copied, nameAddress(consumer), nameBytes(consumer)),
                                trees.high(at),
                                trees.low(at),
                                deliveredMs(delivery),
                                deliveries(delivery));
                Memory.putInt(
                        allocator.address(made) + StreamLayout.DELIVERY_TURN,
                        Memory.getInt(allocator.address(delivery) + StreamLayout.DELIVERY_TURN));
            }
            Memory.putInt(
                    value(copied) + StreamLayout.LAST_TURN,
                    Memory.getInt(value(group) + StreamLayout.LAST_TURN));
            if (idleOrder.released(group) > 0) {
                idleOrder.require(copied);
            }
        }
    }

    /// {@return bytes of native memory that all groups take, estimated from so many groups, and so many consumers of each}
    long memoryBytes(long samples) {
        int table = StreamLayout.groups(stream());
        return table == Allocator.NULL
                ? 0
                : tables.tableBytes(table)
                        + tables.estimateSum(table, samples, group -> groupBytes(group, samples));
    }

    private long groupBytes(int group, long samples) {
        return allocator.capacity(group)
                + trees.treeBytes(pendingOfGroup(group))
                + idleOrder.memoryBytes(group)
                + groupPending(group) * allocator.capacityFor(StreamLayout.DELIVERY_BYTES)
                + tables.tableBytes(consumers(group))
                + tables.estimateSum(consumers(group), samples, this::consumerBytes);
    }

    private long consumerBytes(int consumer) {
        return allocator.capacity(consumer) + trees.treeBytes(pendingOf(consumer));
    }
}
