// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.cluster;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.ArrayList;
import java.util.List;

/// `CHANGEFEED APPLY [db count word ...]` runs writes of another server's log as a replica would, for a restore or an import (ADR 58).
///
/// The sender needs the rights for each write, and the node must be able to accept it from that client. All are checked before the
/// first one runs. They are one transaction in the log.
///
/// Two forms only prepare the connection. They are forms of APPLY, so that the rights of existing users allow them (ADR 58):
///
/// - `APPLY KEEP-EXPIRED unix-ms`: see [ExpiryHolds].
/// - `APPLY OVERFILL`: its writes get the room above `maxmemory` that a standby has.
///
/// Thread: runs on the node's loop.
final class ApplyCommand {
    private static final int FIRST_WRITE = 2;
    private static final int QUOTED_BYTES_MAX = 80;

    private ApplyCommand() {}

    static void apply(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() == 4 && args.is(2, "keep-expired")) {
            ctx.expiryHolds().hold(ctx.client(), args.longAt(3));
            reply.ok();
        } else if (args.count() == 3 && args.is(2, "overfill")) {
            ctx.client().overfills(true);
            reply.ok();
        } else {
            run(ctx, args, reply);
        }
    }

    private static void run(CommandContext ctx, Args args, ReplyWriter reply) {
        // Some reads in a log change their key, and a replica would accept those.
        RespError readOnly = ctx.runner().writeRefusal();
        if (readOnly != null) {
            throw new CommandException(readOnly);
        }
        var writes =
                new LoggedWrites(
                        ctx,
                        args,
                        FIRST_WRITE,
                        (command, _) -> LoggedWrites.staysInItsKeys(ctx, command),
                        "ERR CHANGEFEED APPLY cannot run ");
        requireAccepted(ctx, writes);
        List<RespError> failures = new ArrayList<>(1);
        ctx.runner()
                .runTogether(() ->
                        writes.run(
                                reply,
                                (write, failure) -> {
                                    if (failures.isEmpty()) {
                                        failures.add(
                                                describe(
                                                        write.command(),
                                                        writes.argumentsOf(write),
                                                        failure));
                                    }
                                }));
        ctx.effects().none();
        if (failures.isEmpty()) {
            reply.ok();
        } else {
            reply.error(failures.getFirst());
        }
    }

    private static void requireAccepted(CommandContext ctx, LoggedWrites writes) {
        int selected = ctx.client().database();
        try {
            for (LoggedWrites.Write write : writes.all()) {
                ctx.select(write.database());
                RespError refusal =
                        ctx.runner().refusalOf(write.command(), writes.argumentsOf(write));
                if (refusal != null) {
                    throw new CommandException(refusal);
                }
            }
        } finally {
            ctx.select(selected);
        }
    }

    private static RespError describe(Command command, Args words, RespError failure) {
        String key =
                words.count() > command.firstKey() && command.firstKey() > 0
                        ? " on "
                                + RespError.quoted(
                                        HeapRoom.copy(
                                                words.address(command.firstKey()),
                                                Math.min(
                                                        words.bytes(command.firstKey()),
                                                        QUOTED_BYTES_MAX)),
                                        QUOTED_BYTES_MAX)
                        : "";
        return RespError.ofBytes(
                "ERR The logged " + command.name() + key + " has failed: " + failure);
    }
}
