// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.options.WarmUpOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.controlplane.v1.FailoverRequest;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl failover`.
@Command(
        name = "failover",
        description = {
            "Make a replica the primary of its shard.",
            "Without --force it waits until the replica has every write, so nothing is lost."
        },
        footer = {
            "",
            "With a control plane, it needs the role operator.",
            "",
            "Examples:",
            "  clusterctl failover 127.0.0.1:7001   its most advanced replica takes over",
            "  clusterctl failover 127.0.0.1:7004   this replica takes over",
            "  clusterctl failover 127.0.0.1:7004 --force --accept-data-loss",
            "        when the primary is down: unreplicated writes are lost"
        })
final class FailoverCommand implements Callable<Integer> {
    private final Session session;

    @Mixin ChangeOptions change = new ChangeOptions();
    @Mixin WarmUpOptions warmUp = new WarmUpOptions();

    @Parameters(
            paramLabel = "NODE",
            description = "A primary, or the replica to promote: HOST:PORT or id.")
    String node = "";

    @Option(names = "--force", description = "Do not coordinate with the primary.")
    boolean force;

    @Option(
            names = "--accept-data-loss",
            description = "Needed with --force: writes that the replica lacks are lost.")
    boolean acceptDataLoss;

    @Mixin CommonOptions common = new CommonOptions();

    FailoverCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (force && !acceptDataLoss) {
            throw CliException.usage(
                    "--force loses the writes that the replica has not received",
                    clusterctl("failover", node, "--force", "--accept-data-loss").asTyped());
        }
        var request =
                FailoverRequest.newBuilder()
                        .setNode(node)
                        .setForce(force)
                        .setOptions(ChangeOptions.planOnly())
                        .build();
        try (Connection connection = session.connect(common)) {
            var plan = connection.call(c -> c.failovers().execute(request)).getPlan();
            new ChangeFlow(session, connection, common.output, change)
                    .with(warmUp)
                    .run(plan, clusterctl("failover --yes").asTyped());
            return ExitCode.OK.status();
        }
    }
}
