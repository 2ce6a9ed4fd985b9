// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.acl;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.ADMIN;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.PLAIN_ARGS;
import static dev.dunlin.node.command.args.Flag.SKIP_AUDIT;
import static dev.dunlin.node.command.args.Flag.STALE;

import dev.dunlin.node.acl.RuleException;
import dev.dunlin.node.acl.User;
import dev.dunlin.node.acl.Users;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Secrets;
import dev.dunlin.node.command.docs.CommandRows;
import dev.dunlin.node.command.docs.HelpText;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// ACL: users, their rights, and what they were refused.
///
/// Thread: handlers run on the node's loop; LOAD and SAVE wait for the disk, as in Redis.
public final class AclCommands {
    private static final Logger LOG = LoggerFactory.getLogger(AclCommands.class);

    private static final int PASSWORD_BITS = 256;
    private static final int PASSWORD_BITS_MAX = 4096;
    private static final int LOG_ENTRIES = 10;
    private static final int QUOTED_BYTES_MAX = 128;

    private static final RespError NO_FILE =
            RespError.of(
                    "ERR This Redis instance is not configured to use an ACL file. You may want to specify users via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have a Redis configuration file set) in order to store users in the Redis configuration.");
    private static final RespError NOT_SAVED =
            RespError.of(
                    "ERR There was an error trying to save the ACLs. Please check the server logs for more information");
    private static final RespError WRONG_BITS =
            RespError.of(
                    "ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to "
                            + PASSWORD_BITS_MAX);
    private static final RespError KEEPS_DEFAULT =
            RespError.of("ERR The 'default' user cannot be removed");
    private static final RespError TOO_LONG =
            RespError.of("ERR the arguments of ACL take more than 1 MB");

    private AclCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        container("acl", -2, "", List.of(
            //       name           arity  handler                   category  flags
            command("acl|cat",      -2,    AclCommands::cat,         "",       NOSCRIPT, LOADING, STALE),
            command("acl|deluser",  -3,    AclCommands::deleteUsers, "",       ADMIN, NOSCRIPT, LOADING, STALE, PLAIN_ARGS)
                    .hiding(Secrets.from(2)),
            command("acl|dryrun",   -4,    AclCommands::dryRun,      "",       ADMIN, NOSCRIPT, LOADING, STALE, SKIP_AUDIT)
                    .hiding(Secrets.from(2)),
            command("acl|genpass",  -2,    AclCommands::newPassword, "",       NOSCRIPT, LOADING, STALE),
            command("acl|getuser",   3,    AclCommands::getUser,     "",       ADMIN, NOSCRIPT, LOADING, STALE, SKIP_AUDIT)
                    .hiding(Secrets.from(2)),
            command("acl|help",      2,    AclCommands::help,        "",       LOADING, STALE),
            command("acl|list",      2,    AclCommands::list,        "",       ADMIN, NOSCRIPT, LOADING, STALE, SKIP_AUDIT),
            command("acl|load",      2,    AclCommands::load,        "",       ADMIN, NOSCRIPT, LOADING, STALE),
            command("acl|log",      -2,    AclCommands::log,         "",       ADMIN, NOSCRIPT, LOADING, STALE, PLAIN_ARGS)
                    .auditedIf(args -> args.count() > 2 && args.is(2, "reset")),
            command("acl|save",      2,    AclCommands::save,        "",       ADMIN, NOSCRIPT, LOADING, STALE),
            command("acl|setuser",  -3,    AclCommands::setUser,     "",       ADMIN, NOSCRIPT, LOADING, STALE)
                    .showing(argument -> argument == 2)
                    .hiding(Secrets.from(2)),
            command("acl|users",     2,    AclCommands::users,       "",       ADMIN, NOSCRIPT, LOADING, STALE, SKIP_AUDIT),
            command("acl|whoami",    2,    AclCommands::whoAmI,      "",       NOSCRIPT, LOADING, STALE)))); }
    // spotless:on

    private static void cat(CommandContext ctx, Args args, ReplyWriter reply) {
        requireOneOptionAtMost(args);
        if (args.count() == 2) {
            reply.array(CommandRows.CATEGORIES.size());
            CommandRows.CATEGORIES.forEach(reply::bulk);
            return;
        }
        String category = args.text(2).toLowerCase(Locale.ROOT);
        if (!CommandRows.CATEGORIES.contains(category)) {
            throw new CommandException(
                    RespError.ofBytes("ERR Unknown category '" + quoted(args, 2) + "'"));
        }
        List<Command> members =
                ctx.services().commands().allRows().stream()
                        .filter(command -> command.categories().contains(category))
                        .toList();
        reply.array(members.size());
        members.forEach(command -> reply.bulk(command.name()));
    }

    private static void setUser(CommandContext ctx, Args args, ReplyWriter reply) {
        List<String> words = words(args);
        List<String> rules = words.subList(1, words.size());
        try {
            ctx.access().sources().checkSavable(words.getFirst(), rules);
            ctx.access().users().set(words.getFirst(), rules);
        } catch (RuleException e) {
            throw new CommandException(RespError.ofBytes("ERR " + e.reply()));
        }
        reply.ok();
    }

    private static void deleteUsers(CommandContext ctx, Args args, ReplyWriter reply) {
        List<String> names = words(args);
        CommandException.check(!names.contains(User.DEFAULT), KEEPS_DEFAULT);
        reply.integer(ctx.access().users().delete(names));
    }

    private static void getUser(CommandContext ctx, Args args, ReplyWriter reply) {
        User user = named(ctx, args);
        if (user == null) {
            reply.nil();
        } else {
            AclReplies.rights(reply, user.rights());
        }
    }

    private static void dryRun(CommandContext ctx, Args args, ReplyWriter reply) {
        User user = named(ctx, args);
        if (user == null) {
            throw new CommandException(
                    RespError.ofBytes("ERR User '" + quoted(args, 2) + "' not found"));
        }
        Args inner = ctx.spareArgs();
        inner.bindFrom(args, 3);
        Command command = ctx.services().commands().find(inner);
        if (command == null) {
            throw new CommandException(
                    RespError.ofBytes("ERR Command '" + quoted(args, 3) + "' not found"));
        }
        if (!command.acceptsArity(inner.count())) {
            throw new CommandException(RespError.wrongArity(command.name()));
        }
        String denial = ctx.access().dryRun(user, command, inner);
        if (denial == null) {
            reply.ok();
        } else {
            AclReplies.bytes(reply, denial);
        }
    }

    private static void newPassword(CommandContext ctx, Args args, ReplyWriter reply) {
        requireOneOptionAtMost(args);
        long bits = args.count() == 2 ? PASSWORD_BITS : args.longAt(2);
        CommandException.check(bits > 0 && bits <= PASSWORD_BITS_MAX, WRONG_BITS);
        byte[] random = new byte[Math.ceilDiv((int) bits, 8)];
        new SecureRandom().nextBytes(random);
        reply.bulk(HexFormat.of().formatHex(random).substring(0, Math.ceilDiv((int) bits, 4)));
    }

    private static void log(CommandContext ctx, Args args, ReplyWriter reply) {
        requireOneOptionAtMost(args);
        if (args.count() == 3 && args.is(2, "reset")) {
            ctx.access().log().clear();
            reply.ok();
            return;
        }
        var entries =
                ctx.access()
                        .log()
                        .newest(args.count() == 2 ? LOG_ENTRIES : Math.max(0, args.longAt(2)));
        reply.array(entries.size());
        entries.forEach(entry -> AclReplies.denial(reply, entry, ctx.steadyMs()));
    }

    private static void load(CommandContext ctx, Args args, ReplyWriter reply) {
        CommandException.check(ctx.access().sources().hasFile(), NO_FILE);
        try {
            ctx.access().sources().load();
        } catch (IOException e) {
            throw new CommandException(
                    RespError.of(
                            "ERR "
                                    + e.getMessage()
                                    + ". WARNING: ACL errors detected, no change to the previously active ACL rules was performed"));
        }
        reply.ok();
    }

    private static void save(CommandContext ctx, Args args, ReplyWriter reply) {
        CommandException.check(ctx.access().sources().hasFile(), NO_FILE);
        try {
            ctx.access().sources().save();
        } catch (IOException e) {
            LOG.warn("cannot save the ACL file reason=\"{}\"", e.toString());
            throw new CommandException(NOT_SAVED);
        }
        reply.ok();
    }

    private static void help(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "ACL",
                List.of(
                        "CAT [<category>]",
                        "    List all commands that belong to <category>, or all command categories",
                        "    when no category is specified.",
                        "DELUSER <username> [<username> ...]",
                        "    Delete users and disconnect their clients.",
                        "DRYRUN <username> <command> [<arg> ...]",
                        "    Tell whether the user may run the command, without running it.",
                        "GENPASS [<bits>]",
                        "    Make a random password, of 256 bits unless <bits> is given.",
                        "GETUSER <username>",
                        "    Get the user's details.",
                        "LIST",
                        "    Show users details in config file format.",
                        "LOAD",
                        "    Replace all users by those of the ACL file.",
                        "LOG [<count> | RESET]",
                        "    Show or forget what was refused lately.",
                        "SAVE",
                        "    Write all users to the ACL file.",
                        "SETUSER <username> [<rule> ...]",
                        "    Create a user, or apply rules to one.",
                        "USERS",
                        "    List all the registered usernames.",
                        "WHOAMI",
                        "    Return the current connection username."));
    }

    private static void list(CommandContext ctx, Args args, ReplyWriter reply) {
        AclReplies.list(reply, ctx.access().users().all().stream().map(User::line).toList());
    }

    private static void users(CommandContext ctx, Args args, ReplyWriter reply) {
        AclReplies.list(reply, ctx.access().users().all().stream().map(User::name).toList());
    }

    private static void whoAmI(CommandContext ctx, Args args, ReplyWriter reply) {
        AclReplies.bytes(reply, ctx.client().user());
    }

    private static @Nullable User named(CommandContext ctx, Args args) {
        return ctx.access().users().find(args.bytesAsText(2, Users.RULE_BYTES_MAX));
    }

    /// {@return the arguments after the subcommand}
    private static List<String> words(Args args) {
        CommandException.check(
                IntStream.range(2, args.count()).mapToLong(i -> args.bytes(i) + 1L).sum()
                        < Users.RULE_BYTES_MAX,
                TOO_LONG);
        return IntStream.range(2, args.count())
                .mapToObj(i -> args.bytesAsText(i, Users.RULE_BYTES_MAX))
                .toList();
    }

    private static void requireOneOptionAtMost(Args args) {
        if (args.count() > 3) {
            throw new CommandException(RespError.subcommandSyntax(quoted(args, 1), "ACL"));
        }
    }

    private static String quoted(Args args, int argument) {
        return RespError.quoted(args.copy(argument), QUOTED_BYTES_MAX);
    }
}
