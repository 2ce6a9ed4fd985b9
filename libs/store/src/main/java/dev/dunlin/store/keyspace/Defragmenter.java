// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.store.keyspace;

import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import java.util.ArrayDeque;
import java.util.function.IntUnaryOperator;

/// Moves data out of slabs that are nearly empty, so that these slabs can be given back to the system.
///
/// ```
/// begin     the allocator chooses the slabs to empty
/// step      goes through a slice of all tables, moves what lies in such a slab, and updates the references to it
/// end       slabs that were not emptied are used again
///
/// references to an entry             its table | the list of expiring entries | the heap of hashes whose fields expire
/// references to an element           its table | a sorted set's tree          | its hash's heap
/// references to a node of a chain    its neighbours | a stream's index
/// ```
///
/// Some things are not moved: consumer groups, nodes that a running snapshot has pinned and, while there is a snapshot, the roots
/// of values' tables. Contents do not change and marks move along, so a snapshot only learns where an entry is now.
///
/// Thread: owned by the node's loop.
public final class Defragmenter {
    /// A value with more elements or nodes than this is processed in slices of its own.
    private static final int SMALL_PARTS_MAX = 256;

    /// How many values may wait for slices of their own. Further ones are left to the next pass.
    private static final int LARGE_MAX = 1024;

    /// How many chunks of a list or heap are looked at in one step.
    private static final int PARTS = 128;

    /// A value that is processed in slices. If it has been removed or replaced before its next slice, the rest is skipped.
    private record Large(
            Database database,
            int slot,
            int ref,
            long hash,
            int kind,
            ValueMover.Progress progress) {}

    private enum Phase {
        EXPIRING,
        TIMED,
        SLOTS
    }

    private final Keyspace keyspace;
    private final Allocator allocator;
    private final ValueMover values;
    private final IntUnaryOperator moveEntry = this::moveEntry;
    private final ArrayDeque<Large> waiting = new ArrayDeque<>();

    private boolean running;
    private int database;
    private Phase phase = Phase.EXPIRING;
    private int part;
    private int slot;
    private long cursor;

    private long leftBytes;
    private long visits;
    private long entryMoves;
    private long keyHits;
    private long keys;

    public Defragmenter(Keyspace keyspace) {
        this.keyspace = keyspace;
        this.allocator = keyspace.allocator();
        this.values = new ValueMover(keyspace);
    }

    public boolean isRunning() {
        return running;
    }

    /// {@return how many blocks have been moved since the node started}
    public long hits() {
        return entryMoves + values.moves();
    }

    /// {@return how many blocks have been looked at and left in place since the node started}
    public long misses() {
        return keys + values.visits() - hits();
    }

    /// {@return how many keys had something moved since the node started}
    public long keyHits() {
        return keyHits;
    }

    /// {@return how many keys had nothing moved since the node started}
    public long keyMisses() {
        return keys - keyHits;
    }

    /// Begins a pass.
    ///
    /// @return the size in bytes of the slabs to empty; when it is 0 there is nothing to do
    public long begin() {
        long bytes = allocator.beginEmptying();
        running = bytes > 0;
        leftBytes = 0;
        database = 0;
        phase = Phase.EXPIRING;
        part = 0;
        slot = 0;
        cursor = 0;
        return bytes;
    }

    /// {@return about how many visits a pass takes: one for each block, for the buckets that refer to them, and for each slot}
    public long estimateVisits() {
        return allocator.countBlocks() * 5 / 4
                + (long) keyspace.databases() * keyspace.database(0).slots();
    }

    /// Does a slice of the pass.
    ///
    /// @param visitsMax about how many blocks to look at
    /// @return whether the pass is over
    public boolean step(int visitsMax) {
        visits = 0;
        long valueVisits = values.visits();
        while (running && visits + values.visits() - valueVisits < visitsMax) {
            Large large = waiting.peek();
            visits++;
            if (large != null) {
                if (advance(large)) {
                    waiting.remove();
                }
            } else if (database < keyspace.databases()
                    || (database == keyspace.databases() && keyspace.receipts().size() > 0)) {
                advance(keyspace.databaseOrReceipts(database));
            } else {
                end();
            }
        }
        return !running;
    }

    /// Ends the pass, even if it is not complete.
    public void end() {
        if (running) {
            running = false;
            waiting.clear();
            leftBytes = allocator.endEmptying();
        }
    }

    /// {@return the size in bytes of the slabs that the last pass should have emptied but did not}
    public long leftBytes() {
        return leftBytes;
    }

    private void advance(Database at) {
        switch (phase) {
            case EXPIRING -> {
                part = at.relocateExpiring(part, PARTS);
                phase = part == 0 ? Phase.TIMED : phase;
            }
            case TIMED -> {
                part = at.relocateTimed(part, PARTS);
                phase = part == 0 ? Phase.SLOTS : phase;
            }
            case SLOTS -> {
                cursor = at.slotSize(slot) == 0 ? 0 : at.relocate(slot, cursor, moveEntry);
                if (cursor == 0 && ++slot == at.slots()) {
                    slot = 0;
                    phase = Phase.EXPIRING;
                    database++;
                }
            }
        }
    }

    private int moveEntry(int ref) {
        visits++;
        keys++;
        long hitsBefore = hits();
        int moved = ref;
        if (allocator.isLeaving(ref)) {
            moved = keyspace.databaseOrReceipts(database).moveEntry(ref);
            entryMoves++;
        }
        long entry = allocator.address(moved);
        if (ValueType.parts(Entry.kind(entry)) != ValueParts.NONE) {
            visitParts(moved, entry);
        }
        if (hits() > hitsBefore) {
            keyHits++;
        }
        return moved;
    }

    private void visitParts(int ref, long entry) {
        values.moveRoots(entry);
        var progress = new ValueMover.Progress();
        if (ValueType.parts(Entry.kind(entry)).count(keyspace, entry) <= SMALL_PARTS_MAX) {
            while (!values.advance(entry, progress)) {
                // Until the whole value has been looked at.
            }
        } else if (waiting.size() < LARGE_MAX) {
            waiting.add(
                    new Large(
                            keyspace.database(database),
                            slot,
                            ref,
                            keyspace.hash(Entry.key(entry), Entry.keyBytes(entry)),
                            Entry.kind(entry),
                            progress));
        }
    }

    /// {@return whether the value is done, or no longer exists}
    private boolean advance(Large large) {
        if (!large.database.holds(large.slot, large.ref, large.hash)) {
            return true;
        }
        long entry = allocator.address(large.ref);
        return Entry.kind(entry) != large.kind || values.advance(entry, large.progress);
    }
}
