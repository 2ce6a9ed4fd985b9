// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.durability;

/// How much of the replication log the in-sync set of a lossless shard has acknowledged (ADR 37).
///
/// Thread: called on the node's loop.
public interface CommitProgress {
    /// {@return whether this node is the primary of a lossless shard and holds its term}
    boolean isCommitting();

    /// {@return whether the log up to `offset` is committed, or was when this node last held a term}
    ///
    /// @param written whether the client has written, so that `min-copies` applies
    boolean isCommitted(long offset, boolean written);
}
