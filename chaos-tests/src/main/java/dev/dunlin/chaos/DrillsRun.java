// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.cluster.Targets;
import dev.dunlin.chaos.drill.Disaster;
import dev.dunlin.chaos.drill.Drill;
import dev.dunlin.chaos.drill.DrillSchedule;
import dev.dunlin.chaos.report.Report;
import dev.dunlin.chaos.run.Clusters;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.Runner;
import dev.dunlin.chaos.run.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command line of the disaster drills.
@Command(
        name = "drills",
        description = {
            "Destroys nodes for good while clients write. A scripted operator then does only what clusterctl check advises. At most three commands and 60 s must lead"
                    + " to a cluster that serves all slots. Afterwards the lost nodes return with their old files, and must do no harm.",
            "",
            "Each drill forms a new cluster. clusterctl.log in its directory has the output of every command.",
            ""
        },
        footer = {
            "  chaos drills",
            "      all 30 drills",
            "  chaos drills --disaster shard --durability lossless",
            "  chaos drills --shards 1 --repeat 5"
        })
final class DrillsRun extends ClusterRun {
    private static final int REPEAT_MAX = 1000;
    private static final List<String> TARGETS = List.of("netns", "process");
    private static final List<Durability> MODES = List.of(Durability.ASYNC, Durability.LOSSLESS);
    private static final List<Measure> COLUMNS =
            List.of(
                    Measure.OPERATIONS,
                    Measure.ADVISED_COMMANDS,
                    Measure.SERVED_MS,
                    Measure.LOST_WRITES);

    @Option(
            names = "--disaster",
            paramLabel = "NAME",
            split = ",",
            description =
                    "node, machine, zone, control-plane, keepers, majority, replicas, control-majority, shard, two-machines, last-replica, last-primary or crash-all. Default: all.")
    private List<String> disasters = Stream.of(Disaster.values()).map(Disaster::word).toList();

    @Option(
            names = "--durability",
            paramLabel = "MODE",
            split = ",",
            description = "async or lossless. Default: both.")
    private List<String> modes = MODES.stream().map(Durability::word).toList();

    @Option(
            names = "--shards",
            paramLabel = "N",
            split = ",",
            description = "3 with one replica each, or 1 with two. Default: both.")
    private List<String> shards = List.of("3", "1");

    @Option(
            names = "--repeat",
            paramLabel = "N",
            description = "Runs of each drill, each with the next seed. Default: 1.")
    private int repeat = 1;

    @Option(
            names = "--target",
            paramLabel = "NAME",
            description =
                    "Where nodes run: netns or process. Default: netns, or process without root.")
    private @Nullable String target;

    DrillsRun() {
        super(2000);
    }

    @Override
    public Integer call() throws IOException {
        options.requireBetween("--repeat", repeat, 1, REPEAT_MAX);
        // The operator waits only 10 s for a failover.
        options.requireBetween("--node-timeout", nodeTimeoutMs, 200, 4000);
        List<Drill> drills = drills();
        ServerUnderTest server = serverForDrills();
        String where = targetName();
        var report = new Report(options.out(), out, seed, COLUMNS);
        report.start(List.of(server), where, drills.getFirst().settings(nodeTimeoutMs));
        report.note("drills: " + drills.size());
        try (var clusters = new Clusters(1)) {
            for (Drill drill : drills) {
                report.add(
                        Runner.run(
                                report.nextPlan(
                                        DrillSchedule.experiment(drill),
                                        server,
                                        where,
                                        drill.settings(nodeTimeoutMs),
                                        drill.seed(),
                                        replay(server, where, drill)),
                                clusters));
            }
        }
        return ExitCode.of(report.end(Verdict.PASS));
    }

    private List<Drill> drills() {
        List<Disaster> wanted =
                options.chosen("disaster", disasters, List.of(Disaster.values()), Disaster::word);
        List<Durability> wantedModes = options.chosen("durability", modes, MODES, Durability::word);
        List<Integer> sizes =
                options.chosen("number of shards", shards, List.of(3, 1), String::valueOf);
        List<Drill> drills =
                IntStream.range(0, repeat)
                        .boxed()
                        .flatMap(round -> Drill.all(seed + round).stream())
                        .filter(drill ->
                                wanted.contains(drill.disaster())
                                        && wantedModes.contains(drill.durability())
                                        && sizes.contains(drill.shards()))
                        .toList();
        if (drills.isEmpty()) {
            throw options.usage("no such disaster has this number of shards; leave out --shards");
        }
        return drills;
    }

    private String targetName() {
        if (target == null) {
            return Targets.obstacle("netns").isEmpty() ? "netns" : "process";
        }
        String name = options.chosen("target", List.of(target), TARGETS, each -> each).getFirst();
        Targets.obstacle(name)
                .ifPresent(reason -> {
                    throw new HarnessException(name + ": " + reason + "; try --target process");
                });
        return name;
    }

    private String replay(ServerUnderTest server, String where, Drill drill) {
        return "bin/dev chaos drills%s --target %s --disaster %s --shards %d --durability %s --node-timeout %d --seed %d"
                .formatted(
                        ServerOptions.optionFor(server),
                        where,
                        drill.disaster().word(),
                        drill.shards(),
                        drill.durability().word(),
                        nodeTimeoutMs,
                        drill.seed());
    }
}
