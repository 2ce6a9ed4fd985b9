// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.ADMIN;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.SKIP_AUDIT;
import static dev.dunlin.node.command.args.Flag.STALE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.base.cluster.UserCounters;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.docs.HelpText;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.observe.CommandLog;
import dev.dunlin.node.observe.CommandLog.Kind;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.List;
import java.util.Locale;

/// SLOWLOG and Valkey's COMMANDLOG: commands that took long, or had a large request or reply. `CommandLogs` records them.
///
/// Thread: handlers run on the node's loop and never block.
public final class SlowlogCommands {
    private static final long ENTRIES_DEFAULT = 10;
    private static final RespError BAD_COUNT =
            RespError.of("ERR count should be greater than or equal to -1");
    private static final RespError BAD_TYPE =
            RespError.of(
                    "ERR type should be one of the following: slow, large-request, large-reply");

    private SlowlogCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        container("slowlog", -2, "", List.of(
            //       name            arity  handler                 category  flags
            command("slowlog|get",   -2,    SlowlogCommands::get,   "",       ADMIN, LOADING, STALE, SKIP_AUDIT),
            command("slowlog|help",   2,    SlowlogCommands::help,  "",       LOADING, STALE),
            command("slowlog|len",    2,    SlowlogCommands::len,   "",       ADMIN, LOADING, STALE, SKIP_AUDIT),
            command("slowlog|reset",  2,    SlowlogCommands::reset, "",       ADMIN, LOADING, STALE))),
        container("commandlog", -2, "", List.of(
            //       name               arity  handler                         category  flags
            command("commandlog|get",    4,    SlowlogCommands::getOfType,     "",       ADMIN, LOADING, STALE, SKIP_AUDIT),
            command("commandlog|help",   2,    SlowlogCommands::helpWithTypes, "",       LOADING, STALE),
            command("commandlog|len",    3,    SlowlogCommands::lenOfType,     "",       ADMIN, LOADING, STALE, SKIP_AUDIT),
            command("commandlog|reset",  3,    SlowlogCommands::resetOfType,   "",       ADMIN, LOADING, STALE)))); }
    // spotless:on

    private static CommandLog slowlog(CommandContext ctx) {
        return ctx.services().observation().log(Kind.SLOW);
    }

    /// `SLOWLOG GET [count [WITHUSERS]]`
    private static void get(CommandContext ctx, Args args, ReplyWriter reply) {
        boolean withUsers = args.count() == 4 && args.is(3, "withusers");
        if (args.count() > 3 && !withUsers) {
            throw new CommandException(RespError.wrongSubcommand(args.text(1), "SLOWLOG"));
        }
        write(
                ctx,
                slowlog(ctx),
                args.count() >= 3 ? count(args) : ENTRIES_DEFAULT,
                withUsers,
                reply);
    }

    /// {@return how many entries the client wants; -1 means all}
    private static long count(Args args) {
        long count = args.longAt(2, BAD_COUNT);
        if (count < -1) {
            throw new CommandException(BAD_COUNT);
        }
        return count < 0 ? Long.MAX_VALUE : count;
    }

    private static void write(
            CommandContext ctx, CommandLog log, long count, boolean withUsers, ReplyWriter reply) {
        boolean mayKnowUsers =
                withUsers && ctx.access().info().callerMayRun(UserCounters.PERMISSION);
        List<CommandLog.Entry> entries = log.latest(count);
        reply.array(entries.size());
        for (CommandLog.Entry entry : entries) {
            reply.array(withUsers ? 7 : 6);
            reply.integer(entry.id());
            reply.integer(entry.timeSeconds());
            reply.integer(entry.value());
            reply.array(entry.arguments().size());
            entry.arguments().forEach(reply::bulk);
            reply.bulk(entry.peer());
            reply.bulk(entry.clientName());
            if (withUsers) {
                reply.bulk((mayKnowUsers ? entry.user() : "").getBytes(ISO_8859_1));
            }
        }
    }

    private static void len(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.integer(slowlog(ctx).size());
    }

    private static void reset(CommandContext ctx, Args args, ReplyWriter reply) {
        slowlog(ctx).clear();
        reply.ok();
    }

    private static void help(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "SLOWLOG",
                List.of(
                        "GET [<count>]",
                        "    Return top <count> entries from the slowlog (default: 10, -1 mean all).",
                        "    Entries are made of:",
                        "    id, timestamp, time in microseconds, arguments array, client IP and port,",
                        "    client name",
                        "LEN",
                        "    Return the length of the slowlog.",
                        "RESET",
                        "    Reset the slowlog."));
    }

    // COMMANDLOG

    /// {@return the log that the last argument names}
    private static CommandLog log(CommandContext ctx, Args args) {
        for (Kind kind : Kind.values()) {
            String name = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
            if (args.is(args.count() - 1, name)) {
                return ctx.services().observation().log(kind);
            }
        }
        throw new CommandException(BAD_TYPE);
    }

    private static void getOfType(CommandContext ctx, Args args, ReplyWriter reply) {
        long count = count(args);
        write(ctx, log(ctx, args), count, false, reply);
    }

    private static void lenOfType(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.integer(log(ctx, args).size());
    }

    private static void resetOfType(CommandContext ctx, Args args, ReplyWriter reply) {
        log(ctx, args).clear();
        reply.ok();
    }

    private static void helpWithTypes(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "COMMANDLOG",
                List.of(
                        "GET <count> <type>",
                        "    Return top <count> entries of the specified <type> from the commandlog (-1 mean all).",
                        "    Entries are made of:",
                        "    id, timestamp,",
                        "        time in microseconds for type of slow,",
                        "        or size in bytes for type of large-request,",
                        "        or size in bytes for type of large-reply",
                        "    arguments array, client IP and port,",
                        "    client name",
                        "LEN <type>",
                        "    Return the length of the specified type of commandlog.",
                        "RESET <type>",
                        "    Reset the specified type of commandlog."));
    }
}
