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

    // For the first estimate of a run's length: what these steps take on two cores.
    private static final int START_SECONDS = 3;
    private static final int WARM_UP_SECONDS_PER_SHARD = 8;
    private static final int FIRST_REQUESTS_SECONDS = 15;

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
    private final Set<Boolean> rehearsedWithTls = new HashSet<>();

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
                    setup.hasTls() ? TlsPeers.choose(specs, report::note) : specs;
            var comparison = new Comparison(measure(setup, measured, rounds));
            new ApplicationReport(report).summary(comparison);
            run.trials().addAll(comparison.trials());
            ResultFile.write(file, run);
            if (setup != Setup.IDLE) {
                Path plot = Path.of(file.toString().replaceFirst("\\.json$", "-" + setup + ".svg"));
                Files.writeString(plot, new ApplicationPlot(comparison, setup.description).svg());
                report.note("drawn in " + plot);
            }
        }
    }

    private List<Trial.Result> measure(Setup setup, List<ServerSpec> specs, int rounds)
            throws IOException, InterruptedException {
        int rate = options.rate(setup);
        report.title(
                "%s: %s; %,d requests a second; takes about %d min",
                setup,
                setup.description,
                rate,
                Math.ceilDiv(rounds * roundSeconds(setup, specs), 60));
        if (rate > 0 && !setup.hasTurns() && rehearsedWithTls.add(setup.hasTls())) {
            var _ =
                    run(
                            setup,
                            specs.subList(0, 1),
                            options.mixes().getFirst(),
                            REHEARSAL_FACTOR * rate,
                            List.of(2 * INTERVAL_SECONDS));
        }
        List<List<ServerSpec>> groups =
                setup.hasTurns() || setup == Setup.IDLE
                        ? List.of(specs)
                        : specs.stream().map(List::of).toList();
        List<Trial.Result> results = new ArrayList<>();
        long beganNanos = System.nanoTime();
        for (int round = 1; round <= rounds; round++) {
            Mix mix = options.mixes().get((round - 1) % options.mixes().size());
            for (List<ServerSpec> together : groups) {
                for (Trial.Result result : run(setup, together, mix, rate, windowEnds(setup))) {
                    results.add(result);
                    new ApplicationReport(report).trial(round, rounds, result);
                }
            }
            long seconds = Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds();
            report.line(
                    "%d s so far, about %d s left", seconds, seconds * (rounds - round) / round);
        }
        return results;
    }

    /// Starts the servers one after the other, measures them together, and stops them.
    private List<Trial.Result> run(
            Setup setup, List<ServerSpec> specs, Mix mix, int rate, List<Integer> windowEnds)
            throws IOException, InterruptedException {
        // Garbage of earlier runs must not pause the generator.
        System.gc();
        List<Deployment> servers = new ArrayList<>();
        try {
            for (ServerSpec spec : specs) {
                servers.add(new Deployment(setup, spec, mix));
                servers.getLast().start(dunlins.contains(spec), pinning);
            }
            List<Measured> measured =
                    setup.hasTurns()
                            ? new Turns(rate, interval, windowEnds.getLast()).measure(servers)
                            : new Trial(setup, rate, interval, windowEnds).measure(servers);
            List<Trial.Result> results = new ArrayList<>();
            for (int i = 0; i < servers.size(); i++) {
                results.add(servers.get(i).result(measured.get(i), windowEnds));
            }
            return results;
        } finally {
            for (Deployment server : servers) {
                server.close();
            }
        }
    }

    private long roundSeconds(Setup setup, List<ServerSpec> specs) {
        long warming = setup == Setup.COLD ? 0 : specs.stream().filter(dunlins::contains).count();
        long loadSeconds =
                (windowEnds(setup).getLast() + (setup.hasTurns() ? FIRST_REQUESTS_SECONDS : 0L))
                        * (setup == Setup.IDLE ? 1 : specs.size());
        return (long) START_SECONDS * specs.size()
                + warming * WARM_UP_SECONDS_PER_SHARD * setup.shards
                + loadSeconds * interval.toMillis() / INTERVAL.toMillis();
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
