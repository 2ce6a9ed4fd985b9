// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.args.KeyName;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.offheap.Entry;
import java.util.function.IntConsumer;

/// Goes through the keys of some slots, a few at a time, slot by slot and in each through all databases. A key that is there all the
/// time is visited at least once; one that comes or goes meanwhile may be missed.
///
/// Thread: owned by the node's loop.
final class SlotWalk {
    private final Keyspace keyspace;
    private final SlotSet slots;
    private int slot;
    private int database;
    private long cursor;
    private boolean begun;

    SlotWalk(Keyspace keyspace, SlotSet slots) {
        this.keyspace = keyspace;
        this.slots = slots;
        this.slot = slots.next(0);
    }

    /// {@return whether some keys of this slot may have been visited already}
    boolean hasReached(int which) {
        return slot < 0 || which <= slot;
    }

    boolean hasBegun() {
        return begun;
    }

    /// {@return the slot of the entry that is being visited}
    int slot() {
        return slot;
    }

    /// {@return the database of the entry that is being visited}
    int database() {
        return database;
    }

    /// Visits the next few entries.
    ///
    /// @return false when there are no more
    boolean next(IntConsumer visitor) {
        begun = true;
        while (slot >= 0) {
            Database current = keyspace.database(database);
            if (current.slotSize(slot) > 0) {
                cursor = current.scan(slot, cursor, visitor);
                if (cursor == 0) {
                    advance();
                }
                return true;
            }
            cursor = 0;
            advance();
        }
        return false;
    }

    /// {@return the name of the entry that is being visited}
    KeyName name(int ref) {
        long entry = keyspace.allocator().address(ref);
        return new KeyName(database, HeapRoom.copy(Entry.key(entry), Entry.keyBytes(entry)));
    }

    private void advance() {
        if (++database == keyspace.databases()) {
            database = 0;
            slot = slots.next(slot + 1);
        }
    }
}
