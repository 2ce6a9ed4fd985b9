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
import org.jspecify.annotations.Nullable;

/// XDEL, XDELEX and XACKDEL.
///
/// Thread: handlers run on the node's loop and never block.
final class StreamDeleteCommands {
    private static final RespError BAD_COUNT =
            RespError.of("ERR Number of IDs must be a positive integer");
    private static final RespError OTHER_COUNT =
            RespError.of("ERR The `numids` parameter must match the number of arguments");

    private StreamDeleteCommands() {}

    static void xdel(CommandContext ctx, Args args, ReplyWriter reply) {
        StreamValue stream = Streams.write(ctx, args, 1);
        if (stream == null) {
            reply.integer(0);
            return;
        }
        var id = new StreamId();
        for (int i = 2; i < args.count(); i++) {
            StreamIds.parse(args, i, id);
        }
        var deletions = new StreamDeletions(ctx, stream, References.KEEP);
        for (int i = 2; i < args.count(); i++) {
            StreamIds.parse(args, i, id);
            deletions.delete(id);
        }
        deletions.end();
        if (deletions.count() > 0) {
            ctx.changed(args, 1, deletions.count());
        }
        reply.integer(deletions.count());
    }

    /// The part of a command that says what to delete: `[KEEPREF | DELREF | ACKED] IDS count id [id ...]`, in any order.
    private record Request(References rule, int firstId, int end) {
        static Request parse(Args args, int from) {
            References rule = null;
            int firstId = 0;
            int end = 0;
            for (int i = from; i < args.count(); i++) {
                References named = References.named(args, i);
                if (named != null && rule == null) {
                    rule = named;
                } else if (args.is(i, "ids") && firstId == 0 && i + 1 < args.count()) {
                    long count = args.longAt(i + 1, BAD_COUNT);
                    if (count <= 0) {
                        throw new CommandException(BAD_COUNT);
                    }
                    firstId = i + 2;
                    if (count > args.count() - firstId) {
                        throw new CommandException(OTHER_COUNT);
                    }
                    end = firstId + (int) count;
                    i = end - 1;
                } else {
                    throw new CommandException(RespError.SYNTAX);
                }
            }
            if (firstId == 0) {
                throw new CommandException(RespError.SYNTAX);
            }
            var id = new StreamId();
            for (int i = firstId; i < end; i++) {
                StreamIds.parse(args, i, id);
            }
            return new Request(rule == null ? References.KEEP : rule, firstId, end);
        }
    }

    static void xdelex(CommandContext ctx, Args args, ReplyWriter reply) {
        StreamValue stream = Streams.write(ctx, args, 1);
        Request request = Request.parse(args, 2);
        delete(ctx, args, stream, StreamGroups.MISSING, request, reply);
    }

    static void xackdel(CommandContext ctx, Args args, ReplyWriter reply) {
        StreamValue stream = Streams.write(ctx, args, 1);
        Request request = Request.parse(args, 3);
        int group = Streams.findGroup(stream, args);
        delete(ctx, args, group == StreamGroups.MISSING ? null : stream, group, request, reply);
    }

    /// @param group that has to have an entry pending, and acknowledges it; [StreamGroups#MISSING] for none
    private static void delete(
            CommandContext ctx,
            Args args,
            @Nullable StreamValue stream,
            int group,
            Request request,
            ReplyWriter reply) {
        reply.array(request.end - request.firstId);
        if (stream == null) {
            for (int i = request.firstId; i < request.end; i++) {
                reply.integer(StreamDeletions.MISSING);
            }
            return;
        }
        var deletions = new StreamDeletions(ctx, stream, request.rule);
        var id = new StreamId();
        for (int i = request.firstId; i < request.end; i++) {
            StreamIds.parse(args, i, id);
            boolean acknowledged = group != StreamGroups.MISSING && deletions.forget(group, id);
            if (group != StreamGroups.MISSING && !acknowledged) {
                reply.integer(StreamDeletions.MISSING);
                continue;
            }
            int result = deletions.delete(id);
            // An entry that was pending counts as deleted, even if that was done earlier.
            boolean gone = acknowledged && result == StreamDeletions.MISSING;
            reply.integer(gone ? StreamDeletions.DELETED : result);
        }
        deletions.end();
        if (deletions.hasChanged()) {
            if (deletions.count() > 0) {
                ctx.changed(args, 1, deletions.count());
            } else {
                ctx.changed();
            }
            deletions.log(args.copy(1));
        }
    }
}
