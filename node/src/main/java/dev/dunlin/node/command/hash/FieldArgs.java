// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.hash;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;
import java.util.ArrayList;
import java.util.List;

/// The arguments `FIELDS n field ...` of a command, the expiry times that go with them, and the
/// commands that are logged for them.
///
/// @param first index of the first field in the arguments
/// @param count number of fields
/// @param end index of the argument after the last field or value
record FieldArgs(int first, int count, int end) {
    /// The latest expiry time of a field, as Unix time in milliseconds. Redis stores such times in 48 bits
    /// and keeps two of them in reserve.
    private static final long TIME_MAX_MS = (1L << 46) - 1;

    private static final RespError MISSING =
            RespError.of("ERR Mandatory argument FIELDS is missing or not at the right position");
    private static final RespError NOT_POSITIVE =
            RespError.of("ERR Number of fields must be a positive integer");
    private static final RespError MISMATCH =
            RespError.of("ERR The `numfields` parameter must match the number of arguments");
    private static final RespError NEGATIVE_TIME =
            RespError.of("ERR invalid expire time, must be >= 0");

    private static final byte[] FIELDS = "FIELDS".getBytes(UTF_8);

    /// Reads the fields of a command that has no options: they follow the key and end the command.
    static FieldArgs afterKey(Args args) {
        if (!args.is(2, "fields")) {
            throw new CommandException(MISSING);
        }
        long count = args.longAt(3, NOT_POSITIVE);
        if (count < 1) {
            throw new CommandException(NOT_POSITIVE);
        }
        if (count != args.count() - 4) {
            throw new CommandException(MISMATCH);
        }
        return new FieldArgs(4, (int) count, args.count());
    }

    /// {@return Unix time in milliseconds}
    ///
    /// @param baseMs what the amount is added to
    /// @param command for the error text
    static long time(
            CommandContext ctx,
            Args args,
            int amount,
            boolean seconds,
            long baseMs,
            String command) {
        long value = args.longAt(amount);
        if (value < 0) {
            throw new CommandException(NEGATIVE_TIME);
        }
        // Valkey has no such limit, and it may be our primary.
        long maxMs = ctx.client().fromPrimary() ? Long.MAX_VALUE - 1 : TIME_MAX_MS;
        if (seconds && value > maxMs / 1000) {
            throw new CommandException(RespError.invalidExpire(command));
        }
        long ms = seconds ? value * 1000 : value;
        if (ms > maxMs - baseMs) {
            throw new CommandException(RespError.invalidExpire(command));
        }
        return ms + baseMs;
    }

    /// Same, but reads `EX s`, `PX ms`, `EXAT s` or `PXAT ms` at `unit`.
    static long time(CommandContext ctx, Args args, int unit, String command) {
        boolean seconds = args.is(unit, "ex") || args.is(unit, "exat");
        boolean relative = args.is(unit, "ex") || args.is(unit, "px");
        return time(ctx, args, unit + 1, seconds, relative ? ctx.unixMs() : 0, command);
    }

    /// {@return `command key words... FIELDS n fields...`}
    static byte[][] command(byte[] command, byte[] key, List<byte[]> fields, byte[]... words) {
        var all = new ArrayList<byte[]>();
        all.add(command);
        all.add(key);
        all.addAll(List.of(words));
        all.add(FIELDS);
        all.add(text(fields.size()));
        all.addAll(fields);
        return all.toArray(new byte[0][]);
    }

    static byte[] text(long number) {
        return Long.toString(number).getBytes(UTF_8);
    }
}
