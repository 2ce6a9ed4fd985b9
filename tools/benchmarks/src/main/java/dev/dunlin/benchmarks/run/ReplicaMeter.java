// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.run;

import dev.dunlin.benchmarks.os.ProcessCpu;
import dev.dunlin.benchmarks.server.ServerProcess;
import java.io.IOException;
import java.util.Map;

/// Reads the CPU time of a server's replica, from before a load until the replica has applied all of it.
final class ReplicaMeter {
    private final ServerProcess server;
    private final ProcessCpu before;

    ReplicaMeter(ServerProcess server) throws IOException {
        this.server = server;
        before = read();
    }

    /// Waits for the replica, and lets both nodes finish their disk work.
    ///
    /// @return microseconds of the replica's CPU time for each operation; 0 without a replica
    double finish(long operations) throws IOException {
        server.awaitReplica();
        long nanos = read().nanosSince(before);
        server.settle();
        return nanos / 1e3 / Math.max(1, operations);
    }

    private ProcessCpu read() throws IOException {
        ServerProcess replica = server.replica();
        return replica == null ? new ProcessCpu(Map.of()) : ProcessCpu.of(replica.pid());
    }
}
