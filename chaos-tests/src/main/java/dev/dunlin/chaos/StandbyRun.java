// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.standby.StandbySchedule;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command line of the trial of a standby and an archive.
@Command(
        name = "standby",
        description = {
            "Runs an active cluster, a standby and an archive. Both clusters fail over and migrate slots, the followers are killed, and the link is cut."
                    + " Each complete slot of the standby must be a prefix of its source's history.",
            "Then it restores random times, and switches over under load, also with faults. Needs no root.",
            ""
        },
        footer = {
            "  chaos standby --minutes 30 --durability lossless --restores 20",
            "  chaos standby --minutes 0 --switchovers 20",
            "  chaos standby --shards 1 --tls"
        })
final class StandbyRun extends RegionRun {
    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "How long faults are injected. Default: 2.")
    private double minutes = 2;

    @Option(
            names = "--restores",
            paramLabel = "N",
            description = "Restores to random times of the faults. Default: 3.")
    private int restores = 3;

    @Option(
            names = "--switchovers",
            paramLabel = "N",
            description = "Switchovers under load, after the faults. Default: 2.")
    private int switchovers = 2;

    @Option(
            names = "--interrupted",
            paramLabel = "N",
            description =
                    "Further switchovers, in which the command or a primary is killed, or the link is cut."
                            + " Default: 4, or 0 with --switchovers 0.")
    private @Nullable Integer interrupted;

    @Option(
            names = "--shards",
            paramLabel = "1|3",
            description =
                    "Shards of the active cluster. The standby has 4 instead of 3. Default: 3.")
    private int shards = 3;

    @Option(names = "--tls", description = "TLS and ACL users, with another CA in each region.")
    private boolean tls;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Scripts a second, each with eight writes. Default: 200.")
    private int rate = 200;

    StandbyRun() {
        super(3000);
    }

    @Override
    public Integer call() throws IOException {
        options.requireBetween("--minutes", (long) Math.floor(minutes), 0, 600);
        options.requireBetween("--restores", restores, 0, 1000);
        options.requireBetween("--switchovers", switchovers, 0, 1000);
        int withFaults = Objects.requireNonNullElse(interrupted, switchovers == 0 ? 0 : 4);
        options.requireBetween("--interrupted", withFaults, 0, 1000);
        options.requireBetween("--rate", rate, 1, 20_000);
        options.requireBetween("--node-timeout", nodeTimeoutMs, 1000, 60_000);
        if (shards != 1 && shards != 3) {
            throw options.usage("--shards is 1 or 3");
        }
        var plan =
                new StandbySchedule.Plan(
                        Duration.ofMillis((long) (minutes * 60_000)),
                        restores,
                        switchovers,
                        withFaults,
                        rate);
        String replay =
                "standby --minutes %s --restores %d --switchovers %d --interrupted %d"
                                .formatted(minutes, restores, switchovers, withFaults)
                        + " --shards %d%s --rate %d".formatted(shards, tls ? " --tls" : "", rate);
        return run(
                new Layout(
                        settings(shards).withTls(tls),
                        settings(shards == 1 ? 1 : 4).withTls(tls),
                        false),
                replay,
                Measure.SWITCHOVERS,
                (regions, findings) -> StandbySchedule.experiment(regions, plan, findings));
    }
}
