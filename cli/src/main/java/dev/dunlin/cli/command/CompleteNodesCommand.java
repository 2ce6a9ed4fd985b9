// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.view.StatusView;
import dev.dunlin.cli.remedy.Route;
import dev.dunlin.controlplane.v1.ListNodesRequest;
import dev.dunlin.controlplane.v1.NodeServiceGrpc;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/// What the scripts of `clusterctl completion` run where a command wants a node: prints the nodes
/// of the cluster, one a line.
///
/// Prints nothing when no control plane answers quickly, because somebody has pressed the tab key
/// and waits.
@Command(
        name = "complete-nodes",
        hidden = true,
        description = "Print the names of the nodes, for completion.")
final class CompleteNodesCommand implements Callable<Integer> {
    private static final long TIMEOUT_MS = 1_000;

    /// Shells expand the words that they are given, so a name that looks like a command must not
    /// reach them.
    private static final Predicate<String> PLAIN =
            Pattern.compile("[\\w.:%\\[\\]-]+").asMatchPredicate();

    private final Session session;

    @Parameters(
            arity = "0..*",
            paramLabel = "WORD",
            description = "After --, what was typed so far; it may say which cluster is meant.")
    List<String> words = new ArrayList<>();

    CompleteNodesCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try {
            names().forEach(session.terminal().out()::println);
            session.terminal().out().flush();
        } catch (CliException | StatusRuntimeException | CommandLine.ParameterException _) {
            // The line is not complete yet, or nobody answers.
        }
        return ExitCode.OK.status();
    }

    private List<String> names() {
        CommandLine root = Commands.commandLine(session, "status");
        CommandLine status = Objects.requireNonNull(root.getSubcommands().get("status"));
        session.begin(
                root.parseArgs(statusLine(status.getCommandSpec())).subcommand(),
                _ -> Optional.empty());
        CommonOptions where = status.<StatusCommand>getCommand().common;
        if (where.seed != null) {
            // A control plane inside this process would be slow, and would lock its directory.
            return List.of();
        }
        try (Connection connection = session.connect(where)) {
            return NodeServiceGrpc.newBlockingStub(connection.channel())
                    .withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .list(ListNodesRequest.getDefaultInstance())
                    .getNodesList()
                    .stream()
                    .map(StatusView::name)
                    .filter(PLAIN)
                    .toList();
        }
    }

    /// {@return `status` with the connection options that were typed}
    private String[] statusLine(CommandSpec status) {
        var options = new ArrayList<>(List.of("status"));
        for (String option : Route.OPTIONS) {
            boolean flag = status.findOption(option).arity().max() == 0;
            if (!Route.NODE_LOGIN.contains(option)
                    && (flag ? words.contains(option) : value(option) != null)) {
                options.add(flag ? option : option + "=" + value(option));
            }
        }
        return options.toArray(String[]::new);
    }

    /// {@return what was typed after the option or with it, null if nothing was}
    private @Nullable String value(String option) {
        for (int i = 0; i < words.size(); i++) {
            if (words.get(i).startsWith(option + "=")) {
                return words.get(i).substring(option.length() + 1);
            }
            if (words.get(i).equals(option) && i + 1 < words.size()) {
                return words.get(i + 1);
            }
        }
        return null;
    }
}
