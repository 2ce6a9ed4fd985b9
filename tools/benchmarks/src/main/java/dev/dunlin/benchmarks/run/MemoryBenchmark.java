// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import dev.dunlin.benchmarks.load.Command;
import dev.dunlin.benchmarks.load.LoadGenerator;
import dev.dunlin.benchmarks.load.Workload;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.server.ServerProcess;
import dev.dunlin.benchmarks.server.ServerSpec;
import java.io.IOException;
import java.time.Duration;

/// Measures the bytes per key, or element, beyond the payload that a client asked to store.
///
/// The baseline is the server after a load that leaves no keys behind, so that
/// code, threads and buffers which any load brings in are not counted as data.
public final class MemoryBenchmark {
    private static final Duration CLIENTS_GONE_MAX = Duration.ofSeconds(30);

    private final Pinning pinning;
    private final Effort effort;

    /// A test for servers that run where `pinning` says.
    public MemoryBenchmark(Pinning pinning, Effort effort) {
        this.pinning = pinning;
        this.effort = effort;
    }

    /// {@return the memory of a server started for this}
    ///
    /// @param items how many keys, or elements of the one key
    /// @throws IOException also when the server does not have every key afterwards
    public MemoryResult run(ServerSpec spec, DataSet data, long items)
            throws IOException, InterruptedException {
        try (var server = ServerProcess.start(spec, pinning)) {
            Workload oneKey = Workload.filling(Command.SET, data.valueBytes(), 1);
            try (var generator = new LoadGenerator(server.port(), oneKey)) {
                generator.measure(
                        effort.warmUp(), Duration.ZERO, new WindowMeter(server.pid(), pinning));
            }
            server.flush();
            awaitClientsGone(server);
            long usedBase = server.usedBytes();
            long residentBase = server.residentBytes();
            server.fill(
                    Workload.filling(
                            data.loader(), data.valueBytes(), items * data.requestsPerItem()));
            awaitClientsGone(server);
            long stored = Long.parseLong(server.control().ask("DBSIZE"));
            if (stored != data.keys(items)) {
                throw new IOException(
                        spec.name() + " has " + stored + " keys of " + data.keys(items));
            }
            return new MemoryResult(
                    spec.name(),
                    data,
                    items,
                    usedBase,
                    server.usedBytes(),
                    residentBase,
                    server.residentBytes());
        }
    }

    /// Waits until the connections of the load are closed, whose buffers must count neither as baseline nor as data.
    private static void awaitClientsGone(ServerProcess server) throws IOException {
        if (!server.control().awaitInfo("clients", "connected_clients", "1", CLIENTS_GONE_MAX)) {
            throw new IOException(server.name() + " still counts closed connections");
        }
    }
}
