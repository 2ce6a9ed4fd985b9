// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.controlplane.topology;

/// The durability that is wanted of every shard.
///
/// @param copiesMin a lossless shard refuses writes while its in-sync set has fewer members
public record Durability(boolean lossless, int copiesMin) {
    /// The greatest `min-copies` that nodes accept.
    public static final int COPIES_MAX = 16;

    /// Replies do not wait for replicas.
    public static final Durability ASYNC = new Durability(false, 1);

    /// {@return it in a few words}
    public String text() {
        return lossless ? "lossless with min-copies " + copiesMin : "async";
    }
}
