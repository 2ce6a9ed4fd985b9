// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.standby.Findings;
import dev.dunlin.chaos.standby.Regions;
import dev.dunlin.chaos.standby.StandbyTrial;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command line of the trial of a standby and an archive.
@Command(
        name = "standby",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        usageHelpAutoWidth = true,
        description = {
            "Runs an active cluster, a standby and an archive. Both clusters fail over and migrate slots, the followers are killed, and the link is cut."
                    + " Each complete slot of the standby must be a prefix of its source's history. Then it restores random times, and switches over under load. Needs no root.",
            ""
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  chaos standby --minutes 30 --durability lossless --restores 20",
            "  chaos standby --minutes 0 --switchovers 20",
            "  chaos standby --shards 1 --tls"
        })
final class StandbyRun implements Callable<Integer> {
    @Mixin private final ServerOptions options = new ServerOptions();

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
            names = "--shards",
            paramLabel = "1|3",
            description =
                    "Shards of the active cluster. The standby has 4 instead of 3. Default: 3.")
    private int shards = 3;

    @Option(
            names = "--durability",
            paramLabel = "async|lossless",
            description = "The mode of both clusters. Default: async.")
    private Durability durability = Durability.ASYNC;

    @Option(names = "--tls", description = "TLS and ACL users, with another CA in each region.")
    private boolean tls;

    @Option(
            names = "--round-trip",
            paramLabel = "MS",
            description = "Of the link between the regions. Default: 80.")
    private long roundTripMs = 80;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Scripts a second, each with eight writes. Default: 200.")
    private int rate = 200;

    @Option(
            names = "--node-timeout",
            paramLabel = "MS",
            description = "cluster-node-timeout. Default: 3000.")
    private long nodeTimeoutMs = 3000;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of the faults and the times. Default: a new one.")
    private long seed = new SplittableRandom().nextInt(Integer.MAX_VALUE);

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Directory for the logs. Default: target/standby.")
    private Path out = Path.of("target/standby");

    @Override
    public Integer call() throws IOException {
        options.requireBetween("--minutes", (long) Math.floor(minutes), 0, 600);
        options.requireBetween("--restores", restores, 0, 1000);
        options.requireBetween("--switchovers", switchovers, 0, 1000);
        options.requireBetween("--round-trip", roundTripMs, 0, 1000);
        options.requireBetween("--rate", rate, 1, 20_000);
        options.requireBetween("--node-timeout", nodeTimeoutMs, 1000, 60_000);
        if ((shards != 1 && shards != 3)
                || (durability != Durability.ASYNC && durability != Durability.LOSSLESS)) {
            throw options.usage("--shards is 1 or 3, and --durability is async or lossless");
        }
        options.out()
                .printf(
                        "standby: %d shards, %s%s, seed %d; logs in %s%n",
                        shards, durability.word(), tls ? ", TLS" : "", seed, out)
                .flush();
        var findings = new Findings(options.out());
        var plan =
                new StandbyTrial.Plan(
                        Duration.ofMillis((long) (minutes * 60_000)),
                        restores,
                        switchovers,
                        rate,
                        seed);
        try (var regions =
                        new Regions(
                                options.servers("dunlin").getFirst(),
                                settings(shards),
                                settings(shards == 1 ? 1 : 4),
                                Duration.ofMillis(roundTripMs),
                                out);
                var trial = new StandbyTrial(regions, plan, findings)) {
            trial.run();
        }
        options.out().println(findings.verdict());
        options.out().flush();
        return ExitCode.of(findings.verdict());
    }

    private ClusterSettings settings(int primaries) {
        var directives =
                Map.of(
                        "appendonly",
                        "yes",
                        "appendfsync",
                        durability == Durability.LOSSLESS ? "always" : "everysec");
        return new ClusterSettings(primaries, primaries == 1 ? 2 : 1, nodeTimeoutMs, directives)
                .withDurability(durability)
                .withTls(tls);
    }
}
