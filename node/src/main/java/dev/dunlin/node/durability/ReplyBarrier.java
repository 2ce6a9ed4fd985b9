// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.durability;

import java.util.function.LongSupplier;

/// Decides whether a queued reply is sent, waits, or is never sent.
///
/// A reply passes two checks. [#checkLease] applies to all queued replies of a connection. [#checkWrites] applies to each reply, in
/// order. It concerns all writes that were logged before the reply, whichever client made them. So with `appendfsync always`, no
/// client reads a write that a power failure could still undo (ADR 12). In lossless mode, the reply to a read of named keys concerns
/// only the writes up to the last change of those keys (ADR 109).
///
/// A reply of lossless mode needs no lease to be sent: its command ran under one, and it waits for all that it shows. So it can also be
/// sent by a node that has been replaced (ADR 142).
///
/// These are all the ways in which a wait ends:
///
/// | The reply waits for | Event | Outcome |
/// |---|---|---|
/// | the lease | A majority of the voters renews the lease. | SEND |
/// | the lease | The node learns that it is no longer a primary. | ABORT |
/// | the lease | The node considers the cluster down. | ABORT |
/// | the disk | The writes become as durable as `appendfsync` promises. | SEND |
/// | the disk | The append-only file is turned off. | SEND |
/// | the disk | The disk fails, and the client has only read (ADR 13). | SEND |
/// | the commit | All members of the in-sync set acknowledge the writes, or those that do not are dropped (ADR 37). | SEND |
/// | the commit | Lossless mode is switched off, and the lease is valid. | SEND |
/// | the commit | A later primary commits a log that contains the writes. | SEND |
/// | the commit | A later primary commits a log that lacks them, or does not say what it contains. | ABORT |
/// | the commit | A node timeout has passed since the node lost its term or was cut off. | ABORT |
/// | the commit or the disk | A lossless primary has lacked copies or a working disk for two node timeouts. | ABORT |
/// | any | The connection is closed: by the client, by a limit, or at shutdown. | The caller drops the reply. |
///
/// Reads during a planned failover do not need the lease again, so its change of role aborts no read; see [#isHandingOver].
///
/// In asynchronous mode the barrier has no timeout. With `appendfsync always`, the reply to a write waits for as long as the disk fails or hangs.
///
/// The barrier has no callbacks. The caller asks again when the lease, the disk or the commit has made progress, and at each tick.
///
/// Thread: owned by the node's loop. No method allocates.
public final class ReplyBarrier {
    /// What happens to a reply.
    public enum Decision {
        SEND,
        /// The reply stays queued, and so do the later replies of its connection.
        WAIT,
        /// The writes may be lost, so the node must not confirm them. The caller closes the connection.
        ABORT
    }

    /// What a reply waits for. Among replies with the same obstacle, the one with the lowest [#offset] stops waiting first.
    public enum Obstacle {
        LEASE,
        COMMIT,
        /// The disk, for a client that has written.
        DISK,
        /// The disk, for a client that has only read. This wait also ends when the disk fails.
        DISK_UNLESS_FAILING
    }

    /// In place of the offset of the last write that a reply may show: it shows no uncommitted write.
    public static final long NO_WRITE = -1;

    /// In the same place: it may show any write so far. It is above every offset.
    public static final long ALL_WRITES = Long.MAX_VALUE;

    /// The screening of a wait whose reply can show no uncommitted write.
    public static final long NOTHING_TO_SCREEN = -1;

    /// The screening of a wait that began while the node did not screen reads. Any other screening is an offset of the log.
    private static final long NOT_SCREENED = -2;

    private static final long NO_OFFSET = 0;

    /// The lowest bit of a dependence says whether the reply waits for the commit.
    private static final long AWAITS_COMMIT = 1;

    /// The next bits have the period of such a reply, because another period may have other writes at the same offsets.
    private static final int OFFSET_SHIFT =
            1 + Integer.numberOfTrailingZeros(CommitProgress.PERIODS);

    private final PrimaryLease lease;
    private final DiskProgress disk;
    private final CommitProgress commits;
    private final LongSupplier logOffset;

    /// @param logOffset the offset after the last write in the replication log
    public ReplyBarrier(
            PrimaryLease lease, DiskProgress disk, CommitProgress commits, LongSupplier logOffset) {
        this.lease = lease;
        this.disk = disk;
        this.commits = commits;
        this.logOffset = logOffset;
    }

    /// {@return whether replies of this node can depend on a lease}
    public boolean usesLease() {
        return lease.isRequired();
    }

    /// {@return whether the node is a cluster's primary with a valid lease} Replies about keys that it makes now need the lease again
    /// when they are sent.
    public boolean holdsLease() {
        return lease.isRequired() && lease.isPrimary() && lease.mayServeInTurn();
    }

    /// {@return the decision for the replies of a connection}
    ///
    /// @param needsLease whether one of them was made while [#holdsLease] was true
    public Decision checkLease(boolean needsLease) {
        if (!needsLease || lease.isValid()) {
            return Decision.SEND;
        }
        return lease.mayRecover() ? Decision.WAIT : Decision.ABORT;
    }

    /// {@return whether a planned failover has paused writes, and the lease is valid at this instant} A request that has arrived
    /// by now is correctly answered from the paused data, however late. Ask this before [#holdsLease].
    public boolean isHandingOver() {
        return lease.pausesWrites() && lease.isValid();
    }

    /// {@return whether replies that were begun while [#isHandingOver] may be sent even when the node has become a replica}
    /// Replies that wait for a write are excluded, because a replica could keep them waiting for ever.
    public boolean survivesHandover(long dependence) {
        return lease.pausesWrites() && checkWrites(dependence) == Decision.SEND;
    }

    /// {@return the position of the log before a client's commands run, for [#dependence]}
    public long mark() {
        return tracksWrites() ? logOffset.getAsLong() : NO_OFFSET;
    }

    /// {@return what the replies made since `mark` depend on} Only this class interprets the value.
    ///
    /// @param shown the last write that they may show to a client that waits for commits: its offset, [#NO_WRITE] or [#ALL_WRITES].
    ///     INFO shows none, so a shard that cannot commit can be inspected
    public long dependence(long mark, long shown) {
        if (!tracksWrites()) {
            return NO_OFFSET;
        }
        // The sign says whether the client has written, so that a queued reply needs only one long.
        long offset = logOffset.getAsLong();
        boolean showsData = shown != NO_WRITE;
        long commit = showsData && commits.isCommitting() ? commitOf(commits.period()) : 0;
        if (offset != mark) {
            return (offset << OFFSET_SHIFT) | commit;
        }
        if (needsNoWait(showsData)) {
            return NO_OFFSET;
        }
        return -(((showsData ? Math.min(shown, offset) : offset) << OFFSET_SHIFT) | commit);
    }

    private static long commitOf(int period) {
        return ((long) period << 1) | AWAITS_COMMIT;
    }

    /// Counts a read if it has to wait for a commit.
    ///
    /// @param shown see [#dependence]
    public void countRead(long shown) {
        if (shown != NO_WRITE && !commits.isCommitted(Math.min(shown, logOffset.getAsLong()))) {
            commits.countReadWait();
        }
    }

    /// In lossless mode, a client that has not written waits only for a commit. So a node whose disk hangs can be inspected, and can redirect
    /// its clients after a failover. A stalled primary shows only committed data.
    private boolean needsNoWait(boolean showsData) {
        return commits.isLossless() && (!showsData || !lease.isPrimary() || commits.screensReads());
    }

    /// {@return what a reply depends on that is made after its command has run, like that of a woken client}
    ///
    /// @param ranAsPrimary whether the command ran under a lease. The node may have lost its term since
    public long laterDependence(boolean showsData, boolean ranAsPrimary) {
        return showsData && ranAsPrimary && commits.isLossless() && !commits.isCommitting()
                ? commitDependence()
                : dependence(mark(), showsData ? ALL_WRITES : NO_WRITE);
    }

    /// {@return the dependence of a reply that may show any write that this node has made as a primary}
    public long commitDependence() {
        return commits.isCommitting()
                ? -((logOffset.getAsLong() << OFFSET_SHIFT) | commitOf(commits.period()))
                : -((commits.lastOffset() << OFFSET_SHIFT) | commitOf(commits.lastPeriod()));
    }

    /// {@return how a command that begins to wait now was screened, for [#mayShowUncommitted]}
    public long screening(boolean showsData) {
        if (!showsData || !commits.isCommitting()) {
            return NOTHING_TO_SCREEN;
        }
        return commits.screensReads() ? logOffset.getAsLong() : NOT_SCREENED;
    }

    /// {@return whether the result of a wait needs [#commitDependence], even if the node has stalled or lost its term since} A timeout
    /// is a result too: the list may have been empty only because of an uncommitted pop.
    public boolean mayShowUncommitted(long screening) {
        return screening != NOTHING_TO_SCREEN
                && commits.isLossless()
                && !(commits.screensReads() && screening == logOffset.getAsLong());
    }

    /// {@return whether replies that show data wait for the commit}
    public boolean usesCommits() {
        return commits.isCommitting();
    }

    /// {@return whether the replies to a client that waits for commits need no lease when they are sent}
    public boolean commitsReplaceLease() {
        return commits.isLossless();
    }

    /// {@return a number that rises when decisions may have changed in another order than that of the offsets}
    public long revision() {
        return commits.revision();
    }

    private boolean tracksWrites() {
        return disk.isAppending() || commits.isCommitting();
    }

    /// {@return the decision for one reply}
    ///
    /// @param dependence what [#dependence] returned when the reply was made
    public Decision checkWrites(long dependence) {
        long offset = offset(dependence);
        boolean hasWritten = dependence > NO_OFFSET;
        if ((dependence & AWAITS_COMMIT) != 0) {
            Decision commit = checkCommit(dependence);
            // A former primary does not wait for its own disk, which may be why it was replaced.
            if (commit != Decision.SEND || (hasEnded(dependence) && commits.isLossless())) {
                return commit;
            }
        }
        if (!disk.isAppending() || disk.isDurable(offset)) {
            return Decision.SEND;
        }
        return !hasWritten && disk.isFailing() ? Decision.SEND : waitUnlessTimedOut();
    }

    private Decision checkCommit(long dependence) {
        if (hasEnded(dependence)) {
            return commits.decide(period(dependence), offset(dependence));
        }
        if (commits.isCommitted(offset(dependence))) {
            return Decision.SEND;
        }
        return commits.isCommitting() ? waitUnlessTimedOut() : Decision.ABORT;
    }

    private boolean hasEnded(long dependence) {
        return period(dependence) != commits.period();
    }

    private static int period(long dependence) {
        return (int) (Math.abs(dependence) >>> 1) & (CommitProgress.PERIODS - 1);
    }

    /// {@return what a reply waits for} Its [#checkWrites] must be WAIT.
    public Obstacle obstacle(long dependence) {
        if ((dependence & AWAITS_COMMIT) != 0 && checkCommit(dependence) != Decision.SEND) {
            return Obstacle.COMMIT;
        }
        return dependence > NO_OFFSET ? Obstacle.DISK : Obstacle.DISK_UNLESS_FAILING;
    }

    /// {@return the position of the log up to which a reply needs the writes}
    public static long offset(long dependence) {
        return Math.abs(dependence) >>> OFFSET_SHIFT;
    }

    private Decision waitUnlessTimedOut() {
        return commits.hasTimedOut() ? Decision.ABORT : Decision.WAIT;
    }
}
