// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.collection.OpenValue;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Looks up the collections of one type by the keys in a command's arguments.
///
/// Thread: the node's loop.
///
/// @param kinds the kinds of value ([dev.dunlin.store.keyspace.ValueKind]) that belong to the type
/// @param flyweight gives access to such values
public record Lookup<V extends OpenValue<V>>(IntPredicate kinds, Function<Values, V> flyweight) {
    /// {@return the value that a key holds, for reading, or null when there is no such key}
    ///
    /// @throws CommandException WRONGTYPE
    public @Nullable V read(CommandContext ctx, Args args, int argument) {
        int ref = ctx.require(ctx.read(args, argument), kinds);
        return ref == CommandContext.MISSING ? null : flyweight.apply(ctx.values()).open(ref);
    }

    /// {@return the value that a key holds, for changing, or null when there is no such key}
    ///
    /// @throws CommandException WRONGTYPE
    public @Nullable V write(CommandContext ctx, Args args, int argument) {
        return found(ctx, args, argument, ctx.write(args, argument));
    }

    /// {@return the value that was looked up, for changing, or null when there was none}
    ///
    /// @throws CommandException WRONGTYPE
    public @Nullable V found(CommandContext ctx, Args args, int argument, int ref) {
        return ctx.require(ref, kinds) == CommandContext.MISSING
                ? null
                : open(ctx, args, argument, ref);
    }

    /// {@return the value of an entry of this type, for changing}
    public V open(CommandContext ctx, Args args, int argument, int ref) {
        return flyweight
                .apply(ctx.values())
                .open(ctx.database(), args.slot(argument), ref, args.hash(argument));
    }

    /// Creates a key, which must not exist yet, with an empty value.
    public V create(CommandContext ctx, Args args, int argument) {
        return flyweight
                .apply(ctx.values())
                .create(
                        ctx.database(),
                        args.slot(argument),
                        args.address(argument),
                        args.bytes(argument),
                        args.hash(argument),
                        Database.NO_EXPIRY);
    }
}
