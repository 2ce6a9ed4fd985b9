// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.options.MigrationOptions;
import dev.dunlin.cli.command.options.NodeOptions;
import dev.dunlin.cli.command.options.WarmUpOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.LocalNodes;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.controlplane.v1.AddNodeRequest;
import dev.dunlin.controlplane.v1.Plan;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl add-node`.
@Command(
        name = "add-node",
        description = {
            "Add an empty node to the cluster.",
            "Without an address, a new node of the local cluster is started on the next free port.",
            "The node first gets the settings, users and function libraries on which the primaries agree.",
            "Asks for confirmation only with --rebalance, which migrates slots."
        },
        footer = {
            "",
            "Refused (exit 4) if the node's maxmemory is too low for the keys it would get.",
            "",
            "With a control plane, it needs the role admin.",
            "",
            "Examples:",
            "  clusterctl add-node                  a new local primary, still without slots",
            "  clusterctl add-node --rebalance      and give it its share of the slots",
            "  clusterctl add-node 10.0.0.9:6379    a node that runs elsewhere",
            "  clusterctl add-node --replica --primary 127.0.0.1:7001",
            "        a replica of this primary; without --primary one is chosen"
        })
final class AddNodeCommand implements Callable<Integer> {
    private final Session session;

    @Mixin MigrationOptions change = new MigrationOptions();
    @Mixin WarmUpOptions warmUp = new WarmUpOptions();
    @Mixin NodeOptions node = new NodeOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "HOST:PORT",
            defaultValue = "",
            description = "The node to add. Default: start a new local one.")
    String address = "";

    @Option(names = "--replica", description = "Join as a replica.")
    boolean replica;

    @Option(
            names = "--primary",
            paramLabel = "NODE",
            defaultValue = "",
            description = "The primary to replicate; implies --replica.")
    String primary = "";

    @Option(names = "--rebalance", description = "Give the new primary its share of the slots.")
    boolean rebalance;

    @Option(
            names = "--no-copy",
            description =
                    "Give the node only the stored configuration, and not what else the primaries agree on.")
    boolean noCopy;

    @Mixin CommonOptions common = new CommonOptions();

    AddNodeCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        try (Connection connection = session.connect(common)) {
            new LocalNodes(session, common)
                    .change(
                            node,
                            address.isEmpty() ? List.of() : List.of(address),
                            1,
                            new ChangeFlow(session, connection, common.output, change).with(warmUp),
                            clusterctl("add-node"),
                            addresses -> plan(connection, addresses.getFirst()));
        }
        return ExitCode.OK.status();
    }

    private Plan plan(Connection connection, String newAddress) {
        var request =
                AddNodeRequest.newBuilder()
                        .setAddress(newAddress)
                        .setReplica(replica || !primary.isEmpty())
                        .setPrimary(primary)
                        .setRebalance(rebalance)
                        .setSkipCopy(noCopy)
                        .setOptions(ChangeOptions.planOnly())
                        .build();
        return connection.call(c -> c.nodes().add(request)).getPlan();
    }
}
