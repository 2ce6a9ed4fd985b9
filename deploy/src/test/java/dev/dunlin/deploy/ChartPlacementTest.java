// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The chart keeps a majority of the voters alive: where it puts the pods, and how many of them it ends at once.
class ChartPlacementTest {
    private static final String HOST = "kubernetes.io/hostname";

    private record Pod(StatefulSet set, int number) {
        /// {@return how much this pod's preferences count against the place of `other`}
        int avoids(Pod other, String key) {
            var labels = new HashMap<>(other.set.getSpec().getTemplate().getMetadata().getLabels());
            labels.put(
                    "statefulset.kubernetes.io/pod-name",
                    other.set.getMetadata().getName() + "-" + other.number);
            return Chart.pod(set)
                    .getAffinity()
                    .getPodAntiAffinity()
                    .getPreferredDuringSchedulingIgnoredDuringExecution()
                    .stream()
                    .filter(term -> term.getPodAffinityTerm().getTopologyKey().equals(key))
                    .filter(term ->
                            labels.entrySet()
                                    .containsAll(
                                            term.getPodAffinityTerm()
                                                    .getLabelSelector()
                                                    .getMatchLabels()
                                                    .entrySet()))
                    .mapToInt(term -> term.getWeight())
                    .sum();
        }
    }

    private static HelmTemplate helm() {
        return Chart.helm("default.yaml");
    }

    @Test
    void givenAsyncMode_whenRendered_thenNodesAreToldWhereTheyRun() {
        assertThat(helm().call())
                .contains("- $(POD_ZONE)/$(POD_MACHINE)", "fieldPath: spec.nodeName");
    }

    @ParameterizedTest
    @ValueSource(strings = {HOST, "topology.kubernetes.io/zone"})
    void givenThreePlaces_whenTheShardsTakeTurnsInAnyOrder_thenEachPlaceGetsPodsOfTwoShards(
            String key) {
        List<StatefulSet> shards = helm().render().shards();

        schedule(shards, List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>()), key);
    }

    @Test
    void givenANewRelease_whenInstalledAndUpgraded_thenAShardsPodsMustBeBalancedOverTheMachines() {
        for (HelmTemplate helm :
                List.of(
                        helm(),
                        upgrade(helm()),
                        helm().set("topology.zoneSpread", "none"),
                        helm().asArgoCd())) {
            assertThat(machineConstraints(helm))
                    .singleElement()
                    .satisfies(constraint -> {
                        assertThat(constraint.getWhenUnsatisfiable()).isEqualTo("DoNotSchedule");
                        assertThat(constraint.getMaxSkew()).isOne();
                        assertThat(constraint.getMinDomains()).as("one machine fits").isNull();
                        assertThat(constraint.getNodeTaintsPolicy()).isEqualTo("Honor");
                        assertThat(constraint.getLabelSelector().getMatchLabels())
                                .containsEntry("dunlin.io/shard", "2");
                    });
        }
    }

    @Test
    void givenVolumesThatMayShareAMachine_whenRendered_thenNoConstraintCanBlockTheirPods() {
        HelmTemplate earlier = helm().set("topology.hostAntiAffinity", "preferred");
        var leftVolume =
                Map.of(
                        "/api/v1/namespaces/shop/persistentvolumeclaims/data-orders-db-dunlin-shard-0-0",
                        """
                        {"apiVersion":"v1","kind":"PersistentVolumeClaim","metadata":{"name":"data"}}
                        """);

        for (HelmTemplate helm :
                List.of(
                        upgrade(earlier),
                        upgrade(upgrade(earlier)),
                        helm().given(leftVolume),
                        helm().asArgoCd().set("topology.hostAntiAffinity", "preferred"))) {
            assertThat(machineConstraints(helm)).isEmpty();
        }
    }

    private static List<TopologySpreadConstraint> machineConstraints(HelmTemplate helm) {
        return Chart.pod(helm.render().shards().getLast()).getTopologySpreadConstraints().stream()
                .filter(constraint -> constraint.getTopologyKey().equals(HOST))
                .toList();
    }

    /// Tries every next pod at every best place. As in the scheduler, the preferences of the pods that are there count too.
    private static void schedule(List<StatefulSet> shards, List<List<Pod>> places, String key) {
        if (places.stream().mapToInt(List::size).sum() == 2 * shards.size()) {
            assertThat(
                            places.stream()
                                    .map(pods ->
                                            pods.stream()
                                                    .map(pod -> pod.set.getMetadata().getName())
                                                    .distinct()
                                                    .count()))
                    .containsOnly(2L);
            return;
        }
        for (StatefulSet set : shards) {
            var pod =
                    new Pod(
                            set,
                            (int)
                                    places.stream()
                                            .flatMap(List::stream)
                                            .filter(other -> other.set.equals(set))
                                            .count());
            if (pod.number == 2) {
                continue;
            }
            List<Integer> costs =
                    places.stream()
                            .map(pods ->
                                    pods.stream()
                                            .mapToInt(other ->
                                                    pod.avoids(other, key) + other.avoids(pod, key))
                                            .sum())
                            .toList();
            for (int i = 0; i < places.size(); i++) {
                if (costs.get(i).equals(Collections.min(costs))) {
                    places.get(i).add(pod);
                    schedule(shards, places, key);
                    places.get(i).removeLast();
                }
            }
        }
    }

    @Test
    void givenKubernetesRestartsThePods_whenThatEndsHalfOfThem_thenOnlyPrimariesVote() {
        assertThat(helm().call()).doesNotContain("cluster-voters");
        assertThat(helm().set("updateStrategy", "RollingUpdate").call())
                .contains("cluster-voters primaries");
        assertThat(helm().set("updateStrategy", "RollingUpdate").set("cluster.replicas", 2).call())
                .doesNotContain("cluster-voters");
    }

    /// {@return the chart, for a release that runs with these values}
    private static HelmTemplate upgrade(HelmTemplate running) {
        return helm().given(running.render().running());
    }

    @Test
    void givenFewerReplicas_whenUpgraded_thenPodsAndAddressesStayUntilTheControlPlaneEndsThem() {
        Chart chart = upgrade(helm().set("cluster.replicas", 4)).render();

        assertThat(chart.shards())
                .hasSize(3)
                .allSatisfy(set -> {
                    assertThat(set.getSpec().getReplicas()).isEqualTo(5);
                    assertThat(set.getMetadata().getAnnotations())
                            .containsEntry("dunlin.io/pods", "2")
                            .containsEntry("helm.toolkit.fluxcd.io/driftDetection", "disabled");
                    assertThat(chart.named(Service.class, set.getMetadata().getName() + "-4"))
                            .isNotNull();
                });
        assertThat(upgrade(helm()).call()).doesNotContain("driftDetection");
    }

    @Test
    void givenAControlPlaneThatCannotEndPods_whenHalfOfThemAreToGo_thenTheNextSafeStepIsNamed() {
        HelmTemplate fromFour =
                upgrade(helm().set("cluster.replicas", 4)).set("controlPlane.kubernetes", false);

        assertThatThrownBy(fromFour::call).hasMessageContaining("set cluster.replicas=2 first");
        assertThat(fromFour.set("cluster.replicas", 2).render().shards())
                .allMatch(set -> set.getSpec().getReplicas() == 3);
    }

    @Test
    void
            givenAControlPlaneThatCannotEndPods_whenTheOnlyReplicasAreToGo_thenOnlyPrimariesMustVote() {
        assertThatThrownBy(withoutReplicas(helm())::call)
                .hasMessageContaining("cluster-voters=primaries first");
        assertThat(
                        withoutReplicas(helm().set("cluster.config.cluster-voters", "primaries"))
                                .render()
                                .shards())
                .allMatch(set -> set.getSpec().getReplicas() == 1);
    }

    private static HelmTemplate withoutReplicas(HelmTemplate running) {
        return upgrade(running)
                .set("controlPlane.kubernetes", false)
                .set("cluster.replicas", 0)
                .set("cluster.acceptNoReplica", true);
    }
}
