// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.controlplane.v1.AcceptLossRequest;
import dev.dunlin.controlplane.v1.Plan;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl accept-data-loss`.
@Command(
        name = "accept-data-loss",
        aliases = "accept-loss",
        description = {
            "Give up the writes that a shard lacks.",
            "It starts a stopped lossless shard, or ends the finding DATA_LOST.",
            "Use it only if no node or backup can bring the writes back. It needs the role admin, and is logged and counted."
        },
        footer = {
            "",
            "Refused (exit 4) if the shard serves, and the node has lost nothing.",
            "",
            "Examples:",
            "  clusterctl accept-data-loss 10.0.0.4:6379   promote this node, with its data",
            "  clusterctl accept-data-loss 10.0.0.9:6379 --in-place-of 3f1a",
            "        no node of the shard is left: an empty node starts it without data"
        })
final class AcceptLossCommand implements Callable<Integer> {
    private final Session session;

    @Mixin ChangeOptions change = new ChangeOptions();

    @Parameters(
            paramLabel = "NODE",
            description = "The node to promote, or that has lost data: HOST:PORT or id.")
    String node = "";

    @Option(
            names = "--in-place-of",
            paramLabel = "NODE",
            defaultValue = "",
            description = "The lost primary, if the new one is an empty node.")
    String lost = "";

    @Option(
            names = "--older-copy",
            description = "Promote it although another node that answers has newer data.")
    boolean olderCopy;

    @Mixin CommonOptions common = new CommonOptions();

    AcceptLossCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        var request =
                AcceptLossRequest.newBuilder()
                        .setNode(node)
                        .setInPlaceOf(lost)
                        .setOlderCopy(olderCopy)
                        .setOptions(ChangeOptions.planOnly())
                        .build();
        try (Connection connection = session.connect(common)) {
            Plan plan = connection.call(c -> c.durability().acceptLoss(request)).getPlan();
            new ChangeFlow(session, connection, common.output, change)
                    .run(plan, clusterctl("accept-data-loss --yes").asTyped());
            return ExitCode.OK.status();
        }
    }
}
