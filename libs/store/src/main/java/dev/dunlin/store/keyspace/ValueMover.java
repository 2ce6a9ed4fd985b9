// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.base.Invariant;
import dev.dunlin.formats.memory.Memory;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.offheap.NodeChain;
import dev.dunlin.store.offheap.OrderedTree;
import dev.dunlin.store.offheap.ScoreTree;
import java.util.function.IntUnaryOperator;

/// Moves the parts of one value out of slabs that are being emptied (the elements of its table, the nodes of its chain or tree)
/// and updates everything that refers to them.
///
/// Thread: owned by the node's loop.
final class ValueMover {
    /// How much of a value has been processed.
    static final class Progress {
        private boolean inIndex;
        private long cursor;
    }

    /// How many nodes, or chunks of a heap, are looked at in one step.
    private static final int PARTS = 128;

    /// How many nodes of a chain are looked at, from the first on. No position stays valid between two steps, so each step has to
    /// count its way from the start.
    private static final int NODES_MAX = 16_384;

    private final Keyspace keyspace;
    private final Allocator allocator;
    private final HashIndex index;
    private final NodeChain chains;
    private final IntUnaryOperator movePart = this::movePart;

    /// The entry whose elements are being visited.
    private long owner;

    private long visits;
    private long moves;

    ValueMover(Keyspace keyspace) {
        this.keyspace = keyspace;
        this.allocator = keyspace.allocator();
        this.index = keyspace.index();
        this.chains = keyspace.chains();
    }

    /// {@return how many blocks have been looked at so far}
    long visits() {
        return visits;
    }

    /// {@return how many elements, nodes of chains and roots have been moved so far; other blocks are not counted}
    long moves() {
        return moves;
    }

    /// Moves the blocks that the entry itself refers to. They stay while a snapshot is running, because it identifies a value's
    /// table by its root.
    void moveRoots(long entry) {
        if (keyspace.isSnapshotRunning()) {
            return;
        }
        ValueParts parts = ValueType.parts(Entry.kind(entry));
        if (parts.shape == ValueParts.Shape.TABLE) {
            moveRoot(Entry.value(entry));
        }
        if (parts.index != ValueParts.Index.NONE) {
            moveRoot(Entry.value(entry) + parts.indexOffset);
        }
    }

    private void moveRoot(long pointer) {
        int ref = Memory.getInt(pointer);
        visits++;
        if (allocator.isLeaving(ref)) {
            Memory.putInt(pointer, allocator.move(ref));
            moves++;
        }
    }

    /// Processes another part of a value.
    ///
    /// @return whether the value is done
    boolean advance(long entry, Progress progress) {
        ValueParts parts = ValueType.parts(Entry.kind(entry));
        owner = entry;
        if (progress.inIndex) {
            progress.cursor = moveIndex(parts, progress.cursor);
            return progress.cursor == 0;
        }
        long value = Entry.value(entry);
        progress.cursor =
                switch (parts.shape) {
                    case NONE -> 0;
                    case TABLE -> index.relocate(Memory.getInt(value), progress.cursor, movePart);
                    case CHAIN -> moveNodes(value, progress.cursor);
                };
        progress.inIndex = progress.cursor == 0;
        return progress.inIndex && parts.index == ValueParts.Index.NONE;
    }

    /// {@return the element or node, which may have moved}
    private int movePart(int ref) {
        visits++;
        if (!allocator.isLeaving(ref)) {
            return ref;
        }
        int moved =
                switch (ValueType.parts(Entry.kind(owner))) {
                    case NONE, TABLE -> allocator.move(ref);
                    case VECTOR_TABLE -> moveVector(ref);
                    case TIMED_TABLE -> moveTimed(ref);
                    case SCORED_TABLE -> moveScored(ref);
                    case CHAIN -> chains.relocate(Entry.value(owner), ref);
                    case STREAM ->
                            moveIndexed(
                                    ref,
                                    StreamLayout.nodeMs(chains.content(ref)),
                                    StreamLayout.nodeSeq(chains.content(ref)));
                    case ARRAY -> moveIndexed(ref, ArrayLayout.firstIndex(chains.content(ref)), 0);
                };
        moves += moved == ref ? 0 : 1;
        return moved;
    }

    private int moveVector(int ref) {
        if (VectorLayout.isLoading(Entry.value(owner))) {
            return ref;
        }
        int moved = allocator.move(ref);
        VectorLayout.moved(allocator, Entry.value(owner), ref, moved);
        return moved;
    }

    private int moveTimed(int ref) {
        int moved = allocator.move(ref);
        long element = allocator.address(moved);
        if (Entry.expires(element)) {
            keyspace.fieldHeaps()
                    .replace(TimedHash.heap(owner), Entry.expiryPosition(element), moved);
        }
        return moved;
    }

    private int moveIndexed(int node, long high, long low) {
        int moved = chains.relocate(Entry.value(owner), node);
        if (moved != node) {
            int tree = ValueType.parts(Entry.kind(owner)).indexRoot(owner);
            keyspace.idTrees().replace(tree, high, low, moved);
        }
        return moved;
    }

    /// Moves an element of a sorted set. The tree compares with the old copy until it refers to the new one, so the old copy is
    /// freed last.
    private int moveScored(int ref) {
        long element = allocator.address(ref);
        long bytes = allocator.capacity(ref);
        int moved = allocator.allocate(bytes);
        Memory.copy(element, allocator.address(moved), bytes);
        double score = Double.longBitsToDouble(Memory.getLong(Entry.value(element)));
        int tree = Memory.getInt(Entry.value(owner) + Integer.BYTES);
        boolean found =
                keyspace.scores()
                        .seeking(Entry.key(element), Entry.keyBytes(element))
                        .replace(tree, ScoreTree.key(score), 0, moved);
        if (!found) {
            throw Invariant.broken("an element is not in the tree of its set");
        }
        allocator.free(ref);
        return moved;
    }

    /// {@return how many nodes have been passed so far, or 0 when the chain is done}
    private long moveNodes(long header, long passed) {
        int node = NodeChain.first(header);
        for (long i = 0; i < passed && node != Allocator.NULL; i++) {
            node = chains.next(node);
        }
        visits += passed / 8;
        long done = passed;
        for (int i = 0; i < PARTS && node != Allocator.NULL; i++) {
            node = chains.next(movePart(node));
            done++;
        }
        return node == Allocator.NULL || done >= NODES_MAX ? 0 : done;
    }

    private long moveIndex(ValueParts parts, long passed) {
        visits++;
        int root = parts.indexRoot(owner);
        return switch (parts.index) {
            case NONE -> 0;
            case HEAP -> keyspace.fieldHeaps().relocate(root, (int) passed, PARTS);
            case SCORES -> moveTree(keyspace.scores(), root, passed);
            case IDS -> moveTree(keyspace.idTrees(), root, passed);
        };
    }

    private static long moveTree(OrderedTree trees, int tree, long passed) {
        if (passed >= trees.size(tree)) {
            return 0;
        }
        long next = trees.relocate(tree, passed);
        return next < trees.size(tree) ? next : 0;
    }
}
