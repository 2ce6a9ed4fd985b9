// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.base.advice.Advice.clusterctl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.dunlin.base.advice.AdvisedCommand;
import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.cluster.Slot;
import dev.dunlin.controlplane.workflow.plan.Refused;
import dev.dunlin.controlplane.workflow.plan.RollingRestart;
import dev.dunlin.controlplane.workflow.plan.Scale;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a refused plan advises must lead somewhere. The cluster has three shards, and 7004 is the replica of 7001.
@SuppressWarnings("NullAway.Init")
class RefusalAdviceTest {
    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();

    @AutoClose private Harness harness;
    private Maintenance maintenance;

    @BeforeEach
    void start(@TempDir Path temp) throws IOException {
        cluster.runDunlin();
        harness = new Harness(temp, cluster);
        maintenance = new Maintenance(harness.changes);
    }

    private static List<AdvisedCommand> advised(ThrowingCallable plan) {
        return catchThrowableOfType(Refused.class, plan).advice().commands();
    }

    private void removeReplica() throws Exception {
        harness.complete(harness.changes.removeNode("127.0.0.1:7004"));
    }

    @Test
    void givenThatNoNodeAnswers_whenRefused_thenItSaysThatTheSeedsMayBeOutdated() {
        cluster.nodes.values().forEach(node -> node.up = false);

        assertThat(catchThrowableOfType(Refused.class, harness.changes::snapshot).advice().text())
                .contains("if they were replaced", "for a local cluster, run clusterctl up");
    }

    @Test
    void givenADeadPrimaryWithoutAReplica_whenAnyPlanIsRefused_thenItAdvisesARecovery()
            throws Exception {
        removeReplica();
        cluster.addNode(7007);
        cluster.at(7001).up = false;
        cluster.at(7001).failed = true;
        String dead = "127.0.0.1:7001";

        assertThat(
                        List.<ThrowingCallable>of(
                                () -> maintenance.scale(new Scale.Size(2, null), List.of(), 0),
                                () -> maintenance.replace(dead, new HostPort("127.0.0.1", 7007), 0),
                                () -> harness.changes.removeNode(dead),
                                () -> harness.changes.failover(dead, true)))
                .map(RefusalAdviceTest::advised)
                .containsOnly(List.of(clusterctl("recover")));
    }

    @Test
    void givenAPrimaryWithoutAReplica_whenItsRestartIsRefused_thenTheAdviceRestartsNoOtherNode()
            throws Exception {
        removeReplica();

        assertThat(
                        advised(() ->
                                maintenance.restart(
                                        List.of("127.0.0.1:7001"),
                                        new RollingRestart.Options(0, false, false))))
                .contains(clusterctl("restart 127.0.0.1:7001 --allow-downtime").asTyped());
    }

    @Test
    void givenFullShards_whenAScaleInIsRefused_thenACacheIsToEvictAndNoClusterIsToGrow() {
        for (int i = 0; i < 1000; i++) {
            cluster.at(7003).data.slot(Slot.ofKey(new byte[] {'a'})).put("{a}" + i, "v");
        }
        cluster.nodes.values().forEach(node -> node.maxMemory = 300 * 1024);
        ThrowingCallable scaleIn = () -> harness.changes.removeNode("127.0.0.1:7003");

        assertThat(advised(scaleIn)).isEmpty();

        cluster.nodes.values().forEach(node -> node.evicts = true);
        assertThat(advised(scaleIn))
                .containsExactly(
                        clusterctl("config set maxmemory=180kb"), clusterctl("config rollback"));
    }
}
