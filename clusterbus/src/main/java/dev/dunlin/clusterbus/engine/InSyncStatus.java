// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

import dev.dunlin.clusterbus.model.Member;
import java.util.List;

/// What the data node reports about lossless mode. [CommitTracker] makes it.
///
/// @param incarnation of this node's data
/// @param acknowledges whether this node's files are ready for it to acknowledge writes
/// @param serial that of the [InSyncView] that the lists rest on
/// @param late awaited replicas that hold up the commit for too long, have disconnected, or need a full sync
/// @param absent awaited replicas that have not connected in time since this node won its term
/// @param outdated those of `late` that need a full sync
/// @param caughtUp awaited replicas that have everything that is committed
/// @param near other replicas that keep up with the writes
/// @param candidates empty unless this node's disk is stuck; then the awaited replicas that have acknowledged its whole log
public record InSyncStatus(
        long incarnation,
        boolean acknowledges,
        long serial,
        List<Member> late,
        List<Member> absent,
        List<Member> outdated,
        List<Member> caughtUp,
        List<Member> near,
        List<Member> candidates) {
    /// The status before the first report. No member has this incarnation.
    public static final InSyncStatus UNKNOWN = of(0, false);

    /// {@return the status of a node without leadership}
    public static InSyncStatus of(long incarnation, boolean acknowledges) {
        List<Member> none = List.of();
        return new InSyncStatus(incarnation, acknowledges, -1, none, none, none, none, none, none);
    }
}
