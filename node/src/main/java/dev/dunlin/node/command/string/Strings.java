// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.string;

import static dev.dunlin.node.command.CommandContext.MISSING;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.number.Decimal;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.log.LoggedForm;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.string.LongDouble;

/// Reads, stores and logs string values.
final class Strings {
    private static final byte[] SET = "SET".getBytes(UTF_8);
    private static final byte[] PXAT = "PXAT".getBytes(UTF_8);
    private static final byte[] KEEPTTL = "KEEPTTL".getBytes(UTF_8);

    private Strings() {}

    /// Logs that a key was set, as a SET that older replicas understand too.
    static void log(
            CommandContext ctx, byte[] key, byte[] value, long expireAtMs, boolean keepExpiry) {
        if (keepExpiry) {
            ctx.effects().instead(SET, key, value, KEEPTTL);
        } else if (expireAtMs == Database.NO_EXPIRY) {
            ctx.effects().instead(SET, key, value);
        } else {
            ctx.effects().instead(SET, key, value, PXAT, Long.toString(expireAtMs).getBytes(UTF_8));
        }
    }

    /// Same, without copies, for a command that sets only its first argument's key.
    ///
    /// @param value the argument that has the value
    static void log(CommandContext ctx, Args args, int value, long expireAtMs, boolean keepExpiry) {
        LoggedForm set = ctx.effects().rewrite().word(SET).argument(args, 1).argument(args, value);
        if (keepExpiry) {
            set.word(KEEPTTL);
        } else if (expireAtMs != Database.NO_EXPIRY) {
            set.word(PXAT).number(expireAtMs);
        }
    }

    /// {@return the integer in a string entry, 0 for [CommandContext#MISSING]}
    static long integer(CommandContext ctx, int ref) {
        if (ref == MISSING) {
            return 0;
        }
        long value = Entry.value(ctx.entry(ref));
        int bytes = Entry.valueBytes(ctx.entry(ref));
        if (!Decimal.isLong(value, bytes)) {
            throw new CommandException(RespError.NOT_AN_INTEGER);
        }
        return Decimal.parseLong(value, bytes);
    }

    /// {@return the number in a string entry, 0 for [CommandContext#MISSING]}
    static LongDouble number(CommandContext ctx, int ref) {
        if (ref == MISSING) {
            return LongDouble.ZERO;
        }
        long entry = ctx.entry(ref);
        LongDouble number = LongDouble.parse(Entry.value(entry), Entry.valueBytes(entry));
        if (number == null) {
            throw new CommandException(RespError.NOT_A_FLOAT);
        }
        return number;
    }

    /// Makes room for a number under the first argument's key, which keeps its TTL. The caller writes the digits.
    ///
    /// @param ref a string entry, or [CommandContext#MISSING]
    /// @return the entry
    static int resizeNumber(CommandContext ctx, Args args, int ref, int bytes) {
        int slot = args.slot(1);
        long hash = args.hash(1);
        int target =
                ref == MISSING
                        ? ctx.database()
                                .insert(
                                        slot,
                                        args.address(1),
                                        args.bytes(1),
                                        hash,
                                        ValueKind.STRING,
                                        bytes,
                                        Database.NO_EXPIRY)
                        : ctx.database().resizeValue(slot, ref, hash, bytes);
        // Whatever its encoding was, the value is a number from here on.
        Entry.kind(ctx.entry(target), ValueKind.STRING);
        return target;
    }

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
