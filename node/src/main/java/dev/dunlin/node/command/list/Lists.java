// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.list;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.support.Lookup;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.collection.ListValue;
import org.jspecify.annotations.Nullable;

/// Looks up the lists that commands name, and completes changes to them.
///
/// Thread: the node's loop.
public final class Lists {
    private static final Lookup<ListValue> LOOKUP = new Lookup<>(ValueKind::isList, Values::lists);

    private Lists() {}

    /// {@return the same as [Lookup#read]}
    static @Nullable ListValue read(CommandContext ctx, Args args, int argument) {
        return LOOKUP.read(ctx, args, argument);
    }

    /// {@return the same as [Lookup#write]}
    static @Nullable ListValue write(CommandContext ctx, Args args, int argument) {
        return LOOKUP.write(ctx, args, argument);
    }

    /// {@return the same as [Lookup#open]}
    static ListValue open(CommandContext ctx, Args args, int argument, int ref) {
        return LOOKUP.open(ctx, args, argument, ref);
    }

    /// {@return the same as [Lookup#create]}
    public static ListValue create(CommandContext ctx, Args args, int argument) {
        return LOOKUP.create(ctx, args, argument);
    }

    /// {@return the list under a key, for changing; a new, empty one if there is no such key}
    ///
    /// @throws CommandException WRONGTYPE
    static ListValue writeOrCreate(CommandContext ctx, Args args, int argument) {
        ListValue there = write(ctx, args, argument);
        return there != null ? there : create(ctx, args, argument);
    }

    /// Completes a change that removed so many elements: a list that is empty is deleted.
    static void removed(
            CommandContext ctx, Args args, int argument, ListValue list, long elements) {
        if (list.count() == 0) {
            ctx.delete(args, argument, list.ref(), elements);
        } else {
            list.shrink();
            ctx.changed(args, argument, elements);
        }
    }
}
