// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.controlplane.workflow.WorkflowFaultTest.at;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.HostPort;
import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.base.config.Declaration;
import dev.dunlin.base.config.StoredConfiguration;
import dev.dunlin.controlplane.health.Finding;
import dev.dunlin.controlplane.health.HealthChecks;
import dev.dunlin.controlplane.workflow.plan.Plan;
import dev.dunlin.controlplane.workflow.plan.Scale;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaDeclarationTest {
    @TempDir Path temp;

    private final FakeCluster cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();

    private static Plan scale(Harness harness, int replicas, HostPort... nodes) throws Exception {
        return new Maintenance(harness.changes)
                .scale(new Scale.Size(null, replicas), List.of(nodes), 0);
    }

    private static boolean isDeclared(Harness harness) throws Exception {
        return harness.changes.snapshot().declares(Declaration.NO_REPLICAS);
    }

    @Test
    void givenACreationWithoutReplicas_whenEachShardGetsOne_thenTheDeclarationEnds()
            throws Exception {
        List.copyOf(cluster.nodes.values()).forEach(cluster::reinstall);
        cluster.nodes.values().forEach(node -> node.stored = StoredConfiguration.EMPTY);
        try (var harness = new Harness(temp, cluster)) {
            harness.complete(harness.create(List.of(at(7001), at(7002), at(7003)), 0));

            for (int port = 7004; port <= 7006; port++) {
                assertThat(isDeclared(harness)).isTrue();
                assertThat(HealthChecks.run(harness.changes.snapshot(), false))
                        .filteredOn(found -> found.check() == Finding.Check.SHARD_WITHOUT_REPLICA)
                        .extracting(Finding::severity)
                        .containsOnly(Finding.Severity.INFO);
                harness.complete(harness.changes.addNode(at(port), true, "", false));
            }

            assertThat(isDeclared(harness)).isFalse();
        }
    }

    @Test
    void givenAScaleToNoReplicas_whenTheConfigurationIsRolledBack_thenOnlyScaleEndsIt()
            throws Exception {
        cluster.nodes.values().forEach(node -> node.stored = StoredConfiguration.EMPTY);
        try (var harness = new Harness(temp, cluster)) {
            var configuration = new ConfigurationChanges(harness.changes);
            harness.complete(configuration.setSettings(Map.of("hz", "11")));
            harness.complete(scale(harness, 0));
            assertThat(scale(harness, 0).steps()).isEmpty();
            assertThat(configuration.history(Set.of(ConfigItem.Kind.USER))).isEmpty();

            harness.complete(configuration.rollBack(Set.of(ConfigItem.Kind.values()), 0L));
            assertThat(isDeclared(harness)).isTrue();

            harness.complete(scale(harness, 1, at(7004), at(7005), at(7006)));
            assertThat(isDeclared(harness)).isFalse();
        }
    }
}
