// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.stream;

import dev.dunlin.formats.number.Decimal;
import dev.dunlin.store.keyspace.IdTree;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.StreamLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.offheap.OrderedTree.Tie;
import dev.dunlin.store.value.encoding.Pack;

/// Goes through the entries of a stream, forwards or backwards.
///
/// Set it to a range with [#forward] or [#backward]. Then [#next] shows one entry after the other, and [#nextField] the fields of
/// the entry that is shown. A flyweight: nothing is allocated. What it shows is valid until the stream changes.
///
/// Thread: owned by the node's loop.
public final class StreamCursor {
    private static final int DIGITS_BYTES = 24;

    private final NodeChain chains;
    private final IdTree trees;

    /// Where integers are written out as text.
    private final long fieldDigits;

    private final long valueDigits;

    private final StreamEntry entry = new StreamEntry();
    private final StreamId from = new StreamId();
    private final StreamId to = new StreamId();
    private boolean backwards;
    private boolean showsDeleted;

    private int node;
    private long content;
    private int firstEntry;
    private int end;

    /// Forwards the start of the next entry, backwards its end.
    private int boundary;

    private long ms;
    private long seq;
    private int masterAt;
    private int elementAt;

    private long fieldAddress;
    private int fieldBytes;
    private long valueAddress;
    private int valueBytes;

    StreamCursor(Keyspace keyspace) {
        this.chains = keyspace.chains();
        this.trees = keyspace.idTrees();
        this.fieldDigits = keyspace.allocateScratch(2 * DIGITS_BYTES);
        this.valueDigits = fieldDigits + DIGITS_BYTES;
    }

    /// Goes to the first entry of a range. Both ends are inclusive.
    ///
    /// @param stream address of the stream's value
    public StreamCursor forward(long stream, StreamId first, StreamId last) {
        set(first, last, false);
        int start = floor(stream, first);
        enter(start == Allocator.NULL ? NodeChain.first(stream) : start);
        boundary = firstEntry;
        if (start != Allocator.NULL
                && first.comparedTo(StreamNode.ms(content), StreamNode.seq(content)) > 0) {
            // Entries are passed faster backwards, and consumers that keep up want the last few.
            boundary = StreamEntry.seekBack(content, firstEntry, end, first);
        }
        return this;
    }

    /// Forgets the position, which may belong to another stream, before a series of [#findNext].
    public StreamCursor restart() {
        node = Allocator.NULL;
        return this;
    }

    /// Shows the entry with this id. If that is further on in the node of the last search, the search continues from there. No entry may
    /// have been added or deleted since [#restart], and the cursor must not have been set to a range.
    ///
    /// @return whether it is there and not deleted
    public boolean findNext(long stream, long wantedMs, long wantedSeq) {
        boolean ahead = node != Allocator.NULL && from.comparedTo(wantedMs, wantedSeq) < 0;
        from.set(wantedMs, wantedSeq);
        to.set(from);
        if (!ahead || floor(stream, from) != node) {
            forward(stream, from, to);
        }
        return next();
    }

    /// Goes to the last entry of a range. Both ends are inclusive.
    public StreamCursor backward(long stream, StreamId first, StreamId last) {
        set(first, last, true);
        enter(floor(stream, last));
        boundary = end;
        return this;
    }

    /// Shows deleted entries too, until the next range is set.
    StreamCursor withDeleted() {
        showsDeleted = true;
        return this;
    }

    private void set(StreamId first, StreamId last, boolean back) {
        from.set(first);
        to.set(last);
        backwards = back;
        showsDeleted = false;
    }

    /// {@return the last node that begins at or before an id, or [Allocator#NULL]}
    private int floor(long stream, StreamId id) {
        long position = trees.seekBefore(StreamLayout.index(stream), id.ms(), id.seq(), Tie.BEHIND);
        return position == IdTree.NONE ? Allocator.NULL : trees.payload(position);
    }

    private void enter(int newNode) {
        node = newNode;
        if (newNode == Allocator.NULL) {
            return;
        }
        content = chains.content(newNode);
        firstEntry = StreamNode.firstEntry(content);
        end = chains.bytes(newNode);
    }

    /// Shows the next entry.
    ///
    /// @return false when there is none
    public boolean next() {
        while (node != Allocator.NULL) {
            if (!readNext()) {
                leaveNode();
            } else if (isPastEnd()) {
                node = Allocator.NULL;
            } else if (!isBeforeStart() && (showsDeleted || !entry.isDeleted())) {
                masterAt = StreamNode.firstField(content);
                elementAt = entry.firstText();
                return true;
            }
        }
        return false;
    }

    private void leaveNode() {
        if (backwards) {
            enter(chains.previous(node));
            boundary = end;
        } else {
            enter(chains.next(node));
            boundary = firstEntry;
        }
    }

    private boolean isPastEnd() {
        return backwards ? from.comparedTo(ms, seq) > 0 : to.comparedTo(ms, seq) < 0;
    }

    private boolean isBeforeStart() {
        return backwards ? to.comparedTo(ms, seq) < 0 : from.comparedTo(ms, seq) > 0;
    }

    /// {@return whether there was another entry in this node}
    private boolean readNext() {
        if (boundary == (backwards ? firstEntry : end)) {
            return false;
        }
        show(backwards ? entry.readBefore(content, boundary) : entry.read(content, boundary));
        boundary = backwards ? entry.start() : entry.end();
        return true;
    }

    private void show(StreamEntry read) {
        ms = read.ms();
        seq = read.seq();
    }

    // What is shown

    public long ms() {
        return ms;
    }

    public long seq() {
        return seq;
    }

    public long fieldCount() {
        return entry.fields();
    }

    /// Shows the next field of the entry, with its value. Must not be called more often than there are fields.
    public void nextField() {
        if (entry.hasMasterFields()) {
            showField(masterAt);
            masterAt = Pack.next(content, masterAt);
        } else {
            showField(elementAt);
            elementAt = Pack.next(content, elementAt);
        }
        showValue(elementAt);
        elementAt = Pack.next(content, elementAt);
    }

    public long fieldAddress() {
        return fieldAddress;
    }

    public int fieldBytes() {
        return fieldBytes;
    }

    public long valueAddress() {
        return valueAddress;
    }

    public int valueBytes() {
        return valueBytes;
    }

    int node() {
        return node;
    }

    /// {@return the position of the shown entry's flags, which identifies the entry in its node}
    int entry() {
        return entry.start();
    }

    /// Goes on forwards after the shown entry was deleted.
    ///
    /// @param same its node, which may have moved, or [Allocator#NULL] if that is gone
    /// @param next the node after it
    void resume(int same, int next) {
        enter(same == Allocator.NULL ? next : same);
        boundary = same == Allocator.NULL ? firstEntry : boundary;
    }

    /// Counts the entries that will follow, without moving; only before the first [#next].
    ///
    /// @param max stops counting at this number
    public long countAhead(long max) {
        int startNode = node;
        int startBoundary = boundary;
        long count = 0;
        while (node != Allocator.NULL && count < max) {
            if (isAtEdge() && isWhole()) {
                count += StreamNode.live(content);
                leaveNode();
            } else if (!readNext()) {
                leaveNode();
            } else if (isPastEnd()) {
                break;
            } else if (isBeforeStart()) {
                // Entries before the range need not be passed a second time.
                startNode = node;
                startBoundary = boundary;
            } else if (!entry.isDeleted()) {
                count++;
            }
        }
        enter(startNode);
        boundary = startBoundary;
        return Math.min(count, max);
    }

    /// {@return the size of the nodes that may hold so many further entries} It reads no entry. Only for a cursor that goes forwards.
    public long nodeBytesAhead(long entries) {
        long bytes = 0;
        long left = entries;
        for (int at = node; at != Allocator.NULL && left > 0; at = chains.next(at)) {
            bytes += chains.bytes(at);
            // All entries of the current node may be behind the cursor.
            left -= at == node ? 0 : StreamNode.live(chains.content(at));
        }
        return bytes;
    }

    private boolean isAtEdge() {
        return boundary == (backwards ? end : firstEntry);
    }

    /// {@return whether all entries of this node are in the range}
    private boolean isWhole() {
        if (from.comparedTo(StreamNode.ms(content), StreamNode.seq(content)) > 0) {
            return false;
        }
        show(entry.readBefore(content, end));
        return to.comparedTo(ms, seq) >= 0;
    }

    private void showField(int at) {
        if (Pack.isInteger(content, at)) {
            fieldAddress = fieldDigits;
            fieldBytes = digits(fieldDigits, at);
        } else {
            fieldAddress = Pack.stringAddress(content, at);
            fieldBytes = Pack.stringBytes(content, at);
        }
    }

    private void showValue(int at) {
        if (Pack.isInteger(content, at)) {
            valueAddress = valueDigits;
            valueBytes = digits(valueDigits, at);
        } else {
            valueAddress = Pack.stringAddress(content, at);
            valueBytes = Pack.stringBytes(content, at);
        }
    }

    private int digits(long target, int at) {
        return (int) (Decimal.write(target, Pack.integer(content, at)) - target);
    }
}
