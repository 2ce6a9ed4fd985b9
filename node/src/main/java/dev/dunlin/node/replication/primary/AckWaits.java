// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Clients blocked in WAIT and WAITAOF. Each waits until enough replicas, or enough disks, have reached an
/// offset, or until its timeout.
///
/// Thread: the node's loop. The number of waits is bounded by the number of connections.
public final class AckWaits {
    /// A deadline that never comes (WAIT with timeout 0).
    public static final long NEVER = Long.MAX_VALUE;

    /// What a client waits for.
    @FunctionalInterface
    public interface Goal {
        /// {@return whether the goal is reached}
        boolean isReached(ReplicaAcks acks);
    }

    /// One blocked client.
    public static final class Wait {
        private final Goal goal;
        private final long deadlineMs;
        private final Runnable onDone;

        private Wait(Goal goal, long deadlineMs, Runnable onDone) {
            this.goal = goal;
            this.deadlineMs = deadlineMs;
            this.onDone = onDone;
        }
    }

    private final Set<Wait> waits = new LinkedHashSet<>();

    /// Blocks a client.
    ///
    /// @param onDone called when the wait is over, whether or not the goal was reached
    /// @return a handle for [#cancel]
    public Wait add(Goal goal, long deadlineMs, Runnable onDone) {
        Wait wait = new Wait(goal, deadlineMs, onDone);
        waits.add(wait);
        return wait;
    }

    /// Drops a wait without calling its `onDone`, such as when the client has disconnected.
    public void cancel(Wait wait) {
        waits.remove(wait);
    }

    /// {@return whether no client is waiting}
    public boolean isEmpty() {
        return waits.isEmpty();
    }

    /// Ends the waits whose goal is reached or whose deadline has passed. Called after ACKs, and about every
    /// 100 ms for the deadlines.
    public void check(ReplicaAcks acks, long steadyMs) {
        if (waits.isEmpty()) {
            return;
        }
        List<Wait> done = new ArrayList<>();
        for (Wait wait : waits) {
            if (steadyMs >= wait.deadlineMs || wait.goal.isReached(acks)) {
                done.add(wait);
            }
        }
        done.forEach(waits::remove);
        for (Wait wait : done) {
            wait.onDone.run();
        }
    }

    /// Drops all waits without calling `onDone`: the node has become a replica, and the server unblocks
    /// these clients with an error.
    public void cancelAll() {
        waits.clear();
    }
}
