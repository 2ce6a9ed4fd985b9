// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A server as a child process. Every change returns only when the kernel shows it.
final class LocalProcess implements NodeProcess {
    private static final Duration SIGNAL_MAX = Duration.ofSeconds(20);

    private final List<String> command;
    private final Path dir;
    private final RunDirectory run;
    private volatile @Nullable Process process;
    private volatile long serverPid;

    /// @param dir the working directory, which gets the log
    LocalProcess(List<String> command, Path dir, RunDirectory run) {
        this.command = List.copyOf(command);
        this.dir = dir;
        this.run = run;
    }

    @Override
    public void start() {
        Process started = run.start(command, dir, dir.resolve("node.log"));
        serverPid = started.pid();
        process = started;
    }

    @Override
    public void adoptServerPid(long pid) {
        Process current = process;
        if (pid != serverPid && current != null && current.isAlive()) {
            if (current.descendants().noneMatch(child -> child.pid() == pid)) {
                throw new HarnessException(
                        "a foreign process " + pid + " serves the port of " + dir);
            }
            serverPid = pid;
            run.addProcess(pid);
        }
    }

    @Override
    public long pid() {
        return serverPid;
    }

    @Override
    public boolean isRunning() {
        Process current = process;
        return current != null && current.isAlive() && ProcStat.alive(serverPid);
    }

    @Override
    public void kill() {
        Process current = process;
        if (current != null) {
            Shell.killTree(current);
            await(
                    "end",
                    () ->
                            !current.isAlive()
                                    && (serverPid == current.pid() || !ProcStat.alive(serverPid)));
            process = null;
        }
    }

    @Override
    public void pause() {
        Shell.run("kill", "-STOP", Long.toString(serverPid));
        // A process that waits for a stalled disk (D) stops before it runs again.
        await("stop", () -> "TDZ".indexOf(state()) >= 0);
    }

    @Override
    public void resume() {
        Shell.attempt("", "kill", "-CONT", Long.toString(serverPid));
        await("continue", () -> state() != 'T');
    }

    @Override
    public String log() {
        try {
            return new String(Files.readAllBytes(dir.resolve("node.log")), StandardCharsets.UTF_8);
        } catch (IOException _) {
            return "";
        }
    }

    private char state() {
        return ProcStat.of(serverPid).map(ProcStat::state).orElse('Z');
    }

    private void await(String what, BooleanSupplier condition) {
        if (!Cluster.await(SIGNAL_MAX, Duration.ofMillis(1), condition)) {
            throw new HarnessException("process " + serverPid + " of " + dir + " does not " + what);
        }
    }
}
