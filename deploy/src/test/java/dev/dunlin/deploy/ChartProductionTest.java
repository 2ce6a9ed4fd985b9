// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import org.junit.jupiter.api.Test;

/// The values file that the Kubernetes guide installs.
class ChartProductionTest {
    private final HelmTemplate helm =
            Chart.helm("default.yaml")
                    .withValuesFile(Chart.FOLDER.resolve("values-production.yaml"));

    @Test
    void givenNoBucket_whenRendered_thenItIsAskedFor() {
        assertThatThrownBy(helm::call).hasMessageContaining("set either backup.s3.url");
    }

    @Test
    void givenABucket_whenRendered_thenItHasAllThatTheChecklistNeeds() {
        Chart chart = helm.set("backup.s3.url", "s3://safe/orders").render();

        assertThat(chart.objects())
                .map(object -> object.getKind() + " " + object.getMetadata().getName())
                .contains(
                        "Secret orders-db-dunlin-auth",
                        "Secret orders-db-dunlin-tls",
                        "CronJob orders-db-dunlin-backup",
                        "CronJob orders-db-dunlin-rehearsal",
                        "PrometheusRule orders-db-dunlin");
        assertThat(chart.shards())
                .allSatisfy(shard -> {
                    assertThat(shard.getSpec().getReplicas()).isEqualTo(3);
                    assertThat(
                                    Chart.pod(shard)
                                            .getAffinity()
                                            .getPodAntiAffinity()
                                            .getRequiredDuringSchedulingIgnoredDuringExecution())
                            .isNotEmpty();
                });
        var archiver = chart.named(Deployment.class, "orders-db-dunlin-archive").getSpec();
        var scratch = archiver.getTemplate().getSpec().getVolumes().getFirst().getEphemeral();
        assertThat(scratch.getVolumeClaimTemplate().getSpec().getResources().getRequests())
                .containsEntry("storage", new Quantity("52Gi"));
        assertThat(helm.notes()).contains("A new cluster is lossless").doesNotContain("WARNING");
    }
}
