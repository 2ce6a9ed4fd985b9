// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.NativeCopy;
import dev.dunlin.node.command.services.NodeServices;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;
import java.util.Arrays;

/// `DEBUG POPULATE count [prefix [size]]`: creates the strings `prefix:0`, `prefix:1` and so on, unless the keys exist.
///
/// As in Redis, the keys are not logged. Unlike Redis, a node therefore refuses the command if a replica or the append-only file would miss them.
/// It also stops with OOM at the memory limit, and never evicts. The keys that it has created until then stay.
///
/// Thread: the node's loop, which it blocks until it is done.
final class DebugPopulate {
    private static final int KEYS_MAX = 10_000_000;
    private static final int PREFIX_BYTES_MAX = 1024;
    private static final int VALUE_BYTES_MAX = 64 << 20;

    /// Room for a colon and a number below [#KEYS_MAX].
    private static final int SUFFIX_BYTES_MAX = 8;

    private static final RespError TOO_LARGE =
            RespError.of(
                    "ERR DEBUG POPULATE is limited to 10000000 keys, a prefix of 1024 bytes and values of 64 MB");
    private static final RespError NOT_LOGGED =
            RespError.of(
                    "ERR DEBUG POPULATE is not replicated, so it needs a standalone primary without a replication backlog and without an append-only file");

    private DebugPopulate() {}

    static void run(CommandContext ctx, Args args) {
        long count = notNegative(args, 2);
        long valueBytes = args.count() > 4 ? notNegative(args, 4) : 0;
        boolean hasPrefix = args.count() > 3;
        CommandException.check(
                count <= KEYS_MAX
                        && valueBytes <= VALUE_BYTES_MAX
                        && (!hasPrefix || args.bytes(3) <= PREFIX_BYTES_MAX),
                TOO_LARGE);
        NodeServices services = ctx.services();
        CommandException.check(!services.isLoading(), RespError.LOADING);
        CommandException.check(
                !services.clusterEnabled()
                        && services.replication().primary().isEmpty()
                        && !ctx.effects().listening(),
                NOT_LOGGED);

        byte[] prefix = hasPrefix ? args.copy(3) : "key".getBytes(US_ASCII);
        ctx.event("");
        NativeCopy.run(
                Arrays.copyOf(prefix, prefix.length + SUFFIX_BYTES_MAX),
                address -> createKeys(ctx, address, prefix.length, (int) count, (int) valueBytes));
    }

    private static long notNegative(Args args, int argument) {
        long number = args.longAt(argument, RespError.POSITIVE_RANGE);
        CommandException.check(number >= 0, RespError.POSITIVE_RANGE);
        return number;
    }

    /// @param address where the prefix is, followed by room for the suffix
    private static void createKeys(
            CommandContext ctx, long address, int prefixBytes, int count, int valueBytes) {
        Args key = ctx.spareArgs();
        long[] addresses = {address};
        int[] lengths = {0};
        for (int i = 0; i < count; i++) {
            byte[] suffix = (":" + i).getBytes(US_ASCII);
            Memory.copyIn(suffix, 0, address + prefixBytes, suffix.length);
            lengths[0] = prefixBytes + suffix.length;
            key.bind(addresses, lengths, 0, 1);
            if (ctx.write(key, 0) == CommandContext.MISSING) {
                byte[] text = ("value:" + i).getBytes(US_ASCII);
                create(ctx, key, text, valueBytes == 0 ? text.length : valueBytes);
            }
        }
    }

    /// The value is `text`, cut or padded with zero bytes to `valueBytes`.
    private static void create(CommandContext ctx, Args key, byte[] text, int valueBytes) {
        Database database = ctx.database();
        int slot = key.slot(0);
        long hash = key.hash(0);
        int ref =
                database.insert(
                        slot,
                        key.address(0),
                        key.bytes(0),
                        hash,
                        ValueKind.STRING,
                        valueBytes,
                        Database.NO_EXPIRY);
        long value = Entry.value(ctx.entry(ref));
        Memory.fill(value, valueBytes, (byte) 0);
        Memory.copyIn(text, 0, value, Math.min(text.length, valueBytes));
        // The same check as for a key of a slot migration, which must not evict either.
        if (!ctx.services().hasRoomForMigratedKey(0)) {
            database.delete(slot, ref, hash);
            throw new CommandException(RespError.OOM);
        }
        // No changes are counted, because that would log the command.
        ctx.changed(key, 0, 0);
    }
}
