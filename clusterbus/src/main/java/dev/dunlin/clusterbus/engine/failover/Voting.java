// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.failover;

import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.VoterSet;
import dev.dunlin.clusterbus.engine.failover.VoteRules.Ballot;
import dev.dunlin.clusterbus.engine.failover.VoteRules.Denial;
import dev.dunlin.clusterbus.engine.failover.VoteRules.Incumbent;
import dev.dunlin.clusterbus.engine.failover.VoteRules.Vote;
import dev.dunlin.clusterbus.engine.failover.VoteRules.Voter;
import dev.dunlin.clusterbus.engine.links.HeaderComposer;
import dev.dunlin.clusterbus.engine.liveness.LeaseGrants;
import dev.dunlin.clusterbus.engine.liveness.WriteLease;
import dev.dunlin.clusterbus.engine.lossless.RecordExchange;
import dev.dunlin.clusterbus.engine.slots.SlotOwnership;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.FailoverAuthAck;
import dev.dunlin.clusterbus.wire.MessageFlags;
import org.jspecify.annotations.Nullable;

/// Answers vote requests: gathers the facts for [VoteRules], and saves a granted vote before it is
/// sent.
public final class Voting {
    private final Core core;
    private final HeaderComposer headers;
    private final LeaseGrants grants;
    private final WriteLease lease;
    private final SlotOwnership ownership;
    private final RecordExchange exchange;

    public Voting(
            Core core,
            HeaderComposer headers,
            LeaseGrants grants,
            WriteLease lease,
            SlotOwnership ownership,
            RecordExchange exchange) {
        this.core = core;
        this.headers = headers;
        this.grants = grants;
        this.lease = lease;
        this.ownership = ownership;
        this.exchange = exchange;
    }

    /// Sends our vote, if the candidate gets it.
    ///
    /// @param outranked whether we are a better candidate for the same shard
    public void requested(Node candidate, BusHeader header, boolean outranked) {
        if (vote(candidate, header, outranked)) {
            core.outbox.send(candidate.links.outbound, new FailoverAuthAck(headers.header()));
        }
    }

    /// Applies the same rules to our own request.
    ///
    /// {@return whether we have voted for ourselves}
    boolean voteForMyself(BusHeader request) {
        return vote(core.myself(), request, false);
    }

    private boolean vote(Node candidate, BusHeader header, boolean outranked) {
        Node primary = candidate.isReplica() ? candidate.primary : null;
        if (primary != null
                && core.records.losslessOf(primary) != null
                && !candidate.isMyself()
                && !candidate.header.isInSync) {
            // It may not know that its shard is lossless, or we may have missed that the mode was
            // switched off.
            core.debug("failover vote denied candidate=" + candidate.id() + " reason=NOT_IN_SYNC");
            exchange.tell(candidate, primary.shardId());
            return false;
        }
        boolean forced = header.messageFlags().isForceAck();
        Node newerOwner = ownership.newerOwner(header.slots(), null, header.configEpoch());
        if (newerOwner == null && primary != null && header.slots().isEmpty()) {
            newerOwner = ownerInShardOf(primary);
        }
        var ballot =
                new Ballot(
                        candidate.id(),
                        header.currentEpoch(),
                        primary == null ? null : incumbent(primary),
                        forced,
                        newerOwner != null,
                        outranked);
        var self =
                new Voter(
                        hasVote(primary, header),
                        core.table.currentEpoch(),
                        core.table.lastVoteEpoch());
        Vote vote = VoteRules.decide(self, ballot, core.nowMs, core.config.nodeTimeoutMs());
        // The JVM would generate a class for a pattern switch at the first vote, while clients
        // wait.
        if (vote instanceof Vote.Granted(long epoch) && primary != null) {
            grant(candidate, primary, epoch, forced);
            return true;
        }
        if (vote instanceof Vote.Denied(Denial reason)) {
            core.debug(
                    "failover vote denied candidate="
                            + candidate.id()
                            + " epoch="
                            + header.currentEpoch()
                            + " reason="
                            + reason);
            // The candidate would be refused for ever unless it is sent the update that it has
            // missed.
            if (reason == Denial.STALE_CLAIM && newerOwner != null && !candidate.isMyself()) {
                ownership.sendUpdate(candidate, newerOwner);
            }
        }
        return false;
    }

    /// A candidate that has restarted may not have heard which voters its primary counts on.
    private boolean hasVote(@Nullable Node primary, BusHeader request) {
        return core.myself().leadsSlots()
                || (request.messageFlags().has(MessageFlags.ALL_VOTE)
                        && primary != null
                        && primary.header.voterSet != VoterSet.PRIMARIES);
    }

    /// Settles our vote for a replacement of `sender` once `sender` itself says that it follows the
    /// node we voted for, under the epoch of the vote or a later one. The vote has won then, and
    /// cannot win again: if `sender` claims slots later, it has won another election. So we no
    /// longer withhold its lease or make its other replicas wait. Without this, a shard that is
    /// handed back at once would stall.
    public void settle(Node sender, BusHeader header) {
        NodeId votedFor = sender.vote.votedFor;
        if (votedFor != null
                && !header.isPrimary()
                && votedFor.equals(header.primary())
                && header.configEpoch() >= sender.vote.votedEpoch) {
            sender.vote.settle();
        }
    }

    /// {@return the node that has the slots of `primary`'s shard, or null} A candidate that claims
    /// none of them has missed a failover. If it won, it would leave its shard with stale keys and
    /// no slots.
    private @Nullable Node ownerInShardOf(Node primary) {
        Node head = primary.head();
        return core.table.claimedSlots(head).isEmpty() ? core.table.newPrimaryOf(head) : head;
    }

    private Incumbent incumbent(Node primary) {
        // Our own lease is no obstacle: voting for our replacement ends it.
        boolean promised = !primary.isMyself() && grants.promisedTo(primary);
        boolean failed = primary.isMyself() ? core.steppingDown : primary.isFailed();
        return new Incumbent(failed, promised, primary.vote.votedAtMs, primary.vote.votedFor);
    }

    private void grant(Node candidate, Node primary, long epoch, boolean forced) {
        core.table.recordVote(epoch);
        long sinceVoteMs = core.nowMs - primary.vote.votedAtMs;
        if (!candidate.id().equals(primary.vote.votedFor)
                || sinceVoteMs >= 2 * core.config.nodeTimeoutMs()) {
            // A repeated vote does not restart the time that the siblings have to wait. Otherwise
            // two candidates that each have a part of the votes could block each other for ever.
            primary.vote.votedAtMs = core.nowMs;
        }
        primary.vote.votedFor = candidate.id();
        primary.vote.votedEpoch = epoch;
        long mayWinMs =
                forced
                        ? Math.min(
                                core.config.manualFailoverTimeoutMs(),
                                core.config.electionTimeoutMs())
                        : core.config.electionTimeoutMs();
        primary.vote.voteMayWinUntilMs = core.nowMs + mayWinMs;
        core.outbox.saves.syncPromise();
        core.info("failover vote granted candidate=" + candidate.id() + " epoch=" + epoch);
        if (primary.isMyself()) {
            lease.restart();
        }
    }
}
