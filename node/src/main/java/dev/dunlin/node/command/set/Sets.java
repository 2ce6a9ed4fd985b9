// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.set;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.support.Lookup;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.collection.SetMember;
import dev.dunlin.store.value.collection.SetValue;
import org.jspecify.annotations.Nullable;

/// Looks up the sets that commands name.
///
/// Thread: the node's loop.
final class Sets {
    private static final Lookup<SetValue> LOOKUP = new Lookup<>(ValueKind::isSet, Values::sets);

    private Sets() {}

    /// {@return the same as [Lookup#read]}
    static @Nullable SetValue read(CommandContext ctx, Args args, int argument) {
        return LOOKUP.read(ctx, args, argument);
    }

    /// {@return the same as [Lookup#write]}
    static @Nullable SetValue write(CommandContext ctx, Args args, int argument) {
        return LOOKUP.write(ctx, args, argument);
    }

    /// Creates an empty set under a key that does not exist. The caller must add a member.
    ///
    /// @param first the member that will be added first; it decides the encoding together with `members`
    /// @param members how many members will be added, at most
    static SetValue create(
            CommandContext ctx, Args args, int argument, SetMember first, int members) {
        return ctx.values()
                .sets()
                .create(
                        ctx.database(),
                        args.slot(argument),
                        args.address(argument),
                        args.bytes(argument),
                        args.hash(argument),
                        Database.NO_EXPIRY,
                        first,
                        members);
    }

    /// {@return the member in an argument; valid until the next call}
    static SetMember member(CommandContext ctx, Args args, int argument) {
        return ctx.values().member().ofText(args.address(argument), args.bytes(argument));
    }
}
