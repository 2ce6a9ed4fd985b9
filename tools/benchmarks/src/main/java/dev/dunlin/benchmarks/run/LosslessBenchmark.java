// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import dev.dunlin.benchmarks.load.Command;
import dev.dunlin.benchmarks.load.Workload;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import dev.dunlin.benchmarks.server.Shard;
import dev.dunlin.benchmarks.server.SlowDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Measures a shard in lossless mode: writes at the strength `disk`, reads beside writes on a slow disk, and the strength `memory`.
///
/// The shard requires two copies, so a replica that is dropped ends the test instead of making it faster.
final class LosslessBenchmark {
    private static final int VALUE_BYTES = 64;
    private static final List<Integer> CLIENTS = List.of(1, 16, 200);
    private static final int PIPELINED_CLIENTS = 50;
    private static final int PIPELINE = 16;

    /// The rounds of all tables.
    record Result(List<DurableWrites> writes, List<SlowDiskReads> reads) {
        static final Result NONE = new Result(List.of(), List.of());
    }

    private final Pinning pinning;
    private final Effort effort;
    private final Report report;
    private final List<Shard> shards = new ArrayList<>();

    /// The primaries that sync each write, the judged one last.
    private final List<ServerProcess> syncing = new ArrayList<>();

    private final List<Contender> waitingPeers = new ArrayList<>();
    private final List<Contender> otherBuilds = new ArrayList<>();
    private final List<Contender> asyncPeers = new ArrayList<>();

    LosslessBenchmark(Pinning pinning, Effort effort, Report report) {
        this.pinning = pinning;
        this.effort = effort.withReplicas().withShortTurns();
        this.report = report;
    }

    /// @param specs the servers, the judged one last
    /// @param clients the numbers of clients that write, or none for the usual ones
    Result run(List<ServerSpec> specs, List<Integer> clients)
            throws IOException, InterruptedException {
        ServerSpec judged = specs.getLast();
        report.note("");
        if (!ServerProcess.isDunlin(judged)) {
            report.note("lossless: skipped, because " + judged.name() + " has no lossless mode");
            return Result.NONE;
        }
        try (var disk = new SlowDisk()) {
            try {
                disk.build();
            } catch (IOException e) {
                report.note("reads on a slow disk are left out: " + e.getMessage());
            }
            try {
                return measure(specs, clients.isEmpty() ? CLIENTS : clients, disk);
            } finally {
                closeShards();
            }
        }
    }

    /// Measures what request ids cost at the strength `disk`, and compares requests without ids with those of other builds.
    ///
    /// @param specs the servers, the judged one last
    List<DurableWrites> runWithIds(List<ServerSpec> specs)
            throws IOException, InterruptedException {
        report.note("");
        if (!ServerProcess.isDunlin(specs.getLast())) {
            report.note("once: skipped, because " + specs.getLast().name() + " has no request ids");
            return List.of();
        }
        try {
            List<Contender> plain = new ArrayList<>();
            for (ServerSpec spec : specs) {
                if (!ServerProcess.isDunlin(spec)) {
                    continue;
                }
                Shard shard = formSyncing(spec);
                shard.makeLossless();
                plain.add(Contender.of(shard.primary()));
            }
            for (Shard shard : shards) {
                shard.awaitWarm();
            }
            return compareIds(plain);
        } finally {
            closeShards();
        }
    }

    private List<DurableWrites> compareIds(List<Contender> plain) throws IOException {
        List<Workload> cells = new ArrayList<>();
        cells.add(
                new Workload(Command.SET, PIPELINE, PIPELINED_CLIENTS, VALUE_BYTES, effort.keys()));
        CLIENTS.reversed()
                .forEach(count ->
                        cells.add(new Workload(Command.SET, 1, count, VALUE_BYTES, effort.keys())));
        List<ThroughputResult> results = new ArrayList<>();
        if (plain.size() > 1) {
            report.note("one replica, strength disk, without ids, beside other builds");
            results.addAll(new ThroughputBenchmark(pinning, effort, plain).runAll(cells, report));
        }
        report.note("one replica, strength disk, with ids, beside the same requests without");
        var withIds = new Contender("with ids", plain.getLast().server(), Command.SET_ONCE);
        results.addAll(
                new ThroughputBenchmark(pinning, effort, List.of(plain.getLast(), withIds))
                        .runAll(cells, report));
        return results.stream().map(result -> new DurableWrites("always", result)).toList();
    }

    private void closeShards() throws IOException {
        for (Shard shard : shards.reversed()) {
            shard.close();
        }
    }

    private Result measure(List<ServerSpec> specs, List<Integer> clients, SlowDisk disk)
            throws IOException, InterruptedException {
        for (ServerSpec other : specs.subList(0, specs.size() - 1)) {
            addOther(disk.under(other));
            if (!ServerProcess.isDunlin(other)) {
                asyncPeers.add(Contender.of(form(other, "everysec").primary()));
            }
        }
        Shard lossless = formSyncing(disk.under(specs.getLast()));
        lossless.makeLossless();
        Contender judged = Contender.of(lossless.primary());
        var async = new Contender("async mode", form(specs.getLast(), "everysec").primary(), null);
        for (Shard shard : shards) {
            shard.awaitWarm();
        }

        List<DurableWrites> writes = new ArrayList<>(diskStrength(async, judged, clients));
        writes.addAll(besideAsyncPeers(judged, "disk", "always"));
        List<SlowDiskReads> reads = disk.isBuilt() ? reads(disk) : List.of();
        lossless.configure("appendfsync", "everysec");
        writes.addAll(memoryStrength(async, judged));
        writes.addAll(besideAsyncPeers(judged, "memory", "everysec"));
        return new Result(writes, reads);
    }

    private void addOther(ServerSpec spec) throws IOException, InterruptedException {
        Shard shard = formSyncing(spec);
        ServerProcess primary = shard.primary();
        if (primary.control().knows("client|durability")) {
            shard.makeLossless();
            otherBuilds.add(Contender.of(primary));
        } else if (primary.control().knows("waitaof")) {
            waitingPeers.add(new Contender(spec.name() + " each", primary, Command.SET_WAITAOF));
            waitingPeers.add(
                    new Contender(spec.name() + " shared", primary, Command.SET_SHARED_WAITAOF));
        } else {
            report.note(spec.name() + " is left out of the writes, because it has no WAITAOF");
        }
    }

    /// All contenders take turns in the same rounds, which are then shown as one table for each comparison.
    private List<DurableWrites> diskStrength(
            Contender async, Contender judged, List<Integer> clients) throws IOException {
        List<Contender> all = new ArrayList<>(waitingPeers);
        all.addAll(otherBuilds);
        all.addAll(List.of(async, judged));
        var test = new ThroughputBenchmark(pinning, effort, all);
        List<ThroughputResult> cells = new ArrayList<>();
        // Most clients come first, because they warm a JVM up soonest.
        for (int count : clients.stream().sorted(Comparator.reverseOrder()).toList()) {
            var cell = new Workload(Command.SET, 1, count, VALUE_BYTES, effort.keys());
            cells.addFirst(cells.isEmpty() ? test.run(cell) : test.runWarm(cell));
        }
        List<DurableWrites> tables = new ArrayList<>();
        tables.addAll(table("WAITAOF 1 1, for each SET or shared by all", waitingPeers, cells));
        tables.addAll(table("other builds", otherBuilds, cells));
        tables.addAll(table("async mode with appendfsync everysec", List.of(async), cells));
        return tables;
    }

    private List<DurableWrites> table(
            String beside, List<Contender> others, List<ThroughputResult> cells) {
        if (others.isEmpty()) {
            return List.of();
        }
        report.note("");
        report.note("one replica, strength disk (appendfsync always), beside " + beside);
        report.throughputHead();
        List<DurableWrites> rows = new ArrayList<>();
        for (ThroughputResult cell : cells) {
            ThroughputResult row = cell.beside(others.stream().map(Contender::name).toList());
            report.throughput(row, effort.rounds());
            rows.add(new DurableWrites("always", row));
        }
        return rows;
    }

    private List<SlowDiskReads> reads(SlowDisk disk) throws IOException, InterruptedException {
        disk.slowDown();
        List<SlowDiskReads> reads = new SlowDiskReadBenchmark(effort).run(syncing);
        disk.recover();
        new PersistenceReport(report).slowDiskReads(reads);
        return reads;
    }

    private List<DurableWrites> memoryStrength(Contender async, Contender judged)
            throws IOException {
        report.note("");
        report.note("one replica, strength memory (appendfsync everysec), beside async mode");
        List<Workload> cells =
                Grid.cross(
                        List.of(Command.SET, Command.GET),
                        List.of(PIPELINE),
                        List.of(PIPELINED_CLIENTS),
                        List.of(VALUE_BYTES),
                        effort.keys());
        return new ThroughputBenchmark(pinning, effort, List.of(async, judged))
                .runAll(cells, report).stream()
                        .map(result -> new DurableWrites("everysec", result))
                        .toList();
    }

    /// Measures what a user of Redis pays for lossless mode.
    private List<DurableWrites> besideAsyncPeers(
            Contender judged, String strength, String appendfsync) throws IOException {
        if (asyncPeers.isEmpty()) {
            return List.of();
        }
        report.note("");
        report.note(
                "one replica, strength "
                        + strength
                        + ", beside peers in async mode with appendfsync everysec");
        List<Workload> cells =
                List.of(
                        new Workload(
                                Command.SET,
                                PIPELINE,
                                PIPELINED_CLIENTS,
                                VALUE_BYTES,
                                effort.keys()),
                        new Workload(Command.SET, 1, PIPELINED_CLIENTS, VALUE_BYTES, effort.keys()),
                        new Workload(Command.SET, 1, 1, VALUE_BYTES, effort.keys()),
                        new Workload(
                                Command.GET,
                                PIPELINE,
                                PIPELINED_CLIENTS,
                                VALUE_BYTES,
                                effort.keys()));
        List<Contender> all = new ArrayList<>(asyncPeers);
        all.add(judged);
        return new ThroughputBenchmark(pinning, effort, all)
                .runAll(cells, report).stream()
                        .map(result -> new DurableWrites(appendfsync, result))
                        .toList();
    }

    private Shard formSyncing(ServerSpec spec) throws IOException, InterruptedException {
        Shard shard = form(spec, "always");
        syncing.add(shard.primary());
        return shard;
    }

    private Shard form(ServerSpec spec, String appendfsync)
            throws IOException, InterruptedException {
        var shard = new Shard();
        shards.add(shard);
        Map<String, String> directives = DeployedBenchmark.directives(ServerProcess.isDunlin(spec));
        directives.put("appendfsync", appendfsync);
        shard.form(spec, pinning, directives);
        return shard;
    }
}
