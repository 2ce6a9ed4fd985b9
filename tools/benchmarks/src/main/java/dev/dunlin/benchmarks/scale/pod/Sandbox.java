// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.scale.pod;

import dev.dunlin.benchmarks.server.Directories;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/// Owns the processes, control groups and files of one set-up, so that they can be removed while a scenario hangs.
///
/// Thread: any. The lock keeps a scenario from starting a process after [#destroy].
public final class Sandbox {
    /// These ports, and their bus ports, are below those that the kernel gives to clients.
    private static final int FIRST_PORT = 12_000;

    private static final int PORTS = 10_000;
    private static final int BUS_PORT_OFFSET = 10_000;

    private final Deployment deployment;
    private final MemoryGroup parent;
    private final Path directory = Files.createTempDirectory("dunlin-scale-");
    private final Path logs;
    private final List<Pod> pods = new ArrayList<>();
    private final List<Program> programs = new ArrayList<>();
    private int nextPort = ThreadLocalRandom.current().nextInt(PORTS);
    private boolean destroyed;

    /// @param logs a directory for the output of all processes, which is kept
    public Sandbox(Deployment deployment, MemoryGroup parent, Path logs) throws IOException {
        this.deployment = deployment;
        this.parent = parent;
        this.logs = Files.createDirectories(logs);
    }

    public Deployment deployment() {
        return deployment;
    }

    public Path directory() {
        return directory;
    }

    /// {@return the directory that is kept after the run}
    public Path logs() {
        return logs;
    }

    /// {@return a node that is not started yet}
    ///
    /// @param overrides lines of redis.conf that replace those of the chart
    public synchronized Pod newPod(String... overrides) throws IOException {
        checkOpen();
        pods.add(new Pod(this, parent, List.of(overrides)));
        return pods.getLast();
    }

    /// Kills a node, and deletes its files.
    public synchronized void remove(Pod pod) throws IOException, InterruptedException {
        pod.checkAlive();
        pod.remove();
        pods.remove(pod);
        Directories.delete(pod.directory());
    }

    /// Starts `clusterctl` for the cluster of `seed`.
    public synchronized Program clusterctl(Pod seed, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(deployment.clusterctl()));
        Collections.addAll(command, arguments);
        Collections.addAll(
                command,
                "--seed",
                seed.address(),
                "--dir",
                directory.resolve("clusterctl").toString());
        return launch("clusterctl-" + arguments[0] + "-" + programs.size(), command, List.of());
    }

    synchronized Program launch(String name, List<String> command, List<String> javaOptions)
            throws IOException {
        checkOpen();
        Map<String, String> environment =
                Map.of(
                        "DUNLIN_NO_BUILD",
                        "1",
                        "DUNLIN_JAVA_OPTS",
                        String.join(" ", javaOptions)
                                + " "
                                + System.getenv().getOrDefault("DUNLIN_JAVA_OPTS", ""),
                        "TMPDIR",
                        directory.toString());
        programs.add(new Program(name, command, environment, logs.resolve(name + ".log")));
        return programs.getLast();
    }

    /// {@return the resident memory of the largest node}
    public synchronized long residentBytes() {
        return pods.stream().mapToLong(Pod::residentBytes).max().orElse(0);
    }

    /// Fails if a node has ended unasked, or the kernel has killed one of its processes.
    public synchronized void checkAlive() throws IOException {
        for (Pod pod : pods) {
            pod.checkAlive();
        }
    }

    public synchronized int freePort() throws IOException {
        for (int i = 0; i < PORTS; i++) {
            int port = FIRST_PORT + nextPort++ % PORTS;
            if (isFree(port) && isFree(port + BUS_PORT_OFFSET)) {
                return port;
            }
        }
        throw new IOException("no port is free");
    }

    /// Kills all processes.
    public synchronized void killAll() {
        programs.forEach(Program::close);
    }

    /// Kills all processes, and removes their control groups and files.
    public synchronized void destroy() throws IOException, InterruptedException {
        if (destroyed) {
            return;
        }
        destroyed = true;
        killAll();
        while (!pods.isEmpty()) {
            pods.removeLast().remove();
        }
        Directories.delete(directory);
    }

    private void checkOpen() throws IOException {
        if (destroyed) {
            throw new IOException("the scenario was stopped");
        }
    }

    private static boolean isFree(int port) throws IOException {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (BindException _) {
            return false;
        }
    }
}
