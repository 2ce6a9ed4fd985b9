// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import dev.dunlin.benchmarks.load.Command;
import dev.dunlin.benchmarks.load.Workload;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The tests about persistence, each with its own servers.
public final class PersistenceTests {
    private static final String BGSAVE = "bgsave";
    private static final String REWRITE = "rewrite";
    private static final String LOAD = "load";
    private static final String AOF = "aof";
    private static final String LOSSLESS = "lossless";
    private static final String ONCE = "once";

    /// What `--test` calls them.
    public static final List<String> NAMES = List.of(BGSAVE, REWRITE, LOAD, AOF, LOSSLESS, ONCE);

    private static final int CLIENTS = 50;
    private static final List<Integer> PIPELINES = List.of(1, 16);
    private static final int VALUE_BYTES = 3;

    private final List<ServerSpec> specs;
    private final Pinning pinning;
    private final Effort effort;
    private final Report report;

    /// @param specs the servers, the judged one last
    public PersistenceTests(List<ServerSpec> specs, Pinning pinning, Effort effort, Report report) {
        this.specs = List.copyOf(specs);
        this.pinning = pinning;
        this.effort = effort;
        this.report = report;
    }

    /// Runs those tests that were asked for.
    ///
    /// @param clients how many clients write; lossless uses all numbers; the others use the first, or 50
    /// @param pipelines pipeline lengths: bgsave and rewrite use the first, or 1; aof uses all, or 1 and 16
    public PersistenceResult run(
            Predicate<String> asksFor, List<Integer> clients, List<Integer> pipelines)
            throws IOException, InterruptedException {
        int writers = clients.isEmpty() ? CLIENTS : clients.getFirst();
        var tables = new PersistenceReport(report);
        List<BackgroundResult> background = new ArrayList<>();
        for (BackgroundWork work : BackgroundWork.values()) {
            if (asksFor.test(work == BackgroundWork.BGSAVE ? BGSAVE : REWRITE)) {
                int pipeline = pipelines.isEmpty() ? 1 : pipelines.getFirst();
                List<BackgroundResult> results =
                        new BackgroundBenchmark(pinning, effort, writers, pipeline)
                                .run(specs, work);
                tables.background(results, writers, pipeline);
                background.addAll(results);
            }
        }
        List<LoadTimeResult> loads = new ArrayList<>();
        if (asksFor.test(LOAD)) {
            for (LoadedFile file : LoadedFile.values()) {
                List<LoadTimeResult> results =
                        new LoadTimeBenchmark(pinning, effort).run(specs, file);
                tables.load(results);
                loads.addAll(results);
            }
        }
        List<DurableWrites> writes = new ArrayList<>();
        if (asksFor.test(AOF)) {
            for (String appendfsync : List.of("always", "everysec")) {
                writes.addAll(
                        writes(appendfsync, writers, pipelines.isEmpty() ? PIPELINES : pipelines));
            }
        }
        LosslessBenchmark.Result lossless =
                asksFor.test(LOSSLESS)
                        ? new LosslessBenchmark(pinning, effort, report).run(specs, clients)
                        : LosslessBenchmark.Result.NONE;
        List<DurableWrites> committed = new ArrayList<>(lossless.writes());
        if (asksFor.test(ONCE)) {
            committed.addAll(new LosslessBenchmark(pinning, effort, report).runWithIds(specs));
        }
        return new PersistenceResult(background, loads, writes, committed, lossless.reads());
    }

    /// {@return the directives for an append-only file that is never rewritten}
    static Map<String, String> appendOnly(String appendfsync) {
        return Map.of(
                "appendonly",
                "yes",
                "appendfsync",
                appendfsync,
                "auto-aof-rewrite-percentage",
                "0");
    }

    private List<DurableWrites> writes(String appendfsync, int clients, List<Integer> pipelines)
            throws IOException, InterruptedException {
        List<ServerProcess> servers = new ArrayList<>();
        try {
            for (ServerSpec spec : specs) {
                servers.add(ServerProcess.start(spec, pinning, appendOnly(appendfsync)));
            }
            report.note("");
            report.note("appendonly yes, appendfsync " + appendfsync);
            List<Workload> cells =
                    Grid.cross(
                            List.of(Command.SET),
                            pipelines,
                            List.of(clients),
                            List.of(VALUE_BYTES),
                            effort.keys());
            var test = new ThroughputBenchmark(servers, pinning, effort);
            return test.runAll(cells, report).stream()
                    .map(result -> new DurableWrites(appendfsync, result))
                    .toList();
        } finally {
            for (ServerProcess server : servers.reversed()) {
                server.close();
            }
        }
    }
}
