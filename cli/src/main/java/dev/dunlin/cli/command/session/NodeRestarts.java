// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command.session;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.NodeOptions;
import dev.dunlin.cli.local.LocalCluster;
import dev.dunlin.cli.local.LocalState;
import dev.dunlin.cli.local.ManagedProcess;
import dev.dunlin.cli.local.NodeLauncher;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.Node;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Restarts one node at a time: a process of the local cluster, or any node with the operator's command.
///
/// @param command null for the local cluster
public record NodeRestarts(
        Session session, LocalNodes local, NodeOptions node, @Nullable String command) {
    /// A node may have to save and load its data.
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    /// Addresses come from the nodes, and ssh passes its arguments to another shell. So a host must not look like code or an option.
    private static final Pattern ADDRESS = Pattern.compile("\\[?([\\w:][\\w.:%-]*)]?:(\\d+)");

    private static final Advice WITH_EXEC =
            Advice.of(clusterctl("restart --exec COMMAND").asTyped(), " (see --help)");

    /// Throws [CliException] unless these members can be restarted.
    public void requirePossible(List<Node> members) {
        if (command == null) {
            LocalState _ = local.require("restart", WITH_EXEC);
            NodeLauncher _ = node.launcher(session.environment());
            members.forEach(member -> process(Words.address(member)));
        }
    }

    private ManagedProcess process(String address) {
        return local.processesOf(List.of(address)).stream()
                .findFirst()
                .orElseThrow(() ->
                        new CliException(
                                ExitCode.PRECONDITION,
                                address + " is not a process of its own in the local cluster",
                                "nothing was changed",
                                WITH_EXEC));
    }

    public void restart(String address) {
        if (command != null) {
            run(command, address);
            return;
        }
        try (var _ = local.directory().lock()) {
            new LocalCluster(local.directory(), node.launcher(session.environment()), session::note)
                    .restartNode(local.require("restart", WITH_EXEC), process(address));
        }
    }

    private void run(String script, String address) {
        var parts = ADDRESS.matcher(address);
        if (!parts.matches()) {
            throw failure(
                    Words.printable(address),
                    "has not run, because the address has unusual characters");
        }
        var builder =
                new ProcessBuilder("/bin/sh", "-c", script)
                        .directory(session.environment().workingDirectory().toFile())
                        .redirectInput(new File("/dev/null"))
                        .redirectErrorStream(true);
        builder.environment()
                .putAll(Map.of("NODE_HOST", parts.group(1), "NODE_PORT", parts.group(2)));
        try {
            Process process = builder.start();
            // Standard output is for results. A daemon that the command starts may keep the pipe
            // open.
            Thread output =
                    Thread.ofVirtual()
                            .start(() -> process.inputReader().lines().forEach(session::note));
            if (!process.waitFor(TIMEOUT)) {
                process.destroy();
                throw failure(address, "has not ended within " + TIMEOUT.toMinutes() + " minutes");
            }
            boolean _ = output.join(Duration.ofSeconds(1));
            if (process.exitValue() != 0) {
                throw failure(address, "has exited with " + process.exitValue());
            }
        } catch (IOException e) {
            throw failure(address, "cannot be started: " + e.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw failure(address, "was interrupted");
        }
    }

    private static CliException failure(String address, String what) {
        return new CliException(
                ExitCode.FAILED, "the command to restart " + address + " " + what, "", "");
    }
}
