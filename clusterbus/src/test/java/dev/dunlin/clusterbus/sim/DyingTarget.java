// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import dev.dunlin.clusterbus.engine.ClusterCommand.TakeSlots;
import dev.dunlin.clusterbus.engine.Event;
import dev.dunlin.clusterbus.model.SlotRange;
import dev.dunlin.clusterbus.model.SlotSet;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// The target of a move of whole slots dies while it takes them: before its claim is on disk, before anybody has heard of it, or when some
/// have. It comes back before, during or after the election of its replica.
final class DyingTarget {
    private static final SlotSet MOVING = SlotSet.of(new SlotRange(0, 15));

    /// Less than the source waits for a claim before it keeps the slots.
    private static final long AWAY_MS_MAX = 1500;

    /// How long a node that is back takes to tell the others.
    private static final long RETURN_MS = 50;

    private DyingTarget() {}

    static void run(long seed) {
        var random = new SplittableRandom(seed);
        int shards = 3 + random.nextInt(3);
        var cluster = SimCluster.start(seed, shards, 1 + random.nextInt(2));
        SimNode source = cluster.node(0);
        SimNode target = cluster.node(1);
        cluster.replicasOf(target).forEach(replica -> replica.movingSlots = true);
        cluster.runFor(1000 + random.nextInt(500));

        // The source has stopped serving them, which its engine does not know.
        cluster.invariants.moving = MOVING;
        cluster.killMidStep(
                target, random.nextInt(random.nextBoolean() ? 3 : cluster.nodes().size() + 2));
        long epochMax = target.view().currentEpoch() + TakeSlots.EPOCHS_AHEAD;
        target.deliver(
                new Event.CommandIssued(
                        0, new TakeSlots(MOVING, source.id().value(), epochMax), target.nowMs()));
        cluster.runUntil(() -> !target.running(), 1, TimeUnit.SECONDS);
        cluster.runFor(random.nextLong(AWAY_MS_MAX));
        long beforeReturn = primaries(cluster);
        cluster.restart(target);
        cluster.runFor(RETURN_MS);
        boolean electedMeanwhile = beforeReturn == shards && primaries(cluster) > shards;

        cluster.runUntilAllAgree(30, TimeUnit.SECONDS);
        // A claim that arrives between the votes and their result may still split the shard (ADR
        // 21).
        if (primaries(cluster) != shards && !electedMeanwhile) {
            throw cluster.failure("a shard has two primaries");
        }
    }

    private static long primaries(SimCluster cluster) {
        return cluster.nodes().stream().filter(node -> node.view().isPrimary()).count();
    }
}
