// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.controlplane.reconcile.Layout;
import dev.dunlin.controlplane.reconcile.Platform;
import dev.dunlin.controlplane.reconcile.Platform.Facts;
import dev.dunlin.controlplane.reconcile.Platform.Notice;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.util.ArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KubernetesPlatformTest {
    private static final String SETS = "/apis/apps/v1/namespaces/shop/statefulsets/";
    private static final String CORE = "/api/v1/namespaces/shop/";

    @AutoClose private final FakeApiServer api;
    @AutoClose private final KubernetesPlatform platform;
    private String strategy = "Ordered";
    private long nowNs;

    KubernetesPlatformTest() throws IOException {
        api = new FakeApiServer();
        var config =
                new ConfigBuilder()
                        .withMasterUrl(api.url())
                        .withNamespace("shop")
                        .withRequestRetryBackoffLimit(0)
                        .build();
        platform =
                new KubernetesPlatform(
                        new KubernetesClientBuilder().withConfig(config).build(),
                        "shop",
                        "orders",
                        () -> nowNs);
    }

    @BeforeEach
    void threeShardsOfTwoPods() {
        for (int shard = 0; shard < 3; shard++) {
            set(shard, "new", 2, 2);
            pod(shard, 0, "new", false);
            pod(shard, 1, "new", false);
        }
    }

    @Test
    void givenPodsAsWanted_whenLookedAt_thenThereIsNothingToDo() throws IOException {
        Facts facts = platform.observe(layout());

        assertThat(facts.outdated()).isEmpty();
        assertThat(facts.unsettled()).isEmpty();
        assertThat(facts.surplus()).isEmpty();
        assertThat(facts.warnings()).isEmpty();
    }

    @Test
    void givenAnOldPodAndOneThatStops_whenLookedAt_thenBothAreKnown() throws IOException {
        set(1, "new", 1, 2);
        pod(1, 0, "old", false);
        pod(2, 1, "old", true);

        Facts facts = platform.observe(layout());

        assertThat(facts.outdated()).containsExactly(place(1, 0));
        assertThat(facts.unsettled()).isEqualTo("orders-shard-2-1 is being restarted");
    }

    @Test
    void givenPodsThatPeopleRestart_whenLookedAt_thenNoneIsOutdated() throws IOException {
        strategy = "OnDelete";
        set(1, "new", 1, 2);
        pod(1, 0, "old", false);

        assertThat(platform.observe(layout()).outdated()).isEmpty();
    }

    @Test
    void givenASmallerVolume_whenLookedAt_thenItsClaimGrowsOnce() throws IOException {
        claim("data-orders-shard-0-0", "2Gi");
        claim("data-orders-shard-0-1", "1Gi");

        platform.observe(layout());
        platform.observe(layout());

        assertThat(api.changes)
                .containsExactly("PATCH " + CORE + "persistentvolumeclaims/data-orders-shard-0-1");
        assertThat(api.bodies.getFirst()).contains("2Gi");
    }

    @Test
    void givenGrownVolumes_whenOneIsReplaced_thenItGrowsOnceItIsBound() throws IOException {
        claim("data-orders-shard-0-0", "2Gi");
        claim("data-orders-shard-0-1", "2Gi");
        platform.observe(layout());

        claim("data-orders-shard-0-1", "1Gi", "Pending");
        assertThat(observeLater().warnings()).isEmpty();
        assertThat(api.changes).isEmpty();

        claim("data-orders-shard-0-1", "1Gi");
        observeLater();
        assertThat(api.changes)
                .containsExactly("PATCH " + CORE + "persistentvolumeclaims/data-orders-shard-0-1");
    }

    @Test
    void givenAVolumeThatCannotGrow_whenObservedTwice_thenItIsRetriedButReportedOnce()
            throws IOException {
        String patch = "PATCH " + CORE + "persistentvolumeclaims/data-orders-shard-0-0";
        claim("data-orders-shard-0-0", "1Gi");
        api.refused.put(patch, 403);

        assertThat(observeLater().warnings()).singleElement().asString().contains("cannot grow");
        assertThat(observeLater().warnings()).isEmpty();
        assertThat(api.changes).containsExactly(patch, patch);
    }

    private Facts observeLater() throws IOException {
        nowNs += 15_000_000_000L;
        return platform.observe(layout());
    }

    private void claim(String name, String size) {
        claim(name, size, "Bound");
    }

    private void claim(String name, String size, String phase) {
        object(
                CORE + "persistentvolumeclaims/" + name,
                "v1",
                "PersistentVolumeClaim",
                "",
                """
                ,"spec":{"resources":{"requests":{"storage":"%s"}}},"status":{"phase":"%s"}
                """
                        .formatted(size, phase));
    }

    @Test
    void givenNoRoleForAWantedAndAnUnwantedShard_whenObserved_thenOnlyTheFirstIsReported()
            throws IOException {
        api.refused.put("GET " + SETS + "orders-shard-1", 403);
        api.refused.put("GET " + SETS + "orders-shard-3", 403);

        Facts facts = platform.observe(layout());

        assertThat(facts.warnings())
                .singleElement()
                .asString()
                .contains("may not read StatefulSet orders-shard-1", "Role");
        assertThat(facts.unsettled()).isNotEmpty();
        assertThat(facts.surplus()).isEmpty();
    }

    @Test
    void givenAMissingStatefulSet_whenLookedAt_thenPeopleAreTold() throws IOException {
        api.objects.remove(SETS + "orders-shard-1");

        assertThat(platform.observe(layout()).warnings())
                .singleElement()
                .asString()
                .contains("orders-shard-1", "helm upgrade");
    }

    @Test
    void givenShardsThatAreNotWanted_whenLookedAt_thenTheLastIsNamedWithItsHosts()
            throws IOException {
        set(3, "new", 2, 2);
        set(4, "new", 2, 2);

        var surplus = platform.observe(layout()).surplus().orElseThrow();

        assertThat(surplus.shard()).isEqualTo(4);
        assertThat(surplus.hosts())
                .contains("orders-shard-4-0.shop.svc", "orders-shard-4-5.shop.svc");
    }

    @Test
    void givenAnEmptyShard_whenDropped_thenItsPodsEndAndItsAddressesRefuseForAWhile()
            throws IOException {
        set(3, "new", 2, 2);
        drop();
        assertThat(api.changes).containsExactly("PATCH " + SETS + "orders-shard-3");
        assertThat(api.bodies.getFirst()).contains("/spec/replicas", "0");
        api.changes.clear();

        set(3, "new", 0, 2, 0);
        drop();
        nowNs += 60_000_000_000L;
        drop();
        assertThat(api.changes).as("while pods are there").isEmpty();

        set(3, "new", 0, 0, 0);
        drop();
        nowNs += 9_000_000_000L;
        drop();
        assertThat(api.changes).as("a moment after their end").isEmpty();

        nowNs += 1_000_000_000L;
        drop();
        assertThat(api.changes).containsExactly("DELETE " + SETS + "orders-shard-3");
    }

    @Test
    void givenMorePodsThanTheLayoutHas_whenTheChartAsksForFewer_thenOnlyThenTheShardShrinks()
            throws IOException {
        set(1, "new", 4, 4, 4);
        String json = api.objects.getOrDefault(SETS + "orders-shard-1", "");
        String annotated =
                json.replace("\"annotations\":{", "\"annotations\":{\"dunlin.io/pods\":\"%d\",");
        api.objects.put(SETS + "orders-shard-1", annotated.formatted(4));
        assertThat(platform.observe(layout()).surplus()).isEmpty();

        api.objects.put(SETS + "orders-shard-1", annotated.formatted(2));
        assertThat(platform.observe(layout()).surplus().orElseThrow().hosts())
                .contains("orders-shard-1-2.shop.svc", "orders-shard-1-3.shop.svc")
                .doesNotContain("orders-shard-1-1.shop.svc");
        drop();

        assertThat(api.changes).containsExactly("PATCH " + SETS + "orders-shard-1");
        assertThat(api.bodies.getFirst()).contains("/spec/replicas\",\"value\":2");
    }

    @Test
    void givenAnAddedPod_whenObserved_thenItIsProvisionalUntilItsOwnRevisionHasSucceeded()
            throws IOException {
        String upgraded = CORE + "configmaps/orders-upgraded";
        api.objects.computeIfPresent(
                SETS + "orders-shard-2",
                (_, json) ->
                        json.replace(
                                "\"annotations\":{",
                                """
                                "annotations":{"dunlin.io/added-pods":"orders-shard-2-1","dunlin.io/added-in-revision":"7",
                                """));
        assertThat(platform.observe(layout()).provisional()).containsExactly(place(2, 1));

        object(upgraded, "v1", "ConfigMap", "", ",\"data\":{\"revision\":\"5\"}");
        assertThat(platform.observe(layout()).provisional()).containsExactly(place(2, 1));

        object(upgraded, "v1", "ConfigMap", "", ",\"data\":{\"revision\":\"7\"}");
        assertThat(platform.observe(layout()).provisional()).isEmpty();

        api.refused.put("GET " + upgraded, 403);
        Facts forbidden = platform.observe(layout());
        assertThat(forbidden.provisional()).containsExactly(place(2, 1));
        assertThat(forbidden.warnings()).singleElement().asString().contains("orders-upgraded");
    }

    private void drop() throws IOException {
        platform.drop(platform.observe(layout()).surplus().orElseThrow());
    }

    @Test
    void givenAShardWithoutPods_whenDropped_thenAllThatBelongsToItDependsOnItsStatefulSetFirst()
            throws IOException {
        set(3, "new", 0, 0, 0);
        object(CORE + "services/orders-shard-3-0", "v1", "Service", "", "");
        object(CORE + "services/orders-shard-3-1", "v1", "Service", "", "");
        String budget = "/apis/policy/v1/namespaces/shop/poddisruptionbudgets/orders-shard-3";
        object(budget, "policy/v1", "PodDisruptionBudget", "", "");

        drop();
        nowNs += 10_000_000_000L;
        drop();

        assertThat(api.changes)
                .containsExactly(
                        "PATCH " + CORE + "services/orders-shard-3-0",
                        "PATCH " + CORE + "services/orders-shard-3-1",
                        "PATCH " + budget,
                        "DELETE " + SETS + "orders-shard-3");
        assertThat(api.bodies.getFirst()).contains("ownerReferences", "uid-orders-shard-3");
    }

    @Test
    void givenAShardWhosePodsWereEnded_whenDropped_thenHelmMayTakeItsReplicasBack()
            throws IOException {
        set(3, "new", 0, 2, 0);
        api.objects.computeIfPresent(
                SETS + "orders-shard-3",
                (_, json) ->
                        json.replace(
                                "\"generation\"",
                                """
                                "managedFields":[{"manager":"helm"},{"manager":"dunlin-control-plane"}],"generation"
                                """));

        drop();

        assertThat(api.bodies)
                .singleElement()
                .asString()
                .contains("/managedFields\",\"value\":[{\"manager\":\"helm\"}]");
    }

    @Test
    void givenAPodThatIsNotReady_whenRestarted_thenItIsDeleted() throws IOException {
        platform.restart(place(2, 1));

        assertThat(api.changes).containsExactly("DELETE " + CORE + "pods/orders-shard-2-1");
    }

    @Test
    void givenAReadyPod_whenRestarted_thenItIsEvictedOnceItsBudgetAllowsThat() throws IOException {
        String eviction = "POST " + readyPod() + "/eviction";
        api.refused.put(eviction, 429);
        assertThatThrownBy(() -> platform.restart(place(2, 1)))
                .isInstanceOf(Platform.NotNow.class)
                .hasMessageContaining("disruption budget");

        api.refused.clear();
        platform.restart(place(2, 1));

        assertThat(api.changes).containsExactly(eviction, eviction);
    }

    @Test
    void givenNoRightToEvict_whenAReadyPodIsRestarted_thenItIsNotDeleted() throws IOException {
        String pod = readyPod();
        api.refused.put("POST " + pod + "/eviction", 403);

        assertThatThrownBy(() -> platform.restart(place(2, 1))).isInstanceOf(IOException.class);

        assertThat(api.changes).doesNotContain("DELETE " + pod);
    }

    /// {@return its path}
    private String readyPod() {
        String path = CORE + "pods/orders-shard-2-1";
        object(
                path,
                "v1",
                "Pod",
                "",
                """
                ,"status":{"conditions":[{"type":"Ready","status":"True"}]}
                """);
        return path;
    }

    @Test
    void givenANotice_whenTold_thenItIsAnEventOfTheControlPlane() throws IOException {
        object(SETS + "orders-control", "apps/v1", "StatefulSet", "", "");

        platform.report(new Notice(true, "Waiting", "shard 1 is down"));

        assertThat(api.changes).containsExactly("POST " + CORE + "events");
        assertThat(api.bodies.getFirst())
                .contains("\"Warning\"", "shard 1 is down", "uid-orders-control");
    }

    private static Layout layout() {
        var places = new ArrayList<HostPort>();
        for (int shard = 0; shard < 3; shard++) {
            places.add(place(shard, 0));
            places.add(place(shard, 1));
        }
        return Layout.of(places, 3, 1);
    }

    private static HostPort place(int shard, int pod) {
        return new HostPort("orders-shard-" + shard + "-" + pod + ".shop.svc", 6379);
    }

    private void set(int shard, String revision, int updated, int available) {
        set(shard, revision, 2, updated, available);
    }

    private void set(int shard, String revision, int wanted, int updated, int available) {
        String name = "orders-shard-" + shard;
        object(
                SETS + name,
                "apps/v1",
                "StatefulSet",
                "\"generation\":4,\"annotations\":{\"dunlin.io/update-strategy\":\""
                        + strategy
                        + "\",\"dunlin.io/volume-size\":\"2Gi\"}",
                """
                ,"spec":{"replicas":%d},"status":{"observedGeneration":4,"updateRevision":"%s",
                "replicas":%d,"updatedReplicas":%d,"availableReplicas":%d}\
                """
                        .formatted(
                                wanted, revision, Math.max(wanted, updated), updated, available));
    }

    private void pod(int shard, int pod, String revision, boolean stopping) {
        String name = "orders-shard-" + shard + "-" + pod;
        object(
                CORE + "pods/" + name,
                "v1",
                "Pod",
                "\"labels\":{\"controller-revision-hash\":\""
                        + revision
                        + "\"}"
                        + (stopping ? ",\"deletionTimestamp\":\"2026-01-01T00:00:00Z\"" : ""),
                "");
    }

    /// The last part of `path` is the object's name.
    private void object(String path, String version, String kind, String metadata, String rest) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        api.objects.put(
                path,
                """
                {"apiVersion":"%s","kind":"%s","metadata":{"name":"%s","namespace":"shop","uid":"uid-%s"%s}%s}
                """
                        .formatted(
                                version,
                                kind,
                                name,
                                name,
                                metadata.isEmpty() ? "" : "," + metadata,
                                rest));
    }
}
