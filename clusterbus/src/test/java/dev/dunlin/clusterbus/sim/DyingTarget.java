// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.sim;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// The target of a move of whole slots dies while it takes them: before its claim is on disk, before anybody has heard of it, or when some
/// have. It comes back before, during or after the election of its replica.
final class DyingTarget {

    /// Less than the source waits for a claim before it keeps the slots.
    private static final long AWAY_MS_MAX = 1500;

    private DyingTarget() {}

    static void run(long seed) {
        var random = new SplittableRandom(seed);
        int shards = 3 + random.nextInt(3);
        var cluster = SimCluster.start(seed, shards, 1 + random.nextInt(2));
        SimNode source = cluster.node(0);
        SimNode target = cluster.node(1);
        cluster.runFor(1000 + random.nextInt(500));
        SlotMigration.begin(cluster, 0, source, target, 100).targetDiesAfter =
                random.nextInt(random.nextBoolean() ? 3 : cluster.nodes().size() + 2);
        cluster.runUntil(() -> !target.running(), 1, TimeUnit.SECONDS);
        cluster.runFor(random.nextLong(AWAY_MS_MAX));
        cluster.restart(target);
        cluster.runUntilAllAgree(30, TimeUnit.SECONDS);
        cluster.runFor(1_000);
        if (primaries(cluster) != shards) {
            throw cluster.failure("a shard has two primaries");
        }
    }

    private static long primaries(SimCluster cluster) {
        return cluster.nodes().stream().filter(node -> node.view().isPrimary()).count();
    }
}
