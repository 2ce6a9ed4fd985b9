// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// One node: its server, its files and its clock. Every method returns only when the change has happened.
///
/// Thread: any; changes of one node run one at a time.
public final class ChaosNode {
    private final String name;
    private final InetSocketAddress address;
    private final Path dataDir;
    private final NodeProcess process;
    private final @Nullable PrivateDisk disk;
    private final @Nullable FakeClock clock;
    private volatile boolean expectedToRun;

    /// For implementations of [Target].
    public ChaosNode(
            String name,
            InetSocketAddress address,
            Path dataDir,
            NodeProcess process,
            @Nullable PrivateDisk disk,
            @Nullable FakeClock clock) {
        this.name = name;
        this.address = address;
        this.dataDir = dataDir;
        this.process = process;
        this.disk = disk;
        this.clock = clock;
    }

    /// {@return its name, such as `n1`}
    public String name() {
        return name;
    }

    /// {@return where clients connect}
    public InetSocketAddress address() {
        return address;
    }

    /// {@return the directory that holds only the server's files, and is kept across restarts}
    public Path dataDir() {
        return dataDir;
    }

    /// {@return all its output so far, over all restarts}
    public String log() {
        return process.log();
    }

    /// {@return its disk; see [ClusterSettings#withDisks]}
    public PrivateDisk disk() {
        if (disk == null) {
            throw new HarnessException(name + " has no private disk; use withDisks()");
        }
        return disk;
    }

    /// Shifts its wall clock against the real one, within a second and across restarts; see [ClusterSettings#withFakeClock].
    public void setClockOffset(Duration offset) {
        if (clock == null) {
            throw new HarnessException(name + " has no fake clock; use withFakeClock()");
        }
        clock.set(offset);
    }

    /// Starts the server. It does not have to serve clients yet when this returns.
    public synchronized void start() {
        if (isRunning()) {
            throw new HarnessException(name + " runs already");
        }
        process.start();
        expectedToRun = true;
    }

    /// {@return whether its process exists, paused or not}
    public boolean isRunning() {
        return process.isRunning();
    }

    /// {@return whether the harness has started it and has not killed it since}
    public boolean isExpectedToRun() {
        return expectedToRun;
    }

    /// Kills the server; does nothing if it is gone. A frozen disk is thawed, because a process that waits for it cannot end.
    public synchronized void kill() {
        expectedToRun = false;
        if (disk != null) {
            disk.thaw();
        }
        process.kill();
    }

    /// Stops the server with SIGTERM, as a service manager does. It is killed if it has not ended within `limit`.
    ///
    /// @return whether it ended by itself
    public synchronized boolean stop(Duration limit) {
        expectedToRun = false;
        if (isRunning()) {
            process.signal("TERM");
        }
        boolean ended = Cluster.await(limit, () -> !isRunning());
        kill();
        return ended;
    }

    /// Pauses the server.
    public synchronized void pause() {
        if (!isRunning()) {
            throw new HarnessException(name + " is not running");
        }
        process.pause();
    }

    /// Resumes the server; does nothing if it is gone or not paused.
    public synchronized void resume() {
        if (isRunning()) {
            process.resume();
        }
    }

    /// {@return the CPU time that it has used; none when it is gone}
    public Duration processorTime() {
        return ProcessHandle.of(pid())
                .flatMap(handle -> handle.info().totalCpuDuration())
                .orElse(Duration.ZERO);
    }

    /// {@return its resident memory; 0 when it is gone}
    public long residentBytes() {
        return ProcStat.statusBytes(pid(), "VmRSS");
    }

    synchronized void adoptServerPid(long pid) {
        process.adoptServerPid(pid);
    }

    long pid() {
        return process.pid();
    }

    @Override
    public String toString() {
        return name;
    }
}
