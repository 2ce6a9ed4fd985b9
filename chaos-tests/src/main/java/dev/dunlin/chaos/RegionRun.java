// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.Runner;
import dev.dunlin.chaos.standby.Findings;
import dev.dunlin.chaos.standby.Regions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import picocli.CommandLine.Option;

/// A subcommand that injects faults into two regions.
abstract class RegionRun extends ClusterRun {
    private static final String TARGET = "process";

    /// @param renewable whether passwords and certificates can be renewed
    record Layout(ClusterSettings east, ClusterSettings west, boolean renewable) {}

    @Option(
            names = "--durability",
            paramLabel = "async|lossless",
            description = "The mode of both clusters. Default: async.")
    private Durability durability = Durability.ASYNC;

    @Option(
            names = "--round-trip",
            paramLabel = "MS",
            description = "Of the link between the regions. Default: 80.")
    private long roundTripMs = 80;

    RegionRun(long defaultNodeTimeoutMs) {
        super(defaultNodeTimeoutMs);
    }

    ClusterSettings settings(int primaries) {
        String sync = durability == Durability.LOSSLESS ? "always" : "everysec";
        return new ClusterSettings(
                        primaries,
                        primaries == 1 ? 2 : 1,
                        nodeTimeoutMs,
                        Map.of("appendonly", "yes", "appendfsync", sync))
                .withDurability(durability);
    }

    /// Forms the regions, and runs an experiment in them. {@return the exit code}
    ///
    /// @param command the subcommand with its own options, for the replay
    /// @param figure the last column of the report
    int run(
            Layout layout,
            String command,
            Measure figure,
            BiFunction<Regions, Findings, Experiment> experiment)
            throws IOException {
        options.requireBetween("--round-trip", roundTripMs, 0, 1000);
        if (durability != Durability.ASYNC && durability != Durability.LOSSLESS) {
            throw options.usage("--durability is async or lossless");
        }
        ServerUnderTest server = options.servers("dunlin").getFirst();
        String replay =
                "bin/dev chaos %s%s --node-timeout %d --durability %s --round-trip %d --seed %d"
                        .formatted(
                                command,
                                ServerOptions.optionFor(server),
                                layout.east().nodeTimeoutMs(),
                                durability.word(),
                                roundTripMs,
                                seed);
        var report = newReport(seed, Measure.OPERATIONS, Measure.FAULTS, Measure.RESTORES, figure);
        report.start(List.of(server), TARGET, layout.east());
        report.note("and a standby of %d nodes; logs in %s".formatted(layout.west().nodes(), out));
        var findings = new Findings(report::note);
        try (var regions =
                new Regions(
                        server,
                        layout.east(),
                        layout.west(),
                        Duration.ofMillis(roundTripMs),
                        out,
                        layout.renewable())) {
            report.add(
                    Runner.run(
                            report.nextPlan(
                                    experiment.apply(regions, findings),
                                    server,
                                    TARGET,
                                    layout.east(),
                                    seed,
                                    replay)));
        }
        // A broken promise counts even if the harness has failed afterwards.
        return ExitCode.of(report.end(findings.verdict()));
    }
}
