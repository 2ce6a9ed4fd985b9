// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.value.stream;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.ListpackElements;
import dev.dunlin.store.keyspace.IdTree;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.StreamLayout;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.NativeCopy;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.offheap.OrderedTree.Tie;
import dev.dunlin.store.value.encoding.Pack;

/// Keeps the ids of a stream's nodes and entries ascending, those of deleted entries too. Cursors rely on that.
///
/// XSETID can lower the last id below a deleted entry. Redis and releases up to 1.1.0 keep that entry, so their
/// files can have ids in any order.
///
/// Thread: owned by the node's loop.
final class StreamOrder {
    /// By so much an entry can grow when its id becomes relative to another node.
    private static final int ENTRY_GROWTH_BYTES_MAX = 17;

    private final Allocator allocator;
    private final NodeChain chains;
    private final IdTree trees;
    private final StreamNodes nodes;
    private final StreamListpack listpacks = new StreamListpack();
    private final StreamEntry entry = new StreamEntry();
    private final StreamEntry copy = new StreamEntry();
    private final StreamId id = new StreamId();

    StreamOrder(Keyspace keyspace, StreamNodes nodes) {
        this.allocator = keyspace.allocator();
        this.chains = keyspace.chains();
        this.trees = keyspace.idTrees();
        this.nodes = nodes;
    }

    /// Adds the entries of a node from a file, except those whose ids the stream already has. A node without any is dropped.
    ///
    /// @return how many were added
    long load(long stream, long ms, long seq, Blob listpack) {
        int node =
                NativeCopy.withAddress(
                        allocator,
                        listpack,
                        address -> {
                            int made =
                                    chains.allocate(
                                            StreamNodes.NO_FLAGS, listpacks.nodeBytesMax(address));
                            chains.bytes(
                                    made, listpacks.read(ms, seq, address, chains.content(made)));
                            return made;
                        });
        int last = NodeChain.last(stream);
        if (listpacks.wasRegular() && nodes.live(node) > 0 && endsBefore(last, ms, seq)) {
            return nodes.live(nodes.insert(stream, last, node));
        }
        long added = merge(stream, chains.content(node), chains.bytes(node));
        allocator.free(node);
        return added;
    }

    private boolean endsBefore(int node, long ms, long seq) {
        return node == Allocator.NULL || nodes.lastId(node, id).comparedTo(ms, seq) < 0;
    }

    private long merge(long stream, long content, int end) {
        long added = 0;
        int at = nextLive(content, StreamNode.firstEntry(content), end);
        while (at < end) {
            int second = entry.end();
            int previous = splitAt(stream, entry.ms(), entry.seq());
            int runEnd = runEnd(content, at, end, following(stream, previous));
            if (runEnd > at) {
                added += nodes.live(nodes.insert(stream, previous, copyLive(content, at, runEnd)));
            }
            at = nextLive(content, Math.max(second, runEnd), end);
        }
        return added;
    }

    /// {@return where the entries end that ascend from `from` on, and that belong before the node `next`}
    private int runEnd(long content, int from, int end, int next) {
        long limit = next == Allocator.NULL ? 0 : chains.content(next);
        id.setMin();
        int at = nextLive(content, from, end);
        while (at < end && id.comparedTo(entry.ms(), entry.seq()) < 0) {
            id.set(entry.ms(), entry.seq());
            if (limit != 0 && id.comparedTo(StreamNode.ms(limit), StreamNode.seq(limit)) >= 0) {
                break;
            }
            at = nextLive(content, entry.end(), end);
        }
        return at;
    }

    /// Makes the entries from an id on begin a node, which has the id of the first that is not deleted.
    /// If all of them are deleted, they are removed.
    ///
    /// @return the last node with lower ids, or [Allocator#NULL]
    int splitAt(long stream, long ms, long seq) {
        long position = trees.seekBefore(StreamLayout.index(stream), ms, seq, Tie.BEHIND);
        int previous = position == IdTree.NONE ? Allocator.NULL : trees.payload(position);
        if (!endsBefore(previous, ms, seq)) {
            previous = split(stream, previous, ms, seq);
        }
        for (int next = following(stream, previous);
                next != Allocator.NULL && nodes.live(next) == 0;
                next = following(stream, previous)) {
            nodes.remove(stream, next);
        }
        return previous;
    }

    private int split(long stream, int node, long ms, long seq) {
        long content = chains.content(node);
        int at = StreamNode.firstEntry(content);
        while (StreamId.compare(entry.read(content, at).ms(), entry.seq(), ms, seq) < 0) {
            at = entry.end();
        }
        int low = copyLive(content, StreamNode.firstEntry(content), at);
        int high = copyLive(content, at, chains.bytes(node));
        int previous = chains.previous(node);
        nodes.remove(stream, node);
        if (high != Allocator.NULL) {
            nodes.insert(stream, previous, high);
        }
        return low == Allocator.NULL ? previous : nodes.insert(stream, previous, low);
    }

    private int following(long stream, int node) {
        return node == Allocator.NULL ? NodeChain.first(stream) : chains.next(node);
    }

    /// Reads the first entry from a position on that is to be kept. {@return its position, or `end`}
    private int nextLive(long content, int from, int end) {
        int at = from;
        while (at < end && (entry.read(content, at).isDeleted() || !entry.isPossible())) {
            at = entry.end();
        }
        return at;
    }

    /// {@return a node of no stream with the entries between two positions, or [Allocator#NULL] if all are deleted}
    private int copyLive(long source, int from, int end) {
        long entryBytes = 0;
        for (int at = nextLive(source, from, end);
                at < end;
                at = nextLive(source, entry.end(), end)) {
            entryBytes += entry.end() - at + ENTRY_GROWTH_BYTES_MAX;
        }
        if (entryBytes == 0) {
            return Allocator.NULL;
        }
        int bytes = StreamNode.firstEntry(source);
        int node = chains.allocate(StreamNodes.NO_FLAGS, bytes + entryBytes);
        long content = chains.content(node);
        int at = nextLive(source, from, end);
        int fields = StreamNode.fields(source);
        int firstField = StreamNode.firstField(source);
        Memory.copy(
                source + firstField,
                StreamNode.begin(content, entry.ms(), entry.seq(), fields),
                bytes - firstField);
        StreamNode.endFields(content, content + bytes, fileBytes(source, firstField, fields));
        for (; at < end; at = nextLive(source, entry.end(), end)) {
            bytes = copyEntry(source, content, bytes);
        }
        chains.bytes(node, bytes);
        return node;
    }

    /// Appends the entry that was read last to a node of so many bytes. {@return the node's new size}
    private int copyEntry(long source, long content, int bytes) {
        copy.set(content, entry.ms(), entry.seq(), entry.hasMasterFields(), entry.fields());
        long to = copy.beginWriting(content, bytes);
        int textBytes = Pack.skip(source, entry.firstText(), entry.texts()) - entry.firstText();
        Memory.copy(source + entry.firstText(), to, textBytes);
        StreamNode.countAdded(
                content,
                StreamListpack.frameBytes(content, copy)
                        + fileBytes(source, entry.firstText(), entry.texts()));
        return copy.endWriting(to + textBytes);
    }

    /// {@return what so many texts take in a listpack}
    private static int fileBytes(long content, int first, int texts) {
        int sum = 0;
        for (int i = 0, at = first; i < texts; i++) {
            int bytes = Pack.next(content, at) - at;
            sum += bytes + ListpackElements.backlenBytes(bytes);
            at += bytes;
        }
        return sum;
    }
}
