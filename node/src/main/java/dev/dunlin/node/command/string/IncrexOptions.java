// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.string;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.support.ExpiryTime;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import dev.dunlin.store.value.string.LongDouble;
import org.jspecify.annotations.Nullable;

/// The options of INCREX. Each may be given once. The positions of arguments are 0 for options that are not given.
final class IncrexOptions {
    private static final RespError BAD_INTEGER =
            RespError.of("ERR Increment is not an integer or out of range");
    private static final RespError BAD_FLOAT = RespError.of("ERR Increment is not a valid float");
    private static final RespError INFINITE =
            RespError.of("ERR BYFLOAT increment cannot be Infinity");
    private static final RespError NO_EXPIRATION =
            RespError.of("ERR ENX flag requires an expiration");

    long integer = 1;

    /// Null unless BYFLOAT is given.
    @Nullable LongDouble fraction;

    int lowerBound;
    int upperBound;
    boolean saturate;
    boolean persist;
    boolean onlyWithoutTtl;

    private final Args args;
    private boolean hasIncrement;
    private int unit;

    IncrexOptions(Args args) {
        this.args = args;
        int at = 2;
        while (at < args.count()) {
            at += readFlag(at) ? 1 : readPair(at);
        }
    }

    /// {@return the Unix time at which the key shall expire, or [Database#NO_EXPIRY]}
    long expireAtMs(long unixMs) {
        if (unit != 0) {
            return ExpiryTime.parse(args, unit, unit + 1, unixMs, "increx");
        }
        if (onlyWithoutTtl) {
            throw new CommandException(NO_EXPIRATION);
        }
        return Database.NO_EXPIRY;
    }

    private boolean readFlag(int at) {
        if (args.is(at, "saturate") && !saturate) {
            saturate = true;
        } else if (args.is(at, "persist") && !persist && !onlyWithoutTtl && unit == 0) {
            persist = true;
        } else if (args.is(at, "enx") && !onlyWithoutTtl && !persist) {
            onlyWithoutTtl = true;
        } else {
            return false;
        }
        return true;
    }

    /// {@return how many arguments it has read}
    private int readPair(int at) {
        if (at + 1 == args.count()) {
            throw new CommandException(RespError.SYNTAX);
        }
        if (args.is(at, "byint") && !hasIncrement) {
            hasIncrement = true;
            integer = args.longAt(at + 1, BAD_INTEGER);
        } else if (args.is(at, "byfloat") && !hasIncrement) {
            hasIncrement = true;
            LongDouble by = LongDouble.parse(args.address(at + 1), args.bytes(at + 1));
            if (by == null || !by.isFinite()) {
                throw new CommandException(by == null ? BAD_FLOAT : INFINITE);
            }
            fraction = by;
        } else if (args.is(at, "lbound") && lowerBound == 0) {
            lowerBound = at + 1;
        } else if (args.is(at, "ubound") && upperBound == 0) {
            upperBound = at + 1;
        } else if (ExpiryTime.isUnit(args, at) && unit == 0 && !persist) {
            unit = at;
        } else {
            throw new CommandException(RespError.SYNTAX);
        }
        return 2;
    }
}
