// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.remedy.Route;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// Builds the tree of commands.
public final class Commands {
    private static final int WIDTH = 80;
    private static final Set<String> WITHOUT_CLUSTER =
            Set.of("clusterctl", "context", "completion", "complete-nodes", "version", "warm-up");

    private Commands() {}

    /// What `clusterctl` prints without a command.
    @Command(
            name = "clusterctl",
            customSynopsis = "clusterctl COMMAND [OPTIONS]",
            commandListHeading = "",
            description = "Start, watch and change Redis-compatible clusters.",
            footer = {
                "",
                "Start here:",
                "  clusterctl up                        a cluster of six nodes on this machine",
                "  clusterctl status --watch            see it live",
                "  clusterctl add-node --rebalance      add a shard under load",
                "  clusterctl COMMAND --help            options and examples of a command",
                "",
                "Exit status: 0 done, 1 failed, 2 usage, 3 not found, 4 precondition or stale",
                "  plan, 5 findings, 6 timed out, 7 access denied, 8 cancelled,",
                "  9 no control plane, 10 needs confirmation, 130 Ctrl-C"
            })
    static final class Root {}

    /// Runs one command. {@return its exit status}
    public static int execute(Session session, String... args) {
        try {
            String[] words = ArgumentFiles.expand(args);
            return commandLine(session, words).execute(words);
        } catch (CliException refused) {
            session.terminal().err().println(refused.text());
            return refused.exitCode().status();
        }
    }

    /// {@return the command line of this session} If `args` begin with a command, the others may be
    /// left out, which saves time.
    public static CommandLine commandLine(Session session, String... args) {
        var root = new CommandLine(new Root());
        needed(all(session), args).forEach(root::addSubcommand);
        var terminal = session.terminal();
        var ansi = terminal.color() ? Ansi.ON : Ansi.OFF;
        configure(root);
        root.getSubcommands().values().forEach(Commands::configure);
        root.setColorScheme(CommandLine.Help.defaultColorScheme(ansi));
        root.setExpandAtFiles(false);
        root.setUsageHelpWidth(WIDTH);
        root.getHelpSectionMap()
                .put(
                        CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                        help ->
                                CommandGroup.all(session).stream()
                                        .map(group -> group.help(help.colorScheme(), WIDTH))
                                        .collect(Collectors.joining()));
        root.setOverwrittenOptionsAllowed(true);
        root.setCaseInsensitiveEnumValuesAllowed(true);
        root.setOut(new PrintWriter(terminal.out(), true, StandardCharsets.UTF_8));
        root.setErr(new PrintWriter(terminal.err(), true, StandardCharsets.UTF_8));
        root.setExecutionExceptionHandler((exception, _, _) -> {
            if (exception instanceof CliException refused) {
                session.note(refused.message());
                return refused.exitCode().status();
            }
            if (System.getenv("DUNLIN_DEBUG") != null) {
                throw exception;
            }
            terminal.err().println("error: internal error: " + exception);
            terminal.err()
                    .println(
                            "  next: run it again with DUNLIN_DEBUG=1 for a stack trace; please report it");
            return ExitCode.FAILED.status();
        });
        root.setParameterExceptionHandler((mistake, typed) -> {
            terminal.err().println(UsageError.text(mistake, typed));
            return ExitCode.USAGE.status();
        });
        root.setExecutionStrategy(result -> {
            if (!result.hasSubcommand() && !result.isUsageHelpRequested()) {
                root.usage(terminal.out());
                return ExitCode.USAGE.status();
            }
            Integer helped = CommandLine.executeHelpRequest(result);
            if (helped != null) {
                return helped;
            }
            begin(session, result.subcommand());
            return new CommandLine.RunLast().execute(result);
        });
        return root;
    }

    private static List<Object> all(Session session) {
        return CommandGroup.all(session).stream()
                .flatMap(group -> group.commands().stream())
                .toList();
    }

    private static void begin(Session session, ParseResult typed) {
        requireNoRepeats(typed);
        var found = new ConcurrentHashMap<String, Optional<CommandSpec>>();
        try {
            session.begin(typed, name -> found.computeIfAbsent(name, _ -> find(session, name)));
        } catch (CliException e) {
            throw new CommandLine.ExecutionException(
                    typed.commandSpec().commandLine(), e.text(), e);
        }
    }

    private static boolean isCalled(Object command, String name) {
        Command declared = command.getClass().getAnnotation(Command.class);
        return declared.name().equals(name) || List.of(declared.aliases()).contains(name);
    }

    private static Optional<CommandSpec> find(Session session, String name) {
        return all(session).stream()
                .filter(command -> isCalled(command, name))
                .findFirst()
                .map(command -> {
                    var line = new CommandLine(command);
                    configure(line);
                    return line.getCommandSpec();
                });
    }

    /// Only connection options may be repeated, and the last counts: scripts add their own to a remedy that has them.
    private static void requireNoRepeats(ParseResult typed) {
        var seen = new HashSet<String>();
        for (OptionSpec option : typed.matchedOptions()) {
            String name = option.longestName();
            if (!seen.add(name) && !option.isMultiValue() && !Route.OPTIONS.contains(name)) {
                throw new CommandLine.ParameterException(
                        typed.commandSpec().commandLine(),
                        "option '" + name + "' should be specified only once");
            }
        }
    }

    private static List<Object> needed(List<Object> commands, String... args) {
        if (args.length == 1 && List.of("--help", "-h").contains(args[0])) {
            return List.of();
        }
        for (Object command : commands) {

            // A script for completion describes all commands.
            if (args.length > 0
                    && isCalled(command, args[0])
                    && !(command instanceof CompletionCommand)) {
                return List.of(command);
            }
        }
        return commands;
    }

    /// Every command gets these here, and [Session#begin] applies them.
    private static void addContextOptions(CommandSpec command) {
        if (WITHOUT_CLUSTER.contains(command.name())) {
            return;
        }
        // These only refuse or ignore a context.
        boolean hidden = List.of("up", "down", "create").contains(command.name());
        command.addOption(
                OptionSpec.builder("--context")
                        .type(String.class)
                        .paramLabel("NAME")
                        .hidden(hidden)
                        .description(
                                "The cluster, as stored by "
                                        + commandName("context")
                                        + ". Default: $DUNLIN_CONTEXT. Ignored if an address is given.")
                        .build());
        if (command.findOption("--seed") != null) {
            command.addOption(
                    OptionSpec.builder("--no-control-plane")
                            .hidden(command.findOption("--server") == null)
                            .description("With a context: use its seeds, not its server.")
                            .build());
        }
    }

    /// Gives a command `--help`, and makes it list its options in the order in which they are
    /// declared.
    private static void configure(CommandLine line) {
        if (line.getCommandSpec().findOption("-h") != null) {
            // This is an alias of a command that has been configured already.
            return;
        }
        addContextOptions(line.getCommandSpec());
        line.getCommandSpec()
                .addOption(
                        CommandLine.Model.OptionSpec.builder("-h", "--help")
                                .usageHelp(true)
                                .description("Show this help.")
                                .build());
        line.getCommandSpec().usageMessage().sortOptions(false).sortSynopsis(false);
        line.getCommandSpec().usageMessage().abbreviateSynopsis(true);
    }
}
