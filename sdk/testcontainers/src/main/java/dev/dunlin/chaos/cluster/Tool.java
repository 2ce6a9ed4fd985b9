// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.time.Duration;

/// A background program that ends with the run, such as clusterctl. Thread: any.
public final class Tool implements AutoCloseable {
    private final Process process;
    private final String name;

    Tool(Process process, String name) {
        this.process = process;
        this.name = name;
    }

    /// Sends a signal such as `STOP`; does nothing if the program has ended.
    public void signal(String signal) {
        if (process.isAlive()) {
            Shell.attempt("", "kill", "-" + signal, Long.toString(process.pid()));
        }
    }

    /// {@return whether it still runs}
    public boolean isAlive() {
        return process.isAlive();
    }

    /// {@return the most resident memory that it has had; 0 when it is gone}
    public long peakResidentBytes() {
        return ProcStat.statusBytes(process.pid(), "VmHWM");
    }

    /// {@return its exit code} Throws `HarnessException` if it still runs after `limit`.
    public int await(Duration limit) {
        if (!Cluster.await(limit, () -> !process.isAlive())) {
            throw new HarnessException(name + " still runs after " + limit.toSeconds() + " s");
        }
        return process.exitValue();
    }

    /// Kills the program and its children.
    @Override
    public void close() {
        Shell.killTree(process);
    }
}
