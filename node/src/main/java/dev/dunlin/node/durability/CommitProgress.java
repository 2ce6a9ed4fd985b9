// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.durability;

/// How much of the replication log the in-sync set of a lossless shard has acknowledged (ADR 37).
///
/// Thread: called on the node's loop.
public interface CommitProgress {
    /// How many periods are told apart. A power of two.
    int PERIODS = 8;

    boolean isLossless();

    /// {@return whether this node is the primary of a lossless shard and holds its term}
    boolean isCommitting();

    /// {@return whether this node holds its term, and has committed the log up to `offset`}
    boolean isCommitted(long offset);

    /// {@return the number of the current period} A period ends when this primary loses its term or is cut off (ADR 142).
    int period();

    /// {@return the number of the period that has ended last}
    int lastPeriod();

    /// {@return the end of the log when that period ended}
    long lastOffset();

    /// {@return the decision for a reply that shows the log of an ended period up to `offset`}
    ReplyBarrier.Decision decide(int period, long offset);

    /// {@return a number that rises whenever a period ends, or a result of [#decide] may have changed}
    long revision();

    /// {@return whether commits are stalled, and only commands run that show no uncommitted write}
    boolean screensReads();

    /// {@return whether commits have been stalled for so long that no reply waits any more}
    boolean hasTimedOut();

    /// A read has to wait for a commit.
    void countReadWait();
}
