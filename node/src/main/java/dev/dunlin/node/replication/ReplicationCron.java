// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

import dev.dunlin.node.replication.primary.ReplicaProgress;
import dev.dunlin.node.replication.sync.LinkState;
import dev.dunlin.node.replication.sync.ReplicationConfig;
import java.util.ArrayList;
import java.util.List;

/// Decides which periodic replication tasks are due. Called about ten times a second; usually
/// nothing is due.
///
/// Both sides have a heartbeat of one second. A primary sends newlines to replicas that wait for a
/// snapshot, appends a PING to the stream every `repl-ping-replica-period`, and drops replicas that
/// were silent for `repl-timeout`. A replica sends its offset, or newlines while it loads or waits,
/// and drops the link when the primary is silent.
///
/// Thread: none of its own.
public final class ReplicationCron {
    private static final long BEAT_MS = 1000;

    /// A replica that has waited this long sends newlines. If the primary's end of the connection
    /// is gone, they cause a reset. Otherwise the replica would wait for `repl-timeout` before it
    /// reconnects.
    private static final long PROBE_AFTER_MS = 2000;

    /// Something to do.
    public sealed interface Duty {
        /// Append a PING to the stream.
        record Ping() implements Duty {}

        /// Send a newline to a replica that waits. It does not count in the offset.
        record KeepAlive(ReplicaProgress replica) implements Duty {}

        /// Close the connection of a silent replica.
        record DropReplica(ReplicaProgress replica) implements Duty {}

        /// Drop the backlog and take a new replication id, because no replica has been attached for a long time.
        record DropBacklog() implements Duty {}

        /// Open the link.
        record Connect() implements Duty {}

        /// Tell the primary our offset.
        record SendAck() implements Duty {}

        /// Send a newline to the primary, which ignores it.
        record SendKeepAlive() implements Duty {}

        /// Close the link and connect again: the primary is silent.
        record DropLink() implements Duty {}
    }

    /// What the rules look at.
    ///
    /// @param primary whether this node is a primary, not a replica with sub-replicas
    /// @param writesPaused whether a failover holds back writes: then the stream must not advance
    /// @param backlogActive whether a backlog exists
    /// @param replicas attached replicas
    /// @param link state of our own link
    /// @param linkHeardMs when we last heard from the primary
    public record View(
            boolean primary,
            boolean writesPaused,
            boolean backlogActive,
            List<ReplicaProgress> replicas,
            LinkState link,
            long linkHeardMs) {}

    private long nextBeatMs = Long.MIN_VALUE;
    private long lastPingMs;
    private long lastReplicaMs;
    private boolean started;

    /// {@return what is due at `steadyMs`, to be done in this order}
    public List<Duty> tick(long steadyMs, ReplicationConfig config, View view) {
        if (!started) {
            started = true;
            lastPingMs = steadyMs;
            lastReplicaMs = steadyMs;
        }
        if (!view.replicas().isEmpty()) {
            lastReplicaMs = steadyMs;
        }
        List<Duty> duties = new ArrayList<>();
        linkTimeout(steadyMs, config, view, duties);
        if (steadyMs < nextBeatMs) {
            return duties;
        }
        nextBeatMs = steadyMs + BEAT_MS;
        linkBeat(steadyMs, view, duties);
        ping(steadyMs, config, view, duties);
        replicaBeat(steadyMs, config, view, duties);
        backlog(steadyMs, config, view, duties);
        return duties;
    }

    private static void linkTimeout(
            long steadyMs, ReplicationConfig config, View view, List<Duty> duties) {
        boolean silent = steadyMs - view.linkHeardMs() > config.timeoutMs();
        switch (view.link()) {
            // The handshake has its own timeout, and loading has none.
            case NONE, CONNECT, CONNECTING, HANDSHAKE, LOADING -> {}
            case TRANSFER, CONNECTED -> {
                if (silent) {
                    duties.add(new Duty.DropLink());
                }
            }
        }
    }

    private static void linkBeat(long steadyMs, View view, List<Duty> duties) {
        switch (view.link()) {
            case CONNECT -> duties.add(new Duty.Connect());
            case LOADING -> duties.add(new Duty.SendKeepAlive());
            case CONNECTED -> duties.add(new Duty.SendAck());
            case HANDSHAKE, TRANSFER -> {
                if (steadyMs - view.linkHeardMs() >= PROBE_AFTER_MS) {
                    duties.add(new Duty.SendKeepAlive());
                }
            }
            case NONE, CONNECTING -> {}
        }
    }

    private void ping(long steadyMs, ReplicationConfig config, View view, List<Duty> duties) {
        // A replica forwards its primary's PINGs and never adds one.
        if (steadyMs - lastPingMs < config.pingPeriodMs()) {
            return;
        }
        lastPingMs = steadyMs;
        if (view.primary() && !view.writesPaused() && !view.replicas().isEmpty()) {
            duties.add(new Duty.Ping());
        }
    }

    private static void replicaBeat(
            long steadyMs, ReplicationConfig config, View view, List<Duty> duties) {
        for (ReplicaProgress replica : view.replicas()) {
            boolean silent = replica.lagMs(steadyMs) > config.timeoutMs();
            switch (replica.state()) {
                case WAIT_SNAPSHOT -> duties.add(new Duty.KeepAlive(replica));
                case SEND_SNAPSHOT, AWAIT_ACK -> {
                    if (silent) {
                        duties.add(new Duty.DropReplica(replica));
                    }
                }
                case ONLINE -> {
                    if (silent && replica.sendsAcks()) {
                        duties.add(new Duty.DropReplica(replica));
                    }
                }
            }
        }
    }

    private void backlog(long steadyMs, ReplicationConfig config, View view, List<Duty> duties) {
        boolean forgotten =
                config.backlogTtlMs() > 0
                        && view.replicas().isEmpty()
                        && steadyMs - lastReplicaMs > config.backlogTtlMs();
        // A replica keeps its backlog, so that it can serve its siblings when it is promoted.
        if (view.primary() && view.backlogActive() && forgotten) {
            duties.add(new Duty.DropBacklog());
        }
    }
}
