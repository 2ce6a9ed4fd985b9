// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.failover;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.engine.ClusterCommand;
import dev.dunlin.clusterbus.engine.HostStatus;
import dev.dunlin.clusterbus.engine.links.HeaderComposer;
import dev.dunlin.clusterbus.engine.links.Heartbeats;
import dev.dunlin.clusterbus.engine.lossless.Terms;
import dev.dunlin.clusterbus.engine.membership.Roles;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.ShardRecord;
import dev.dunlin.clusterbus.wire.BusHeader;
import dev.dunlin.clusterbus.wire.Fail;
import dev.dunlin.clusterbus.wire.FailoverAuthRequest;
import dev.dunlin.clusterbus.wire.MessageFlags;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// How a replica takes the place of its failed primary (cluster spec, "Replica election and
/// promotion").
///
/// Legal transitions: `idle -> scheduled -> requested -> won`, and back to idle from every state:
/// when the attempt expires, when the primary has recovered, or when the role or the primary
/// changed. A vote does not say which attempt it is for, so nothing is kept from one attempt to the
/// next.
///
/// Redis waits 500 to 1000 ms before it asks, plus 1000 ms per rank, so that the replica with the
/// newest data asks first. Here a replica does not wait once it knows that it has the newest data:
/// every working sibling has sent its offset since the primary went down, and none is ahead. To
/// find that out, it pings them as soon as it suspects the primary. Replicas of several failed
/// primaries take turns, in the order of the primaries' ids, because an epoch has only one winner
/// in the whole cluster.
public final class FailoverElection {
    private static final long DELAY_MS = 500;
    private static final int DELAY_JITTER_MS = 500;
    private static final long RANK_DELAY_MS = 1000;
    private static final long TURN_MS_MIN = 50;
    private static final long RETRY_MS_MIN = 250;

    /// How long a manual failover waits for votes; short, because writes are paused meanwhile. Two
    /// shards that are handed over at the same moment split the votes of an epoch, and one has to
    /// ask again.
    private static final long MANUAL_RETRY_MS = 100;

    /// How often a replica asks again as soon as a manual failover would, because another shard has asked in the same epoch or a later one.
    private static final int CONTESTED_ATTEMPTS_MAX = 10;

    /// How many node timeouts a primary that is back has until the others stop counting it as
    /// failed.
    private static final int BACK_TIMEOUTS = 3;

    private static final long NOT_YET = -1;
    private static final long NEVER = Long.MAX_VALUE;

    /// After this many attempts in a row a replica waits as long as Redis does: voters may have
    /// reasons it cannot see.
    private static final int QUICK_ATTEMPTS_MAX = 3;

    private enum Phase {
        IDLE,
        SCHEDULED,
        REQUESTED,
        /// The votes are there. In lossless mode, the keepers have yet to agree.
        VOTED
    }

    /// How this replica compares with its siblings.
    ///
    /// @param rank how many siblings are ahead
    /// @param proven whether every sibling has sent its offset since the primary went down, and
    ///     none is ahead
    record Standing(int rank, boolean proven) {}

    private final Core core;
    private final HeaderComposer headers;
    private final Heartbeats heartbeats;
    private final ManualFailover manualFailover;
    private final Roles roles;
    private final Terms terms;
    private final Voting voting;
    private final CatchUp catchUp = new CatchUp();

    private Phase phase = Phase.IDLE;

    /// The primary that this attempt is to replace. The attempt ends when we get another primary.
    private @Nullable Node incumbent;

    private boolean manual;
    private boolean siblingsAsked;
    private int rank;
    private int attempts;

    /// Whether another shard's request may have taken votes from this attempt, and how often that has happened.
    private boolean contested;

    private int contestedAttempts;
    private long startMs;

    /// When we decided to request votes. Every vote is given later than this, and its voter is
    /// bound by it for an election timeout, so votes count for that long from here.
    private long decidedMs;

    /// The number of the save for which the request waits.
    private long epochSave;

    /// When the request was sent, or [#NOT_YET].
    private long requestedMs;

    /// How long this attempt waits for votes.
    private long voteTimeoutMs;

    private long retryMs;

    /// When replication from the failed primary resumed, or when we learned that it is our primary.
    private long backSinceMs = NEVER;

    private boolean linkWasUp;
    private @Nullable Node followed;

    /// When a sibling that ranks before us last asked for votes.
    private long betterAskedMs;

    private long epoch;

    /// The header of our last request, until we have voted for it ourselves.
    private @Nullable BusHeader ownRequest;

    private final TreeSet<NodeId> votes = new TreeSet<>();

    public FailoverElection(
            Core core,
            HeaderComposer headers,
            Heartbeats heartbeats,
            ManualFailover manualFailover,
            Roles roles,
            Terms terms,
            Voting voting) {
        this.core = core;
        this.headers = headers;
        this.heartbeats = heartbeats;
        this.manualFailover = manualFailover;
        this.roles = roles;
        this.terms = terms;
        this.voting = voting;
        this.followed = core.myself().primary;
    }

    /// Does what is due. Called at the end of every step of the engine.
    public void step() {
        Node primary = core.myself().primary;
        if (primary == null || core.myself().isPrimary() || core.outbox.muted()) {
            reset();
            return;
        }
        if (incumbent != primary) {
            reset();
            incumbent = primary;
            siblingsAsked = false;
        }
        askSiblings(primary);
        watchReturn(primary);
        catchUp.observe(core.status, primary, core.config.nodeTimeoutMs());
        boolean manualNow = manualFailover.mayStart();
        if (!mayFailOver(primary, manualNow) || (phase != Phase.IDLE && manual != manualNow)) {
            reset();
            incumbent = primary;
            if (!manualNow || core.records.isExcluded()) {
                return;
            }
        }
        if (phase == Phase.IDLE && (manualNow || core.nowMs >= retryMs)) {
            schedule(primary, manualNow);
        }
        if (phase == Phase.SCHEDULED) {
            adjust(primary);
            if (core.nowMs >= startMs) {
                request(primary);
                return;
            }
        }
        if (phase == Phase.REQUESTED) {
            count();
        } else if (phase == Phase.VOTED && (!isInTime() || !terms.isClaiming())) {
            terms.withdraw(Terms.Purpose.ELECTION);
            expire(core.nowMs);
        }
    }

    /// A vote arrived. It counts when its voter has a vote and gave it in this attempt's epoch or
    /// later.
    public void voteReceived(Node voter, long voterEpoch) {
        if (phase == Phase.REQUESTED && core.voters.contains(voter) && voterEpoch >= epoch) {
            votes.add(voter.id());
        }
    }

    /// {@return whether we are a better candidate than this sibling}
    public boolean outranks(Node candidate, BusHeader request) {
        Node myself = core.myself();
        Node primary = myself.primary;
        return primary != null
                && candidate.primary == primary
                && !request.messageFlags().isForceAck()
                && mayFailOver(primary, false)
                && asksBefore(myself, candidate);
    }

    /// Another node asks for votes.
    public void requestSeen(Node candidate, long candidateEpoch) {
        Node myself = core.myself();
        if (phase == Phase.REQUESTED
                && !manual
                && !contested
                && candidate.primary != myself.primary
                && candidateEpoch >= epoch
                && contestedAttempts < CONTESTED_ATTEMPTS_MAX) {
            contested = true;
            contestedAttempts++;
            voteTimeoutMs = Math.min(voteTimeoutMs, shortTimeoutMs());
        }
        if (candidate.primary == myself.primary && asksBefore(candidate, myself)) {
            betterAskedMs = core.nowMs;
        }
    }

    private void reset() {
        terms.withdraw(Terms.Purpose.ELECTION);
        phase = Phase.IDLE;
        incumbent = null;
        manual = false;
        rank = 0;
        attempts = 0;
        contested = false;
        contestedAttempts = 0;
        retryMs = 0;
        votes.clear();
    }

    private boolean mayFailOver(Node primary, boolean manualNow) {
        if (core.records.isExcluded()) {
            return false;
        }
        if (manualNow) {
            return true;
        }
        if (core.lost.contains(primary.id())) {
            // The operator who has declared that chooses the successor.
            return false;
        }
        if (core.records.isMember()) {
            // A member has every committed write, however old its data is.
            return primary.isFailed()
                    && !core.myself().has(NodeFlags.NO_FAILOVER)
                    && (primary.header.nominatedUs || !isJustBack());
        }
        return primary.isFailed()
                && !core.myself().has(NodeFlags.NO_FAILOVER)
                && core.position().hasHistory()
                && (primary.header.nominatedUs || (dataIsFresh(primary) && !isJustBack()));
    }

    /// Notes when replication from a failed primary resumes, or starts for the first time. A
    /// replica that was down during a failover learns of the winner when the winner comes back. The
    /// replica then lacks all of the winner's writes, and does not know its siblings yet.
    private void watchReturn(Node primary) {
        boolean up = core.status.link() == HostStatus.Link.UP;
        if (!primary.isFailed()) {
            backSinceMs = NEVER;
        } else if ((up && !linkWasUp) || primary != followed) {
            backSinceMs = core.nowMs;
        }
        linkWasUp = up;
        followed = primary;
    }

    /// {@return whether replication from the failed primary has just resumed, so that the primary
    /// should stay in place}
    ///
    /// A shard that restarts as a whole still counts as failed for a moment when its primary is
    /// there again, and a replica may lack its last writes. If the others cannot hear the primary,
    /// we take its place after all, later.
    private boolean isJustBack() {
        return backSinceMs != NEVER
                && core.nowMs - backSinceMs <= BACK_TIMEOUTS * core.config.nodeTimeoutMs();
    }

    /// {@return whether our data is recent enough to be promoted
    /// (`cluster-replica-validity-factor`)}
    private boolean dataIsFresh(Node primary) {
        HostStatus status = core.status;

        int factor = core.config.replicaValidityFactor();
        if (factor == 0) {
            return true;
        }
        if (catchUp.isBehind() || !primary.id().equals(status.primary())) {
            return false;
        }
        long ageMs = core.nowMs - status.sinceMs();
        if (ageMs > core.config.nodeTimeoutMs()) {
            ageMs -= core.config.nodeTimeoutMs();
        }
        return ageMs
                <= core.config.replicaPingPeriodSeconds() * 1000L
                        + core.config.nodeTimeoutMs() * factor;
    }

    /// As soon as the primary is suspected, its replicas exchange their replication offsets.
    private void askSiblings(Node primary) {
        if (!primary.has(NodeFlags.PFAIL | NodeFlags.FAIL)) {
            siblingsAsked = false;
            return;
        }
        if (siblingsAsked) {
            return;
        }
        siblingsAsked = true;
        for (Node sibling : primary.replicas) {
            if (!sibling.isMyself()) {
                heartbeats.announce(sibling);
                if (sibling.pings.pingSentMs == 0) {
                    heartbeats.ping(sibling);
                }
            }
        }
    }

    private Standing standing(Node primary) {
        if (primary.header.nominatedUs) {
            return new Standing(0, true);
        }
        Node myself = core.myself();
        int ahead = 0;
        boolean proven = true;
        for (Node sibling : primary.replicas) {
            if (sibling.isMyself()
                    || sibling.has(NodeFlags.NO_FAILOVER | NodeFlags.FAIL)
                    || (core.records.isLossless() && !sibling.header.isInSync)) {
                continue;
            }
            if (asksBefore(sibling, myself)) {
                ahead++;
            }
            proven &= sibling.header.offsetReceivedMs >= primary.failure.downSinceMs;
        }
        return new Standing(ahead, proven && ahead == 0);
    }

    private boolean asksBefore(Node one, Node other) {
        boolean byPriority = allAnnouncePriorities();
        return candidate(one, byPriority).isAheadOf(candidate(other, byPriority));
    }

    private Candidate candidate(Node node, boolean byPriority) {
        return new Candidate(
                node.isMyself() ? core.position() : node.position(),
                byPriority ? node.details.endpoints.offerOrUsual().priority() : 0,
                node.id());
    }

    /// Redis, and a replica without a primary port, announce no priority. If two disagreed on the order, each would refuse the other its vote.
    private boolean allAnnouncePriorities() {
        Node primary = core.myself().primary;
        return primary != null
                && primary.replicas.stream()
                        .allMatch(node ->
                                node.details.endpoints.offer() != null
                                        || node.has(NodeFlags.PFAIL | NodeFlags.FAIL));
    }

    /// {@return how many other failed primaries have replicas that ask before us}
    private int turn(Node primary) {
        int before = 0;
        for (Node node : core.table.nodes()) {
            if (node.leadsSlots()
                    && node.isFailed()
                    && node.workingReplicas() > 0
                    && node.compareTo(primary) < 0) {
                before++;
            }
        }
        return before;
    }

    private long turnMs() {
        return Math.max(TURN_MS_MIN, core.config.nodeTimeoutMs() / 20);
    }

    private void schedule(Node primary, boolean manualNow) {
        phase = Phase.SCHEDULED;
        contested = false;
        manual = manualNow;
        votes.clear();
        attempts++;
        rank = 0;
        startMs = core.nowMs;
        if (!manual) {
            Standing standing = standing(primary);
            rank = standing.rank();
            notifySiblingsAhead(primary);
            startMs +=
                    standing.proven()
                            ? turn(primary) * turnMs()
                            : DELAY_MS
                                    + core.random.nextInt(DELAY_JITTER_MS)
                                    + rank * RANK_DELAY_MS;
            for (Node sibling : primary.replicas) {
                if (!sibling.isMyself()) {
                    heartbeats.announce(sibling);
                }
            }
            core.info(
                    "failover scheduled primary="
                            + primary.id()
                            + " inMs="
                            + (startMs - core.nowMs)
                            + " rank="
                            + rank
                            + " proven="
                            + standing.proven());
        }
    }

    /// A sibling that has restarted may not know yet that the primary has failed, and would lose
    /// its head start.
    private void notifySiblingsAhead(Node primary) {
        for (Node sibling : primary.replicas) {
            if (!sibling.isMyself() && sibling.position().isAheadOf(core.position())) {
                core.outbox.send(sibling.links.outbound, new Fail(headers.header(), primary.id()));
            }
        }
    }

    private void adjust(Node primary) {
        if (manual) {
            return;
        }
        Standing standing = standing(primary);
        if (standing.proven()) {
            startMs = Math.min(startMs, core.nowMs + turn(primary) * turnMs());
        } else if (standing.rank() != rank) {
            notifySiblingsAhead(primary);
            long movedMs = startMs + (standing.rank() - rank) * RANK_DELAY_MS;
            // When a sibling drops out, those that are still ahead keep their head start.
            startMs =
                    Math.max(
                            movedMs,
                            Math.min(startMs, core.nowMs + standing.rank() * RANK_DELAY_MS));
        }
        rank = standing.rank();
        if (core.nowMs - startMs > core.config.electionTimeoutMs()) {
            // We were frozen, and what we knew is out of date.
            expire(core.nowMs);
        }
    }

    private void request(Node primary) {
        // The target of a slot migration may still claim slots of ours, and must lose then (ADR
        // 21).
        long step = core.status.movingSlots() ? 2 * ClusterCommand.TakeSlots.EPOCHS_AHEAD : 1;
        core.table.raiseCurrentEpoch(core.table.currentEpoch() + step);
        epoch = core.table.currentEpoch();
        decidedMs = core.nowMs;
        requestedMs = NOT_YET;
        phase = Phase.REQUESTED;
        voteTimeoutMs = manual ? shortTimeoutMs() : retryMs();
        epochSave = core.outbox.saves.syncPromise();
        core.outbox.changed();
        var header = headers.header();
        if (!manual && core.nowMs - primary.failure.failedAtMs <= core.config.nodeTimeoutMs() / 2) {
            // A voter may not know yet that the primary has failed; this arrives before
            // the request, on the same link. Do not repeat an old verdict: a voter that has cleared
            // it had a reason, and two candidates would keep a healthy primary failed for ever.
            core.outbox.broadcast(core.table, new Fail(header, primary.id()));
        }
        ownRequest = manual ? header.withMessageFlags(MessageFlags.FORCE_ACK) : header;
        core.outbox.broadcast(core.table, new FailoverAuthRequest(ownRequest));
        core.info(
                "failover votes requested primary="
                        + primary.id()
                        + " epoch="
                        + epoch
                        + " attempt="
                        + attempts);
    }

    private void count() {
        if (!core.outbox.saves.hasEnded(epochSave)) {
            return;
        }
        if (requestedMs == NOT_YET) {
            // Waiting starts here, so that a slow disk does not use up the voters' time.
            requestedMs = core.nowMs;
        }
        addOwnVote();
        // Check the time first: votes that waited in a socket while we were frozen no longer count.
        // Votes that are late because of slow disks do, because their voters are still bound by
        // them.
        if (isInTime() && votes.size() >= core.voters.quorum()) {
            core.info("failover won epoch=" + epoch + " votes=" + votes.size());
            if (core.records.mine() == null) {
                promote(null);
            } else {
                phase = Phase.VOTED;
                // Unless the failover is forced, the voters have waited for the end of the
                // primary's lease.
                NodeId replaced = manual || incumbent == null ? null : incumbent.id();
                terms.claim(
                        new Terms.Claim(
                                Terms.Purpose.ELECTION, replaced, List.of(), this::promote));
            }
        } else if (core.nowMs - requestedMs > voteTimeoutMs) {
            expire(requestedMs);
        }
    }

    /// Our own vote comes last, when it decides. Until then a better sibling can still get it.
    private void addOwnVote() {
        if (ownRequest != null
                && core.voters.contains(core.myself())
                && votes.size() + 1 == core.voters.quorum()
                && isInTime()
                && voting.voteForMyself(ownRequest)) {
            ownRequest = null;
            votes.add(core.myself().id());
        }
    }

    private boolean isInTime() {
        return core.nowMs - decidedMs <= core.config.electionTimeoutMs();
    }

    private void promote(@Nullable ShardRecord record) {
        long won = epoch;
        reset();
        roles.promote(won, record);
    }

    private long shortTimeoutMs() {
        return MANUAL_RETRY_MS + core.random.nextInt((int) MANUAL_RETRY_MS);
    }

    private long retryMs() {
        return Math.max(RETRY_MS_MIN, core.config.nodeTimeoutMs() / 2);
    }

    private void expire(long sinceMs) {
        core.info("failover attempt expired epoch=" + epoch + " votes=" + votes.size());
        phase = Phase.IDLE;
        boolean split =
                !votes.isEmpty() && core.nowMs - betterAskedMs <= core.config.electionTimeoutMs();
        votes.clear();
        if (split) {
            // Our voters refuse the better sibling for two node timeouts after each first vote for
            // us. Let that pass, and its next attempt.
            attempts = 0;
            retryMs = core.nowMs + 3 * core.config.electionTimeoutMs();
        } else if (contested) {
            attempts--;
            retryMs = core.nowMs;
        } else if (attempts < QUICK_ATTEMPTS_MAX) {
            retryMs = core.nowMs + core.random.nextInt((int) retryMs());
        } else {
            attempts = 0;
            retryMs = sinceMs + 2 * core.config.electionTimeoutMs();
        }
    }
}
