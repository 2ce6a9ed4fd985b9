// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.options.MigrationOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.LocalNodes;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.local.ManagedProcess;
import dev.dunlin.controlplane.v1.RemoveNodeRequest;
import java.util.List;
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
            "With a control plane, it needs the role admin.",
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
                            .setOptions(ChangeOptions.planOnly())
                            .build();
            var plan = connection.call(c -> c.nodes().remove(request)).getPlan();
            var local = new LocalNodes(session, common);
            List<ManagedProcess> leaving = local.processesOf(plan.getLeavingAddressesList());
            var outcome =
                    new ChangeFlow(session, connection, common.output, change)
                            .run(
                                    local.announce(plan, leaving),
                                    clusterctl("remove-node --yes").asTyped());
            if (outcome == ChangeFlow.Outcome.DONE) {
                local.stop(leaving);
            }
        }
        return ExitCode.OK.status();
    }
}
