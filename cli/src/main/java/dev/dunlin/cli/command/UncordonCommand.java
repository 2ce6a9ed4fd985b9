// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.controlplane.v1.UncordonRequest;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `clusterctl uncordon`.
@Command(
        name = "uncordon",
        description = {
            "Put a drained node or host back into service.",
            "The nodes that were primaries before the drain take over again."
        },
        footer = {
            "",
            "With a control plane, it needs the role operator.",
            "",
            "Examples:",
            "  clusterctl uncordon 10.0.0.4 --yes"
        })
final class UncordonCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "TARGET", description = "A node (HOST:PORT or id), or a host.")
    String target = "";

    @Mixin ChangeOptions change = new ChangeOptions();

    @Mixin CommonOptions common = new CommonOptions();

    UncordonCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        var request =
                UncordonRequest.newBuilder()
                        .setOptions(ChangeOptions.planOnly())
                        .setTarget(target)
                        .build();
        try (Connection connection = session.connect(common)) {
            new ChangeFlow(session, connection, common.output, change)
                    .run(
                            connection.call(c -> c.maintenance().uncordon(request)).getPlan(),
                            clusterctl("uncordon --yes").asTyped());
        }
        return ExitCode.OK.status();
    }
}
