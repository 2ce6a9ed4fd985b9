// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.options.MigrationOptions;
import dev.dunlin.cli.command.options.NodeOptions;
import dev.dunlin.cli.command.options.SettleOptions;
import dev.dunlin.cli.command.options.WarmUpOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.LocalNodes;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.controlplane.v1.ClusterSize;
import dev.dunlin.controlplane.v1.ScaleRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl scale`.
@Command(
        name = "scale",
        description = {
            "Change the number of shards, or of replicas for each.",
            "New nodes join, slots move, and then nodes that are no longer needed leave. For the local cluster, nodes are started and stopped."
        },
        footer = {
            "",
            "Drained nodes leave first, and then those with the highest addresses.",
            "One shard can grow to several; the plan warns of clients that would then fail.",
            "",
            "--settle waits at most 15 s longer than its value, even if clients are still",
            "being redirected.",
            "With a control plane, it needs the role admin.",
            "",
            "Examples:",
            "  clusterctl scale --shards 5 --dry-run",
            "  clusterctl scale --shards 3 --yes",
            "  clusterctl scale --replicas 2 --yes",
            "  clusterctl scale --shards 4 10.0.1.7:6379 10.0.2.7:6379",
            "        with empty nodes that run elsewhere; their zones decide their roles"
        })
final class ScaleCommand implements Callable<Integer> {
    private final Session session;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "Primaries. Default: as many as now.")
    @Nullable Integer shards;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description =
                    "Replicas of each primary. Default: shards keep theirs, and a new one gets as many as most have.")
    @Nullable Integer replicas;

    @Parameters(
            arity = "0..*",
            paramLabel = "HOST:PORT",
            description = "Empty nodes to add. Default: start local ones.")
    List<String> addresses = new ArrayList<>();

    @Mixin MigrationOptions change = new MigrationOptions();
    @Mixin WarmUpOptions warmUp = new WarmUpOptions();

    @Mixin SettleOptions settle = new SettleOptions();

    @Mixin NodeOptions node = new NodeOptions();

    @Mixin CommonOptions common = new CommonOptions();

    ScaleCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (shards == null && replicas == null) {
            throw CliException.usage(
                    "scale needs --shards or --replicas", clusterctl("scale --help"));
        }
        var size = ClusterSize.newBuilder();
        Optional.ofNullable(shards).ifPresent(size::setShards);
        Optional.ofNullable(replicas).ifPresent(size::setReplicasPerShard);
        var request =
                ScaleRequest.newBuilder()
                        .setOptions(ChangeOptions.planOnly())
                        .setSize(size)
                        .setSettleMs(settle.millis());
        try (Connection connection = session.connect(common)) {
            int needed =
                    connection.call(c -> c.maintenance().getNodesNeeded(size.build())).getCount();
            new LocalNodes(session, common)
                    .change(
                            node,
                            addresses,
                            needed,
                            new ChangeFlow(session, connection, common.output, change).with(warmUp),
                            clusterctl("scale"),
                            fresh ->
                                    connection
                                            .call(c ->
                                                    c.maintenance()
                                                            .scale(
                                                                    request.addAllAddresses(fresh)
                                                                            .build()))
                                            .getPlan());
        }
        return ExitCode.OK.status();
    }
}
