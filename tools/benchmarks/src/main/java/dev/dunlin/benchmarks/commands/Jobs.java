// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.commands;

import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.os.WorkClock;
import dev.dunlin.benchmarks.run.Effort;
import dev.dunlin.benchmarks.run.LoadTimeBenchmark;
import dev.dunlin.benchmarks.run.LoadTimeResult;
import dev.dunlin.benchmarks.run.LoadedFile;
import dev.dunlin.benchmarks.run.Median;
import dev.dunlin.benchmarks.run.Report;
import dev.dunlin.benchmarks.server.ControlClient;
import dev.dunlin.benchmarks.server.Directories;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Whole jobs on mixed data: a full sync, new connections, and a start from a dump.
///
/// A sync and a start happen once in the life of a process, so they count in elapsed time, with the JIT's work.
///
/// Thread: one; each object runs once.
final class Jobs {
    private static final int CONNECTIONS = 20_000;
    private static final int CONNECTION_WINDOWS = 5;
    private static final Duration SYNC_MAX = Duration.ofMinutes(3);

    private interface Job {
        double micros(int server) throws IOException, InterruptedException;
    }

    private final List<ServerSpec> specs;
    private final Pinning pinning;
    private final CaseEffort effort;
    private final Report report;
    private final List<ServerProcess> servers = new ArrayList<>();
    private final List<Path> directories = new ArrayList<>();
    private String keys = "";

    Jobs(List<ServerSpec> specs, Pinning pinning, CaseEffort effort, Report report) {
        this.specs = specs;
        this.pinning = pinning;
        this.effort = effort;
        this.report = report;
    }

    List<CaseResult> run(long seed) throws IOException, InterruptedException {
        try {
            for (ServerSpec spec : specs) {
                fill(spec, seed);
            }
            CaseResult sync = inTurn("a full sync, elapsed", effort.jobRounds(), this::sync);
            // The first pass is the warm-up.
            inTurn("", CONNECTION_WINDOWS, this::connections);
            CaseResult connections =
                    inTurn(
                            "a new connection with one PING, CPU time",
                            CONNECTION_WINDOWS,
                            this::connections);
            for (ServerProcess server : servers) {
                server.control().ask("SAVE");
            }
            closeServers();
            return List.of(starts(), sync, connections);
        } finally {
            closeServers();
            for (Path directory : directories) {
                Directories.delete(directory);
            }
        }
    }

    private void fill(ServerSpec spec, long seed) throws IOException, InterruptedException {
        directories.add(Files.createTempDirectory("dunlin-bench-"));
        servers.add(
                ServerProcess.startIn(directories.getLast(), spec, pinning, Subject.DIRECTIVES));
        ServerProcess server = servers.getLast();
        var data = new LoadedData(server, seed);
        for (Data part : Tables.mixed()) {
            data.add(part.resized(part.size(), Math.ceilDiv(part.keys(), effort.jobsDivisor())));
        }
        keys = server.control().ask("DBSIZE");
        report.line(
                "jobs: %s has %s keys in %d MB", spec.name(), keys, server.usedBytes() / 1_000_000);
    }

    private double sync(int server) throws IOException, InterruptedException {
        // The replica shares the generator's core, which is idle meanwhile.
        try (var replica =
                ServerProcess.start(specs.get(server), Pinning.none(), Subject.DIRECTIVES)) {
            ControlClient control = replica.control();
            long start = System.nanoTime();
            control.ask("REPLICAOF", "127.0.0.1", Integer.toString(servers.get(server).port()));
            boolean up = control.awaitInfo("replication", "master_link_status", "up", SYNC_MAX);
            long nanos = System.nanoTime() - start;
            if (!up || !control.ask("DBSIZE").equals(keys)) {
                throw new IOException(replica.name() + ": the replica has not received all keys");
            }
            return nanos / 1e3;
        }
    }

    private double connections(int server) throws IOException {
        int count = Math.ceilDiv(CONNECTIONS / CONNECTION_WINDOWS, effort.jobsDivisor());
        var clock = new WorkClock(servers.get(server).pid());
        clock.awaitCompilers();
        long start = clock.nanos();
        for (int i = 0; i < count; i++) {
            try (var client = new ControlClient(servers.get(server).port())) {
                client.ask("PING");
            }
        }
        return (clock.nanos() - start) / 1e3 / count;
    }

    private CaseResult starts() throws IOException, InterruptedException {
        List<CaseResult.Times> times = new ArrayList<>();
        var test = new LoadTimeBenchmark(pinning, Effort.quick().withRounds(effort.jobRounds()));
        for (LoadTimeResult result :
                test.measure(specs, LoadedFile.RDB, directories, Long.parseLong(keys))) {
            double empty = Median.of(result.emptySeconds(), Double::doubleValue);
            times.add(
                    new CaseResult.Times(
                            result.server(),
                            result.seconds().stream()
                                    .map(seconds -> Math.max(1, (seconds - empty) * 1e6))
                                    .toList()));
        }
        return result("a start from a dump, elapsed beyond an empty start", times);
    }

    private CaseResult inTurn(String name, int rounds, Job job)
            throws IOException, InterruptedException {
        List<CaseResult.Times> times =
                specs.stream()
                        .map(spec -> new CaseResult.Times(spec.name(), new ArrayList<>()))
                        .toList();
        for (int round = 0; round < rounds; round++) {
            for (int server = 0; server < specs.size(); server++) {
                times.get(server).micros().add(job.micros(server));
            }
        }
        return result(name, times);
    }

    private static CaseResult result(String name, List<CaseResult.Times> times) {
        return new CaseResult("jobs", name, 0, times.getLast(), times.subList(0, times.size() - 1));
    }

    private void closeServers() throws IOException {
        while (!servers.isEmpty()) {
            servers.removeLast().close();
        }
    }
}
