// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

import dev.dunlin.base.cluster.Hosts;
import dev.dunlin.node.replication.primary.ReplicaAcks;
import dev.dunlin.node.replication.primary.ReplicaProgress;
import dev.dunlin.node.replication.primary.ReplicaState;
import dev.dunlin.node.replication.sync.PrimaryAddress;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// FAILOVER of one primary: how it hands its role to a replica that has all of its data. Rules only, no I/O.
///
/// ```
/// NONE -> WAITING_FOR_SYNC -> IN_PROGRESS -> NONE      the target has accepted our PSYNC FAILOVER, and we follow it
///                |                 |
///                +-----------------+-------> NONE      aborted: by an operator, by the time limit, or by the target
/// ```
///
/// Writes are paused until the failover is over, so that there is a fixed offset for the target to reach.
///
/// Thread: the node's loop.
public final class Failover {
    /// The progress of a failover.
    public enum State {
        NONE("no-failover"),
        WAITING_FOR_SYNC("waiting-for-sync"),
        IN_PROGRESS("failover-in-progress");

        private final String infoName;

        State(String infoName) {
            this.infoName = infoName;
        }

        /// {@return the name that INFO's `master_failover_state` shows}
        public String infoName() {
            return infoName;
        }
    }

    /// The arguments of FAILOVER.
    ///
    /// @param target the replica to hand over to, or empty for the first one that is in sync
    /// @param force hand over when the time is up even if the target is not in sync
    /// @param timeoutMs how long to wait for the target to catch up, 0 for no limit
    public record Request(Optional<PrimaryAddress> target, boolean force, long timeoutMs) {}

    /// What [#next] tells its caller to do.
    public sealed interface Step {
        record Wait() implements Step {}

        /// Hand over the role by becoming a replica of `target`.
        record Follow(PrimaryAddress target, boolean synced) implements Step {}

        record GiveUp(String reason) implements Step {}
    }

    private static final Step WAIT = new Step.Wait();

    private State state = State.NONE;
    private Optional<PrimaryAddress> target = Optional.empty();
    private boolean force;
    private long deadlineMs;

    public State state() {
        return state;
    }

    /// {@return whether a failover is in progress}
    public boolean isUnderWay() {
        return state != State.NONE;
    }

    /// {@return the replica that is to take over, if it is known yet}
    public Optional<PrimaryAddress> target() {
        return target;
    }

    /// Starts a failover, if that is possible.
    ///
    /// @param replica whether this node is a replica
    /// @return the error for the client, or empty when the failover has started
    Optional<String> begin(Request request, boolean replica, ReplicaAcks acks, long steadyMs) {
        String refusal = refusal(request, replica, acks);
        if (refusal != null) {
            return Optional.of(refusal);
        }
        state = State.WAITING_FOR_SYNC;
        target = request.target();
        force = request.force();
        deadlineMs =
                request.timeoutMs() == 0
                        ? Long.MAX_VALUE
                        : saturated(steadyMs, request.timeoutMs());
        return Optional.empty();
    }

    private static long saturated(long steadyMs, long timeoutMs) {
        return timeoutMs > Long.MAX_VALUE - steadyMs ? Long.MAX_VALUE : steadyMs + timeoutMs;
    }

    private @Nullable String refusal(Request request, boolean replica, ReplicaAcks acks) {
        if (isUnderWay()) {
            return "FAILOVER already in progress.";
        }
        if (replica) {
            return "FAILOVER is not valid when server is a replica.";
        }
        if (acks.replicas().isEmpty()) {
            return "FAILOVER requires connected replicas.";
        }
        if (request.force() && (request.timeoutMs() == 0 || request.target().isEmpty())) {
            return "FAILOVER with force option requires both a timeout and target HOST and IP.";
        }
        if (request.target().isPresent()) {
            ReplicaProgress wanted = find(request.target().get(), acks);
            if (wanted == null) {
                return "FAILOVER target HOST and PORT is not a replica.";
            }
            if (wanted.state() != ReplicaState.ONLINE) {
                return "FAILOVER target replica is not online.";
            }
        }
        return null;
    }

    private static @Nullable ReplicaProgress find(PrimaryAddress address, ReplicaAcks acks) {
        for (ReplicaProgress replica : acks.replicas()) {
            if (replica.port() == address.port()
                    && Hosts.canonical(replica.ip()).equals(Hosts.canonical(address.host()))) {
                return replica;
            }
        }
        return null;
    }

    /// Checks whether the role can be handed over. Called after each acknowledgement and at each tick.
    Step next(ReplicaAcks acks, long offset, long steadyMs) {
        if (state != State.WAITING_FOR_SYNC) {
            return WAIT;
        }
        if (steadyMs >= deadlineMs) {
            if (!force || target.isEmpty()) {
                return new Step.GiveUp("Replica never caught up before timeout");
            }
            state = State.IN_PROGRESS;
            return new Step.Follow(target.get(), false);
        }
        ReplicaProgress synced = null;
        if (target.isPresent()) {
            ReplicaProgress wanted = find(target.get(), acks);
            synced = wanted != null && isSynced(wanted, offset) ? wanted : null;
        } else {
            for (ReplicaProgress replica : acks.replicas()) {
                synced = synced == null && isSynced(replica, offset) ? replica : synced;
            }
        }
        if (synced == null) {
            return WAIT;
        }
        state = State.IN_PROGRESS;
        var address = new PrimaryAddress(synced.ip(), synced.port());
        target = Optional.of(address);
        return new Step.Follow(address, true);
    }

    private static boolean isSynced(ReplicaProgress replica, long offset) {
        return replica.state() == ReplicaState.ONLINE && replica.ackOffset() == offset;
    }

    /// The failover is over, whether or not it has succeeded.
    void end() {
        state = State.NONE;
        target = Optional.empty();
        force = false;
        deadlineMs = 0;
    }
}
