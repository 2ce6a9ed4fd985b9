// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import dev.dunlin.cli.Cli;
import dev.dunlin.cli.base.Environment;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.testkit.GeneratedPage;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Keeps docs/reference/clusterctl.md true: it is made from the texts of `--help`.
class ClusterctlPageTest {
    private static final String INTRODUCTION =
            """
            # clusterctl

            `clusterctl` starts, inspects and changes clusters. This page lists every command with its options, the rights that it needs, and examples.
            `bin/dev docs` writes it from the same texts that `clusterctl COMMAND --help` prints.

            Without an address, a command acts on the local cluster that `clusterctl up` has started. For any other cluster, name its control plane with
            `--server`, one of its nodes with `--seed`, or a stored [context](../operate/contexts.md) with `--context`.

            Rights come in two kinds. A *role* belongs to the token that you show to a [control plane](../operate/control-plane.md): `operator` includes
            `viewer`, `admin` includes both, and a dry run needs the same role as the change. *The nodes' user* is the ACL user that logs in to the nodes:
            that of `--user`, or the control plane's own. The rights that it needs in order to change the topology are [listed with the control plane](../operate/control-plane.md#minimum-permissions).
            """;

    /// What Markdown must show as typed: options, variables, ACL rules, locations, permissions of AWS, and fields of JSON.
    private static final Pattern LITERAL =
            Pattern.compile(
                    "(?<![^ (\n])(--[a-z]|-o json|-@|[+$~@][\\w@*/]|s3:|kms:|\\.[a-z])([^ ,;)\n]*[^ ,;:.)\n])?");

    private static final Pattern PAGE = Pattern.compile("docs/([\\w/-]+\\.md)");
    private static final Pattern VERB = Pattern.compile("(?m)^([a-z]+) {2,}");

    /// Options that many commands share. The page describes them once, in the words of `failover`, which takes them all.
    private record Shared(String title, String names) {
        List<String> rows(CommandSpec failover) {
            return Stream.of(names.split(" ", -1))
                    .map(name -> row(failover.findOption(name)))
                    .toList();
        }
    }

    private static final List<Shared> SHARED =
            List.of(
                    new Shared("Plan options", "--dry-run --yes --detach --timeout --reason"),
                    new Shared(
                            "Cluster options",
                            "--dir --server --seed --context --no-control-plane"),
                    new Shared(
                            "Control plane login",
                            "--token-file --tls --tls-ca --tls-cert --tls-key --tls-server-name"),
                    new Shared(
                            "Node login",
                            "--password-file --ask-password --user --node-tls-ca --node-tls-cert --node-tls-key"),
                    new Shared("Output format", "--output"));

    @Test
    void givenTheHelpOfAllCommands_whenThePageIsMade_thenItIsTheOneInTheManual(@TempDir Path temp)
            throws IOException {
        var session =
                new Session(
                        Cli.unattended(OutputStream.nullOutputStream()),
                        new Environment(temp, temp, Map.of()));
        Map<String, CommandLine> lines = Commands.commandLine(session).getSubcommands();
        CommandSpec failover = spec(lines, "failover");
        var index = new StringBuilder("\n| Task | Commands |\n|---|---|\n");
        var sections = new StringBuilder();
        for (CommandGroup group : CommandGroup.all(session)) {
            List<String> names =
                    group.commands().stream()
                            .map(command -> command.getClass().getAnnotation(Command.class))
                            .filter(command -> !command.hidden())
                            .map(Command::name)
                            .toList();
            index.append(
                    "| %s | %s |\n"
                            .formatted(
                                    group.title(),
                                    names.stream()
                                            .map(name -> "[`" + name + "`](#" + name + ")")
                                            .collect(joining(", "))));
            // The word keeps the anchor of a group apart from that of a command, as with scale.
            sections.append("\n## Commands: ")
                    .append(group.title().toLowerCase(Locale.ROOT))
                    .append('\n');
            names.forEach(name -> sections.append(section(spec(lines, name), failover)));
        }

        GeneratedPage.check(
                "reference/clusterctl.md",
                INTRODUCTION + index + exitCodes() + sharedOptions(failover) + sections);
    }

    private static CommandSpec spec(Map<String, CommandLine> lines, String name) {
        return requireNonNull(lines.get(name)).getCommandSpec();
    }

    private static String exitCodes() {
        return "\n## Exit status\n\nThe exit codes mean the same for all commands, and do not change between releases, so scripts can rely on them.\n\n"
                + "| Status | Meaning |\n|---|---|\n"
                + Stream.of(ExitCode.values())
                        .map(code -> "| " + code.status() + " | " + meaning(code) + " |\n")
                        .collect(joining());
    }

    private static String meaning(ExitCode code) {
        // spotless:off
        return switch (code) {
            case OK -> "The command has succeeded, or there was nothing to do.";
            case FAILED -> "The command has failed, for example because a node, a disk or the backup storage failed, or the target ran out of memory.";
            case USAGE -> "An option or argument is invalid.";
            case NOT_FOUND -> "Something that you named does not exist, such as a node, workflow, backup, file or bucket.";
            case PRECONDITION -> "The cluster is not in the state that the command requires, or has changed since the plan was made. For example, nodes are down,"
                    + " a context leads to another cluster, the target of a restore already contains keys, or the backup is in a cold storage class such as Glacier.";
            case FINDINGS -> "`check` has [findings](findings.md), a backup or file is damaged, [a copy is inexact](backup-reference.md#what-was-not-copied), `compare` has found a difference, or `import --check` an obstacle.";
            case TIMED_OUT -> "`--timeout` has passed, or `compare` is undecided. With a control plane, the workflow continues.";
            case DENIED -> "A token, password or access key is wrong, has expired, or is missing a right.";
            case CANCELLED -> "The workflow was cancelled.";
            case UNREACHABLE -> "No control plane answers. A control plane that requires TLS looks the same to a caller that does not use it.";
            case NEEDS_APPROVAL -> "The plan or preview was shown, but not confirmed. In a script, add `--yes`. That never accepts a loss of acknowledged writes, which needs `--accept-data-loss`.";
            case INTERRUPTED -> "Ctrl-C has ended the command. With a control plane, a workflow that has started continues.";
        };
        // spotless:on
    }

    private static String sharedOptions(CommandSpec failover) {
        return "\n## Shared options\n\nEach command below says which of these groups it takes. All of them take `-h` and `--help`.\n"
                + SHARED.stream()
                        .map(group -> "\n### " + group.title() + "\n" + table(group.rows(failover)))
                        .collect(joining());
    }

    private static String section(CommandSpec command, CommandSpec failover) {
        var rows = new ArrayList<String>();
        Stream.<ArgSpec>concat(
                        command.positionalParameters().stream(),
                        command.options().stream().filter(option -> !option.usageHelp()))
                .filter(argument -> !argument.hidden())
                .forEach(argument -> rows.add(row(argument)));
        var groups = new ArrayList<String>();
        for (Shared group : SHARED) {
            if (rows.containsAll(group.rows(failover))) {
                rows.removeAll(group.rows(failover));
                String title = group.title().toLowerCase(Locale.ROOT);
                groups.add("[" + title + "](#" + title.replace(' ', '-') + ")");
            }
        }
        var help =
                new CommandLine.Help(
                        command, CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
        String[] footer = text(command.usageMessage().footer()).split("(?m)^Examples:\n", 2);
        String description = prose(text(command.usageMessage().description()));
        return "\n### `%s`\n\n```text\n%s\n```\n\n"
                        .formatted(command.name(), help.synopsis(0).strip())
                + VERB.matcher(description).replaceAll("- `$1`: ")
                + (command.aliases().length == 0
                        ? ""
                        : "\n\nAlso called `" + String.join("`, `", command.aliases()) + "`.")
                + "\n"
                + table(rows)
                + (groups.isEmpty() ? "" : "\nShared options: " + String.join(", ", groups) + ".\n")
                + notes(footer[0])
                + (footer.length == 1 ? "" : "\nExamples:\n" + block(footer[1]));
    }

    /// Indented lines, such as lists of rights, stay as they are.
    private static String notes(String text) {
        return Pattern.compile("(?m)(^  .*\n)+|(^\\S.*\n)+")
                .matcher(text + "\n")
                .results()
                .map(part ->
                        part.group().startsWith(" ")
                                ? block(part.group())
                                : "\n" + prose(part.group()))
                .collect(joining());
    }

    private static String block(String lines) {
        return "\n```text\n" + lines.stripTrailing().replaceAll("(?m)^  ", "") + "\n```\n";
    }

    private static String table(List<String> rows) {
        return rows.isEmpty() ? "" : "\n| Option | Meaning |\n|---|---|\n" + String.join("", rows);
    }

    private static String row(ArgSpec argument) {
        String label =
                argument instanceof OptionSpec option
                        ? String.join(", ", option.names())
                                + (option.arity().max() == 0 ? "" : " " + option.paramLabel())
                        : argument.paramLabel();
        return "| `"
                + label
                + "` | "
                + prose(text(argument.description()).replace('\n', ' '))
                + " |\n";
    }

    private static String text(String... lines) {
        return String.join("\n", lines).replace("%n", "\n").replace("%%", "%");
    }

    private static String prose(String text) {
        String quoted = LITERAL.matcher(text).replaceAll("`$0`").replace("` `", " ");
        return PAGE.matcher(quoted).replaceAll("[$0](../$1)");
    }
}
