// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// From which releases the chart upgrades.
class ChartUpgradeTest {
    @ParameterizedTest
    @CsvSource({
        "0.1.0-SNAPSHOT, dunlin:ours, 0.1.0-SNAPSHOT",
        "1.0.0, dunlin:1.0.0, 1.0.0",
        "1.2.0, dunlin@sha256:12, 1.2.0",
        "1.3.0, registry:5000/dunlin:1.2.0, 1.2.0"
    })
    void givenNodesBefore130_whenUpgraded_thenItIsRefusedWithTheWay(
            String chart, String image, String named) {
        assertThatThrownBy(running(chart, Chart.RELEASE, image)::call)
                .hasMessageContaining("runs Dunlin " + named + ",")
                .hasMessageContaining("Upgrade to the chart and the image of 1.3.0 first");
    }

    @ParameterizedTest
    @CsvSource({
        "1.3.0, orders-db, dunlin:1.3.0",
        "1.3.0, orders-db, dunlin:ours",
        "1.3.0, another, dunlin:1.2.0",
        "2.0.0, orders-db, dunlin:1.0.0"
    })
    void givenNodesFrom130On_whenUpgraded_thenItRenders(String chart, String owner, String image) {
        assertThat(running(chart, owner, image).render().shards()).hasSize(3);
    }

    /// @param owner the release to which the pod with `image` belongs
    private static HelmTemplate running(String chart, String owner, String image) {
        return Chart.helm("default.yaml")
                .given(
                        Map.of(
                                "/apis/apps/v1/namespaces/shop/statefulsets/orders-db-dunlin-shard-0",
                                """
                                {"apiVersion":"apps/v1","kind":"StatefulSet",
                                 "metadata":{"name":"orders-db-dunlin-shard-0","labels":{"app.kubernetes.io/version":"%s"}}}
                                """
                                        .formatted(chart),
                                "/api/v1/namespaces/shop/pods",
                                """
                                {"apiVersion":"v1","kind":"PodList","items":[
                                 {"apiVersion":"v1","kind":"Pod","metadata":{"name":"unlabelled"}},
                                 {"apiVersion":"v1","kind":"Pod",
                                  "metadata":{"name":"node","labels":{"app.kubernetes.io/instance":"%s","dunlin.io/shard":"2"}},
                                  "spec":{"containers":[{"name":"mesh","image":"proxy:1.0.0"},{"name":"node","image":"%s"}]}}]}
                                """
                                        .formatted(owner, image)));
    }
}
