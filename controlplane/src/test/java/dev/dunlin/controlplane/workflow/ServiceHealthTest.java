// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.health.ProtectionChecks;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The findings about followers and rehearsals. Only one replica has the report, as among nodes of an earlier release.
class ServiceHealthTest {
    @TempDir Path temp;

    @ParameterizedTest
    @CsvSource({
        "archive, stalled, error, 5, 40000, WARN FOLLOWER_FAILING",
        "standby, working, error, 5, -1, WARN FOLLOWER_FAILING",
        "standby, stalled, error/both+clusters+accept+writes+, 5, -1, ERROR BOTH_ACTIVE",
        "standby, stalled, error/key+both+clusters+accept+writes+, 5, -1, WARN FOLLOWER_FAILING",
        "standby, working, both-active, 5, -1, ERROR BOTH_ACTIVE",
        "standby, working, source-lacks-writes, 5, -1, ERROR SOURCE_LACKS_WRITES",
        "archive, working, damage, 5, 0, WARN ARCHIVE_DAMAGED",
        "archive, working, gap, 5, 0, WARN ARCHIVE_GAP",
        "archive, working, space, 5, 0, WARN ARCHIVE_SHORT_OF_SPACE",
        "archive, working, shared-disk, 5, 0, INFO ARCHIVE_ON_NODE_DISK",
        "archive, working, limit, 5, 0, INFO ARCHIVE_STORE_LIMITED",
        "archive, exited, error, 90, -1, WARN ARCHIVE_EMPTY",
        "archive, stalled, error, 90, 90000, WARN ARCHIVE_LAGGING",
        "rehearsal, exited, error, 900, 0, WARN REHEARSAL_FAILED",
    })
    void givenAReportedProblem_whenChecked_thenOneFindingHasItsCause(
            String service,
            String state,
            String kind,
            int ageSeconds,
            String lagMs,
            String expected)
            throws Exception {
        FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        String report =
                "received=%d;since=1;service=%s;process=p;state=%s;problem=%sthe+cause/reboot"
                        .formatted(
                                (1000 - ageSeconds) * 1000,
                                service,
                                state,
                                kind.contains("/") ? kind : kind + "/");
        cluster.at(WorkflowFaultTest.at(7004))
                .moreInfo
                .put("service_0", report + ";restored=0;duration=0;keys=0");
        cluster.at(WorkflowFaultTest.at(7001))
                .moreInfo
                .putAll(Map.of("server_time_usec", "1000000000", "archive_lag_ms", lagMs));

        try (var harness = new Harness(temp, cluster)) {
            assertThat(HealthChecks.run(harness.changes.snapshot(), false))
                    .filteredOn(finding -> finding.evidence().contains("the cause"))
                    .noneMatch(finding -> finding.remedy().line().contains("reboot"))
                    .map(finding -> finding.severity() + " " + finding.check())
                    .containsExactly(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "90000, , ARCHIVE_LAGGING, archive s3://safe/new",
        "0, , NO_REHEARSAL, rehearse s3://safe/new",
        "0, rehearsal;since=1, REHEARSAL_FAILED, rehearse s3://safe/new",
        "-1, archive;since=1, ARCHIVE_LAGGING, backup s3://safe/new --list",
        "-1, archive;since=3, ARCHIVE_EMPTY, archive PLACE",
    })
    void givenAKnownArchive_whenAFindingIsAboutIt_thenTheRemedyHasItsLocation(
            String lagMs, @Nullable String failed, String check, String command) throws Exception {
        FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        Map<String, String> info = cluster.at(WorkflowFaultTest.at(7001)).moreInfo;
        info.put("server_time_usec", "1000000000");
        info.put("data_time_ms", "1000000");
        info.put("archive_lag_ms", lagMs);
        info.put("known_copy_0", "kind=archive;place=s3://safe/old;time=1");
        info.put("known_copy_1", "kind=archive;place=s3://safe/new;time=2");
        info.put("known_copy_2", "kind=backup;place=/backups;time=3");
        if (failed != null) {
            info.put(
                    "service_0",
                    "received=3;process=p;state=exited;problem=error/a/b;restored=0;duration=0;keys=0;service="
                            + failed);
        }

        try (var harness = new Harness(temp, cluster)) {
            var snapshot = harness.changes.snapshot();
            assertThat(
                            Stream.concat(
                                    HealthChecks.run(snapshot, false).stream(),
                                    ProtectionChecks.notes(snapshot).stream()))
                    .filteredOn(finding -> finding.check().name().equals(check))
                    .singleElement()
                    .extracting(finding -> finding.remedy().line(), STRING)
                    .startsWith("clusterctl " + command);
        }
    }

    @Test
    void givenAStandbyWithTheOnlyCopy_whenItsSourceIsChecked_thenNoRejoinIsAdvised()
            throws Exception {
        FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        Map<String, String> info = cluster.at(WorkflowFaultTest.at(7001)).moreInfo;
        info.put("server_time_usec", "1000");
        info.put("standby_missing", "1");
        info.put(
                "service_0",
                "received=1;since=1;service=standby;process=p;state=stalled;restored=0;duration=0;keys=0;problem=source-lacks-writes/a/b");

        try (var harness = new Harness(temp, cluster)) {
            assertThat(HealthChecks.run(harness.changes.snapshot(), false))
                    .map(finding -> finding.check().name())
                    .contains("SOURCE_LACKS_WRITES")
                    .doesNotContain("STANDBY_MISSING");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "PARTNER_HAS_DATA, the+cause/",
        "FOLLOWER_FAILING, the+cause/save+it:+clusterctl+backup+b",
        "FOLLOWER_FAILING, the+cause.+Next:+clusterctl+standby+promote/",
    })
    void givenAnEmptiedSource_whenChecked_thenOnlyTheStatusIsAdvised(String check, String problem)
            throws Exception {
        FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        Map<String, String> info = cluster.at(WorkflowFaultTest.at(7001)).moreInfo;
        String report =
                "received=1;since=1;service=standby;state=stalled;restored=0;duration=0;keys=0;";
        info.put("server_time_usec", "1000");
        info.put("standby_partner_answer", "has-data");
        info.put("service_0", report + "process=p;problem=source-lacks-writes/a/b");
        info.put("service_1", report + "process=q;problem=error/" + problem);

        try (var harness = new Harness(temp, cluster)) {
            assertThat(HealthChecks.run(harness.changes.snapshot(), false))
                    .filteredOn(finding -> finding.check().name().equals(check))
                    .singleElement()
                    .satisfies(finding -> {
                        assertThat(finding.remedy().line()).startsWith("clusterctl standby status");
                        assertThat(finding.evidence() + finding.remedy().note())
                                .doesNotContain("clusterctl");
                    });
        }
    }
}
