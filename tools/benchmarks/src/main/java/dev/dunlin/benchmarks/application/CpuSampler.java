// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.application;

import dev.dunlin.benchmarks.os.ProcessCpu;
import dev.dunlin.benchmarks.server.Cluster;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// Reads the CPU time of all nodes of a cluster, with that of forked children and of nodes that have ended.
///
/// Thread: one at a time.
final class CpuSampler {
    record Used(long nanos, long compilerNanos) {}

    private final Cluster cluster;
    private long lastNanos;
    private ProcessCpu lastCompilers = new ProcessCpu(Map.of());

    /// Call this before the nodes start.
    CpuSampler(Cluster cluster) throws IOException {
        this.cluster = cluster;
        lastNanos = ProcessCpu.endedChildrenNanos();
    }

    /// Leaves out what the nodes have used until now.
    void skip() throws IOException {
        var _ = next();
    }

    /// {@return what the nodes have used since the last call}
    Used next() throws IOException {
        long nanos = ProcessCpu.endedChildrenNanos();
        Map<Long, Long> threads = new HashMap<>();
        for (long pid : cluster.pids()) {
            nanos += ProcessCpu.totalNanos(pid);
            threads.putAll(ProcessCpu.ofCompilers(pid).nanosByThread());
        }
        var compilers = new ProcessCpu(threads);
        var used = new Used(nanos - lastNanos, compilers.nanosSince(lastCompilers));
        lastNanos = nanos;
        lastCompilers = compilers;
        return used;
    }
}
