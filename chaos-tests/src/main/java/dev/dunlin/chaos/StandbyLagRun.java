// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.standby.Regions;
import dev.dunlin.chaos.standby.StandbyBenchmark;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command line of the measurement of a standby and an archive.
@Command(
        name = "standby-lag",
        description = {
            "Measures a standby and an archive under steady writes: their lag, the CPU time that a follower and a replica cost the primaries,"
                    + " and the follower's memory with two sizes of data. Needs an idle machine.",
            ""
        },
        footer = {"  chaos standby-lag", "  chaos standby-lag --rate 30000 --round-trip 20"})
final class StandbyLagRun extends ExperimentRun {
    /// No node may count as failed while replicas are paused.
    private static final long NODE_TIMEOUT_MS = 60_000;

    @Option(names = "--rate", paramLabel = "N", description = "Writes a second. Default: 10000.")
    private int rate = 10_000;

    @Option(
            names = "--round-trip",
            paramLabel = "MS",
            description = "Of the link between the regions. Default: 80.")
    private long roundTripMs = 80;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Length of one measurement. Default: 10.")
    private int seconds = 10;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Measurements of each kind. Default: 3.")
    private int rounds = 3;

    @Option(
            names = "--megabytes",
            paramLabel = "N",
            description = "The smaller data set; the other has ten times that. Default: 100.")
    private int megabytes = 100;

    @Override
    public Integer call() throws IOException {
        options.requireBetween("--rate", rate, 100, 1_000_000);
        options.requireBetween("--round-trip", roundTripMs, 0, 1000);
        options.requireBetween("--seconds", seconds, 1, 20);
        options.requireBetween("--rounds", rounds, 1, 100);
        options.requireBetween("--megabytes", megabytes, 10, 2000);
        var settings = new ClusterSettings(3, 1, NODE_TIMEOUT_MS, Map.of("appendonly", "yes"));
        try (var regions =
                new Regions(
                        options.servers("dunlin").getFirst(),
                        settings,
                        settings,
                        Duration.ofMillis(roundTripMs),
                        out)) {
            new StandbyBenchmark(
                            regions,
                            new StandbyBenchmark.Plan(
                                    rate, Duration.ofSeconds(seconds), rounds, megabytes),
                            line -> options.out().printf("%s%n", line).flush())
                    .run();
        }
        return ExitCode.OK;
    }
}
