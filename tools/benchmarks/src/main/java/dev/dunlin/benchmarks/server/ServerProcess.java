// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.benchmarks.server;

import dev.dunlin.benchmarks.load.LoadGenerator;
import dev.dunlin.benchmarks.load.Workload;
import dev.dunlin.benchmarks.os.Pinning;
import dev.dunlin.benchmarks.os.ProcessMemory;
import dev.dunlin.benchmarks.traffic.Target;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// A running server, started on a free port, with persistence off unless directives
/// say otherwise. Its directory is deleted with it, unless the caller provided one.
///
/// A launcher may start the real server as a child or be replaced by it; `INFO` says
/// which process serves. Closing stops only the processes that were started here.
public final class ServerProcess implements AutoCloseable {
    private static final Duration START_MAX = Duration.ofMinutes(2);
    private static final Duration STOP_MAX = Duration.ofSeconds(20);
    private static final long RETRY_NANOS = 20_000_000;
    private static final int LOG_TAIL_CHARS = 2000;

    private final ServerSpec spec;
    private final Path directory;
    private final boolean keepsDirectory;
    private final Process process;
    private final int port;
    private final long startNanos;
    private final Thread killer;
    private final ControlClient control;
    private final long pid;
    private @Nullable Supplier<SSLEngine> tls;
    private int loadPort;
    private @Nullable ServerProcess replica;

    private ServerProcess(
            ServerSpec spec,
            Path directory,
            boolean keepsDirectory,
            Process process,
            int port,
            boolean member)
            throws IOException, InterruptedException {
        long startedNanos = System.nanoTime();
        this.spec = spec;
        this.directory = directory;
        this.keepsDirectory = keepsDirectory;
        this.process = process;
        this.port = port;
        this.loadPort = port;
        // An interrupted run must not leave a server behind.
        this.killer = new Thread(() -> destroyAll(processes(process)));
        Runtime.getRuntime().addShutdownHook(killer);
        try {
            control = awaitStart(member);
            startNanos = System.nanoTime() - startedNanos;
            pid = Long.parseLong(control.info("server", "process_id"));
        } catch (IOException | InterruptedException | RuntimeException e) {
            stop();
            throw e;
        }
    }

    /// Starts a server and waits until it answers PING.
    ///
    /// @throws IOException with the end of the server's output when it does not come up
    public static ServerProcess start(ServerSpec spec, Pinning pinning)
            throws IOException, InterruptedException {
        return start(spec, pinning, Map.of());
    }

    /// Starts a server with further directives, which win over those that turn persistence off.
    public static ServerProcess start(
            ServerSpec spec, Pinning pinning, Map<String, String> directives)
            throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("dunlin-bench-");
        return start(spec, pinning, directives, directory, false);
    }

    /// Starts a server with a TLS port, which [#connect] uses.
    public static ServerProcess startWithTls(ServerSpec spec, Pinning pinning, SelfSigned.Kind kind)
            throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("dunlin-bench-");
        var certificate = new SelfSigned(directory, kind);
        Supplier<SSLEngine> engines = certificate.clientEngines();
        int port = freePort();
        int tlsPort = freePort();
        while (tlsPort == port) {
            tlsPort = freePort();
        }
        Map<String, String> directives = certificate.directives(tlsPort);
        directives.put("port", Integer.toString(port));
        ServerProcess server = start(spec, pinning, directives, directory, false);
        server.loadPort = tlsPort;
        server.tls = engines;
        return server;
    }

    /// Starts the only primary of a cluster, as after a restart, and waits until it serves its slots.
    public static ServerProcess startMember(ServerSpec spec, Pinning pinning)
            throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("dunlin-bench-");
        Files.writeString(
                directory.resolve("nodes.conf"),
                "a".repeat(40)
                        + " :0@0 myself,master - 0 0 1 connected 0-16383\n"
                        + "vars currentEpoch 1 lastVoteEpoch 0\n");
        Map<String, String> directives =
                Map.of("cluster-enabled", "yes", "cluster-port", Integer.toString(freePort()));
        return start(spec, pinning, directives, directory, false);
    }

    /// Starts a server on the files in `directory`, which is kept when the server is closed.
    public static ServerProcess startIn(
            Path directory, ServerSpec spec, Pinning pinning, Map<String, String> directives)
            throws IOException, InterruptedException {
        return start(spec, pinning, directives, directory, true);
    }

    private static ServerProcess start(
            ServerSpec spec,
            Pinning pinning,
            Map<String, String> directives,
            Path directory,
            boolean keepsDirectory)
            throws IOException, InterruptedException {
        boolean member = !keepsDirectory && Files.exists(directory.resolve("nodes.conf"));
        int port =
                directives.containsKey("port")
                        ? Integer.parseInt(directives.get("port"))
                        : freePort();
        Map<String, String> all = new LinkedHashMap<>();
        all.put("port", Integer.toString(port));
        all.put("bind", "127.0.0.1");
        all.put("save", "");
        all.put("appendonly", "no");
        all.put("maxclients", "10100");
        all.put("dir", directory.toString());
        all.putAll(directives);
        List<String> command = new ArrayList<>(pinning.onServerCore(spec.command()));
        all.forEach((name, value) -> command.addAll(List.of("--" + name, value)));
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("output").toFile())
                        .start();
        return new ServerProcess(spec, directory, keepsDirectory, process, port, member);
    }

    /// {@return whether this is a Dunlin server} It is started for the question.
    public static boolean isDunlin(ServerSpec spec) throws IOException, InterruptedException {
        try (var server = start(spec, Pinning.none())) {
            return server.control.knows("client|durability");
        }
    }

    /// {@return why this server cannot open a TLS port; empty if it can} It is started for the question.
    static Optional<String> tlsRefusal(ServerSpec spec) throws IOException, InterruptedException {
        try (var server = start(spec, Pinning.none())) {
            var certificate = new SelfSigned(server.directory);
            try {
                certificate.serve(server.control, freePort());
                return Optional.empty();
            } catch (IOException refused) {
                return Optional.of(String.valueOf(refused.getMessage()));
            }
        }
    }

    /// {@return time from the start of the process until it served, and so had loaded its files}
    public long startNanos() {
        return startNanos;
    }

    /// {@return the name that the tables use}
    public String name() {
        return spec.name();
    }

    /// {@return the port on 127.0.0.1}
    public int port() {
        return port;
    }

    /// {@return the port that [#connect] uses, with its TLS}
    public Target target() {
        return new Target(List.of(loadPort), tls, List.of());
    }

    /// Opens a TLS port, and connects to it.
    public ControlClient connectOverTls() throws IOException {
        int tlsPort = freePort();
        var certificate = new SelfSigned(directory);
        certificate.serve(control, tlsPort);
        return new ControlClient(certificate.clientSockets().createSocket(), tlsPort);
    }

    /// Lets [#connect] use another port that leads to this server.
    void loadThrough(int otherPort) {
        loadPort = otherPort;
    }

    /// Names the replica that is measured together with this server. Both must have an append-only file.
    void measureWith(ServerProcess follower) {
        replica = follower;
    }

    /// {@return the replica that is measured together with this server, or null}
    public @Nullable ServerProcess replica() {
        return replica;
    }

    /// Becomes a replica of `primary`, and waits until it is in sync.
    public void follow(ServerProcess primary) throws IOException {
        control.ask("REPLICAOF", "127.0.0.1", Integer.toString(primary.port));
        NodeWaits.awaitInSync(this);
    }

    /// Waits until a Dunlin node has warmed up.
    public void awaitWarm() throws IOException {
        NodeWaits.awaitWarm(this);
    }

    /// Waits until that replica has applied all writes.
    ///
    /// @throws IOException when it needed a second full sync, because it then has not done the work that is measured
    public void awaitReplica() throws IOException {
        if (replica == null) {
            return;
        }
        // WAIT covers only what was logged before the last write of its client.
        control.ask("SET", "marker", "1");
        if (!control.ask("WAIT", "1", "30000").equals("1")
                || !control.info("stats", "sync_full").equals("1")) {
            throw new IOException(name() + ": the replica has not kept up with the load");
        }
    }

    /// Finishes the disk work of this server and that replica, so that it does not slow down the next server's round.
    public void settle() throws IOException {
        if (replica != null) {
            awaitReplica();
            for (ServerProcess node : List.of(this, replica)) {
                AppendOnlyFiles.settle(node.control, node.directory);
            }
        }
    }

    /// Deletes all keys, and waits until their memory is free.
    public void flush() throws IOException {
        control.ask("FLUSHALL", "SYNC");
        if (!control.awaitInfo("memory", "lazyfree_pending_objects", "0", START_MAX)) {
            throw new IOException(name() + " does not free the deleted keys");
        }
    }

    /// Sends SIGKILL to the process that serves.
    public void kill() {
        ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
    }

    /// {@return the clients of `workload`, connected}
    public LoadGenerator connect(Workload workload) throws IOException {
        return new LoadGenerator(loadPort, tls, workload);
    }

    /// Sends every key of `workload` once.
    public void fill(Workload workload) throws IOException {
        try (var generator = connect(workload)) {
            generator.sendAll();
        }
    }

    /// {@return the process that serves; it is not the launcher's when that started a child}
    public long pid() {
        return pid;
    }

    /// {@return a connection for questions; it must not be used while a load is measured}
    public ControlClient control() {
        return control;
    }

    /// {@return the version that the server reports, such as `7.0.15`}
    public String version() throws IOException {
        // Valkey always reports the Redis that it descends from.
        String fields = control.ask("INFO", "server");
        for (String own : List.of("dunlin_version", "valkey_version")) {
            if (fields.contains(own + ":")) {
                return control.info("server", own);
            }
        }
        return control.info("server", "redis_version");
    }

    /// {@return bytes of physical memory that the server holds}
    public long residentBytes() throws IOException {
        return ProcessMemory.residentBytes(pid);
    }

    /// {@return bytes that the server itself accounts for}
    public long usedBytes() throws IOException {
        return Long.parseLong(control.info("memory", "used_memory"));
    }

    @Override
    public void close() throws IOException {
        control.close();
        stop();
    }

    private ControlClient awaitStart(boolean member) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + START_MAX.toNanos();
        while (true) {
            try {
                var client = new ControlClient(port);
                try {
                    // A member answers PING while the cluster is still down.
                    client.ask(member ? new String[] {"EXISTS", "key"} : new String[] {"PING"});
                    return client;
                } catch (IOException e) {
                    client.close(); // still loading, or not a Redis: the deadline decides
                    throw e;
                }
            } catch (IOException e) {
                boolean ended = !process.isAlive();
                if (ended || System.nanoTime() - deadline > 0) {
                    throw new IOException(
                            spec.name()
                                    + (ended ? " ended at its start" : " does not serve")
                                    + "; its output ends with:\n"
                                    + outputTail(),
                            e);
                }
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private String outputTail() throws IOException {
        String output = Files.readString(directory.resolve("output"));
        return output.substring(Math.max(0, output.length() - LOG_TAIL_CHARS));
    }

    private void stop() throws IOException {
        List<ProcessHandle> all = processes(process);
        destroyAll(all);
        long deadline = System.nanoTime() + STOP_MAX.toNanos();
        while (all.stream().anyMatch(ProcessHandle::isAlive)) {
            if (System.nanoTime() - deadline > 0) {
                all.forEach(ProcessHandle::destroyForcibly);
                break;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        Runtime.getRuntime().removeShutdownHook(killer);
        if (!keepsDirectory) {
            Directories.delete(directory);
        }
    }

    private static List<ProcessHandle> processes(Process process) {
        return Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
    }

    private static void destroyAll(List<ProcessHandle> processes) {
        processes.forEach(ProcessHandle::destroy);
    }

    static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
