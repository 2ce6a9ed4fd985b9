// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.hash;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.support.ExpiryTime;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.collection.HashValue;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The options and fields of HEXPIRE and its variants, of HGETEX and of HSETEX. Options may come before and after the fields.
/// Arguments are checked in order, so the first invalid one decides the error.
final class FieldOptions {
    private static final RespError BAD_COUNT = RespError.of("ERR invalid number of fields");
    private static final RespError COUNT_NOT_POSITIVE =
            RespError.of("ERR Parameter `numFields` should be greater than 0");
    private static final RespError TOO_FEW = RespError.of("ERR wrong number of arguments");
    private static final RespError NO_COUNT =
            RespError.of("ERR FIELDS requires at least numfields and one field argument");
    private static final RespError NO_FIELDS = RespError.of("ERR missing FIELDS argument");
    private static final RespError FIELDS_TWICE =
            RespError.of("ERR FIELDS keyword specified multiple times");
    private static final RespError NO_TIME = RespError.of("ERR missing expire time");
    private static final RespError SEVERAL_CONDITIONS =
            RespError.of("ERR Multiple condition flags specified");
    private static final RespError FNX_AND_FXX =
            RespError.of("ERR Only one of FXX or FNX arguments can be specified");
    private static final RespError TIME_OR_KEEPTTL =
            RespError.of(
                    "ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified");
    private static final RespError TIME_OR_PERSIST =
            RespError.of(
                    "ERR Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified");

    private enum Form {
        HEXPIRE,
        HGETEX,
        HSETEX
    }

    /// Whether the fields get the expiry time [#atMs].
    boolean timed;

    long atMs = HashValue.NO_TIME;

    /// KEEPTTL of HSETEX, or PERSIST of HGETEX.
    boolean keepsOrPersists;

    /// Index of FNX or FXX, 0 if there is none.
    int condition;

    /// Index of NX or XX of HSETEX, which Valkey has; 0 if there is none.
    int keyCondition;

    private final Form form;
    private final CommandContext ctx;
    private final Args args;
    private @Nullable FieldArgs fields;

    /// The conditions of HEXPIRE.
    private final Set<HashExpiryCommands.Condition> timeConditions =
            EnumSet.noneOf(HashExpiryCommands.Condition.class);

    private FieldOptions(Form form, CommandContext ctx, Args args, int first) {
        this.form = form;
        this.ctx = ctx;
        this.args = args;
        int at = first;
        while (at < args.count()) {
            at = args.is(at, "fields") ? readFields(at) : readOption(at);
        }
        CommandException.check(fields != null, NO_FIELDS);
        // Valkey takes XX together with GT or LT, and it may be our primary.
        CommandException.check(
                timeConditions.size() <= 1 || ctx.client().fromPrimary(), SEVERAL_CONDITIONS);
    }

    static FieldOptions ofHexpire(CommandContext ctx, Args args) {
        return new FieldOptions(Form.HEXPIRE, ctx, args, 3);
    }

    static FieldOptions ofHgetex(CommandContext ctx, Args args) {
        return new FieldOptions(Form.HGETEX, ctx, args, 2);
    }

    static FieldOptions ofHsetex(CommandContext ctx, Args args) {
        return new FieldOptions(Form.HSETEX, ctx, args, 2);
    }

    FieldArgs fields() {
        return Objects.requireNonNull(fields);
    }

    /// {@return whether the conditions of HEXPIRE let a field's expiry time change}
    boolean allowsTime(long oldMs, long newMs) {
        for (HashExpiryCommands.Condition each : timeConditions) {
            if (!each.allows(oldMs, newMs)) {
                return false;
            }
        }
        return true;
    }

    private String command() {
        return form == Form.HSETEX ? "hsetex" : "hgetex";
    }

    /// {@return the index of the next argument}
    private int readFields(int at) {
        CommandException.check(fields == null, FIELDS_TWICE);
        boolean expires = form == Form.HEXPIRE;
        if (at + (expires ? 2 : 1) >= args.count()) {
            throw new CommandException(expires ? NO_COUNT : RespError.wrongArity(command()));
        }
        RespError badCount = expires ? COUNT_NOT_POSITIVE : BAD_COUNT;
        long count = args.longAt(at + 1, badCount);
        CommandException.check(count > 0 && count <= Integer.MAX_VALUE, badCount);
        long end = at + 2 + count * (form == Form.HSETEX ? 2 : 1);
        CommandException.check(end <= args.count(), TOO_FEW);
        fields = new FieldArgs(at + 2, (int) count, (int) end);
        return (int) end;
    }

    /// {@return the index of the next argument}
    private int readOption(int at) {
        if (form == Form.HEXPIRE) {
            HashExpiryCommands.Condition named = HashExpiryCommands.Condition.of(args, at);
            if (named == HashExpiryCommands.Condition.ALWAYS) {
                throw unknown(at);
            }
            timeConditions.add(named);
            return at + 1;
        }
        boolean sets = form == Form.HSETEX;
        if (ExpiryTime.isUnit(args, at) || args.is(at, sets ? "keepttl" : "persist")) {
            CommandException.check(
                    !timed && !keepsOrPersists, sets ? TIME_OR_KEEPTTL : TIME_OR_PERSIST);
            return readTime(at);
        }
        if (sets && (args.is(at, "fnx") || args.is(at, "fxx"))) {
            CommandException.check(condition == 0, FNX_AND_FXX);
            condition = at;
        } else if (sets && (args.is(at, "nx") || args.is(at, "xx"))) {
            CommandException.check(
                    keyCondition == 0 || args.is(at, "nx") == args.is(keyCondition, "nx"),
                    RespError.SYNTAX);
            keyCondition = at;
        } else {
            throw unknown(at);
        }
        return at + 1;
    }

    private int readTime(int at) {
        if (!ExpiryTime.isUnit(args, at)) {
            keepsOrPersists = true;
            return at + 1;
        }
        CommandException.check(at + 1 < args.count(), NO_TIME);
        timed = true;
        atMs = FieldArgs.time(ctx, args, at, command());
        return at + 2;
    }

    private CommandException unknown(int at) {
        return new CommandException(
                RespError.ofBytes(
                        "ERR unknown argument: "
                                + RespError.quoted(args.copy(at), args.bytes(at))));
    }
}
