// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.CommandResult;
import dev.dunlin.testkit.Repetition;
import dev.dunlin.testkit.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/// Three primaries that become lossless before they have slots.
class FirstSlotsTest {
    private static final int SHARDS = 3;

    @Test
    void givenAPowerCutWhileAShardTakesItsSlots_whenAskedAgain_thenItServesThemAsLossless() {
        Seeds.forEachSeed(
                Repetition.of(10, 100),
                seed -> {
                    var random = new SplittableRandom(seed);
                    SimCluster cluster = losslessWithoutSlots(seed);
                    for (int i = 0; i < SHARDS; i++) {
                        SimNode primary = cluster.node(i);
                        primary.command(add(i));
                        cluster.runFor(random.nextInt(8));
                        SimNode victim = cluster.node(random.nextInt(SHARDS));
                        cluster.powerOff(victim);
                        cluster.runFor(random.nextInt(500));
                        cluster.restart(victim);
                        SlotSet share = SlotSet.of(SimCluster.share(i, SHARDS));
                        repeat(cluster, primary, add(i), () -> primary.slots().equals(share));
                        cluster.runFor(500);
                    }

                    cluster.runUntilAllAgree(30, SECONDS);
                    cluster.runUntil(() -> cluster.lossless.acknowledgedWrites(0) > 0, 30, SECONDS);
                    assertThat(cluster.nodes()).allMatch(cluster.lossless::isPromised);
                });
    }

    @Test
    void givenSlotsInARecord_whenMoreOrTheSameAreAdded_thenOnlyARepetitionIsAccepted() {
        SimCluster cluster = losslessWithoutSlots(1);
        SimNode first = cluster.node(0);
        repeat(cluster, first, add(0), () -> !first.slots().isEmpty());
        cluster.runFor(2_000);

        assertThat(first.command(add(0))).isEqualTo(CommandResult.OK);
        assertThat(first.command(add(1))).asString().contains("only by CLUSTER MIGRATESLOTS");
        assertThat(cluster.node(1).command(add(0))).asString().contains("Slot 0 is already busy");
    }

    private static SimCluster losslessWithoutSlots(long seed) {
        var cluster = SimCluster.unknownNodes(seed, SHARDS, SimCluster.config());
        cluster.lossless.isOn = true;
        for (SimNode node : cluster.nodes()) {
            node.host.files = SimHost.Files.AOF;
            node.host.inSync.syncsAlways = true;
            node.command(new ClusterCommand.SetConfigEpoch(node.index + 1));
            if (node.index > 0) {
                cluster.meet(node, cluster.node(0));
            }
        }
        for (SimNode node : cluster.nodes()) {
            repeat(
                    cluster,
                    node,
                    new ClusterCommand.SetDurability(true, 1),
                    () -> cluster.lossless.isPromised(node));
        }
        return cluster;
    }

    /// Sends a command until it has had its effect, as the control plane does.
    private static void repeat(
            SimCluster cluster, SimNode node, ClusterCommand command, BooleanSupplier done) {
        for (int round = 0; !done.getAsBoolean(); round++) {
            CommandResult result = node.command(command);
            if (round == 300) {
                throw cluster.failure("n" + node.index + " still answers " + result);
            }
            cluster.runFor(100);
        }
    }

    private static ClusterCommand add(int shard) {
        return new ClusterCommand.AddSlots(List.of(SimCluster.share(shard, SHARDS)));
    }
}
