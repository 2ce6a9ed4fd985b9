// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import dev.dunlin.benchmarks.load.Command;
import dev.dunlin.benchmarks.load.LoadResult;
import dev.dunlin.benchmarks.load.SteadyLoad;
import dev.dunlin.benchmarks.load.Workload;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.os.ProcessCpu;
import dev.dunlin.benchmarks.server.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/// Drives one workload at each server in turn, round by round, so that disturbances of the machine hit all servers alike.
///
/// A round measures every server once, in an order that is reversed each time. When other
/// processes used more than [Effort#othersShareMax] of a core during any of its samples,
/// the whole round is discarded and repeated. Each round waits until the machine is quiet.
public final class ThroughputBenchmark {
    private static final Duration SETTLE = Duration.ofMillis(200);
    private static final int WARM_UPS_MAX = 12;

    /// Less gain than this from one warm-up to the next is noise.
    private static final double STEADY_SHARE = 0.03;

    /// While the JIT compilers take more of a core than this, a JVM is not warm.
    private static final double COMPILING_SHARE = 0.04;

    private final List<Contender> contenders;
    private final Pinning pinning;
    private final Effort effort;
    private final Map<ServerProcess, Workload> loaded = new HashMap<>();

    /// @param servers running servers, the judged one last
    public ThroughputBenchmark(List<ServerProcess> servers, Pinning pinning, Effort effort) {
        this(pinning, effort, servers.stream().map(Contender::of).toList());
    }

    ThroughputBenchmark(Pinning pinning, Effort effort, List<Contender> contenders) {
        this.contenders = List.copyOf(contenders);
        this.pinning = pinning;
        this.effort = effort;
    }

    /// Measures the workloads in their order, and prints their table.
    public List<ThroughputResult> runAll(List<Workload> cells, Report report) throws IOException {
        report.throughputHead();
        List<ThroughputResult> results = new ArrayList<>();
        for (Workload cell : cells) {
            results.add(run(cell));
            report.throughput(results.getLast(), effort.rounds());
        }
        return results;
    }

    /// {@return the clean rounds of one workload, fewer than wanted when the machine was too busy}
    ThroughputResult run(Workload workload) throws IOException {
        for (Contender contender : contenders) {
            prepare(contender.server(), workload);
            warmUp(contender, workload);
        }
        return runWarm(workload);
    }

    /// {@return the same without a warm-up, for a workload that differs from the last one only in its clients}
    ThroughputResult runWarm(Workload workload) throws IOException {
        return rounds(workload, contender -> sample(contender, workload, SETTLE));
    }

    /// {@return the same for requests at a fixed rate: a thousand a second from each client}
    ThroughputResult runAtFixedRate(Workload workload) throws IOException {
        for (Contender contender : contenders) {
            ServerProcess server = contender.server();
            prepare(server, workload);
            for (int i = 0; i < WARM_UPS_MAX; i++) {
                ProcessCpu compilers = ProcessCpu.ofCompilers(server.pid());
                sampleAtFixedRate(server, workload);
                if (!isCompiling(server, compilers, effort.measured())) {
                    break;
                }
            }
        }
        return rounds(workload, contender -> sampleAtFixedRate(contender.server(), workload));
    }

    private interface Sampler {
        Sample take(Contender contender) throws IOException;
    }

    private ThroughputResult rounds(Workload workload, Sampler sampler) throws IOException {
        QuietMachine quiet = effort.quietMachine(pinning);
        List<List<Sample>> rounds = new ArrayList<>();
        int tried = 0;
        while (rounds.size() < effort.rounds() && tried < effort.attemptsMax()) {
            quiet.await();
            List<Sample> round = round(sampler, tried % 2 == 1);
            tried++;
            if (round.stream().allMatch(s -> s.isClean(effort.othersShareMax()))) {
                rounds.add(round);
            }
        }
        List<ThroughputResult.PerServer> results = new ArrayList<>();
        for (int i = 0; i < contenders.size(); i++) {
            int index = i;
            results.add(
                    new ThroughputResult.PerServer(
                            contenders.get(i).name(),
                            rounds.stream().map(round -> round.get(index)).toList()));
        }
        return new ThroughputResult(workload, results, tried - rounds.size());
    }

    /// Repeats until the server gets no faster and has compiled its hot code, which takes a while on a core that is busy.
    private void warmUp(Contender contender, Workload workload) throws IOException {
        ServerProcess server = contender.server();
        double before = 0;
        for (int i = 0; i < WARM_UPS_MAX; i++) {
            ProcessCpu compilers = ProcessCpu.ofCompilers(server.pid());
            double rate = sample(contender, workload, effort.warmUp()).operationsPerSecond();
            boolean compiling =
                    isCompiling(server, compilers, effort.warmUp().plus(effort.measured()));
            if (!compiling && rate < before * (1 + STEADY_SHARE)) {
                return;
            }
            before = rate;
        }
    }

    private static boolean isCompiling(ServerProcess server, ProcessCpu before, Duration load)
            throws IOException {
        return ProcessCpu.ofCompilers(server.pid()).nanosSince(before)
                > COMPILING_SHARE * load.toNanos();
    }

    /// {@return one sample per server, in the servers' order whatever order they were measured in}
    private List<Sample> round(Sampler sampler, boolean backwards) throws IOException {
        List<Sample> samples = new ArrayList<>();
        for (Contender contender : backwards ? contenders.reversed() : contenders) {
            samples.add(sampler.take(contender));
        }
        if (backwards) {
            Collections.reverse(samples);
        }
        return samples;
    }

    private Sample sample(Contender contender, Workload workload, Duration warmUp)
            throws IOException {
        ServerProcess server = contender.server();
        var meter = new WindowMeter(server.pid(), pinning);
        Workload sent = contender.load(workload);
        int requestsPerOperation = sent.pipeline() / workload.pipeline();
        var replica = new ReplicaMeter(server);
        try (var generator = server.connect(sent)) {
            LoadResult load = generator.measure(warmUp, effort.measured(), meter);
            double replicaMicros = replica.finish(generator.answered() / requestsPerOperation);
            return figures(load, 1.0 / requestsPerOperation, meter, replicaMicros);
        }
    }

    private Sample sampleAtFixedRate(ServerProcess server, Workload workload) throws IOException {
        var replica = new ReplicaMeter(server);
        var meter = new WindowMeter(server.pid(), pinning);
        Histogram latencies = SteadyLoad.run(server.port(), workload, effort.measured());
        meter.windowClosed();
        var load =
                new LoadResult(latencies.getTotalCount(), effort.measured().toNanos(), latencies);
        return figures(load, 1, meter, replica.finish(load.operations()));
    }

    private static Sample figures(
            LoadResult load,
            double operationsPerRequest,
            WindowMeter meter,
            double replicaCpuMicros) {
        return new Sample(
                load.throughput() * operationsPerRequest,
                meter.serverNanos() / 1e3 / Math.max(1, load.operations() * operationsPerRequest),
                replicaCpuMicros,
                load.latencyMicros(50),
                load.latencyMicros(99),
                load.latencyMicros(99.9),
                meter.serverShare(),
                meter.generatorShare(),
                meter.othersShare());
    }

    /// Fills the keyspace, unless the last workload left exactly these keys.
    private void prepare(ServerProcess server, Workload workload) throws IOException {
        Workload loading = workload.loading();
        if (loading != null && loading.equals(loaded.get(server))) {
            return;
        }
        loaded.remove(server);
        if (workload.command() == Command.MIXED) {
            // Its keys are loaded by the test that sets the memory limit.
            return;
        }
        server.flush();
        if (loading == null) {
            return;
        }
        server.fill(loading);
        server.settle();
        loaded.put(server, loading);
    }
}
