// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.testkit.Authority;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.Io;
import dev.dunlin.testkit.Ports;
import dev.dunlin.testkit.Programs;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.SystemTest;
import dev.dunlin.testkit.Words;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The image's programs as the chart starts them: each must start, answer its probes, and do its part for the cluster.
///
/// Needs the image's jars, so it runs after Maven has packaged.
@SystemTest
class ImageIT {
    private static final int START_SECONDS = 180;
    private static final int END_SECONDS = 60;

    @TempDir private Path temp;

    private final Map<String, PodProcess> pods = new LinkedHashMap<>();
    private final Map<String, String> secrets = new HashMap<>();
    private final Map<String, String> objects = new ConcurrentHashMap<>();
    private HelmTemplate helm;
    private Path kubeconfig;
    private Path hosts;
    private FakeKubernetes kubernetes;
    private int port;
    private int httpPort;
    private int controlPort;
    private Chart chart;

    @BeforeEach
    void render() throws IOException {
        port = Ports.free();
        httpPort = Ports.free();
        controlPort = Ports.free();
        helm =
                Chart.withTestPod("local.yaml", temp)
                        .set("port", port)
                        .set("probes.port", httpPort)
                        .set("controlPlane.port", controlPort)
                        .set("console.port", Ports.free())
                        // The machine may be busy with other things.
                        .set("cluster.nodeTimeoutMs", 10_000);
        chart = helm.render();
        kubernetes = new FakeKubernetes(objects);
        kubeconfig = Files.writeString(temp.resolve("kubeconfig"), kubernetes.config());
        hosts = temp.resolve("hosts");
        var lines = new StringBuilder("127.0.0.1 localhost\n");
        for (Service service : chart.all(Service.class)) {
            String name = service.getMetadata().getName();
            String pod = service.getSpec().getSelector().get("statefulset.kubernetes.io/pod-name");
            String target =
                    pod != null ? pod : chart.shards().getFirst().getMetadata().getName() + "-0";
            lines.append(address(target))
                    .append(' ')
                    .append(name)
                    .append(".shop.svc.cluster.local\n");
        }
        Files.writeString(hosts, lines);
    }

    @AfterEach
    void end() {
        pods.values().forEach(PodProcess::close);
        kubernetes.close();
    }

    @Test
    @Tag(Repetition.TAG)
    void givenNoPasswordAndNoReplicas_whenThePodsStart_thenTheyFormTheClusterAndServe()
            throws IOException, InterruptedException {
        chart = helm.set("cluster.replicas", 0).set("cluster.acceptNoReplica", true).render();

        startAll();

        thenHelmTestAndClusterctlSucceed();
        thenAllEndWell();
    }

    @Test
    void givenTlsUsersAndAPasswordFromSecrets_whenThePodsStart_thenOnlyThoseWhoHaveThemAreServed()
            throws IOException, InterruptedException {
        Authority.Issued issued =
                new Authority(temp.resolve("ca")).issue("orders", "DNS:*.shop.svc.cluster.local");
        secrets.put("certificate/tls.crt", Files.readString(issued.certificate()));
        secrets.put("certificate/tls.key", Files.readString(issued.key()));
        secrets.put("trust/ca.crt", Files.readString(issued.ca()));
        secrets.put("login/redis.password", "planted-password");
        secrets.put("login/bus-secret", "planted-secret-of-the-bus");
        secrets.put("users/users.acl", "user reader on >planted-reader ~* +@read");
        secrets.put("callers/tokens", "viewer alice planted-token-of-alice");
        chart = helm.withValuesFile(Path.of("src/test/resources/values/secure.yaml")).render();

        startAll();

        thenHelmTestAndClusterctlSucceed();
        List<String> tls = issued.cliOptions();
        assertThat(redisCli(tls, "dbsize")).contains("NOAUTH");
        assertThat(redisCli(tls, "--user reader -a planted-reader dbsize")).isEqualTo("0");
        assertThat(redisCli(tls, "--user reader -a planted-reader del a")).contains("NOPERM");
        assertThat(redisCli(tls, "-a planted-password flushall")).contains("unknown command");
        assertThat(redisCli(tls, "-a planted-password ping")).isEqualTo("PONG");
        assertThat(redisCli(List.of(), "-a planted-password ping")).doesNotContain("PONG");
        assertThat(
                        redisCli(
                                List.of("--tls", "--cacert", issued.ca().toString()),
                                "-a planted-password ping"))
                .doesNotContain("PONG");
        secrets.put("callers/tokens", "admin mallory a-token-that-nobody-knows");
        thenItEndsWith(7, "stranger", clusterctl());
        thenAllEndWell();
        for (PodProcess pod : pods.values()) {
            assertThat(pod.log()).contains("{\"timestamp\"").doesNotContain("planted");
        }
    }

    private void startAll() throws IOException {
        storeStatefulSets();
        tellAddresses(controlPod().getContainers().getFirst());
        for (StatefulSet set : chart.all(StatefulSet.class)) {
            for (int i = 0; i < set.getSpec().getReplicas(); i++) {
                String name = set.getMetadata().getName() + "-" + i;
                pods.put(name, process(name, Chart.pod(set)));
            }
        }
        for (String path : List.of("/live", "/ready", "/metrics")) {
            await(
                    "all pods answer " + path,
                    () ->
                            pods.values().stream()
                                    .allMatch(pod ->
                                            HttpProbe.succeeds(pod.address(), httpPort, path)));
        }
    }

    private void thenHelmTestAndClusterctlSucceed() throws IOException, InterruptedException {
        thenItEndsWith(0, "test", chart.all(Pod.class).getFirst().getSpec());
        thenItEndsWith(0, "clusterctl", clusterctl());
    }

    private void thenAllEndWell() throws IOException, InterruptedException {
        pods.values().forEach(PodProcess::terminate);
        for (PodProcess pod : pods.values()) {
            // Java exits with 143 after a SIGTERM.
            assertThat(pod.awaitEnd(END_SECONDS)).as(pod.output()).isIn(0, 143);
        }
    }

    /// Gives Kubernetes the chart's StatefulSets as they are when all their pods run.
    private void storeStatefulSets() {
        for (StatefulSet set : chart.all(StatefulSet.class)) {
            int replicas = set.getSpec().getReplicas();
            StatefulSet running =
                    new StatefulSetBuilder(set)
                            .editMetadata()
                            .withGeneration(1L)
                            .withUid(set.getMetadata().getName())
                            .endMetadata()
                            .withNewStatus()
                            .withObservedGeneration(1L)
                            .withReplicas(replicas)
                            .withUpdatedReplicas(replicas)
                            .withAvailableReplicas(replicas)
                            .endStatus()
                            .build();
            objects.put(
                    "/apis/apps/v1/namespaces/shop/statefulsets/" + set.getMetadata().getName(),
                    Serialization.asJson(running));
        }
    }

    private void thenItEndsWith(int exitCode, String name, PodSpec pod)
            throws IOException, InterruptedException {
        try (PodProcess program = process(name, pod)) {
            assertThat(program.awaitEnd(START_SECONDS)).as(program.output()).isEqualTo(exitCode);
        }
    }

    /// {@return `clusterctl status` as `kubectl exec` runs it in the control plane's pod}
    private PodSpec clusterctl() {
        return new PodSpecBuilder(controlPod())
                .editFirstContainer()
                .withArgs(
                        "dev.dunlin.cli.ClusterCtl",
                        "status",
                        "--server",
                        "127.0.0.1:" + controlPort)
                .endContainer()
                .build();
    }

    /// {@return what redis-cli prints when it asks the first node}
    private String redisCli(List<String> options, String words) throws IOException {
        return Programs.output(
                "",
                Words.of("redis-cli --no-auth-warning -h 127.0.10.10 -p {}", port),
                options,
                Words.of(words));
    }

    /// Fails at once if a program ends. A failure shows the output of each pod.
    private void await(String what, Await.Condition condition) {
        Await.until(
                what,
                START_SECONDS * 1000L,
                () -> {
                    assertThat(pods.values())
                            .as("no program has ended before: %s", what)
                            .allMatch(PodProcess::isAlive);
                    return condition.holds();
                },
                () ->
                        pods.values().stream()
                                .map(pod -> Io.get(pod::output))
                                .collect(Collectors.joining("\n")));
    }

    private PodSpec controlPod() {
        return Chart.pod(chart.named(StatefulSet.class, "orders-db-dunlin-control"));
    }

    /// The control plane's Redis client asks DNS itself and would not find the names of the hosts file, so it gets addresses.
    private void tellAddresses(Container control) throws IOException {
        List<String> args = new ArrayList<>();
        for (String word : control.getArgs()) {
            String told = word;
            for (String line : Files.readAllLines(hosts)) {
                String[] parts = line.split(" ", -1);
                told = told.replace(parts[1] + ":", parts[0] + ":");
            }
            args.add(told);
        }
        control.setArgs(args);
    }

    private PodProcess process(String name, PodSpec pod) throws IOException {
        return new PodProcess(
                name,
                address(name),
                pod.getContainers().getFirst(),
                new Volumes(chart, secrets).files(pod),
                kubeconfig,
                hosts,
                temp.resolve(name));
    }

    /// A loopback address that only this pod has: `...-shard-2-1` has 127.0.12.11.
    private static String address(String pod) {
        String[] parts = pod.split("-shard-", -1);
        if (parts.length == 1) {
            return "127.0.0.1";
        }
        String[] numbers = parts[1].split("-", -1);
        return "127.0."
                + (10 + Integer.parseInt(numbers[0]))
                + "."
                + (10 + Integer.parseInt(numbers[1]));
    }
}
