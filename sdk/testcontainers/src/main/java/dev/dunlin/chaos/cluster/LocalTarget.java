// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// What the targets on this machine share: a [RunDirectory] with the files of each node. Thread: any.
abstract class LocalTarget implements Target {
    final RunDirectory run = RunDirectory.create();
    private final List<ChaosNode> nodes = new CopyOnWriteArrayList<>();

    /// {@return what every local target can do on this machine, and `more`}
    static Set<Capability> capabilitiesWith(Set<Capability> more) {
        Set<Capability> all =
                EnumSet.of(
                        Capability.KILL,
                        Capability.PAUSE,
                        Capability.RESTART,
                        Capability.FILES,
                        Capability.MEMBERSHIP,
                        Capability.LOCAL_TOOLS);
        all.addAll(more);
        if (PrivateDisk.obstacle().isEmpty()) {
            all.add(Capability.DISK);
        }
        FakeClock.library().ifPresent(_ -> all.add(Capability.CLOCK));
        return Collections.unmodifiableSet(all);
    }

    /// What a target needs to know to run one node.
    ///
    /// @param dir for the harness's files about the node
    /// @param dataDir for the server's files
    record NodeSpec(
            String name,
            InetSocketAddress address,
            ServerUnderTest server,
            ClusterSettings settings,
            Path dir,
            Path dataDir,
            @Nullable FakeClock clock) {
        /// {@return the command that starts the server on this machine, after `prefix`}
        List<String> command(String... prefix) {
            List<String> command = new ArrayList<>(List.of(prefix));
            if (clock != null) {
                command.add("env");
                clock.environment().forEach((key, value) -> command.add(key + "=" + value));
            }
            if (!settings.options().javaOptions().isEmpty()) {
                command.add("env");
                command.add("DUNLIN_JAVA_OPTS=" + String.join(" ", settings.allJavaOptions()));
            }
            command.addAll(settings.options().launcher());
            command.addAll(serverCommand());
            return command;
        }

        List<String> serverCommand() {
            return server.command(address.getHostString(), address.getPort(), dataDir, settings);
        }
    }

    abstract InetSocketAddress allocateAddress(String name);

    abstract NodeProcess createProcess(NodeSpec spec);

    /// {@return the server as a child process, started after `prefix`}
    NodeProcess childProcess(NodeSpec spec, String... prefix) {
        if (spec.server().kind() == ServerKind.DUNLIN && spec.clock() != null && nodes.isEmpty()) {
            // The launcher may have to build, and to record its class cache. That must not happen
            // under the fake clock.
            Shell.run(
                    Duration.ofMinutes(10),
                    Map.of(),
                    List.of(spec.server().executable().toString(), "--version"));
        }
        return new LocalProcess(spec.command(prefix), spec.dir(), run);
    }

    @Override
    public Set<Capability> capabilities() {
        return Targets.capabilities(name());
    }

    @Override
    public ChaosNode createNode(String name, ServerUnderTest server, ClusterSettings settings) {
        Path dir = createDirectory(run.path().resolve(name));
        long diskBytes = settings.options().diskBytes();
        PrivateDisk disk = diskBytes == 0 ? null : PrivateDisk.create(run, name, diskBytes);
        Path dataDir = disk == null ? createDirectory(dir.resolve("data")) : disk.path();
        FakeClock clock =
                settings.options().fakeClock()
                        ? FakeClock.create(createDirectory(dir.resolve("clock")))
                        : null;
        var spec = new NodeSpec(name, allocateAddress(name), server, settings, dir, dataDir, clock);
        var node = new ChaosNode(name, spec.address(), dataDir, createProcess(spec), disk, clock);
        nodes.add(node);
        return node;
    }

    @Override
    public List<ChaosNode> nodes() {
        return List.copyOf(nodes);
    }

    @Override
    public Path scratchDir() {
        return createDirectory(run.path().resolve("scratch"));
    }

    @Override
    public Tool startTool(Path log, List<String> command) {
        return run.startTool(log, command);
    }

    @Override
    public void close() {
        try {
            network().clear();
        } catch (HarnessException _) {
            // Rules end with their namespaces. Clearing only ends the threads of delays.
        } finally {
            run.close();
        }
    }

    private static Path createDirectory(Path path) {
        try {
            return Files.createDirectories(path);
        } catch (IOException e) {
            throw new HarnessException("cannot create " + path, e);
        }
    }
}
