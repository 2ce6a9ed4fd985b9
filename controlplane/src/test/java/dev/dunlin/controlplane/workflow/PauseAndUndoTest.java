// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.workflow.journal.Progress;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Refused;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PauseAndUndoTest {
    private static final SlotSet MOVED = SlotSet.of(new SlotRange(100, 103));
    private static final String FIRST = "wf-000001";

    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
    private final FakeNodeClient client = new FakeNodeClient(cluster);

    @TempDir Path temp;

    private static Workflow move(Harness harness, int port, SlotSet slots) throws Refused {
        return harness.changes.start(
                harness.changes.reshard(List.of(), "127.0.0.1:" + port, 0, slots), "", "", 0);
    }

    /// Pauses the workflow while it migrates the keys of its first slot.
    private Workflow startAndPause(Harness harness) throws Exception {
        client.afterMigrate =
                () ->
                        assertThatCode(() -> harness.runner.pause(FIRST, true))
                                .doesNotThrowAnyException();
        Workflow workflow = move(harness, 7002, MOVED);
        awaitHeld(workflow);
        return workflow;
    }

    private static void awaitHeld(Workflow workflow) throws InterruptedException {
        var status = workflow.status();
        while (!status.progress().stallReason().equals("paused")) {
            long seen = status.cursor();
            status = workflow.awaitChange(seen, 20_000);
            assertThat(status.cursor()).as("%s", status).isGreaterThan(seen);
        }
    }

    private SlotSet movedTo(int port) {
        return cluster.at(port).slots.intersect(MOVED);
    }

    @Test
    void
            givenAPausedMigration_whenTheControlPlaneRestarts_thenItStaysPausedWithNoOpenSlotUntilItIsResumed()
                    throws Exception {
        try (var harness = new Harness(temp, cluster, client)) {
            Workflow _ = startAndPause(harness);
            assertThatThrownBy(() -> harness.changes.failover("127.0.0.1:7001", false))
                    .hasMessageContaining("is paused")
                    .isInstanceOfSatisfying(
                            Refused.class,
                            refused ->
                                    assertThat(refused.advice().commandLines())
                                            .containsExactly(
                                                    "clusterctl workflow resume " + FIRST,
                                                    "clusterctl workflow cancel " + FIRST));
        }
        assertThat(movedTo(7002)).isEqualTo(SlotSet.of(100));
        assertThat(cluster.verify()).isEmpty();

        try (var harness = new Harness(temp, cluster, client)) {
            harness.runner.resume();
            awaitHeld(harness.runner.require(FIRST));
            assertThat(movedTo(7002)).isEqualTo(SlotSet.of(100));

            assertThat(harness.await(harness.runner.pause(FIRST, false)).state())
                    .isEqualTo(Workflow.State.SUCCEEDED);
        }
        assertThat(movedTo(7002)).isEqualTo(MOVED);
        assertThat(cluster.verify()).isEmpty();
    }

    @Test
    void givenAPausedMigration_whenTheControlPlaneRestarts_thenItsProgressIsKept()
            throws Exception {
        Progress before;
        try (var harness = new Harness(temp, cluster, client)) {
            before = startAndPause(harness).status().progress();
        }
        assertThat(before.slotsDone()).isOne();
        assertThat(before.keysDone()).isPositive();

        try (var harness = new Harness(temp, cluster, client)) {
            assertThat(harness.runner.require(FIRST).status().progress().moved())
                    .isEqualTo(before.moved());
            harness.runner.resume();
            assertThat(harness.await(harness.runner.cancel(FIRST)).progress().moved())
                    .isEqualTo(before.moved());
        }

        Progress after;
        try (var harness = new Harness(temp, cluster, client)) {
            assertThat(harness.runner.require(FIRST).status().progress().moved())
                    .isEqualTo(before.moved());
            after = harness.retry(FIRST).progress();
        }
        assertThat(after.slotsDone()).isEqualTo(MOVED.count());
        assertThat(after.keysDone()).isEqualTo(client.countKeys(cluster.at(7002).address, MOVED));

        try (var harness = new Harness(temp, cluster, client)) {
            assertThat(harness.runner.require(FIRST).status().progress().moved())
                    .isEqualTo(after.moved());
            harness.complete(harness.changes.undo(FIRST));
        }
        try (var harness = new Harness(temp, cluster, client)) {
            assertThat(harness.runner.list(2))
                    .map(status -> status.plan().title())
                    .containsExactly("undo " + FIRST, "migrate slots");
        }
    }

    /// An earlier release has written no such file.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenNoReadableProgress_whenAPausedMigrationIsResumed_thenItIsCountedOnTheNodes(
            boolean damaged) throws Exception {
        Progress before;
        try (var harness = new Harness(temp, cluster, client)) {
            before = startAndPause(harness).status().progress();
        }
        Path file = temp.resolve(FIRST + ".progress");
        Files.delete(file);
        if (damaged) {
            Files.writeString(file, "{\"slo");
        }

        try (var harness = new Harness(temp, cluster, client)) {
            harness.runner.resume();
            awaitHeld(harness.runner.require(FIRST));

            Progress after = harness.runner.require(FIRST).status().progress();
            assertThat(after.slotsDone()).isEqualTo(before.slotsDone());
            assertThat(after.keysDone()).isEqualTo(before.keysDone());
        }
    }

    @Test
    void givenAPausedMigration_whenItIsCancelledAndUndone_thenItsSlotsAreBack() throws Exception {
        try (var harness = new Harness(temp, cluster, client)) {
            Workflow _ = startAndPause(harness);
            var cancelled = harness.await(harness.runner.cancel(FIRST));
            Plan undo = harness.changes.undo(FIRST);
            harness.run(undo);

            assertThat(cancelled.state()).isEqualTo(Workflow.State.CANCELLED);
            assertThat(cancelled.paused()).isFalse();
            assertThat(undo.slotsToMove()).isOne();
            assertThat(undo.warnings()).isEmpty();
        }
        assertThat(movedTo(7001)).isEqualTo(MOVED);
        assertThat(cluster.verify()).isEmpty();
    }

    @Test
    void
            givenAFailoverAndALaterMigration_whenAMigrationIsUndone_thenTheNewPrimaryGetsTheSlotsThatStayed()
                    throws Exception {
        try (var harness = new Harness(temp, cluster, client)) {
            harness.await(move(harness, 7002, MOVED));
            harness.await(move(harness, 7003, SlotSet.of(103)));
            var failover = harness.run(harness.changes.failover("127.0.0.1:7001", false));

            Plan undo = harness.changes.undo(FIRST);
            harness.run(undo);

            assertThat(undo.warnings()).singleElement().asString().endsWith("slots 103");
            assertThat(harness.changes.undo(FIRST).steps()).isEmpty();
            assertThatThrownBy(() -> harness.changes.undo(failover.id()))
                    .hasMessageContaining("moves no slots");
        }
        assertThat(movedTo(7004)).isEqualTo(SlotSet.of(new SlotRange(100, 102)));
        assertThat(cluster.verify()).isEmpty();
    }

    @Test
    void givenAMigrationThatCanNoLongerBeCancelled_whenTheWorkflowIs_thenItsSlotsAndKeysCount()
            throws Exception {
        cluster.migratesAtomically = true;
        cluster.hasClient = false;
        try (var harness = new Harness(temp, cluster, client)) {
            client.afterMigrateSlots =
                    () ->
                            assertThatCode(() -> harness.runner.cancel(FIRST))
                                    .doesNotThrowAnyException();

            Workflow.Status status = harness.await(move(harness, 7002, MOVED));

            assertThat(status.state()).isEqualTo(Workflow.State.CANCELLED);
            assertThat(status.progress().slotsDone()).isPositive().isEqualTo(movedTo(7002).count());
            assertThat(status.progress().keysDone())
                    .isPositive()
                    .isEqualTo(client.countKeys(WorkflowFaultTest.at(7002), movedTo(7002)));
        }
    }
}
