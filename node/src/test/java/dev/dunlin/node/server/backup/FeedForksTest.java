// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.feed.FeedState;
import dev.dunlin.node.server.LosslessCluster;
import dev.dunlin.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The change feed says which forks of its log were automatic failovers. A standby gives up writes only at those.
class FeedForksTest {
    /// {@return the state of a node's feed, once it serves}
    private static FeedState awaitServing(LosslessCluster cluster, int node) {
        var report = new AtomicReference<>("");
        Await.until(
                "node " + node + " leads",
                () -> {
                    report.set(cluster.ask(node, "CHANGEFEED", "STATE"));
                    return report.toString().matches("(?s).*primary=true;[^\n]*serves=true.*");
                });
        return FeedState.parse(report.toString().replaceFirst("(?s).*\n(id=[^\n]*)\n.*", "$1"));
    }

    @Test
    void givenEachKindOfFork_whenTheFeedIsAsked_thenOnlyAnElectionOfARunningReplicaIsAutomatic(
            @TempDir Path dir) throws Exception {
        try (var cluster = new LosslessCluster(dir, "always")) {
            cluster.form();
            cluster.run(List.of(0), "CHANGEFEED", "ON");
            String history = awaitServing(cluster, 0).history();

            cluster.run(List.of(3), "CLUSTER", "FAILOVER", "FORCE");
            FeedState state = awaitServing(cluster, 3);
            assertThat(state.endOf(history)).isPositive();
            assertThat(state.hasLeftAutomatically(history)).as("forced").isFalse();

            // The in-sync set still looks complete before the former primary has reconnected.
            Await.until(
                    "the former primary has the new history",
                    () ->
                            cluster.ask(0, "ROLE").contains("$connected")
                                    && cluster.ask(0, "CHANGEFEED", "STATE")
                                            .contains(awaitServing(cluster, 3).history()));
            cluster.awaitComplete();
            history = awaitServing(cluster, 3).history();
            cluster.stop(3);
            state = awaitServing(cluster, 0);
            assertThat(state.hasLeftAutomatically(history)).as("elected").isTrue();

            cluster.run(List.of(0), "SET", LosslessCluster.TAG, "1");
            history = awaitServing(cluster, 0).history();
            cluster.stop(0);
            cluster.start(0);
            state = awaitServing(cluster, 0);
            assertThat(state.endOf(history)).isPositive();
            assertThat(state.hasLeftAutomatically(history)).as("restarted").isFalse();
        }
    }
}
