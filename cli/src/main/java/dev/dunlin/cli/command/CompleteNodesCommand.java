// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.cli.CliException;
import dev.dunlin.cli.Connection;
import dev.dunlin.cli.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.view.StatusView;
import dev.dunlin.controlplane.v1.ListNodesRequest;
import dev.dunlin.controlplane.v1.NodeServiceGrpc;
import io.grpc.StatusRuntimeException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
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
        // A control plane inside this process would be slow, and would lock its directory.
        boolean ownControlPlane = words.stream().anyMatch(word -> word.startsWith("--seed"));
        if (!ownControlPlane) {
            try {
                names().forEach(session.terminal().out()::println);
                session.terminal().out().flush();
            } catch (CliException | StatusRuntimeException | InvalidPathException _) {
                // The line is not complete yet, or nobody answers.
            }
        }
        return ExitCode.OK.status();
    }

    private List<String> names() {
        var where = new CommonOptions();
        where.server = value("--server");
        where.directory = path("--dir");
        where.credentials.tokenFile = path("--token-file");
        where.credentials.tls = words.contains("--tls");
        where.credentials.ca = path("--tls-ca");
        where.credentials.certificate = path("--tls-cert");
        where.credentials.key = path("--tls-key");
        where.credentials.serverName = value("--tls-server-name");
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

    private @Nullable Path path(String option) {
        String text = value(option);
        return text == null ? null : Path.of(text);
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
