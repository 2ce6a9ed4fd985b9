// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.client;

import dev.dunlin.base.cluster.LogPosition;
import dev.dunlin.clusterbus.engine.InDoubtWrites;
import dev.dunlin.clusterbus.model.CommittedLog;
import dev.dunlin.clusterbus.model.Lineage;
import dev.dunlin.node.command.args.Args;
import dev.dunlin.node.command.log.WriteLog;
import dev.dunlin.node.durability.CommitProgress;
import dev.dunlin.node.durability.DiskProgress;
import dev.dunlin.node.durability.PrimaryLease;
import dev.dunlin.node.durability.ReplyBarrier;
import java.util.List;

/// The log of a simulated node, with its disk, its replicas and its lease. Each write advances the offset by one.
final class SimulatedLog implements WriteLog, DiskProgress, CommitProgress, PrimaryLease {
    enum Mode {
        ASYNC,
        /// Async, with `appendfsync always`.
        SYNCED,
        LOSSLESS
    }

    private static final String HISTORY = "old";

    final Mode mode;
    boolean hasLease = true;
    boolean hangs;

    /// A planted bug: the node is told that all writes are committed.
    boolean reportsAllCommitted;

    /// A planted bug: the node is told that the new primary has all its writes.
    boolean reportsNoFork;

    final InDoubtWrites inDoubt = new InDoubtWrites(PERIODS);

    /// Whether another node has the term.
    boolean isReplaced;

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
        if (hangs || isReplaced) {
            return;
        }
        long slower = Math.max(syncedOffset, committedOffset);
        syncedOffset = diskFirst ? publishedOffset : slower;
        committedOffset = diskFirst ? slower : publishedOffset;
    }

    /// The node loses its term, and its disk goes on hanging.
    void loseTerm() {
        isReplaced = true;
        hasLease = false;
        inDoubt.endPeriod(HISTORY, offset, committedOffset);
    }

    /// The new primary has this node's log up to `fork`, and has committed its own up to `committed`.
    void announce(long fork, long committed) {
        committedOffset = Math.max(committedOffset, Math.min(fork, committed));
        var old = new LogPosition(HISTORY, reportsNoFork ? offset : fork);
        inDoubt.learn(
                new CommittedLog(
                        Lineage.of(List.of(new LogPosition("new", committed), old)), committed));
    }

    long committedOffset() {
        return committedOffset;
    }

    /// {@return whether a client may learn of the writes up to here}
    boolean isSafe(long shownOffset) {
        return switch (mode) {
            case ASYNC -> true;
            case SYNCED -> shownOffset <= syncedOffset;
            case LOSSLESS ->
                    shownOffset <= committedOffset && (isReplaced || shownOffset <= syncedOffset);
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
        return isLossless() && !isReplaced;
    }

    @Override
    public int period() {
        return inDoubt.period();
    }

    @Override
    public int lastPeriod() {
        return inDoubt.lastPeriod();
    }

    @Override
    public long lastOffset() {
        return inDoubt.lastOffset();
    }

    @Override
    public ReplyBarrier.Decision decide(int period, long wanted) {
        return switch (inDoubt.outcome(period, wanted)) {
            case COMMITTED -> ReplyBarrier.Decision.SEND;
            case IN_DOUBT -> ReplyBarrier.Decision.WAIT;
            case GIVEN_UP -> ReplyBarrier.Decision.ABORT;
        };
    }

    @Override
    public long revision() {
        return inDoubt.revision();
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
        return !isReplaced;
    }

    @Override
    public boolean pausesWrites() {
        return false;
    }

    @Override
    public boolean mayRecover() {
        return !isReplaced;
    }
}
