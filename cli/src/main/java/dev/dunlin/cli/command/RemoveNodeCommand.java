// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.cli.Connection;
import dev.dunlin.cli.ExitCode;
import dev.dunlin.cli.local.ClusterDirectory;
import dev.dunlin.cli.local.LocalCluster;
import dev.dunlin.cli.local.ManagedProcess;
import dev.dunlin.cli.local.NodeLauncher;
import dev.dunlin.controlplane.v1.ListNodesRequest;
import dev.dunlin.controlplane.v1.Node;
import dev.dunlin.controlplane.v1.RemoveNodeRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `clusterctl remove-node`.
@Command(
        name = "remove-node",
        aliases = "del-node",
        description = {
            "Remove a node from the cluster without losing data.",
            "Its slots migrate to the other primaries, and its replicas follow another primary. Then all nodes forget it.",
            "A node that clusterctl started is stopped, and its directory deleted."
        },
        footer = {
            "",
            "Refused (exit 4) if a shard that gets slots lacks the memory for their keys,",
            "or has a replica that is not in sync.",
            "",
            "Examples:",
            "  clusterctl remove-node 127.0.0.1:7007 --dry-run",
            "  clusterctl remove-node 127.0.0.1:7007 --yes",
            "  clusterctl remove-node 3f1a            by the first characters of its id"
        })
final class RemoveNodeCommand implements Callable<Integer> {
    private final Session session;

    @Mixin MigrationOptions change = new MigrationOptions();

    @Parameters(paramLabel = "NODE", description = "HOST:PORT or id.")
    String node = "";

    @Mixin CommonOptions common = new CommonOptions();

    RemoveNodeCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (Connection connection = session.connect(common)) {
            var request =
                    RemoveNodeRequest.newBuilder()
                            .setNode(node)
                            .setOptions(
                                    dev.dunlin.controlplane.v1.ChangeOptions.newBuilder()
                                            .setDryRun(true))
                            .build();
            var nodes =
                    connection
                            .call(c -> c.nodes().list(ListNodesRequest.getDefaultInstance()))
                            .getNodesList();
            var plan = connection.call(c -> c.nodes().remove(request)).getPlan().toBuilder();
            var local = local(nodes);
            local.ifPresent(process ->
                    plan.addWarnings(
                            "then the process "
                                    + process.name()
                                    + " (pid "
                                    + process.pid()
                                    + ") is stopped, and "
                                    + session.directory(common).resolve(process.name())
                                    + " deleted"));
            var outcome =
                    new ChangeFlow(session, connection, common.output, change)
                            .run(plan.build(), "clusterctl remove-node " + node + " --yes");
            if (outcome == ChangeFlow.Outcome.DONE && local.isPresent()) {
                stop(local.get());
            }
        }
        return ExitCode.OK.status();
    }

    /// {@return the process to stop once its node has left. One that hosts other nodes too goes on}
    private Optional<ManagedProcess> local(List<Node> nodes) {
        var state = new ClusterDirectory(session.directory(common)).load();
        if (state.isEmpty()) {
            return Optional.empty();
        }
        session.requireOurs(common, state.get());
        return nodes.stream()
                .filter(candidate ->
                        node.equals(candidate.getHost() + ":" + candidate.getPort())
                                || candidate.getId().startsWith(node))
                .filter(candidate -> candidate.getHost().equals("127.0.0.1"))
                .findFirst()
                .flatMap(found -> state.get().hostOf(found.getPort()))
                .filter(process -> process.ports() == 1);
    }

    private void stop(ManagedProcess process) {
        var directory = new ClusterDirectory(session.directory(common));
        var cluster =
                new LocalCluster(directory, new NodeLauncher(Path.of("unused")), session::note);
        try (var _ = directory.lock()) {
            if (cluster.removeNode(process.port())) {
                session.note("stopped " + process.name() + ", deleted its files");
            }
        }
    }
}
