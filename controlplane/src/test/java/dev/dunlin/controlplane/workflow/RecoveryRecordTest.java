// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.SlotHold;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.controlplane.events.Event;
import dev.dunlin.controlplane.events.EventLog;
import dev.dunlin.controlplane.events.EventRecorder;
import dev.dunlin.controlplane.nodeclient.NodeClient;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Recover;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a recovery says and records, and whom it asks.
class RecoveryRecordTest {
    @TempDir Path temp;

    @Test
    void givenAnInterruptedLoad_whenItIsGivenUp_thenItsKeysAreCountedAndTheLossIsRecorded()
            throws Exception {
        var cluster = new DrillCluster(3, false, DrillCluster.Bug.NONE);
        FakeCluster.Node owner = cluster.members.getFirst();
        cluster.write();
        cluster.back(DrillCluster.BACKUP);
        cluster.members.forEach(node -> cluster.disk(node).hold = new SlotHold(1, owner.slots));
        cluster.load(DrillCluster.BACKUP, new SlotHold(1, owner.slots), true);
        var log = new EventLog(temp);
        try (var harness = new Harness(temp, cluster.fake)) {
            harness.runner.onChange(new EventRecorder(log, cluster::nowMs)::workflowChanged);

            harness.complete(
                    new Recoveries(harness.changes).plan(Recover.Missing.EMPTY, List.of()));
        }

        Event loss =
                assertThat(log.latest(event -> event.kind() == Event.Kind.LOSS_ACCEPTED, 9))
                        .singleElement()
                        .actual();
        assertThat(loss.text())
                .containsPattern("go on with \\d+ keys?")
                .containsPattern("the backup in /backups \\(\\d+ keys?, ");
        assertThat(SlotSet.parse(loss.details().getOrDefault("slots", ""))).isEqualTo(owner.slots);
    }

    @ParameterizedTest
    @CsvSource({"3, false", "3, true", "1, false"})
    void givenFrozenNodes_whenTheyAreDeclaredLost_thenNoLaterStepWaitsForThem(
            int shards, boolean lossless) throws Exception {
        var cluster = new DrillCluster(shards, lossless, DrillCluster.Bug.NONE);
        cluster.write();
        cluster.members.subList(0, shards == 1 ? 2 : 3).forEach(node -> cluster.stop(node, false));
        cluster.settle();
        var fake = new FakeNodeClient(cluster.fake);
        var timeouts = new AtomicInteger();
        var client =
                (NodeClient)
                        Proxy.newProxyInstance(
                                NodeClient.class.getClassLoader(),
                                new Class<?>[] {NodeClient.class},
                                (_, method, arguments) -> {
                                    if (cluster.members.getFirst().address.equals(arguments[0])) {
                                        timeouts.incrementAndGet();
                                    }
                                    try {
                                        return method.invoke(fake, arguments);
                                    } catch (InvocationTargetException e) {
                                        throw e.getCause();
                                    }
                                });
        try (var harness = new Harness(temp, cluster.fake, client)) {
            Plan plan = new Recoveries(harness.changes).plan(Recover.Missing.REFUSE, List.of());
            timeouts.set(0);

            assertThat(harness.runUnchecked(plan).failure()).isNull();
            cluster.settle();
            var _ = harness.known.snapshot();
            var _ = harness.known.snapshot();
        }

        assertThat(timeouts).as("only the declaration asks whether it is back").hasValue(1);
    }
}
