// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.ALLOW_BUSY;
import static dev.dunlin.node.command.args.Flag.FAST;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.NOT_QUEUED;
import static dev.dunlin.node.command.args.Flag.SKIP_SLOWLOG;
import static dev.dunlin.node.command.args.Flag.STALE;

import dev.dunlin.base.HeapBudget;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.HeapRoom;
import dev.dunlin.node.command.args.KeySpec;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.command.session.Transaction;
import dev.dunlin.node.command.session.Watches;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.List;

/// MULTI, EXEC, DISCARD, WATCH, UNWATCH. The [CommandRunner] queues commands, and runs the queue.
///
/// Thread: handlers run on the node's loop and never block.
public final class TransactionCommands {
    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name      arity  handler                       category       flags
        command("multi",    1,    TransactionCommands::multi,   "transaction", NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY, NOT_QUEUED),
        command("exec",     1,    TransactionCommands::exec,    "transaction", NOSCRIPT, LOADING, STALE, SKIP_SLOWLOG, NOT_QUEUED).concerningKeys(),
        command("discard",  1,    TransactionCommands::discard, "transaction", NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY, NOT_QUEUED),
        command("watch",   -2,    KeySpec.all("RO"),
                                  TransactionCommands::watch,   "transaction", NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY, NOT_QUEUED),
        command("unwatch",  1,    TransactionCommands::unwatch, "transaction", NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY)); }
    // spotless:on

    private TransactionCommands() {}

    /// Drops a client's queued commands and its watches.
    public static void discard(CommandContext ctx, Client client) {
        client.transaction().close();
        ctx.listeners().watches().unwatch(client);
    }

    private static void multi(CommandContext ctx, Args args, ReplyWriter reply) {
        Transaction transaction = ctx.client().transaction();
        if (transaction.isOpen()) {
            throw new CommandException(RespError.NESTED_MULTI);
        }
        transaction.open();
        reply.ok();
    }

    private static void exec(CommandContext ctx, Args args, ReplyWriter reply) {
        Client client = ctx.client();
        Transaction transaction = client.transaction();
        if (!transaction.isOpen()) {
            throw new CommandException(RespError.EXEC_WITHOUT_MULTI);
        }
        boolean changed = transaction.watchedKeyChanged() || watchedKeyHasExpired(ctx, client);
        if (transaction.isBroken() || changed) {
            RespError refusal = transaction.isBroken() ? RespError.EXEC_ABORT : null;
            discard(ctx, client);
            if (refusal != null) {
                throw new CommandException(refusal);
            }
            reply.nilArray();
            return;
        }
        if (!client.fromPrimary() && !HeapBudget.hasRoom(transaction.heapBytesToRead())) {
            discard(ctx, client);
            throw new CommandException(RespError.execAborted(HeapRoom.FULL));
        }
        if (!client.fromPrimary()) {
            requireRoomForCopies(ctx, client, reply);
        }
        ctx.listeners().watches().unwatch(client);
        ctx.runner().runQueued(client, reply);
        // The effects of the queued commands have been logged, so EXEC itself is not.
        ctx.effects().none();
    }

    /// A transaction cannot wait once it runs.
    private static void requireRoomForCopies(CommandContext ctx, Client client, ReplyWriter reply) {
        int moreCopies = Transaction.copies(ctx.effects().listening()) - 1;
        try {
            client.link()
                    .room()
                    .requireForCopies(
                            reply.takenBytes(), moreCopies * client.transaction().usedBytes());
        } catch (CommandException _) {
            discard(ctx, client);
            throw new CommandException(RespError.execAborted(RespError.NO_ROOM_FOR_TRANSACTION));
        }
    }

    private static boolean watchedKeyHasExpired(CommandContext ctx, Client client) {
        for (Watches.Watch watch : ctx.listeners().watches().of(client)) {
            if (!watch.wasExpired()
                    && ctx.finder()
                            .isExpired(ctx.keyspace().database(watch.database()), watch.name())) {
                return true;
            }
        }
        return false;
    }

    private static void discard(CommandContext ctx, Args args, ReplyWriter reply) {
        if (!ctx.client().transaction().isOpen()) {
            throw new CommandException(RespError.DISCARD_WITHOUT_MULTI);
        }
        discard(ctx, ctx.client());
        reply.ok();
    }

    private static void watch(CommandContext ctx, Args args, ReplyWriter reply) {
        Transaction transaction = ctx.client().transaction();
        if (transaction.isOpen()) {
            throw new CommandException(RespError.WATCH_IN_MULTI);
        }
        if (!transaction.watchedKeyChanged()) {
            long bytes = 0;
            for (int i = 1; i < args.count(); i++) {
                bytes += Watches.WATCH_BYTES + args.bytes(i);
            }
            HeapRoom.requireKept(ctx.client().heap(), bytes);
            for (int i = 1; i < args.count(); i++) {
                byte[] name = args.copy(i);
                ctx.listeners()
                        .watches()
                        .watch(
                                ctx.client(),
                                ctx.database().number(),
                                name,
                                ctx.finder().isExpired(ctx.database(), name));
            }
        }
        reply.ok();
    }

    private static void unwatch(CommandContext ctx, Args args, ReplyWriter reply) {
        ctx.listeners().watches().unwatch(ctx.client());
        reply.ok();
    }
}
