// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.command;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.Connection;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.command.options.ChangeOptions;
import dev.dunlin.cli.command.options.CommonOptions;
import dev.dunlin.cli.command.session.ChangeFlow;
import dev.dunlin.cli.command.session.Session;
import dev.dunlin.cli.command.view.DurabilityView;
import dev.dunlin.cli.local.ClusterDirectory;
import dev.dunlin.cli.output.Document;
import dev.dunlin.controlplane.v1.ClusterStatus;
import dev.dunlin.controlplane.v1.DurabilityMode;
import dev.dunlin.controlplane.v1.DurabilityStrength;
import dev.dunlin.controlplane.v1.GetStatusRequest;
import dev.dunlin.controlplane.v1.Plan;
import dev.dunlin.controlplane.v1.SetDurabilityRequest;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `clusterctl durability`.
@Command(
        name = "durability",
        description = {
            "Show the durability, or switch between lossless and async.",
            "A lossless shard acknowledges a write only when its whole in-sync set has it, and elects only members of that set."
        },
        footer = {
            "",
            "Refused (exit 4) if a node runs Redis or Valkey.",
            "",
            "With a control plane, showing the state needs the role viewer, and a switch",
            "needs admin. For a switch, the nodes' user needs +config|set.",
            "",
            "Examples:",
            "  clusterctl durability                each shard's mode, members and keepers",
            "  clusterctl durability lossless       also sets appendfsync always",
            "  clusterctl durability lossless --min-copies 2",
            "        refuse writes unless two nodes of the shard are in sync",
            "  clusterctl durability async"
        })
final class DurabilityCommand implements Callable<Integer> {
    private final Session session;

    /// The mode of a cluster.
    enum Mode {
        lossless,
        async
    }

    /// What a lossless shard survives.
    enum Strength {
        disk,
        memory
    }

    @Mixin ChangeOptions change = new ChangeOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "MODE",
            description = "${COMPLETION-CANDIDATES}. Default: only show the state.")
    @Nullable Mode mode;

    @Option(
            names = "--min-copies",
            paramLabel = "N",
            description =
                    "Refuse writes while fewer nodes of a shard are in sync. Default: unchanged, or 1 in an async cluster; a lowered default returns to 2 if it can.")
    @Nullable Integer copiesMin;

    @Option(
            names = "--strength",
            paramLabel = "STRENGTH",
            description =
                    "The fsync level: disk (appendfsync always) or memory (everysec)."
                            + " It is set on every node, with appendonly yes."
                            + " Default: disk; a lossless cluster keeps its strength.")
    @Nullable Strength strength;

    @Mixin CommonOptions common = new CommonOptions();

    DurabilityCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (mode != Mode.lossless && (copiesMin != null || strength != null)) {
            throw CliException.usage(
                    "--min-copies and --strength belong to the mode lossless",
                    clusterctl("durability --help"));
        }
        if (copiesMin != null && copiesMin < 1) {
            throw CliException.usage(
                    "--min-copies must be at least 1", clusterctl("durability --help"));
        }
        try (Connection connection = session.connect(common)) {
            if (mode == null) {
                show(connection);
            } else {
                set(connection);
            }
            return ExitCode.OK.status();
        }
    }

    private void show(Connection connection) {
        ClusterStatus status =
                connection.call(c -> c.cluster().getStatus(GetStatusRequest.getDefaultInstance()));
        session.print(common.output, DurabilityView.render(status), Document.ofDurability(status));
    }

    private void set(Connection connection) {
        var request =
                SetDurabilityRequest.newBuilder()
                        .setMode(
                                mode == Mode.lossless
                                        ? DurabilityMode.DURABILITY_MODE_LOSSLESS
                                        : DurabilityMode.DURABILITY_MODE_ASYNC)
                        .setMinCopies(copiesMin == null ? 0 : copiesMin)
                        .setStrength(
                                switch (strength) {
                                    case null -> DurabilityStrength.DURABILITY_STRENGTH_UNSPECIFIED;
                                    case disk -> DurabilityStrength.DURABILITY_STRENGTH_DISK;
                                    case memory -> DurabilityStrength.DURABILITY_STRENGTH_MEMORY;
                                })
                        .setOptions(ChangeOptions.planOnly())
                        .build();
        Plan plan = connection.call(c -> c.durability().set(request)).getPlan();

        new ChangeFlow(session, connection, common.output, change)
                .run(
                        plan,
                        clusterctl("durability --yes").asTyped(),
                        () -> keep(plan.getAppendfsync()));
    }

    /// Lets the nodes of the local cluster start with the directives that the plan sets. A node that restarted without its append-only file would lose its data.
    private void keep(String appendfsync) {
        var directory = new ClusterDirectory(session.directory(common));
        if (appendfsync.isEmpty() || !session.isLocal(common) || directory.load().isEmpty()) {
            return;
        }
        try (var _ = directory.lock()) {
            directory.load().ifPresent(state -> directory.save(state.withAppendfsync(appendfsync)));
        }
    }
}
