// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication;

/// Decides how much of the log replicas may make the node keep before writes have to wait, and which
/// replicas are dropped instead.
///
/// ```
/// part of the output buffer limit      0 ........ 1/8 ................ 5/8 ........ 3/4 ........ 7/8 .... 1
/// receiving the data set                           |-- with progress --|
/// loading the data set                                                 |-- slower and slower --|
/// following the stream                                                            |                       dropped
/// ```
///
/// Redis drops a replica that lags too much. If clients write faster than the replica can follow,
/// it never gets in sync, because every attempt ends the same way. Here such clients wait
/// occasionally instead. The node keeps more and more while the data set is being sent and loaded,
/// so writes slow down for that time instead of running at full speed and then stopping.
///
/// Writes do not wait for a replica that makes no progress.
final class ReplicaRoom {
    /// A replica shows every second that it is alive. The limit is short because clients wait meanwhile, and some
    /// of them give up after 2 s.
    private static final long SILENT_MS_MAX = 3_000;

    /// A replica that is alive but accepts nothing may have a disk that hangs.
    private static final long IDLE_MS_MAX = 10_000;

    private static final double FOLLOWING = 3.0 / 4;
    private static final double SENDING_FIRST = 1.0 / 8;
    private static final double SENDING_LAST = 5.0 / 8;
    private static final double LOADING_LAST = 7.0 / 8;

    private ReplicaRoom() {}

    /// {@return the part of the replica's output buffer limit at which writes start to wait, from 0 to 1}
    ///
    /// @param sent part of the data set that was sent, from 0 to 1; only used while it is being sent
    static double share(ReplicaProgress replica, double sent, long steadyMs) {
        return switch (replica.state()) {
            case WAIT_SNAPSHOT -> SENDING_FIRST;
            case SEND_SNAPSHOT -> SENDING_FIRST + (SENDING_LAST - SENDING_FIRST) * sent;
            case AWAIT_ACK -> loading(replica, steadyMs);
            case ONLINE -> replica.isLoading() ? loading(replica, steadyMs) : FOLLOWING;
        };
    }

    /// {@return how far a follower may lag} It loses its place in the log before writes would wait for it.
    static LogReaderLimit ofFollower(LogReaderLimit ofReplica) {
        return new LogReaderLimit(
                Math.max(1, (long) (ofReplica.hardBytes() * SENDING_FIRST / 2)), 0, 0);
    }

    /// How long loading takes is unknown; sending took about as long. So the result grows ever more
    /// slowly, and there is always some room left.
    private static double loading(ReplicaProgress replica, long steadyMs) {
        double expectedMs = Math.max(1, replica.transferMs());
        double spentMs = Math.max(0, steadyMs - replica.stateSinceMs());
        return SENDING_LAST + (LOADING_LAST - SENDING_LAST) * spentMs / (spentMs + expectedMs);
    }

    /// {@return whether the replica makes no progress, so that writes should not wait for it}
    static boolean isStalled(ReplicaProgress replica, long steadyMs) {
        long idleMs = steadyMs - replica.tookMs();
        if (Math.min(idleMs, replica.lagMs(steadyMs)) > SILENT_MS_MAX) {
            return true;
        }
        return switch (replica.state()) {
            case WAIT_SNAPSHOT, AWAIT_ACK -> false;
            case SEND_SNAPSHOT -> idleMs > SILENT_MS_MAX;
            case ONLINE -> !replica.isLoading() && idleMs > IDLE_MS_MAX;
        };
    }
}
