// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import dev.dunlin.benchmarks.load.Command;
import dev.dunlin.benchmarks.load.Workload;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import dev.dunlin.benchmarks.server.Shard;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Measures a shard in lossless mode: with `always` beside peers whose clients call WAITAOF, and with `everysec` beside asynchronous mode.
///
/// The shard requires two copies, so a replica that is dropped ends the test instead of making it faster.
final class LosslessBenchmark {
    private static final int VALUE_BYTES = 64;

    private final Pinning pinning;
    private final Effort effort;
    private final Report report;
    private final int clients;
    private final List<Shard> shards = new ArrayList<>();

    LosslessBenchmark(Pinning pinning, Effort effort, Report report, int clients) {
        this.pinning = pinning;
        this.effort = effort.withReplicas();
        this.report = report;
        this.clients = clients;
    }

    /// @param specs the servers, the judged one last
    List<DurableWrites> run(List<ServerSpec> specs) throws IOException, InterruptedException {
        ServerSpec judged = specs.getLast();
        report.note("");
        if (!knows(judged, "client|durability")) {
            report.note("lossless: skipped, because " + judged.name() + " has no lossless mode");
            return List.of();
        }
        List<DurableWrites> results = new ArrayList<>();
        try {
            results.add(besideWaitAof(specs.subList(0, specs.size() - 1), judged));
            closeShards();
            results.addAll(besideAsync(judged));
        } finally {
            closeShards();
        }
        return results;
    }

    private DurableWrites besideWaitAof(List<ServerSpec> peers, ServerSpec judged)
            throws IOException, InterruptedException {
        List<ServerProcess> waiting = new ArrayList<>();
        for (ServerSpec peer : peers) {
            if (knows(peer, "waitaof")) {
                waiting.add(form(peer, "always").primary());
            } else {
                report.note(peer.name() + " is left out, because it has no WAITAOF");
            }
        }
        form(judged, "always").makeLossless();
        report.note(
                "one replica, appendfsync always: SET and WAITAOF 1 1, beside SET in lossless mode");
        return new DurableWrites(
                "always", measure(Set.copyOf(waiting), List.of(Command.SET), 1).getFirst());
    }

    private List<DurableWrites> besideAsync(ServerSpec judged)
            throws IOException, InterruptedException {
        form(new ServerSpec("async", judged.command()), "everysec");
        form(new ServerSpec("lossless", judged.command()), "everysec").makeLossless();
        report.note("");
        report.note("one replica, appendfsync everysec: both modes of " + judged.name());
        return measure(Set.of(), List.of(Command.SET, Command.GET), 16).stream()
                .map(result -> new DurableWrites("everysec", result))
                .toList();
    }

    private List<ThroughputResult> measure(
            Set<ServerProcess> waiting, List<Command> commands, int pipeline) throws IOException {
        List<ServerProcess> primaries = shards.stream().map(Shard::primary).toList();
        List<Workload> cells =
                Grid.cross(
                        commands,
                        List.of(pipeline),
                        List.of(clients),
                        List.of(VALUE_BYTES),
                        effort.keys());
        return new ThroughputBenchmark(primaries, waiting, pinning, effort).runAll(cells, report);
    }

    private boolean knows(ServerSpec spec, String command)
            throws IOException, InterruptedException {
        try (var server = ServerProcess.start(spec, pinning)) {
            return server.control().knows(command);
        }
    }

    private Shard form(ServerSpec spec, String appendfsync)
            throws IOException, InterruptedException {
        var shard = new Shard();
        shards.add(shard);
        shard.form(spec, pinning, PersistenceTests.appendOnly(appendfsync));
        return shard;
    }

    private void closeShards() throws IOException {
        while (!shards.isEmpty()) {
            shards.removeLast().close();
        }
    }
}
