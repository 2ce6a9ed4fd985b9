// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.options.MigrationOptions;
import dev.dunlin.cli.command.options.SettleOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.controlplane.v1.DrainRequest;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `clusterctl drain`.
@Command(
        name = "drain",
        description = {
            "Take the primaries off a node or a host, so that it can be stopped.",
            "Each primary hands over to a replica elsewhere. The slots of one without such a replica move to other shards."
        },
        footer = {
            "",
            "A host is that of the nodes' addresses, or the machine in their",
            "cluster-announce-location. Plans give a drained node no slots until",
            "clusterctl uncordon. It can still be elected if its primary fails.",
            "",
            "--settle waits at most 15 s longer than its value, even if clients are still",
            "being redirected.",
            "With a control plane, it needs the role operator.",
            "",
            "Examples:",
            "  clusterctl drain 10.0.0.4 --dry-run",
            "  clusterctl drain 127.0.0.1:7001 --yes"
        })
final class DrainCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "TARGET", description = "A node (HOST:PORT or id), or a host.")
    String target = "";

    @Mixin MigrationOptions change = new MigrationOptions();

    @Mixin SettleOptions settle = new SettleOptions();

    @Mixin CommonOptions common = new CommonOptions();

    DrainCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        var request =
                DrainRequest.newBuilder()
                        .setOptions(ChangeOptions.planOnly())
                        .setTarget(target)
                        .setSettleMs(settle.millis())
                        .build();
        try (Connection connection = session.connect(common)) {
            new ChangeFlow(session, connection, common.output, change)
                    .run(
                            connection.call(c -> c.maintenance().drain(request)).getPlan(),
                            clusterctl("drain --yes").asTyped());
        }
        return ExitCode.OK.status();
    }
}
