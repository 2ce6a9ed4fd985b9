// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import dev.dunlin.benchmarks.load.Command;
import dev.dunlin.benchmarks.load.Workload;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.server.ServerSpec;
import dev.dunlin.benchmarks.server.Shard;
import java.io.IOException;
import java.util.List;

/// Measures SET and GET on the primary port of a shard with three nodes: at the primary, and through a replica that relays.
public final class RelayBenchmark {
    private static final int NODE_TIMEOUT_MS = 15_000;
    private static final int PIPELINE = 16;
    private static final int CLIENTS = 50;
    private static final int VALUE_BYTES = 64;

    private RelayBenchmark() {}

    /// {@return one result for each command}
    public static List<ThroughputResult> run(
            ServerSpec dunlin, Pinning pinning, Effort effort, Report report)
            throws IOException, InterruptedException {
        try (var direct = new Shard();
                var relayed = new Shard()) {
            direct.formWithFailover(
                    new ServerSpec("direct", dunlin.command()), pinning, NODE_TIMEOUT_MS);
            direct.loadPrimaryPort(false);
            relayed.formWithFailover(
                    new ServerSpec("relayed", dunlin.command()), pinning, NODE_TIMEOUT_MS);
            relayed.loadPrimaryPort(true);
            var test =
                    new ThroughputBenchmark(
                            List.of(direct.primary(), relayed.primary()),
                            pinning,
                            effort.withReplicas());
            report.note("");
            report.note("the primary port; the relay and both replicas share the generator's core");
            return test.runAll(
                    List.of(
                            new Workload(
                                    Command.SET, PIPELINE, CLIENTS, VALUE_BYTES, effort.keys()),
                            new Workload(
                                    Command.GET, PIPELINE, CLIENTS, VALUE_BYTES, effort.keys())),
                    report);
        }
    }
}
