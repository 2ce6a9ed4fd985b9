// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import dev.dunlin.base.Invariant;
import dev.dunlin.clusterbus.model.InSyncView;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Works out how much of a primary's replication log is committed: acknowledged by the primary and by every awaited replica. It also
/// finds the replicas that should leave or join the in-sync set; `InSyncSet` decides on them.
///
/// With fewer than `min-copies` members, only the log that this leadership has inherited is committed.
///
/// Thread: the data node's. It is pure, so the simulation runs it too. Acknowledgements of known replicas allocate nothing.
public final class CommitTracker {
    /// The offset before the first acknowledgement. It is lower than that of an empty log.
    public static final long NOTHING = -1;

    /// A replica that makes progress may be this many times later than one that makes none.
    private static final int SLOW_FACTOR = 10;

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

        long progressMs;

        /// An offset that the replica has yet to reach, and since when the log has had it.
        long dueOffset;

        long dueSinceMs;
        long nearUntilMs;

        Replica(Member member, long logOffset, long nowMs) {
            this.member = member;
            this.dueOffset = logOffset;
            this.dueSinceMs = nowMs;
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
            replica.awaited = next.awaited().contains(replica.member);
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
        if (disk.isStuck()) {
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
        if (leadership != null && lossless) {
            disk.observe(state, ownOffset < logOffset, syncedOffset, leadership.lagMs(), nowMs);
        }
    }

    /// This node has the log up to `offset`, as durably as `appendfsync` demands.
    public void acknowledgedHere(long offset) {
        ownOffset = offset;
        advance();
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
            replica.progressMs = nowMs;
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
    public InSyncStatus status(long incarnation, boolean acknowledges, long logOffset, long nowMs) {
        if (leadership == null) {
            return InSyncStatus.of(incarnation, acknowledges);
        }
        checkMembers(leadership);
        long lagMs = leadership.lagMs();
        var late = new ArrayList<Member>();
        var absent = new ArrayList<Member>();
        var caughtUp = new ArrayList<Member>();
        var near = new ArrayList<Member>();
        var outdated = new ArrayList<Member>();
        var candidates = new ArrayList<Member>();
        for (Replica replica : replicas) {
            measure(replica, logOffset, lagMs, nowMs);
            replica.holdsUp =
                    replica.awaited && (replica.needsFullSync || isLate(replica, lagMs, nowMs));
            if (!replica.awaited) {
                if (nowMs < replica.nearUntilMs) {
                    near.add(replica.member);
                }
            } else if (replica.holdsUp) {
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
                if (disk.isStuck() && replica.acknowledged >= logOffset) {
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
                candidates);
    }

    private static void measure(Replica replica, long logOffset, long lagMs, long nowMs) {
        if (replica.acknowledged >= replica.dueOffset) {
            if (nowMs - replica.dueSinceMs < lagMs) {
                replica.nearUntilMs = nowMs + lagMs;
            }
            replica.dueOffset = logOffset;
            replica.dueSinceMs = nowMs;
        }
    }

    private static boolean isLate(Replica replica, long lagMs, long nowMs) {
        if (replica.acknowledged >= replica.dueOffset) {
            return false;
        }
        boolean hasLeft = !replica.connected && replica.acknowledged != NOTHING;
        return hasLeft
                || nowMs - Math.max(replica.dueSinceMs, replica.progressMs) >= lagMs
                || nowMs - replica.dueSinceMs >= SLOW_FACTOR * lagMs;
    }

    private void advance() {
        if (leadership == null) {
            return;
        }
        long common = ownOffset;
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
