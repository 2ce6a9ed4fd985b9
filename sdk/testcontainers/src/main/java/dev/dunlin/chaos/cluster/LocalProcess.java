// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A server as a child process.
final class LocalProcess implements NodeProcess {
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
    public void signal(String name) {
        Shell.attempt("", "kill", "-" + name, Long.toString(serverPid));
    }

    @Override
    public String log() {
        try {
            return new String(Files.readAllBytes(dir.resolve("node.log")), StandardCharsets.UTF_8);
        } catch (IOException _) {
            return "";
        }
    }
}
