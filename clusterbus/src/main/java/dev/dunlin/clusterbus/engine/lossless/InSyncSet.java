// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.lossless;

import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.engine.state.Saves;
import dev.dunlin.clusterbus.model.Member;
import dev.dunlin.clusterbus.model.ShardRecord;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Drops members from the in-sync set of our shard, and lets replicas join it.
///
/// - The primary waits for a member until the record without it is written.
/// - A late member stays if the set would fall below `min-copies`. Nothing is committed without it, so it can still be elected. It is
///   dropped only for a full sync, or when an operator releases it.
/// - A late member stays until our own disk has passed a test. If that takes long, the member gets more time, because it may be on
///   the same storage.
/// - It waits for a joining replica first. The record with it is proposed when it has everything that is committed.
/// - A member that has not connected in this leadership may be a former primary that still serves reads. It is dropped only after we
///   have held the lease for as long as the other node's lease can last.
final class InSyncSet {
    private static final long QUICK_TEST_MS = 100;

    private final Core core;
    private final Terms terms;
    private final WriteLease lease;
    private final Departures departures;
    private @Nullable Member joining;
    private long term;
    private long absentUntilMs;

    /// A replica that was too slow does not join again before this.
    private long joinAfterMs;

    /// The number of the test of our disk, or 0; when it began; and from when late members may be dropped.
    private long testSave;

    private long testMs;
    private long dropAfterMs = Long.MAX_VALUE;

    InSyncSet(Core core, Terms terms, WriteLease lease, Departures departures) {
        this.core = core;
        this.terms = terms;
        this.lease = lease;
        this.departures = departures;
    }

    /// {@return the replica that we wait for although no record has it yet, or null}
    @Nullable Member joining() {
        return joining;
    }

    /// Does what is due. Called at the end of every step of the engine.
    ///
    /// @param serial that of the last [InSyncView]. An older report may not know whom we wait for
    void step(long serial) {
        if (terms.held() == null || term != terms.firstTerm()) {
            joining = null;
            term = terms.held() == null ? 0 : terms.firstTerm();
            absentUntilMs = Long.MAX_VALUE;
        }
        if (absentUntilMs > core.nowMs) {
            absentUntilMs =
                    lease.held()
                            ? Math.min(absentUntilMs, core.nowMs + core.config.leaseMs())
                            : Long.MAX_VALUE;
        }
        testDisk();
        ShardRecord record = terms.changeable();
        if (record != null
                && record.lossless()
                && core.inSync.serial() == serial
                && !drop(record)) {
            join(record);
        }
    }

    private void testDisk() {
        Saves saves = core.outbox.saves;
        ShardRecord held = terms.held();
        if (held == null || core.inSync.late().stream().noneMatch(held.members()::contains)) {
            testSave = 0;
            dropAfterMs = Long.MAX_VALUE;
        } else if (testSave == 0) {
            testSave = saves.test();
            testMs = core.nowMs;
        } else if (dropAfterMs == Long.MAX_VALUE && saves.hasEnded(testSave)) {
            long tookMs = core.nowMs - testMs;
            dropAfterMs =
                    core.nowMs
                            + (tookMs < QUICK_TEST_MS
                                    ? 0
                                    : Math.min(2 * tookMs, core.config.lagMs()));
        }
    }

    private boolean drop(ShardRecord record) {
        if (!lease.held()) {
            return false;
        }
        for (Member member : record.members()) {
            boolean late =
                    (core.inSync.late().contains(member) && core.nowMs >= dropAfterMs)
                            || (core.inSync.absent().contains(member)
                                    && core.nowMs >= absentUntilMs);
            boolean stays =
                    record.members().size() <= record.copiesMin()
                            && !core.inSync.outdated().contains(member);
            boolean leaves = departures.contains(member.node()) && core.nowMs >= absentUntilMs;
            if (((late && !stays) || leaves) && !member.node().equals(core.myself().id())) {
                core.warn(
                        "dropping a member of the in-sync set node="
                                + member.node()
                                + " reason="
                                + (late ? "late" : "released"));
                joinAfterMs = core.nowMs + core.config.lagMs();
                terms.propose(record.withoutMember(member.node()));
                return true;
            }
        }
        return false;
    }

    private void join(ShardRecord record) {
        Member candidate = joining;
        if (candidate == null) {
            joining =
                    core.nowMs < joinAfterMs
                            ? null
                            : core.inSync.near().stream()
                                    .filter(replica -> mayJoin(record, replica))
                                    .findFirst()
                                    .orElse(null);
        } else if (core.inSync.caughtUp().contains(candidate) && mayJoin(record, candidate)) {
            core.info("adding a member to the in-sync set node=" + candidate.node());
            var members = new ArrayList<>(record.withoutMember(candidate.node()).members());
            members.add(candidate);
            joining = null;
            terms.propose(record.withMembers(members));
        } else if (core.inSync.late().contains(candidate)
                || core.inSync.absent().contains(candidate)
                || !mayJoin(record, candidate)) {
            joining = null;
            joinAfterMs = core.nowMs + core.config.lagMs();
        }
    }

    private boolean mayJoin(ShardRecord record, Member replica) {
        Node node = core.table.find(replica.node());
        return node != null
                && node.primary == core.myself()
                && !departures.contains(replica.node())
                && !record.members().contains(replica);
    }
}
