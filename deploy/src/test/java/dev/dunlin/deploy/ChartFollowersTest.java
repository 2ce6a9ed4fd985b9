// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The pods of the archive and of the standby, their Jobs, and the check `/active`.
class ChartFollowersTest {
    private static final String NAME = "orders-db-dunlin-";
    private static final String COMPONENT = "app.kubernetes.io/component";

    private final HelmTemplate helm = Chart.helm("followers.yaml");

    @ParameterizedTest
    @CsvSource({"archive,false,/ready", "standby,false,/live", "standby,true,/ready"})
    void givenAFollower_whenProbed_thenReadinessNeedsThePartnerOnlyOnRequest(
            String kind, boolean needsPartner, String readiness) {
        Chart chart =
                helm.set("standby.readyNeedsPartner", needsPartner)
                        .set("probes.port", 9999)
                        .render();

        Container container = container(follower(chart, kind));
        assertThat(container.getArgs()).contains("--http-port=9999", "--http-bind=0.0.0.0");
        assertThat(container.getPorts())
                .map(port -> port.getName() + " " + port.getContainerPort())
                .containsExactly("http 9999");
        assertThat(container.getLivenessProbe().getHttpGet().getPath()).isEqualTo("/live");
        assertThat(container.getReadinessProbe().getHttpGet().getPath()).isEqualTo(readiness);
        assertThat(follower(chart, "standby").getMetadata().getAnnotations().get("options"))
                .doesNotContain("--http");
    }

    @Test
    void givenANetworkPolicy_whenRendered_thenOnlyMonitorsReachTheFollowers() {
        var closed = helm.render().named(NetworkPolicy.class, NAME + "followers").getSpec();
        Chart chart = helm.set("metrics.serviceMonitor.enabled", true).render();

        assertThat(closed.getPolicyTypes()).containsExactly("Ingress");
        assertThat(closed.getIngress()).isEmpty();
        assertThat(chart.named(NetworkPolicy.class, NAME + "followers").getSpec().getIngress())
                .containsExactly(
                        chart.named(NetworkPolicy.class, NAME + "nodes")
                                .getSpec()
                                .getIngress()
                                .getLast());
        assertThat(follower(chart, "archive").getMetadata().getLabels())
                .containsAllEntriesOf(
                        chart.named(Service.class, NAME + "metrics").getSpec().getSelector());
    }

    @ParameterizedTest
    @ValueSource(strings = {"archive", "standby", "backup"})
    void givenValuesForPods_whenRendered_thenTheyAddToThoseOfTheChart(String kind) {
        String term = ".affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution[0]";
        Chart chart =
                helm.set("backup.schedule", "@daily")
                        .set(kind + ".podLabels.team", "shop")
                        .set(kind + ".podLabels." + COMPONENT.replace(".", "\\."), "other")
                        .set(kind + ".podAnnotations.mesh", "inject")
                        .set(kind + term + ".topologyKey", "rack")
                        .set(kind + ".scratch.size", "50Gi")
                        .set(kind + ".scratch.storageClass", "fast")
                        .render();

        var pod = kind.equals("backup") ? scheduled(chart, kind) : follower(chart, kind);
        assertThat(pod.getMetadata().getLabels())
                .containsEntry("team", "shop")
                .containsEntry(COMPONENT, kind);
        assertThat(pod.getMetadata().getAnnotations()).containsEntry("mesh", "inject");
        assertThat(pod.getSpec().getAffinity().getPodAffinity()).isNotNull();
        assertThat(pod.getSpec().getAffinity().getPodAntiAffinity() == null)
                .isEqualTo(kind.equals("backup"));
        var scratch =
                pod.getSpec()
                        .getVolumes()
                        .getFirst()
                        .getEphemeral()
                        .getVolumeClaimTemplate()
                        .getSpec();
        assertThat(scratch.getStorageClassName()).isEqualTo("fast");
        assertThat(scratch.getResources().getRequests())
                .containsEntry("storage", new Quantity("50Gi"));
    }

    @Test
    void givenLabelsAndAnnotationsForTheControlPlane_whenRendered_thenItsPodHasThem() {
        Chart chart =
                helm.set("controlPlane.podLabels.team", "shop")
                        .set("controlPlane.podAnnotations.mesh", "inject")
                        .render();

        var pod = chart.named(StatefulSet.class, NAME + "control").getSpec().getTemplate();
        assertThat(pod.getMetadata().getLabels()).containsEntry("team", "shop");
        assertThat(pod.getMetadata().getAnnotations()).containsEntry("mesh", "inject");
    }

    @ParameterizedTest
    @ValueSource(strings = {"archive", "standby"})
    void givenTwoFollowers_whenRendered_thenTheyAvoidOneMachine(String kind) {
        var pod = follower(helm.render(), kind);

        var term =
                pod.getSpec()
                        .getAffinity()
                        .getPodAntiAffinity()
                        .getPreferredDuringSchedulingIgnoredDuringExecution()
                        .getFirst()
                        .getPodAffinityTerm();
        assertThat(term.getTopologyKey()).isEqualTo("kubernetes.io/hostname");
        assertThat(term.getLabelSelector().getMatchLabels())
                .isEqualTo(pod.getMetadata().getLabels());
    }

    @Test
    void givenAnArchiveOnAClaim_whenAJobNeedsIt_thenItPrefersTheArchiversMachine() {
        Chart chart =
                Chart.helm("default.yaml")
                        .set("backup.existingClaim", "safe")
                        .set("archive.enabled", true)
                        .set("restore.toTime", "latest")
                        .render();

        var term =
                job(chart)
                        .getSpec()
                        .getAffinity()
                        .getPodAffinity()
                        .getPreferredDuringSchedulingIgnoredDuringExecution()
                        .getFirst()
                        .getPodAffinityTerm();
        assertThat(term.getLabelSelector().getMatchLabels())
                .isEqualTo(follower(chart, "archive").getMetadata().getLabels());
    }

    @Test
    void givenKeysOfABucket_whenRendered_thenOnlyTheArchiverHasThemAsRenewedFiles() {
        Chart chart = helm.render();

        Container archiver = container(follower(chart, "archive"));
        assertThat(archiver.getEnv())
                .contains(new EnvVar("DUNLIN_S3_CREDENTIALS_DIR", "/etc/store", null));
        assertThat(archiver.getVolumeMounts())
                .anyMatch(mount -> mount.getMountPath().equals("/etc/store"))
                .allMatch(mount -> mount.getSubPath() == null);
        assertThat(secrets(follower(chart, "archive"))).containsExactly("keys");
        assertThat(secrets(follower(chart, "standby"))).containsExactly("link");
    }

    @Test
    void givenAKmsKey_whenARejoinSavesTheData_thenItUsesTheKey() {
        Chart chart = helm.set("standby.rejoin", true).set("backup.s3.sse", "aws:kms").render();

        assertThat(container(job(chart)).getArgs())
                .contains("--s3-kms-key-id=alias/safe", "--s3-sse=aws:kms")
                .noneMatch(word -> word.startsWith("--http"));
        assertThat(container(follower(chart, "standby")).getArgs())
                .noneMatch(word -> word.startsWith("--s3"));
    }

    @Test
    void givenANewDirectory_whenRendered_thenRehearsalsUseItAndARestoreCanReadTheOldOne() {
        Chart chart =
                helm.set("archive.directory", "second")
                        .set("archive.rehearsal.schedule", "@weekly")
                        .set("archive.rehearsal.args[0]", "--replay-memory=128")
                        .set("restore.toTime", "latest")
                        .set("restore.archiveDirectory", "archive")
                        .render();

        assertThat(container(follower(chart, "archive")).getArgs()).contains("s3://safe/second");
        assertThat(container(scheduled(chart, "rehearsal")).getArgs())
                .containsSequence("rehearse", "s3://safe/second", "--replay-memory=128")
                .anyMatch(word -> word.startsWith("--seed="))
                .noneMatch(word -> word.startsWith("--s3-kms"));
        assertThat(container(job(chart)).getArgs()).contains("s3://safe/archive");
    }

    @Test
    void givenAPartner_whenRendered_thenNodesAskItAndNothingIsExposed() {
        Chart chart = helm.set("standby.active", true).render();

        assertThat(nodeArguments(chart))
                .containsSequence("--standby-ask-partner", "yes", "--standby-require-role", "yes")
                .doesNotContain("--http-active-port", "--standby-remote-demotion");
        assertThat(
                        nodeArguments(
                                helm.set("standby.requireRole", true)
                                        .set("standby.remoteDemotion", false)
                                        .render()))
                .containsSequence(
                        "--standby-require-role", "yes", "--standby-remote-demotion", "no");
        assertThat(nodeArguments(helm.set("standby.remoteDemotion", true).render()))
                .containsSequence("--standby-remote-demotion", "yes");
        assertThat(chart.all(Service.class))
                .noneMatch(service -> service.getMetadata().getName().endsWith("-active"));
        assertThat(nodeArguments(Chart.rendered("default.yaml")))
                .doesNotContain("--standby-ask-partner");
    }

    @Test
    void givenTheActiveCheck_whenRendered_thenOnlyItsOwnPortIsOpenToTheOutside() {
        Chart chart = helm.set("activeCheck.enabled", true).render();

        assertThat(nodeArguments(chart)).containsSequence("--http-active-port", "8081");
        assertThat(chart.named(Service.class, NAME + "active").getSpec().getPorts())
                .map(port -> port.getNodePort() + " " + port.getTargetPort().getStrVal())
                .containsExactly("31008 active");
        assertThat(chart.named(NetworkPolicy.class, NAME + "nodes").getSpec().getIngress())
                .filteredOn(rule -> rule.getFrom().isEmpty())
                .flatMap(rule -> rule.getPorts())
                .map(port -> port.getPort().getStrVal())
                .containsExactly("active");
    }

    @ParameterizedTest
    @CsvSource({
        "activeCheck.port,8080,change activeCheck.port",
        "activeCheck.sourceRanges[0],192.0.2.0/24,set activeCheck.type=LoadBalancer",
        "archive.enabled,false,set archive.enabled=true",
        "archive.directory,../other,directory",
        "standby.scratch.storageClass,fast,set scratch.size"
    })
    void givenAValueThatCannotWork_whenRendered_thenItIsRefused(
            String name, String value, String advice) {
        helm.set("activeCheck.enabled", true).set("archive.rehearsal.schedule", "@weekly");

        assertThatThrownBy(helm.set(name, value)::call).hasMessageContaining(advice);
    }

    @Test
    void givenTheValuesOf130OrEmptyMapsAndLists_whenRendered_thenNothingChanges() {
        helm.set("auth.existingSecret", "login");
        Chart installed =
                helm.set("backup.schedule", "@daily").set("restore.toTime", "latest").render();
        for (String section : List.of("archive.", "standby.", "backup.")) {
            List.of("podLabels", "podAnnotations", "affinity")
                    .forEach(empty -> helm.set(section + empty, "null"));
        }
        List.of("restore.attempt", "import.attempt", "archive.args", "cluster.config")
                .forEach(missing -> helm.set(missing, "null"));

        assertThat(helm.given(installed.stored()).render().objects())
                .isEqualTo(installed.objects());
    }

    private static PodTemplateSpec follower(Chart chart, String kind) {
        return chart.named(Deployment.class, NAME + kind).getSpec().getTemplate();
    }

    private static PodTemplateSpec scheduled(Chart chart, String kind) {
        return chart.named(CronJob.class, NAME + kind)
                .getSpec()
                .getJobTemplate()
                .getSpec()
                .getTemplate();
    }

    private static PodTemplateSpec job(Chart chart) {
        return chart.all(Job.class).getFirst().getSpec().getTemplate();
    }

    private static Container container(PodTemplateSpec pod) {
        return pod.getSpec().getContainers().getFirst();
    }

    private static List<String> secrets(PodTemplateSpec pod) {
        return pod.getSpec().getVolumes().stream()
                .filter(volume -> volume.getSecret() != null)
                .map(volume -> volume.getSecret().getSecretName())
                .toList();
    }

    private static List<String> nodeArguments(Chart chart) {
        return Chart.container(chart.shards().getFirst()).getArgs();
    }
}
