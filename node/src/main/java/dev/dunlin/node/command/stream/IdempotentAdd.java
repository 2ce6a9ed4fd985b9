// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.formats.memory.Memory;
import dev.dunlin.formats.rdb.AutomaticId;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamValue;
import org.jspecify.annotations.Nullable;

/// The options IDMP and IDMPAUTO of XADD, with which a producer can repeat the command without adding the entry twice.
///
/// The log gets an ordinary XADD, and XIDMPRECORD for the id. Redis logs the option instead. A Redis replica, or a Redis that loads such a log,
/// then drops the entry if it still remembers an earlier use of the id. A duplicate is not logged.
///
/// Thread: the node's loop. All commands share one object, one after the other.
final class IdempotentAdd {
    private static final RespError TWICE =
            RespError.of("ERR syntax error, IDMP/IDMPAUTO specified multiple times");
    private static final RespError NO_PRODUCER =
            RespError.of("ERR syntax error, IDMP requires a non-empty producer ID");
    private static final RespError NO_AUTO_PRODUCER =
            RespError.of("ERR syntax error, IDMPAUTO requires a non-empty producer ID");
    private static final RespError NO_ID =
            RespError.of("ERR syntax error, IDMP requires a non-empty idempotent ID");
    private static final RespError EXPLICIT_ID =
            RespError.of(
                    "ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs");
    private static final byte[] XIDMPRECORD = "XIDMPRECORD".getBytes(US_ASCII);

    /// Each new id makes so many expired ones go, so they cannot pile up.
    static final int EXPIRED_PER_ID = 2;

    private final AutomaticId automaticId = new AutomaticId();

    /// Index of the argument with the option's name, or 0.
    private int option;

    private boolean automatic;

    /// Native memory for an automatic id, or 0 before the first one.
    private long scratch;

    private long id;
    private int idBytes;

    void reset() {
        option = 0;
    }

    boolean isGiven() {
        return option != 0;
    }

    /// Reads the option if it begins at an argument.
    ///
    /// @return how many arguments it has after its name; 0 if it is not there
    int parse(Args args, int at) {
        boolean auto = args.is(at, "idmpauto");
        int words = auto ? 1 : 2;
        if (at + words >= args.count() || !(auto || args.is(at, "idmp"))) {
            return 0;
        }
        CommandException.check(!isGiven(), TWICE);
        CommandException.check(args.bytes(at + 1) > 0, auto ? NO_AUTO_PRODUCER : NO_PRODUCER);
        CommandException.check(args.bytes(at + words) > 0, NO_ID);
        option = at;
        automatic = auto;
        return words;
    }

    /// Only a primary may name the id of the entry together with this option.
    void checkExplicitId(CommandContext ctx) {
        CommandException.check(!isGiven() || ctx.client().fromPrimary(), EXPLICIT_ID);
    }

    /// Works out the idempotent id.
    ///
    /// @param firstField index of the argument with the entry's first field
    void prepare(CommandContext ctx, Args args, int firstField) {
        Streams.requireLoadableId(ctx, args, option + 1);
        if (!automatic) {
            Streams.requireLoadableId(ctx, args, option + 2);
            id = args.address(option + 2);
            idBytes = args.bytes(option + 2);
            return;
        }
        if (scratch == 0) {
            scratch = ctx.keyspace().allocateScratch(AutomaticId.BYTES);
        }
        for (int i = firstField; i < args.count(); i += 2) {
            automaticId.add(args.address(i), args.bytes(i), args.address(i + 1), args.bytes(i + 1));
        }
        id = scratch;
        idBytes = AutomaticId.BYTES;
        Memory.copyIn(automaticId.finish(), 0, id, idBytes);
    }

    /// Decides whether the command repeats an earlier one, and counts it if it does.
    ///
    /// A primary has decided that already. It names the id of a new entry, and Redis leaves `*` in a duplicate.
    ///
    /// @param entry receives the id of the entry that the earlier command has added
    boolean isDuplicate(
            CommandContext ctx,
            Args args,
            @Nullable StreamValue stream,
            boolean explicitId,
            StreamId entry) {
        boolean known =
                stream != null
                        && stream.idempotency()
                                .find(
                                        args.address(option + 1),
                                        args.bytes(option + 1),
                                        id,
                                        idBytes,
                                        entry);
        boolean duplicate = ctx.client().fromPrimary() ? !explicitId : known;
        if (duplicate && stream != null) {
            stream.idempotency().countDuplicate();
        }
        return duplicate;
    }

    /// Remembers the id of the entry that was added. Call this after the XADD itself has been logged.
    void added(CommandContext ctx, Args args, StreamValue stream, StreamId entry) {
        stream.idempotency()
                .add(args.address(option + 1), args.bytes(option + 1), id, idBytes, entry);
        ctx.keyspace().idempotentIds().expire(ctx.unixMs(), EXPIRED_PER_ID);
        if (ctx.effects().listening()) {
            ctx.effects()
                    .instead(
                            XIDMPRECORD,
                            args.copy(1),
                            args.copy(option + 1),
                            HeapRoom.copy(id, idBytes),
                            StreamId.text(entry.ms(), entry.seq()));
        }
    }
}
