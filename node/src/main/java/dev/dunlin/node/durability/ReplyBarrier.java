// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.durability;

import java.util.function.LongSupplier;

/// Decides whether a queued reply is sent, waits, or is never sent.
///
/// A reply passes two checks. [#checkLease] applies to all queued replies of a connection. [#checkWrites] applies to each reply, in
/// order. It concerns all writes that were logged before the reply, whichever client made them. So with `appendfsync always`, no
/// client reads a write that a power failure could still undo (ADR 12).
///
/// These are all the ways in which a wait ends:
///
/// | The reply waits for | Event | Outcome |
/// |---|---|---|
/// | the lease | A majority of the primaries renews the lease. | SEND |
/// | the lease | The node learns that it is no longer a primary. | ABORT |
/// | the lease | The node considers the cluster down. | ABORT |
/// | the disk | The writes become as durable as `appendfsync` promises. | SEND |
/// | the disk | The append-only file is turned off. | SEND |
/// | the disk | The disk fails, and the client has only read (ADR 13). | SEND |
/// | either | The connection is closed: by the client, by a limit, or at shutdown. | The caller drops the reply. |
///
/// The barrier has no timeout. With `appendfsync always`, the reply to a write waits for as long as the disk fails or hangs.
///
/// The barrier has no callbacks. The caller asks again when the lease or the disk has made
/// progress, and at each tick. A further condition on writes, such as acknowledgements of replicas,
/// belongs in [#tracksWrites] and [#checkWrites].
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

    private static final long NO_OFFSET = 0;

    private final PrimaryLease lease;
    private final DiskProgress disk;
    private final LongSupplier logOffset;

    /// @param logOffset the offset of the end of the replication log
    public ReplyBarrier(PrimaryLease lease, DiskProgress disk, LongSupplier logOffset) {
        this.lease = lease;
        this.disk = disk;
        this.logOffset = logOffset;
    }

    /// {@return whether replies of this node can depend on a lease}
    public boolean usesLease() {
        return lease.isRequired();
    }

    /// {@return whether the node is a cluster's primary with a valid lease} Replies about keys that it makes now need the lease again
    /// when they are sent.
    public boolean holdsLease() {
        return lease.isRequired() && isLeaseValid();
    }

    /// {@return the decision for the replies of a connection}
    ///
    /// @param needsLease whether one of them was made while [#holdsLease] was true
    public Decision checkLease(boolean needsLease) {
        if (!needsLease || isLeaseValid()) {
            return Decision.SEND;
        }
        return lease.mayRecover() ? Decision.WAIT : Decision.ABORT;
    }

    private boolean isLeaseValid() {
        return lease.isPrimary() && lease.mayServe();
    }

    /// {@return the position of the log before a client's commands run, for [#dependence]}
    public long mark() {
        return tracksWrites() ? logOffset.getAsLong() : NO_OFFSET;
    }

    /// {@return what the replies made since `mark` depend on} Only [#checkWrites] interprets the value.
    public long dependence(long mark) {
        if (!tracksWrites()) {
            return NO_OFFSET;
        }
        // The sign says whether the client has written, so that a queued reply needs only one long.
        long offset = logOffset.getAsLong();
        return offset == mark ? -offset : offset;
    }

    private boolean tracksWrites() {
        return disk.isAppending();
    }

    /// {@return the decision for one reply}
    ///
    /// @param dependence what [#dependence] returned when the reply was made
    public Decision checkWrites(long dependence) {
        if (!disk.isAppending() || disk.isDurable(Math.abs(dependence))) {
            return Decision.SEND;
        }
        boolean hasWritten = dependence > NO_OFFSET;
        return !hasWritten && disk.isFailing() ? Decision.SEND : Decision.WAIT;
    }
}
