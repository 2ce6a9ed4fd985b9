// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.hash;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.store.value.collection.HashValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// HSETEX: `HSETEX key [FNX|FXX] [EX s|PX ms|EXAT s|PXAT ms|KEEPTTL] FIELDS n field value ...`.
///
/// It is logged as HSET and HPEXPIREAT, because Redis 7.4 has field TTLs, but not HSETEX.
final class HsetexCommand {
    private static final byte[] HSET = "HSET".getBytes(UTF_8);

    private HsetexCommand() {}

    static void hsetex(CommandContext ctx, Args args, ReplyWriter reply) {
        FieldOptions options = FieldOptions.ofHsetex(ctx, args);
        HashValue there = Hashes.write(ctx, args, 1);
        boolean keyFits =
                options.keyCondition == 0 || args.is(options.keyCondition, "xx") == (there != null);
        if (!keyFits || (options.condition != 0 && !isMet(options, there, args))) {
            reply.integer(0);
            return;
        }
        if (options.timed && ctx.finder().expiresAtOnce(options.atMs)) {
            setExpired(ctx, args, options, there);
            reply.integer(1);
            return;
        }
        set(ctx, args, options, there, Math.max(1, options.atMs));
        reply.integer(1);
    }

    /// {@return whether the condition is met: with FXX all fields must exist, with FNX none}
    private static boolean isMet(FieldOptions options, @Nullable HashValue there, Args args) {
        boolean wanted = args.is(options.condition, "fxx");
        for (int i = options.fields().first(); i < options.fields().end(); i += 2) {
            boolean found = there != null && there.find(args.address(i), args.bytes(i));
            if (found != wanted) {
                return false;
            }
        }
        return true;
    }

    /// With an expiry time in the past, each field is set and deleted, as in Redis. Subscribers get both events.
    private static void setExpired(
            CommandContext ctx, Args args, FieldOptions options, @Nullable HashValue there) {
        HashValue hash = there != null ? there : Hashes.writeOrCreate(ctx, args, 1);
        var changes = new FieldChanges(ctx, args, hash);
        for (int i = options.fields().first(); i < options.fields().end(); i += 2) {
            // A long value makes the hash a table.
            hash.put(args.address(i), args.bytes(i), args.address(i + 1), args.bytes(i + 1));
            changes.delete(i);
        }
        ctx.changed(args, 1, 0);
        changes.end(options.atMs);
    }

    private static void set(
            CommandContext ctx,
            Args args,
            FieldOptions options,
            @Nullable HashValue there,
            long atMs) {
        HashValue hash = there != null ? there : Hashes.writeOrCreate(ctx, args, 1);
        for (int i = options.fields().first(); i < options.fields().end(); i += 2) {
            long field = args.address(i);
            int bytes = args.bytes(i);
            long value = args.address(i + 1);
            int valueBytes = args.bytes(i + 1);
            ctx.listeners().subkey(args, i);
            // A time that is about to be replaced need not be removed first.
            if (options.keepsOrPersists || options.timed) {
                hash.putKeepingTime(field, bytes, value, valueBytes);
            } else {
                hash.put(field, bytes, value, valueBytes);
            }
            if (options.timed) {
                hash.expire(field, bytes, atMs);
            }
        }
        ctx.changed(args, 1, options.fields().count());
        if (options.timed) {
            ctx.listeners().emit("hexpire", args, 1);
        }
        if (ctx.effects().listening()) {
            log(ctx, args, options, hash);
        }
    }

    private static void log(CommandContext ctx, Args args, FieldOptions options, HashValue hash) {
        byte[] key = args.copy(1);
        List<byte[]> set = new ArrayList<>(List.of(HSET, key));
        for (int i = options.fields().first(); i < options.fields().end(); i++) {
            set.add(args.copy(i));
        }
        ctx.effects().instead(set.toArray(new byte[0][]));
        logTimes(ctx, key, args, options, hash);
    }

    /// Logs one HPEXPIREAT for each run of fields with the same expiry time.
    private static void logTimes(
            CommandContext ctx, byte[] key, Args args, FieldOptions options, HashValue hash) {
        List<byte[]> same = new ArrayList<>();
        long sameMs = HashValue.NO_TIME;
        for (int i = options.fields().first(); i < options.fields().end(); i += 2) {
            hash.find(args.address(i), args.bytes(i));
            long timeMs = hash.timeMs();
            if (timeMs != sameMs) {
                logTime(ctx, key, sameMs, same);
                same = new ArrayList<>();
                sameMs = timeMs;
            }
            same.add(args.copy(i));
        }
        logTime(ctx, key, sameMs, same);
    }

    private static void logTime(CommandContext ctx, byte[] key, long atMs, List<byte[]> fields) {
        if (atMs != HashValue.NO_TIME) {
            ctx.effects()
                    .instead(
                            FieldArgs.command(
                                    FieldChanges.HPEXPIREAT, key, fields, FieldArgs.text(atMs)));
        }
    }
}
