// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.DataLineage;
import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Recover;
import dev.dunlin.controlplane.workflow.plan.Step;
import dev.dunlin.testkit.Repetition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The control plane is killed at every call to a node and at every record of a recovery, and the next one resumes it.
class RecoveryCrashTest {
    @TempDir Path temp;

    private int runs;

    /// The first shard has lost its primary and has a stale replica. The second is gone. The third has only its replica.
    private static DrillCluster afterDisaster(boolean lossless) {
        var cluster = new DrillCluster(3, lossless, DrillCluster.Bug.NONE);
        cluster.write();
        FakeCluster.Node stale = cluster.members.get(3);
        Set<Integer> old = Set.copyOf(cluster.disk(stale).writes);
        long oldMs = cluster.nowMs();
        cluster.write();
        cluster.back(DrillCluster.BACKUP);
        IntStream.range(0, 5).forEach(node -> cluster.stop(cluster.members.get(node), true));
        cluster.putBack(stale, old, DataLineage.UNKNOWN, oldMs, Map.of());
        cluster.disk(stale).runs = true;
        cluster.settle();
        return cluster;
    }

    /// {@return whether the control plane was killed before the recovery had ended}
    private boolean recoverKilled(boolean lossless, int call, int record, boolean beforeRecord)
            throws Exception {
        DrillCluster cluster = afterDisaster(lossless);
        Path directory = Files.createDirectory(temp.resolve("run-" + ++runs));
        DrillCluster.Stored backup =
                Objects.requireNonNull(cluster.stored.get(DrillCluster.BACKUP));
        var client = new FakeNodeClient(cluster.fake);
        int[] records = {0};
        Runnable kill =
                () -> {
                    if (++records[0] == record) {
                        throw new FakeNodeClient.Crash();
                    }
                };
        Plan plan;
        boolean killed;
        try (var harness =
                new Harness(
                        directory,
                        cluster.fake,
                        client,
                        beforeRecord ? kill : () -> {},
                        beforeRecord ? () -> {} : kill)) {
            plan =
                    new Recoveries(harness.changes)
                            .plan(
                                    harness.changes.snapshot(),
                                    Recover.Missing.BACKUP,
                                    lossless ? List.of(cluster.start().address) : List.of(),
                                    backup.timeMs(),
                                    false);
            if (call > 0) {
                client.crashAfter(call);
            }
            try {
                killed = !harness.runUnchecked(plan).state().ended();
            } catch (FakeNodeClient.Crash _) {
                killed = true;
            }
        }
        try (var harness = new Harness(directory, cluster.fake)) {
            harness.runner.resume();
            harness.awaitRunning();
            if (harness.runner.list(1).isEmpty()) {
                harness.runUnchecked(plan);
            }
            assertThat(harness.runner.list(1).getFirst().state())
                    .as("call %d, record %d: %s", call, record, harness.runner.list(1))
                    .isEqualTo(Workflow.State.SUCCEEDED);
        }
        Step.HoldSlots hold = plan.stepsOf(Step.HoldSlots.class).getFirst();
        assertThat(cluster.servesAll()).isFalse();
        cluster.load(DrillCluster.BACKUP, new SlotHold(hold.serial(), hold.slots()), false);

        assertThat(cluster.servesAll()).isTrue();
        assertThat(cluster.served()).isEqualTo(backup.writes());
        assertThat(cluster.disk(cluster.members.get(3)).setAside).isNotEmpty();
        return killed;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givenARecovery_whenKilledAtEachCall_thenItEndsWithAllData(boolean lossless)
            throws Exception {
        int call = 1;
        while (recoverKilled(lossless, call, 0, false)) {
            call += Repetition.of(5, 1);
        }

        assertThat(call).isGreaterThan(30);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void givenARecovery_whenKilledAtEachRecord_thenItEndsWithAllData(
            boolean lossless, boolean beforeRecord) throws Exception {
        int record = 1;
        while (recoverKilled(lossless, 0, record, beforeRecord)) {
            record++;
        }

        assertThat(record).isGreaterThan(6);
    }
}
