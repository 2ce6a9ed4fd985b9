// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import dev.dunlin.base.Invariant;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.Lineage;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Works out how much of a primary's replication log is committed: acknowledged by the primary and by every awaited replica. It also
/// reports the replicas that should leave or join the in-sync set, by their [ReplicaPace]; `InSyncSet` decides on them.
///
/// With fewer than `min-copies` members, only the log that this leadership has inherited is committed.
///
/// Thread: the data node's. It is pure, so the simulation runs it too. Acknowledgements of known replicas allocate nothing.
public final class CommitTracker {
    /// The offset before the first acknowledgement. It is lower than that of an empty log.
    public static final long NOTHING = -1;

    /// Why a primary commits no more writes, although it holds its term.
    public enum Stall {
        NONE,
        /// Fewer than `min-copies` members acknowledge.
        COPIES,
        /// Its own append-only file cannot be written, or its disk hangs.
        DISK
    }

    private static final class Replica {
        final Member member;
        boolean awaited;
        boolean connected;
        boolean needsFullSync;

        /// Whether the last report named it as late or absent.
        boolean holdsUp;

        /// Invariant: it never falls. For a member of the written in-sync set, it is at least `committed`.
        long acknowledged = NOTHING;

        /// Whether the last report named it as late although it is connected and needs no full sync.
        boolean isSlow;

        final ReplicaPace pace;

        Replica(Member member, long logOffset, long nowMs) {
            this.member = member;
            this.pace = new ReplicaPace(logOffset, nowMs);
        }
    }

    private final List<Replica> replicas = new ArrayList<>();
    private final DiskWatch disk = new DiskWatch();
    private InSyncView.@Nullable Leadership leadership;
    private long serial;
    private boolean lossless;

    /// The end of the log when the leadership or the mode began. Clients may have seen all of it.
    private long inheritedOffset;

    /// Up to where this node has the log, as durably as `appendfsync` demands. [#NOTHING] while it may not acknowledge.
    private long ownOffset = NOTHING;

    /// Up to where this node has the log on its disk.
    private long ownSyncedOffset = NOTHING;

    /// Replies may be sent up to here. Invariants: it is [#NOTHING] without a leadership, it never falls within one, and
    /// every node that can be elected has the log up to it.
    private long committed = NOTHING;

    /// Takes a new view, or a new incarnation of this node.
    ///
    /// @param logOffset the end of the last write in the log
    public void apply(InSyncView view, long incarnation, long logOffset, long nowMs) {
        Invariant.check(view.serial() >= serial, "views of the in-sync set come in order");
        InSyncView.Leadership next = view.leadership();
        next = next != null && next.incarnation() == incarnation ? next : null;
        if (next == null || leadership == null || next.term() != leadership.term()) {
            replicas.clear();
            inheritedOffset = logOffset;
            ownSyncedOffset = NOTHING;
            ownOffset = NOTHING;
            committed = NOTHING;
            disk.reset();
        } else if (!lossless) {
            inheritedOffset = logOffset;
        }
        leadership = next;
        lossless = view.lossless();
        serial = view.serial();
        if (next == null) {
            return;
        }
        for (Member member : next.awaited()) {
            findOrAdd(member, logOffset, nowMs);
        }
        for (Replica replica : replicas) {
            boolean awaited = next.awaited().contains(replica.member);
            if (replica.awaited && !awaited && replica.isSlow) {
                replica.pace.dropped(next.lagMs(), nowMs);
            } else if (awaited && !replica.awaited) {
                replica.pace.returned();
            }
            replica.awaited = awaited;
        }
        replicas.removeIf(replica -> !replica.awaited && !replica.connected);
        advance();
        checkMembers(next);
    }

    /// Any member of the written in-sync set can be elected, so none may lack a committed write.
    private void checkMembers(InSyncView.Leadership held) {
        ShardRecord written = held.written();
        if (!written.lossless()) {
            return;
        }
        for (Member member : written.members()) {
            if (!member.node().equals(written.primary())) {
                Replica replica = find(member);
                if (replica == null || !replica.awaited) {
                    throw Invariant.broken("commits do not wait for the member " + member);
                }
                Invariant.check(
                        replica.acknowledged >= committed,
                        "a member has all committed writes",
                        member);
            }
        }
    }

    /// {@return the leadership of this node, or null when it may commit nothing}
    public InSyncView.@Nullable Leadership leadership() {
        return leadership;
    }

    /// {@return the offset up to which all members have the log, or [#NOTHING]}
    public long committed() {
        return committed;
    }

    /// {@return why writes must be refused, as of the last view and the last [#status]}
    public Stall stall() {
        if (leadership == null || !lossless) {
            return Stall.NONE;
        }
        if (disk.isStuck(leadership.lagMs())) {
            return Stall.DISK;
        }
        ShardRecord written = leadership.written();
        int copies = written.members().size();
        for (Replica replica : replicas) {
            if (replica.holdsUp && written.members().contains(replica.member)) {
                copies--;
            }
        }
        return leadership.hasEnoughCopies() && copies >= written.copiesMin()
                ? Stall.NONE
                : Stall.COPIES;
    }

    /// Takes note of this node's disk. Call this before each [#status].
    ///
    /// @param syncedOffset up to where the append-only file is synced
    public void observeDisk(DiskWatch.State state, long syncedOffset, long logOffset, long nowMs) {
        if (!lossless) {
            disk.reset();
            return;
        }
        long waitedMs = disk.waitMs();
        disk.observe(state, leadership != null && storedOffset() < logOffset, syncedOffset, nowMs);
        if (waitedMs > 0 && disk.waitMs() > waitedMs) {
            replicas.forEach(replica -> replica.pace.primaryStalled(disk.waitMs() - waitedMs));
        }
    }

    /// This node has run commands for `ms` without a pause.
    public void wasBusy(long ms, long logOffset) {
        replicas.forEach(replica -> replica.pace.primaryWasBusy(ms, logOffset));
    }

    /// This node has the log up to `offset` as durably as `appendfsync` demands, and up to `syncedOffset` on its disk.
    public void acknowledgedHere(long offset, long syncedOffset) {
        ownOffset = offset;
        ownSyncedOffset = syncedOffset;
        advance();
    }

    /// {@return whether this is a primary and the only member of its set} Then commits wait for its disk, whatever `appendfsync` is.
    public boolean isAlone() {
        return lossless && leadership != null && leadership.written().members().size() == 1;
    }

    /// {@return whether a replica should be dropped, as of the last [#status]}
    public boolean isHeldUp() {
        return replicas.stream().anyMatch(replica -> replica.holdsUp);
    }

    /// {@return the replica that lacks most of what this node has stored, or null if commits wait only for this node}
    public @Nullable Member slowest() {
        Replica slowest = null;
        for (Replica replica : replicas) {
            if (replica.awaited
                    && replica.acknowledged
                            < (slowest == null ? ownOffset : slowest.acknowledged)) {
                slowest = replica;
            }
        }
        return slowest == null ? null : slowest.member;
    }

    /// {@return whether this node may feed a replica that has stored a record of `term` with this node as the primary}
    public boolean accepts(long term) {
        return leadership != null && term >= leadership.term();
    }

    /// A replica has the log up to `offset`. It has stored a record of `term` with this node as the primary.
    public void acknowledged(Member member, long term, long offset, long logOffset, long nowMs) {
        if (!accepts(term)) {
            return;
        }
        Replica replica = findOrAdd(member, logOffset, nowMs);
        replica.connected = true;
        replica.needsFullSync = false;
        if (offset > replica.acknowledged) {
            replica.acknowledged = offset;
            replica.pace.progressed(nowMs);
            advance();
        }
    }

    public void disconnected(Member member) {
        Replica replica = find(member);
        if (replica != null && replica.awaited) {
            replica.connected = false;
        } else if (replica != null) {
            replicas.remove(replica);
        }
    }

    /// A replica needs a full sync, which deletes its data.
    ///
    /// @return whether it may get one now. A member may not, and is reported as outdated so that it is dropped
    public boolean allowsFullSync(Member member) {
        Replica replica = find(member);
        if (replica == null || !replica.awaited) {
            return true;
        }
        replica.needsFullSync = true;
        return false;
    }

    /// {@return the report for the engine} Call this about ten times a second.
    public InSyncStatus status(
            long incarnation, boolean acknowledges, Lineage lineage, long logOffset, long nowMs) {
        if (leadership == null) {
            return InSyncStatus.of(incarnation, acknowledges, disk.reportedWaitMs());
        }
        checkMembers(leadership);
        long lagMs = leadership.lagMs();
        var late = new ArrayList<Member>();
        var absent = new ArrayList<Member>();
        var caughtUp = new ArrayList<Member>();
        var near = new ArrayList<Member>();
        var outdated = new ArrayList<Member>();
        var candidates = new ArrayList<Member>();
        ShardRecord written = leadership.written();
        boolean hasSpare = written.members().size() > written.copiesMin();
        for (Replica replica : replicas) {
            ReplicaPace pace = replica.pace;
            pace.measure(
                    replica.acknowledged, Math.min(ownOffset, logOffset), logOffset, lagMs, nowMs);
            boolean hasLeft = !replica.connected && replica.acknowledged != NOTHING && pace.owes();
            replica.holdsUp =
                    replica.awaited && (replica.needsFullSync || hasLeft || pace.isOverdue());
            replica.isSlow =
                    replica.connected
                            && !replica.needsFullSync
                            && (pace.isOverdue() || (hasSpare && pace.isUnsteady(lagMs)));
            if (!replica.awaited) {
                if (pace.isNear(nowMs)
                        && (stall() == Stall.COPIES || pace.mayReturn(lagMs, nowMs))) {
                    near.add(replica.member);
                }
            } else if (replica.holdsUp || replica.isSlow) {
                boolean seen =
                        replica.connected
                                || replica.needsFullSync
                                || replica.acknowledged != NOTHING;
                (seen ? late : absent).add(replica.member);
                if (replica.needsFullSync) {
                    outdated.add(replica.member);
                }
            } else if (replica.connected
                    && replica.acknowledged >= Math.max(committed, inheritedOffset)) {
                caughtUp.add(replica.member);
                if (disk.isStuck(lagMs) && replica.acknowledged >= logOffset) {
                    candidates.add(replica.member);
                }
            }
        }
        return new InSyncStatus(
                incarnation,
                acknowledges,
                serial,
                late,
                absent,
                outdated,
                caughtUp,
                near,
                candidates,
                disk.reportedWaitMs(),
                lossless ? committed : NOTHING,
                lineage);
    }

    /// {@return how much of the log counts as stored at this node}
    private long storedOffset() {
        return isAlone() ? Math.min(ownOffset, ownSyncedOffset) : ownOffset;
    }

    private void advance() {
        if (leadership == null) {
            return;
        }
        long common = storedOffset();
        for (int i = 0; i < replicas.size(); i++) {
            Replica replica = replicas.get(i);
            if (replica.awaited) {
                common = Math.min(common, replica.acknowledged);
            }
        }
        if (!leadership.hasEnoughCopies()) {
            common = Math.min(common, inheritedOffset);
        }
        committed = Math.max(committed, common);
    }

    private Replica findOrAdd(Member member, long logOffset, long nowMs) {
        Replica replica = find(member);
        if (replica == null) {
            replica = new Replica(member, logOffset, nowMs);
            replicas.add(replica);
        }
        return replica;
    }

    private @Nullable Replica find(Member member) {
        for (int i = 0; i < replicas.size(); i++) {
            if (replicas.get(i).member.equals(member)) {
                return replicas.get(i);
            }
        }
        return null;
    }
}
