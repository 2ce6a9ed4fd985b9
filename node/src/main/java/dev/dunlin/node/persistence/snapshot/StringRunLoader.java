// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.persistence.snapshot;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.RdbRecord;
import dev.dunlin.formats.rdb.StringRun;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.KeySlot;
import dev.dunlin.store.keyspace.KeysAhead;
import dev.dunlin.store.keyspace.Keyspace;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.NativeCopy;

/// Adds runs of short strings to the keyspace, in groups. First the table's buckets for the whole
/// group are prefetched into the CPU cache ([KeysAhead]), then the keys are added.
///
/// Thread: owned by the node's loop.
final class StringRunLoader {
    private static final int GROUP = 64;

    private final Keyspace keyspace;
    private final KeyspaceLoader.NewKeys keys;
    private final long[] hashes = new long[GROUP];
    private final int[] slots = new int[GROUP];
    private final KeysAhead ahead;

    /// @param keys decides about each key
    StringRunLoader(Keyspace keyspace, KeyspaceLoader.NewKeys keys) {
        this.keyspace = keyspace;
        this.keys = keys;
        this.ahead = new KeysAhead(keyspace, GROUP);
    }

    void load(StringRun run) {
        try (var copy = new NativeCopy(keyspace.allocator(), run.packed(), run.bytes())) {
            long at = copy.address();
            Database database = keyspace.database(run.db());
            for (int left = run.count(); left > 0; left -= GROUP) {
                int group = Math.min(left, GROUP);
                lookAhead(database, at, group);
                at = put(database, at, group);
            }
        }
    }

    private void lookAhead(Database database, long from, int count) {
        boolean slotted = database.slots() > 1;
        long at = from;
        for (int i = 0; i < count; i++) {
            int keyBytes = Memory.getInt(at + StringRun.KEY_BYTES);
            long key = at + StringRun.HEADER_BYTES;
            hashes[i] = keyspace.hash(key, keyBytes);
            slots[i] = slotted ? KeySlot.of(key, keyBytes) : 0;
            ahead.add(database, slots[i], hashes[i], KeysAhead.NO_REQUEST);
            at = key + keyBytes + Memory.getInt(at + StringRun.VALUE_BYTES);
        }
        ahead.loadBuckets();
    }

    /// {@return the address of the next group}
    private long put(Database database, long from, int count) {
        long at = from;
        for (int i = 0; i < count; i++) {
            int keyBytes = Memory.getInt(at + StringRun.KEY_BYTES);
            int valueBytes = Memory.getInt(at + StringRun.VALUE_BYTES);
            long expireAtMs = Memory.getLong(at + StringRun.EXPIRE_AT_MS);
            long key = at + StringRun.HEADER_BYTES;
            if (keys.mayCome(database, slots[i], key, keyBytes, hashes[i], expireAtMs)) {
                int ref =
                        database.insert(
                                slots[i],
                                key,
                                keyBytes,
                                hashes[i],
                                ValueKind.STRING,
                                valueBytes,
                                expireAtMs == RdbRecord.Entry.NEVER
                                        ? Database.NO_EXPIRY
                                        : expireAtMs);
                Memory.copy(
                        key + keyBytes, Entry.value(keyspace.allocator().address(ref)), valueBytes);
            }
            at = key + keyBytes + valueBytes;
        }
        return at;
    }
}
