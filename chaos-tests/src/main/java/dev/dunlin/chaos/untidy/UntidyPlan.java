// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.chaos.untidy;

import dev.dunlin.chaos.cluster.ClusterSettings;
import dev.dunlin.chaos.cluster.Durability;
import dev.dunlin.chaos.drill.Disaster;
import dev.dunlin.chaos.drill.Drill;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// One untidy disaster, drawn from a seed. Pure.
///
/// Clients write four batches of keys to every shard. The first backup and the archive's base have one batch, stale files two, and a second backup three.
///
/// @param shards 3 with one replica each, or 1 with two
/// @param nodes in the order of `Cluster.nodes()`
/// @param backupBatches how many the newest backup has; 0 without one
/// @param migrates whether a slot migration is running at the disaster
/// @param interruptMs after how long the first recovery and the control plane are killed; 0 for never
public record UntidyPlan(
        long seed,
        int shards,
        Durability durability,
        boolean syncsAlways,
        List<Fate> nodes,
        int backupBatches,
        boolean archive,
        boolean migrates,
        int interruptMs) {
    static final int BATCHES = 4;
    static final int STALE_BATCHES = 2;

    private static final List<Harm> RESTARTS =
            List.of(Harm.GONE, Harm.EMPTY, Harm.STALE, Harm.STALE, Harm.DAMAGED);

    enum Harm {
        NONE,
        /// It is killed. If it never returns, its files are gone too.
        GONE,
        CUT_OFF,
        FROZEN,
        /// It is killed, and has a long append-only file.
        LOADING,
        /// It is killed, and its data files are deleted.
        EMPTY,
        /// It is killed, and gets older data files.
        STALE,
        /// It is killed, and a byte of its append-only file is changed. Only for replicas, because such a primary exits at its start.
        DAMAGED,
        /// It is killed, and loses its id too. An empty node returns at its address.
        REINSTALLED
    }

    /// When a node answers again, compared with the recovery.
    enum Return {
        BEFORE,
        DURING,
        AFTER,
        NEVER
    }

    record Fate(Harm harm, Return back) {
        /// {@return how many batches it has after the disaster}
        int batches() {
            return switch (harm) {
                case NONE, CUT_OFF, FROZEN, LOADING -> BATCHES;
                case GONE -> back == Return.NEVER ? 0 : BATCHES;
                case STALE -> STALE_BATCHES;
                case EMPTY, DAMAGED, REINSTALLED -> 0;
            };
        }

        @Override
        public String toString() {
            return (harm == Harm.NONE ? "well" : harm + "/" + back)
                    .toLowerCase(Locale.ROOT)
                    .replace('_', '-');
        }
    }

    public static UntidyPlan of(long seed) {
        var random = new SplittableRandom(seed);
        int shards = random.nextInt(4) == 0 ? 1 : 3;
        int count = shards == 1 ? 3 : 6;
        // Without any node, there is no cluster to recover.
        int present = random.nextInt(count);
        // After a power cut, all nodes return at once, so the cluster often heals without an
        // operator.
        boolean powerCut = random.nextInt(3) == 0;
        List<Harm> harms = powerCut ? RESTARTS : List.of(Harm.values());
        List<Fate> nodes = new ArrayList<>();
        for (int node = 0; node < count; node++) {
            Harm harm = harms.get(random.nextInt(harms.size()));
            if (harm == Harm.REINSTALLED && node == present) {
                harm = Harm.DAMAGED;
            }
            if (harm == Harm.DAMAGED && node < shards) {
                harm = Harm.EMPTY;
            }
            Return back = Return.values()[random.nextInt(Return.values().length)];
            nodes.add(
                    new Fate(
                            harm,
                            powerCut || harm == Harm.NONE || node == present
                                    ? Return.BEFORE
                                    : back));
        }
        return new UntidyPlan(
                seed,
                shards,
                random.nextBoolean() ? Durability.LOSSLESS : Durability.ASYNC,
                random.nextBoolean(),
                nodes,
                List.of(0, 1, 3).get(random.nextInt(3)),
                random.nextBoolean(),
                shards > 1 && random.nextInt(3) == 0,
                random.nextInt(3) == 0 ? 500 + random.nextInt(4000) : 0);
    }

    public ClusterSettings settings(long nodeTimeoutMs) {
        return new Drill(syncsAlways ? Disaster.NODE : Disaster.CRASH_ALL, shards, durability, seed)
                .settings(nodeTimeoutMs);
    }

    /// {@return how many batches the newest of the backup and the archive has}
    int storedBatches() {
        return archive ? BATCHES : backupBatches;
    }

    /// {@return how many batches of a shard any copy has after the disaster}
    int batchesLeft(int shard) {
        return IntStream.range(0, nodes.size())
                .filter(node -> node % shards == shard)
                .map(node -> nodes.get(node).batches())
                .reduce(storedBatches(), Math::max);
    }

    /// {@return it in one line}
    public String text() {
        return "%s, %s%s%s%s%s"
                .formatted(
                        durability.word(),
                        nodes,
                        backupBatches > 0 ? ", backup" : "",
                        archive ? ", archive" : "",
                        migrates ? ", migration" : "",
                        interruptMs > 0 ? ", interrupted" : "");
    }
}
