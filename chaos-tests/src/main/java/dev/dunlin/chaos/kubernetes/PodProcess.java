// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.kubernetes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.dunlin.chaos.cluster.Cluster;
import dev.dunlin.chaos.cluster.DockerTarget;
import dev.dunlin.chaos.cluster.HarnessException;
import dev.dunlin.chaos.cluster.NodeProcess;
import dev.dunlin.chaos.cluster.RunDirectory;
import dev.dunlin.chaos.cluster.Shell;
import dev.dunlin.chaos.cluster.Tool;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A node's server in a pod that Kubernetes never restarts. Each start creates a new pod with the same volume claim.
///
/// Deleting a pod sends SIGTERM first, so [#kill] runs [KillNode] in the pod instead. The pod shares its process namespace,
/// because process 1 ignores SIGKILL from within. `kubectl logs --follow` keeps the log, and its end is the sign to ask whether the
/// node has ended.
final class PodProcess implements NodeProcess {
    private static final Duration STARTING = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(300);
    private static final int KILLED = 137;
    private static final String KILL_FILE = KillNode.class.getName().replace('.', '/') + ".class";

    private final String node;
    private final ArrayNode arguments = JsonNodeFactory.instance.arrayNode();
    private final ArrayNode environment = JsonNodeFactory.instance.arrayNode();
    private final Namespace namespace;
    private final RunDirectory run;
    private final Path log;
    private int starts;
    private volatile String pod = "";
    private volatile boolean running;
    private volatile @Nullable Tool follower;

    PodProcess(
            String node,
            List<String> javaOptions,
            List<String> directives,
            Namespace namespace,
            RunDirectory run) {
        this.node = node;
        this.namespace = namespace;
        this.run = run;
        log = run.path().resolve(node + ".log");
        javaOptions.forEach(arguments::add);
        arguments.add(KillNode.NODE_MAIN);
        directives.forEach(arguments::add);
        Optional.ofNullable(System.getenv("DUNLIN_WARM_UP_MS"))
                .ifPresent(ms ->
                        environment.addObject().put("name", "DUNLIN_WARM_UP_MS").put("value", ms));
    }

    /// Puts [KillNode] into the namespace, for all its pods.
    static void install(Namespace namespace) {
        try (InputStream in = KillNode.class.getResourceAsStream("/" + KILL_FILE)) {
            namespace.create(
                    "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: kill}\nbinaryData: {class: \"%s\"}"
                            .formatted(
                                    Base64.getEncoder()
                                            .encodeToString(
                                                    Objects.requireNonNull(in).readAllBytes())));
        } catch (IOException e) {
            throw new HarnessException("cannot read " + KILL_FILE, e);
        }
    }

    @Override
    public synchronized void start() {
        Tool earlier = follower;
        if (earlier != null) {
            // The rest of the earlier pod's output is still on its way.
            earlier.await(Namespace.SHORT);
            namespace.kubectl("delete", "pod", pod, "--ignore-not-found", "--wait=false");
        }
        starts++;
        pod = node + "-" + starts;
        String image = DockerTarget.defaultImage();
        namespace.create(manifest(image));
        if (!Cluster.await(STARTING, POLL, () -> hasStarted(image))) {
            throw new HarnessException(
                    "pod "
                            + pod
                            + " does not start: "
                            + namespace.kubectl("events", "--for", "pod/" + pod).strip());
        }
        follow("--tail=-1");
        running = true;
    }

    private String manifest(String image) {
        return """
        apiVersion: v1
        kind: Pod
        metadata: {name: %1$s, labels: {node: %2$s}}
        spec:
          restartPolicy: Never
          shareProcessNamespace: true
          terminationGracePeriodSeconds: 1
          enableServiceLinks: false
          automountServiceAccountToken: false
          securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
          containers:
            - name: node
              image: "%3$s"
              imagePullPolicy: IfNotPresent
              args: %4$s
              env: %5$s
              securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
              volumeMounts: [{name: data, mountPath: /data}, {name: kill, mountPath: /kill}]
          volumes:
            - {name: data, persistentVolumeClaim: {claimName: %2$s}}
            - {name: kill, configMap: {name: kill, items: [{key: class, path: %6$s}]}}
        """
                .formatted(pod, node, image, arguments, environment, KILL_FILE);
    }

    private boolean hasStarted(String image) {
        String state = state();
        if (state.contains("Image")) {
            throw new HarnessException(
                    "Kubernetes cannot get the image "
                            + image
                            + "; load it there, or name another in DUNLIN_IMAGE: "
                            + state);
        }
        return state.startsWith("{\"running\"") || state.startsWith("{\"terminated\"");
    }

    /// {@return the state of the container as JSON; empty if there is none}
    private String state() {
        return namespace.kubectl(
                "get",
                "pod",
                pod,
                "--ignore-not-found",
                "-o",
                "jsonpath={.status.containerStatuses[0].state}");
    }

    private void follow(String from) {
        follower = run.startTool(log, namespace.command("logs", "--follow", from, pod));
    }

    @Override
    public void kill() {
        if (!isRunning()) {
            return;
        }
        Shell.Result result =
                Shell.attempt(
                        Namespace.SHORT,
                        Map.of(),
                        namespace.command(
                                "exec",
                                pod,
                                "--",
                                "/opt/java/bin/java",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                "/kill",
                                KillNode.class.getName()));
        // Once the node has ended, the runtime kills the rest of the container, which may include
        // KillNode.
        if (!result.succeeded()
                && result.exitCode() != KILLED
                && !Cluster.await(Namespace.SHORT, POLL, () -> !isRunning())) {
            throw new HarnessException(
                    "cannot kill the node in pod " + pod + ": " + result.error().strip());
        }
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running && (isFollowed() || followAgain());
    }

    private boolean isFollowed() {
        Tool current = follower;
        return current != null && current.isAlive();
    }

    /// A follower also ends when its connection breaks.
    private synchronized boolean followAgain() {
        if (running && !isFollowed()) {
            if (state().startsWith("{\"running\"")) {
                follow("--tail=0");
            } else {
                running = false;
            }
        }
        return running;
    }

    @Override
    public void signal(String name) {
        throw new HarnessException("the target kubernetes cannot send SIG" + name);
    }

    /// {@return -1, because the process is not on this machine}
    @Override
    public long pid() {
        return -1;
    }

    @Override
    public String log() {
        try {
            return Files.exists(log)
                    ? new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                    : "";
        } catch (IOException e) {
            throw new HarnessException("cannot read " + log, e);
        }
    }
}
