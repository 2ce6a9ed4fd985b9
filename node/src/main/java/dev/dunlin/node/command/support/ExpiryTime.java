// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.support;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.RespError;

/// Converts the expiry options of commands to a Unix time in milliseconds.
public final class ExpiryTime {
    private ExpiryTime() {}

    /// {@return whether the argument is one of the words `EX`, `PX`, `EXAT`, `PXAT`}
    public static boolean isUnit(Args args, int argument) {
        return args.is(argument, "ex")
                || args.is(argument, "px")
                || args.is(argument, "exat")
                || args.is(argument, "pxat");
    }

    /// {@return whether two units are the same} Redis takes the last one when a unit is repeated, but refuses two different ones.
    public static boolean sameUnit(Args args, int left, int right) {
        return args.bytes(left) == args.bytes(right)
                && (args.is(left, "ex") || args.is(left, "exat"))
                        == (args.is(right, "ex") || args.is(right, "exat"));
    }

    /// {@return Unix time in milliseconds for `EX s`, `PX ms`, `EXAT s` or `PXAT ms`}
    ///
    /// @param command name for the error text
    /// @throws CommandException when the amount is not an integer, not positive, or too large to count in milliseconds
    public static long parse(Args args, int unit, int amount, long unixMs, String command) {
        boolean seconds = args.is(unit, "ex") || args.is(unit, "exat");
        boolean relative = args.is(unit, "ex") || args.is(unit, "px");
        return at(args, amount, seconds, relative, unixMs, command);
    }

    /// {@return Unix time in milliseconds}
    ///
    /// @throws CommandException when the amount is not an integer, not positive, or too large to count in milliseconds
    public static long at(
            Args args, int amount, boolean seconds, boolean relative, long unixMs, String command) {
        long value = args.longAt(amount);
        if (value <= 0 || (seconds && value > Long.MAX_VALUE / 1000)) {
            throw new CommandException(RespError.invalidExpire(command));
        }
        long ms = seconds ? value * 1000 : value;
        if (relative) {
            if (ms > Long.MAX_VALUE - unixMs) {
                throw new CommandException(RespError.invalidExpire(command));
            }
            ms += unixMs;
        }
        return ms;
    }

    /// {@return when a TTL of RESTORE ends, or the latest possible time} A TTL that was valid on the source of a
    /// migration can overflow a moment later.
    public static long after(CommandContext ctx, long ttlMs) {
        return ctx.unixMs() + Math.min(ttlMs, Long.MAX_VALUE - ctx.unixMs());
    }
}
