// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.DataLineage;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.base.cluster.RestartLoss;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.workflow.plan.RemoveNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A primary has restarted without its data in the second 100.
class RestartLossAdviceTest {
    private static final HostPort PRIMARY = new HostPort("192.0.2.1", 6379);
    private static final KnownCopy ARCHIVE = copy(KnownCopy.Kind.ARCHIVE, "/archive", 10_000);
    private static final KnownCopy BACKUP = copy(KnownCopy.Kind.BACKUP, "/backups", 90_000);
    private static final String AGENT =
            "received=1;since=1;service=standby;process=p;restored=0;duration=0;keys=0;state=";

    private final Map<String, String> info = new HashMap<>();
    private String otherNodes = "";

    private static KnownCopy copy(KnownCopy.Kind kind, String place, long timeMs) {
        return new KnownCopy(kind, place, timeMs, List.of(new KnownCopy.Part(SlotSet.ALL, 5)));
    }

    private static RestartLoss loss(boolean expected, KnownCopy... copies) {
        return new RestartLoss(
                100_000,
                SlotSet.ALL,
                0,
                5,
                95_000,
                0,
                expected,
                List.of(copies),
                0,
                RestartLoss.Kind.KEPT_SLOTS);
    }

    private ClusterSnapshot snapshot(RestartLoss loss) {
        info.put(RestartLoss.FIELD_PREFIX + 0, loss.encode());
        var view =
                ClusterNodesParser.parse(
                        "1".repeat(40)
                                + " 192.0.2.1:6379@16379 myself,master - 0 0 1 connected 0-16383"
                                + otherNodes);
        return new ClusterSnapshot(
                new Topology(view),
                Map.of(PRIMARY, new ClusterSnapshot.Report.Answered(view, info, Map.of())));
    }

    private Finding finding(RestartLoss loss) {
        return RestartLossChecks.run(new Inventory(snapshot(loss))).getFirst();
    }

    @Test
    void givenAnArchiveThatHasEnded_whenChecked_thenTheNewerBackupIsAdvised() {
        Finding finding = finding(loss(false, ARCHIVE, BACKUP));

        assertThat(finding.remedy().line()).contains("restore /backups/19700101T000130.000Z");
        assertThat(finding.evidence()).endsWith(" or the archive in /archive");
    }

    @Test
    void givenALoadThatEndsBeforeTheBackup_whenChecked_thenTheLossStaysAndTheBackupIsAdvised() {
        RestartLoss left = loss(false, ARCHIVE, BACKUP).afterLoad(SlotSet.ALL, 20_000, 0);

        assertThat(left.slots()).isEqualTo(SlotSet.ALL);
        assertThat(left.copies()).containsExactly(BACKUP);
        assertThat(left.afterLoad(SlotSet.ALL, 90_000, 0).slots().isEmpty()).isTrue();
    }

    @Test
    void givenAReplicaThatIsDown_whenChecked_thenItIsToBeStartedBeforeABackupIsLoaded() {
        otherNodes =
                "\n"
                        + "2".repeat(40)
                        + " 192.0.2.2:6379@16379 slave,fail "
                        + "1".repeat(40)
                        + " 0 0 1 disconnected";

        Remedy remedy = finding(loss(false, BACKUP)).remedy();

        assertThat(remedy.arguments()).isEmpty();
        assertThat(remedy.note()).contains("first start 192.0.2.2:6379", "restore /backups/");
    }

    @ParameterizedTest
    @CsvSource({
        "50100, 5, '', false",
        "50100, 6, '', true",
        "52000, 5, '', true",
        "52000, 6, a@700, false",
        "50100, 5, a@701, true"
    })
    void givenACopyThatIsSetAside_whenChecked_thenItIsAdvisedOnlyIfItMayHaveMoreThanTheFiles(
            long dataMs, long keys, String position, boolean advised) {
        var copy =
                new SetAsideCopy(
                        "replaced-1",
                        SetAsideCopy.REPLACED,
                        101_000,
                        dataMs,
                        keys,
                        1,
                        SlotSet.ALL,
                        position.isEmpty() ? null : LogPosition.parse(position));
        info.put(SetAsideCopy.FIELD_PREFIX + 0, copy.toString());
        info.put(DataLineage.FIELD, "history=b@900;history=a@700");

        Finding finding =
                finding(
                        new RestartLoss(
                                100_000,
                                SlotSet.ALL,
                                50_000,
                                9,
                                95_000,
                                5,
                                true,
                                List.of(),
                                0,
                                RestartLoss.Kind.KEPT_SLOTS));

        assertThat(finding.remedy().line().contains("set-aside merge")).isEqualTo(advised);
    }

    @ParameterizedTest
    @CsvSource({"99000, standby status", "120000, accept-data-loss"})
    void givenAStandby_whenChecked_thenItIsAdvisedOnlyUntilItFollowsAgain(
            long untilMs, String advice) {
        info.put("standby_role", "active");
        info.put("standby_until_ms", Long.toString(untilMs));

        assertThat(finding(loss(false)).remedy().line()).contains(advice);
    }

    @ParameterizedTest
    @CsvSource({
        "standby_partner_answer, has-data, true",
        "service_0, " + AGENT + "stalled;problem=source-lacks-writes/a/b, true",
        "service_0, " + AGENT + "exited, false"
    })
    void givenAnActiveClusterThatHasLostItsRoleToo_whenChecked_thenTheStandbyIsAdvised(
            String field, String value, boolean isCertain) {
        info.put(field, value);

        Remedy remedy = finding(loss(false)).remedy();

        assertThat(remedy.line()).isEqualTo("clusterctl standby status");
        assertThat(remedy.note().contains("accept-data-loss")).isEqualTo(!isCertain);
    }

    @Test
    void givenADamagedCopyThatIsNewerThanTheBackup_whenChecked_thenItIsNamedButNotAdvised() {
        var copy =
                new SetAsideCopy(
                        "damaged-1", SetAsideCopy.DAMAGED, 101_000, 99_000, -1, 1, SlotSet.ALL);
        info.put(SetAsideCopy.FIELD_PREFIX + 0, copy.toString());

        Finding finding = finding(loss(false, BACKUP));

        assertThat(finding.evidence()).contains("damaged-1");
        assertThat(finding.remedy().line()).contains("restore /backups/");
    }

    @Test
    void givenACache_whenChecked_thenItIsOnlyANoteUnlessABackupHasTheKeys() {
        assertThat(finding(loss(true)).severity()).isEqualTo(Finding.Severity.INFO);
        assertThat(finding(loss(true, BACKUP)).severity()).isEqualTo(Finding.Severity.WARN);
    }

    @Test
    void givenTheNodeWithTheRecord_whenItIsToBeRemoved_thenThatIsRefused() {
        ClusterSnapshot snapshot = snapshot(loss(false, BACKUP));

        assertThatThrownBy(() -> RemoveNode.plan(snapshot, snapshot.topology().nodes().getFirst()))
                .hasMessageContaining("only record");
    }
}
