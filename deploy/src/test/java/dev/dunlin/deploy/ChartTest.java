// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static dev.dunlin.deploy.Chart.container;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.marcnuri.helm.LintResult;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/// Renders the chart with a real Helm, and checks that Kubernetes knows all of it and that the nodes get what they need.
class ChartTest {
    private static final String DEFAULT = "default.yaml";
    private static final String PRODUCTION = "production.yaml";
    private static final String SMALLEST = "smallest.yaml";
    private static final String SECURE = "secure.yaml";

    @Test
    void givenTheChart_whenLintedStrictly_thenNothingIsWrong() {
        LintResult result = Chart.lint();

        assertThat(result.isFailed()).as("%s", result.getMessages()).isFalse();
        assertThat(result.getMessages()).noneMatch(message -> message.contains("WARNING"));
    }

    @ParameterizedTest
    @ValueSource(strings = {DEFAULT, PRODUCTION, SMALLEST, SECURE})
    void givenAnyValues_whenRendered_thenObjectsAreKnownLabelledAndNamedOnce(String values) {
        Chart chart = Chart.rendered(values);

        assertThat(chart.objects())
                .allSatisfy(object -> {
                    assertThat(object.getMetadata().getNamespace()).isEqualTo(Chart.NAMESPACE);
                    // A Service's name is a DNS label, and pods append their number.
                    assertThat(object.getMetadata().getName())
                            .matches("[a-z]([-a-z0-9]{0,58}[a-z0-9])?");
                    assertThat(object.getMetadata().getLabels())
                            .containsEntry("app.kubernetes.io/instance", Chart.RELEASE)
                            .containsEntry("app.kubernetes.io/managed-by", "Helm");
                });
        assertThat(chart.objects().stream().map(ChartTest::identity)).doesNotHaveDuplicates();
    }

    @Test
    void givenAFieldThatKubernetesDoesNotKnow_whenRead_thenItIsRefused() {
        // The other tests are worth nothing if this one fails.
        assertThatThrownBy(() ->
                        Chart.strict(
                                """
                                apiVersion: policy/v1
                                kind: PodDisruptionBudget
                                metadata: {name: a}
                                spec: {minAvailible: 1}
                                """))
                .isInstanceOf(UnrecognizedPropertyException.class)
                .hasMessageContaining("minAvailible");
    }

    @Test
    void givenShardsAndReplicas_whenRendered_thenEachShardIsAStatefulSetOfItsOwn() {
        assertThat(Chart.rendered(DEFAULT).shards())
                .extracting(set -> set.getMetadata().getName(), set -> set.getSpec().getReplicas())
                .containsExactly(
                        tuple("orders-db-dunlin-shard-0", 2),
                        tuple("orders-db-dunlin-shard-1", 2),
                        tuple("orders-db-dunlin-shard-2", 2));
        assertThat(Chart.rendered(PRODUCTION).shards())
                .hasSize(6)
                .allMatch(set -> set.getSpec().getReplicas() == 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {DEFAULT, PRODUCTION, SMALLEST, SECURE})
    void givenANode_whenItAnnouncesItself_thenThatIsAServiceForItsPodAlone(String values) {
        Chart chart = Chart.rendered(values);
        String domain = values.equals(PRODUCTION) ? "prod.example" : "cluster.local";

        for (StatefulSet shard : chart.shards()) {
            Service headless = chart.named(Service.class, shard.getSpec().getServiceName());
            assertThat(headless.getSpec().getClusterIP()).isEqualTo("None");
            assertThat(container(shard).getEnv())
                    .anySatisfy(env -> {
                        assertThat(env.getName()).isEqualTo("POD_NAME");
                        assertThat(env.getValueFrom().getFieldRef().getFieldPath())
                                .isEqualTo("metadata.name");
                    });
            String host = "$(POD_NAME).shop.svc." + domain;
            assertThat(argument(container(shard), "--cluster-announce-hostname")).isEqualTo(host);
            assertThat(argument(container(shard), "--cluster-announce-ip")).isEqualTo(host);
            for (String pod : pods(shard)) {
                Service own = chart.named(Service.class, pod);
                assertThat(own.getSpec().getClusterIP()).as("one that stays").isNull();
                assertThat(own.getSpec().getPublishNotReadyAddresses()).isTrue();
                assertThat(own.getSpec().getSelector())
                        .containsEntry("statefulset.kubernetes.io/pod-name", pod);
                assertThat(own.getSpec().getPorts())
                        .extracting(port -> port.getName())
                        .containsExactly("redis", "bus");
            }
        }
        assertThat(conf(chart).lines())
                .contains(
                        "cluster-preferred-endpoint-type ip",
                        "cluster-allow-replica-migration no",
                        "auto-failover-on-shutdown yes");
    }

    @ParameterizedTest
    @ValueSource(strings = {DEFAULT, PRODUCTION})
    void givenTheControlPlane_whenToldItsSeeds_thenTheyAreAllPodsShardByShard(String values) {
        Chart chart = Chart.rendered(values);
        List<String> hostnames = new ArrayList<>();
        for (StatefulSet shard : chart.shards()) {
            for (String name : pods(shard)) {
                hostnames.add(
                        argument(container(shard), "--cluster-announce-hostname")
                                        .replace("$(POD_NAME)", name)
                                + ":"
                                + container(shard).getPorts().getFirst().getContainerPort());
            }
        }

        Container control = container(control(chart));

        assertThat(argument(control, "--seeds")).isEqualTo(String.join(",", hostnames));
        assertThat(argument(control, "--ensure-shards"))
                .isEqualTo(Integer.toString(chart.shards().size()));
        assertThat(argument(control, "--ensure-replicas"))
                .isEqualTo(Integer.toString(chart.shards().getFirst().getSpec().getReplicas() - 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {DEFAULT, PRODUCTION, SMALLEST, SECURE})
    void givenAnyPod_whenRendered_thenItPassesTheRestrictedPodSecurityStandard(
            String values, @TempDir Path temp) throws IOException {
        Chart chart = Chart.withTestPod(values, temp).render();
        List<PodSpec> pods = new ArrayList<>();
        chart.all(StatefulSet.class).forEach(set -> pods.add(Chart.pod(set)));
        pods.add(chart.all(Pod.class).getFirst().getSpec());
        for (PodSpec pod : pods) {
            assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
            assertThat(pod.getSecurityContext().getSeccompProfile().getType())
                    .isEqualTo("RuntimeDefault");
            for (Container container : pod.getContainers()) {
                assertThat(container.getSecurityContext().getAllowPrivilegeEscalation()).isFalse();
                assertThat(container.getSecurityContext().getReadOnlyRootFilesystem()).isTrue();
                assertThat(container.getSecurityContext().getCapabilities().getDrop())
                        .containsExactly("ALL");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {DEFAULT, PRODUCTION, SMALLEST, SECURE})
    void givenAnyPod_whenRendered_thenSelectorsPortsAndVolumesFitTogether(String values) {
        Chart chart = Chart.rendered(values);

        for (StatefulSet set : chart.all(StatefulSet.class)) {
            PodSpec pod = Chart.pod(set);
            List<String> volumes = new ArrayList<>();
            pod.getVolumes().forEach(volume -> volumes.add(volume.getName()));
            set.getSpec()
                    .getVolumeClaimTemplates()
                    .forEach(claim -> volumes.add(claim.getMetadata().getName()));
            assertThat(volumes).doesNotHaveDuplicates();
            for (Container container : pod.getContainers()) {
                assertThat(container.getVolumeMounts())
                        .allMatch(mount -> volumes.contains(mount.getName()));
                assertThat(container.getVolumeMounts()).hasSameSizeAs(volumes);
            }
            assertThat(set.getSpec().getTemplate().getMetadata().getLabels())
                    .containsAllEntriesOf(set.getSpec().getSelector().getMatchLabels());
        }
        for (Service service : chart.all(Service.class)) {
            assertThat(chart.all(StatefulSet.class))
                    .as(service.getMetadata().getName())
                    .anyMatch(set -> serves(set, service));
        }
    }

    @Test
    void givenALargeMemoryLimit_whenANodeStarts_thenItMayLoadAsLongAsThatTakes() {
        Probe small = container(Chart.rendered(DEFAULT).shards().getFirst()).getStartupProbe();
        Probe large = container(Chart.rendered(PRODUCTION).shards().getFirst()).getStartupProbe();

        assertThat(small.getFailureThreshold() * small.getPeriodSeconds()).isEqualTo(300);
        // 64 GiB at 100 MB/s.
        assertThat(large.getFailureThreshold() * large.getPeriodSeconds()).isBetween(687, 692);
    }

    @Test
    void givenProbes_whenRendered_thenTheyAskThePortOnWhichTheNodeAnswers() {
        Chart chart = Chart.helm(DEFAULT).set("probes.port", 9999).render();
        Container node = container(chart.shards().getFirst());

        assertThat(conf(chart).lines()).contains("http-port 9999");
        assertThat(node.getPorts())
                .anyMatch(port -> port.getName().equals("http") && port.getContainerPort() == 9999);
        assertThat(
                        List.of(
                                node.getStartupProbe(),
                                node.getLivenessProbe(),
                                node.getReadinessProbe()))
                .extracting(
                        probe -> probe.getHttpGet().getPath(),
                        probe -> probe.getHttpGet().getPort())
                .containsExactly(
                        tuple("/live", new IntOrString("http")),
                        tuple("/live", new IntOrString("http")),
                        tuple("/ready", new IntOrString("http")));
    }

    @Test
    void givenTheControlPlane_whenItMayRestartPods_thenItAloneHasATokenAndNamesWhatItMayTouch() {
        Chart chart = Chart.rendered(DEFAULT);
        PodSpec control = Chart.pod(control(chart));

        assertThat(control.getAutomountServiceAccountToken()).isTrue();
        assertThat(control.getServiceAccountName()).isEqualTo("orders-db-dunlin-control");
        assertThat(argument(control.getContainers().getFirst(), "--kubernetes"))
                .isEqualTo("orders-db-dunlin");
        for (StatefulSet shard : chart.shards()) {
            PodSpec pod = Chart.pod(shard);
            assertThat(pod.getAutomountServiceAccountToken()).isFalse();
            assertThat(pod.getServiceAccountName()).isEqualTo("orders-db-dunlin");
            assertThat(shard.getSpec().getUpdateStrategy().getType()).isEqualTo("OnDelete");
        }
        for (Role role : chart.all(Role.class)) {
            RoleBinding binding = chart.named(RoleBinding.class, role.getMetadata().getName());
            assertThat(binding.getRoleRef().getName()).isEqualTo(role.getMetadata().getName());
            assertThat(binding.getSubjects())
                    .extracting(subject -> subject.getName())
                    .containsExactly("orders-db-dunlin-control");
            assertThat(role.getRules())
                    .allMatch(rule ->
                            !rule.getResourceNames().isEmpty()
                                    || rule.getResources().equals(List.of("events")));
        }
        assertThat(chart.named(Role.class, "orders-db-dunlin-shard-1").getRules())
                .extracting(rule -> rule.getResources().getFirst(), rule -> rule.getVerbs())
                .containsExactly(
                        tuple("statefulsets", List.of("get", "patch", "delete")),
                        tuple("pods", List.of("get", "delete")),
                        tuple("pods/eviction", List.of("create")),
                        tuple("services", List.of("get", "patch", "delete")),
                        tuple("persistentvolumeclaims", List.of("get", "patch")),
                        tuple("poddisruptionbudgets", List.of("get", "patch", "delete")),
                        tuple("roles", List.of("get", "patch", "delete")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"controlPlane.kubernetes", "controlPlane.enabled", "serviceAccount.create"})
    void givenNoRightsForTheControlPlane_whenRendered_thenKubernetesRestartsPods(String off) {
        Chart chart = Chart.helm(DEFAULT).set(off, false).render();

        assertThat(chart.all(Role.class)).isEmpty();
        assertThat(chart.all(RoleBinding.class)).isEmpty();
        assertThat(chart.all(StatefulSet.class))
                .noneMatch(set -> Chart.pod(set).getAutomountServiceAccountToken())
                .noneMatch(set -> container(set).getArgs().contains("--kubernetes"));
        assertThat(chart.shards())
                .allMatch(
                        set -> set.getSpec().getUpdateStrategy().getType().equals("RollingUpdate"));
    }

    @ParameterizedTest
    @CsvSource({"Ordered, OnDelete", "OnDelete, OnDelete", "RollingUpdate, RollingUpdate"})
    void givenAnUpdateStrategy_whenRendered_thenTheStatefulSetSaysWhoRestartsItsPods(
            String value, String type) {
        Chart chart = Chart.helm(DEFAULT).set("updateStrategy", value).render();

        assertThat(chart.shards())
                .allMatch(set -> set.getSpec().getUpdateStrategy().getType().equals(type))
                .allMatch(set ->
                        value.equals(
                                set.getMetadata()
                                        .getAnnotations()
                                        .get("dunlin.io/update-strategy")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"auth", "auth.enabled", "probes.port", "controlPlane.kubernetes"})
    void givenAValueThatIsRemoved_whenRendered_thenTheSchemaAsksForIt(String value) {
        assertThatThrownBy(Chart.helm(DEFAULT).set(value, "null")::call)
                .hasMessageContaining("values don't meet the specifications of the schema")
                .hasMessageContaining(value.substring(value.indexOf('.') + 1));
    }

    @Test
    void
            givenLargerVolumesThanBefore_whenUpgraded_thenTheStatefulSetStaysAsItMustAndNotesTellTheWay() {
        String set = "orders-db-dunlin-shard-1";
        String size = "\"resources\":{\"requests\":{\"storage\":\"8Gi\"}}";
        HelmTemplate larger =
                Chart.helm(DEFAULT)
                        .set("persistence.size", "20Gi")
                        // With access to Kubernetes, the control plane would enlarge the volumes.
                        .set("controlPlane.kubernetes", false)
                        .given(
                                Map.of(
                                        "/apis/apps/v1/namespaces/shop/statefulsets/" + set,
                                        """
                                        {"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"name":"%s"},
                                         "spec":{"volumeClaimTemplates":[{"spec":{%s}}]}}
                                        """
                                                .formatted(set, size),
                                        "/api/v1/namespaces/shop/persistentvolumeclaims",
                                        """
                                        {"apiVersion":"v1","kind":"PersistentVolumeClaimList","items":[
                                         {"apiVersion":"v1","kind":"PersistentVolumeClaim","metadata":{"name":"data-%s-0",
                                          "labels":{"app.kubernetes.io/instance":"orders-db","dunlin.io/shard":"1"}},
                                          "spec":{%s}}]}
                                        """
                                                .formatted(set, size)));

        Chart chart = larger.render();

        assertThat(chart.shards())
                .extracting(ChartTest::volumeSize, ChartTest::wantedVolumeSize)
                .containsExactly(
                        tuple("20Gi", "20Gi"), tuple("8Gi", "20Gi"), tuple("20Gi", "20Gi"));
        assertThat(larger.notes()).contains("Volumes are smaller than 20Gi");
        assertThat(Chart.helm(DEFAULT).notes()).doesNotContain("smaller");
    }

    @Test
    void givenNoSize_whenInstalledAndGivenMoreMemory_thenVolumesFollowMaxmemory() {
        Chart installed = Chart.rendered(DEFAULT);
        Chart upgraded =
                Chart.helm(DEFAULT)
                        .given(installed.stored())
                        .set("resources.limits.memory", "20Gi")
                        .render();

        assertThat(installed.shards()).map(ChartTest::volumeSize).containsOnly("9Gi");
        assertThat(upgraded.shards()).map(ChartTest::wantedVolumeSize).containsOnly("41Gi");
    }

    @Test
    void givenNoSize_whenAReleaseMayHaveVolumesOf8Gi_thenTheyStay() {
        Chart argoCd = Chart.helm(DEFAULT).asArgoCd().render();
        Chart upgraded = Chart.helm(DEFAULT).given(argoCd.stored()).render();

        assertThat(List.of(argoCd, upgraded))
                .flatMap(Chart::shards)
                .extracting(ChartTest::volumeSize, ChartTest::wantedVolumeSize)
                .containsOnly(tuple("8Gi", "8Gi"));
    }

    @Test
    void givenAFirstSize_whenLargerVolumesAreRenderedWithoutLookups_thenOnlyTheAnnotationChanges() {
        var larger =
                Chart.helm(DEFAULT)
                        .set("persistence.initialSize", "8Gi")
                        .set("persistence.size", "20Gi");

        assertThat(larger.render().shards())
                .extracting(ChartTest::volumeSize, ChartTest::wantedVolumeSize)
                .containsOnly(tuple("8Gi", "20Gi"));
    }

    @Test
    void givenANewControlPlane_whenRendered_thenAPodThatCannotStartIsReplaced() {
        assertThat(control(Chart.rendered(DEFAULT)).getSpec().getPodManagementPolicy())
                .isEqualTo("Parallel");
    }

    @ParameterizedTest
    @CsvSource({"OrderedReady, , true", "Parallel, Parallel, false"})
    void givenAnExistingControlPlane_whenUpgraded_thenItsPodPolicyStays(
            String existing, @Nullable String rendered, boolean advice) {
        String name = "orders-db-dunlin-control";
        HelmTemplate upgrade =
                Chart.helm(DEFAULT)
                        .given(
                                Map.of(
                                        "/apis/apps/v1/namespaces/shop/statefulsets/" + name,
                                        """
                                        {"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"name":"%s"},"spec":{"podManagementPolicy":"%s"}}
                                        """
                                                .formatted(name, existing)));

        assertThat(control(upgrade.render()).getSpec().getPodManagementPolicy())
                .isEqualTo(rendered);
        assertThat(upgrade.notes().contains(name + " --cascade=orphan")).isEqualTo(advice);
    }

    @ParameterizedTest
    @CsvSource({"assigned, ", "1000680000, 1000680000"})
    void givenAUserId_whenRendered_thenAllPodsHaveItOrLeaveItToThePlatform(
            String value, @Nullable Long id) {
        Chart chart = Chart.helm(DEFAULT).set("userId", value).render();

        assertThat(chart.all(StatefulSet.class))
                .map(set -> Chart.pod(set).getSecurityContext())
                .extracting(
                        pod -> pod.getRunAsUser(),
                        pod -> pod.getRunAsGroup(),
                        pod -> pod.getFsGroup(),
                        pod -> pod.getRunAsNonRoot())
                .containsOnly(tuple(id, id, id, true));
    }

    @Test
    void givenMuchMemory_whenANodeEnds_thenItHasTheTimeToSaveIt() {
        assertThat(graceSeconds(Chart.rendered(DEFAULT))).isEqualTo(60);
        // 31 GiB at 50 MB/s, and half a minute to hand over.
        assertThat(graceSeconds(Chart.rendered(PRODUCTION))).isEqualTo(695);
        assertThat(
                        graceSeconds(
                                Chart.helm(PRODUCTION)
                                        .set("terminationGracePeriodSeconds", 45)
                                        .render()))
                .isEqualTo(45);
    }

    @Test
    void givenDirectives_whenRendered_thenRedisConfHasThemInItsOwnForm() {
        assertThat(conf(Chart.rendered(PRODUCTION)).lines())
                .contains(
                        "port 7001",
                        "maxmemory 33285996544", // 31 GiB, the most that a node holds
                        "appendonly yes",
                        "maxmemory-policy allkeys-lru",
                        "lazyfree-lazy-user-del yes",
                        "hz 20",
                        "repl-backlog-size 67108864",
                        "client-output-buffer-limit normal 0 0 0",
                        "client-output-buffer-limit pubsub 32mb 8mb 60");
        assertThat(conf(Chart.rendered(SMALLEST)).lines()).contains("appendonly no");
    }

    @Test
    void givenALargeMemoryLimit_whenRendered_thenTheHeapGrowsWithIt() {
        assertThat(Chart.helm(DEFAULT).set("resources.limits.memory", "16Gi").call())
                .contains("-Xmx2048m");
    }

    @Test
    void givenJvmOptions_whenRendered_thenTheyStandBesideTheHeap() {
        assertThat(container(Chart.rendered(DEFAULT).shards().getFirst()).getCommand())
                .containsExactly(
                        "/opt/java/bin/java",
                        "@/opt/dunlin/java.options",
                        "-Xmx256m",
                        "-XX:MaxDirectMemorySize=217m", // half of what 2 GiB leave
                        "-Ddunlin.defaultDirectMemory",
                        "-Ddunlin.memoryLimit=2048m",
                        "-XX:+UseSerialGC");
        // With two garbage collectors selected, the JVM would not start.
        assertThat(container(Chart.rendered(PRODUCTION).shards().getFirst()).getCommand())
                .endsWith(
                        "-Xmx512m",
                        "-XX:MaxDirectMemorySize=7864m",
                        "-Ddunlin.defaultDirectMemory",
                        "-Ddunlin.memoryLimit=65536m",
                        "-XX:+UseZGC",
                        "-Xlog:gc");
    }

    @Test
    void givenASizeForBuffers_whenRendered_thenTheyDoNotBorrow() {
        assertThat(Chart.helm(DEFAULT).set("memory.directMiB", 128).call())
                .contains("-XX:MaxDirectMemorySize=128m")
                .doesNotContain("-Ddunlin.defaultDirectMemory");
    }

    @Test
    void givenALargePodAndAnEmptyDirective_whenRendered_thenANodeCanUseBoth() {
        assertThat(
                        Chart.helm("default.yaml")
                                .set("resources.limits.memory", "64Gi")
                                .set("cluster.config.notify-keyspace-events", "")
                                .call())
                .contains("maxmemory " + (31L << 30) + "\n", "notify-keyspace-events \"\"\n");
    }

    @Test
    void givenAnotherChartVersion_whenUpgraded_thenPodsOfTheSameConfigurationStay() {
        for (StatefulSet set : Chart.rendered(DEFAULT).all(StatefulSet.class)) {
            assertThat(set.getSpec().getTemplate().getMetadata().getLabels())
                    .doesNotContainKeys("helm.sh/chart", "app.kubernetes.io/version");
        }
    }

    @Test
    void givenAChangedDirective_whenRendered_thenThePodsChangeToo() {
        Chart before = Chart.rendered(DEFAULT);
        Chart after = Chart.helm(DEFAULT).set("cluster.nodeTimeoutMs", 2000).render();

        assertThat(checksum(after)).isNotEqualTo(checksum(before));
        assertThat(checksum(Chart.rendered(DEFAULT))).isEqualTo(checksum(before));
    }

    @Test
    void givenRemovedShardsAreKept_whenRendered_thenAllThatTheyNeedIsKept() {
        assertThat(Chart.rendered(DEFAULT).objects())
                .filteredOn(ChartTest::isKept)
                .extracting(ChartTest::identity)
                .contains(
                        "StatefulSet orders-db-dunlin-shard-2",
                        "PodDisruptionBudget orders-db-dunlin-shard-0",
                        "Service orders-db-dunlin-nodes",
                        "Service orders-db-dunlin-shard-2-1",
                        "Role orders-db-dunlin-shard-2",
                        "RoleBinding orders-db-dunlin-shard-2",
                        "ConfigMap orders-db-dunlin",
                        "ServiceAccount orders-db-dunlin")
                .doesNotContain("StatefulSet orders-db-dunlin-control");
        assertThat(Chart.rendered(SMALLEST).objects()).noneMatch(ChartTest::isKept);
    }

    @Test
    void givenObjectsThatHelmKeeps_whenRendered_thenArgoCdDoesNotPruneThem() {
        assertThat(Chart.rendered(DEFAULT).objects())
                .filteredOn(ChartTest::isKept)
                .isNotEmpty()
                .allSatisfy(object ->
                        assertThat(object.getMetadata().getAnnotations())
                                .containsEntry("argocd.argoproj.io/sync-options", "Prune=false"));
    }

    @Test
    void givenTheSmallestValues_whenRendered_thenNothingOptionalIsThere() {
        Chart chart = Chart.rendered(SMALLEST);

        assertThat(chart.all(StatefulSet.class)).hasSize(3);
        assertThat(chart.all(ServiceAccount.class)).isEmpty();
        assertThat(chart.all(PodDisruptionBudget.class)).isEmpty();
        assertThat(chart.shards())
                .allSatisfy(shard -> {
                    PodSpec pod = Chart.pod(shard);
                    assertThat(pod.getServiceAccountName()).isEqualTo("default");
                    assertThat(pod.getAffinity()).isNull();
                    assertThat(pod.getTopologySpreadConstraints()).isEmpty();
                    assertThat(shard.getSpec().getVolumeClaimTemplates()).isEmpty();
                });
    }

    @Test
    void givenANetworkPolicy_whenRendered_thenTheBusIsForPeersAndGrpcForOperators() {
        Chart chart = Chart.rendered(PRODUCTION);

        NetworkPolicy nodes = chart.named(NetworkPolicy.class, "orders-nodes");
        assertThat(nodes.getSpec().getIngress()).hasSize(2);
        assertThat(nodes.getSpec().getIngress().get(1).getPorts())
                .extracting(port -> port.getPort())
                .containsExactly(new IntOrString("redis"));
        NetworkPolicy control = chart.named(NetworkPolicy.class, "orders-control");
        assertThat(control.getSpec().getIngress()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster.shards=2",
                "cluster.shards=501",
                "cluster.shards=three",
                "cluster.replicas=0",
                "cluster.replicas=6",
                "cluster.shard=3",
                "port=80",
                "port=60000",
                "image.digest=sha1:12",
                "image.pullPolicy=Sometimes",
                "memory.maxmemoryPercent=95",
                "resources.limits.memory=2Gb",
                "topology.zoneSpread=always",
                "pdb.unhealthyPodEvictionPolicy=Never",
                "updateStrategy=Recreate",
                "controlPlane.kubernetes=maybe",
                "fullnameOverride=Orders",
                "persistance.enabled=true"
            })
    void givenABadValue_whenRendered_thenTheSchemaNamesIt(String setting) {
        String[] parts = setting.split("=", -1);
        Object value = parts[1].matches("\\d+") ? (Object) Integer.valueOf(parts[1]) : parts[1];

        assertThatThrownBy(() -> Chart.helm(DEFAULT).set(parts[0], value).call())
                .hasMessageContaining("values don't meet the specifications of the schema");
    }

    @ParameterizedTest
    @CsvSource({
        "port, set port instead",
        "http-port, set probes.port instead",
        "maxmemory, set resources.limits.memory",
        "bind, remove cluster.config.bind"
    })
    void givenADirectiveThatTheChartSets_whenRendered_thenTheErrorNamesItsValue(
            String directive, String advice) {
        assertThatThrownBy(() -> Chart.helm(DEFAULT).set("cluster.config." + directive, 1).call())
                .hasMessageContaining(advice);
    }

    @Test
    void givenValuesThatDoNotFitTogether_whenRendered_thenASentenceSaysWhatToChange() {
        assertThatThrownBy(() -> Chart.helm(DEFAULT).set("memory.heapMiB", 1024).call())
                .hasMessageContaining("resources.limits.memory of 2Gi does not hold maxmemory");
        assertThatThrownBy(() -> Chart.helm(DEFAULT).set("memory.directMiB", 1024).call())
                .hasMessageContaining("1024 MiB for buffers");
        assertThatThrownBy(() -> Chart.helm(DEFAULT).set("probes.port", 16379).call())
                .hasMessageContaining("probes.port of 16379");
        assertThatThrownBy(() -> Chart.helm(DEFAULT).set("controlPlane.heapMiB", 512).call())
                .hasMessageContaining("controlPlane.resources.limits.memory does not hold");
        assertThatThrownBy(() ->
                        Chart.helm(DEFAULT)
                                .withName("a-release-name-that-is-quite-long-already")
                                .call())
                .hasMessageContaining("set fullnameOverride");
    }

    private static String identity(HasMetadata object) {
        return object.getKind() + " " + object.getMetadata().getName();
    }

    private static boolean isKept(HasMetadata object) {
        Map<String, String> annotations = object.getMetadata().getAnnotations();
        return annotations != null && "keep".equals(annotations.get("helm.sh/resource-policy"));
    }

    private static boolean serves(StatefulSet set, Service service) {
        List<String> ports = new ArrayList<>();
        container(set).getPorts().forEach(port -> ports.add(port.getName()));
        // Kubernetes gives each pod of a StatefulSet its own name as a label.
        Map<String, String> labels =
                new HashMap<>(set.getSpec().getTemplate().getMetadata().getLabels());
        String pod = service.getMetadata().getName();
        if (pods(set).contains(pod)) {
            labels.put("statefulset.kubernetes.io/pod-name", pod);
        }
        return labels.entrySet().containsAll(service.getSpec().getSelector().entrySet())
                && service.getSpec().getPorts().stream()
                        .allMatch(port -> ports.contains(port.getTargetPort().getStrVal()));
    }

    private static List<String> pods(StatefulSet set) {
        return IntStream.range(0, set.getSpec().getReplicas())
                .mapToObj(number -> set.getMetadata().getName() + "-" + number)
                .toList();
    }

    private static String volumeSize(StatefulSet set) {
        var requests =
                set.getSpec()
                        .getVolumeClaimTemplates()
                        .getFirst()
                        .getSpec()
                        .getResources()
                        .getRequests();
        return String.valueOf(requests.get("storage"));
    }

    private static String wantedVolumeSize(StatefulSet set) {
        return requireNonNull(set.getMetadata().getAnnotations().get("dunlin.io/volume-size"));
    }

    private static long graceSeconds(Chart chart) {
        return Chart.pod(chart.shards().getFirst()).getTerminationGracePeriodSeconds();
    }

    private static StatefulSet control(Chart chart) {
        return chart.all(StatefulSet.class).stream()
                .filter(set -> set.getMetadata().getName().endsWith("-control"))
                .findFirst()
                .orElseThrow();
    }

    private static String argument(Container container, String name) {
        int at = container.getArgs().indexOf(name);
        assertThat(at).as(name).isNotNegative();
        return container.getArgs().get(at + 1);
    }

    private static String conf(Chart chart) {
        return requireNonNull(chart.all(ConfigMap.class).getFirst().getData().get("redis.conf"));
    }

    private static String checksum(Chart chart) {
        return requireNonNull(
                chart.shards()
                        .getFirst()
                        .getSpec()
                        .getTemplate()
                        .getMetadata()
                        .getAnnotations()
                        .get("checksum/config"));
    }
}
