// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.crowd.Crowd;
import dev.dunlin.chaos.run.Clusters;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.Runner;
import dev.dunlin.chaos.run.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command line of the crowd.
@Command(
        name = "crowd",
        description = {
            "Gives one small node more than it can take: thousands of connections, values of megabytes, clients that do not read, replicas that"
                    + " hang. It must refuse clearly, answer PING all the time, and never end.",
            ""
        },
        footer = {
            "  chaos crowd --server dunlin --minutes 60",
            "  chaos crowd --server dunlin --minutes 60 --connections 500 --file-handles 500"
        })
final class CrowdRun extends ExperimentRun {
    private static final int WAIT_MS_MAX = 1_000;

    @Option(names = "--minutes", paramLabel = "N", description = "How long. Default: 5.")
    private int minutes = 5;

    @Option(
            names = "--memory",
            paramLabel = "MIB",
            description = "What the node may take in all. Default: 512.")
    private int memoryMib = 512;

    @Option(
            names = "--connections",
            paramLabel = "N",
            description = "Idle connections, besides some 25 busy ones. Default: 2000.")
    private int connections = 2000;

    @Option(
            names = "--file-handles",
            paramLabel = "N",
            description =
                    "Limit of open files for the node (ulimit -n). Default: that of this shell.")
    private int fileDescriptors;

    @Option(
            names = "--pause",
            paramLabel = "MS",
            description = "Pause of a client between two commands. Default: 1.")
    private int pauseMs = 1;

    @Override
    public Integer call() throws IOException {
        if (minutes < 1 || memoryMib < 256 || connections < 1 || pauseMs < 0) {
            throw options.usage("--minutes and --connections are at least 1, --memory 256");
        }
        var plan =
                new Crowd.Plan(
                        Duration.ofMinutes(minutes),
                        memoryMib,
                        fileDescriptors,
                        connections,
                        Duration.ofMillis(pauseMs),
                        Duration.ofMillis(WAIT_MS_MAX));
        List<ServerUnderTest> servers = options.servers();
        var report = newReport(0, Measure.OPERATIONS, Measure.LONGEST_WAIT_MS, Measure.MEMORY_MIB);
        report.start(servers, "process", plan.settings());
        String arguments =
                " --minutes %d --memory %d --connections %d --file-handles %d --pause %d"
                        .formatted(minutes, memoryMib, connections, fileDescriptors, pauseMs);
        try (var nodes = new Clusters(1)) {
            for (ServerUnderTest server : servers) {
                Experiment experiment =
                        Crowd.experiment(plan, line -> report.note(server.label() + " " + line));
                String replay = ServerOptions.replayOf("crowd", server) + arguments;
                RunPlan run =
                        report.nextPlan(experiment, server, "process", plan.settings(), 0, replay);
                report.add(Runner.run(run, nodes));
            }
        }
        return ExitCode.of(report.end(Verdict.PASS));
    }
}
