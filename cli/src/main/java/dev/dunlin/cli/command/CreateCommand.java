// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.NameOptions;
import dev.dunlin.cli.command.options.NodeTlsOptions;
import dev.dunlin.cli.command.options.OutputOptions;
import dev.dunlin.cli.command.options.PasswordOptions;
import dev.dunlin.cli.command.options.WarmUpOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.controlplane.v1.CreateClusterRequest;
import dev.dunlin.controlplane.v1.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl create`.
@Command(
        name = "create",
        description = {
            "Form a cluster from running, empty nodes.",
            "Each node needs cluster-enabled yes. The nodes of a shard are put on different machines and zones where possible. No control plane is needed.",
            "A lossless cluster gets appendonly yes and appendfsync always, whatever the nodes' files say."
        },
        footer = {
            "",
            "Refused (exit 4) if a node has keys or slots, or knows another node.",
            "",
            "Examples:",
            "  clusterctl create 10.0.0.{1..6}:6379 --dry-run      three shards of two nodes",
            "  clusterctl create 10.0.0.{1..3}:6379 --replicas 2   one shard of three nodes",
            "  clusterctl create 10.0.0.{1..6}:6379 --name shop-eu"
        })
final class CreateCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(
            arity = "1..*",
            paramLabel = "HOST:PORT",
            description = "The nodes, at addresses where they can reach each other.")
    List<String> addresses = new ArrayList<>();

    @Option(
            names = "--replicas",
            paramLabel = "N",
            defaultValue = "1",
            description = "Replicas for each shard. Default: ${DEFAULT-VALUE}.")
    int replicas;

    @Option(
            names = "--accept-no-failover",
            description = "Allow one shard with two nodes, which cannot fail over by itself.")
    boolean acceptNoFailover;

    @Mixin NewDurability durability = new NewDurability();
    @Mixin NameOptions naming = new NameOptions();
    @Mixin ChangeOptions change = new ChangeOptions();
    @Mixin WarmUpOptions warmUp = new WarmUpOptions();
    @Mixin PasswordOptions password = new PasswordOptions();
    @Mixin NodeTlsOptions nodeTls = new NodeTlsOptions();

    @Mixin OutputOptions format = new OutputOptions();

    CreateCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        Optional<String> name = naming.checked();
        var request =
                CreateClusterRequest.newBuilder()
                        .addAllAddresses(addresses)
                        .setReplicasPerShard(replicas)
                        .setAcceptNoFailover(acceptNoFailover)
                        .setDurability(durability.requested())
                        .setOptions(ChangeOptions.planOnly())
                        .build();
        NodeLogin login = session.login(password, nodeTls);
        try (Connection connection = session.inProcess(addresses, login)) {
            Plan plan = connection.call(c -> c.cluster().create(request)).getPlan();
            var flow = new ChangeFlow(session, connection, format.output, change).with(warmUp);
            Plan.Builder shown = plan.toBuilder();
            name.ifPresent(wanted -> shown.addSteps("name the cluster " + wanted));
            if (flow.run(shown.build(), ChangeFlow.SAME_WITH_YES) == ChangeFlow.Outcome.DONE) {
                name.ifPresent(wanted -> NameOptions.giveToNew(connection, wanted));
                session.note(Advice.of("next: ", clusterctl("check")));
            }
        }
        return ExitCode.OK.status();
    }
}
