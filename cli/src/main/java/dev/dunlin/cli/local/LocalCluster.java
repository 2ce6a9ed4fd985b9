// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.cli.local;

import static dev.dunlin.base.advice.Advice.clusterctl;

import dev.dunlin.backup.server.Servers;
import dev.dunlin.base.advice.Advice;
import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.base.cluster.LocalNode;
import dev.dunlin.base.secrets.NodeLogin;
import dev.dunlin.cli.base.CliException;
import dev.dunlin.cli.base.ExitCode;
import dev.dunlin.cli.base.ForeignProgram;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// The processes of a cluster on this machine: starts those that are down, stops them, adds and
/// removes nodes.
///
/// Every change is recorded before the next one, so that `down` finds everything that was started,
/// whatever happens to clusterctl. Callers hold [ClusterDirectory#lock].
public final class LocalCluster {
    private static final int CONTROL_PORTS_TRIED = 20;

    /// A first start may have to build the node first, and a node may have to load its data.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    /// How long a process may take to stop when its data is not needed, or with `--force`.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    /// How long a node may load its data. Stopping it earlier would only make the next start as
    /// long.
    private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(30);

    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration INFO_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration STOP_POLL = Duration.ofMillis(500);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final String CONTROL_PLANE = "controlplane";
    private static final int NODES_MAX = 200;

    /// Stored with the directives of a new cluster, so that an existing one keeps its persistence. The second applies only
    /// if the user turns all files off: a replica then keeps no dump that would bring back deleted keys.
    private static final Map<String, String> PERSISTENCE =
            Map.of("appendonly", "yes", "rdb-del-sync-files", "yes");

    private final ClusterDirectory directory;
    private final NodeLauncher launcher;
    private final Consumer<String> notes;
    private final NodeLogin login;
    private final ClusterSecrets secrets;
    private final Processes processes;

    /// `notes` gets a progress line from time to time during a long wait.
    public LocalCluster(ClusterDirectory directory, NodeLauncher launcher, Consumer<String> notes) {
        this(directory, launcher, notes, new NodeLogin("", "", null, null));
    }

    /// The control plane gets `login` for the nodes, unless the cluster was made with a password.
    public LocalCluster(
            ClusterDirectory directory,
            NodeLauncher launcher,
            Consumer<String> notes,
            NodeLogin login) {
        this.login = login;
        this.secrets = new ClusterSecrets(directory);
        this.directory = directory;
        this.launcher = launcher;
        this.notes = notes;
        this.processes = new Processes(directory.path());
    }

    /// {@return the port below the first node's, or the next lower one that is free} On a Mac, AirPlay has port 7000.
    public static int defaultControlPort(int portBase) {
        return IntStream.iterate(
                        portBase - 1,
                        port -> port > Math.max(0, portBase - 1 - CONTROL_PORTS_TRIED),
                        port -> port - 1)
                .filter(port -> port > Ports.PORT_MAX || Ports.taken(List.of(port)).isEmpty())
                .findFirst()
                .orElse(portBase - 1);
    }

    /// {@return the state of a cluster that is yet to be started}
    ///
    /// Throws [CliException] when the numbers make no sense.
    public static LocalState plan(
            int shards,
            int replicas,
            int portBase,
            int controlPort,
            long nodeTimeoutMs,
            boolean inProcess) {
        int nodes = Math.clamp((long) shards * (replicas + 1L), -1, NODES_MAX + 1);
        if (shards < 1 || shards == 2 || replicas < 0 || nodes > NODES_MAX) {
            throw usage(
                    "a cluster needs one shard or at least 3 shards, 0 or more replicas each, and at most "
                            + NODES_MAX
                            + " nodes here");
        }
        if (portBase < 1 || portBase > Ports.PORT_MAX - Ports.BUS_OFFSET - nodes) {
            throw usage(
                    "--port-base must leave room for "
                            + nodes
                            + " nodes and their bus ports (port + "
                            + Ports.BUS_OFFSET
                            + ") below "
                            + Ports.PORT_MAX);
        }
        if (controlPort < 1
                || controlPort > Ports.PORT_MAX
                || (controlPort >= portBase && controlPort < portBase + nodes)) {
            throw usage(
                    "--control-port "
                            + controlPort
                            + " is not a valid port, or is the port of a node");
        }
        if (nodeTimeoutMs < 100) {
            throw usage("--node-timeout must be at least 100 ms");
        }
        var processes = new ArrayList<ManagedProcess>();
        if (inProcess) {
            processes.add(node(portBase, nodes));
        } else {
            IntStream.range(0, nodes).forEach(i -> processes.add(node(portBase + i, 1)));
        }
        processes.add(
                new ManagedProcess(
                        CONTROL_PLANE, ManagedProcess.Kind.CONTROL_PLANE, controlPort, 1, 0, 0, 0));
        var directives = new HashMap<>(PERSISTENCE);
        if (shards == 1) {
            directives.putAll(OneShardDirectives.initial(portBase, nodes));
        }
        return new LocalState(
                LocalState.VERSION,
                shards,
                replicas,
                portBase,
                controlPort,
                nodeTimeoutMs,
                inProcess,
                false,
                null,
                null,
                directives,
                processes);
    }

    private static CliException usage(String text) {
        return new CliException(
                ExitCode.USAGE, text, "nothing was started", clusterctl("up --help"));
    }

    private static ManagedProcess node(int port, int ports) {
        return new ManagedProcess("node-" + port, ManagedProcess.Kind.NODE, port, ports, 0, 0, 0);
    }

    /// Starts the processes of `state` that are not running, and waits until all answer.
    ///
    /// {@return the state with all processes running}
    ///
    /// If a process does not come up, those that this call started are asked to stop.
    public LocalState start(LocalState state) {
        awaitKilledNodes(state);
        requirePortsFree(state);
        var started = new ArrayList<ManagedProcess>();
        LocalState current = state;
        try {
            // The first node alone: if its launcher has to build something, it does so once.
            boolean first = true;
            for (ManagedProcess process : state.nodeProcesses()) {
                if (!processes.isRunning(process)) {
                    ManagedProcess running = startNode(state, process);
                    started.add(running);
                    current = current.with(running);
                    directory.save(current);
                    if (first) {
                        awaitNode(running);
                        first = false;
                    }
                }
            }
            for (ManagedProcess process : current.nodeProcesses()) {
                awaitNode(process);
            }
            for (ManagedProcess process : state.processes()) {
                if (process.kind() == ManagedProcess.Kind.CONTROL_PLANE
                        && !processes.isRunning(process)) {
                    ManagedProcess running = startControlPlane(current, process);
                    started.add(running);
                    current = current.with(running);
                    directory.save(current);
                    awaitControlPlane(running);
                }
            }
            return current;
        } catch (CliException e) {
            // Never killed: they may hold data of an earlier run. What still runs is recorded, so
            // `down` finds it.
            processes.terminate(started);
            List<ManagedProcess> _ = processes.await(started, STOP_TIMEOUT);
            throw e;
        }
    }

    /// Throws if a node has exited. It can do so after its first answer, for example because it refuses its nodes.conf.
    public void requireRunning(LocalState state) {
        for (ManagedProcess process : state.nodeProcesses()) {
            if (!processes.isRunning(process)) {
                throw new CliException(
                        ExitCode.FAILED,
                        process.name()
                                + " has exited; its log ends with:\n        "
                                + Processes.tail(log(process)),
                        "the other processes run",
                        Advice.of("read " + log(process) + ", then ", clusterctl("up"), " again"));
            }
        }
    }

    /// A node that was just killed takes a moment to end, and the kernel closes its ports later
    /// still.
    private void awaitKilledNodes(LocalState state) {
        long deadlineNs = System.nanoTime() + KILL_TIMEOUT.toNanos();
        for (ManagedProcess process : state.nodeProcesses()) {
            while (process.pid() != 0 && isEnding(process) && System.nanoTime() < deadlineNs) {
                LockSupport.parkNanos(POLL_NS);
            }
        }
    }

    private boolean isEnding(ManagedProcess process) {
        return processes.isRunning(process)
                ? Ports.ping(process.port(), "") == Ports.Answer.NONE
                : !Ports.taken(List.of(process.port(), process.port() + Ports.BUS_OFFSET))
                        .isEmpty();
    }

    private void requirePortsFree(LocalState state) {
        var wanted = new ArrayList<Integer>();
        for (ManagedProcess process : state.processes()) {
            if (!processes.isRunning(process)) {
                for (int port = process.port(); port < process.port() + process.ports(); port++) {
                    wanted.add(port);
                    if (process.kind() == ManagedProcess.Kind.NODE) {
                        wanted.addAll(furtherPorts(state, port));
                    }
                }
            }
        }
        var taken = Ports.taken(wanted);
        if (!taken.isEmpty()) {
            throw portsTaken(state, taken);
        }
    }

    /// {@return the ports that the node at `port` listens on besides that one}
    private static List<Integer> furtherPorts(LocalState state, int port) {
        var ports = new ArrayList<>(List.of(port + Ports.BUS_OFFSET));
        ports.addAll(OneShardDirectives.ports(state, port).values());
        return ports;
    }

    private CliException portsTaken(LocalState state, List<Integer> taken) {
        if (taken.stream().noneMatch(Ports::accepts)) {
            return new CliException(
                    ExitCode.PRECONDITION,
                    "nothing listens on port "
                            + taken.getFirst()
                            + ", but it is in use: an outgoing connection has it, or has just had it (TIME-WAIT)",
                    "nothing was started",
                    Advice.of(clusterctl("up"), " again in a minute"));
        }
        String what =
                "another program listens on "
                        + (taken.size() == 1 ? "port " : "ports ")
                        + String.join(", ", taken.stream().map(String::valueOf).toList());
        AdvisedCommand otherPorts = clusterctl("up --port-base 7101");
        if (taken.equals(List.of(state.controlPort()))) {
            what += ", which the control plane needs" + ForeignProgram.hint(state.controlPort());
            otherPorts =
                    clusterctl(
                            "up --control-port",
                            Math.min(state.controlPort(), state.portBase()) - 1);
        }
        String list = ForeignProgram.listCommand();
        // An existing cluster keeps its ports.
        return new CliException(
                ExitCode.PRECONDITION,
                what,
                "nothing was started",
                directory.load().isPresent()
                        ? Advice.of(
                                "stop that program (" + list + "), then ",
                                clusterctl("up"),
                                " again")
                        : Advice.of(otherPorts.asTyped(), " (or stop that program: " + list + ")"));
    }

    private ManagedProcess startNode(LocalState state, ManagedProcess process) {
        Path data = directory.path().resolve(process.name());
        var command =
                new ArrayList<>(
                        launcher.command(
                                process.port(), process.ports(), data, state.nodeTimeoutMs()));
        OneShardDirectives.ofNode(state, process.port())
                .forEach((name, value) -> command.addAll(List.of("--" + name, value)));
        if (state.appendfsync() != null) {
            command.addAll(List.of("--appendonly", "yes", "--appendfsync", state.appendfsync()));
        }
        command.addAll(secrets.nodeOptions());
        return processes.start(process, command, log(process), Map.of(LocalNode.VARIABLE, "1"));
    }

    private ManagedProcess startControlPlane(LocalState state, ManagedProcess process) {
        Path data = directory.path().resolve(CONTROL_PLANE);
        var seeds = state.nodePorts().stream().map(port -> "127.0.0.1:" + port).toList();
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-Xmx256m");
        command.add("-XX:+UseSerialGC");
        command.add("-XX:TieredStopAtLevel=1");
        // It shares the class cache that the launcher gave to this process.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option ->
                        option.matches("-XX:AOTCache=.*|-Xbootclasspath/a:.*|-Xlog:(aot|cds)=off"))
                .forEach(command::add);
        command.add("--sun-misc-unsafe-memory-access=allow");
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("-cp");
        command.add(System.getProperty("java.class.path"));
        command.add("dev.dunlin.controlplane.Main");
        command.add("--listen");
        command.add("127.0.0.1:" + process.port());
        command.add("--console-listen");
        command.add("127.0.0.1:" + Ports.forConsole(process.port()));
        command.add("--console-dir");
        command.add(directory.path().toString());
        command.add("--data-dir");
        command.add(data.toString());
        command.add("--seeds");
        command.add(String.join(",", seeds));
        if (secrets.exist()) {
            command.addAll(secrets.controlPlaneOptions());
        } else if (login.passwordFile() != null) {
            command.addAll(List.of("--password-file", login.passwordFile().toString()));
        }
        // The password is not an argument, which every user on this machine can read.
        var environment =
                Map.of(
                        "DUNLIN_USER",
                        secrets.exist() ? "" : login.user(),
                        "DUNLIN_PASSWORD",
                        login.password());
        return processes.start(process, command, log(process), environment);
    }

    private Path log(ManagedProcess process) {
        return directory.path().resolve(process.name()).resolve(process.name() + ".log");
    }

    private void awaitNode(ManagedProcess process) {
        await(
                process,
                () ->
                        IntStream.range(process.port(), process.port() + process.ports())
                                .mapToObj(port -> Ports.ping(port, secrets.password()))
                                .filter(answer -> answer != Ports.Answer.READY)
                                .findFirst()
                                .orElse(Ports.Answer.READY));
    }

    private void awaitControlPlane(ManagedProcess process) {
        await(
                process,
                () -> Ports.accepts(process.port()) ? Ports.Answer.READY : Ports.Answer.NONE);
    }

    private void await(ManagedProcess process, Supplier<Ports.Answer> ask) {
        long beganNs = System.nanoTime();
        var waiting = new WaitNotes(notes);
        for (Ports.Answer answer = ask.get(); answer != Ports.Answer.READY; answer = ask.get()) {
            boolean loading = answer == Ports.Answer.LOADING;
            waiting.still("for " + process.name() + (loading ? " to load its data" : " to answer"));
            long timeoutNs = (loading ? LOAD_TIMEOUT : START_TIMEOUT).toNanos();
            boolean gone = !processes.isRunning(process);
            if (gone || System.nanoTime() - beganNs > timeoutNs) {
                throw new CliException(
                        ExitCode.FAILED,
                        process.name()
                                + (gone ? " exited during startup" : " does not answer")
                                + "; its log ends with:\n        "
                                + Processes.tail(log(process)),
                        "the processes that this command started were asked to stop; data is kept in "
                                + directory.path(),
                        Advice.of(
                                "read " + log(process) + ", then ",
                                clusterctl("up"),
                                " again (or ",
                                clusterctl("down --wipe"),
                                ")"));
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    /// Restarts the control plane. It resumes its running workflows.
    public LocalState restartControlPlane(LocalState state) {
        var control =
                state.processes().stream()
                        .filter(p -> p.kind() == ManagedProcess.Kind.CONTROL_PLANE)
                        .toList();
        // Its journal survives a kill too.
        List<String> _ = processes.stop(control, STOP_TIMEOUT);
        return start(state);
    }

    /// Records that the nodes have become one cluster.
    public LocalState created(LocalState state) {
        var created = state.withCreated();
        directory.save(created);
        return created;
    }

    /// What [#stop] did.
    ///
    /// @param stopped names of processes that ran and were stopped
    /// @param killed those of them that did not stop when asked to
    /// @param running names of processes that were asked to stop and have not done so yet
    public record Stopped(List<String> stopped, List<String> killed, List<String> running) {
        /// Copies the lists.
        public Stopped {
            stopped = List.copyOf(stopped);
            killed = List.copyOf(killed);
            running = List.copyOf(running);
        }
    }

    /// How [#stop] treats processes that do not stop soon. A node saves its data first, which may
    /// take minutes.
    public sealed interface StopMode {
        /// Waits for them at most this long, and leaves alone what still runs then.
        record Wait(Duration most) implements StopMode {}

        /// Kills them after a few seconds; what they have not saved is lost.
        record Kill() implements StopMode {}
    }

    /// Stops every process that was started for this cluster.
    public Stopped stop(LocalState state, StopMode mode) {
        var running = state.processes().stream().filter(processes::isRunning).toList();
        // The control plane first, so that it does not see its nodes die one by one.
        var control =
                running.stream()
                        .filter(p -> p.kind() == ManagedProcess.Kind.CONTROL_PLANE)
                        .toList();
        processes.terminate(control);
        List<ManagedProcess> _ = processes.await(control, STOP_TIMEOUT);
        processes.terminate(
                running.stream().filter(p -> p.kind() == ManagedProcess.Kind.NODE).toList());
        var left =
                awaitEnd(
                        running,
                        switch (mode) {
                            case StopMode.Wait(Duration most) -> most;
                            case StopMode.Kill() -> STOP_TIMEOUT;
                        });
        List<ManagedProcess> killed = List.of();
        if (mode instanceof StopMode.Kill) {
            killed = left;
            processes.kill(killed);
            left = left.stream().filter(processes::isRunning).toList();
        }
        var going = left;
        directory.save(
                state.withProcesses(
                        state.processes().stream()
                                .map(p -> going.contains(p) ? p : p.stopped())
                                .toList()));
        return new Stopped(
                names(running.stream().filter(p -> !going.contains(p)).toList()),
                names(killed),
                names(going));
    }

    private List<ManagedProcess> awaitEnd(List<ManagedProcess> stopping, Duration most) {
        var waiting = new WaitNotes(notes);
        long deadlineNs = System.nanoTime() + most.toNanos();
        var left = processes.await(stopping, STOP_POLL);
        while (!left.isEmpty() && System.nanoTime() < deadlineNs) {
            waiting.still("for " + String.join(", ", names(left)) + " to save and stop");
            left = processes.await(left, STOP_POLL);
        }
        return left;
    }

    private static List<String> names(List<ManagedProcess> processes) {
        return processes.stream().map(ManagedProcess::name).toList();
    }

    /// {@return whether a node of the cluster in this directory runs}
    public static boolean hasRunningNode(ClusterDirectory directory, LocalState state) {
        return state.nodeProcesses().stream().anyMatch(new Processes(directory.path())::isRunning);
    }

    /// {@return whether a node serves clients that have not logged in}
    public static boolean hasOpenNode(LocalState state) {
        return state.nodePorts().stream().anyMatch(Ports::isOpen);
    }

    /// {@return the INFO of one node of each running process, by its address} A node that does not tell is left out.
    public Map<String, Map<String, String>> infoOfRunningNodes(LocalState state) {
        var own = secrets.exist() ? new NodeLogin("", "", secrets.passwordFile(), null) : login;
        var infos = new TreeMap<String, Map<String, String>>();
        for (ManagedProcess process : state.nodeProcesses()) {
            if (!processes.isRunning(process)) {
                continue;
            }
            String address = "127.0.0.1:" + process.port();
            try (var node =
                    new Servers(List.of(address), own, Duration.ZERO).impatient(INFO_TIMEOUT)) {
                infos.put(address, node.infoOfFirstSeed().fields());
            } catch (IOException _) {
                // It is frozen, is ending, or refuses the login. The start reports each of these.
            }
        }
        return infos;
    }

    /// {@return whether this process runs}
    public boolean isRunning(ManagedProcess process) {
        return processes.isRunning(process);
    }

    /// Starts more nodes on the next free ports. {@return their processes} If one does not start, all are removed again.
    public List<ManagedProcess> addNodes(LocalState state, int count) {
        if (state.nodePorts().size() + count > NODES_MAX) {
            throw usage("a local cluster has at most " + NODES_MAX + " nodes");
        }
        var added = new ArrayList<ManagedProcess>();
        LocalState current = state;
        try {
            while (added.size() < count) {
                added.add(startNode(current, node(nextFreePort(current), 1)));
                current = current.with(added.getLast());
                directory.save(current);
                if (added.size() == 1) {
                    // The first node alone: if its launcher has to build something, it does so
                    // once.
                    awaitNode(added.getFirst());
                }
            }
            added.forEach(this::awaitNode);
        } catch (CliException e) {
            added.forEach(process -> removeNode(process.port()));
            throw e;
        }
        return added;
    }

    /// Stops the process of one node, lets it save, and starts it again. It is never killed.
    public void restartNode(LocalState state, ManagedProcess process) {
        processes.terminate(List.of(process));
        if (!awaitEnd(List.of(process), LOAD_TIMEOUT).isEmpty()) {
            throw new CliException(
                    ExitCode.FAILED,
                    process.name() + " does not stop",
                    "it is still running",
                    "read " + log(process));
        }
        awaitKilledNodes(state.withProcesses(List.of(process)));
        ManagedProcess running = startNode(state, process);
        directory.save(state.with(running));
        awaitNode(running);
    }

    private static int nextFreePort(LocalState state) {
        int port =
                state.nodePorts().stream()
                                .mapToInt(Integer::intValue)
                                .max()
                                .orElse(state.portBase() - 1)
                        + 1;
        while (port + Ports.BUS_OFFSET <= Ports.PORT_MAX
                && (port == state.controlPort()
                        || !Ports.taken(List.of(port)).isEmpty()
                        || !Ports.taken(furtherPorts(state, port)).isEmpty())) {
            port++;
        }
        if (port + Ports.BUS_OFFSET > Ports.PORT_MAX) {
            throw new CliException(
                    ExitCode.PRECONDITION,
                    "no free port is left above " + state.portBase(),
                    "nothing was started",
                    clusterctl("add-node HOST:PORT"));
        }
        return port;
    }

    /// Stops the node at this port and deletes its files. {@return whether it did so}
    ///
    /// A node that clusterctl did not start is left alone, and so is a process that hosts other
    /// nodes too.
    public boolean removeNode(int port) {
        var state = directory.load();
        if (state.isEmpty()) {
            return false;
        }
        var host = state.get().hostOf(port);
        if (host.isEmpty() || host.get().ports() > 1) {
            return false;
        }
        List<String> _ = processes.stop(List.of(host.get()), STOP_TIMEOUT);
        directory.save(state.get().without(host.get().name()));
        directory.deleteProcessDirectory(host.get().name());
        return true;
    }
}
