// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.store.keyspace.ArrayLayout;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.TimedHash;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Allocator;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.NodeChain;

/// Estimates the memory that keys take.
///
/// Thread: called on the node's loop.
public final class KeyMemory {
    /// How many elements of a collection are measured, unless the client says otherwise.
    public static final long SAMPLES_DEFAULT = 5;

    /// A key's share of the hash table that finds it: a 4-byte reference, in chains that are three quarters full.
    public static final long INDEX_BYTES_PER_ENTRY = 5;

    private KeyMemory() {}

    /// {@return the bytes of a key and its value, estimated from so many of its elements}
    public static long bytes(CommandContext ctx, int ref, long samples) {
        Allocator allocator = ctx.keyspace().allocator();
        long bytes = allocator.capacity(ref) + INDEX_BYTES_PER_ENTRY;
        long entry = ctx.entry(ref);
        return bytes
                + switch (Entry.kind(entry)) {
                    case ValueKind.HASH_TABLE, ValueKind.SET_TABLE, ValueKind.VECTOR_SET ->
                            tableBytes(ctx, entry, samples);
                    case ValueKind.HASH_TABLE_TIMED ->
                            tableBytes(ctx, entry, samples)
                                    + ctx.keyspace().fieldHeaps().bytes(TimedHash.heap(entry));
                    case ValueKind.ZSET_TREE ->
                            tableBytes(ctx, entry, samples)
                                    + ctx.keyspace()
                                            .scores()
                                            .treeBytes(
                                                    Memory.getInt(
                                                            Entry.value(entry) + Integer.BYTES));
                    case ValueKind.LIST_QUICKLIST -> chainBytes(ctx, entry, samples);
                    case ValueKind.ARRAY ->
                            chainBytes(ctx, entry, samples)
                                    + ctx.keyspace()
                                            .idTrees()
                                            .treeBytes(ArrayLayout.index(Entry.value(entry)));
                    case ValueKind.STREAM -> ctx.values().streams().open(ref).memoryBytes();
                    default -> 0;
                };
    }

    /// {@return the size of a value's own chain of nodes in bytes, estimated from the first of them}
    private static long chainBytes(CommandContext ctx, long entry, long samples) {
        long header = Entry.value(entry);
        long sampled = 0;
        long bytes = 0;
        for (int node = NodeChain.first(header);
                node != Allocator.NULL && sampled < samples;
                node = ctx.keyspace().chains().next(node)) {
            bytes += ctx.keyspace().allocator().capacity(node);
            sampled++;
        }
        return sampled == 0 ? 0 : bytes * NodeChain.nodes(header) / sampled;
    }

    /// {@return the size of a value's own table in bytes, estimated from some of its elements}
    private static long tableBytes(CommandContext ctx, long entry, long samples) {
        Allocator allocator = ctx.keyspace().allocator();
        int table = Memory.getInt(Entry.value(entry));
        long[] sampled = {0, 0};
        long cursor = 0;
        do {
            cursor =
                    ctx.keyspace()
                            .index()
                            .scan(
                                    table,
                                    cursor,
                                    pair -> {
                                        sampled[0]++;
                                        sampled[1] += allocator.capacity(pair);
                                    });
        } while (cursor != 0 && sampled[0] < samples);
        long pairs = ctx.keyspace().index().size(table);
        long mean = sampled[0] == 0 ? 0 : sampled[1] / sampled[0];
        return pairs * (mean + INDEX_BYTES_PER_ENTRY);
    }

    /// {@return the bytes of a slot in all databases, estimated from so many of its keys in each}
    public static long ofSlot(CommandContext ctx, int slot, int keysMax) {
        long bytes = 0;
        for (int i = 0; i < ctx.keyspace().databases(); i++) {
            bytes += ofSlot(ctx, ctx.keyspace().database(i), slot, keysMax);
        }
        return bytes;
    }

    private static long ofSlot(CommandContext ctx, Database database, int slot, int keysMax) {
        if (database.slotSize(slot) == 0) {
            return 0;
        }
        long[] sampled = {0, 0};
        long cursor = 0;
        do {
            cursor =
                    database.scan(
                            slot,
                            cursor,
                            ref -> {
                                sampled[0]++;
                                sampled[1] += bytes(ctx, ref, SAMPLES_DEFAULT);
                            });
        } while (cursor != 0 && sampled[0] < keysMax);
        return Math.round((double) sampled[1] * database.slotSize(slot) / sampled[0]);
    }
}
