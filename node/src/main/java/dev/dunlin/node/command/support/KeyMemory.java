// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.type.TypeMethods;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.ValueParts;
import dev.dunlin.store.offheap.Entry;

/// Estimates the memory that keys take.
///
/// Thread: called on the node's loop.
public final class KeyMemory {
    /// How many elements of a collection are measured, unless the client says otherwise.
    public static final long SAMPLES_DEFAULT = 5;

    private KeyMemory() {}

    /// {@return the bytes of a key and its value, estimated from so many of its elements}
    public static long bytes(CommandContext ctx, int ref, long samples) {
        long entry = ctx.entry(ref);
        return ctx.keyspace().allocator().capacity(ref)
                + ValueParts.INDEX_BYTES_PER_ENTRY
                + TypeMethods.of(Entry.kind(entry))
                        .partBytes(ctx.keyspace(), ctx.values(), ref, samples);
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
