// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.dunlin.base.cluster.ClusterNode;
import dev.dunlin.base.cluster.ClusterNodesParser;
import dev.dunlin.base.cluster.CopyAge;
import dev.dunlin.base.cluster.DataLineage;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.KnownCopy;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.base.cluster.SetAsideCopy;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.base.cluster.Topology;
import dev.dunlin.controlplane.health.Finding.Check;
import dev.dunlin.controlplane.inventory.Inventory;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot;
import dev.dunlin.controlplane.nodeclient.ClusterSnapshot.Report;
import dev.dunlin.controlplane.nodeclient.NodeException;
import dev.dunlin.controlplane.nodeclient.ShardDurability;
import dev.dunlin.controlplane.nodeclient.Survivors;
import dev.dunlin.controlplane.workflow.plan.AcceptedLoss;
import dev.dunlin.controlplane.workflow.plan.NodeProbe;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Recover;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What `check` advises when nodes on other machines are down. The nodes 4 to 6 are the replicas of 1 to 3, and all vote.
class OutageAdviceTest {
    private static final List<String> SLOTS = List.of("0-5460", "5461-10922", "10923-16383");

    /// Why each node that is down does not answer.
    private final Map<Integer, Function<HostPort, NodeException>> down = new HashMap<>();

    private boolean noticed = true;
    private int reachesAll = -1;
    private boolean lossless;
    private Map<String, String> infoOfFour = Map.of();
    private Map<String, String> infoOfAll = Map.of();
    private String openAtTwo = "";
    private List<Integer> keepers = List.of(1, 2, 3);

    private void lose(int... nodes) {
        IntStream.of(nodes).forEach(node -> down.put(node, OutageAdviceTest::refused));
    }

    private static NodeException refused(HostPort node) {
        return new NodeException(
                node,
                NodeException.Reason.UNREACHABLE,
                "connection refused",
                NodeException.Fact.CONNECTION_REFUSED);
    }

    private static NodeException timedOut(HostPort node) {
        return new NodeException(node, NodeException.Reason.UNREACHABLE, "connection timed out");
    }

    private static String id(int node) {
        return Integer.toString(node).repeat(40);
    }

    private List<ClusterNode> view(int self) {
        return ClusterNodesParser.parse(
                IntStream.rangeClosed(1, 6)
                        .mapToObj(node -> line(node, self))
                        .collect(Collectors.joining("\n")));
    }

    private String line(int node, int self) {
        String flags =
                (node == self ? "myself," : "")
                        + (node <= 3 ? "master" : "slave")
                        + (down.containsKey(node) && noticed && self != reachesAll ? ",fail" : "");
        String rest =
                node <= 3
                        ? "- 0 0 "
                                + node
                                + " connected "
                                + SLOTS.get(node - 1)
                                + (node == 2 ? openAtTwo : "")
                        : id(node - 3) + " 0 0 " + (node - 3) + " connected";
        return "%s 192.0.2.%d:6379@16379 %s %s".formatted(id(node), node, flags, rest);
    }

    private Map<String, String> info(int node) {
        int primary = (node - 1) % 3 + 1;
        var info = new HashMap<String, String>();
        info.put("cluster_voters", "all");
        info.put("durability_mode", lossless ? "lossless" : "async");
        if (lossless) {
            info.put("durability_in_sync", "1");
            info.put("durability_term", "1");
            info.put("durability_members", id(primary) + "," + id(primary + 3));
            info.put(
                    "durability_keepers",
                    keepers.stream().map(OutageAdviceTest::id).collect(Collectors.joining(",")));
            info.put("durability_commit_wait_ms", down.containsKey(node + 3) ? "5000" : "0");
        }
        info.putAll(infoOfAll);
        info.putAll(node == 4 ? infoOfFour : Map.of());
        return info;
    }

    private List<Finding> check() {
        return HealthChecks.run(snapshot(), false);
    }

    private ClusterSnapshot snapshot() {
        var reports = new HashMap<HostPort, Report>();
        for (int node = 1; node <= 6; node++) {
            HostPort address = Objects.requireNonNull(HostPort.parse("192.0.2." + node + ":6379"));
            var reason = down.get(node);
            reports.put(
                    address,
                    reason == null
                            ? new Report.Answered(
                                    view(node), info(node), Map.of("cluster_state", "ok"))
                            : new Report.Silent(reason.apply(address)));
        }
        return new ClusterSnapshot(new Topology(view(0)), reports);
    }

    /// The survivors know of a backup at 50 s, and that node 1 had 1,000 keys at 100 s. Node 4 has restarted with 10 keys.
    private void restartFourWithFilesOf(long timeMs) {
        lose(1);
        var parts = List.of(new KnownCopy.Part(SlotSet.parse(SLOTS.getFirst()), 1000));
        infoOfAll =
                Map.of(
                        "known_copy_0",
                        new KnownCopy(KnownCopy.Kind.BACKUP, "/backups", 50_000, parts).toString(),
                        "known_copy_1",
                        new KnownCopy(KnownCopy.Kind.LAST_SERVED, "192.0.2.1:6379", 100_000, parts)
                                .toString(),
                        SetAsideCopy.IN_PROGRESS,
                        "0");
        infoOfFour =
                Map.of(
                        CopyAge.TIME_FIELD,
                        Long.toString(timeMs),
                        CopyAge.FROM_FILES_FIELD,
                        "1",
                        "db0",
                        "keys=10");
    }

    private Plan planFromBackup() throws Refused {
        return Recover.plan(
                snapshot(),
                Plan.Kind.RECOVER,
                new Recover.Request(Recover.Missing.BACKUP, List.of(), null, 50_000));
    }

    private Plan plan(Recover.Missing missing) throws Refused {
        return Recover.plan(
                snapshot(), Plan.Kind.RECOVER, new Recover.Request(missing, List.of(), null));
    }

    @Test
    void givenOnlyAWipedNode_whenRecovered_thenItIsRefusedAndARestoreIsAdvised() {
        var view =
                ClusterNodesParser.parse(
                        id(1) + " 192.0.2.1:6379@16379 myself,master - 0 0 0 connected");
        var wiped =
                new ClusterSnapshot(
                        new Topology(view),
                        Map.of(
                                view.getFirst().address(),
                                new Report.Answered(view, Map.of(), Map.of())));
        var request = new Recover.Request(Recover.Missing.BACKUP, List.of(), null, 50_000);

        Refused refused =
                catchThrowableOfType(
                        Refused.class, () -> Recover.plan(wiped, Plan.Kind.RECOVER, request));

        assertThat(refused).hasMessageContaining("no cluster to recover");
    }

    private Refused refusal(Recover.Missing missing) {
        return catchThrowableOfType(Refused.class, () -> plan(missing));
    }

    private void assertAdvice(Check cause, String command) {
        List<Finding> findings = check();
        assertThat(findings.getFirst().check()).isEqualTo(cause);
        assertThat(findings)
                .filteredOn(finding ->
                        finding.severity() == Finding.Severity.ERROR
                                && finding.check() != Check.COMMITS_WAITING)
                .map(finding -> finding.remedy().line())
                .containsOnly(command);
    }

    @Test
    void givenALostAsyncShard_whenChecked_thenItNeedsNoSpare() {
        lose(1, 4);

        assertAdvice(Check.SHARD_LOST, "clusterctl recover --accept-data-loss");
    }

    @Test
    void givenALostShard_whenChecked_thenTheFirstAdviceIsToStartItsNodes() {
        lose(1, 4);

        assertThat(check().getFirst().remedy().note())
                .startsWith("first start the nodes that are down (192.0.2.1:6379, 192.0.2.4:6379)");
    }

    @Test
    void givenTwoLostLosslessShards_whenChecked_thenEachNeedsASpare() {
        lossless = true;
        lose(1, 4, 2, 5);

        assertAdvice(
                Check.SHARD_LOST,
                "clusterctl recover --accept-data-loss --spare HOST:PORT --spare HOST:PORT");
        assertThat(refusal(Recover.Missing.EMPTY).nextCommand())
                .isEqualTo(check().getFirst().remedy().line());
    }

    @Test
    void givenALossThatNoNodeHasNoticed_whenRecovered_thenItDoesNotSayThatAllIsWell() {
        noticed = false;
        lose(1, 2, 3);

        assertThat(refusal(Recover.Missing.REFUSE))
                .hasMessageContaining("no node reports it as down");
    }

    @Test
    void givenABlankNodeAtTheAddressOfALostShard_whenChecked_thenItNeedsNoSpare() {
        lossless = true;
        lose(1);
        down.put(4, NodeException::replaced);

        assertAdvice(Check.SHARD_LOST, "clusterctl recover --accept-data-loss");
    }

    @Test
    void givenAllPrimariesAreLost_whenChecked_thenEveryErrorAdvisesTheRecovery() {
        lose(1, 2, 3);

        assertAdvice(Check.MAJORITY_LOST, "clusterctl recover");
    }

    @Test
    void givenNoMajorityConfirmsTheView_whenRecoveryIsAdvised_thenOldMachinesMustBeRuledOut()
            throws Refused {
        String doubt = "not old machines that were replaced";
        lose(1, 4);
        assertThat(check().getFirst().remedy().note()).doesNotContain(doubt);

        lose(2, 5, 6);
        assertThat(check().getFirst().remedy().note()).contains(doubt);
        assertThat(plan(Recover.Missing.EMPTY).warnings()).anyMatch(text -> text.contains(doubt));
    }

    @Test
    void givenPrimariesThatWereMostKeepers_whenChecked_thenTheKeepersAreTheCause() {
        lossless = true;
        lose(1, 2);

        assertAdvice(Check.KEEPERS_LOST, "clusterctl recover");
    }

    @Test
    void givenLostKeepers_whenRecovered_thenThePlanBeginsWithThePossibleLoss() throws Refused {
        lossless = true;
        lose(1, 2);

        assertThat(String.join("\n", plan(Recover.Missing.REFUSE).warnings()))
                .contains("slots 0-5460: acknowledged writes may be lost. 192.0.2.4:6379 (");
    }

    private List<String> lossesOfFirstShard() throws Refused {
        return AcceptedLoss.of(plan(Recover.Missing.REFUSE)).stream()
                .filter(loss -> loss.slots().contains(0))
                .map(AcceptedLoss::text)
                .toList();
    }

    @Test
    void givenAShardThatHasLostOnlyKeepers_whenRecovered_thenItGetsNewOnesWithoutALoss()
            throws Refused {
        lossless = true;
        lose(2, 3);

        assertThat(lossesOfFirstShard()).isEmpty();
        assertThat(plan(Recover.Missing.REFUSE).steps())
                .map(Step::text)
                .contains("give the shard of 192.0.2.1:6379 new keepers; it keeps all its writes");
    }

    @ParameterizedTest
    @CsvSource({"durability_in_sync, 0", "durability_term, 2", "loading, 1"})
    void givenLostKeepersAndAReplicaWithOtherData_whenRecovered_thenALossIsNotRuledOut(
            String field, String value) {
        lossless = true;
        lose(2, 3);
        infoOfFour = Map.of(field, value);
        ClusterSnapshot snapshot = snapshot();
        ShardDurability shard = ShardDurability.all(snapshot).getFirst();

        assertThat(new Survivors(snapshot).hasLostOnlyKeepers(shard)).isFalse();
    }

    @Test
    void givenAPrimaryWithoutKeepersAndReplica_whenRecovered_thenWritesMayBeLost() throws Refused {
        lossless = true;
        keepers = List.of(3, 4, 5);
        lose(4, 5);
        infoOfAll = Map.of("db0", "keys=7");

        assertThat(lossesOfFirstShard())
                .singleElement()
                .asString()
                .startsWith("acknowledged writes may be lost. 192.0.2.1:6379 (7 keys)");
    }

    @Test
    void givenARecoveryFromABackup_whenItsLossIsRecorded_thenThatHasItsTimeAndTheLastCount()
            throws Refused {
        restartFourWithFilesOf(10_000);

        assertThat(AcceptedLoss.of(planFromBackup()))
                .singleElement()
                .extracting(AcceptedLoss::text)
                .asString()
                .contains("up to 1970-01-01T00:00:50Z", "They had 1000 keys");
    }

    @Test
    void givenBlankNodesAtTheAddressesOfAShard_whenRecovered_thenNothingMistakesThemForTheLostOnes()
            throws Refused {
        lossless = true;
        down.put(1, NodeException::replaced);
        down.put(4, NodeException::replaced);
        var first = new HostPort("192.0.2.1", 6379);
        var empty =
                Map.of(
                        new NodeId(id(1)),
                        first,
                        new NodeId(id(4)),
                        new HostPort("192.0.2.4", 6379));
        var snapshot =
                new ClusterSnapshot(snapshot().topology(), snapshot().reports(), Map.of(), empty);
        var spare = new NodeProbe(first, new NodeId(id(7)), 16379, 1, 0, 0, false, Map.of());

        Plan plan =
                Recover.plan(
                        snapshot,
                        Plan.Kind.RECOVER,
                        new Recover.Request(Recover.Missing.EMPTY, List.of(spare), null));

        assertThat(plan.steps())
                .map(Step::text)
                .contains("make 192.0.2.1:6379 a replica of 11111111 (formerly 192.0.2.1:6379)");
        assertThat(plan.warnings())
                .noneMatch(warning -> warning.startsWith("stop "))
                .filteredOn(warning -> warning.contains("add-node"))
                .singleElement()
                .asString()
                .endsWith("clusterctl add-node 192.0.2.4:6379 --replica");
        assertThat(HealthChecks.run(snapshot, false))
                .noneMatch(finding -> finding.remedy().note().contains("start the nodes"))
                .noneMatch(finding -> finding.remedy().arguments().contains("add-node"));
    }

    @Test
    void givenAnOutage_whenAShardLacksAReplica_thenAddingOneWaitsForTheRecovery() {
        lose(1, 4);
        ClusterNode primary = snapshot().topology().primaries().getLast();

        assertThat(OutageRemedies.addReplica(snapshot(), primary, Optional.empty()).arguments())
                .isEmpty();
    }

    @Test
    void givenAPrimaryThatCannotDropItsReplica_whenChecked_thenTheKeepersComeBeforeTheWait() {
        lossless = true;
        keepers = List.of(3, 4, 5);
        lose(4, 5);

        assertAdvice(Check.KEEPERS_LOST, "clusterctl recover");
    }

    @Test
    void givenAPrimaryThatNoReplicaReplaces_whenChecked_thenItIsNotToBeRemoved() {
        lose(1);

        assertAdvice(Check.NODE_UNREACHABLE, "clusterctl recover");
        assertThat(check().getFirst().remedy().note()).contains("wait until a replica takes over");
    }

    @Test
    void givenAReplicaThatIsDown_whenChecked_thenTheNextStepLetsItReturn() {
        lose(4);

        assertThat(check())
                .filteredOn(finding -> finding.severity() != Finding.Severity.INFO)
                .extracting(finding -> finding.remedy().line())
                .containsOnly("clusterctl status --watch");
        assertThat(check().getFirst().remedy().note())
                .containsSubsequence(
                        "start it again",
                        "only if it is gone for good",
                        "clusterctl replace-node 192.0.2.4:6379 HOST:PORT");
    }

    @Test
    void givenAReplicaThatHasRestartedEmpty_whenItsPrimaryIsLost_thenItIsNoCopy() throws Refused {
        lose(1);
        infoOfFour = Map.of("master_link_down_since_seconds", "-1");

        assertAdvice(Check.NODE_UNREACHABLE, "clusterctl recover --accept-data-loss");
        assertThat(refusal(Recover.Missing.REFUSE)).hasMessageContaining("restarted without keys");
        assertThat(plan(Recover.Missing.EMPTY).warnings())
                .contains("slots 0-5460: all keys are lost");
        assertThat(plan(Recover.Missing.BACKUP).stepsOf(Step.HoldSlots.class))
                .map(step -> step.slots().toString())
                .containsExactly("0-5460");
    }

    @Test
    void givenASurvivorThatIsOlderThanTheBackup_whenRecovered_thenItIsSetAsideAndReplaced()
            throws Refused {
        restartFourWithFilesOf(10_000);

        assertAdvice(Check.NODE_UNREACHABLE, "clusterctl recover --from /backups");
        assertThat(refusal(Recover.Missing.REFUSE).nextCommand())
                .isEqualTo("clusterctl recover --from /backups");
        assertThat(planFromBackup().steps())
                .map(step -> step.getClass().getSimpleName())
                .startsWith("DeclareLost", "SetAside", "HoldSlots", "TakeOver");
        assertThat(plan(Recover.Missing.EMPTY).warnings())
                .anyMatch(text ->
                        text.contains("the backup in /backups (1000 keys, ")
                                && text.contains("is newer"));
    }

    @Test
    void givenAStaleSurvivorThatIsNewerThanTheBackup_whenRecovered_thenItStaysAndTheLossIsNamed()
            throws Refused {
        restartFourWithFilesOf(60_000);

        assertAdvice(Check.NODE_UNREACHABLE, "clusterctl recover");
        assertThat(planFromBackup().stepsOf(Step.HoldSlots.class)).isEmpty();
        assertThat(plan(Recover.Missing.REFUSE).warnings())
                .anyMatch(text ->
                        text.contains("(10 keys, ")
                                && text.contains(
                                        "The last primary was 192.0.2.1:6379 (1000 keys, "));
    }

    @Test
    void givenASurvivorOfUnknownAge_whenThereIsABackup_thenTheOperatorMustChoose() throws Refused {
        restartFourWithFilesOf(60_000);
        var datedByModification = new HashMap<>(infoOfFour);
        datedByModification.put(CopyAge.ESTIMATED_FIELD, "1");
        var ofRedis = Map.of("db0", "keys=10", "master_link_down_since_seconds", "5");

        for (Map<String, String> info : List.of(datedByModification, ofRedis)) {
            infoOfFour = info;

            assertThat(refusal(Recover.Missing.REFUSE))
                    .hasMessageContainingAll("is unknown", "/backups", "--accept-data-loss");
            assertThat(catchThrowableOfType(Refused.class, this::planFromBackup))
                    .hasMessageContaining("is unknown");
            assertThat(plan(Recover.Missing.EMPTY).warnings())
                    .anyMatch(text -> text.contains("is unknown"));
            var accepted =
                    new Recover.Request(
                            Recover.Missing.BACKUP, List.of(), null, 50_000, Map.of(), true);
            assertThat(
                            Recover.plan(snapshot(), Plan.Kind.RECOVER, accepted)
                                    .stepsOf(Step.HoldSlots.class))
                    .isEmpty();
        }
    }

    @Test
    void givenAStandbyThatIsNewerThanAnyBackup_whenAShardIsLost_thenItIsNamed() throws Refused {
        lose(1, 4);
        infoOfAll =
                Map.of(
                        "standby_role",
                        "active",
                        "standby_address",
                        "west:6379",
                        "standby_until_ms",
                        "90000");

        assertThat(check().getFirst().remedy().note())
                .contains("the standby at west:6379", "backup PLACE --seed west:6379");
        assertThat(planFromBackup().warnings())
                .anyMatch(text -> text.contains("the standby at west:6379"));
    }

    @Test
    void givenALostSourceOfAMigration_whenRecovered_thenTheTargetGetsThatSlot() throws Refused {
        lose(1, 4);
        openAtTwo = " [77-<-" + id(1) + "]";

        assertThat(planFromBackup().stepsOf(Step.TakeLostSlots.class))
                .map(step -> step.node().address() + " " + step.slots())
                .containsExactly("192.0.2.2:6379 77", "192.0.2.3:6379 0-76 78-5460");
    }

    @Test
    void givenOnlyReplicasAreDown_whenChecked_thenARemedyThatCanBeUndoneComesFirst() {
        lose(4, 5, 6);
        assertAdvice(Check.MAJORITY_LOST, "clusterctl config set cluster-voters=primaries");

        down.put(4, OutageAdviceTest::timedOut);
        assertAdvice(Check.MAJORITY_LOST, "clusterctl recover");
    }

    @Test
    void givenAMemberThatStillReachesANodeThatIsDown_whenRecovered_thenNoNodeIsDeclaredLost() {
        lose(1, 2, 3);
        reachesAll = 5;

        assertThat(refusal(Recover.Missing.REFUSE))
                .hasMessageContaining("192.0.2.5:6379 still reaches 192.0.2.1:6379");
        assertThat(check().getFirst().remedy().note()).endsWith("or stop 192.0.2.1:6379");
    }

    @Test
    void givenANodeWithAnotherPassword_whenRecovered_thenTheRefusalNamesThePassword() {
        noticed = false;
        down.put(
                1, node -> NodeException.replied(node, "WRONGPASS invalid username-password pair"));

        assertThat(refusal(Recover.Missing.REFUSE).nextCommand()).contains("--password-file");
    }

    @Test
    void givenANodeThatLoads_whenTheMajorityIsLost_thenTheOperatorWaitsForIt() {
        lose(1, 2, 3);
        infoOfFour = Map.of("loading", "1");

        assertAdvice(Check.MAJORITY_LOST, "clusterctl status --watch");
    }

    @Test
    void givenAMajorityThatTimesOut_whenRecovered_thenThePlanSaysThatItMayServe() throws Refused {
        lose(2, 3, 4, 5);
        assertThat(plan(Recover.Missing.EMPTY).warnings())
                .noneMatch(text -> text.contains("may still serve"));

        down.replaceAll((_, _) -> OutageAdviceTest::timedOut);

        assertThat(plan(Recover.Missing.EMPTY).warnings())
                .anyMatch(text -> text.contains("may still serve"))
                .noneMatch(text -> text.contains("wipe"));
    }

    @Test
    void givenTwoOfSixVotersAreDown_whenChecked_thenTheNextOneIsSaidToStopTheCluster() {
        lose(4);
        assertThat(check()).map(Finding::check).doesNotContain(Check.MAJORITY_AT_RISK);

        lose(5);

        assertThat(check()).map(Finding::check).contains(Check.MAJORITY_AT_RISK);
    }

    @Test
    void givenOnlyADamagedReplica_whenRecovered_thenItsFilesAreSetAsideBeforeItLeads()
            throws Refused {
        restartFourWithFilesOf(90_000);
        infoOfFour = new HashMap<>(infoOfFour);
        infoOfFour.putAll(Map.of("db0", "keys=0", "file_awaiting_repair", "1"));
        infoOfFour.put(DataLineage.FIELD, "");

        assertThat(refusal(Recover.Missing.REFUSE)).hasMessageContaining("damaged");
        for (Plan plan : List.of(planFromBackup(), plan(Recover.Missing.EMPTY))) {
            assertThat(plan.steps())
                    .map(Step::text)
                    .containsSubsequence(
                            "set the damaged files of 192.0.2.4:6379 aside",
                            "make 192.0.2.4:6379 the primary of its shard, without an election");
        }
    }

    @Test
    void givenALostNodeWithoutAnAddress_whenRecovered_thenTheStepsCallItByItsId() throws Refused {
        lose(1);
        var nodes = new ArrayList<>(view(0));
        nodes.set(
                0,
                ClusterNodesParser.parse(
                                id(1) + " :0@0 master,fail,noaddr - 0 0 1 disconnected 0-5460")
                        .getFirst());

        Plan plan =
                Recover.plan(
                        new ClusterSnapshot(new Topology(nodes), snapshot().reports()),
                        Plan.Kind.RECOVER,
                        new Recover.Request(Recover.Missing.REFUSE, List.of(), null));

        assertThat(plan.steps().getFirst().text()).isEqualTo("declare " + id(1) + " lost for good");
    }

    @Test
    void givenAFailedPrimaryThatItsReplicaReaches_whenChecked_thenTheAdviceSaysWhatToStop() {
        lose(1);
        reachesAll = 4;

        assertThat(check().getFirst().remedy().note()).endsWith("or stop 192.0.2.1:6379");
    }

    @Test
    void givenOnlyRestartedNodes_whenTheirBackupIsOlder_thenThePlaceIsReadForALaterOne() {
        restartFourWithFilesOf(60_000);
        infoOfAll = new HashMap<>(infoOfAll);
        infoOfAll.put(CopyAge.FROM_FILES_FIELD, "1");

        assertAdvice(Check.NODE_UNREACHABLE, "clusterctl recover --from /backups");
        assertThat(
                        new RecoveryAdvice(new Survivors(snapshot()), new Inventory(snapshot()))
                                .remedy()
                                .note())
                .contains("keeps the data of a survivor");
    }

    @Test
    void givenLostKeepers_whenAStaleSurvivorCallsItselfInSync_thenThatIsNotBelieved()
            throws Refused {
        lossless = true;
        restartFourWithFilesOf(10_000);
        infoOfAll = new HashMap<>(infoOfAll);
        infoOfAll.put(CopyAge.TIME_FIELD, "100000");
        lose(2);

        assertAdvice(Check.KEEPERS_LOST, "clusterctl recover --from /backups");
        assertThat(planFromBackup().stepsOf(Step.HoldSlots.class))
                .map(step -> step.slots().toString())
                .containsExactly("0-5460");
        assertThat(planFromBackup().copies())
                .filteredOn(copy -> copy.slots().contains(0))
                .isNotEmpty()
                .noneMatch(Plan.Copy::member);
    }

    @Test
    void givenALostNodeThatHasJoinedAgain_whenItIsDown_thenItIsListedOnlyAsAMember() {
        infoOfAll =
                Map.of(
                        "known_copy_0",
                        new KnownCopy(
                                        KnownCopy.Kind.LOST_NODE,
                                        "192.0.2.4:6379",
                                        1,
                                        List.of(new KnownCopy.Part(SlotSet.ALL, -1)))
                                .toString());
        lose(4);

        assertThat(new Inventory(snapshot()).lostNodes()).isEmpty();
    }
}
