// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.NodeChain;
import java.util.function.ObjLongConsumer;

/// What a value owns outside its entry: a table or a chain, and perhaps an index of that. Freeing,
/// measuring and defragmenting follow from this.
///
/// Thread: stateless; entries belong to the node's loop.
public enum ValueParts {
    NONE(Shape.NONE, Index.NONE, 0, (_, _) -> {}),
    TABLE(Shape.TABLE, Index.NONE, 0, Keyspace::dropTable),
    VECTOR_TABLE(Shape.TABLE, Index.NONE, 0, Keyspace::dropTable),
    TIMED_TABLE(Shape.TABLE, Index.HEAP, Integer.BYTES, Keyspace::dropTimedTable),
    SCORED_TABLE(Shape.TABLE, Index.SCORES, Integer.BYTES, Keyspace::dropScoredTable),
    CHAIN(Shape.CHAIN, Index.NONE, 0, Keyspace::dropNodes),
    STREAM(Shape.CHAIN, Index.IDS, StreamLayout.INDEX, Keyspace::dropStream),
    ARRAY(Shape.CHAIN, Index.IDS, ArrayLayout.INDEX, Keyspace::dropArray);

    /// What the value begins with: the reference of a table, or the header of a chain.
    enum Shape {
        NONE,
        TABLE,
        CHAIN
    }

    enum Index {
        NONE,
        HEAP,
        SCORES,
        IDS
    }

    /// A key's share of the hash table that finds it: a 4-byte reference, in chains that are three quarters full.
    public static final long INDEX_BYTES_PER_ENTRY = 5;

    final Shape shape;
    final Index index;

    /// Where the value has the reference of its index.
    final long indexOffset;

    /// Takes the address of the value. Large parts are freed later, in slices.
    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    final ObjLongConsumer<Keyspace> free;

    ValueParts(Shape shape, Index index, long indexOffset, ObjLongConsumer<Keyspace> free) {
        this.shape = shape;
        this.index = index;
        this.indexOffset = indexOffset;
        this.free = free;
    }

    /// {@return how many elements the table has, or nodes the chain}
    public int count(Keyspace keyspace, long entry) {
        return switch (shape) {
            case NONE -> 0;
            case TABLE -> keyspace.index().size(Memory.getInt(Entry.value(entry)));
            case CHAIN -> NodeChain.nodes(Entry.value(entry));
        };
    }

    int indexRoot(long entry) {
        return Memory.getInt(Entry.value(entry) + indexOffset);
    }

    /// {@return their size, estimated from so many elements or nodes}
    public long bytes(Keyspace keyspace, long entry, long samples) {
        long indexBytes =
                switch (index) {
                    case NONE -> 0;
                    case HEAP -> keyspace.fieldHeaps().bytes(indexRoot(entry));
                    case SCORES -> keyspace.scores().treeBytes(indexRoot(entry));
                    case IDS -> keyspace.idTrees().treeBytes(indexRoot(entry));
                };
        return switch (shape) {
            case NONE -> 0;
            case TABLE -> indexBytes + tableBytes(keyspace, entry, samples);
            case CHAIN -> indexBytes + chainBytes(keyspace, entry, samples);
        };
    }

    private static long chainBytes(Keyspace keyspace, long entry, long samples) {
        long header = Entry.value(entry);
        long sampled = 0;
        long bytes = 0;
        for (int node = NodeChain.first(header);
                node != Allocator.NULL && sampled < samples;
                node = keyspace.chains().next(node)) {
            bytes += keyspace.allocator().capacity(node);
            sampled++;
        }
        return sampled == 0 ? 0 : bytes * NodeChain.nodes(header) / sampled;
    }

    private static long tableBytes(Keyspace keyspace, long entry, long samples) {
        int table = Memory.getInt(Entry.value(entry));
        return keyspace.index()
                .estimateSum(
                        table,
                        samples,
                        element -> keyspace.allocator().capacity(element) + INDEX_BYTES_PER_ENTRY);
    }
}
