// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.controlplane.v1.ListWorkflowsRequest;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `clusterctl token`.
@Command(
        name = "token",
        description = "Print the token that clusterctl uses for the control plane.",
        footer = {
            "",
            "Use it to sign in to the web console, or to call the control plane from another machine."
                    + " If the control plane has made its own token, run this on its machine, as its user or as root."
                    + " Exit status: 3 if no token is in use.",
            "",
            "With a control plane, it needs the role viewer.",
            "",
            "Examples:",
            "  clusterctl token",
            "  clusterctl token --server 127.0.0.1:7000"
        })
final class TokenCommand implements Callable<Integer> {
    private final Session session;

    @Mixin CommonOptions common = new CommonOptions();

    TokenCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (Connection connection = session.connect(common)) {
            // This shows that the token is accepted, even while no node answers.
            var _ =
                    connection.call(
                            c -> c.workflows().list(ListWorkflowsRequest.getDefaultInstance()));
            String token = connection.token();
            if (token.isEmpty()) {
                throw new CliException(
                        ExitCode.NOT_FOUND,
                        connection.isInProcess()
                                ? "a token is for a control plane, and this command uses none"
                                : "the control plane serves this command without a token",
                        "",
                        "for a control plane that has tokens: --server HOST:PORT");
            }
            session.print(common.output, token + "\n", Map.of("token", token));
            return ExitCode.OK.status();
        }
    }
}
