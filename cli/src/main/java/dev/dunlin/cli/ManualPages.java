// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli;

import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.command.Commands;
import dev.dunlin.cli.command.session.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Writes a man page for clusterctl and for each of its commands, from the texts of `--help`. The
/// build of the packages runs it.
public final class ManualPages {
    private ManualPages() {}

    /// @param args the folder for the pages
    static void main(String[] args) throws IOException {
        var session = new Session(ClusterCtl.systemTerminal(), Environment.system());
        write(Commands.commandLine(session).getCommandSpec(), Path.of(args[0]));
    }

    private static void write(CommandSpec command, Path folder) throws IOException {
        Files.writeString(folder.resolve(command.qualifiedName("-") + ".1"), page(command));
        for (CommandSpec subcommand : subcommands(command)) {
            write(subcommand, folder);
        }
    }

    private static String page(CommandSpec command) {
        String name = command.qualifiedName("-");
        var usage = command.usageMessage();
        var help =
                new CommandLine.Help(
                        command, CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
        var page =
                new StringBuilder(
                        ".TH " + name.toUpperCase(Locale.ROOT) + " 1 \"\" Dunlin\n.nh\n.ad l\n");
        page.append(".SH NAME\n").append(text(name + " - " + usage.description()[0]));
        page.append(".SH SYNOPSIS\n").append(text(help.synopsis(0)));
        page.append(".SH DESCRIPTION\n").append(text(usage.description()));
        page.append(".SH OPTIONS\n");
        for (ArgSpec argument : command.args()) {
            if (!argument.hidden()) {
                page.append(item(label(argument), argument.description()));
            }
        }
        if (!subcommands(command).isEmpty()) {
            page.append(".SH COMMANDS\n");
        }
        for (CommandSpec subcommand : subcommands(command)) {
            page.append(
                    item(
                            subcommand.qualifiedName("-") + "(1)",
                            subcommand.usageMessage().description()[0]));
        }
        if (usage.footer().length > 0) {
            page.append(".SH EXAMPLES\n.nf\n")
                    .append(
                            text(
                                    String.join("\n", usage.footer())
                                            .replaceFirst("^\n(Examples:\n)?", "")))
                    .append(".fi\n");
        }
        return page
                + ".SH SEE ALSO\n"
                + text(
                        command.parent() == null
                                ? "dunlin-node(1), dunlin-controlplane(1)"
                                : "clusterctl(1)");
    }

    private static List<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(subcommand -> !subcommand.usageMessage().hidden())
                .distinct()
                .toList();
    }

    private static String label(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            return String.join(", ", option.names())
                    + (option.arity().max() == 0 ? "" : " " + option.paramLabel());
        }
        return argument.paramLabel();
    }

    private static String item(String label, String... description) {
        return ".TP\n.B\n" + text(label) + text(description);
    }

    /// {@return the lines, escaped so that roff prints them as they are and examples can be pasted}
    private static String text(String... lines) {
        return String.join("\n", lines)
                .replace("%n", "\n")
                .replace("%%", "%")
                .replace("\\", "\\e")
                .replace("-", "\\-")
                .replace("'", "\\(aq")
                .replace("~", "\\(ti")
                .lines()
                .map(line -> line.startsWith(".") ? "\\&" + line : line)
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
