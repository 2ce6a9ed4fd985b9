// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command.server;

import static dev.dunlin.node.command.Rows.command;
import static dev.dunlin.node.command.Rows.container;
import static dev.dunlin.node.command.args.Flag.LOADING;
import static dev.dunlin.node.command.args.Flag.STALE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.dunlin.formats.codec.Glob;
import dev.dunlin.node.command.ClientPerspective;
import dev.dunlin.node.command.CommandContext;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.args.CommandException;
import dev.dunlin.node.command.args.Flag;
import dev.dunlin.node.command.args.OncePrefix;
import dev.dunlin.node.command.docs.CommandDescriptions;
import dev.dunlin.node.command.docs.CommandDocs;
import dev.dunlin.node.command.docs.CommandRows;
import dev.dunlin.node.command.docs.HelpText;
import dev.dunlin.node.command.table.Command;
import dev.dunlin.node.command.table.CommandTable;
import dev.dunlin.node.observe.BuiltInModule;
import dev.dunlin.node.resp.ConstantReply;
import dev.dunlin.node.resp.ReplyWriter;
import dev.dunlin.node.resp.RespError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// COMMAND and its subcommands: which commands there are, and which of their arguments are keys.
///
/// Thread: handlers run on the node's loop and never block.
public final class CommandCommands {
    private static final RespError NO_SUCH_COMMAND = RespError.of("ERR Invalid command specified");
    private static final RespError NO_KEYS = RespError.of("ERR The command has no key arguments");
    private static final RespError WRONG_COUNT =
            RespError.of("ERR Invalid number of arguments specified for command");
    private static final RespError WRONG_ARGUMENTS =
            RespError.of("ERR Invalid arguments specified for command");

    /// What a reply about all commands depends on. Commands are renamed only before a node serves clients.
    private record Listing(boolean onlyNames, boolean lacksCommands) {}

    private final CommandDescriptions descriptions = new CommandDescriptions();
    private final Map<Listing, ConstantReply> listings = new HashMap<>();

    private CommandCommands() {}

    /// {@return the family's rows, fresh for each node because a row counts its calls}
    public static List<Command> table() {
        var family = new CommandCommands();
        return List.of(
                container(
                        "command",
                        -1,
                        family::all,
                        "connection",
                        family.subcommands(),
                        LOADING,
                        STALE));
    }

    // spotless:off
    private List<Command> subcommands() { return List.of(
        //       name                        arity  handler                            category      flags
        command("command|count",              2,    CommandCommands::count,            "connection", LOADING, STALE),
        command("command|docs",              -2,    this::docs,                        "connection", LOADING, STALE),
        command("command|getkeys",           -3,    CommandCommands::getKeys,          "connection", LOADING, STALE),
        command("command|getkeysandflags",   -3,    CommandCommands::getKeysAndFlags,  "connection", LOADING, STALE),
        command("command|help",               2,    CommandCommands::help,             "connection", LOADING, STALE),
        command("command|info",              -2,    this::info,                        "connection", LOADING, STALE),
        command("command|list",              -2,    this::list,                        "connection", LOADING, STALE));
    }
    // spotless:on

    private void all(CommandContext ctx, Args args, ReplyWriter reply) {
        listing(ctx, false).write(reply);
    }

    private ConstantReply listing(CommandContext ctx, boolean onlyNames) {
        return listings.computeIfAbsent(
                new Listing(onlyNames, ClientPerspective.lacksCommands(ctx)),
                _ -> {
                    CommandTable table = ctx.services().commands();
                    var commands = ofPort(ctx, onlyNames ? table.allRows() : table.all());
                    return new ConstantReply(
                            onlyNames
                                    ? reply -> names(reply, commands)
                                    : reply -> rows(reply, commands));
                });
    }

    private void rows(ReplyWriter reply, Collection<Command> commands) {
        reply.array(commands.size());
        commands.forEach(command -> descriptions.writeRow(reply, command));
    }

    private static void names(ReplyWriter reply, Collection<Command> commands) {
        reply.array(commands.size());
        commands.forEach(command -> reply.bulk(command.name()));
    }

    private static void count(CommandContext ctx, Args args, ReplyWriter reply) {
        reply.integer(ofPort(ctx, ctx.services().commands().all()).size());
    }

    private void docs(CommandContext ctx, Args args, ReplyWriter reply) {
        CommandDocs docs = CommandDocs.get();
        List<Command> wanted = new ArrayList<>();
        if (args.count() == 2) {
            wanted.addAll(ofPort(ctx, ctx.services().commands().all()));
        }
        for (int i = 2; i < args.count(); i++) {
            Command command = named(ctx, args, i);
            if (command != null) {
                wanted.add(command);
            }
        }
        wanted.removeIf(command -> !docs.knows(command));
        reply.map(wanted.size());
        wanted.forEach(command -> descriptions.writeDocs(reply, command));
    }

    private void info(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() == 2) {
            all(ctx, args, reply);
            return;
        }
        reply.array(args.count() - 2);
        for (int i = 2; i < args.count(); i++) {
            Command command = named(ctx, args, i);
            if (command == null) {
                reply.nil();
            } else {
                descriptions.writeRow(reply, command);
            }
        }
    }

    private static @Nullable Command named(CommandContext ctx, Args args, int argument) {
        Command command =
                ctx.services().commands().find(args.text(argument).toLowerCase(Locale.ROOT));
        return command == null || ClientPerspective.lacks(ctx, command) ? null : command;
    }

    private static Collection<Command> ofPort(CommandContext ctx, Collection<Command> commands) {
        return ClientPerspective.lacksCommands(ctx)
                ? commands.stream()
                        .filter(command -> !ClientPerspective.lacks(ctx, command))
                        .toList()
                : commands;
    }

    private void list(CommandContext ctx, Args args, ReplyWriter reply) {
        if (args.count() == 2) {
            listing(ctx, true).write(reply);
            return;
        }
        Predicate<Command> filter = filter(args);
        names(
                reply,
                ofPort(ctx, ctx.services().commands().allRows()).stream().filter(filter).toList());
    }

    private static Predicate<Command> filter(Args args) {
        if (args.count() != 5 || !args.is(2, "filterby")) {
            throw new CommandException(RespError.SYNTAX);
        }
        String value = args.text(4).toLowerCase(Locale.ROOT);
        if (args.is(3, "module")) {
            for (BuiltInModule module : BuiltInModule.values()) {
                if (module.moduleName().equalsIgnoreCase(value)) {
                    return command -> command.has(Flag.MODULE) && module.hasCommand(command.name());
                }
            }
            return any -> false;
        }
        if (args.is(3, "aclcat")) {
            return command -> command.categories().contains(value);
        }
        if (args.is(3, "pattern")) {
            var pattern = new Glob(args.copy(4), true);
            return command -> pattern.matches(command.name().getBytes(ISO_8859_1));
        }
        throw new CommandException(RespError.SYNTAX);
    }

    private static void getKeys(CommandContext ctx, Args args, ReplyWriter reply) {
        KeysOfCommand keys = keys(ctx, args);
        reply.array(keys.positions.size());
        keys.positions.forEach(key -> reply.bulk(args.address(key), args.bytes(key)));
    }

    private static void getKeysAndFlags(CommandContext ctx, Args args, ReplyWriter reply) {
        KeysOfCommand keys = keys(ctx, args);
        reply.array(keys.positions.size());
        for (int i = 0; i < keys.positions.size(); i++) {
            int key = keys.positions.get(i);
            reply.array(2);
            reply.bulk(args.address(key), args.bytes(key));
            CommandRows.writeKeyFlags(reply, keys.flags.get(i));
        }
    }

    /// @param positions indexes in the arguments of COMMAND itself
    private record KeysOfCommand(List<Integer> positions, List<List<String>> flags) {}

    private static KeysOfCommand keys(CommandContext ctx, Args args) {
        Args inner = ctx.spareArgs();
        inner.bindFrom(args, 2);
        int first =
                inner.is(0, OncePrefix.NAME) && OncePrefix.skip(inner)
                        ? 2 + inner.prefixWords()
                        : 2;
        Command command = ctx.services().commands().find(inner);
        if (command == null) {
            throw new CommandException(NO_SUCH_COMMAND);
        }
        if (!command.hasKeys()) {
            throw new CommandException(NO_KEYS);
        }
        if (!command.acceptsArity(inner.count())) {
            throw new CommandException(WRONG_COUNT);
        }
        KeysOfCommand found = new KeysOfCommand(new ArrayList<>(), new ArrayList<>());
        command.forEachKey(
                inner,
                (key, flags) -> {
                    found.positions.add(key + first);
                    found.flags.add(flags);
                });
        if (found.positions.isEmpty() && !command.has(Flag.NO_MANDATORY_KEYS)) {
            throw new CommandException(WRONG_ARGUMENTS);
        }
        return found;
    }

    private static void help(CommandContext ctx, Args args, ReplyWriter reply) {
        HelpText.reply(
                reply,
                "COMMAND",
                List.of(
                        "(no subcommand)",
                        "    Return details about all Redis commands.",
                        "COUNT",
                        "    Return the total number of commands in this Redis server.",
                        "LIST",
                        "    Return a list of all commands in this Redis server.",
                        "INFO [<command-name> ...]",
                        "    Return details about multiple Redis commands.",
                        "    If no command names are given, documentation details for all",
                        "    commands are returned.",
                        "DOCS [<command-name> ...]",
                        "    Return documentation details about multiple Redis commands.",
                        "    If no command names are given, documentation details for all",
                        "    commands are returned.",
                        "GETKEYS <full-command>",
                        "    Return the keys from a full Redis command.",
                        "GETKEYSANDFLAGS <full-command>",
                        "    Return the keys and the access flags from a full Redis command."));
    }
}
