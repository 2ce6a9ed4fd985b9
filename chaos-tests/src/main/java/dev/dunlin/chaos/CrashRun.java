// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.PrivateDisk;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.crash.Crash;
import dev.dunlin.chaos.crash.CrashSchedule;
import dev.dunlin.chaos.crash.ScriptedWrites;
import dev.dunlin.chaos.crash.Setting;
import dev.dunlin.chaos.crash.Summaries;
import dev.dunlin.chaos.report.Report;
import dev.dunlin.chaos.report.Series;
import dev.dunlin.chaos.run.Clusters;
import dev.dunlin.chaos.run.Measure;
import dev.dunlin.chaos.run.RunPlan;
import dev.dunlin.chaos.run.RunResult;
import dev.dunlin.chaos.run.Runner;
import dev.dunlin.chaos.run.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The command line of the crash matrix.
@Command(
        name = "crash",
        description = {
            "Kills one node at random instants under load, starts it again, and checks what it promised to keep.",
            "",
            "Clients write in pipelines and note every acknowledgement. After the crash the state of each must be one that it"
                    + " had, whole and without a hole; all clients' states must belong to one instant; what then is missing of"
                    + " the acknowledged is lost, and its age is judged by the setting.",
            ""
        },
        footer = {
            "  chaos crash --server redis --runs 5               a look at the control group",
            "  chaos crash --side-by-side --runs 200             the whole matrix, an hour or two",
            "  chaos crash --setting everysec --crash power      how much a power cut costs",
            "  chaos crash --setting rewrite --filler 1000000    crashes in the midst of long rewrites"
        })
final class CrashRun extends ExperimentRun {
    private static final int RUNS_MAX = 100_000;

    @Option(
            names = "--setting",
            paramLabel = "NAME",
            split = ",",
            description = "always, everysec, no, rdb, rewrite. Default: all.")
    private List<String> settings = new ArrayList<>();

    @Option(
            names = "--crash",
            paramLabel = "NAME",
            split = ",",
            description =
                    "kill, torn (and half a write at the end of the file), power (what was not synced is gone; needs root)."
                            + " Default: kill.")
    private List<String> crashes = List.of("kill");

    @Option(names = "--runs", paramLabel = "N", description = "Crashes of each kind. Default: 20.")
    private int runs = 20;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "Connections that write. Default: 4.")
    private int clients = 4;

    @Option(
            names = {"-P", "--pipeline"},
            paramLabel = "N",
            description = "Most operations a client has on their way. Default: 32.")
    private int pipeline = 32;

    @Option(
            names = "--load-ms",
            paramLabel = "MS",
            description = "Longest time of writing before a crash. Default: 1500.")
    private int loadMs = 1500;

    @Option(
            names = "--filler",
            paramLabel = "KEYS",
            description =
                    "Keys of 100 bytes that lie there unchanged, so that snapshots take a while. Default: 100000.")
    private int filler = 100_000;

    @Option(
            names = "--runs-per-folder",
            paramLabel = "N",
            description = "Crashes that one set of files goes through. Default: 10.")
    private int runsPerFolder = 10;

    @Option(
            names = "--directive",
            paramLabel = "NAME=VALUE",
            description = "A further redis.conf directive for the node.")
    private Map<String, String> directives = new LinkedHashMap<>();

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of everything random in the harness. Default: a new one.")
    private long seed = new SplittableRandom().nextLong() >>> 16;

    @Override
    public Integer call() throws IOException {
        List<Setting> wantedSettings =
                settings.isEmpty()
                        ? List.of(Setting.values())
                        : options.chosen(
                                "setting", settings, List.of(Setting.values()), Setting::label);
        List<Crash> wantedCrashes =
                options.chosen("crash", crashes, List.of(Crash.values()), Crash::label);
        List<ServerUnderTest> servers = options.servers();
        options.requireBetween("--runs", runs, 1, RUNS_MAX);
        options.requireBetween("--clients", clients, 1, 64);
        options.requireBetween("--pipeline", pipeline, 1, 256);
        options.requireBetween("--load-ms", loadMs, 50, 60_000);
        options.requireBetween("--filler", filler, 0, 20_000_000);
        options.requireBetween("--runs-per-folder", runsPerFolder, 1, 10_000);
        var report =
                newReport(
                        seed,
                        Measure.OPERATIONS,
                        Measure.LOST_WRITES,
                        Measure.OLDEST_LOST_MS,
                        Measure.READY_MS,
                        Measure.IN_SNAPSHOT);
        report.start(servers, "process", ClusterSettings.standalone(directives));
        List<String> notRun = new ArrayList<>();
        for (Setting setting : wantedSettings) {
            for (Crash crash : wantedCrashes) {
                Optional<String> obstacle =
                        crash == Crash.POWER ? PrivateDisk.obstacle() : Optional.empty();
                if (crash == Crash.TORN && !setting.appends()) {
                    obstacle = Optional.of("there is no append-only file to tear");
                }
                if (obstacle.isPresent()) {
                    notRun.add(setting.label() + " " + crash.label() + ": " + obstacle.get());
                    report.notRun(notRun.getLast());
                    continue;
                }
                for (ServerUnderTest server : servers) {
                    runSeries(report, server, setting, crash);
                }
            }
        }
        Verdict atLeast = Verdict.PASS;
        for (List<RunResult> series : Series.of(report.results())) {
            if (Summaries.missedSnapshots(series)) {
                atLeast = Verdict.HARNESS;
                report.note(
                        "HARNESS  %s: no crash met a snapshot under way; more --filler makes it longer"
                                .formatted(series.getFirst().plan().experiment().name()));
            }
        }
        Verdict verdict = report.end(atLeast);
        Summaries.writeCrashes(out.resolve("summary.json"), report.results(), notRun, seed);
        return ExitCode.of(verdict);
    }

    private void runSeries(Report report, ServerUnderTest server, Setting setting, Crash crash)
            throws IOException {
        var load = new ScriptedWrites.Load(clients, pipeline, filler);
        var replay = new StringBuilder(ServerOptions.replayOf("crash", server));
        replay.append(
                " --setting %s --crash %s --clients %d -P %d --load-ms %d --filler %d --runs-per-folder %d --seed %d"
                        .formatted(
                                setting.label(),
                                crash.label(),
                                clients,
                                pipeline,
                                loadMs,
                                filler,
                                runsPerFolder,
                                seed));
        directives.forEach((name, value) ->
                replay.append(" --directive ").append(ServerOptions.quoted(name + "=" + value)));
        try (var nodes = new Clusters(runsPerFolder)) {
            for (int number = 1; number <= runs; number++) {
                RunPlan plan =
                        report.nextPlan(
                                CrashSchedule.experiment(setting, crash, load, loadMs, number),
                                server,
                                "process",
                                CrashSchedule.settings(setting, crash, directives),
                                seed + number,
                                replay + " --runs " + number);
                RunResult result = Runner.run(plan, nodes);
                report.add(result);
                // A history takes megabytes, and a matrix has thousands of runs.
                if (number > 1 && result.verdict() == Verdict.PASS) {
                    Files.delete(plan.dir().resolve("history.jsonl"));
                }
            }
        }
    }
}
