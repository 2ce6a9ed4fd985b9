// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.ADMIN;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.NOSCRIPT;
import static dev.dunlin.node.command.args.Flag.NO_ASYNC_LOADING;
import static dev.dunlin.node.command.args.Flag.SKIP_AUDIT;
import static dev.dunlin.node.command.args.Flag.STALE;

import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.docs.HelpText;
import dev.dunlin.node.command.support.ModuleList;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.config.AccessDirectives;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.List;

/// MODULE, which tools ask for what a server has. A node lists its built-in modules, and refuses to load others.
///
/// Thread: handlers run on the node's loop and never block.
public final class ModuleCommands {
    private static final RespError NOT_ALLOWED =
            RespError.of(
                    "ERR MODULE command not allowed. If the enable-module-command option is set to"
                            + " \"local\", you can run it from a local connection, otherwise you need to set"
                            + " this option in the configuration file, and then restart the server.");

    private static final RespError NO_MODULES =
            RespError.of(
                    "ERR Dunlin cannot load or unload modules; MODULE LIST shows those that are built in");

    private ModuleCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    // spotless:off
    public static List<Command> table() { return List.of(
        container("module", -2, "", List.of(
            //       name             arity  handler                category  flags
            command("module|help",     2,    ModuleCommands::help,   "",       LOADING, STALE),
            command("module|list",     2,    ModuleCommands::list,   "",       ADMIN, NOSCRIPT, SKIP_AUDIT),
            command("module|load",    -3,    ModuleCommands::refuse, "",       ADMIN, NOSCRIPT, NO_ASYNC_LOADING),
            command("module|loadex",  -3,    ModuleCommands::refuse, "",       ADMIN, NOSCRIPT, NO_ASYNC_LOADING),
            command("module|unload",   3,    ModuleCommands::refuse, "",       ADMIN, NOSCRIPT, NO_ASYNC_LOADING)))); }
    // spotless:on

    private static void list(CommandContext ctx, Args args, ReplyWriter reply) {
        ModuleList.write(reply);
    }

    private static void refuse(CommandContext ctx, Args args, ReplyWriter reply) {
        throw new CommandException(
                Protection.allows(ctx, AccessDirectives.ENABLE_MODULE_COMMAND)
                        ? NO_MODULES
                        : NOT_ALLOWED);
    }

    private static void help(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "MODULE",
                List.of(
                        "LIST",
                        "    Return a list of loaded modules.",
                        "LOAD <path> [<arg> ...]",
                        "    Load a module library from <path>, passing to it any optional arguments.",
                        "LOADEX <path> [[CONFIG NAME VALUE] [CONFIG NAME VALUE]] [ARGS ...]",
                        "    Load a module library from <path>, while passing it module configurations and optional arguments.",
                        "UNLOAD <name>",
                        "    Unload a module."));
    }
}
