// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.base.cluster.NodeId;
import org.jspecify.annotations.Nullable;

/// The vote that `Voting` has given to a replica of one primary.
public final class PeerVote {
    /// When we last voted for a replica of this primary, not counting repeated votes, and for which
    /// one. 0 and null when there is no such vote, or it is settled.
    public long votedAtMs;

    public @Nullable NodeId votedFor;

    /// The epoch of that vote, or of its last repetition.
    public long votedEpoch;

    /// Until when that vote can still win an election.
    public long voteMayWinUntilMs;

    /// Forgets our vote for a replica of this primary, because it can no longer matter.
    public void settle() {
        votedFor = null;
        votedAtMs = 0;
        voteMayWinUntilMs = 0;
    }
}
