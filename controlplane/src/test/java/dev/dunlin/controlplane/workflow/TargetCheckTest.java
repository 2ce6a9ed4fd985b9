// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.controlplane.workflow.WorkflowFaultTest.at;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.workflow.journal.Failure;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Plans and migrations whose target could lose keys: it lacks memory, or has a replica that is not in sync.
class TargetCheckTest {
    /// Belongs to 7001, and has 1 MB. Each shard has less than 0.1 MB besides.
    private static final int SLOT = Slot.ofKey("b".getBytes(StandardCharsets.UTF_8));

    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
    private final FakeNodeClient client = new FakeNodeClient(cluster);
    private final FakeCluster.Node source = cluster.at(7001);
    private final FakeCluster.Node target = cluster.at(7002);
    private final FakeCluster.Node replica = cluster.at(7005);
    @AutoClose private Harness harness;

    @BeforeEach
    void start(@TempDir Path temp) throws IOException {
        for (int i = 0; i < 1000; i++) {
            source.data.slot(SLOT).put("{b}" + i, "v");
            cluster.acknowledged.put("{b}" + i, "v");
        }
        harness = new Harness(temp, cluster, client);
    }

    private Plan reshard() throws Refused {
        return harness.changes.reshard(List.of(), "127.0.0.1:7002", 0, SlotSet.of(SLOT));
    }

    private Failure failureOf(Plan plan) throws Exception {
        return requireNonNull(harness.run(plan).failure());
    }

    private void assertRetrySucceeds() throws Exception {
        var retried = harness.retry(harness.runner.list(1).getFirst().id());
        assertThat(retried.state()).isEqualTo(Workflow.State.SUCCEEDED);
        assertThat(target.slots.contains(SLOT)).isTrue();
        assertThat(cluster.verify()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {7002, 7005})
    void givenASmallTargetOrReplica_whenSlotsAreToMoveThere_thenEveryPlanIsRefused(int port) {
        cluster.at(port).maxMemory = 500_000;

        String text = "127.0.0.1:" + port + " would use about";

        assertThatThrownBy(this::reshard).hasMessageContaining(text);
        assertThatThrownBy(() ->
                        harness.changes.rebalance(
                                Map.of("127.0.0.1:7001", 0.0, "127.0.0.1:7003", 0.0), 0, false))
                .hasMessageContaining(text);
    }

    @Test
    void givenSmallShards_whenAPrimaryIsToBeRemoved_thenThePlanIsRefused() {
        target.maxMemory = 500_000;
        cluster.at(7003).maxMemory = 500_000;

        assertThatThrownBy(() -> harness.changes.removeNode("127.0.0.1:7001"))
                .hasMessageContaining("not enough memory");
    }

    @Test
    void givenASmallNewNode_whenItIsToGetData_thenThePlanIsRefused() {
        cluster.addNode(7007).maxMemory = 10_000;

        assertThatThrownBy(() -> harness.changes.addNode(at(7007), false, "", true))
                .hasMessageContaining("not enough memory");
        assertThatThrownBy(() -> harness.changes.addNode(at(7007), true, "127.0.0.1:7001", false))
                .hasMessageContaining("not enough memory");
    }

    @Test
    void givenANewReplicaWithASmallProcessLimit_whenRefused_thenThatLimitIsToBeRaised() {
        cluster.addNode(7007).moreInfo.put("maxmemory_effective", "10000");

        assertThatThrownBy(() -> harness.changes.addNode(at(7007), true, "127.0.0.1:7001", false))
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.nextCommand()).contains("DUNLIN_MEMORY"));
    }

    @Test
    void givenAFullCache_whenAReplicaOfTheSameSizeIsAdded_thenThePlanHasNoWarning() throws Refused {
        source.maxMemory = 1_000_000;
        cluster.addNode(7007).maxMemory = 1_000_000;

        assertThat(harness.changes.addNode(at(7007), true, "127.0.0.1:7001", false).warnings())
                .isEmpty();
    }

    @Test
    void givenASmallReplica_whenItIsAttachedOrPromoted_thenThePlanWarns() throws Refused {
        replica.maxMemory = 10_000;

        assertThat(harness.changes.attach(replica.id, source.id).warnings())
                .satisfiesExactly(
                        left -> assertThat(left).contains("1 copy instead of 2"),
                        small -> assertThat(small).contains("would evict keys"));
        assertThat(harness.changes.failover("127.0.0.1:7005", false).warnings())
                .singleElement()
                .asString()
                .contains("would evict keys");
    }

    @Test
    void givenATargetThatWouldBeNearlyFull_whenPlanned_thenThePlanWarns() throws Refused {
        target.maxMemory = 1_140_000;

        assertThat(reshard().warnings()).singleElement().asString().startsWith("nearly full");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenALimitLoweredAfterPlanning_whenStarted_thenNoKeyMoves(boolean whole)
            throws Exception {
        cluster.migratesAtomically = whole;
        Plan plan = reshard();
        target.maxMemory = 500_000;

        Failure failure = failureOf(plan);

        assertThat(failure.code()).isEqualTo("NO_ROOM");
        assertThat(failure.nextCommand()).contains("raise maxmemory", "workflow retry wf-");
        assertThat(source.data.keys(SLOT)).hasSizeGreaterThanOrEqualTo(1000);
        assertThat(cluster.verify()).isEmpty();
        target.maxMemory = 0;
        assertRetrySucceeds();
    }

    @ParameterizedTest
    @CsvSource({
        "Target node replied with error: -OOM command not allowed, NO_ROOM",
        "Target node replied with error: -ERR Replicas of the target node do not keep up, REPLICA_NOT_IN_SYNC"
    })
    void givenATargetThatRefusesAnAtomicMigration_whenMigrated_thenSlotsAreNotMigratedKeyByKey(
            String refusal, String code) throws Exception {
        cluster.migratesAtomically = true;
        target.importRefusal = refusal;

        Failure failure = failureOf(reshard());

        assertThat(failure.code()).isEqualTo(code);
        assertThat(failure.stateNow()).contains("none is half moved");
        assertThat(client.firstSetSlot()).isZero();
        assertThat(cluster.verify()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "Connection lost to target., 1, false",
        "Received error during handshake to target: -LOADING Redis is loading, 1, false",
        "A failover occurred during slot migration, 1, false",
        "Unable to connect to target node: Connection refused, 1000, true",
        "Received error during handshake to target: -ERR unknown subcommand SYNCSLOTS, 1, true",
        "Too many keys have changed during the migration, 1, true"
    })
    void givenAtomicMigrationsThatFail_whenMoved_thenKeyByKeyIsUsedOnlyIfARetryCannotHelp(
            String reason, int failures, boolean keyByKey) throws Exception {
        cluster.migratesAtomically = true;
        target.importRefusal = reason;
        target.importRefusalsLeft = failures;

        harness.complete(reshard());

        assertThat(client.firstSetSlot() > 0).isEqualTo(keyByKey);
        assertThat(cluster.verify()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"full, NO_ROOM", "evicts, NO_ROOM", "link, REPLICA_NOT_IN_SYNC"})
    void givenAMigrationKeyByKey_whenTheTargetBecomesUnsafe_thenItStopsAfterThatBatch(
            String fault, String code) throws Exception {
        client.afterMigrate =
                () -> {
                    target.maxMemory = fault.equals("full") ? 1000 : 0;
                    target.evictedKeys = fault.equals("evicts") ? 1 : 0;
                    replica.linkUp = !fault.equals("link");
                };

        Failure failure = failureOf(reshard());

        assertThat(failure.code()).isEqualTo(code);
        assertThat(failure.stateNow()).contains("half moved:");
        assertThat(failure.nextCommand()).contains("workflow retry wf-");
        assertThat(source.data.keys(SLOT)).hasSizeGreaterThan(950);
        target.maxMemory = 0;
        replica.linkUp = true;
        assertRetrySucceeds();
    }

    @Test
    void givenAReplicaThatIsNotInSync_whenPlanned_thenItIsRefusedEvenIfTheReplicaHasFailed() {
        replica.linkUp = false;

        assertThatThrownBy(this::reshard)
                .hasMessageContaining("replica 127.0.0.1:7005 is not in sync");

        replica.failed = true;
        assertThatThrownBy(this::reshard).hasMessageContaining("replica 127.0.0.1:7005 has failed");
    }

    @ParameterizedTest
    @CsvSource({
        "A value is too long to be sent; split it or delete it, 1",
        "Connection lost to target., 3"
    })
    void givenAKeyThatCannotMigrate_whenMovedAtomically_thenItIsNamedAndNoSlotIsOpened(
            String reason, int attempts) throws Exception {
        cluster.migratesAtomically = true;
        target.importRefusal = reason + " (key 'ROOM:AUTH')";
        target.importRefusalsLeft = attempts;

        Failure failure = failureOf(reshard());

        assertThat(failure.code()).isEqualTo("KEY_REFUSED");
        assertThat(failure.toString()).contains("ROOM:AUTH", "none is half moved");
        assertThat(client.firstSetSlot()).isZero();
        assertRetrySucceeds();
    }

    @Test
    void givenAKeyThatCannotMigrate_whenMovedKeyByKey_thenItIsNamedAndTheSlotIsClosedAgain()
            throws Exception {
        for (int i = 1000; i < 5000; i++) {
            source.data.slot(SLOT).put("{b}" + i, "v");
            cluster.acknowledged.put("{b}" + i, "v");
        }
        client.oversizedKey = "{b}777";

        Failure failure = failureOf(reshard());

        assertThat(failure.code()).isEqualTo("KEY_REFUSED");
        assertThat(failure.toString()).contains("{b}777", "closed again");
        assertThat(cluster.verify()).isEmpty();
    }

    @Test
    void givenATargetThatDoesNotServeYet_whenSlotsAreToMoveThere_thenTheyStayUntilItDoes()
            throws Exception {
        target.rejoining = true;

        assertThat(failureOf(reshard()).text()).contains("does not serve yet");
        assertThat(source.slots.contains(SLOT)).isTrue();

        target.rejoining = false;
        assertRetrySucceeds();
    }
}
