// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.stream;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.IdTree;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.StreamLayout;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.value.collection.OpenValue;

/// A stream in the keyspace. [StreamLayout] describes its parts, [StreamNode] its entries.
///
/// A flyweight: `open` one stream, use it, open the next; no Java objects are allocated. Every change goes through the
/// [dev.dunlin.store.keyspace.Database], so that a running snapshot sees the old state first. A node that a snapshot needs is
/// copied instead of changed.
///
/// Thread: owned by the node's loop.
public final class StreamValue extends OpenValue<StreamValue> {
    private final NodeChain chains;
    private final IdTree trees;
    private final StreamNodes nodes;
    private final StreamOrder order;
    private final StreamGroups groups;
    private final StreamIdempotency idempotency;
    private final StreamCursor cursor;
    private final StreamIdText idText;

    /// For lookups by this class itself, so that they do not move the other cursor while a caller uses it.
    private final StreamCursor ownCursor;

    private final StreamId min = new StreamId().setMin();
    private final StreamId max = new StreamId().setMax();
    private final StreamId wanted = new StreamId();
    private final StreamId newId = new StreamId();
    private final StreamId start = new StreamId();
    private final StreamId end = new StreamId();

    public StreamValue(Keyspace keyspace) {
        super(keyspace);
        this.chains = keyspace.chains();
        this.trees = keyspace.idTrees();
        this.nodes = new StreamNodes(keyspace);
        this.order = new StreamOrder(keyspace, nodes);
        this.groups = new StreamGroups(keyspace, this);
        this.idempotency = new StreamIdempotency(keyspace.idempotentIds(), this);
        this.cursor = new StreamCursor(keyspace);
        this.idText = new StreamIdText(keyspace);
        this.ownCursor = new StreamCursor(keyspace);
    }

    /// Sets when a node is full.
    ///
    /// @param bytes size of its listpack (`stream-node-max-bytes`), 0 for the largest possible
    /// @param entries number of its entries (`stream-node-max-entries`), 0 for no limit
    public void limits(long bytes, long entries) {
        nodes.limits(bytes, entries);
    }

    /// {@return how many entries a node has at most, 0 for no limit}
    public long nodeEntriesMax() {
        return nodes.entriesMax();
    }

    @Override
    protected StreamValue self() {
        return this;
    }

    @Override
    protected int emptyKind() {
        return ValueKind.STREAM;
    }

    @Override
    protected int emptyBytes(int kind) {
        return StreamLayout.STREAM_BYTES;
    }

    @Override
    protected void writeEmpty(int kind) {
        initialize();
    }

    /// Writes an empty stream into the value of the entry, which has room for it.
    private void initialize() {
        long stream = address();
        Memory.fill(stream, StreamLayout.STREAM_BYTES, (byte) 0);
        NodeChain.writeEmpty(stream);
        int index = trees.create();
        Memory.putInt(address() + StreamLayout.INDEX, index);
    }

    /// {@return the address of the value; changing the stream does not move it}
    public long address() {
        return value();
    }

    /// {@return its consumer groups}
    public StreamGroups groups() {
        return groups;
    }

    /// {@return what it remembers for XADD IDMP}
    public StreamIdempotency idempotency() {
        return idempotency;
    }

    /// {@return the cursor that shows its entries; there is one for all callers}
    public StreamCursor cursor() {
        return cursor;
    }

    /// {@return an id for XADD to compute the id of the new entry in}
    public StreamId newId() {
        return newId;
    }

    /// {@return an id for commands to read the start of a range into}
    public StreamId start() {
        return start;
    }

    /// {@return an id for commands to read the end of a range into}
    public StreamId end() {
        return end;
    }

    /// {@return the writer of ids as text}
    public StreamIdText idText() {
        return idText;
    }

    /// Notifies a running snapshot that the stream is about to change.
    void beforeChange() {
        database.beforeChange(ref);
    }

    // What the stream stores about itself

    public long length() {
        return Memory.getLong(address() + StreamLayout.LENGTH);
    }

    /// {@return how many nodes there are}
    public int nodeCount() {
        return NodeChain.nodes(address());
    }

    public long entriesAdded() {
        return Memory.getLong(address() + StreamLayout.ENTRIES_ADDED);
    }

    public StreamId lastId(StreamId target) {
        return id(StreamLayout.LAST_ID, target);
    }

    /// Reads the id of the first entry, 0-0 when there is none.
    public StreamId firstId(StreamId target) {
        return id(StreamLayout.FIRST_ID, target);
    }

    public StreamId maxDeletedId(StreamId target) {
        return id(StreamLayout.MAX_DELETED_ID, target);
    }

    private StreamId id(int offset, StreamId target) {
        long at = address() + offset;
        return target.set(Memory.getLong(at), Memory.getLong(at + StreamLayout.SEQUENCE));
    }

    private void id(int offset, long ms, long seq) {
        Memory.putLong(address() + offset, ms);
        Memory.putLong(address() + offset + StreamLayout.SEQUENCE, seq);
    }

    /// Sets what the stream stores about itself. The caller must make sure that the ids are in order.
    public void setLastId(StreamId id) {
        observer().replaced();
        beforeChange();
        id(StreamLayout.LAST_ID, id.ms(), id.seq());
        if (wanted.set(id).increment()) {
            // Deleted entries must not stay ahead of the next new one.
            order.splitAt(address(), wanted.ms(), wanted.seq());
        }
    }

    public void setFirstId(StreamId id) {
        beforeChange();
        id(StreamLayout.FIRST_ID, id.ms(), id.seq());
    }

    public void setMaxDeletedId(StreamId id) {
        beforeChange();
        id(StreamLayout.MAX_DELETED_ID, id.ms(), id.seq());
    }

    public void entriesAdded(long entries) {
        beforeChange();
        Memory.putLong(address() + StreamLayout.ENTRIES_ADDED, entries);
    }

    /// Looks for an entry and shows it with the cursor.
    ///
    /// @return whether it is there and not deleted
    public boolean find(StreamCursor with, long ms, long seq) {
        wanted.set(ms, seq);
        return with.forward(address(), wanted, wanted).next();
    }

    /// {@return whether there is such an entry}
    public boolean contains(long ms, long seq) {
        return find(ownCursor, ms, seq);
    }

    /// Finds the id of the last entry that is not deleted; 0-0 when there is none.
    public StreamId lastEntryId(StreamId target) {
        return edge(ownCursor.backward(address(), min, max), target);
    }

    /// Finds the id of the first entry that is stored, deleted or not; the highest when there is none.
    public StreamId firstStoredId(StreamId target) {
        StreamCursor found = ownCursor.forward(address(), min, max).withDeleted();
        return found.next() ? target.set(found.ms(), found.seq()) : target.setMax();
    }

    private static StreamId edge(StreamCursor from, StreamId target) {
        return from.next() ? target.set(from.ms(), from.seq()) : target.setMin();
    }

    // Estimates, by the rules of Redis

    /// {@return how many entries were ever added up to this id, or [StreamGroups#UNKNOWN]}
    public long entriesUpTo(long ms, long seq) {
        if (entriesAdded() == 0) {
            return 0;
        }
        lastId(wanted);
        int toLast = StreamId.compare(ms, seq, wanted.ms(), wanted.seq());
        if (toLast == 0 || (length() == 0 && toLast < 0)) {
            return entriesAdded();
        }
        if (toLast > 0) {
            return StreamGroups.UNKNOWN;
        }
        firstId(wanted);
        int toFirst = StreamId.compare(ms, seq, wanted.ms(), wanted.seq());
        long firstMs = wanted.ms();
        long firstSeq = wanted.seq();
        maxDeletedId(wanted);
        if (wanted.isMin() || wanted.comparedTo(firstMs, firstSeq) < 0) {
            if (toFirst < 0) {
                return entriesAdded() - length();
            }
            if (toFirst == 0) {
                return entriesAdded() - length() + 1;
            }
        }
        return StreamGroups.UNKNOWN;
    }

    /// {@return whether the first entry has a higher id than this one}
    public boolean startsAfter(long ms, long seq) {
        firstId(wanted);
        return wanted.comparedTo(ms, seq) > 0;
    }

    /// {@return whether any entries after the first one and from this id on may have been deleted}
    public boolean mayHaveDeletedFrom(long ms, long seq) {
        firstId(wanted);
        long firstMs = wanted.ms();
        long firstSeq = wanted.seq();
        maxDeletedId(wanted);
        return length() > 0
                && !wanted.isMin()
                && wanted.comparedTo(firstMs, firstSeq) >= 0
                && wanted.comparedTo(ms, seq) >= 0;
    }

    // Changing

    /// Adds an entry. Its id must be higher than the last one.
    ///
    /// @param first number of the first field's text; its value follows, then the next field
    public void append(StreamId id, Texts texts, int first, int pairs) {
        beforeChange();
        nodes.append(address(), NodeChain.last(address()), id.ms(), id.seq(), texts, first, pairs);
        if (isObserved()) {
            long bytes = 0;
            for (int i = 0; i < 2 * pairs; i++) {
                bytes += texts.bytes(first + i);
            }
            observer().streamEntryAdded(bytes);
        }
        countEntry();
        id(StreamLayout.LAST_ID, id.ms(), id.seq());
        if (length() == 1) {
            id(StreamLayout.FIRST_ID, id.ms(), id.seq());
        }
    }

    /// Same as [#append] for an id below the last one, which no entry has.
    public void insert(StreamId id, Texts texts, int first, int pairs) {
        observer().replaced();
        beforeChange();
        int previous = order.splitAt(address(), id.ms(), id.seq());
        nodes.append(address(), previous, id.ms(), id.seq(), texts, first, pairs);
        countEntry();
        findFirstId();
    }

    private void countEntry() {
        add(address() + StreamLayout.LENGTH, 1);
        add(address() + StreamLayout.ENTRIES_ADDED, entriesAdded() == Long.MAX_VALUE ? 0 : 1);
    }

    /// Deletes an entry.
    ///
    /// @return whether it was there
    public boolean delete(long ms, long seq) {
        if (!find(ownCursor, ms, seq)) {
            return false;
        }
        deleteShown(ownCursor);
        return true;
    }

    /// Deletes the entry that a cursor shows. The cursor must go forwards, and can continue.
    public void deleteShown(StreamCursor at) {
        beforeChange();
        int next = chains.next(at.node());
        at.resume(nodes.delete(address(), at.node(), at.entry()), next);
        observer().streamEntryDeleted(at.ms(), at.seq());
        add(address() + StreamLayout.LENGTH, -1);
    }

    /// Updates the id of the first entry after entries were deleted.
    public void findFirstId() {
        int node = NodeChain.first(address());
        while (node != Allocator.NULL && nodes.live(node) == 0) {
            node = chains.next(node);
        }
        StreamId first = node == Allocator.NULL ? min : nodes.firstId(node, wanted);
        id(StreamLayout.FIRST_ID, first.ms(), first.seq());
    }

    /// Removes entries from the start, until `lengthMax` are left.
    ///
    /// @param exactly whether to remove single entries too, and not only whole nodes
    /// @param limit stops before more than this many entries are removed; 0 for no limit
    /// @return how many were removed
    public long trimToLength(long lengthMax, boolean exactly, long limit) {
        long trimmed = 0;
        int node = NodeChain.first(address());
        while (node != Allocator.NULL && length() > lengthMax) {
            long live = nodes.live(node);
            if (limit > 0 && trimmed + live > limit) {
                break;
            }
            if (length() - live < lengthMax) {
                trimmed += exactly ? deleteFirst(node, length() - lengthMax, max) : 0;
                break;
            }
            node = removeNode(node, live);
            trimmed += live;
        }
        return endTrim(trimmed);
    }

    /// Removes the entries before `firstId`; otherwise the same as [#trimToLength].
    public long trimToId(StreamId firstId, boolean exactly, long limit) {
        long trimmed = 0;
        int node = NodeChain.first(address());
        while (node != Allocator.NULL) {
            long live = nodes.live(node);
            if (limit > 0 && trimmed + live > limit) {
                break;
            }
            if (nodes.lastId(node, wanted).comparedTo(firstId) >= 0) {
                trimmed += exactly ? deleteFirst(node, Long.MAX_VALUE, firstId) : 0;
                break;
            }
            node = removeNode(node, live);
            trimmed += live;
        }
        return endTrim(trimmed);
    }

    private long endTrim(long trimmed) {
        if (trimmed > 0) {
            findFirstId();
        }
        return trimmed;
    }

    /// {@return the next node}
    private int removeNode(int node, long live) {
        beforeChange();
        int next = chains.next(node);
        nodes.remove(address(), node);
        add(address() + StreamLayout.LENGTH, -live);
        return next;
    }

    private long deleteFirst(int node, long entries, StreamId before) {
        beforeChange();
        long deleted = nodes.deleteFirst(address(), node, entries, before);
        add(address() + StreamLayout.LENGTH, -deleted);
        return deleted;
    }

    /// Adds the entries of a node from a file. Of what the stream stores about itself, only its length changes.
    public void appendNode(long ms, long seq, Blob listpack) {
        beforeChange();
        add(address() + StreamLayout.LENGTH, order.load(address(), ms, seq, listpack));
    }

    /// Copies this stream into the value of another entry, which has room for it.
    public void copyTo(int targetRef) {
        int source = ref;
        ref = targetRef;
        initialize();
        long from = Entry.value(allocator.address(source));
        long to = address();
        Memory.copy(
                from + StreamLayout.LENGTH,
                to + StreamLayout.LENGTH,
                StreamLayout.IDEMPOTENCY - StreamLayout.LENGTH);
        Memory.putInt(to + StreamLayout.IDEMPOTENCY, idempotency.copyOf(from));
        for (int node = NodeChain.first(from); node != Allocator.NULL; node = chains.next(node)) {
            nodes.appendCopy(to, node);
        }
        groups.copy(from, to);
        ref = source;
    }

    /// {@return how many bytes of native memory the stream takes, its entry not counted}
    ///
    /// @param samples how many nodes, groups, consumers of a group and producers to measure
    public long memoryBytes(long samples) {
        return nodes.memoryBytes(address(), samples)
                + trees.treeBytes(StreamLayout.index(address()))
                + groups.memoryBytes(samples)
                + idempotency.memoryBytes(samples);
    }

    private static void add(long address, long change) {
        Memory.putLong(address, Memory.getLong(address) + change);
    }
}
