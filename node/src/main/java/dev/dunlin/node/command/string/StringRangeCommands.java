// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.string;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.config.Directives;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.keyspace.ValueKind;
import dev.dunlin.store.offheap.Entry;

/// APPEND, SETRANGE, GETRANGE: parts of a string, read and changed in place.
///
/// Thread: handlers run on the node's loop and never block.
final class StringRangeCommands {
    /// The longest value in bytes, even if `proto-max-bulk-len` allows more. Lengths have 32 bits, and the other
    /// parts of the entry need room too.
    static final long VALUE_BYTES_MAX = Integer.MAX_VALUE - 1024L;

    private StringRangeCommands() {}

    static void append(CommandContext ctx, Args args, ReplyWriter reply) {
        int ref = ctx.writeString(args, 1);
        if (ref == CommandContext.MISSING) {
            Strings.set(
                    ctx, args, 1, ref, args.address(2), args.bytes(2), Database.NO_EXPIRY, false);
            reply.integer(args.bytes(2));
            return;
        }
        int oldBytes = Entry.valueBytes(ctx.entry(ref));
        int bytes = checkedSum(ctx, oldBytes, args.bytes(2));
        write(ctx, args, ref, oldBytes, 2, bytes);
        reply.integer(bytes);
    }

    static void setrange(CommandContext ctx, Args args, ReplyWriter reply) {
        long offset = args.longAt(2);
        if (offset < 0) {
            throw new CommandException(RespError.OFFSET_OUT_OF_RANGE);
        }
        int ref = ctx.writeString(args, 1);
        int oldBytes = ref == CommandContext.MISSING ? 0 : Entry.valueBytes(ctx.entry(ref));
        if (args.bytes(3) == 0) {
            reply.integer(oldBytes);
            return;
        }
        int end = checkedSum(ctx, offset, args.bytes(3));
        int bytes = Math.max(oldBytes, end);
        if (ref == CommandContext.MISSING) {
            ref =
                    ctx.database()
                            .insert(
                                    args.slot(1),
                                    args.address(1),
                                    args.bytes(1),
                                    args.hash(1),
                                    ValueKind.STRING_RAW,
                                    0,
                                    Database.NO_EXPIRY);
        }
        write(ctx, args, ref, (int) offset, 3, bytes);
        reply.integer(bytes);
    }

    /// Writes an argument into the value at `offset` and resizes the value to `bytes`. A gap after
    /// the old end is filled with zeros.
    private static void write(
            CommandContext ctx, Args args, int ref, int offset, int argument, int bytes) {
        int oldBytes = Entry.valueBytes(ctx.entry(ref));
        int target = ctx.database().resizeForPatch(args.slot(1), ref, args.hash(1), bytes);
        ctx.database().beforeChange(target, offset, args.bytes(argument));
        ctx.database().observer(target).bytesChanged(offset, args.bytes(argument));
        long entry = ctx.entry(target);
        Entry.kind(entry, ValueKind.STRING_RAW);
        long value = Entry.value(entry);
        if (offset > oldBytes) {
            Memory.fill(value + oldBytes, offset - oldBytes, (byte) 0);
        }
        Memory.copy(args.address(argument), value + offset, args.bytes(argument));
        ctx.changed(args, 1);
    }

    private static int checkedSum(CommandContext ctx, long left, int right) {
        long max =
                ctx.client().fromPrimary()
                        ? VALUE_BYTES_MAX
                        : Math.min(
                                VALUE_BYTES_MAX,
                                ctx.services().settings().get(Directives.MAX_BULK_BYTES));
        if (left > max - right) {
            throw new CommandException(RespError.STRING_TOO_LONG);
        }
        return (int) (left + right);
    }

    static void getrange(CommandContext ctx, Args args, ReplyWriter reply) {
        long start = args.longAt(2);
        long end = args.longAt(3);
        int ref = ctx.readString(args, 1);
        if (ref == CommandContext.MISSING) {
            reply.bulk(0, 0);
            return;
        }
        long entry = ctx.entry(ref);
        int bytes = Entry.valueBytes(entry);
        boolean empty = start < 0 && end < 0 && start > end;
        long first = Math.max(0, start < 0 ? bytes + start : start);
        long last = Math.min(bytes - 1, Math.max(0, end < 0 ? bytes + end : end));
        if (empty || first > last) {
            reply.bulk(0, 0);
        } else {
            reply.bulk(Entry.value(entry) + first, (int) (last - first + 1));
        }
    }
}
