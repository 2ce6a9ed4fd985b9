// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.list.Lists;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.collection.ListValue;
import java.util.List;
import java.util.function.Consumer;

/// What SORT needs from lists, sets and sorted sets.
///
/// Thread: the node's loop.
final class SortableKeys {
    private SortableKeys() {}

    /// {@return whether values of this [ValueKind] have elements that can be sorted}
    static boolean has(int kind) {
        return ValueKind.isList(kind) || ValueKind.isSet(kind) || ValueKind.isSortedSet(kind);
    }

    /// Adds copies of all elements in their own order: a list's from its head, a sorted set's by score, a set's in any order.
    static void addTo(CommandContext ctx, int ref, Consumer<byte[]> elements) {
        int kind = Entry.kind(ctx.entry(ref));
        if (ValueKind.isList(kind)) {
            ListValue list = ctx.values().lists().open(ref);
            for (boolean there = list.seek(0); there; there = list.next()) {
                list.show();
                elements.accept(HeapRoom.copy(list.elementAddress(), list.elementBytes()));
            }
        } else if (ValueKind.isSet(kind)) {
            ctx.values()
                    .sets()
                    .open(ref)
                    .forEach(member ->
                            elements.accept(HeapRoom.copy(member.address(), member.bytes())));
        } else {
            ctx.values()
                    .sortedSets()
                    .open(ref)
                    .forEach(element ->
                            elements.accept(
                                    HeapRoom.copy(element.memberAddress(), element.memberBytes())));
        }
    }

    /// Stores a list of these elements, at least one, under the key in an argument. It replaces any old value and its expiry.
    static void store(CommandContext ctx, Args args, int argument, List<byte[]> elements) {
        int old = ctx.write(args, argument);
        if (old != CommandContext.MISSING) {
            ctx.database().delete(args.slot(argument), old, args.hash(argument));
        }
        Lists.create(ctx, args, argument).pushAll(() -> elements.stream().map(Blob::of).iterator());
    }
}
