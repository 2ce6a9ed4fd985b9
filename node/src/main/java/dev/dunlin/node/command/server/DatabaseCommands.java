// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.args.Flag.ALLOW_APPLY;
import static dev.dunlin.node.command.args.Flag.FAST;
import static dev.dunlin.node.command.args.Flag.FLUSHES;
import static dev.dunlin.node.command.args.Flag.READONLY;
import static dev.dunlin.node.command.args.Flag.WRITE;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Reach;
import dev.dunlin.node.command.session.Watches;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.persistence.api.Persistence;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import dev.dunlin.store.keyspace.Database;
import java.util.List;

/// FLUSHDB, FLUSHALL, SWAPDB, DBSIZE: commands about whole databases.
///
/// Thread: handlers run on the node's loop and never block.
public final class DatabaseCommands {
    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        //       name       arity  handler                     category              flags
        command("dbsize",    1,    DatabaseCommands::dbsize,   "keyspace",           READONLY, FAST),
        command("flushdb",  -1,    DatabaseCommands::flushdb,  "keyspace dangerous", WRITE, FLUSHES),
        command("flushall", -1,    DatabaseCommands::flushall, "keyspace dangerous", WRITE, FLUSHES)
                .reaching(Reach.ALL_DATABASES),
        command("swapdb",    3,    DatabaseCommands::swapdb,   "keyspace dangerous", WRITE, FAST, FLUSHES, ALLOW_APPLY)
                .reaching(Reach.databases(1)).ignoringDatabase()); }
    // spotless:on

    private DatabaseCommands() {}

    private static void dbsize(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.integer(ctx.database().size());
    }

    private static void flushdb(CommandContext ctx, Args args, ReplyWriter reply) {
        checkFlushOptions(args);
        long keys = ctx.database().size();
        flush(ctx, ctx.database());
        emptied(ctx, args, keys);
        reply.ok();
    }

    private static void flushall(CommandContext ctx, Args args, ReplyWriter reply) {
        checkFlushOptions(args);
        Persistence persistence = ctx.services().persistence();
        persistence.beforeEmptying();
        ctx.keyspace().abandonSnapshot();
        long keys = 0;
        for (int i = 0; i < ctx.keyspace().databases(); i++) {
            keys += ctx.keyspace().database(i).size();
            flush(ctx, ctx.keyspace().database(i));
        }
        emptied(ctx, args, keys);
        SaveWait wait = ctx.mayBlock() ? new SaveWait(ctx.client(), true) : null;
        if (persistence.saveEmptied(wait) && wait != null) {
            ctx.client().block(wait);
        } else {
            reply.ok();
        }
    }

    /// Records one change for each key that was deleted. The command is logged even if there were no keys.
    private static void emptied(CommandContext ctx, Args args, long keys) {
        ctx.listeners().emptied();
        ctx.changed(keys);
        if (keys == 0 && ctx.effects().listening()) {
            ctx.effects().instead(args.copyAll());
        }
    }

    /// SYNC and ASYNC are the same here: the keys are gone at once, and their memory is freed in slices.
    private static void checkFlushOptions(Args args) {
        boolean right =
                args.count() == 1
                        || (args.count() == 2 && (args.is(1, "sync") || args.is(1, "async")));
        if (!right) {
            throw new CommandException(RespError.SYNTAX);
        }
    }

    private static void flush(CommandContext ctx, Database database) {
        if (!ctx.listeners().watches().isEmpty()) {
            ctx.listeners()
                    .watches()
                    .databaseChanged(
                            database.number(),
                            name ->
                                    new Watches.Fate(
                                            ctx.finder().exists(database, name), false, false));
        }
        ctx.listeners().blockedKeys().databaseChanged(database.number());
        database.clear();
    }

    private static void swapdb(CommandContext ctx, Args args, ReplyWriter reply) {
        if (!ctx.claimAllSlots()) {
            throw new CommandException(RespError.SWAPDB_IN_CLUSTER);
        }
        int left = number(args, 1, RespError.INVALID_FIRST_DB_INDEX);
        int right = number(args, 2, RespError.INVALID_SECOND_DB_INDEX);
        int databases = ctx.keyspace().databases();
        if (left < 0 || left >= databases || right < 0 || right >= databases) {
            throw new CommandException(RespError.DB_INDEX_OUT_OF_RANGE);
        }
        if (left != right) {
            if (!ctx.listeners().watches().isEmpty()) {
                exchanged(ctx, left, right);
                exchanged(ctx, right, left);
            }
            ctx.keyspace().swap(left, right);
            ctx.services().tracking().flushed();
            ctx.listeners().blockedKeys().databaseChanged(left);
            ctx.listeners().blockedKeys().databaseChanged(right);
        }
        ctx.changed();
        reply.ok();
    }

    private static int number(Args args, int argument, RespError error) {
        return args.intAt(argument, Integer.MIN_VALUE, Integer.MAX_VALUE, error);
    }

    private static void exchanged(CommandContext ctx, int database, int replacement) {
        Database before = ctx.keyspace().database(database);
        Database after = ctx.keyspace().database(replacement);
        ctx.listeners()
                .watches()
                .databaseChanged(
                        database,
                        name ->
                                new Watches.Fate(
                                        ctx.finder().exists(before, name),
                                        ctx.finder().exists(after, name),
                                        ctx.finder().isExpired(after, name)));
    }
}
