// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.liveness;

import dev.dunlin.base.cluster.SlotRange;
import dev.dunlin.base.cluster.SlotSet;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.wire.BusHeader;

/// What a voter promises a primary by answering its pings: the counterpart of
/// [WriteLease].
///
/// An answer confirms the lease of the pinging node (the asker) for `EngineConfig.leaseMsOf`.
/// During that time we do not vote for a replacement of the asker, unless it agreed to a manual
/// failover. The answer confirms nothing if we have voted for a replacement, if the asker has
/// failed, if another node owns slots that it claims, or if our disk is stuck before it has the
/// asker's epoch. To say so, our gossip then contains the asker itself, flagged FAIL. Redis ignores
/// such an entry about itself.
public final class LeaseGrants {
    private final Core core;

    public LeaseGrants(Core core) {
        this.core = core;
    }

    /// {@return whether our answer to `asker`, which sent `header`, confirms its lease; calling
    /// this makes the promise}
    public boolean grant(Node asker, BusHeader header) {
        boolean confirmed =
                !asker.isFailed()
                        && core.nowMs >= asker.vote.voteMayWinUntilMs
                        && !claimsWhatOthersOwn(asker, header)
                        // A confirmation would wait for the disk, and we would look dead.
                        && !(core.diskIsStuck && core.outbox.awaitsEpochOf(asker));
        if (confirmed && header.isPrimary()) {
            asker.grant.lastConfirmedMs = core.nowMs;
            asker.grant.leaseReleased = false;
        }
        return confirmed;
    }

    /// {@return whether our answer confirms the lease of a node that is not a member} It may be a
    /// primary that was replaced and forgotten.
    public boolean grantsUnknown(BusHeader header) {
        SlotSet slots = header.isPrimary() ? header.slots() : SlotSet.EMPTY;
        for (int slot = slots.next(0); slot >= 0; slot = slots.next(slot + 1)) {
            if (core.table.owner(slot) != null) {
                return false;
            }
        }
        return true;
    }

    /// {@return whether we must not vote for a replacement of `primary` yet}
    public boolean promisedTo(Node primary) {
        // Promises from before a restart are forgotten, so assume the worst.
        long promisedMs = Math.max(primary.grant.lastConfirmedMs, core.startedMs);
        return !primary.grant.leaseReleased
                && core.nowMs < promisedMs + core.config.leaseMsOf(primary.header.shortLease);
    }

    private boolean claimsWhatOthersOwn(Node asker, BusHeader header) {
        if (!header.isPrimary() || header.slots().equals(asker.slots())) {
            return false;
        }
        if (core.table.isReplaced(asker)) {
            return true;
        }
        SlotSet others = header.slots().minus(asker.slots());
        if (!core.records.isLossless(asker) && !core.records.owning(others).isEmpty()) {
            return true;
        }
        for (SlotRange run : core.table.runsOf(others)) {
            int slot = run.first();
            Node owner = core.table.owner(slot);
            if (core.table.isLateClaim(asker, slot)) {
                return true;
            }
            if (owner != null
                    && (owner != core.myself() || core.mayBeReplaced(owner))
                    && !core.table.isUnclaimed(slot)
                    && core.epochToBeat(owner, asker) >= header.configEpoch()) {
                return true;
            }
        }
        return false;
    }
}
