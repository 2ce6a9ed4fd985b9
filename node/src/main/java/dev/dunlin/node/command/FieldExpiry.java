// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.events.KeyEvents;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.KeySlot;
import dev.dunlin.store.keyspace.TimedHash;
import dev.dunlin.store.offheap.Entry;
import dev.dunlin.store.value.collection.HashValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The rules by which the fields of hashes expire.
///
/// For clients, an expired field does not exist. A primary removes such fields, a limited number at a time: when a command uses
/// the hash, and between commands ([#run]), beginning with those that expired first. It logs HDEL, and deletes a hash that has no
/// fields left. A replica only hides expired fields and waits for its primary's HDEL; the commands of its primary still see them.
/// Commands about the hash as a whole, such as EXISTS, TYPE and HLEN, count expired fields until they are removed.
///
/// Thread: owned by the node's loop.
public final class FieldExpiry {
    public static final byte[] HDEL = "HDEL".getBytes(UTF_8);

    /// How many fields are removed from a large hash before a command that uses it, or between two looks at the clock.
    private static final int AT_ONCE = 64;

    private FieldExpiry() {}

    /// Takes the log entries for fields that expire without a command.
    interface Log {
        void append(int database, byte[][] command);
    }

    /// Applies the rules to a hash that a command has looked up, and whose fields may expire.
    ///
    /// @return the hash, for changing, or null when it had no fields left
    public static @Nullable HashValue seen(CommandContext ctx, Args args, int argument, int ref) {
        Database database = ctx.database();
        int slot = args.slot(argument);
        long keyHash = args.hash(argument);
        if (ctx.finder().seesExpired()) {
            return ctx.values().hashes().open(database, slot, ref, keyHash);
        }
        long unixMs = ctx.unixMs();
        int left = ref;
        if (ctx.finder().mayDeleteExpired(slot) && isDue(ctx, ref, unixMs)) {
            var gone = new ArrayList<byte[]>();
            byte[] key = args.copy(argument);
            long changesBefore = ctx.keyspace().changes();
            left = remove(ctx, database, slot, ref, keyHash, unixMs, gone);
            ctx.expiredSince(changesBefore);
            ctx.effects().before(database.number(), command(key, gone));
            if (left == CommandContext.MISSING) {
                return null;
            }
        }
        return ctx.values().hashes().open(database, slot, left, keyHash).seenAt(unixMs);
    }

    /// {@return a Unix time in milliseconds: the running command does not see fields that expire before it}
    public static long seenAtMs(CommandContext ctx) {
        return ctx.finder().seesExpired() ? Long.MIN_VALUE : ctx.unixMs();
    }

    /// Same as [#seen], but for a value of any type.
    ///
    /// @return the entry, which may have moved, or [CommandContext#MISSING] when it is a hash without visible fields
    public static int seenEntry(CommandContext ctx, Args args, int argument, int ref) {
        if (ref == CommandContext.MISSING || !TimedHash.is(Entry.kind(ctx.entry(ref)))) {
            return ref;
        }
        HashValue hash = seen(ctx, args, argument, ref);
        return hash == null || hash.shownCount(1) == 0 ? CommandContext.MISSING : hash.ref();
    }

    private static boolean isDue(CommandContext ctx, int ref, long unixMs) {
        return TimedHash.dueMs(ctx.entry(ref)) < unixMs;
    }

    /// Removes expired fields, and the hash itself when no field is left.
    ///
    /// @param gone gets their names
    /// @return the hash, which may have moved, or [CommandContext#MISSING]
    private static int remove(
            CommandContext ctx,
            Database database,
            int slot,
            int ref,
            long keyHash,
            long unixMs,
            List<byte[]> gone) {
        long entry = ctx.entry(ref);
        boolean told = ctx.listeners().isAnyActive();
        byte[] key = told ? HeapRoom.copy(Entry.key(entry), Entry.keyBytes(entry)) : new byte[0];
        HashValue hash = ctx.values().hashes().open(database, slot, ref, keyHash);
        ctx.services().stats().expiredFields += hash.removeExpired(unixMs, AT_ONCE, gone::add);
        boolean empty = hash.count() == 0;
        if (empty) {
            database.delete(slot, hash.ref(), keyHash);
        }
        if (told) {
            ctx.listeners().emit("hexpired", database, key, gone);
            if (empty) {
                ctx.listeners().emit(KeyEvents.DELETED, database, key);
            }
            ctx.listeners().changedImplicitly(database.number(), key, !empty);
        }
        return empty ? CommandContext.MISSING : hash.ref();
    }

    /// Removes expired fields that no command uses, beginning with those that expired first.
    ///
    /// @param log null when the log has no reader
    /// @return whether time ran out before all were removed
    static boolean run(
            CommandContext ctx,
            long unixMs,
            LongSupplier clockNs,
            long budgetNs,
            @Nullable Log log) {
        long deadlineNs = clockNs.getAsLong() + budgetNs;
        for (int i = 0; i < ctx.keyspace().databases(); i++) {
            Database database = ctx.keyspace().database(i);
            while (true) {
                int ref = database.firstTimed();
                if (ref == CommandContext.MISSING
                        || !isDue(ctx, ref, unixMs)
                        || ctx.finder().isKept(ref)) {
                    break;
                }
                expireSome(ctx, database, ref, unixMs, log);
                if (clockNs.getAsLong() - deadlineNs >= 0) {
                    return true;
                }
            }
        }
        return false;
    }

    private static void expireSome(
            CommandContext ctx, Database database, int ref, long unixMs, @Nullable Log log) {
        long entry = ctx.entry(ref);
        byte[] key = HeapRoom.copy(Entry.key(entry), Entry.keyBytes(entry));
        long keyHash = ctx.keyspace().hash(Entry.key(entry), key.length);
        int slot = database.slots() == 1 ? 0 : KeySlot.of(Entry.key(entry), key.length);
        // The hashes of a dropped slot are still found here until their memory is reclaimed.
        if (database.find(slot, Entry.key(entry), key.length, keyHash) != ref) {
            database.forgetTimed(ref);
            return;
        }
        var gone = new ArrayList<byte[]>();
        remove(ctx, database, slot, ref, keyHash, unixMs, gone);
        if (log != null) {
            log.append(database.number(), command(key, gone));
        }
    }

    private static byte[][] command(byte[] key, List<byte[]> fields) {
        byte[][] command = new byte[fields.size() + 2][];
        command[0] = HDEL;
        command[1] = key;
        for (int i = 0; i < fields.size(); i++) {
            command[i + 2] = fields.get(i);
        }
        return command;
    }
}
