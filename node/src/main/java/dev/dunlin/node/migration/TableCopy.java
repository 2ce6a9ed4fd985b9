// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.migration;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.ValueCommands;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.offheap.HashIndex;
import dev.dunlin.store.offheap.NativeCopy;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Copies a hash, set or sorted set with a scan. An element that changes is sent again as it is then, or is removed.
///
/// Thread: owned by the node's loop.
final class TableCopy extends ValueCopy {
    private final NavigableSet<byte[]> changedNames = new TreeSet<>(Arrays::compare);
    private final TableScan scan;

    TableCopy(CommandContext context, ChangeBudget budget) {
        super(context, budget);
        scan = new TableScan(context);
    }

    @Override
    public void elementChanged(long name, int nameBytes, int valueBytes) {
        byte[] text = text(name, nameBytes);
        if (!changedNames.contains(text) && keep((long) CHANGE_BYTES + nameBytes)) {
            changedNames.add(text);
            owe(4L * Slice.WORD_BYTES + nameBytes + valueBytes);
        }
    }

    @Override
    boolean read(Slice slice, int ref) {
        int kind = Entry.kind(context.entry(ref));
        int table = Memory.getInt(Entry.value(context.entry(ref)));
        while (!changedNames.isEmpty() && !slice.isFull()) {
            byte[] name = changedNames.removeFirst();
            release((long) CHANGE_BYTES + name.length);
            resend(slice, kind, table, name);
        }
        return scan.fill(
                        slice,
                        (cursor, visitor) ->
                                context.keyspace().index().scan(table, cursor, visitor),
                        element -> write(slice, kind, element))
                && changedNames.isEmpty();
    }

    private void resend(Slice slice, int kind, int table, byte[] name) {
        HashIndex index = context.keyspace().index();
        int element;
        try (var copy = new NativeCopy(index.allocator(), name)) {
            element =
                    index.find(
                            table,
                            copy.address(),
                            name.length,
                            index.hash(copy.address(), name.length));
        }
        if (element != CommandContext.MISSING) {
            write(slice, kind, element);
            return;
        }
        slice.extend(
                switch (kind) {
                    case ValueKind.SET_TABLE -> SliceOperation.SREM;
                    case ValueKind.ZSET_TREE -> SliceOperation.ZREM;
                    default -> SliceOperation.HDEL;
                });
        slice.word(name);
    }

    private void write(Slice slice, int kind, int ref) {
        long element = context.entry(ref);
        switch (kind) {
            case ValueKind.SET_TABLE -> slice.extend(SliceOperation.SADD);
            case ValueKind.ZSET_TREE -> {
                slice.extend(SliceOperation.ZADD);
                slice.word(
                        ValueCommands.score(
                                Double.longBitsToDouble(Memory.getLong(Entry.value(element)))));
            }
            default -> slice.extend(SliceOperation.HSET);
        }
        slice.word(Entry.key(element), Entry.keyBytes(element));
        if (ValueKind.isHash(kind)) {
            slice.word(Entry.value(element), Entry.valueBytes(element));
        }
        if (Entry.expires(element)) {
            slice.add(SliceOperation.HPEXPIREAT, Entry.expireAtMs(element), "FIELDS", 1);
            slice.word(Entry.key(element), Entry.keyBytes(element));
        }
    }
}
