// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.application;

import dev.dunlin.benchmarks.os.Machine;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.run.Report;
import dev.dunlin.benchmarks.run.ResultFile;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import dev.dunlin.benchmarks.server.TlsPeers;
import dev.dunlin.benchmarks.traffic.Mix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Measures new clusters under an application's traffic. In each round, every server gets the same requests.
///
/// Thread: the caller's.
public final class ApplicationBenchmark {
    static final int INTERVAL_SECONDS = 5;

    /// How often figures are taken.
    public static final Duration INTERVAL = Duration.ofSeconds(INTERVAL_SECONDS);

    /// The generator is a Java program too. It is compiled while it sends so many times the rate to nodes that are then discarded.
    private static final int REHEARSAL_FACTOR = 2;

    /// The content of the result file.
    record Run(
            String takenAt,
            Map<String, String> machine,
            List<String> arguments,
            List<Trial.Result> trials) {}

    private final ApplicationOptions options;
    private final Pinning pinning;
    private final Duration interval;
    private final Report report;
    private final Set<ServerSpec> dunlins = new HashSet<>();

    /// @param interval the real length of an interval; less than [#INTERVAL] shortens all times
    public ApplicationBenchmark(
            ApplicationOptions options, Pinning pinning, Duration interval, Report report) {
        this.options = options;
        this.pinning = pinning;
        this.interval = interval;
        this.report = report;
    }

    /// Writes the figures to `file` after each setup, and a plot of each setup beside it.
    ///
    /// @param specs the servers, the judged one last
    public void run(List<ServerSpec> specs, int rounds, List<String> arguments, Path file)
            throws IOException, InterruptedException {
        var run =
                new Run(Instant.now().toString(), Machine.describe(), arguments, new ArrayList<>());
        for (ServerSpec spec : specs) {
            if (ServerProcess.isDunlin(spec)) {
                dunlins.add(spec);
            }
        }
        for (Setup setup : options.setups()) {
            List<ServerSpec> measured =
                    setup == Setup.TLS ? TlsPeers.choose(specs, report::note) : specs;
            var comparison = new Comparison(measure(setup, measured, rounds));
            new ApplicationReport(report).summary(comparison);
            run.trials().addAll(comparison.trials());
            ResultFile.write(file, run);
            if (setup != Setup.IDLE) {
                Path plot = Path.of(file.toString().replaceFirst("\\.json$", "-" + setup + ".svg"));
                Files.writeString(plot, new ApplicationPlot(comparison).svg(setup.description));
                report.note("drawn in " + plot);
            }
        }
    }

    private List<Trial.Result> measure(Setup setup, List<ServerSpec> specs, int rounds)
            throws IOException, InterruptedException {
        int rate = setup == Setup.IDLE ? 0 : options.rate();
        var trial = new Trial(setup, pinning, rate, interval, windowEnds(setup));
        long minutes =
                1
                        + interval.multipliedBy(
                                        (long) rounds
                                                * specs.size()
                                                * (trial.windowEndsSeconds().getLast()
                                                                / INTERVAL_SECONDS
                                                        + 2))
                                .toMinutes();
        report.title(
                "%s: %s; %,d requests a second; takes about %d min",
                setup, setup.description, rate, minutes);
        if (rate > 0) {
            new Trial(
                            setup,
                            pinning,
                            REHEARSAL_FACTOR * rate,
                            interval,
                            List.of(2 * INTERVAL_SECONDS))
                    .run(
                            specs.getFirst(),
                            dunlins.contains(specs.getFirst()),
                            options.mixes().getFirst());
        }
        List<Trial.Result> results = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            Mix mix = options.mixes().get(round % options.mixes().size());
            for (ServerSpec spec : specs) {
                results.add(trial.run(spec, dunlins.contains(spec), mix));
                new ApplicationReport(report).trial(round + 1, rounds, results.getLast());
            }
        }
        return results;
    }

    private List<Integer> windowEnds(Setup setup) {
        long lastSeconds =
                Math.ceilDiv((long) options.secondsMax(), INTERVAL_SECONDS) * INTERVAL_SECONDS;
        return setup.windowEndsSeconds.stream()
                .map(end -> (int) Math.min(end, lastSeconds))
                .distinct()
                .toList();
    }
}
