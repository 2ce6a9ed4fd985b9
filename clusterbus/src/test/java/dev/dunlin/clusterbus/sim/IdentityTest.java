// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.ClusterIdentity;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.model.NodeAddress;
import dev.dunlin.testkit.Repetition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The id and the name of a whole cluster. Every other simulation also ends only when all nodes have the same ones.
class IdentityTest {
    private static final ClusterIdentity FORMED = SimCluster.IDENTITY.identity();

    private static void ok(SimNode node, ClusterCommand command) {
        assertThat(node.command(command)).isEqualTo(CommandResult.OK);
    }

    /// {@return every identity that a node has shown until all had one}
    private static Set<ClusterIdentity> shownUntilAllHaveOne(SimCluster cluster) {
        Set<ClusterIdentity> shown = new HashSet<>();
        cluster.runUntil(
                () -> {
                    boolean all = true;
                    for (SimNode node : cluster.nodes()) {
                        ClusterIdentity identity = node.view().identity();
                        if (identity != null) {
                            shown.add(identity);
                        }
                        all &= identity != null || !node.running();
                    }
                    return all;
                },
                10,
                SECONDS);
        return shown;
    }

    @Test
    void givenNodesThatMeetAsWithRedisCli_whenTheClusterIsUp_thenOnlyOneIdWasEverShown() {
        var config =
                EngineConfig.defaults(NodeAddress.of("", SimCluster.PORT, SimCluster.BUS_PORT));
        Set<ClusterIdentity> ofAllClusters = new HashSet<>();
        int seeds = Repetition.of(5, 200);
        for (int seed = 1; seed <= seeds; seed++) {
            SimCluster cluster = SimCluster.unknownNodes(seed, 6, config);
            for (int i = 0; i < 3; i++) {
                ok(cluster.node(i), new ClusterCommand.AddSlots(List.of(SimCluster.share(i, 3))));
            }
            cluster.runFor(seed % 2 * 6000L);
            cluster.nodes().stream().skip(1).forEach(node -> cluster.meet(node, cluster.node(0)));

            Set<ClusterIdentity> shown = shownUntilAllHaveOne(cluster);

            assertThat(shown).as("seed %d", seed).hasSize(1);
            ofAllClusters.addAll(shown);
        }
        assertThat(ofAllClusters).hasSize(seeds);
    }

    @Test
    void
            givenFilesWithoutAnIdAndANodeThatIsDown_whenTheNodesStart_thenOneIdLastsThroughAPowerCut() {
        for (int seed = 1; seed <= Repetition.of(6, 200); seed++) {
            SimCluster cluster = SimCluster.upgraded(seed);
            cluster.kill(cluster.node(seed % 6));

            Set<ClusterIdentity> shown = shownUntilAllHaveOne(cluster);
            cluster.nodes().stream().filter(SimNode::running).forEach(cluster::powerOff);
            cluster.nodes().forEach(cluster::restart);
            cluster.runUntilAllAgree(60, SECONDS);

            assertThat(shown)
                    .as("seed %d", seed)
                    .containsExactly(cluster.node(0).view().identity());
        }
    }

    @Test
    void givenANodeThatMissedTwoNames_whenItReturns_thenAllHaveTheLastOne() {
        SimCluster cluster = SimCluster.start(1, 3, 1);
        ok(cluster.node(0), new ClusterCommand.SetName("zebra"));
        cluster.runUntilAllAgree(10, SECONDS);
        cluster.kill(cluster.node(0));
        // Its clock is behind when it starts again.
        cluster.kill(cluster.node(4));
        cluster.stepClock(cluster.node(4), -3_600_000);
        cluster.restart(cluster.node(4));

        ok(cluster.node(4), new ClusterCommand.SetName(""));
        ok(cluster.node(4), new ClusterCommand.SetName("shop"));
        cluster.runFor(3000);
        cluster.restart(cluster.node(0));
        cluster.runUntilAllAgree(60, SECONDS);

        assertThat(cluster.node(0).view().identity())
                .isEqualTo(new ClusterIdentity(FORMED.id(), "shop"));
    }

    @Test
    void givenABlankNode_whenItJoinsAndIsReset_thenItHasTheIdOnlyAsAMember() {
        SimCluster cluster = SimCluster.start(1, 3, 0);
        SimNode blank = cluster.addUnknownNode();
        cluster.runFor(10_000);
        assertThat(blank.view().identity()).isNull();
        assertThat(blank.command(new ClusterCommand.SetName("mine")))
                .isInstanceOf(CommandResult.Refused.class);

        cluster.meet(blank, cluster.node(0));
        assertThat(shownUntilAllHaveOne(cluster)).containsExactly(FORMED);

        ok(blank, new ClusterCommand.Reset(false, true));
        cluster.runFor(3000);
        assertThat(blank.view().identity()).isNull();
    }
}
