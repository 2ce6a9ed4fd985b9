// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.ClusterTag;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ClusterLabel;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.options.NameOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.view.StatusView;
import dev.dunlin.cli.output.Document;
import dev.dunlin.controlplane.v1.ClusterIdentity;
import dev.dunlin.controlplane.v1.GetStatusRequest;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl name`.
@Command(
        name = "name",
        description = {
            "Show the cluster's id and name, or change its name.",
            "Plans, questions, the console and backups show both. The id never changes."
        },
        footer = {
            "",
            "The name changes at once, also while nodes are down. With a control plane,",
            "showing it needs the role viewer, and changing it needs admin.",
            "",
            "Examples:",
            "  clusterctl name                      show them",
            "  clusterctl name shop-eu --seed 10.0.0.5:6379"
        })
final class NameCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(
            arity = "0..1",
            paramLabel = "NAME",
            description = "The new name: " + NameOptions.RULE + ".")
    @Nullable String name;

    @Option(names = "--unset", description = "Remove the name.")
    boolean unset;

    @Mixin CommonOptions common = new CommonOptions();

    NameCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (unset && name != null) {
            throw CliException.usage("--unset takes no name", clusterctl("name --unset"));
        }
        String wanted = name == null ? "" : NameOptions.requireValid(name);
        try (Connection connection = session.connect(common)) {
            ClusterTag cluster =
                    ClusterLabel.tag(
                            unset || name != null
                                    ? NameOptions.give(connection, wanted)
                                    : read(connection));
            var document = Document.of("ClusterIdentity");
            document.put("metadata", Document.withCluster(Document.map(), cluster));
            session.print(
                    common.output,
                    cluster.isKnown()
                            ? StatusView.identity(cluster)
                            : "The cluster has no id. It gets one when it is up, unless it runs Redis or Valkey.\n",
                    document);
        }
        return ExitCode.OK.status();
    }

    private static ClusterIdentity read(Connection connection) {
        return connection
                .call(c -> c.cluster().getStatus(GetStatusRequest.getDefaultInstance()))
                .getCluster();
    }
}
