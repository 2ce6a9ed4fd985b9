// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.string;

import static dev.dunlin.node.command.CommandContext.MISSING;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.keyspace.Database;
import dev.dunlin.node.keyspace.ValueKind;
import dev.dunlin.node.offheap.Entry;

/// Stores string values.
final class Strings {
    private Strings() {}

    /// Sets a key to a string value. This replaces an old value of any type, and its expiry unless `keepExpiry`.
    ///
    /// @param ref what a lookup of the key returned
    /// @param expireAtMs Unix time, or [Database#NO_EXPIRY]
    /// @param keepExpiry keep the old expiry and ignore `expireAtMs`
    static void set(
            CommandContext ctx,
            Args args,
            int argument,
            int ref,
            long value,
            int valueBytes,
            long expireAtMs,
            boolean keepExpiry) {
        Database database = ctx.database();
        int slot = args.slot(argument);
        long hash = args.hash(argument);
        int target = ref;
        if (target != MISSING && !ValueKind.isString(Entry.kind(ctx.entry(target)))) {
            long keptMs =
                    keepExpiry && Entry.expires(ctx.entry(target))
                            ? Entry.expireAtMs(ctx.entry(target))
                            : Database.NO_EXPIRY;
            int access = Entry.access(ctx.entry(target));
            ctx.keyspace().limitGarbage();
            database.delete(slot, target, hash);
            target =
                    database.insert(
                            slot,
                            args.address(argument),
                            args.bytes(argument),
                            hash,
                            ValueKind.STRING,
                            valueBytes,
                            keepExpiry ? keptMs : expireAtMs);
            Entry.access(ctx.entry(target), access);
        } else if (target == MISSING) {
            target =
                    database.insert(
                            slot,
                            args.address(argument),
                            args.bytes(argument),
                            hash,
                            ValueKind.STRING,
                            valueBytes,
                            expireAtMs);
        } else {
            target = database.resizeValue(slot, target, hash, valueBytes);
            if (!keepExpiry) {
                target = database.setExpiry(slot, target, hash, expireAtMs);
            }
            Entry.kind(ctx.entry(target), ValueKind.STRING);
        }
        Memory.copy(value, Entry.value(ctx.entry(target)), valueBytes);
        ctx.changed(args, argument);
        if (!keepExpiry && expireAtMs != Database.NO_EXPIRY) {
            ctx.listeners().emit("expire", args, argument);
        }
    }
}
