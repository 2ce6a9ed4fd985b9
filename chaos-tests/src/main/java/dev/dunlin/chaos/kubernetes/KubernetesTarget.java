// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.kubernetes;

import dev.dunlin.chaos.cluster.Capability;
import dev.dunlin.chaos.cluster.ChaosNode;
import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.Network;
import dev.dunlin.chaos.cluster.NoNetwork;
import dev.dunlin.chaos.cluster.RunDirectory;
import dev.dunlin.chaos.cluster.ServerKind;
import dev.dunlin.chaos.cluster.ServerUnderTest;
import dev.dunlin.chaos.cluster.Shell;
import dev.dunlin.chaos.cluster.Target;
import dev.dunlin.chaos.cluster.Tool;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs each node as a pod, in a namespace of its own on the Kubernetes that `KUBECONFIG` names.
///
/// Each node has a volume claim, and a Service whose address it announces. The harness must be able to reach Service addresses.
///
/// Thread: any.
public final class KubernetesTarget implements Target {
    public static final String NAME = "kubernetes";
    public static final Set<Capability> CAPABILITIES =
            Set.of(Capability.KILL, Capability.RESTART, Capability.MEMBERSHIP);

    private static final int PORT = 6379;

    private final RunDirectory run = RunDirectory.create();
    private final List<ChaosNode> nodes = new CopyOnWriteArrayList<>();
    private final Namespace namespace;

    /// Creates the namespace.
    public KubernetesTarget() {
        try {
            obstacle()
                    .ifPresent(reason -> {
                        throw new HarnessException(reason);
                    });
            String name = "dunlin-chaos-" + run.id();
            run.addKubernetesNamespace(name, kubeconfig());
            namespace = Namespace.create(name, "");
            PodProcess.install(namespace);
        } catch (RuntimeException e) {
            run.close();
            throw e;
        }
    }

    /// {@return why no Kubernetes can be used; empty if one can}
    public static Optional<String> obstacle() {
        if (kubeconfig().isEmpty()) {
            return Optional.of(
                    "set KUBECONFIG to a kubeconfig file: this target guesses no cluster");
        }
        // Without a current context, kubectl would try localhost:8080.
        Shell.Result answer = Shell.attempt("", "kubectl", "config", "current-context");
        if (answer.succeeded()) {
            answer = Shell.attempt("", "kubectl", "version", "--request-timeout=10s");
        }
        return answer.succeeded()
                ? Optional.empty()
                : Optional.of(
                        "kubectl does not reach the cluster that KUBECONFIG names: "
                                + answer.output().lines().reduce("", (_, last) -> last));
    }

    /// {@return the files in `KUBECONFIG` that exist, with absolute paths}
    private static String kubeconfig() {
        return Stream.of(System.getenv().getOrDefault("KUBECONFIG", "").split(":", -1))
                .map(file -> Path.of(file).toAbsolutePath())
                .filter(Files::isRegularFile)
                .map(Path::toString)
                .collect(Collectors.joining(":"));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Set<Capability> capabilities() {
        return CAPABILITIES;
    }

    @Override
    public ChaosNode createNode(String name, ServerUnderTest server, ClusterSettings settings) {
        requireSupported(server, settings);
        namespace.create(
                """
                apiVersion: v1
                kind: Service
                metadata: {name: %1$s}
                spec:
                  selector: {node: %1$s}
                  publishNotReadyAddresses: true
                  ports: [{name: redis, port: 6379}, {name: bus, port: 16379}]
                ---
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: %1$s}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                """
                        .formatted(name));
        String ip = namespace.kubectl("get", "service", name, "-o", "jsonpath={.spec.clusterIP}");
        Path dataDir = Path.of("/data");
        List<String> command = server.command("0.0.0.0", PORT, dataDir, settings);
        List<String> arguments = new ArrayList<>(command.subList(1, command.size()));
        arguments.addAll(List.of("--cluster-announce-ip", ip));
        var process = new PodProcess(name, settings.allJavaOptions(), arguments, namespace, run);
        // Without the capability FILES nobody may use the directory; this path does not exist.
        Path noFiles = run.path().resolve(name);
        var node =
                new ChaosNode(name, new InetSocketAddress(ip, PORT), noFiles, process, null, null);
        nodes.add(node);
        return node;
    }

    static void requireSupported(ServerUnderTest server, ClusterSettings settings) {
        if (server.kind() != ServerKind.DUNLIN) {
            throw new HarnessException(
                    "the target kubernetes runs only Dunlin's image; use process, netns or docker for "
                            + server.label());
        }
        ClusterSettings.Options options = settings.options();
        if (options.diskBytes() != 0 || options.fakeClock() || !options.launcher().isEmpty()) {
            throw new HarnessException(
                    "a pod has no private disk, fake clock or launcher; use the target process or netns");
        }
    }

    @Override
    public List<ChaosNode> nodes() {
        return List.copyOf(nodes);
    }

    @Override
    public @Nullable InetAddress clientAddress(String group) {
        return null;
    }

    @Override
    public Network network() {
        return new NoNetwork("the target kubernetes has no access to the network of pods");
    }

    @Override
    public Path scratchDir() {
        return run.path();
    }

    @Override
    public Tool startTool(Path log, List<String> command) {
        return run.startTool(log, command);
    }

    /// Waits until the namespace is gone. After an interrupt or a crash, the run's watchdog deletes it.
    @Override
    public void close() {
        try (run) {
            namespace.close();
        }
    }
}
