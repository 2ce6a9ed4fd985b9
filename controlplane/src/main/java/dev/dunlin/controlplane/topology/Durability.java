// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.topology;

/// The durability that is wanted of every shard.
///
/// @param copiesMin a lossless shard refuses writes while its in-sync set has fewer members; 0 if nobody has chosen a number
public record Durability(boolean lossless, int copiesMin) {
    /// The greatest `min-copies` that nodes accept.
    public static final int COPIES_MAX = 16;

    /// Replies do not wait for replicas.
    public static final Durability ASYNC = new Durability(false, 1);

    /// Lossless, with whatever `min-copies` the cluster has, or with the default in a new one.
    public static final Durability LOSSLESS = new Durability(true, 0);

    /// {@return the default for shards of this size} It leaves one node that may fail without stopping writes.
    public static int defaultCopies(int nodes) {
        return nodes > 2 ? 2 : 1;
    }

    public boolean hasChosenCopies() {
        return lossless && copiesMin > 0;
    }

    /// {@return it in a few words}
    public String text() {
        if (!lossless) {
            return "async";
        }
        return hasChosenCopies() ? "lossless with min-copies " + copiesMin : "lossless";
    }
}
