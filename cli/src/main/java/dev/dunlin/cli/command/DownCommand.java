// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static dev.dunlin.base.advice.Advice.commandName;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ClusterLabel;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.LocalOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.local.ClusterDirectory;
import dev.dunlin.cli.local.LocalCluster;
import dev.dunlin.cli.local.NodeLauncher;
import dev.dunlin.cli.output.Document;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `clusterctl down`.
@Command(
        name = "down",
        description = {
            "Stop the local cluster, once its nodes have saved their data.",
            "Its directory stays, so up brings back the same nodes with the same ids and slots."
        },
        footer = {
            "",
            "Examples:",
            "  clusterctl down                      waits until every node has saved",
            "  clusterctl down --force              kills what does not stop within 10 s",
            "  clusterctl down --wipe --yes         and delete the directory"
        })
final class DownCommand implements Callable<Integer> {
    private final Session session;

    @Mixin LocalOptions common = new LocalOptions();

    @Option(names = "--wipe", description = "Delete its directory as well.")
    boolean wipe;

    @Option(
            names = {"-y", "--yes"},
            description = "Wipe without asking.")
    boolean yes;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            defaultValue = "600",
            description =
                    "Stop waiting after this time (exit 6); nodes continue saving. Default: ${DEFAULT-VALUE}.")
    int timeoutSeconds = 600;

    @Option(
            names = "--force",
            description =
                    "Kill nodes that do not stop within 10 s. What they have not saved is lost.")
    boolean force;

    DownCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        var directory = new ClusterDirectory(session.directory(common));
        var state =
                directory
                        .load()
                        .orElseThrow(() ->
                                new CliException(
                                        ExitCode.NOT_FOUND,
                                        "there is no cluster in " + directory.path(),
                                        "nothing was stopped",
                                        clusterctl("down --dir DIR")));
        session.requireOurs(common, state);
        if (wipe && !yes) {
            approveWipe(directory);
        }
        try (var _ = directory.lock()) {
            var cluster =
                    new LocalCluster(directory, new NodeLauncher(Path.of("unused")), session::note);
            var stopped =
                    cluster.stop(
                            state,
                            // Nobody needs the last save of data that is to be deleted.
                            force || wipe
                                    ? new LocalCluster.StopMode.Kill()
                                    : new LocalCluster.StopMode.Wait(
                                            Duration.ofSeconds(timeoutSeconds)));
            boolean all = stopped.running().isEmpty();
            if (wipe && all) {
                directory.wipe();
            }
            print(directory.path(), stopped, wipe && all);
            if (!all) {
                throw stillRunning(directory.path(), stopped.running());
            }
        }
        return ExitCode.OK.status();
    }

    private void print(Path directory, LocalCluster.Stopped stopped, boolean wiped) {
        var text = new StringBuilder();
        int count = stopped.stopped().size();
        text.append("stopped ").append(count).append(count == 1 ? " process" : " processes");
        if (!stopped.killed().isEmpty()) {
            text.append(" (by SIGKILL, because they did not stop when asked: ")
                    .append(String.join(", ", stopped.killed()))
                    .append(')');
        }
        text.append('\n');
        text.append(wiped ? "deleted " : "kept ")
                .append(directory)
                .append(wiped ? "\n" : " for the next " + commandName("up") + "\n");
        var document = Document.of("ClusterStopped");
        document.put(
                "status",
                Map.of(
                        "stopped", stopped.stopped(),
                        "killed", stopped.killed(),
                        "running", stopped.running(),
                        "wiped", wiped));
        session.print(common.output, text.toString(), document);
    }

    private static CliException stillRunning(Path directory, List<String> running) {
        String first = running.getFirst();
        return new CliException(
                ExitCode.TIMED_OUT,
                String.join(", ", running) + " did not stop in time",
                "each ends as soon as it has saved its data; "
                        + directory.resolve(first).resolve(first + ".log")
                        + " shows its progress",
                Advice.of(
                        clusterctl("down"),
                        ", to wait again (--force kills them: what is not saved is lost)"));
    }

    private void approveWipe(ClusterDirectory directory) {
        boolean agreed =
                session.terminal().interactive()
                        && session.terminal()
                                .confirm(
                                        ClusterLabel.of(
                                                directory.cluster(), directory.path().toString()),
                                        "Delete "
                                                + directory.path()
                                                + " with all data of the cluster?");
        if (!agreed) {
            throw new CliException(
                    ExitCode.NEEDS_APPROVAL,
                    "the data was not deleted: it was not confirmed",
                    "nothing was stopped",
                    clusterctl("down --wipe --yes").asTyped());
        }
    }
}
