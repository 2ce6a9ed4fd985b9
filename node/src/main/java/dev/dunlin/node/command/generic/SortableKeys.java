// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.generic;

import dev.dunlin.formats.memory.Blob;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.list.Lists;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.collection.ListValue;
import dev.dunlin.store.value.collection.SetValue;
import java.util.AbstractList;
import java.util.List;

/// What SORT needs from lists, sets and sorted sets.
///
/// Thread: the node's loop.
final class SortableKeys {
    /// Receives elements, whose addresses are valid during the call.
    @FunctionalInterface
    interface Visitor {
        void visit(long address, int bytes);
    }

    private SortableKeys() {}

    /// {@return whether values of this [ValueKind] have elements that can be sorted}
    static boolean has(int kind) {
        return ValueKind.isList(kind) || ValueKind.isSet(kind) || ValueKind.isSortedSet(kind);
    }

    static long count(CommandContext ctx, int ref) {
        int kind = Entry.kind(ctx.entry(ref));
        if (ValueKind.isList(kind)) {
            return ctx.values().lists().open(ref).count();
        }
        return ValueKind.isSet(kind)
                ? ctx.values().sets().open(ref).count()
                : ctx.values().sortedSets().open(ref).count();
    }

    /// Shows the elements at the places `first` to `end`, exclusive, in their own order: a list's from its head, a sorted set's by score,
    /// a set's in any order.
    ///
    /// @param backwards whether the places count from the other end; a set has none
    static void forEach(
            CommandContext ctx, int ref, long first, long end, boolean backwards, Visitor to) {
        if (first == end) {
            return;
        }
        int kind = Entry.kind(ctx.entry(ref));
        long start = backwards ? count(ctx, ref) - 1 - first : first;
        if (ValueKind.isList(kind)) {
            ListValue list = ctx.values().lists().open(ref);
            boolean there = list.seek(start);
            for (long i = first; there && i < end; i++) {
                to.visit(list.show().elementAddress(), list.elementBytes());
                there = backwards ? list.previous() : list.next();
            }
        } else if (ValueKind.isSet(kind)) {
            forEach(ctx.values().sets().open(ref), first, end, to);
        } else {
            ctx.values()
                    .sortedSets()
                    .open(ref)
                    .forEach(
                            (int) start,
                            (int) (end - first),
                            backwards,
                            element -> to.visit(element.memberAddress(), element.memberBytes()));
        }
    }

    private static void forEach(SetValue set, long first, long end, Visitor to) {
        long[] place = {0};
        SetValue.MemberVisitor inWindow =
                member -> {
                    if (place[0]++ >= first && place[0] <= end) {
                        to.visit(member.address(), member.bytes());
                    }
                };
        long cursor = 0;
        do {
            cursor = set.scan(cursor, inWindow);
        } while (cursor != 0 && place[0] < end);
    }

    /// Stores a list of these elements, at least one, under the key in an argument. It replaces any old value and its expiry.
    static void store(CommandContext ctx, Args args, int argument, List<byte[]> elements) {
        int old = ctx.write(args, argument);
        if (old != CommandContext.MISSING) {
            ctx.database().delete(args.slot(argument), old, args.hash(argument));
        }
        Lists.create(ctx, args, argument)
                .pushAll(
                        new AbstractList<Blob>() {
                            @Override
                            public Blob get(int index) {
                                return Blob.of(elements.get(index));
                            }

                            @Override
                            public int size() {
                                return elements.size();
                            }
                        });
    }
}
