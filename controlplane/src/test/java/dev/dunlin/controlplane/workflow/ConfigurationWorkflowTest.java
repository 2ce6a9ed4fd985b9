// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.workflow;

import static dev.dunlin.controlplane.workflow.WorkflowFaultTest.at;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.config.ConfigItem;
import dev.dunlin.controlplane.workflow.journal.Workflow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigurationWorkflowTest {
    private static final ConfigItem APP = new ConfigItem(ConfigItem.Kind.USER, "app");
    private static final ConfigItem LIBRARY = new ConfigItem(ConfigItem.Kind.LIBRARY, "billing");
    private static final String HASH = "5e".repeat(32);

    @TempDir Path temp;

    private static FakeCluster cluster(String rules) {
        var cluster = WorkflowFaultTest.Scenario.MIGRATE.cluster();
        cluster.nodes
                .values()
                .forEach(node -> node.configuration.putAll(Map.of(APP, rules, LIBRARY, "code")));
        cluster.addNode(7007);
        return cluster;
    }

    @Test
    void
            givenACrashAtEachRecordOfTheJournal_whenResumed_thenTheNewNodeHasUsersAndLibrariesAndTheJournalNoHash()
                    throws Exception {
        // Three steps and the end of the workflow follow the record of its start.
        for (int record = 2; record <= 5; record++) {
            var cluster = cluster("on #" + HASH);
            Path directory = temp.resolve("crash-" + record);
            var left = new AtomicInteger(record);
            Runnable crash =
                    () -> {
                        if (left.decrementAndGet() == 0) {
                            throw new FakeNodeClient.Crash();
                        }
                    };
            String id;
            try (var harness =
                    new Harness(directory, cluster, new FakeNodeClient(cluster), crash, () -> {})) {
                id = harness.run(harness.changes.addNode(at(7007), false, "", false)).id();
                assertThat(harness.crashed.getCount()).isZero();
            }

            try (var harness = new Harness(directory, cluster)) {
                harness.runner.resume();
                assertThat(harness.await(id).state()).isEqualTo(Workflow.State.SUCCEEDED);
            }

            assertThat(cluster.at(7007).configuration).isEqualTo(cluster.at(7001).configuration);
            assertThat(Files.readString(directory.resolve(id + ".journal")))
                    .contains("user app")
                    .doesNotContain(HASH);
        }
    }

    @Test
    void givenAUserThatTheNewNodeRefuses_whenItIsAdded_thenItDoesNotJoinAndNoHashIsShown()
            throws Exception {
        var cluster = cluster("invalid #" + HASH);
        try (var harness = new Harness(temp, cluster)) {
            var status = harness.run(harness.changes.addNode(at(7007), false, "", false));

            assertThat(status.failure())
                    .asString()
                    .contains("cannot copy the user app", "--no-copy")
                    .doesNotContain(HASH);
            assertThat(cluster.at(7007).known).isEmpty();
        }
    }

    @Test
    void givenANodeThatWasAddedWithoutACopy_whenItIsToGetSlots_thenThePlanWarns() throws Exception {
        var cluster = cluster("on");
        try (var harness = new Harness(temp, cluster)) {
            harness.run(harness.changes.addNode(at(7007), false, "", false, false));

            assertThat(harness.changes.rebalance(Map.of(), 0, false).warnings())
                    .containsExactly(
                            "4096 slots will have 1 copy instead of 2, in the shard of 127.0.0.1:7007: no replica can take over if the primary fails",
                            "clients may get errors from 127.0.0.1:7007, which lacks: user app; function library billing");
        }
    }

    @Test
    void givenAPlatformThatConfiguresItsNodes_whenANewShardJoins_thenItGetsOnlyTheLibraries()
            throws Exception {
        var cluster = cluster("on");
        try (var harness = new Harness(temp, cluster)) {
            harness.run(harness.changes.fillPlace(at(7007), Optional.empty(), List.of()));

            assertThat(cluster.at(7007).configuration).containsOnlyKeys(LIBRARY);
        }
    }
}
