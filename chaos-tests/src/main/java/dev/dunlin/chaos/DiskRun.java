// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.PrivateDisk;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.crash.DiskFault;
import dev.dunlin.chaos.crash.DiskSchedule;
import dev.dunlin.chaos.crash.Setting;
import dev.dunlin.chaos.crash.Summaries;
import dev.dunlin.chaos.report.Report;
import dev.dunlin.chaos.run.Clusters;
import dev.dunlin.chaos.run.Experiment;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.Runner;
import dev.dunlin.chaos.run.Verdict;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command line of the disk faults.
@Command(
        name = "disk",
        description = {
            "Gives one node a bad disk: full, read-only, hanging. Writes must be refused with the standard error, nothing"
                    + " acknowledged may be lost once the disk is repaired, and the node goes on by itself where it can.",
            "",
            "The disk is a file system of its own on a loop device, in a mount namespace of its own; needs root.",
            ""
        },
        footer = {
            "  chaos disk --server redis",
            "  chaos disk --side-by-side --setting always,everysec --fault full"
        })
final class DiskRun extends ExperimentRun {
    private static final List<Setting> SETTINGS =
            List.of(Setting.ALWAYS, Setting.EVERYSEC, Setting.NO, Setting.RDB);
    private static final int REPEAT_MAX = 1000;

    @Option(
            names = "--setting",
            paramLabel = "NAME",
            split = ",",
            description = "always, everysec, no, rdb. Default: all.")
    private List<String> settings = SETTINGS.stream().map(Setting::label).toList();

    @Option(
            names = "--fault",
            paramLabel = "NAME",
            split = ",",
            description = "full, read-only, stall. Default: all.")
    private List<String> faults = List.of("full", "read-only", "stall");

    @Option(names = "--repeat", paramLabel = "N", description = "Runs of each. Default: 1.")
    private int repeat = 1;

    @Override
    public Integer call() throws IOException {
        List<Setting> wantedSettings =
                options.chosen("setting", settings, SETTINGS, Setting::label);
        List<DiskFault> wantedFaults =
                options.chosen("fault", faults, List.of(DiskFault.values()), DiskFault::label);
        options.requireBetween("--repeat", repeat, 1, REPEAT_MAX);
        List<ServerUnderTest> servers = options.servers();
        var report =
                newReport(
                        0,
                        Measure.OPERATIONS,
                        Measure.LOST_WRITES,
                        Measure.EXITS,
                        Measure.LONGEST_WAIT_MS,
                        Measure.RESUMED_MS);
        Optional<String> obstacle = PrivateDisk.obstacle();
        if (obstacle.isPresent()) {
            report.notRun(obstacle.get());
            return ExitCode.HARNESS;
        }
        report.start(servers, "process", ClusterSettings.standalone(Map.of()));
        for (Setting setting : wantedSettings) {
            for (DiskFault fault : wantedFaults) {
                for (int round = 1; round <= repeat; round++) {
                    servers.forEach(server -> run(report, server, setting, fault));
                }
            }
        }
        Verdict verdict = report.end(Verdict.PASS);
        Summaries.writeDiskFaults(out.resolve("summary.json"), report.results());
        return ExitCode.of(verdict);
    }

    private static void run(
            Report report, ServerUnderTest server, Setting setting, DiskFault fault) {
        Experiment experiment = DiskSchedule.experiment(setting, fault);
        String replay =
                ServerOptions.replayOf("disk", server)
                        + " --setting "
                        + setting.label()
                        + " --fault "
                        + fault.label();
        RunPlan plan =
                report.nextPlan(
                        experiment, server, "process", DiskSchedule.settings(setting), 0, replay);
        try (var nodes = new Clusters(1)) {
            report.add(Runner.run(plan, nodes));
        }
    }
}
