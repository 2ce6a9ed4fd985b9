// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.rbac.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a failed upgrade has added can be deleted without a loss, as `--cleanup-on-fail` does.
class ChartGrowthTest {
    private static final String NAME = "orders-db-dunlin";
    private static final String UPGRADED = NAME + "-upgraded";

    private final HelmTemplate helm;

    ChartGrowthTest(@TempDir Path temp) throws IOException {
        helm = Chart.withTestPod("default.yaml", temp).set("persistence.whenDeleted", "Delete");
    }

    @Test
    void givenMorePods_whenUpgraded_thenTheyWaitForAHookUntilTheNextUpgrade() {
        Chart installed = helm.render();
        assertNothingWaits(installed);

        helm.set("cluster.shards", 4).set("cluster.replicas", 2);
        Chart grown = helm.given(installed.running()).render();

        assertThat(annotations(grown, "dunlin.io/added-pods"))
                .map(pods -> pods.replace(NAME + "-shard-", ""))
                .containsExactly("0-2", "1-2", "2-2", "3-0,3-1,3-2");
        assertThat(annotations(grown, "dunlin.io/added-in-revision"))
                .containsOnly(grown.named(ConfigMap.class, UPGRADED).getData().get("revision"))
                .doesNotContain("");
        assertThat(grown.named(Role.class, NAME + "-control").getRules())
                .anyMatch(rule -> rule.getResourceNames().contains(UPGRADED));
        assertThat(grown.shards()).map(ChartGrowthTest::whenDeleted).containsOnly("Delete");
        assertNothingWaits(helm.given(grown.running()).render());
    }

    @Test
    void givenACleanupThatDeletedAnAddedPodsService_whenUpgradedAgain_thenThatPodWaitsAgain() {
        Map<String, String> left =
                helm.given(helm.render().running()).set("cluster.replicas", 2).render().running();
        left.remove("/api/v1/namespaces/shop/services/" + NAME + "-shard-1-2");

        assertThat(annotations(helm.given(left).render(), "dunlin.io/added-pods"))
                .containsExactly("", NAME + "-shard-1-2", "");
    }

    @ParameterizedTest
    @CsvSource({"updateStrategy, RollingUpdate", "controlPlane.kubernetes, false"})
    void givenPodsThatCannotWait_whenAShardIsAdded_thenItKeepsItsVolumesUntilTheNextUpgrade(
            String name, String value) {
        Chart installed = helm.set(name, value).render();

        Chart grown = helm.given(installed.running()).set("cluster.shards", 4).render();

        assertNothingWaits(grown);
        assertThat(grown.shards())
                .map(ChartGrowthTest::whenDeleted)
                .containsExactly("Delete", "Delete", "Delete", "Retain");
        assertThat(helm.given(grown.running()).render().shards())
                .map(ChartGrowthTest::whenDeleted)
                .containsOnly("Delete");
    }

    private static void assertNothingWaits(Chart chart) {
        assertThat(annotations(chart, "dunlin.io/added-pods")).containsOnly("");
        assertThat(chart.all(ConfigMap.class))
                .noneMatch(map -> map.getMetadata().getName().equals(UPGRADED));
    }

    private static List<String> annotations(Chart chart, String name) {
        return chart.shards().stream()
                .map(set -> set.getMetadata().getAnnotations().getOrDefault(name, "absent"))
                .toList();
    }

    private static String whenDeleted(StatefulSet set) {
        return set.getSpec().getPersistentVolumeClaimRetentionPolicy().getWhenDeleted();
    }
}
