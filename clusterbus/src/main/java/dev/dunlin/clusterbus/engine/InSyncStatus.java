// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import dev.dunlin.clusterbus.model.Lineage;
import dev.dunlin.clusterbus.model.Member;
import java.util.List;

/// What the data node reports about lossless mode. [CommitTracker] makes it.
///
/// @param incarnation of this node's data
/// @param acknowledges whether this node's files are ready for it to acknowledge writes
/// @param serial that of the [InSyncView] that the lists rest on
/// @param late awaited replicas that hold up commits for too long or too often, have disconnected, or need a full sync
/// @param absent awaited replicas that have not connected in time since this node won its term
/// @param outdated those of `late` that need a full sync
/// @param caughtUp awaited replicas that have everything that is committed
/// @param near other replicas that keep up with the writes
/// @param candidates empty unless this node's disk is stuck; then the awaited replicas that have acknowledged its whole log
/// @param diskWaitMs for how long the append-only file has made no progress; [Long#MAX_VALUE] if it cannot be written
/// @param committedOffset up to where this primary has committed its log, or [CommitTracker#NOTHING]
/// @param lineage that of this primary's log, at the same instant
public record InSyncStatus(
        long incarnation,
        boolean acknowledges,
        long serial,
        List<Member> late,
        List<Member> absent,
        List<Member> outdated,
        List<Member> caughtUp,
        List<Member> near,
        List<Member> candidates,
        long diskWaitMs,
        long committedOffset,
        Lineage lineage) {

    /// The status before the first report. No member has this incarnation.
    public static final InSyncStatus UNKNOWN = of(0, false, 0);

    /// {@return the status of a node without leadership}
    public static InSyncStatus of(long incarnation, boolean acknowledges, long diskWaitMs) {
        List<Member> none = List.of();
        return new InSyncStatus(
                incarnation,
                acknowledges,
                -1,
                none,
                none,
                none,
                none,
                none,
                none,
                diskWaitMs,
                CommitTracker.NOTHING,
                Lineage.NONE);
    }
}
