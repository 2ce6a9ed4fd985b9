// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/// How a target runs the server of one node. [ChaosNode] makes one change at a time, and each returns only when the kernel
/// shows it.
public interface NodeProcess {
    /// Starts the server.
    void start();

    /// Does nothing if the server is gone.
    void kill();

    /// Sends a signal such as `STOP`; does nothing if the server is gone.
    void signal(String name);

    /// {@return whether the process exists} It is called often.
    boolean isRunning();

    /// {@return the process that serves, or served last, as this machine numbers it}
    long pid();

    /// {@return all output so far, over all restarts}
    String log();

    /// Takes the process id that the server reports. It differs from the started one when a launcher keeps running.
    default void adoptServerPid(long pid) {}

    /// Stops the process.
    default void pause() {
        signal("STOP");
        // A process that waits for a stalled disk (D) stops before it runs again.
        await("stop", () -> "TDZ".indexOf(state()) >= 0);
    }

    /// Continues the process.
    default void resume() {
        signal("CONT");
        await("continue", () -> state() != 'T');
    }

    /// Waits for a change of the process, and fails after 30 s.
    default void await(String what, BooleanSupplier condition) {
        if (!Cluster.await(Duration.ofSeconds(30), Duration.ofMillis(2), condition)) {
            throw new HarnessException("process " + pid() + " does not " + what);
        }
    }

    private char state() {
        return ProcStat.of(pid()).map(ProcStat::state).orElse('Z');
    }
}
