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
/// ```
/// hash, set      table                     sorted set    table, then tree
/// vector set     table
/// timed hash     table, then heap          stream        chain, then tree
/// list           chain                     array         chain, then tree
/// ```
///
/// Thread: owned by the node's loop.
final class ValueMover {
    /// How much of a value has been processed.
    static final class Progress {
        private enum Phase {
            TABLE,
            CHAIN,
            TREE,
            HEAP,
            DONE
        }

        private Phase phase;
        private long cursor;

        Progress(int kind) {
            phase = ValueKind.hasChain(kind) ? Phase.CHAIN : Phase.TABLE;
        }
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
    private final IntUnaryOperator moveElement = this::moveElement;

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

    /// {@return whether a value of this kind consists of more than its entry}
    static boolean hasParts(int kind) {
        return switch (kind) {
            case ValueKind.HASH_TABLE,
                    ValueKind.HASH_TABLE_TIMED,
                    ValueKind.SET_TABLE,
                    ValueKind.VECTOR_SET,
                    ValueKind.ZSET_TREE ->
                    true;
            default -> ValueKind.hasChain(kind);
        };
    }

    /// {@return how many elements or nodes a value has}
    int parts(long entry) {
        long value = Entry.value(entry);
        return ValueKind.hasChain(Entry.kind(entry))
                ? NodeChain.nodes(value)
                : index.size(Memory.getInt(value));
    }

    /// Moves the blocks that the entry itself refers to. They stay while a snapshot is running, because it identifies a value's
    /// table by its root.
    void moveRoots(long entry) {
        if (keyspace.isSnapshotRunning()) {
            return;
        }
        long value = Entry.value(entry);
        switch (Entry.kind(entry)) {
            case ValueKind.HASH_TABLE, ValueKind.SET_TABLE, ValueKind.VECTOR_SET -> moveRoot(value);
            case ValueKind.HASH_TABLE_TIMED, ValueKind.ZSET_TREE -> {
                moveRoot(value);
                moveRoot(value + Integer.BYTES);
            }
            case ValueKind.STREAM -> moveRoot(value + StreamLayout.INDEX);
            case ValueKind.ARRAY -> moveRoot(value + ArrayLayout.INDEX);
            default -> {}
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
        int kind = Entry.kind(entry);
        long value = Entry.value(entry);
        progress.cursor =
                switch (progress.phase) {
                    case TABLE -> {
                        owner = entry;
                        yield index.relocate(Memory.getInt(value), progress.cursor, moveElement);
                    }
                    case CHAIN -> moveNodes(kind, value, progress.cursor);
                    case TREE -> moveTree(kind, value, progress.cursor);
                    case HEAP -> moveHeap(entry, progress.cursor);
                    case DONE -> 0;
                };
        if (progress.cursor == 0) {
            progress.phase = next(progress.phase, kind);
        }
        return progress.phase == Progress.Phase.DONE;
    }

    private static Progress.Phase next(Progress.Phase phase, int kind) {
        boolean first = phase == Progress.Phase.TABLE || phase == Progress.Phase.CHAIN;
        if (first
                && (kind == ValueKind.ZSET_TREE
                        || kind == ValueKind.STREAM
                        || kind == ValueKind.ARRAY)) {
            return Progress.Phase.TREE;
        }
        return first && kind == ValueKind.HASH_TABLE_TIMED
                ? Progress.Phase.HEAP
                : Progress.Phase.DONE;
    }

    private int moveElement(int ref) {
        visits++;
        if (!allocator.isLeaving(ref)) {
            return ref;
        }
        int kind = Entry.kind(owner);
        if (kind == ValueKind.VECTOR_SET && VectorLayout.isLoading(Entry.value(owner))) {
            return ref;
        }
        moves++;
        if (kind == ValueKind.ZSET_TREE) {
            return moveScored(ref);
        }
        int moved = allocator.move(ref);
        long element = allocator.address(moved);
        if (kind == ValueKind.VECTOR_SET) {
            VectorLayout.moved(allocator, Entry.value(owner), ref, moved);
        }
        if (kind == ValueKind.HASH_TABLE_TIMED && Entry.expires(element)) {
            keyspace.fieldHeaps()
                    .replace(TimedHash.heap(owner), Entry.expiryPosition(element), moved);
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
    private long moveNodes(int kind, long header, long passed) {
        int node = NodeChain.first(header);
        for (long i = 0; i < passed && node != Allocator.NULL; i++) {
            node = chains.next(node);
        }
        visits += passed / 8;
        long done = passed;
        for (int i = 0; i < PARTS && node != Allocator.NULL; i++) {
            int moved = chains.relocate(header, node);
            visits++;
            if (moved != node) {
                moves++;
                if (kind == ValueKind.STREAM) {
                    long content = chains.content(moved);
                    keyspace.idTrees()
                            .replace(
                                    StreamLayout.index(header),
                                    StreamLayout.nodeMs(content),
                                    StreamLayout.nodeSeq(content),
                                    moved);
                } else if (kind == ValueKind.ARRAY) {
                    keyspace.idTrees()
                            .replace(
                                    ArrayLayout.index(header),
                                    ArrayLayout.firstIndex(chains.content(moved)),
                                    0,
                                    moved);
                }
            }
            node = chains.next(moved);
            done++;
        }
        return node == Allocator.NULL || done >= NODES_MAX ? 0 : done;
    }

    private long moveTree(int kind, long value, long passed) {
        OrderedTree trees = kind == ValueKind.ZSET_TREE ? keyspace.scores() : keyspace.idTrees();
        int tree =
                switch (kind) {
                    case ValueKind.STREAM -> StreamLayout.index(value);
                    case ValueKind.ARRAY -> ArrayLayout.index(value);
                    default -> Memory.getInt(value + Integer.BYTES);
                };
        visits++;
        if (passed >= trees.size(tree)) {
            return 0;
        }
        long next = trees.relocate(tree, passed);
        return next < trees.size(tree) ? next : 0;
    }

    private long moveHeap(long entry, long part) {
        visits++;
        return keyspace.fieldHeaps().relocate(TimedHash.heap(entry), (int) part, PARTS);
    }
}
