// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.Slot;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.testkit.Repetition;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// How long a new cluster takes to form with the default settings, in virtual time.
class FormationTest {
    private static final int NODES = 15;
    private static final int PRIMARIES = 5;

    /// As in Redis, a primary waits 5 s after it was without a majority, which a node without slots is.
    private static final long FORMED_MS_MAX = 6000;

    enum Meetings {
        ALL_MEET_THE_FIRST,
        THE_FIRST_MEETS_ALL,
        EACH_MEETS_THE_NEXT
    }

    @ParameterizedTest
    @EnumSource
    void givenFifteenNewNodes_whenTheyMeet_thenAllAgreeWithinSeconds(Meetings meetings) {
        for (int seed = 1; seed <= Repetition.of(3, 50); seed++) {
            assertThat(form(seed, meetings)).as("ms with seed %d", seed).isLessThan(FORMED_MS_MAX);
        }
    }

    /// Does what `redis-cli --cluster create` does, and returns the time from the first MEET.
    private static long form(int seed, Meetings meetings) {
        var cluster =
                SimCluster.unknownNodes(
                        seed,
                        NODES,
                        EngineConfig.defaults(
                                NodeAddress.of("", SimCluster.PORT, SimCluster.BUS_PORT)));
        for (SimNode node : cluster.nodes()) {
            int i = node.index;
            if (i < PRIMARIES) {
                ok(node, new ClusterCommand.AddSlots(List.of(SimCluster.share(i, PRIMARIES))));
            }
            ok(node, new ClusterCommand.SetConfigEpoch(i + 1));
        }
        long beganMs = cluster.nowMs();
        for (int i = 1; i < NODES; i++) {
            switch (meetings) {
                case ALL_MEET_THE_FIRST -> meet(cluster.node(i), cluster.node(0));
                case THE_FIRST_MEETS_ALL -> meet(cluster.node(0), cluster.node(i));
                case EACH_MEETS_THE_NEXT -> meet(cluster.node(i - 1), cluster.node(i));
            }
        }
        cluster.runUntil(
                () -> cluster.nodes().stream().allMatch(FormationTest::knowsAll),
                120,
                TimeUnit.SECONDS);
        for (int i = PRIMARIES; i < NODES; i++) {
            ok(
                    cluster.node(i),
                    new ClusterCommand.Replicate(cluster.node(i % PRIMARIES).id().value(), true));
        }
        cluster.runUntilAllAgree(120, TimeUnit.SECONDS);
        cluster.runUntil(
                () -> cluster.nodes().stream().allMatch(node -> node.view().health().ok()),
                120,
                TimeUnit.SECONDS);
        return cluster.nowMs() - beganMs;
    }

    private static boolean knowsAll(SimNode node) {
        ClusterView view = node.view();
        return view.nodes().size() == NODES
                && view.health().slotsAssigned() == Slot.COUNT
                && view.nodes().values().stream().noneMatch(other -> other.flags().isHandshake());
    }

    private static void meet(SimNode node, SimNode other) {
        ok(node, new ClusterCommand.Meet(other.ip, SimCluster.PORT, SimCluster.BUS_PORT));
    }

    private static void ok(SimNode node, ClusterCommand command) {
        assertThat(node.command(command)).isEqualTo(CommandResult.OK);
    }
}
