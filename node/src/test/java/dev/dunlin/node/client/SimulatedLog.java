// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.log.WriteLog;
import dev.dunlin.node.durability.CommitProgress;
import dev.dunlin.node.durability.DiskProgress;
import dev.dunlin.node.durability.PrimaryLease;
import dev.dunlin.node.durability.ReplyBarrier;

/// The log of a simulated node, with its disk, its replicas and its lease. Each write advances the offset by one.
final class SimulatedLog implements WriteLog, DiskProgress, CommitProgress, PrimaryLease {
    enum Mode {
        ASYNC,
        /// Async, with `appendfsync always`.
        SYNCED,
        LOSSLESS
    }

    final Mode mode;
    boolean hasLease = true;
    boolean hangs;

    /// A planted bug: the node is told that all writes are committed.
    boolean reportsAllCommitted;

    private long offset;
    private long publishedOffset;
    private long syncedOffset;
    private long committedOffset;

    SimulatedLog(Mode mode) {
        this.mode = mode;
    }

    ClientParts.Log asSeenByClients() {
        return new ClientParts.Log(
                new ReplyBarrier(this, this, this, this::offset),
                () -> publishedOffset = offset,
                () -> publishedOffset == offset);
    }

    /// The disk and the replicas take one step each, in either order. So a commit takes at most two.
    void step(boolean diskFirst) {
        if (hangs) {
            return;
        }
        long slower = Math.max(syncedOffset, committedOffset);
        syncedOffset = diskFirst ? publishedOffset : slower;
        committedOffset = diskFirst ? slower : publishedOffset;
    }

    /// {@return whether a client may learn of the writes up to here}
    boolean isSafe(long shownOffset) {
        return switch (mode) {
            case ASYNC -> true;
            case SYNCED -> shownOffset <= syncedOffset;
            case LOSSLESS -> shownOffset <= Math.min(syncedOffset, committedOffset);
        };
    }

    @Override
    public boolean isActive() {
        return true;
    }

    @Override
    public void append(int database, Args args) {
        offset++;
    }

    @Override
    public void append(int database, byte[][] command) {
        offset++;
    }

    @Override
    public void appendMessage(Args args) {}

    @Override
    public void beginUnit(int database) {}

    @Override
    public void endUnit() {}

    @Override
    public long offset() {
        return offset;
    }

    @Override
    public boolean isAppending() {
        return mode != Mode.ASYNC;
    }

    @Override
    public boolean isDurable(long wanted) {
        return wanted <= syncedOffset;
    }

    @Override
    public boolean isFailing() {
        return false;
    }

    @Override
    public boolean isLossless() {
        return mode == Mode.LOSSLESS;
    }

    @Override
    public boolean isCommitting() {
        return isLossless();
    }

    @Override
    public boolean isCommitted(long wanted) {
        return wanted <= committedOffset || reportsAllCommitted;
    }

    @Override
    public boolean screensReads() {
        return false;
    }

    @Override
    public boolean hasTimedOut() {
        return false;
    }

    @Override
    public void countReadWait() {}

    @Override
    public boolean isRequired() {
        return true;
    }

    @Override
    public boolean mayServe() {
        return hasLease;
    }

    @Override
    public boolean mayServeInTurn() {
        return hasLease;
    }

    @Override
    public boolean isPrimary() {
        return true;
    }

    @Override
    public boolean pausesWrites() {
        return false;
    }

    @Override
    public boolean mayRecover() {
        return true;
    }
}
