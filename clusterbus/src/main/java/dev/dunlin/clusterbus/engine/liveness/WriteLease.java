// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine.liveness;

import dev.dunlin.clusterbus.engine.EngineConfig;
import dev.dunlin.clusterbus.engine.state.Core;
import dev.dunlin.clusterbus.engine.state.Node;
import dev.dunlin.clusterbus.model.WriteLeaseView;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides until when this primary may serve.
///
/// A Redis primary that has lost the majority keeps serving for about a node timeout, until it
/// notices, and one that wakes up from a freeze serves at once. Writes that it acknowledges then
/// are lost. Here a primary serves only while a majority of the `Voters`, itself
/// included, has answered its pings, each answer counting for [EngineConfig#leaseMs] from the
/// moment its ping was **sent**. [LeaseGrants] is what the other nodes promise with such an answer,
/// so a failover that Dunlin nodes voted for cannot finish before the lease of the old primary has
/// run out. With Redis nodes as voters the lease still limits how long an isolated or frozen
/// primary serves, but they promise nothing.
///
/// Legal transitions: `lapsed -> held` with enough confirmations, `held -> held` with each further
/// one, `held -> lapsed` by time alone, by a freeze, or by voting for our own replacement. After a
/// lapse, an answer with a later epoch than the last one we served under is held back until it is
/// clear that the epoch was not for our slots. That is clear when each replica that we had has
/// confirmed that it still follows us. It is also assumed after a period of contact with the
/// majority, in which a new owner would have been announced. A replica that stays silent may have
/// won an election without announcing it. In that case we take a newer epoch, because otherwise its
/// old data would replace ours when it returns. After a restart every epoch counts as unexplained.
///
/// A primary has an unlimited lease when there is no other voter, as in a cluster that is just
/// being set up. Two primaries need each other, as in Redis, where the loss of either makes the
/// cluster fail. A primary without a replica cannot be replaced, so its lease lasts until that
/// happens ([EngineConfig#aloneMs]): a peer that is away for less than a node timeout does not stop
/// it. This applies only to pings that were sent while it had no replica: a replica that has left
/// may have been elected, and we may be the last to hear of it.
public final class WriteLease {
    private static final long NEVER = Long.MAX_VALUE;

    /// An epoch before all others.
    public static final long NO_EPOCH = -1;

    /// How long the announcement of a new owner may take if the majority consists of Dunlin nodes,
    /// which confirm nothing while their votes can still win.
    private static final long NEWS_MS_MAX = 1000;

    private final Core core;

    /// Pings sent before this confirm nothing.
    private long notBeforeMs;

    private boolean held;
    private WriteLeaseView view = WriteLeaseView.NONE;

    /// currentEpoch when the lease was last held.
    private long epochServed;

    /// Since when a majority answers, but with epochs we cannot explain; 0 when it does not.
    private long contactSinceMs;

    /// Our replicas when the lease lapsed. One that has left since may have taken our place.
    private List<Node> replicasAtLapse;

    /// Since when we have had no replica, [#NEVER] while we have one.
    private long aloneSinceMs = NEVER;

    /// Whether a replica may have been elected since the lease was last held under our configEpoch.
    private boolean mayBeReplaced = true;

    private boolean newEpochDue;

    /// The table's revision and the settings at the last [#settle].
    private long settledRevision = -1;

    private @Nullable EngineConfig settledConfig;

    public WriteLease(Core core) {
        this.core = core;
        this.replicasAtLapse = List.copyOf(core.myself().replicas);
        this.epochServed = replicasAtLapse.isEmpty() ? core.table.currentEpoch() : NO_EPOCH;
    }

    public WriteLeaseView view() {
        return view;
    }

    public boolean held() {
        return held;
    }

    /// {@return whether this is a primary whose clients wait for the answers of others}
    public boolean isAwaited() {
        return !held && core.myself().isPrimary() && !core.outbox.muted();
    }

    /// Call this first in every step: the event may already belong to a time after the lapse.
    public void observeTime() {
        if (held && !view.validAt(core.nowMs)) {
            lapse();
            core.warn("write lease lapsed validUntil=" + view.validUntilMs());
            core.outbox.changed();
        }
    }

    /// Ends the lease, after a freeze or after a vote for our replacement. Only answers to pings
    /// sent from now on count.
    public void restart() {
        countFromNow();
        lapse();
        recompute();
    }

    /// Ends the lease, because a replica may have been elected in any epoch after `epoch`.
    public void doubt(long epoch) {
        epochServed = Math.min(epochServed, epoch);
        mayBeReplaced = true;
        contactSinceMs = 0;
        restart();
    }

    /// {@return whether we must take a new configEpoch before we serve, because a silent replica
    /// may have been elected}
    public boolean needsNewEpoch() {
        return newEpochDue;
    }

    /// {@return whether the lease waits for `replica` to answer a ping that has not been sent yet}
    boolean awaitsAnswerOf(Node replica) {
        return !held && replica.pings.lastPingMs < contactSinceMs;
    }

    /// We have just become a primary, or taken a new configEpoch. Only answers to pings sent from
    /// now on count, because voters get our new claims before these pings.
    public void underNewEpoch() {
        countFromNow();
        epochServed = core.table.currentEpoch();

        replicasAtLapse = List.of();
        mayBeReplaced = false;
        newEpochDue = false;
        contactSinceMs = 0;
        held = false;
        recompute();
    }

    /// A ping may have been sent, and even answered, earlier in this very millisecond.
    private void countFromNow() {
        notBeforeMs = core.nowMs;
        for (Node node : core.table.nodes()) {
            node.lease.confirmedSentMs = 0;
            node.lease.answeredSentMs = 0;
            if (node.links.outbound != null) {
                node.links.outbound.voidPings();
            }
        }
    }

    private void lapse() {
        if (held) {
            held = false;
            mayBeReplaced = true;
            replicasAtLapse = List.copyOf(core.myself().replicas);
            contactSinceMs = 0;
        }
    }

    /// A node answered our ping that was sent at `sentMs`.
    ///
    /// @param epoch currentEpoch in its answer
    /// @param heldFailed whether the answer says that we have failed
    public void answered(Node node, long sentMs, long epoch, boolean heldFailed) {
        if (sentMs < notBeforeMs || heldFailed) {
            return;
        }
        node.lease.answeredSentMs = Math.max(node.lease.answeredSentMs, sentMs);
        if (core.voters.contains(node) && (held || epoch <= epochServed)) {
            node.lease.confirmedSentMs = Math.max(node.lease.confirmedSentMs, sentMs);
        }
    }

    /// Recomputes the lease from the confirmations.
    public void settle() {
        if (!mayWaitForTick()) {
            recompute();
        }
    }

    private void recompute() {
        settledRevision = core.table.revision();
        settledConfig = core.config;
        if (!isAlone()) {
            aloneSinceMs = NEVER;
        } else if (aloneSinceMs == NEVER) {
            aloneSinceMs = core.nowMs;
        }
        WriteLeaseView next = decide();
        if (next.equals(view)) {
            return;
        }
        // No client waits for a lease that only gets longer in good time, so the data loop may
        // sleep.
        if (next.validUntilMs() > view.validUntilMs() && hasTimeLeft()) {
            core.outbox.refreshTimes();
        } else {
            core.outbox.changed();
        }
        view = next;
    }

    private boolean hasTimeLeft() {
        return view.validAt(core.nowMs + core.config.leaseMs() / 3);
    }

    /// {@return whether the lease could only begin or get longer, and does not end before the next tick}
    @SuppressWarnings("ReferenceEquality") // A change of the settings is a new object.
    private boolean mayWaitForTick() {
        return !core.isFullStep()
                && settledRevision == core.table.revision()
                && settledConfig == core.config
                && (!held || hasTimeLeft());
    }

    /// Right after an election, the siblings and the old primary have not said yet that they follow
    /// us.
    private boolean isAlone() {
        Node myself = core.myself();
        if (!myself.isPrimary() || !myself.replicas.isEmpty()) {
            return false;
        }
        for (Node peer : core.table.shardPeers()) {
            if (!peer.isPrimary() || !peer.isFailed()) {
                return false;
            }
        }
        return true;
    }

    private WriteLeaseView decide() {
        if (!core.myself().isPrimary() || core.outbox.muted()) {
            held = false;
            return WriteLeaseView.NONE;
        }
        int others = core.voters.count() - (core.voters.contains(core.myself()) ? 1 : 0);
        int needed = (others + 1) / 2;
        if (needed == 0) {
            hold();
            return WriteLeaseView.UNLIMITED;
        }
        if (!held) {
            resolve(others, needed);
        }
        long sinceMs = nthNewest(others, needed, false);
        var next = new WriteLeaseView(sinceMs + lengthMs(sinceMs), sinceMs);
        if (next.validAt(core.nowMs)) {
            hold();
            return next;
        }
        if (held && view.equals(WriteLeaseView.UNLIMITED)) {
            // Other primaries have just got slots, so we need their answers from now on.
            // Serve for one more lease until they arrive.
            return new WriteLeaseView(core.nowMs + core.config.leaseMs(), core.nowMs);
        }
        return held ? withoutExcess() : WriteLeaseView.NONE;
    }

    private long lengthMs(long sinceMs) {
        return sinceMs >= aloneSinceMs ? core.config.aloneMs() : core.config.leaseMs();
    }

    /// {@return the lease that we have, but no longer than it may be now that there is a replica}
    private WriteLeaseView withoutExcess() {
        long sinceMs = view.confirmedSinceMs();
        long untilMs = Math.min(view.validUntilMs(), sinceMs + lengthMs(sinceMs));
        return new WriteLeaseView(untilMs, sinceMs);
    }

    private void hold() {
        held = true;
        epochServed = core.table.currentEpoch();
        contactSinceMs = 0;
    }

    /// Counts answers that were held back as soon as the epochs in them are explained.
    private void resolve(int others, int needed) {
        long answeredMs = nthNewest(others, needed, true);
        boolean contact = answeredMs + core.config.leaseMs() > core.nowMs;
        if (!contact) {
            contactSinceMs = 0;
            return;
        }
        if (contactSinceMs == 0) {
            contactSinceMs = core.nowMs;
        }
        if (!replicasStillFollow()) {
            boolean reliable = dunlinAnswers() >= needed;
            long timeoutMs = core.config.nodeTimeoutMs();
            if (core.nowMs - contactSinceMs
                    < (reliable ? Math.min(timeoutMs, NEWS_MS_MAX) : timeoutMs)) {
                return;
            }
            // Other servers answer a primary that has been replaced like any other.
            newEpochDue = reliable && mayBeReplaced && core.myself().leadsSlots();
        }
        for (Node node : core.table.nodes()) {
            if (core.voters.contains(node)) {
                node.lease.confirmedSentMs =
                        Math.max(node.lease.confirmedSentMs, node.lease.answeredSentMs);
            }
        }
        epochServed = core.table.currentEpoch();
    }

    /// {@return how many voters that are Dunlin nodes have answered lately without saying that we
    /// have failed}
    private int dunlinAnswers() {
        int count = 0;
        for (Node node : core.table.nodes()) {
            if (core.voters.contains(node)
                    && node.header.shortLease
                    && node.lease.answeredSentMs + core.config.leaseMs() > core.nowMs) {
                count++;
            }
        }
        return count;
    }

    /// {@return whether all our replicas have answered since the majority has, and none has left.
    /// Only one of them can have been elected in our place, and it would no longer be among them}
    private boolean replicasStillFollow() {
        for (Node replica : replicasAtLapse) {
            if (replica.primary != core.myself()) {
                return false;
            }
        }
        for (Node replica : core.myself().replicas) {
            if (replica.lease.answeredSentMs < contactSinceMs) {
                return false;
            }
        }
        return true;
    }

    private long nthNewest(int others, int needed, boolean answered) {
        var times = new long[others];
        int count = 0;
        for (Node node : core.table.nodes()) {
            if (core.voters.contains(node) && !node.isMyself()) {
                times[count++] = answered ? node.lease.answeredSentMs : node.lease.confirmedSentMs;
            }
        }
        Arrays.sort(times);
        return times[others - needed];
    }
}
