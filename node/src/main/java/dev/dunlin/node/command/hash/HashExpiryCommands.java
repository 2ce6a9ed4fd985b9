// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.hash;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.DENYOOM;
import static dev.dunlin.node.command.args.Flag.FAST;
import static dev.dunlin.node.command.args.Flag.LOGS_COPY;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.REPLIES_PER_ARG;
import static dev.dunlin.node.command.args.Flag.WRITE;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.value.collection.HashValue;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// HEXPIRE, HTTL, HPERSIST and the other commands about field TTLs, and those of Redis 8 that read
/// or set fields and their TTLs together.
///
/// Thread: handlers run on the node's loop and never block.
public final class HashExpiryCommands {
    private static final long NO_FIELD = -2;
    private static final long NO_EXPIRY = -1;
    private static final long NOT_MET = 0;
    private static final long DONE = 1;
    private static final long DELETED = 2;

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name           arity  keys                                      handler                            category  flags
        command("hexpire",      -6,    KeySpec.first("RW", "update"),            HashExpiryCommands::hexpire,       "hash", WRITE, FAST, LOGS_COPY, REPLIES_PER_ARG),
        command("hpexpire",     -6,    KeySpec.first("RW", "update"),            HashExpiryCommands::hpexpire,      "hash", WRITE, FAST, LOGS_COPY, REPLIES_PER_ARG),
        command("hexpireat",    -6,    KeySpec.first("RW", "update"),            HashExpiryCommands::hexpireat,     "hash", WRITE, FAST, LOGS_COPY, REPLIES_PER_ARG),
        command("hpexpireat",   -6,    KeySpec.first("RW", "update"),            HashExpiryCommands::hpexpireat,    "hash", WRITE, FAST, LOGS_COPY, REPLIES_PER_ARG),
        command("hpersist",     -5,    KeySpec.first("RW", "update"),            HashExpiryCommands::hpersist,      "hash", WRITE, FAST, LOGS_COPY, REPLIES_PER_ARG),
        command("httl",         -5,    KeySpec.first("RO", "access"),            HashExpiryCommands::httl,          "hash", READONLY, FAST),
        command("hpttl",        -5,    KeySpec.first("RO", "access"),            HashExpiryCommands::hpttl,         "hash", READONLY, FAST),
        command("hexpiretime",  -5,    KeySpec.first("RO", "access"),            HashExpiryCommands::hexpiretime,   "hash", READONLY, FAST),
        command("hpexpiretime", -5,    KeySpec.first("RO", "access"),            HashExpiryCommands::hpexpiretime,  "hash", READONLY, FAST),
        command("hgetex",       -5,    KeySpec.first("RW", "access", "update"),  HashExpiryCommands::hgetex,        "hash", WRITE, FAST, LOGS_COPY),
        command("hsetex",       -6,    KeySpec.first("RW", "update"),            HsetexCommand::hsetex,             "hash", WRITE, DENYOOM, FAST, LOGS_COPY).emitting("hset"),
        command("hgetdel",      -5,    KeySpec.first("RW", "access", "delete"),  HashExpiryCommands::hgetdel,       "hash", WRITE, FAST, LOGS_COPY)); }
    // spotless:on

    private HashExpiryCommands() {}

    /// When a field's expiry time may be changed. A field without one counts as one that never expires.
    enum Condition {
        ALWAYS,
        NX,
        XX,
        GT,
        LT;

        boolean allows(long oldMs, long newMs) {
            boolean expires = oldMs != HashValue.NO_TIME;
            return switch (this) {
                case ALWAYS -> true;
                case NX -> !expires;
                case XX -> expires;
                case GT -> expires && newMs > oldMs;
                case LT -> !expires || newMs < oldMs;
            };
        }

        static Condition of(Args args, int argument) {
            return args.is(argument, "nx")
                    ? NX
                    : args.is(argument, "xx")
                            ? XX
                            : args.is(argument, "gt") ? GT : args.is(argument, "lt") ? LT : ALWAYS;
        }
    }

    private static void hexpire(CommandContext ctx, Args args, ReplyWriter reply) {
        expire(ctx, args, ctx.unixMs(), true, "hexpire", reply);
    }

    private static void hpexpire(CommandContext ctx, Args args, ReplyWriter reply) {
        expire(ctx, args, ctx.unixMs(), false, "hpexpire", reply);
    }

    private static void hexpireat(CommandContext ctx, Args args, ReplyWriter reply) {
        expire(ctx, args, 0, true, "hexpireat", reply);
    }

    private static void hpexpireat(CommandContext ctx, Args args, ReplyWriter reply) {
        expire(ctx, args, 0, false, "hpexpireat", reply);
    }

    private static void expire(
            CommandContext ctx,
            Args args,
            long baseMs,
            boolean seconds,
            String command,
            ReplyWriter reply) {
        HashValue hash = Hashes.write(ctx, args, 1);
        long atMs = FieldArgs.time(ctx, args, 2, seconds, baseMs, command);
        FieldOptions options = FieldOptions.ofHexpire(ctx, args);

        FieldArgs fields = options.fields();
        reply.array(fields.count());
        if (hash == null) {
            replyAll(NO_FIELD, fields, reply);
            return;
        }
        var changes = new FieldChanges(ctx, args, hash);
        for (int i = fields.first(); i < fields.end(); i++) {
            if (!hash.find(args.address(i), args.bytes(i))) {
                reply.integer(NO_FIELD);
            } else if (!options.allowsTime(hash.timeMs(), atMs)) {
                reply.integer(NOT_MET);
            } else {
                reply.integer(changes.expire(i, atMs) ? DELETED : DONE);
            }
        }
        changes.end(atMs);
    }

    private static void replyAll(long answer, FieldArgs fields, ReplyWriter reply) {
        for (int i = 0; i < fields.count(); i++) {
            reply.integer(answer);
        }
    }

    private static void hpersist(CommandContext ctx, Args args, ReplyWriter reply) {
        HashValue hash = Hashes.write(ctx, args, 1);
        FieldArgs fields = FieldArgs.afterKey(args);
        reply.array(fields.count());
        if (hash == null) {
            replyAll(NO_FIELD, fields, reply);
            return;
        }
        var changes = new FieldChanges(ctx, args, hash);
        for (int i = fields.first(); i < fields.end(); i++) {
            if (!hash.find(args.address(i), args.bytes(i))) {
                reply.integer(NO_FIELD);
            } else if (hash.timeMs() == HashValue.NO_TIME) {
                reply.integer(NO_EXPIRY);
            } else {
                changes.persist(i);
                reply.integer(DONE);
            }
        }
        changes.end(HashValue.NO_TIME);
    }

    private static void httl(CommandContext ctx, Args args, ReplyWriter reply) {
        long unixMs = ctx.unixMs();
        times(ctx, args, ms -> (ms - unixMs + 999) / 1000, reply);
    }

    private static void hpttl(CommandContext ctx, Args args, ReplyWriter reply) {
        long unixMs = ctx.unixMs();
        times(ctx, args, ms -> ms - unixMs, reply);
    }

    private static void hexpiretime(CommandContext ctx, Args args, ReplyWriter reply) {
        times(ctx, args, ms -> Math.ceilDiv(ms, 1000), reply);
    }

    private static void hpexpiretime(CommandContext ctx, Args args, ReplyWriter reply) {
        times(ctx, args, ms -> ms, reply);
    }

    /// @param shown converts a Unix time in milliseconds to what the client gets
    private static void times(
            CommandContext ctx, Args args, LongUnaryOperator shown, ReplyWriter reply) {
        HashValue hash = Hashes.read(ctx, args, 1);
        FieldArgs fields = FieldArgs.afterKey(args);
        reply.array(fields.count());
        for (int i = fields.first(); i < fields.end(); i++) {
            if (hash == null || !hash.find(args.address(i), args.bytes(i))) {
                reply.integer(NO_FIELD);
            } else if (hash.timeMs() == HashValue.NO_TIME) {
                reply.integer(NO_EXPIRY);
            } else {
                reply.integer(shown.applyAsLong(hash.timeMs()));
            }
        }
    }

    private static void hgetex(CommandContext ctx, Args args, ReplyWriter reply) {
        HashValue hash = Hashes.write(ctx, args, 1);
        FieldOptions options = FieldOptions.ofHgetex(ctx, args);
        FieldArgs fields = options.fields();
        reply.array(fields.count());
        if (hash == null) {
            replyNil(fields, reply);
            return;
        }
        requireRoomForValues(hash, args, fields, reply);
        var changes = new FieldChanges(ctx, args, hash);
        for (int i = fields.first(); i < fields.end(); i++) {
            if (!replyValue(hash, args, i, reply)) {
                continue;
            }
            if (options.timed) {
                changes.expire(i, options.atMs);
            } else if (options.keepsOrPersists && hash.timeMs() != HashValue.NO_TIME) {
                changes.persist(i);
            }
        }
        changes.end(options.atMs);
    }

    private static void hgetdel(CommandContext ctx, Args args, ReplyWriter reply) {
        HashValue hash = Hashes.write(ctx, args, 1);
        FieldArgs fields = FieldArgs.afterKey(args);
        reply.array(fields.count());
        if (hash == null) {
            replyNil(fields, reply);
            return;
        }
        requireRoomForValues(hash, args, fields, reply);
        var changes = new FieldChanges(ctx, args, hash);
        for (int i = fields.first(); i < fields.end(); i++) {
            if (replyValue(hash, args, i, reply)) {
                changes.delete(i);
            }
        }
        changes.end(HashValue.NO_TIME);
    }

    /// Each field changes as soon as its value is in the reply, so only the first value could wait by itself.
    private static void requireRoomForValues(
            HashValue hash, Args args, FieldArgs fields, ReplyWriter reply) {
        if (fields.count() == 1) {
            return;
        }
        long bytes = (long) ReplyWriter.ELEMENT_BYTES * fields.count();
        for (int i = fields.first(); i < fields.end(); i++) {
            bytes += hash.find(args.address(i), args.bytes(i)) ? hash.valueBytes() : 0;
        }
        reply.requireRoom(bytes);
    }

    private static void replyNil(FieldArgs fields, ReplyWriter reply) {
        for (int i = 0; i < fields.count(); i++) {
            reply.nil();
        }
    }

    /// {@return whether the field exists}
    private static boolean replyValue(
            @Nullable HashValue hash, Args args, int field, ReplyWriter reply) {
        if (hash == null || !hash.find(args.address(field), args.bytes(field))) {
            reply.nil();
            return false;
        }
        reply.bulk(hash.valueAddress(), hash.valueBytes());
        return true;
    }
}
