// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.cluster;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.startupcheck.StartupCheckStrategy;
import org.testcontainers.utility.DockerImageName;

/// A server as a container. A second container, the holder, keeps the node's network namespace, so that its address and its
/// packet filters outlive a restart. Dunlin comes from the image; another server is mounted into the image with its libraries.
final class ContainerProcess implements NodeProcess {
    private static final Pattern LIBRARY = Pattern.compile("(/\\S+) \\(0x");

    private final Container holder;
    private final Container server;
    private final Consumer<Path> onNamespace;
    private volatile long pid;
    private volatile long startTicks;

    /// @param onNamespace gets the node's network namespace at the first start
    ContainerProcess(
            LocalTarget.NodeSpec spec,
            String image,
            Map<String, String> labels,
            String networkId,
            Consumer<Path> onNamespace) {
        this.onNamespace = onNamespace;
        holder = new Container(image, labels);
        holder.runFromHost(Shell.find("sleep").orElseThrow(), List.of("infinity"));
        holder.withNetworkMode(networkId);
        holder.withCreateContainerCmdModifier(
                create -> create.withIpv4Address(spec.address().getHostString()));

        server = new Container(image, labels);
        List<String> command = spec.serverCommand();
        List<String> arguments = command.subList(1, command.size());
        if (spec.server().kind() == ServerKind.DUNLIN) {
            Stream<String> javaOptions = spec.settings().allJavaOptions().stream();
            server.setCommand(
                    Stream.of(javaOptions, Stream.of("dev.dunlin.node.Main"), arguments.stream())
                            .flatMap(part -> part)
                            .toArray(String[]::new));
            // A test's nodes live too briefly to win back a whole warm-up.
            server.addEnv(
                    "DUNLIN_WARM_UP_MS", System.getenv().getOrDefault("DUNLIN_WARM_UP_MS", "1800"));
        } else {
            server.runFromHost(spec.server().executable(), arguments);
        }
        server.mount(spec.dataDir(), AccessMode.rw);
        FakeClock clock = spec.clock();
        if (clock != null) {
            server.mount(clock.preload(), AccessMode.ro);
            server.mount(Objects.requireNonNull(clock.file().getParent()), AccessMode.ro);
            server.withEnv(clock.environment());
        }
    }

    @Override
    public void start() {
        try {
            if (holder.getContainerId() == null) {
                holder.start();
                onNamespace.accept(holder.networkNamespace());
            }
            if (server.getContainerId() == null) {
                server.withNetworkMode("container:" + holder.getContainerId()).start();
            } else {
                awaitExit();
                server.getDockerClient().startContainerCmd(server.getContainerId()).exec();
            }
            pid = server.pid();
            startTicks = ProcStat.of(pid).map(ProcStat::startTicks).orElse(-1L);
        } catch (RuntimeException e) {
            Throwable cause =
                    Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                            .toList()
                            .getLast();
            throw new HarnessException("cannot start a container: " + cause.getMessage(), e);
        }
    }

    @Override
    public void kill() {
        if (server.getContainerId() != null) {
            signal("KILL");
            awaitExit();
        }
    }

    @Override
    public void signal(String name) {
        try {
            server.getDockerClient()
                    .killContainerCmd(server.getContainerId())
                    .withSignal(name)
                    .exec();
        } catch (RuntimeException e) {
            if (isRunning()) {
                throw new HarnessException(
                        "cannot send SIG" + name + " to a container: " + e.getMessage(), e);
            }
        }
    }

    @Override
    public boolean isRunning() {
        return ProcStat.of(pid).filter(stat -> stat.startTicks() == startTicks).isPresent()
                && ProcStat.alive(pid);
    }

    @Override
    public long pid() {
        return pid;
    }

    @Override
    public String log() {
        return server.getContainerId() == null ? "" : server.getLogs();
    }

    private void awaitExit() {
        await("end", () -> server.pid() == 0);
    }

    /// A container that runs as this user. Starting it waits for nothing: the harness asks the server itself.
    private static final class Container extends GenericContainer<Container> {
        Container(String image, Map<String, String> labels) {
            super(DockerImageName.parse(image));
            withImagePullPolicy(_ -> false);
            withLabels(labels);
            withStartupCheckStrategy(
                    new StartupCheckStrategy() {
                        @Override
                        public StartupStatus checkStartupState(
                                DockerClient client, String containerId) {
                            return StartupStatus.SUCCESSFUL;
                        }
                    });
            withCreateContainerCmdModifier(
                    create -> create.withUser(ownId("uid") + ":" + ownId("gid")));
        }

        @Override
        protected void waitUntilContainerStarted() {}

        /// {@return its process; 0 when it does not run}
        long pid() {
            return Objects.requireNonNullElse(
                    getCurrentContainerInfo().getState().getPidLong(), 0L);
        }

        Path networkNamespace() {
            Path process = Path.of("/proc", Long.toString(pid()));
            if (!Shell.attempt("", "cat", process + "/cgroup")
                    .output()
                    .contains(getContainerId())) {
                throw new HarnessException(
                        "the container's process is not visible; Docker must run on the same Linux machine, outside a VM");
            }
            return process.resolve("ns/net");
        }

        void mount(Path path, AccessMode mode) {
            getBinds().add(new Bind(path.toString(), new Volume(path.toString()), mode));
        }

        /// Runs a program of this machine in place of the image's own.
        void runFromHost(Path executable, List<String> arguments) {
            Shell.Result libraries = Shell.attempt("", "ldd", executable.toString());
            if (!libraries.succeeded()) {
                throw new HarnessException(
                        executable
                                + " cannot run in a container: it is not a dynamically linked program; use the target process or netns");
            }
            mount(executable, AccessMode.ro);
            // The image has no locale files, and Redis ends if it cannot load the one that LANG
            // names.
            addEnv("LANG", "C");
            LIBRARY.matcher(libraries.output())
                    .results()
                    .map(match -> Path.of(match.group(1)))
                    .distinct()
                    .forEach(library -> mount(library, AccessMode.ro));
            withCreateContainerCmdModifier(create -> create.withEntrypoint(executable.toString()));
            setCommand(arguments.toArray(String[]::new));
        }

        private static Object ownId(String kind) {
            try {
                return Files.getAttribute(Path.of("/proc/self"), "unix:" + kind);
            } catch (IOException e) {
                throw new HarnessException("cannot read this process's " + kind, e);
            }
        }
    }
}
