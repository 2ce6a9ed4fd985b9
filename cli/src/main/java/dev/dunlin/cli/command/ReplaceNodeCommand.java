// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.options.NodeOptions;
import dev.dunlin.cli.command.options.SettleOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.LocalNodes;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.controlplane.v1.ReplaceNodeRequest;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `clusterctl replace-node`.
@Command(
        name = "replace-node",
        description = {
            "Let an empty node take the place of a member.",
            "The new node gets all data first. If the member is a primary, the new node takes over. Then the member leaves."
        },
        footer = {
            "",
            "--settle waits at most 15 s longer than its value, even if clients are still",
            "being redirected.",
            "With a control plane, it needs the role admin.",
            "",
            "Examples:",
            "  clusterctl replace-node 10.0.0.4:6379 10.0.0.9:6379 --yes",
            "  clusterctl replace-node 127.0.0.1:7002    by a new local node"
        })
final class ReplaceNodeCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(
            index = "0",
            paramLabel = "NODE",
            description = "The member that is to leave: HOST:PORT or id. It may be down.")
    String old = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "HOST:PORT",
            defaultValue = "",
            description = "The empty node. Default: start a new local one.")
    String address = "";

    @Mixin ChangeOptions change = new ChangeOptions();

    @Mixin SettleOptions settle = new SettleOptions();

    @Mixin NodeOptions node = new NodeOptions();

    @Mixin CommonOptions common = new CommonOptions();

    ReplaceNodeCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        var request =
                ReplaceNodeRequest.newBuilder()
                        .setOptions(ChangeOptions.planOnly())
                        .setNode(old)
                        .setSettleMs(settle.millis());
        try (Connection connection = session.connect(common)) {
            new LocalNodes(session, common)
                    .change(
                            node,
                            address.isEmpty() ? List.of() : List.of(address),
                            1,
                            new ChangeFlow(session, connection, common.output, change),
                            clusterctl("replace-node", old),
                            fresh ->
                                    connection
                                            .call(c ->
                                                    c.maintenance()
                                                            .replace(
                                                                    request.setAddress(
                                                                                    fresh
                                                                                            .getFirst())
                                                                            .build()))
                                            .getPlan());
        }
        return ExitCode.OK.status();
    }
}
