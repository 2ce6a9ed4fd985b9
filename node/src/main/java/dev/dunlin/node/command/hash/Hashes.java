// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.hash;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.FieldExpiry;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.support.Lookup;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.value.Values;
import dev.dunlin.store.value.collection.HashValue;
import org.jspecify.annotations.Nullable;

/// Looks up the hashes that commands name.
///
/// Thread: the node's loop.
final class Hashes {
    private static final Lookup<HashValue> LOOKUP = new Lookup<>(ValueKind::isHash, Values::hashes);

    private Hashes() {}

    /// {@return the same as [Lookup#read], but without expired fields}
    static @Nullable HashValue read(CommandContext ctx, Args args, int argument) {
        return seen(ctx, args, argument, LOOKUP.read(ctx, args, argument));
    }

    /// {@return the same as [Lookup#write], but without expired fields}
    static @Nullable HashValue write(CommandContext ctx, Args args, int argument) {
        return seen(ctx, args, argument, LOOKUP.write(ctx, args, argument));
    }

    private static @Nullable HashValue seen(
            CommandContext ctx, Args args, int argument, @Nullable HashValue hash) {
        return hash == null || !hash.isTimed()
                ? hash
                : FieldExpiry.seen(ctx, args, argument, hash.ref());
    }

    /// {@return the hash under a key, for changing; a new, empty one if there is no such key}
    ///
    /// @throws CommandException WRONGTYPE
    static HashValue writeOrCreate(CommandContext ctx, Args args, int argument) {
        HashValue there = write(ctx, args, argument);
        return there != null ? there : LOOKUP.create(ctx, args, argument);
    }
}
