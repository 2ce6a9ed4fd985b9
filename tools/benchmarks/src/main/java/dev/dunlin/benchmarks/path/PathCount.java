// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.path;

import static java.util.Objects.requireNonNull;

import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.path.Turn.Call;
import dev.dunlin.benchmarks.run.DeployedBenchmark;
import dev.dunlin.benchmarks.run.Report;
import dev.dunlin.benchmarks.server.ControlClient;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import dev.dunlin.benchmarks.server.Shard;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/// Counts the code that single requests run through on a deployed Dunlin shard. It measures no time.
///
/// Some turns also run a timer. So each request is repeated, and the most frequent sequence of calls is reported.
public final class PathCount {
    private static final int REQUESTS = 150;

    /// Each request gets a turn of its own on the replica too, and a slow write to the file affects only few.
    private static final long PAUSE_NS = 20_000_000;

    private static final String[] GET = {"GET", "key"};
    private static final String[] SET = {"SET", "key", "v".repeat(64), "EX", "3600"};
    private static final String ROW = "%-16s %6s %8s %7s %6s %9s %7s %13s %12s";

    /// The content of the result file.
    public record Result(List<Trace> traces) {}

    /// @param calls the methods in the order in which they were entered
    public record Trace(String server, String request, List<String> calls) {}

    private final Report report;
    private final boolean tls;
    private final List<Trace> results = new ArrayList<>();

    /// @param tls whether a request over TLS is counted too
    public PathCount(Report report, boolean tls) {
        this.report = report;
        this.tls = tls;
    }

    /// @param specs launchers of Dunlin
    public Result run(List<ServerSpec> specs) throws IOException, InterruptedException {
        for (ServerSpec spec : specs) {
            try (var traces = new Traces();
                    var shard = new Shard()) {
                shard.formWithReplica(
                        traces.traced(spec), Pinning.none(), DeployedBenchmark.directives(true));
                report.title(
                        ROW,
                        spec.name(),
                        "calls",
                        "methods",
                        "Dunlin",
                        "Netty",
                        "bytecode",
                        "clocks",
                        "system calls",
                        "equal turns");
                countAll(traces, shard.primary());
            }
        }
        return new Result(results);
    }

    private void countAll(Traces traces, ServerProcess primary) throws IOException {
        ControlClient client = primary.control();
        client.ask(SET);
        count("GET", traces, primary, client, GET);
        count("SET EX", traces, primary, client, SET);
        count("SET EX, replica", traces, requireNonNull(primary.replica()), client, SET);
        if (tls) {
            try (ControlClient secure = primary.connectOverTls()) {
                count("GET, TLS", traces, primary, secure, GET);
            }
        }
    }

    private void count(
            String label, Traces traces, ServerProcess node, ControlClient client, String[] request)
            throws IOException {
        int before = traces.turns(node).size();
        for (int i = 0; i < REQUESTS; i++) {
            client.ask(request);
            LockSupport.parkNanos(PAUSE_NS);
        }
        Map<String, Integer> seen = new HashMap<>();
        traces.turns(node).stream().skip(before).forEach(line -> seen.merge(line, 1, Integer::sum));
        if (seen.isEmpty()) {
            throw new IOException(node.name() + " has recorded no turn for " + label);
        }
        var usual = Collections.max(seen.entrySet(), Map.Entry.comparingByValue());
        Turn turn = Turn.parse(usual.getKey());
        report.line(
                ROW,
                label,
                turn.calls().size(),
                turn.methods(""),
                turn.methods("dev.dunlin."),
                turn.methods("io.netty."),
                turn.codeBytes(),
                turn.count(Call::readsClock),
                turn.count(Call::isSystemCall),
                usual.getValue() + " of " + REQUESTS);
        results.add(
                new Trace(node.name(), label, turn.calls().stream().map(Call::method).toList()));
    }
}
