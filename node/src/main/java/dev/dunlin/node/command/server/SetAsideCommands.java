// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.ADMIN;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.NO_MULTI;
import static dev.dunlin.node.command.args.Flag.PLAIN_ARGS;
import static dev.dunlin.node.command.args.Flag.SKIP_AUDIT;
import static dev.dunlin.node.command.args.Flag.STALE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Reach;
import dev.dunlin.node.command.docs.HelpText;
import dev.dunlin.node.command.support.DiskWait;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.List;

/// SETASIDE, with which `clusterctl` makes, reads and deletes the copies that the node sets aside (ADR 68). INFO lists them.
///
/// Thread: handlers run on the node's loop. A client that needs the disk waits, and all others are served.
public final class SetAsideCommands {
    private static final int REASON_BYTES_MAX = 32;
    private static final int NAME_BYTES_MAX = 255;

    private static final RespError INVALID_REASON =
            RespError.of(
                    "ERR The reason must be up to "
                            + REASON_BYTES_MAX
                            + " lower-case letters and hyphens");
    private static final RespError INVALID_NAME = RespError.of("ERR The name is too long");
    private static final RespError INVALID_OFFSET =
            RespError.of("ERR The offset must not be negative");

    private SetAsideCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        container("setaside", -2, "", List.of(
        //       name               arity  handler                   category  flags
        command("setaside|delete",  3,     SetAsideCommands::delete, "",       ADMIN, NOSCRIPT, NO_MULTI, LOADING, STALE, PLAIN_ARGS)
                .reaching(Reach.ALL_DATABASES),
        command("setaside|files",   3,     SetAsideCommands::files,  "",       ADMIN, NOSCRIPT, NO_MULTI, LOADING, STALE, SKIP_AUDIT),
        command("setaside|help",    2,     SetAsideCommands::help,   "",       LOADING, STALE),
        command("setaside|merged",  5,     SetAsideCommands::merged, "",       ADMIN, NOSCRIPT, NO_MULTI, LOADING, STALE, PLAIN_ARGS),
        command("setaside|read",    5,     SetAsideCommands::read,   "",       ADMIN, NOSCRIPT, NO_MULTI, LOADING, STALE, PLAIN_ARGS)
                .auditedIf(args -> args.is(4, "0"))
                .reaching(Reach.ALL_DATABASES),
        command("setaside|save",    3,     SetAsideCommands::save,   "",       ADMIN, NOSCRIPT, NO_MULTI, STALE, PLAIN_ARGS)))); }
    // spotless:on

    private static void save(CommandContext ctx, Args args, ReplyWriter reply) {
        CommandException.check(
                args.bytes(2) <= REASON_BYTES_MAX && args.text(2).matches("[a-z][a-z-]*"),
                INVALID_REASON);
        ctx.services().setAside().save(args.text(2));
        reply.ok();
    }

    private static String name(Args args, int index) {
        CommandException.check(args.bytes(index) <= NAME_BYTES_MAX, INVALID_NAME);
        return args.text(index);
    }

    private static void files(CommandContext ctx, Args args, ReplyWriter unused) {
        String copy = name(args, 2);
        var wait = new DiskWait(ctx.client());
        ctx.services()
                .setAside()
                .files(
                        copy,
                        sizes ->
                                wait.end(reply -> {
                                    reply.map(sizes.size());
                                    sizes.forEach((file, bytes) -> {
                                        reply.bulk(file.getBytes(ISO_8859_1));
                                        reply.integer(bytes);
                                    });
                                }),
                        wait::fail);
        ctx.client().block(wait);
    }

    private static void read(CommandContext ctx, Args args, ReplyWriter unused) {
        String copy = name(args, 2);
        String file = name(args, 3);
        long offset = args.longAt(4);
        CommandException.check(offset >= 0, INVALID_OFFSET);
        var wait = new DiskWait(ctx.client());
        ctx.services()
                .setAside()
                .read(copy, file, offset, part -> wait.end(reply -> reply.bulk(part)), wait::fail);
        ctx.client().block(wait);
    }

    private static void merged(CommandContext ctx, Args args, ReplyWriter unused) {
        String copy = name(args, 2);
        String clusterId = name(args, 3);
        boolean whole = args.is(4, "all");
        CommandException.check(
                (whole || args.is(4, "some")) && clusterId.matches("([0-9a-f]{40})?"),
                RespError.SYNTAX);
        var wait = new DiskWait(ctx.client());
        ctx.services()
                .setAside()
                .noteMerge(copy, whole, clusterId, () -> wait.end(ReplyWriter::ok), wait::fail);
        ctx.client().block(wait);
    }

    private static void delete(CommandContext ctx, Args args, ReplyWriter unused) {
        String copy = name(args, 2);
        var wait = new DiskWait(ctx.client());
        ctx.services().setAside().delete(copy, () -> wait.end(ReplyWriter::ok), wait::fail);
        ctx.client().block(wait);
    }

    private static void help(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "SETASIDE",
                List.of(
                        "SAVE <reason>",
                        "    Begin to keep a copy of the present data. INFO persistence shows the progress, and lists all copies.",
                        "FILES <copy>",
                        "    Return the names and sizes of the files of a copy.",
                        "READ <copy> <file> <offset>",
                        "    Return up to 1 MiB of one of those files.",
                        "MERGED <copy> <cluster-id> (ALL|SOME)",
                        "    Record that all or some keys of a copy were merged into that cluster.",
                        "DELETE <copy>",
                        "    Delete a copy."));
    }
}
