// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.ADMIN;
import static dev.dunlin.node.command.args.Flag.FAST;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.NO_ASYNC_LOADING;
import static dev.dunlin.node.command.args.Flag.NO_MULTI;
import static dev.dunlin.node.command.args.Flag.PLAIN_ARGS;
import static dev.dunlin.node.command.args.Flag.STALE;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.persistence.api.Persistence;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.List;

/// SAVE, BGSAVE and LASTSAVE: saving the data set to a file.
///
/// Thread: handlers run on the node's loop and never block: a client that sends SAVE waits, all others are served.
public final class PersistenceCommands {
    private static final RespError SAVE_IN_PROGRESS =
            RespError.of("ERR Background save already in progress");
    private static final RespError REWRITE_IN_PROGRESS =
            RespError.of(
                    "ERR Another child process is active (AOF?): can't BGSAVE right now. Use BGSAVE"
                            + " SCHEDULE in order to schedule a BGSAVE whenever possible.");

    private static final String STARTED = "Background saving started";

    private static final RespError NO_SAVE =
            RespError.of("ERR Background saving is currently not in progress or scheduled");

    private PersistenceCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name       arity  handler                         category           flags
        command("save",       1,   PersistenceCommands::save,     "",                ADMIN, NOSCRIPT, NO_ASYNC_LOADING, NO_MULTI),
        command("bgsave",    -1,   PersistenceCommands::bgsave,   "",                ADMIN, NOSCRIPT, NO_ASYNC_LOADING, PLAIN_ARGS),
        command("lastsave",   1,   PersistenceCommands::lastsave, "admin dangerous", LOADING, STALE, FAST)); }
    // spotless:on

    private static void save(CommandContext ctx, Args args, ReplyWriter reply) {
        // The client is blocked, and gets its reply when the file is in place.
        var wait = new SaveWait(ctx.client(), false);
        check(ctx.services().persistence().save(wait));
        ctx.client().block(wait);
    }

    private static void bgsave(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() == 2 && args.is(1, "cancel")) {
            CommandException.check(ctx.services().persistence().cancelBackgroundSave(), NO_SAVE);
            reply.simple("Background saving cancelled");
            return;
        }
        boolean mayWait = false;
        if (args.count() > 1) {
            if (args.count() > 2 || !args.is(1, "schedule")) {
                throw new CommandException(RespError.SYNTAX);
            }
            mayWait = true;
        }
        Persistence persistence = ctx.services().persistence();
        if (!ctx.mayBlock()) {
            persistence.scheduleSave();
            reply.simple("Background saving scheduled");
            return;
        }
        var wait = new SaveWait(ctx.client(), false);
        switch (check(
                persistence.saveInBackground(
                        mayWait, () -> wait.end(later -> later.simple(STARTED))))) {
            // No write that follows the reply may get into the file.
            case STARTING -> ctx.client().block(wait);
            case SCHEDULED -> reply.simple("Background saving scheduled");
            default -> reply.simple(STARTED);
        }
    }

    private static Persistence.Start check(Persistence.Start start) {
        return switch (start) {
            case SAVE_IN_PROGRESS -> throw new CommandException(SAVE_IN_PROGRESS);
            case REWRITE_IN_PROGRESS -> throw new CommandException(REWRITE_IN_PROGRESS);
            case STARTED, STARTING, SCHEDULED -> start;
        };
    }

    private static void lastsave(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.integer(ctx.services().persistence().lastSaveMs() / 1000);
    }
}
