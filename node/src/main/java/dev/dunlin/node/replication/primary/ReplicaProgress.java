// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import dev.dunlin.base.cluster.NodeId;
import org.jspecify.annotations.Nullable;

/// What a primary knows about one replica: its replication offset, and when it was last heard from.
///
/// Thread: the node's loop.
public final class ReplicaProgress {
    /// The replica has reported no fsynced offset (FACK).
    public static final long NO_OFFSET = -1;

    private final String ip;
    private final int port;
    private final boolean sendsAcks;
    private ReplicaState state;
    private long ackOffset;
    private long fsyncedOffset = NO_OFFSET;
    private long heardMs;
    private boolean loading;
    private long tookMs;
    private @Nullable NodeId node;

    /// @param ip the announced address, or else the one it connects from
    /// @param port the announced listening port, 0 if there is none
    /// @param sendsAcks false for a peer that used SYNC: it never acknowledges, and is not timed out for it
    public ReplicaProgress(
            String ip, int port, boolean sendsAcks, ReplicaState state, long steadyMs) {
        this.ip = ip;
        this.port = port;
        this.sendsAcks = sendsAcks;
        this.state = state;
        this.heardMs = steadyMs;
        this.tookMs = steadyMs;
    }

    /// REPLCONF ACK. An offset lower than the last one is ignored, because what was acknowledged stays acknowledged.
    public void onAck(long offset, long steadyMs) {
        if (loading) {
            // It could not read while it was loading.
            loading = false;
            tookMs = steadyMs;
        }
        ackOffset = Math.max(ackOffset, offset);
        heardMs = steadyMs;
    }

    /// REPLCONF ACK ... FACK: the offset up to which the replica has the stream on disk.
    public void onFsynced(long offset) {
        fsyncedOffset = Math.max(fsyncedOffset, offset);
    }

    /// The replica sent something that shows it is alive, such as the line end of one that is loading.
    public void onHeard(long steadyMs) {
        heardMs = steadyMs;
    }

    /// Its socket accepted bytes of the data set or of the log.
    void onTook(long steadyMs) {
        tookMs = steadyMs;
    }

    /// Enters another state. This counts as hearing from the replica, so that a long transfer does not look like silence.
    public void enter(ReplicaState next, long steadyMs) {
        if (state == ReplicaState.SEND_SNAPSHOT) {
            loading = sendsAcks;
        }
        state = next;
        tookMs = steadyMs;
        heardMs = steadyMs;
    }

    /// {@return the state of the replica}
    public ReplicaState state() {
        return state;
    }

    /// {@return when its socket last accepted bytes}
    long tookMs() {
        return tookMs;
    }

    /// {@return whether it may still be loading the data set, because it has not acknowledged anything since}
    boolean isLoading() {
        return loading;
    }

    /// {@return the offset it acknowledged last}
    public long ackOffset() {
        return ackOffset;
    }

    /// {@return the offset it has on disk, or [#NO_OFFSET]}
    public long fsyncedOffset() {
        return fsyncedOffset;
    }

    /// {@return time since it was last heard from; INFO's `lag` is this in seconds}
    public long lagMs(long steadyMs) {
        return Math.max(0, steadyMs - heardMs);
    }

    /// {@return the node of the cluster that it is, or null} [MemberMatching] decides that.
    public @Nullable NodeId node() {
        return node;
    }

    public void node(@Nullable NodeId matched) {
        node = matched;
    }

    /// {@return its address}
    public String ip() {
        return ip;
    }

    /// {@return its port for clients}
    public int port() {
        return port;
    }

    /// {@return whether it acknowledges at all}
    public boolean sendsAcks() {
        return sendsAcks;
    }
}
