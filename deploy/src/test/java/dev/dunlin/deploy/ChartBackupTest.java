// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The CronJob that backs up, and the Jobs that restore and import.
class ChartBackupTest {
    @Test
    void givenAScheduleAndABucket_whenRendered_thenThePodHasBothLogins() {
        var chart =
                Chart.helm("secure.yaml")
                        .set("backup.schedule", "0 2 * * *")
                        .set("backup.s3.url", "s3://safe/orders/")
                        .set("backup.s3.existingSecret", "keys")
                        .set("backup.s3.caSecret", "store-ca")
                        .render();
        PodSpec pod = backupPod(chart);

        assertThat(arguments(pod))
                .startsWith("backup", "s3://safe/orders", "--keep=7")
                .contains("--password-file", "--node-tls-ca");
        assertThat(pod.getContainers().getFirst().getEnvFrom())
                .map(from -> from.getSecretRef().getName())
                .containsExactly("keys");
        assertThat(chart.all(Job.class)).isEmpty();
    }

    @Test
    void givenSchedules_whenRendered_thenSummerTimeSkipsNoRun() {
        assertThat(
                        Chart.helm("alerts.yaml")
                                .set("archive.rehearsal.schedule", "0 2 * * *")
                                .render()
                                .all(CronJob.class))
                .map(job -> job.getSpec().getTimeZone())
                .containsExactly("Etc/UTC", "Etc/UTC");
    }

    @Test
    void givenAnOutage_whenThePodForClusterctlIsCreated_thenItHasAllNodesTheirLoginAndTheBucket() {
        var helm =
                Chart.helm("secure.yaml")
                        .set("backup.s3.url", "s3://safe")
                        .set("backup.s3.existingSecret", "keys");
        Pod pod = clusterctlPod(helm, "pod");

        Container container = pod.getSpec().getContainers().getFirst();
        assertThat(container.getArgs()).containsExactly(Idle.class.getName());
        assertThat(container.getEnvFrom())
                .map(from -> from.getSecretRef().getName())
                .containsExactly("keys");
        assertThat(pod.getMetadata().getAnnotations().get("options"))
                .contains(
                        "shard-0-0.shop.svc",
                        "shard-2-1.shop.svc",
                        "--password-file",
                        "--node-tls-ca");
    }

    @Test
    void givenBackupsOnALostMachine_whenClusterctlIsNeeded_thenOnePodDoesWithoutThem() {
        var helm = Chart.helm("default.yaml").set("backup.existingClaim", "safe");

        assertThat(clusterctlPod(helm, "pod").getSpec().getVolumes())
                .anyMatch(volume -> volume.getPersistentVolumeClaim() != null);
        assertThat(clusterctlPod(helm, "pod-without-claim").getSpec().getVolumes())
                .noneMatch(volume -> volume.getPersistentVolumeClaim() != null);
    }

    private static Pod clusterctlPod(HelmTemplate helm, String key) {
        var pods = helm.render().named(ConfigMap.class, "orders-db-dunlin-clusterctl").getData();
        return Chart.strict(requireNonNull(pods.get(key))).all(Pod.class).getFirst();
    }

    @Test
    void givenRetentionValues_whenRendered_thenOnlyThoseThatAreSetBecomeOptions() {
        var helm =
                Chart.helm("secure.yaml")
                        .set("backup.schedule", "0 2 * * *")
                        .set("backup.existingClaim", "safe");
        assertThat(arguments(backupPod(helm.render())))
                .filteredOn(argument -> argument.matches("--(keep|hold).*"))
                .containsExactly("--keep=7", "--keep-days=0", "--hold-days=30");

        var chart =
                helm.set("backup.keepDaily", "7")
                        .set("backup.keepWeekly", "4")
                        .set("backup.keepMonthly", "6")
                        .set("backup.holdDays", "0")
                        .render();

        assertThat(arguments(backupPod(chart)))
                .contains("--keep-daily=7", "--keep-weekly=4", "--keep-monthly=6", "--hold-days=0");
    }

    @Test
    void givenARestore_whenAnotherValueChanges_thenItIsTheSameJob() {
        var helm =
                Chart.helm("default.yaml")
                        .set("backup.existingClaim", "safe")
                        .set("restore.backup", "newest");
        Job job = job(helm);

        assertThat(arguments(job.getSpec().getTemplate().getSpec()))
                .startsWith("restore", "/backups")
                .doesNotContain("--flush");
        assertThat(job(helm.set("image.tag", "next")).getMetadata().getName())
                .isEqualTo(job.getMetadata().getName());
    }

    @Test
    void
            givenARestoreOfAnEarlierRevision_whenItsJobIsRecreated_thenOnlyANewAttemptHasANewIdentity() {
        var helm =
                Chart.helm("default.yaml")
                        .set("backup.s3.url", "s3://safe")
                        .set("restore.backup", "newest");
        String name = job(helm).getMetadata().getName();
        Map<String, String> stored = helm.render().stored();
        stored.replaceAll((_, json) -> json.replace("\"revision\":\"1\"", "\"revision\":\"7\""));

        assertThat(identity(helm.given(stored))).isEqualTo("job/" + name + ".7");
        assertThat(identity(helm.set("restore.attempt", 2)))
                .startsWith("job/")
                .doesNotContain(name);
        assertThat(identity(Chart.helm("default.yaml").set("import.args[0]", "/files/dump.rdb")))
                .startsWith("job/orders-db-dunlin-import-");
    }

    private static String identity(HelmTemplate helm) {
        return job(helm)
                .getSpec()
                .getTemplate()
                .getSpec()
                .getContainers()
                .getFirst()
                .getEnv()
                .stream()
                .filter(variable -> variable.getName().equals("DUNLIN_JOB"))
                .findFirst()
                .orElseThrow()
                .getValue();
    }

    @Test
    void givenAnImport_whenRendered_thenItNeedsNoPlaceForBackups() {
        Job job =
                job(
                        Chart.helm("default.yaml")
                                .set("import.args[0]", "/files/dump.rdb")
                                .set("import.existingClaim", "old"));

        assertThat(arguments(job.getSpec().getTemplate().getSpec()))
                .startsWith("import", "/files/dump.rdb");
    }

    @Test
    void givenAnImportThatFollows_whenRendered_thenTheJobWaitsForTheStatusOfADeletedPod() {
        Job job =
                job(
                        Chart.helm("default.yaml")
                                .set("import.args[0]", "--from=old:6379")
                                .set("import.args[1]", "--follow"));

        assertThat(job.getSpec().getPodReplacementPolicy()).isEqualTo("Failed");
        assertThat(job.getSpec().getBackoffLimit()).isZero();
    }

    @Test
    void givenNoPlace_whenRendered_thenTheValueIsNamed() {
        var helm = Chart.helm("default.yaml").set("backup.schedule", "@daily");

        assertThatThrownBy(helm::call).hasMessageContaining("backup.existingClaim");
    }

    @Test
    void givenARoleAndNoKeys_whenRendered_thenOnlyBackupAndRestoreGetTheRole() {
        var chart =
                Chart.helm("default.yaml")
                        .set("backup.schedule", "@daily")
                        .set("backup.serviceAccountAnnotations.role", "backups")
                        .set("backup.s3.url", "s3://safe")
                        .set("backup.s3.sse", "aws:kms")
                        .set("backup.s3.kmsKeyId", "alias/safe")
                        .set("backup.s3.addressing", "virtual")
                        .set("restore.backup", "newest")
                        .render();
        String name = "orders-db-dunlin-backup";
        PodSpec backup = backupPod(chart);
        PodSpec restore = chart.all(Job.class).getFirst().getSpec().getTemplate().getSpec();

        assertThat(chart.all(ServiceAccount.class))
                .filteredOn(account -> account.getMetadata().getAnnotations().containsKey("role"))
                .map(account -> account.getMetadata().getName())
                .containsExactly(name);
        assertThat(List.of(backup, restore))
                .allMatch(pod -> pod.getServiceAccountName().equals(name))
                .allMatch(pod -> pod.getContainers().getFirst().getEnvFrom().isEmpty());
        assertThat(arguments(backup))
                .contains(
                        "--s3-addressing=virtual",
                        "--s3-sse=aws:kms",
                        "--s3-kms-key-id=alias/safe");
        assertThat(arguments(restore))
                .filteredOn(word -> word.startsWith("--s3"))
                .containsExactly("--s3-addressing=virtual");
    }

    @Test
    void givenAnArchiveAndAStandby_whenRendered_thenOnlyTheArchiverHasTheBucket() {
        var chart =
                Chart.helm("secure.yaml")
                        .set("backup.s3.url", "s3://safe")
                        .set("backup.s3.existingSecret", "keys")
                        .set("archive.enabled", "true")
                        .set("standby.from", "east:31009")
                        .set("standby.existingSecret", "link")
                        .set("standby.linkArgs[0]", "--from-user=link")
                        .render();

        PodSpec archiver =
                chart.named(Deployment.class, "orders-db-dunlin-archive")
                        .getSpec()
                        .getTemplate()
                        .getSpec();
        var follower =
                chart.named(Deployment.class, "orders-db-dunlin-standby").getSpec().getTemplate();
        assertThat(arguments(archiver)).startsWith("archive", "s3://safe/archive", "--keep-days=7");
        assertThat(archiver.getContainers().getFirst().getEnvFrom()).hasSize(1);
        assertThat(arguments(follower.getSpec()))
                .startsWith("standby", "follow", "--from=east:31009", "--from-user=link")
                .doesNotContain("--active");
        assertThat(follower.getSpec().getContainers().getFirst().getEnvFrom()).isEmpty();
        assertThat(follower.getMetadata().getAnnotations().get("options"))
                .contains("--seed=", "--node-tls-ca\n", "--from=east:31009");
    }

    @Test
    void givenATimeOrARejoin_whenRendered_thenEachJobHasItsOwnFolder() {
        var restore =
                Chart.helm("default.yaml")
                        .set("backup.existingClaim", "safe")
                        .set("restore.toTime", "2026-03-01T10:15:00Z");
        var rejoin =
                Chart.helm("default.yaml")
                        .set("backup.existingClaim", "safe")
                        .set("standby.from", "west:31009")
                        .set("standby.rejoin", "true");

        assertThat(arguments(job(restore).getSpec().getTemplate().getSpec()))
                .startsWith("restore", "/backups/archive", "--to-time=2026-03-01T10:15:00Z");
        assertThat(arguments(job(rejoin).getSpec().getTemplate().getSpec()))
                .startsWith(
                        "standby",
                        "rejoin",
                        "--yes",
                        "--save=/backups/rejoin",
                        "--from=west:31009");
    }

    private static Job job(HelmTemplate helm) {
        return helm.render().all(Job.class).getFirst();
    }

    private static PodSpec backupPod(Chart chart) {
        return chart.named(CronJob.class, "orders-db-dunlin-backup")
                .getSpec()
                .getJobTemplate()
                .getSpec()
                .getTemplate()
                .getSpec();
    }

    /// {@return the arguments of clusterctl} Also checks that each volume is mounted.
    private static List<String> arguments(PodSpec pod) {
        var container = pod.getContainers().getFirst();
        assertThat(container.getVolumeMounts())
                .map(mount -> mount.getName())
                .isEqualTo(pod.getVolumes().stream().map(volume -> volume.getName()).toList());
        return container.getArgs().subList(1, container.getArgs().size());
    }
}
