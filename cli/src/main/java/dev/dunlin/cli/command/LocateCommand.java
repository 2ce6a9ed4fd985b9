// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import com.google.protobuf.ByteString;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.view.StatusView;
import dev.dunlin.cli.output.Document;
import dev.dunlin.cli.output.Table;
import dev.dunlin.cli.output.Words;
import dev.dunlin.controlplane.v1.GetKeyLocationRequest;
import dev.dunlin.controlplane.v1.KeyLocation;
import dev.dunlin.controlplane.v1.Node;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `clusterctl locate`.
@Command(
        name = "locate",
        description = "Show the slot of a key and the nodes that have this slot.",
        footer = {
            "",
            "The key need not exist. Exit status: 3 if its slot has no owner.",
            "",
            "With a control plane, it needs the role viewer.",
            "",
            "Examples:",
            "  clusterctl locate user:42",
            "  clusterctl locate '{cart:7}:items' -o json"
        })
final class LocateCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(paramLabel = "KEY", description = "The name of the key.")
    String key = "";

    @Mixin CommonOptions common = new CommonOptions();

    LocateCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        var request =
                GetKeyLocationRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
        try (Connection connection = session.connect(common)) {
            KeyLocation location = connection.call(c -> c.nodes().getKeyLocation(request));
            if (location.getNodesCount() == 0) {
                throw new CliException(
                        ExitCode.NOT_FOUND,
                        "the key is in slot " + location.getSlot() + ", which has no owner",
                        "",
                        clusterctl("check"));
            }
            var table = new Table("SLOT", "NODE", "ROLE", "ID", "HEALTH");
            for (Node node : location.getNodesList()) {
                table.row(
                        location.getSlot(),
                        StatusView.name(node),
                        Words.role(node.getRole()),
                        Words.shortId(node.getId()),
                        Words.health(node.getHealth()));
            }
            session.print(common.output, table.render(), Document.of(key, location));
            return ExitCode.OK.status();
        }
    }
}
