// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.cli.Connection;
import dev.dunlin.cli.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.RecoverRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `clusterctl recover`.
@Command(
        name = "recover",
        description = {
            "Serve all slots again without the nodes that are down.",
            "Use it only if they are gone for good: they can never rejoin with their data. Each shard goes on with its newest copy. It needs the role admin."
        },
        footer = {
            "",
            "Refused (exit 4) if a shard has no copy left, unless you accept that.",
            "",
            "Examples:",
            "  clusterctl recover --dry-run    what each node has, and what would be lost",
            "  clusterctl recover",
            "  clusterctl recover --seed 10.0.0.4:6379    without a control plane",
            "  clusterctl recover --accept-data-loss --spare 10.0.0.9:6379"
        })
final class RecoverCommand implements Callable<Integer> {
    private final Session session;

    @Mixin ChangeOptions change = new ChangeOptions();

    @Option(
            names = "--accept-data-loss",
            description = "Start the shards of which no node answers without their keys.")
    boolean acceptDataLoss;

    @Option(
            names = "--spare",
            paramLabel = "HOST:PORT",
            description =
                    "A blank node for such a shard; repeat it for more. Without one, another shard takes the slots, which lossless mode does not allow.")
    List<String> spares = new ArrayList<>();

    @Mixin CommonOptions common = new CommonOptions();

    RecoverCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        var request =
                RecoverRequest.newBuilder()
                        .setAcceptDataLoss(acceptDataLoss)
                        .addAllSpares(spares)
                        .setOptions(ChangeOptions.planOnly())
                        .build();
        var line =
                new StringBuilder("clusterctl recover")
                        .append(acceptDataLoss ? " --accept-data-loss" : "");
        spares.forEach(spare -> line.append(" --spare ").append(spare));
        try (Connection connection = session.connect(common)) {
            Plan plan = connection.call(c -> c.durability().recover(request)).getPlan();
            new ChangeFlow(session, connection, common.output, change).run(plan, line + " --yes");
            return ExitCode.OK.status();
        }
    }
}
