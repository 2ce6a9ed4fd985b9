// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.stream;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.keyspace.IdTree;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.StreamLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.value.encoding.ListpackElement;
import dev.dunlin.store.value.encoding.Pack;

/// Changes the nodes of streams and keeps their indexes up to date. The caller ([StreamValue]) updates what a stream stores about
/// itself.
///
/// The block of a node grows by half when it is full. The room that it does not need is freed when the next node begins.
///
/// Thread: owned by the node's loop.
final class StreamNodes {
    /// The largest listpack that a node may have, as in Redis.
    private static final long LISTPACK_BYTES_MAX = 1L << 30;

    static final int NO_FLAGS = 0;

    /// What a node with one entry needs at most besides its header and texts.
    private static final int FIRST_FRAME_BYTES = 13;

    /// About how many entries can be passed backwards in the time that one takes forwards.
    private static final int BACKWARD_SPEEDUP = 4;

    private final Allocator allocator;
    private final NodeChain chains;
    private final IdTree trees;
    private final ListpackElement element = new ListpackElement();
    private final StreamEntry entry = new StreamEntry();

    private long bytesMax = 4096;
    private long entriesMax = 100;

    StreamNodes(Keyspace keyspace) {
        this.allocator = keyspace.allocator();
        this.chains = keyspace.chains();
        this.trees = keyspace.idTrees();
    }

    void limits(long bytes, long entries) {
        bytesMax = bytes == 0 || bytes > LISTPACK_BYTES_MAX ? LISTPACK_BYTES_MAX : bytes;
        entriesMax = entries;
    }

    long entriesMax() {
        return entriesMax;
    }

    long live(int node) {
        return StreamNode.live(chains.content(node));
    }

    /// Finds the id of the last entry of a node, deleted or not.
    StreamId lastId(int node, StreamId target) {
        entry.readBefore(chains.content(node), chains.bytes(node));
        return target.set(entry.ms(), entry.seq());
    }

    /// Finds the id of the first entry of a node that is not deleted; there must be one.
    StreamId firstId(int node, StreamId target) {
        entry.read(chains.content(node), firstLive(node));
        return target.set(entry.ms(), entry.seq());
    }

    /// {@return the position of the first entry that is not deleted, or the end of the node}
    ///
    /// Trimming leaves deleted entries at the start. Going backwards reads only two bytes of each entry, so it is the shorter way
    /// unless few are deleted.
    private int firstLive(int node) {
        long content = chains.content(node);
        int live = StreamNode.live(content);
        if (live <= BACKWARD_SPEEDUP * (long) StreamNode.deleted(content)) {
            int at = chains.bytes(node);
            while (live > 0) {
                at = StreamEntry.startBefore(content, at);
                live -= StreamEntry.isDeleted(content, at) ? 0 : 1;
            }
            return at;
        }
        int at = StreamNode.firstEntry(content);
        while (StreamEntry.isDeleted(content, at)) {
            at = entry.read(content, at).end();
        }
        return at;
    }

    // Adding

    /// Adds an entry after all entries of a node.
    ///
    /// @param previous the node, or [Allocator#NULL] for the start of the stream
    void append(long stream, int previous, long ms, long seq, Texts texts, int first, int pairs) {
        long textBytes = 0;
        for (int i = 0; i < 2 * pairs; i++) {
            textBytes += texts.bytes(first + i);
        }
        if (previous != Allocator.NULL && !isFull(previous, textBytes)) {
            appendEntry(stream, previous, ms, seq, texts, first, pairs);
            return;
        }
        int full = previous == Allocator.NULL ? previous : shrink(stream, previous);
        int node = createEmpty(ms, seq, texts, first, pairs);
        link(stream, full, node);
        appendEntry(stream, node, ms, seq, texts, first, pairs);
    }

    private boolean isFull(int node, long moreBytes) {
        long content = chains.content(node);
        return StreamListpack.bytes(content) + moreBytes >= bytesMax
                || (entriesMax > 0
                        && StreamNode.live(content) + StreamNode.deleted(content) >= entriesMax);
    }

    /// Creates a node with these fields as the master's, and with room for the first entry.
    private int createEmpty(long ms, long seq, Texts texts, int first, int pairs) {
        int node =
                chains.allocate(
                        NO_FLAGS,
                        encodedBytes(texts, first, 1, 2 * pairs)
                                + StreamNode.HEADER_BYTES
                                + FIRST_FRAME_BYTES);
        long content = chains.content(node);
        long to = StreamNode.begin(content, ms, seq, pairs);
        int fileBytes = 0;
        for (int i = 0; i < pairs; i++) {
            to = text(texts, first + 2 * i).encodeTo(to);
            fileBytes += element.entryBytes();
        }
        StreamNode.endFields(content, to, fileBytes);
        chains.bytes(node, StreamNode.firstEntry(content));
        return node;
    }

    private void link(long stream, int previous, int node) {
        long content = chains.content(node);
        chains.insertAfter(stream, previous, node);
        trees.insert(
                StreamLayout.index(stream), StreamNode.ms(content), StreamNode.seq(content), node);
    }

    private void appendEntry(
            long stream, int toNode, long ms, long seq, Texts texts, int first, int pairs) {
        boolean same = hasMasterFields(chains.content(toNode), texts, first, pairs);
        int firstStored = same ? first + 1 : first;
        int step = same ? 2 : 1;
        int end = chains.bytes(toNode);
        entry.set(chains.content(toNode), ms, seq, same, pairs);
        int node =
                writable(
                        stream,
                        toNode,
                        end + entry.bytes(encodedBytes(texts, firstStored, step, entry.texts())));
        long content = chains.content(node);
        long to = entry.beginWriting(content, end);
        int fileBytes = StreamListpack.frameBytes(content, entry);
        for (int i = 0; i < entry.texts(); i++) {
            to = text(texts, firstStored + step * i).encodeTo(to);
            fileBytes += element.entryBytes();
        }
        chains.bytes(node, entry.endWriting(to));
        StreamNode.countAdded(content, fileBytes);
    }

    private long encodedBytes(Texts texts, int first, int step, int count) {
        long bytes = 0;
        for (int i = 0; i < count; i++) {
            bytes += text(texts, first + step * i).encodedBytes();
        }
        return bytes;
    }

    private ListpackElement text(Texts texts, int number) {
        return element.ofMemory(texts.address(number), texts.bytes(number));
    }

    private boolean hasMasterFields(long content, Texts texts, int first, int pairs) {
        if (StreamNode.fields(content) != pairs) {
            return false;
        }
        int at = StreamNode.firstField(content);
        for (int i = 0; i < pairs; i++) {
            if (!Pack.matches(content, at, text(texts, first + 2 * i))) {
                return false;
            }
            at = Pack.next(content, at);
        }
        return true;
    }

    /// Adds a node that already contains entries, and frees its spare room.
    ///
    /// @param previous the node before it, or [Allocator#NULL]
    /// @return its reference, which may have changed
    int insert(long stream, int previous, int node) {
        link(stream, previous, node);
        return shrink(stream, node);
    }

    /// Adds a copy of a node of another stream.
    void appendCopy(long stream, int source) {
        int node = chains.allocate(NO_FLAGS, chains.bytes(source));
        Memory.copy(chains.content(source), chains.content(node), chains.bytes(source));
        chains.bytes(node, chains.bytes(source));
        link(stream, NodeChain.last(stream), node);
    }

    // Deleting

    /// Deletes an entry, which must not be deleted yet. If it was the last one in its node, the node is removed.
    ///
    /// @param at its position
    /// @return the node's reference, which may have changed, or [Allocator#NULL]
    int delete(long stream, int node, int at) {
        if (live(node) > 1) {
            return markDeleted(stream, node, at);
        }
        remove(stream, node);
        return Allocator.NULL;
    }

    /// Deletes entries from the start of a node. The node stays even if no entry is left, as in Redis 8.8, so that later entries
    /// get into the same nodes as there.
    ///
    /// @param entries how many to delete at most
    /// @param before only entries before this id are deleted
    /// @return how many were deleted
    long deleteFirst(long stream, int inNode, long entries, StreamId before) {
        int node = inNode;
        long deleted = 0;
        for (int at = firstLive(node);
                deleted < entries && at < chains.bytes(node);
                at = entry.end()) {
            entry.read(chains.content(node), at);
            if (before.comparedTo(entry.ms(), entry.seq()) <= 0) {
                break;
            }
            if (!entry.isDeleted()) {
                node = markDeleted(stream, node, at);
                deleted++;
            }
        }
        return deleted;
    }

    /// {@return the node's reference, which may have changed}
    private int markDeleted(long stream, int inNode, int at) {
        int node = writable(stream, inNode, chains.bytes(inNode));
        entry.read(chains.content(node), at).delete();
        return node;
    }

    /// Removes a node from its stream and frees it.
    void remove(long stream, int node) {
        long content = chains.content(node);
        trees.remove(StreamLayout.index(stream), StreamNode.ms(content), StreamNode.seq(content));
        chains.remove(stream, node);
    }

    // Blocks

    /// Makes sure that a node may be changed and has enough room.
    ///
    /// @return the node's reference, which may have changed
    private int writable(long stream, int node, long needed) {
        long capacity = chains.capacity(node);
        if (capacity >= needed) {
            return chains.isPinned(node) ? move(stream, node, capacity) : node;
        }
        // Room to grow, but not far above the size at which the node is full.
        long ample = Math.min(capacity + capacity / 2, Math.max(bytesMax, needed + needed / 8));
        return move(stream, node, Math.max(needed, ample));
    }

    /// {@return the node's reference, which may have changed}
    private int shrink(long stream, int node) {
        long bytes = chains.bytes(node);
        return chains.capacityFor(bytes) < chains.capacity(node) ? move(stream, node, bytes) : node;
    }

    /// Replaces a node with a new one that has the same content.
    private int move(long stream, int node, long capacity) {
        int made = chains.allocate(NO_FLAGS, capacity);
        long content = chains.content(made);
        Memory.copy(chains.content(node), content, chains.bytes(node));
        chains.bytes(made, chains.bytes(node));
        trees.replace(
                StreamLayout.index(stream), StreamNode.ms(content), StreamNode.seq(content), made);
        chains.replace(stream, node, made);
        return made;
    }

    /// {@return bytes of native memory that all nodes take} Those before the last one, which is not full, are estimated from so many.
    long memoryBytes(long stream, long samples) {
        int count = NodeChain.nodes(stream);
        long bytes = count == 0 ? 0 : allocator.capacity(NodeChain.last(stream));
        long sampled = Math.min(samples, count - 1);
        long sampledBytes = 0;
        for (int i = 0, node = NodeChain.first(stream);
                i < sampled;
                i++, node = chains.next(node)) {
            sampledBytes += allocator.capacity(node);
        }
        bytes += sampled > 0 ? Math.round((double) sampledBytes * (count - 1) / sampled) : 0;
        return bytes;
    }
}
