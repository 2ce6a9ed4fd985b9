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
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Measures servers as the Helm chart runs them: cluster mode, an append-only file with `everysec`, `maxmemory`, a replica, and epoll.
///
/// The primary has one core. The replica shares the other with the load generator. Files are rewritten only between rounds.
public final class DeployedBenchmark {
    private static final String MAXMEMORY = "2gb";
    private static final int CLIENTS = 50;
    private static final int FIXED_RATE_CLIENTS = 25;
    private static final int MIXED_VALUE_BYTES = 256;

    /// The cache of the mixed workload holds one key in so many.
    private static final int MIXED_ROOM_PART = 10;

    /// Large values get fewer keys, so that they take no more than this.
    private static final long DATA_BYTES_MAX = 256L << 20;

    private final Pinning pinning;
    private final Effort effort;
    private final Report report;

    public DeployedBenchmark(Pinning pinning, Effort effort, Report report) {
        this.pinning = pinning;
        this.effort = effort.withReplicas();
        this.report = report;
    }

    /// {@return SET and GET with values from 64 bytes to 1 MiB}
    public static List<Workload> usualCells(long keys) {
        List<Workload> cells = new ArrayList<>();
        List<Command> commands = List.of(Command.SET, Command.GET);
        List<Integer> clients = List.of(CLIENTS);
        cells.addAll(Grid.cross(commands, List.of(16, 1), clients, List.of(64), keys));
        cells.addAll(Grid.cross(commands, List.of(16), clients, List.of(1024), keys));
        cells.addAll(
                Grid.cross(
                        commands,
                        List.of(1),
                        clients,
                        List.of(16 << 10, Workload.VALUE_BYTES_MAX),
                        keys));
        return cells;
    }

    /// @param specs the servers, the judged one last
    /// @param whole whether the mixed workload and the latency at a fixed rate follow the cells
    public List<ThroughputResult> run(List<ServerSpec> specs, List<Workload> cells, boolean whole)
            throws IOException, InterruptedException {
        List<Shard> shards = new ArrayList<>();
        try {
            for (ServerSpec spec : specs) {
                shards.add(new Shard());
                shards.getLast()
                        .formWithReplica(spec, pinning, directives(ServerProcess.isDunlin(spec)));
            }
            return measure(shards.stream().map(Shard::primary).toList(), cells, whole);
        } finally {
            for (Shard shard : shards) {
                shard.close();
            }
        }
    }

    /// {@return the directives of a deployed node of Dunlin, or of a peer}
    public static Map<String, String> directives(boolean dunlin) {
        Map<String, String> directives = new HashMap<>(PersistenceTests.appendOnly("everysec"));
        directives.put("maxmemory", MAXMEMORY);
        // A replica that lags within a round must not be dropped, or its primary would get faster.
        directives.put("client-output-buffer-limit", "replica 4gb 0 0");
        if (dunlin) {
            // Earlier releases prefer io_uring, which containers usually forbid.
            directives.put("io-transport", "epoll");
        }
        return directives;
    }

    private List<ThroughputResult> measure(
            List<ServerProcess> primaries, List<Workload> cells, boolean whole) throws IOException {
        var test = new ThroughputBenchmark(primaries, pinning, effort);
        report.note("");
        report.note(
                "deployed: cluster mode, appendfsync everysec, maxmemory, epoll, and a replica on the generator's core");
        List<ThroughputResult> results =
                test.runAll(
                        cells.stream().map(DeployedBenchmark::withLimitedData).toList(), report);
        if (whole) {
            report.note("at a fixed rate; latencies count from when a request was due");
            add(
                    results,
                    test.runAtFixedRate(
                            new Workload(Command.SET, 1, FIXED_RATE_CLIENTS, 64, effort.keys())));
            report.note("90 % GET, 10 % SET with a TTL, Zipf keys, room for a tenth of them");
            for (ServerProcess primary : primaries) {
                limitMemory(primary);
            }
            add(
                    results,
                    test.run(
                            new Workload(
                                    Command.MIXED, 16, CLIENTS, MIXED_VALUE_BYTES, effort.keys())));
            for (ServerProcess primary : primaries) {
                report.note(
                        "      "
                                + primary.name()
                                + " evicted "
                                + primary.control().info("stats", "evicted_keys")
                                + " keys");
            }
        }
        return results;
    }

    private static Workload withLimitedData(Workload cell) {
        long keys = Math.min(cell.keys(), DATA_BYTES_MAX / cell.valueBytes());
        return new Workload(
                cell.command(), cell.pipeline(), cell.clients(), cell.valueBytes(), keys);
    }

    private void add(List<ThroughputResult> results, ThroughputResult result) {
        results.add(result);
        report.throughput(result, effort.rounds());
    }

    /// Fills the cache, and sets `maxmemory` to what it uses then.
    private void limitMemory(ServerProcess primary) throws IOException {
        primary.flush();
        long room = Math.max(1, effort.keys() / MIXED_ROOM_PART);
        try (var generator =
                primary.connect(new Workload(Command.SET, 16, CLIENTS, MIXED_VALUE_BYTES, room))) {
            generator.sendAll();
            primary.settle();
            long counted =
                    primary.usedBytes()
                            - Long.parseLong(
                                    primary.control().info("memory", "mem_not_counted_for_evict"));
            primary.control()
                    .ask(
                            "CONFIG",
                            "SET",
                            "maxmemory-policy",
                            "allkeys-lru",
                            "maxmemory",
                            Long.toString(counted));
        }
    }
}
