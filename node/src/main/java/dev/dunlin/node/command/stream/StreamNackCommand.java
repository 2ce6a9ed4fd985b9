// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.stream;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.value.stream.StreamGroups;
import dev.dunlin.store.value.stream.StreamId;
import dev.dunlin.store.value.stream.StreamValue;

/// XNACK: a consumer gives pending entries back, so that others can claim them at once. It is logged as it came.
///
/// Thread: the handler runs on the node's loop and never blocks.
final class StreamNackCommand {
    private static final RespError BAD_MODE =
            RespError.of("ERR mode must be SILENT, FAIL, or FATAL");
    private static final RespError BAD_COUNT =
            RespError.of("ERR numids must be a positive integer");
    private static final RespError OTHER_COUNT =
            RespError.of("ERR number of IDs doesn't match numids");
    private static final RespError BAD_RETRY_COUNT =
            RespError.of("ERR Invalid RETRYCOUNT value, must be >= 0");
    private static final RespError WITHOUT_IDS =
            RespError.of("ERR syntax error, expected IDS keyword");

    private StreamNackCommand() {}

    /// The arguments after the group: `SILENT | FAIL | FATAL`, then `IDS count id ...`, `RETRYCOUNT count` and `FORCE` in any order.
    private static final class Request {
        private final boolean silent;

        /// The new delivery count, or -1 if it depends on the old one.
        private long deliveries;

        private int firstId;
        private int end;
        private boolean force;

        Request(Args args) {
            silent = args.is(3, "silent");
            deliveries = args.is(3, "fatal") ? Long.MAX_VALUE : -1;
            CommandException.check(silent || deliveries > 0 || args.is(3, "fail"), BAD_MODE);
            for (int i = 4; i < args.count(); i++) {
                boolean more = i + 1 < args.count();
                if (args.is(i, "ids") && more) {
                    long count = args.longAt(i + 1, BAD_COUNT);
                    CommandException.check(count > 0 && count <= Integer.MAX_VALUE, BAD_COUNT);
                    firstId = i + 2;
                    CommandException.check(count <= args.count() - firstId, OTHER_COUNT);
                    end = firstId + (int) count;
                    i = end - 1;
                } else if (args.is(i, "retrycount") && more) {
                    deliveries = args.longAt(++i);
                    CommandException.check(deliveries >= 0, BAD_RETRY_COUNT);
                } else if (args.is(i, "force")) {
                    force = true;
                } else {
                    throw new CommandException(
                            RespError.ofBytes(
                                    "ERR Unrecognized XNACK option '"
                                            + RespError.quoted(args.copy(i), Integer.MAX_VALUE)
                                            + "'"));
                }
            }
            CommandException.check(firstId > 0, WITHOUT_IDS);
        }

        long deliveriesAfter(long before) {
            return deliveries >= 0 ? deliveries : silent ? Math.max(0, before - 1) : before;
        }
    }

    static void xnack(CommandContext ctx, Args args, ReplyWriter reply) {
        StreamValue stream = Streams.write(ctx, args, 1);
        int group = Streams.findGroup(stream, args);
        if (stream == null || group == StreamGroups.MISSING) {
            throw StreamPendingCommands.noSuchGroup(args);
        }
        var request = new Request(args);
        var id = new StreamId();
        for (int i = request.firstId; i < request.end; i++) {
            StreamIds.parse(args, i, id);
        }
        StreamGroups groups = stream.groups();
        long released = 0;
        for (int i = request.firstId; i < request.end; i++) {
            StreamIds.parse(args, i, id);
            int delivery = groups.findDelivery(group, id.ms(), id.seq());
            if (delivery == StreamGroups.MISSING
                    && request.force
                    && stream.contains(id.ms(), id.seq())) {
                delivery = groups.deliver(group, StreamGroups.MISSING, id.ms(), id.seq(), 0, 0);
            }
            if (delivery != StreamGroups.MISSING) {
                groups.release(
                        group, delivery, id, request.deliveriesAfter(groups.deliveries(delivery)));
                released++;
            }
        }
        if (released > 0) {
            ctx.changed(released);
            ctx.listeners().wake(args, 1);
        }
        reply.integer(released);
    }
}
