// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import dev.dunlin.benchmarks.load.Command;
import dev.dunlin.benchmarks.load.SteadyLoad;
import dev.dunlin.benchmarks.load.Workload;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;

/// Sends 20,000 SET a second from the moment at which a server first serves.
public final class ColdStartBenchmark {
    private static final int CLIENTS = 20;

    private final Pinning pinning;
    private final Effort effort;
    private final boolean member;

    /// A test for servers that run where `pinning` says.
    ///
    /// @param member whether they start as primaries of a cluster
    public ColdStartBenchmark(Pinning pinning, Effort effort, boolean member) {
        this.pinning = pinning;
        this.effort = effort;
        this.member = member;
    }

    /// {@return for how long it sends: five seconds in a full run}
    public Duration length() {
        return effort.warmUp().plus(effort.measured());
    }

    /// {@return one result for each round and server}
    public List<ColdStartResult> run(List<ServerSpec> specs)
            throws IOException, InterruptedException {
        // The generator must be warm itself.
        start(specs.getFirst());
        QuietMachine quiet = effort.quietMachine(pinning);
        List<ColdStartResult> results = new ArrayList<>();
        for (int round = 0; round < effort.rounds(); round++) {
            for (ServerSpec spec : specs) {
                quiet.await();
                results.add(start(spec));
            }
        }
        return results;
    }

    private ColdStartResult start(ServerSpec spec) throws IOException, InterruptedException {
        try (ServerProcess server =
                member
                        ? ServerProcess.startMember(spec, pinning)
                        : ServerProcess.start(spec, pinning)) {
            Histogram waits =
                    SteadyLoad.run(
                            server.port(),
                            new Workload(Command.SET, 1, CLIENTS, 3, effort.keys()),
                            length());
            return new ColdStartResult(
                    spec.name(),
                    member,
                    server.startNanos() / 1e9,
                    waits.getValueAtPercentile(50) / 1e6,
                    waits.getValueAtPercentile(99) / 1e6,
                    waits.getMaxValue() / 1e6);
        }
    }
}
