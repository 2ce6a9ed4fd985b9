// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.health;

import dev.dunlin.base.feed.PartnerAnswer;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Answers health checks, such as those of Kubernetes.
///
/// A loop that hangs cannot answer, so another thread checks when it last polled its sockets. "Alive" means
/// only that the loop does that: restarting a node because it is loading its data, or waiting for
/// something, would only make it start over.
///
/// Thread: [#observe] on the node's loop; [#live] and [#ready] may be called from any thread.
public final class NodeHealth {
    /// A loop that has not polled its sockets for this long does not count as alive. One long command can take
    /// that long, so a monitor should ask several times before it acts.
    public static final long STALLED_MS = 5000;

    /// For so long, a node that is otherwise active waits for a follower to ask the other region.
    static final long PARTNER_WAIT_MS = 300_000;

    private final LongSupplier idleMs;
    private final BooleanSupplier standby;
    private volatile @Nullable String obstacle = Readiness.STARTING;
    private volatile boolean hasSlots;
    private volatile @Nullable String partnerObstacle;

    /// When that wait began; -1 if it has not.
    private long waitsSinceMs = -1;

    /// @param idleMs how long the node's loop has not polled its sockets; called on any thread
    /// @param standby whether the cluster is a standby, or was demoted; called on any thread
    public NodeHealth(LongSupplier idleMs, BooleanSupplier standby) {
        this.standby = standby;
        this.idleMs = idleMs;
    }

    /// Records the state of the node. Called on every tick.
    public void observe(Readiness.Facts facts) {
        hasSlots = facts.cluster() == null || !facts.cluster().myShardSlots().isEmpty();
        String now = Readiness.obstacle(facts);
        if (!Objects.equals(now, obstacle)) {
            obstacle = now;
        }
    }

    /// Records what the other region has answered. Called on every tick.
    ///
    /// @param awaitsRole whether the shard refuses writes for lack of an answer. No timeout ends that wait
    public void observePartner(PartnerAnswer answer, boolean awaitsRole, long steadyMs) {
        if (answer != PartnerAnswer.NOT_ASKED) {
            waitsSinceMs = -1;
        } else if (waitsSinceMs < 0 && obstacle == null && hasSlots) {
            waitsSinceMs = steadyMs;
        }
        boolean overdue = waitsSinceMs >= 0 && steadyMs - waitsSinceMs >= PARTNER_WAIT_MS;
        partnerObstacle =
                switch (answer) {
                    case NOT_ASKED ->
                            overdue && !awaitsRole
                                    ? null
                                    : "no follower has asked the other cluster for its role yet";
                    case HAS_DATA -> "the cluster has no role, and the other one has the data";
                    case UNREACHED ->
                            awaitsRole
                                    ? "the cluster has no role, and the other one does not answer"
                                    : null;
                    case CLEAR, ENDED -> null;
                };
    }

    public HttpPort.Answer live() {
        long stalledMs = idleMs.getAsLong();
        return stalledMs < STALLED_MS
                ? HttpPort.Answer.ok("alive")
                : HttpPort.Answer.unavailable(
                        "the node has been busy with one thing for " + stalledMs / 1000 + " s");
    }

    public HttpPort.Answer ready() {
        HttpPort.Answer alive = live();
        String reason = obstacle;
        if (!alive.isOk()) {
            return alive;
        }
        return reason == null ? HttpPort.Answer.ok("ready") : HttpPort.Answer.unavailable(reason);
    }

    /// {@return whether clients that write should be sent to this node's cluster} A node without slots does not know the cluster's role.
    public HttpPort.Answer active() {
        if (standby.getAsBoolean()) {
            return HttpPort.Answer.unavailable("the cluster is not the active one");
        }
        HttpPort.Answer ready = ready();
        if (!ready.isOk()) {
            return ready;
        }
        String reason = partnerObstacle;
        if (hasSlots && reason != null) {
            return HttpPort.Answer.unavailable(reason);
        }
        return hasSlots
                ? HttpPort.Answer.ok("active")
                : HttpPort.Answer.unavailable("the node's shard has no slots");
    }
}
