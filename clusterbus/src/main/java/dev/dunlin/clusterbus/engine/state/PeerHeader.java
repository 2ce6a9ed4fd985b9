// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.state;

import dev.dunlin.clusterbus.engine.CommitTracker;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.MessageFlags;
import org.jspecify.annotations.Nullable;

/// What the headers of its messages say about one node.
public final class PeerHeader {
    /// Far more than a replica in sync needs for what its primary has just written.
    private static final long SETTLED_MS = 100;

    /// What it has written, or processed if it is a replica, as its last message said.
    public long offset;

    public long offsetReceivedMs;

    /// The offset of a message that came at least [#SETTLED_MS] before the last one. A replica that
    /// is in sync has this much.
    public long settledOffset;

    private long laterOffset;
    private long laterMs;

    /// Whether `offset` is what it has committed as a lossless primary.
    boolean offsetIsCommitted;

    /// Whether its last heartbeat named any slots, as its own or as those of its primary.
    public boolean claimsSlots;

    /// Since when its headers say that it has restarted and does not serve yet, 0 if they do not.
    public long recoveringSinceMs;

    /// Whether it is our primary and has named us as the replica with the newest data.
    public boolean nominatedUs;

    /// Whether its last message said that it has the short lease; see `EngineConfig.leaseMsOf`.
    public boolean shortLease;

    /// The voters that its last message as a primary named; null if there was none.
    public @Nullable VoterSet voterSet;

    /// Whether its last message said that it can be a keeper.
    public boolean isKeeperCapable;

    /// Whether its last message said that it is in the in-sync set of its shard.
    public boolean isInSync;

    /// The number of the save that has its configEpoch. Answers that confirm its lease wait for that.
    long epochSave;

    /// Since when its messages say that its disk is stuck, 0 if they do not.
    public long diskStuckSinceMs;

    /// When they stopped saying that.
    public long diskFreedMs;

    public void received(BusHeader header, long nowMs) {
        MessageFlags flags = header.messageFlags();
        shortLease = flags.has(MessageFlags.SHORT_LEASE);
        isKeeperCapable = flags.has(MessageFlags.KEEPER);
        isInSync = flags.has(MessageFlags.IN_SYNC);
        if (flags.has(MessageFlags.DISK_STUCK) != hasStuckDisk()) {
            diskFreedMs = hasStuckDisk() ? nowMs : 0;
            diskStuckSinceMs = hasStuckDisk() ? 0 : nowMs;
        }
        VoterSet named = flags.has(MessageFlags.ALL_VOTE) ? VoterSet.ALL : VoterSet.PRIMARIES;
        voterSet = header.isPrimary() ? named : null;
        offset = header.offset();
        offsetIsCommitted = flags.has(MessageFlags.COMMITTED);
        offsetReceivedMs = nowMs;
        if (nowMs - laterMs >= SETTLED_MS) {
            settledOffset = laterOffset;
            laterOffset = offset;
            laterMs = nowMs;
        }
    }

    /// {@return what its last message said it has committed, or [CommitTracker#NOTHING]}
    public long committedOffset() {
        return offsetIsCommitted ? offset : CommitTracker.NOTHING;
    }

    void epochIsInSave(long number) {
        epochSave = number;
    }

    public boolean hasStuckDisk() {
        return diskStuckSinceMs != 0;
    }

    public void heartbeat(BusHeader header) {
        claimsSlots = !header.slots().isEmpty();
    }

    /// {@return whether it has begun or ended its recovery}
    public boolean recovers(boolean recovering, long nowMs) {
        if (recovering == (recoveringSinceMs != 0)) {
            return false;
        }
        recoveringSinceMs = recovering ? nowMs : 0;
        nominatedUs = false;
        return true;
    }

    public void nominates(boolean us) {
        nominatedUs = us;
    }

    /// Only for this node.
    public void ownOffset(long own) {
        offset = own;
    }
}
