// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.cli.CliException;
import dev.dunlin.cli.ExitCode;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.remedy.Route;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// Builds the tree of commands.
public final class Commands {
    private static final int WIDTH = 80;

    private Commands() {}

    /// What `clusterctl` prints without a command.
    @Command(
            name = "clusterctl",
            synopsisSubcommandLabel = "COMMAND",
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
        CommandLine line = commandLine(session, args);
        String[] words = args.clone();
        // picocli replaces @FILE by the words in that file, and @@ by @. A reason is text.
        for (int i = 1; i < words.length && line.isExpandAtFiles(); i++) {
            if (args[i - 1].equals("--reason") && args[i].matches("(?s)@[^@].*")) {
                words[i] = "@" + args[i];
            }
        }
        return line.execute(words);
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
        // A key or an argument of a node's command may begin with @.
        root.setExpandAtFiles(args.length == 0 || !List.of("call", "locate").contains(args[0]));
        root.setUsageHelpWidth(WIDTH);
        root.setOverwrittenOptionsAllowed(true);
        root.setCaseInsensitiveEnumValuesAllowed(true);
        root.setOut(new PrintWriter(terminal.out(), true, StandardCharsets.UTF_8));
        root.setErr(new PrintWriter(terminal.err(), true, StandardCharsets.UTF_8));
        root.setExecutionExceptionHandler((exception, _, _) -> {
            if (exception instanceof CliException refused) {
                session.note(refused.text());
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
        return List.of(
                new UpCommand(session),
                new DownCommand(session),
                new CreateCommand(session),
                new NameCommand(session),
                new StatusCommand(session),
                new CheckCommand(session),
                new SupportBundleCommand(session),
                new TopCommand(session),
                new BigKeysCommand(session),
                new LocateCommand(session),
                new EventsCommand(session),
                new ConfigCommand(session),
                new UserCommand(session),
                new FunctionCommand(session),
                new CallCommand(session),
                new ScaleCommand(session),
                new AddNodeCommand(session),
                new RemoveNodeCommand(session),
                new ReplaceNodeCommand(session),
                new ReshardCommand(session),
                new RebalanceCommand(session),
                new UndoCommand(session),
                new FailoverCommand(session),
                new DrainCommand(session),
                new UncordonCommand(session),
                new RestartCommand(session),
                new DurabilityCommand(session),
                new RecoverCommand(session),
                new AcceptLossCommand(session),
                new SetAsideCommand(session),
                new WorkflowCommand(session),
                new BackupCommand(session),
                new ArchiveCommand(session),
                new HistoryCommand(session),
                new RehearseCommand(session),
                new RestoreCommand(session),
                new ImportCommand(session),
                new StandbyCommand(session),
                new CompletionCommand(session),
                new CompleteNodesCommand(session),
                new VersionCommand(session),
                new WarmUpCommand());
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

    private static Optional<CommandSpec> find(Session session, String name) {
        return all(session).stream()
                .filter(command ->
                        command.getClass().getAnnotation(Command.class).name().equals(name))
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
            return commands.stream().map(Commands::outline).toList();
        }
        for (Object command : commands) {
            String name = command.getClass().getAnnotation(Command.class).name();
            // A script for completion describes all commands.
            if (args.length > 0
                    && args[0].equals(name)
                    && !(command instanceof CompletionCommand)) {
                return List.of(command);
            }
        }
        return commands;
    }

    /// {@return as much of a command as the list of all commands shows}
    private static Object outline(Object command) {
        Command declared = command.getClass().getAnnotation(Command.class);
        var outline =
                CommandLine.Model.CommandSpec.create()
                        .name(declared.name())
                        .aliases(declared.aliases());
        outline.usageMessage().description(declared.description()).hidden(declared.hidden());
        return outline;
    }

    /// Gives a command `--help`, and makes it list its options in the order in which they are
    /// declared.
    private static void configure(CommandLine line) {
        if (line.getCommandSpec().findOption("-h") != null) {
            // This is an alias of a command that has been configured already.
            return;
        }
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
