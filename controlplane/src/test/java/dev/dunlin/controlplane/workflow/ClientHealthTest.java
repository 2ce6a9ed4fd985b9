// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Recover;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.RollingRestart;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The findings about what clients get, and about backups. 7001 is a primary, and 7004 a replica.
class ClientHealthTest {
    private static final String BACKUP = "server_time_usec=1000000000 backup_max_age=100 ";

    @TempDir Path temp;
    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();

    private void info(int port, String fields) {
        for (String field : fields.split(" ", -1)) {
            String[] pair = field.split("=", 2);
            cluster.at(WorkflowFaultTest.at(port)).moreInfo.put(pair[0], pair[1]);
        }
    }

    private List<Finding> problems() throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            return HealthChecks.run(harness.changes.snapshot(), false).stream()
                    .filter(finding -> finding.severity() != Finding.Severity.INFO)
                    .toList();
        }
    }

    private Plan recover(Recover.Missing missing) throws Exception {
        try (var harness = new Harness(temp, cluster)) {
            return new Recoveries(harness.changes).plan(missing, List.of());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "used_memory=1001 maxmemory=1000, ERROR WRITES_REFUSED, OOM",
        "used_memory=1001 maxmemory=1000 maxmemory_policy=volatile-lru, ERROR WRITES_REFUSED, OOM",
        "used_memory=1000 maxmemory=0 maxmemory_effective=1000, ERROR WRITES_REFUSED, memory limit of the process",
        "used_memory=950 maxmemory=2000 maxmemory_effective=1000, WARN MEMORY_NEAR_LIMIT, memory limit of the process",
        "used_memory=1001 maxmemory=1000 maxmemory_effective=1000, ERROR WRITES_REFUSED, because maxmemory",
        "write_refusal=NOREPLICAS, ERROR WRITES_REFUSED, NOREPLICAS",
        "write_refusal=MISCONF, ERROR WRITES_REFUSED, MISCONF",
        "aof_last_write_status=err, ERROR WRITES_REFUSED, MISCONF",
        "durability_commit_wait_ms=1000, ERROR COMMITS_WAITING, replies wait",
        "durability_commit_wait_ms=1000 durability_commit_waits_for=disk, ERROR COMMITS_WAITING, they wait for the disk of",
        "connected_clients=9 connected_slaves=1 maxclients=10, ERROR CONNECTIONS_REFUSED, maxclients",
        "client_pause_left_ms=600000, WARN WRITES_PAUSED, CLIENT PAUSE",
        "used_memory=950 maxmemory=1000, WARN MEMORY_NEAR_LIMIT, 90%",
        "used_memory=950 maxmemory=1000 maxmemory_policy=volatile-ttl, WARN MEMORY_NEAR_LIMIT, 90%",
        "maxmemory=209715200 process_memory_limit=268435456 maxmemory_fitting=67108864, WARN MAXMEMORY_TOO_HIGH, 64 MiB",
        "used_memory=5000000 save_points=3 dir_free_bytes=0, WARN DISK_NEAR_LIMIT, save may need",
        "held_slots_serial=1 held_slots=5-9, ERROR SLOTS_HELD, LOADING",
        "standby_role=demoted standby_generation=1, ERROR CLUSTER_DEMOTED, refuse writes",
        "standby_role=demoted standby_generation=0, ERROR CLUSTER_FENCED, refuses writes",
        "standby_partner_answer=has-data, ERROR PARTNER_HAS_DATA, fails /active",
        "standby_partner_answer=not-asked, WARN PARTNER_NOT_ASKED, no follower",
        "standby_partner_answer=unreached, WARN PARTNER_UNREACHED, may be active too",
        "standby_role=standby standby_lag_ms=12000, WARN STANDBY_LAGGING, 12 seconds",
        "standby_role=standby standby_incomplete_slots=7, WARN STANDBY_INCOMPLETE, 7 slots",
        "archive_lag_ms=61000, WARN ARCHIVE_LAGGING, 61 seconds",
        "held_slots=9-3, WARN CHECK_FAILED, held_slots",
        "set_aside_0=odd, WARN CHECK_FAILED, set_aside_0",
        BACKUP + "backup_last_success_time=899, WARN BACKUP_OLD, 1970-01-01T00:14:59Z",
        BACKUP
                + "backup_last_success_time=950 backup_last_failure_time=960, WARN BACKUP_FAILED, 00:16:00Z",
    })
    void givenAPrimaryInTrouble_whenChecked_thenOneFindingNamesTheCause(
            String fields, String expected, String cause) throws Exception {
        info(7001, fields);

        assertThat(problems())
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity() + " " + finding.check()).isEqualTo(expected);
                    assertThat(finding.evidence()).contains(cause);
                });
    }

    @Test
    void givenDenialsOnSeveralNodes_whenChecked_thenOnlyRepeatedOnesOfApplicationsAreFindings()
            throws Exception {
        String keys = "user=j%C3%B6bs;command=keys;reason=command;count=2;ago_ms=130000";
        info(7001, "denial_0=" + keys + " denial_1=odd");
        info(7002, "denial_0=" + keys);
        info(7003, "denial_0=user=probe;command=config|get;reason=command;count=900;ago_ms=0");
        assertThat(problems()).isEmpty();

        info(7004, "denial_0=user=j%C3%B6bs;command=get;reason=key;count=1;ago_ms=500000");

        assertThat(problems())
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.check()).isEqualTo(Finding.Check.ACL_DENIALS);
                    assertThat(finding.object()).isEqualTo("user jöbs");
                    assertThat(finding.evidence())
                            .isEqualTo(
                                    "its rules have denied KEYS 4 times, GET on a key once, most recently 2 min ago");
                    assertThat(finding.remedy().note())
                            .startsWith("this shows")
                            .contains("add +keys", "user set replaces all rules");
                });
    }

    @ParameterizedTest
    @CsvSource({
        "flushall, command, true, true",
        "set, command, false, false",
        "sort, key, true, false"
    })
    void givenADeniedCommand_whenAllowingItIsDangerous_thenTheAdviceSaysSo(
            String command, String reason, boolean dangerous, boolean warns) throws Exception {
        info(
                7001,
                "denial_0=user=app;command=%s;reason=%s;count=5;ago_ms=0;dangerous=%s"
                        .formatted(command, reason, dangerous));

        String note = problems().getFirst().remedy().note();

        assertThat(note.contains("is a dangerous command")).as(note).isEqualTo(warns);
    }

    @ParameterizedTest
    @CsvSource({
        "used_memory=60000000, true",
        "used_memory=70000000, false",
        "used_memory=70000000 maxmemory_policy=allkeys-lru, true"
    })
    void givenAMaxmemoryThatDoesNotFit_whenChecked_thenALowerOneIsAdvisedOnlyIfWritesGoOn(
            String fields, boolean advised) throws Exception {
        info(
                7001,
                fields
                        + " maxmemory=209715200 process_memory_limit=268435456 maxmemory_fitting=67108864");

        assertThat(problems().getFirst().remedy().toString().contains("maxmemory=64mb"))
                .isEqualTo(advised);
    }

    @ParameterizedTest
    @CsvSource({
        "7001, used_memory=900 maxmemory=1000",
        "7001, used_memory=1 maxmemory=1000 process_memory_limit=2000 maxmemory_fitting=1000",
        "7001, used_memory=1 maxmemory=1000 process_memory_limit=0 maxmemory_fitting=0",
        "7001, used_memory=1 maxmemory=1000 process_memory_limit=1001",
        "7001, used_memory=1001 maxmemory=1000 maxmemory_policy=allkeys-lru",
        "7001, used_memory=5000000 save_points=3 dir_free_bytes=5000000",
        "7001, used_memory=5000000 save_points=3 dir_free_bytes=-1",
        "7001, used_memory=5000000 save_points=3 dir_free_bytes=0 rdb_bgsave_in_progress=1",
        "7001, used_memory=5000000 save_points=0 dir_free_bytes=0",
        "7001, masterauth_set=1 masterauth_accepted=0",
        "7001, client_pause_left_ms=10000",
        "7001, durability_commit_wait_ms=999",
        "7001, standby_role=standby standby_lag_ms=10000 archive_lag_ms=60000",
        "7001, connected_clients=8 connected_slaves=1 maxclients=10",
        "7004, used_memory=1001 maxmemory=1000 write_refusal=READONLY",
        "7001, " + BACKUP + "backup_last_success_time=900",
        "7001, " + BACKUP + "backup_last_success_time=1 archive_lag_ms=60000",
        "7001, " + BACKUP + "backup_last_success_time=0",
        "7001, "
                + BACKUP
                + "backup_max_age=0 backup_last_success_time=1 backup_last_failure_time=2",
    })
    void givenANodeThatServes_whenChecked_thenNothingIsFound(int port, String fields)
            throws Exception {
        info(port, fields);

        assertThat(problems()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "masterauth_set=0, login_required=1 masterauth_set=1, MASTERAUTH_MISSING, no masterauth",
        "masterauth_set=1 masterauth_accepted=0, login_required=1 masterauth_set=1 masterauth_accepted=1, FAILOVER_AT_RISK, wrong masteruser",
        "used_memory=2000, used_memory=2000 maxmemory=1000, FAILOVER_AT_RISK, its maxmemory",
        "used_memory=2000, aof_last_write_status=err, FAILOVER_AT_RISK, cannot write its files"
    })
    void givenAFailoverThatWouldNotWork_whenCheckedOrRestarted_thenBothWarn(
            String ofPrimary, String ofReplica, Finding.Check check, String cause)
            throws Exception {
        info(7001, ofPrimary);
        info(7004, ofReplica);

        assertThat(problems())
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.check()).isEqualTo(check);
                    assertThat(finding.evidence()).contains(cause);
                });
        try (var harness = new Harness(temp, cluster)) {
            ClusterSnapshot snapshot = harness.changes.snapshot();
            Plan restart =
                    new RollingRestart(
                                    snapshot, Map.of(), new RollingRestart.Options(0, false, false))
                            .plan(snapshot.topology().nodes(), Set.of());
            assertThat(restart.warnings()).singleElement().asString().contains(cause);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, clusterctl up", "0, clusterctl status --watch"})
    void givenALoopbackNodeThatIsDown_whenChecked_thenUpIsAdvisedOnlyInALocalCluster(
            String local, String advice) throws Exception {
        info(7001, "local_cluster=" + local);
        cluster.at(WorkflowFaultTest.at(7004)).up = false;

        assertThat(problems()).map(finding -> finding.remedy().line()).containsOnly(advice);
    }

    @Test
    void givenAReplicaWithAnAofOnASmallDisk_whenChecked_thenItsNextRewriteIsInDoubt()
            throws Exception {
        cluster.at(WorkflowFaultTest.at(7004)).appendonly = true;
        info(7004, "used_memory=5000000 dir_free_bytes=2000000");

        assertThat(problems())
                .map(Finding::evidence)
                .containsExactly(
                        "its next AOF rewrite may need 5 MiB, and its disk has 1 MiB free");
    }

    @Test
    void givenTwoPrimariesWithOneProblem_whenChecked_thenTheyShareAFinding() throws Exception {
        info(7001, "write_refusal=NOREPLICAS");
        info(7002, "write_refusal=NOREPLICAS");

        assertThat(problems())
                .map(Finding::object)
                .containsExactly("nodes 127.0.0.1:7001, 127.0.0.1:7002");
    }

    @Test
    void givenANodeThatMissedTheLastBackup_whenChecked_thenItsOldFailureDoesNotCount()
            throws Exception {
        info(7001, BACKUP + "backup_last_success_time=990");
        info(7004, BACKUP + "backup_last_success_time=10 backup_last_failure_time=20");

        assertThat(problems()).isEmpty();
    }

    @Test
    void givenAnInterruptedLoad_whenRecovered_thenOnlyItsSlotsAreLoadedOrGivenUp()
            throws Exception {
        info(
                7001,
                "held_slots_serial=3 held_slots=5-9 backup_last_success_time=1 backup_place=/safe");

        assertThat(problems().getFirst().remedy().line())
                .isEqualTo("clusterctl recover --from /safe");
        assertThatThrownBy(() -> recover(Recover.Missing.REFUSE)).isInstanceOf(Refused.class);
        Step.HoldSlots again =
                recover(Recover.Missing.BACKUP).stepsOf(Step.HoldSlots.class).getFirst();
        assertThat(again.serial()).isEqualTo(4);
        assertThat(again.slots()).isEqualTo(SlotSet.parse("5-9"));
        assertThat(recover(Recover.Missing.EMPTY).stepsOf(Step.HoldSlots.class))
                .map(Step.HoldSlots::slots)
                .containsExactly(SlotSet.EMPTY);
    }

    @Test
    void givenANodeThatMissedTheRelease_whenRecoveredFromABackup_thenNothingIsLoadedAgain()
            throws Exception {
        info(7001, "held_slots_serial=3 held_slots=5-9");
        info(7002, "held_slots_serial=3 held_slots=");

        assertThat(problems())
                .map(finding -> finding.remedy().line())
                .containsExactly("clusterctl recover");
        assertThat(recover(Recover.Missing.BACKUP).stepsOf(Step.HoldSlots.class))
                .map(Step.HoldSlots::slots)
                .containsExactly(SlotSet.EMPTY);
    }

    @Test
    void givenAPrimaryWithoutMasterauth_whenItsReplicaWantsAPassword_thenTheFailoverIsInDoubt()
            throws Exception {
        info(7001, "login_required=1 masterauth_set=0");
        info(7004, "login_required=0 masterauth_set=1");
        assertThat(problems()).isEmpty();

        info(7004, "login_required=1");

        assertThat(problems())
                .map(Finding::check)
                .containsExactly(Finding.Check.MASTERAUTH_MISSING);
    }

    @ParameterizedTest
    @CsvSource({
        "backup_last_success_time=0, INFO NO_BACKUP .*a deletion",
        "backup_last_success_time=0 backup_last_failure_time=960, WARN BACKUP_FAILED .*00:16:00Z; no backup has ever succeeded",
        "backup_last_success_time=0 backup_last_failure_time=960 backup_max_age=0, ''",
        "backup_last_success_time=0 backup_max_age=0, ''",
        "backup_last_success_time=950, ''",
        "redis_version=8, ''",
        "backup_last_success_time=0 archive_lag_ms=5 data_time_ms=1, INFO NO_REHEARSAL .*",
        "backup_last_success_time=1 archive_lag_ms=5, INFO BACKUP_OLD .*up to date",
        "backup_last_success_time=1 archive_lag_ms=61000, WARN BACKUP_OLD .*ago",
    })
    void givenMissingProtection_whenChecked_thenThatIsANoteUnlessSomethingHasFailed(
            String fields, String expected) throws Exception {
        info(7001, BACKUP + fields);

        try (var harness = new Harness(temp, cluster)) {
            assertThat(
                            Diagnosis.of(harness.changes).findings().list().stream()
                                    .filter(each ->
                                            each.check().name().matches(".*(BACKUP|REHEARSAL).*"))
                                    .map(each ->
                                            each.severity()
                                                    + " "
                                                    + each.check()
                                                    + " "
                                                    + each.evidence())
                                    .collect(Collectors.joining("\n")))
                    .matches(expected);
        }
    }
}
