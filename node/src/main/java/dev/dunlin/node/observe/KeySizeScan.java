// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.observe;

import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/// Counts the sizes of values for INFO keysizes by scanning the keys, so that writes pay nothing for it (ADR 42).
///
/// A small data set is counted at once, if it has changed. For a large one, INFO gets the result of the last complete scan and starts the next, which
/// takes a slice at each tick. No scan runs unless somebody asks.
///
/// Thread: owned by the node's loop.
public final class KeySizeScan {
    /// How many keys and buckets one slice visits, and the most keys that are counted at once.
    static final int SLICE = 4096;

    private final Keyspace keyspace;
    private final Values values;
    private final IntConsumer counter = this::count;
    private List<SizeHistograms> result = List.of();

    /// The databases that the running scan has reached; empty if none runs.
    private List<SizeHistograms> partial = new ArrayList<>();

    /// [Keyspace#changes] when a small data set was last counted.
    private long changesOfResult = -1;

    private int slot;
    private long cursor;
    private int visited;

    public KeySizeScan(Keyspace keyspace, Values values) {
        this.keyspace = keyspace;
        this.values = values;
    }

    /// {@return the histograms of the databases that have keys}
    public List<SizeHistograms> request() {
        if (keyspace.changes() == changesOfResult) {
            return result;
        }
        long keys = 0;
        for (int i = 0; i < keyspace.databases(); i++) {
            keys += keyspace.database(i).size();
        }
        if (keys <= SLICE) {
            changesOfResult = keyspace.changes();
            partial.clear();
            for (enterDatabase(0); !partial.isEmpty(); enterDatabase(current().number() + 1)) {
                current().forEach(counter);
            }
        } else if (partial.isEmpty()) {
            enterDatabase(0);
        }
        return result.stream()
                .filter(sizes -> keyspace.database(sizes.database()).size() > 0)
                .toList();
    }

    /// Continues the scan, if one runs.
    public void tick() {
        for (visited = 0; visited < SLICE && !partial.isEmpty(); visited++) {
            Database database = current();
            cursor = database.scan(slot, cursor, counter);
            if (cursor == 0 && ++slot == database.slots()) {
                enterDatabase(database.number() + 1);
            }
        }
    }

    private Database current() {
        return keyspace.database(partial.getLast().database());
    }

    /// Goes to the first database from this one on that has keys, or ends the scan.
    private void enterDatabase(int from) {
        slot = 0;
        cursor = 0;
        for (int i = from; i < keyspace.databases(); i++) {
            if (keyspace.database(i).size() > 0) {
                partial.add(new SizeHistograms(i));
                return;
            }
        }
        result = partial;
        partial = new ArrayList<>();
    }

    private void count(int ref) {
        visited++;
        SizeHistograms sizes = partial.getLast();
        long entry = keyspace.allocator().address(ref);
        int kind = Entry.kind(entry);
        if (ValueKind.isString(kind)) {
            sizes.add(SizeHistograms.Type.STRINGS, Entry.valueBytes(entry));
        } else if (ValueKind.isList(kind)) {
            sizes.add(SizeHistograms.Type.LISTS, values.lists().open(ref).count());
        } else if (ValueKind.isSet(kind)) {
            sizes.add(SizeHistograms.Type.SETS, values.sets().open(ref).count());
        } else if (ValueKind.isSortedSet(kind)) {
            sizes.add(SizeHistograms.Type.SORTED_SETS, values.sortedSets().open(ref).count());
        } else if (ValueKind.isHash(kind)) {
            sizes.add(SizeHistograms.Type.HASHES, values.hashes().open(ref).count());
        }
    }
}
