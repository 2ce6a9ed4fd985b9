// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.cli.command.session.Session;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;

/// The commands for one task, as `--help` lists them.
record CommandGroup(String title, List<Object> commands) {
    private static final int NAME_WIDTH = 20;

    static List<CommandGroup> all(Session session) {
        return List.of(
                of(
                        "Set up",
                        new UpCommand(session),
                        new DownCommand(session),
                        new CreateCommand(session),
                        new NameCommand(session),
                        new ContextCommand(session),
                        new TokenCommand(session)),
                of(
                        "Inspect",
                        new StatusCommand(session),
                        new CheckCommand(session),
                        new EventsCommand(session),
                        new TopCommand(session),
                        new BigKeysCommand(session),
                        new LocateCommand(session),
                        new SupportBundleCommand(session)),
                of(
                        "Configure",
                        new ConfigCommand(session),
                        new UserCommand(session),
                        new FunctionCommand(session),
                        new DurabilityCommand(session),
                        new CallCommand(session)),
                of(
                        "Scale",
                        new ScaleCommand(session),
                        new AddNodeCommand(session),
                        new RemoveNodeCommand(session),
                        new ReshardCommand(session),
                        new RebalanceCommand(session),
                        new UndoCommand(session)),
                of(
                        "Maintain",
                        new FailoverCommand(session),
                        new DrainCommand(session),
                        new UncordonCommand(session),
                        new RestartCommand(session),
                        new ReplaceNodeCommand(session),
                        new WorkflowCommand(session)),
                of(
                        "Back up and copy data",
                        new BackupCommand(session),
                        new ArchiveCommand(session),
                        new RehearseCommand(session),
                        new StandbyCommand(session),
                        new ImportCommand(session),
                        new CompareCommand(session)),
                of(
                        "Recover",
                        new RecoverCommand(session),
                        new RestoreCommand(session),
                        new HistoryCommand(session),
                        new SetAsideCommand(session),
                        new AcceptLossCommand(session)),
                of(
                        "Other",
                        new CompletionCommand(session),
                        new CompleteNodesCommand(session),
                        new VersionCommand(session),
                        new WarmUpCommand()));
    }

    private static CommandGroup of(String title, Object... commands) {
        return new CommandGroup(title, List.of(commands));
    }

    /// {@return its part of the help} Aliases are left out, so that each command has one name there.
    String help(CommandLine.Help.ColorScheme colors, int width) {
        var table =
                TextTable.forColumns(
                        colors,
                        new Column(NAME_WIDTH, 2, Column.Overflow.SPAN),
                        new Column(width - NAME_WIDTH, 0, Column.Overflow.WRAP));
        for (Object command : commands) {
            Command declared = command.getClass().getAnnotation(Command.class);
            if (!declared.hidden()) {
                table.addRowValues(
                        colors.commandText(declared.name()),
                        colors.text(declared.description()[0]));
            }
        }
        return "\n" + title + ":\n" + table;
    }
}
