// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.standby.S3Server;
import dev.dunlin.chaos.standby.YearSchedule;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command line of a year in the life of a standby and an archive.
@Command(
        name = "year",
        description = {
            "Does to a standby and an archive what a year would, and never restarts a follower."
                    + " Passwords, certificates, the CA and the store's credentials are renewed three times."
                    + " Both clusters are scaled and restarted. The S3 server fails, and loses objects.",
            "",
            "In the end the standby must equal its source, and the times that the archive offers must restore."
                    + " Each stop of more than a minute must have been a finding of clusterctl check.",
            "",
            "Needs SeaweedFS (bin/dev setup), openssl and curl, but no root.",
            ""
        },
        footer = {"  chaos year --durability lossless", "  chaos year --minutes 8 --restores 3"})
final class YearRun extends RegionRun {
    @Option(
            names = "--minutes",
            paramLabel = "N",
            description =
                    "The length of the year. No event is left out, so a short one may take longer. Default: 30.")
    private int minutes = 30;

    @Option(
            names = "--restores",
            paramLabel = "N",
            description = "Restores to random times, at the end. Default: 20.")
    private int restores = 20;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Scripts a second, each with eight writes. Default: 50.")
    private int rate = 50;

    YearRun() {
        super(10_000);
    }

    @Override
    public Integer call() throws IOException {
        options.requireBetween("--minutes", minutes, 1, 120);
        options.requireBetween("--restores", restores, 1, 1000);
        options.requireBetween("--rate", rate, 10, 200);
        options.requireBetween("--node-timeout", nodeTimeoutMs, 1000, 20_000);
        var plan =
                new YearSchedule.Plan(
                        Duration.ofMinutes(minutes), restores, rate, S3Server.program());
        // The optimising compiler would take more CPU time than it saves at this rate.
        ClusterSettings settings =
                settings(1).withTls(true).withJavaOptions(List.of("-XX:TieredStopAtLevel=1"));
        return run(
                new Layout(settings, settings, true),
                "year --minutes %d --restores %d --rate %d".formatted(minutes, restores, rate),
                Measure.FOLLOWER_STOP_MS,
                (regions, findings) -> YearSchedule.experiment(regions, plan, findings));
    }
}
