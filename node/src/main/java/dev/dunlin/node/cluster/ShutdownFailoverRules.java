// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.cluster;

import dev.dunlin.base.cluster.NodeFlags;
import dev.dunlin.base.cluster.NodeId;
import dev.dunlin.clusterbus.model.ClusterView;
import dev.dunlin.clusterbus.model.NodeView;
import dev.dunlin.node.replication.primary.ReplicaProgress;
import dev.dunlin.node.replication.primary.ReplicaState;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// How a primary that is shutting down hands its slots to one of its replicas. Rules only, no I/O.
///
/// ```
/// IDLE -> SYNCING (wait until a replica has all the writes so far) -> ASKING (CLUSTER FAILOVER) -> ASKED -> IDLE: now a replica
///            ^                                                            |                         |
///            +---- the next replica, or none ----- refused, no answer ----+------ no new primary ---+
/// ```
///
/// Writes continue meanwhile; only the failover itself pauses them, for the moment in which the replica takes over.
///
/// Thread: the node's loop.
public final class ShutdownFailoverRules {
    /// How long to wait for a replica that is in sync. One that is in sync says so at once; on the cluster bus that
    /// takes a heartbeat or two.
    public static final long SYNC_MS_MAX = 2500;

    /// How long to wait for the new primary. CLUSTER FAILOVER gives up by itself after five seconds.
    public static final long ROLE_MS_MAX = 5500;

    /// What [#next] tells its caller to do.
    public sealed interface Step {
        record Wait() implements Step {}

        /// Ask this replica to take over, then call [#answered].
        record Ask(NodeView replica) implements Step {}

        /// Another node is the primary now.
        record Done() implements Step {}

        record GiveUp(String reason) implements Step {}
    }

    private static final long NO_SYNC = -1;
    private static final Step WAIT = new Step.Wait();

    private enum State {
        IDLE,
        SYNCING,
        ASKING,
        ASKED
    }

    private final Set<NodeId> tried = new HashSet<>();
    private State state = State.IDLE;
    private long offset;
    private long limitMs;
    private long deadlineMs;

    /// {@return whether this node has anything to hand over}
    static boolean isDue(ClusterView view) {
        return view.isPrimary() && !view.me().slots().isEmpty();
    }

    public boolean isUnderWay() {
        return state != State.IDLE;
    }

    /// @param writtenOffset offset that a replica must have reached to count as in sync
    /// @param untilMs when the node shuts down in any case
    public void begin(long writtenOffset, long steadyMs, long untilMs) {
        tried.clear();
        offset = writtenOffset;
        deadlineMs = untilMs;
        search(steadyMs);
    }

    private void search(long steadyMs) {
        state = State.SYNCING;
        limitMs = steadyMs + SYNC_MS_MAX;
    }

    void end() {
        state = State.IDLE;
    }

    /// Decides what to do next. Called at each tick.
    public Step next(ClusterView view, Collection<ReplicaProgress> replicas, long steadyMs) {
        if (state == State.IDLE) {
            return WAIT;
        }
        if (!isDue(view)) {
            end();
            return new Step.Done();
        }
        if (steadyMs >= deadlineMs) {
            return giveUp("the shutdown timeout has expired");
        }
        if (state == State.ASKED && steadyMs >= limitMs) {
            search(steadyMs);
        }
        return state == State.SYNCING ? choose(view, replicas, steadyMs) : WAIT;
    }

    private Step choose(ClusterView view, Collection<ReplicaProgress> replicas, long steadyMs) {
        NodeView best = null;
        long bestOffset = offset - 1;
        List<NodeView> candidates =
                view.myReplicas().stream()
                        .filter(node ->
                                !node.flags().isFailed()
                                        && !tried.contains(node.id())
                                        && priority(node) != 0
                                        && reached(node, replicas) != NO_SYNC)
                        .toList();
        boolean hope = !candidates.isEmpty();
        // The preferred replicas get the first half of the time to catch up.
        int priorityMax =
                steadyMs < limitMs - SYNC_MS_MAX / 2
                        ? candidates.stream()
                                .mapToInt(ShutdownFailoverRules::priority)
                                .min()
                                .orElse(0)
                        : Integer.MAX_VALUE;
        for (NodeView node : candidates) {
            long reached = reached(node, replicas);
            if (reached > bestOffset && priority(node) <= priorityMax) {
                best = node;
                bestOffset = reached;
            }
        }
        if (best != null) {
            state = State.ASKING;
            return new Step.Ask(best);
        }
        if (hope && steadyMs < limitMs) {
            return WAIT;
        }
        return giveUp(hope ? "no replica is in sync" : "there is no replica that could take over");
    }

    /// {@return the replica's offset, or [#NO_SYNC]} This is the offset that it has acknowledged. A replica that states no node id and
    /// has a translated address may not be matched with its connection. Then its offset on the cluster bus counts, which arrives later.
    private static long reached(NodeView node, Collection<ReplicaProgress> replicas) {
        boolean unmatched = false;
        for (ReplicaProgress replica : replicas) {
            if (node.id().equals(replica.node())) {
                return replica.state() == ReplicaState.ONLINE
                                || replica.state() == ReplicaState.AWAIT_ACK
                        ? replica.ackOffset()
                        : NO_SYNC;
            }
            unmatched |= replica.node() == null && replica.port() != 0;
        }
        return unmatched ? node.offset() : NO_SYNC;
    }

    /// {@return 0 for a replica that takes over only when an operator names it}
    private static int priority(NodeView node) {
        return node.flags().has(NodeFlags.NO_FAILOVER)
                ? 0
                : node.endpoints().offerOrUsual().priority();
    }

    private Step giveUp(String reason) {
        end();
        return new Step.GiveUp(reason);
    }

    /// The replica that was asked has answered.
    ///
    /// @param accepted whether it takes over
    public void answered(NodeId replica, boolean accepted, long steadyMs) {
        if (state != State.ASKING) {
            return;
        }
        tried.add(replica);
        if (accepted) {
            state = State.ASKED;
            limitMs = steadyMs + ROLE_MS_MAX;
        } else {
            search(steadyMs);
        }
    }

    /// {@return for how long the node goes on as a replica after the hand-over} In lossless mode, the new primary waits for a missing member
    /// for a third of the node timeout. Only after that does it drop one at once.
    static long stayMs(ClusterView view, long nodeTimeoutMs) {
        return view.inSync().lossless() ? nodeTimeoutMs * 2 / 5 : 0;
    }
}
