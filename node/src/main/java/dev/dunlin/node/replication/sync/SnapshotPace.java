// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.sync;

/// Decides how much of the loop's time a snapshot may take: all of it while the loop has nothing else to do, and half of it, in
/// small slices, while it serves clients.
///
/// The loop returns to the snapshot in each of its turns. How long it was away shows whether it had other work. While it has,
/// a slice takes about as long as that work did, and after each slice the other work gets as much time as the slice took. After a
/// turn without other work the snapshot continues at once.
///
/// Code that is not compiled yet is many times slower. So a slice is also limited in time, by the speed of the last one, and the
/// first slice is short.
///
/// Pure: the caller passes in times of a monotonic clock. Thread: the owner's.
public final class SnapshotPace {
    /// Size of a slice when nothing else is waiting.
    public static final int SLICE_BYTES = 64 << 10;

    /// The usual slice between two short batches of commands, about a tenth of a millisecond of work.
    static final int BUSY_SLICE_BYTES = 16 << 10;

    /// The first slice, and the smallest however slow the last one was.
    static final int SLOW_SLICE_BYTES = 2 << 10;

    /// How long a slice should take at most.
    static final long SLICE_NS_MAX = 1_000_000;

    /// Polling sockets that have no data takes less than this.
    static final long IDLE_NS = 25_000;

    /// For this long after the last command, clients may be about to send the next one.
    static final long BUSY_NS = 2_000_000;

    private long beganNs;
    private long leftNs;
    private long busyUntilNs;
    private long owedNs;
    private int sliceBytes;

    /// The speed of the last slice.
    private double bytesPerNs;

    public SnapshotPace(long nowNs) {
        leftNs = nowNs;
        busyUntilNs = nowNs;
    }

    /// The loop has returned to the snapshot.
    ///
    /// @return size in bytes of the slice that it may take now, followed by a call of [#end]; 0 when other work comes first
    public int begin(long nowNs) {
        beganNs = nowNs;
        long awayNs = nowNs - leftNs;
        leftNs = nowNs;
        if (awayNs < IDLE_NS) {
            owedNs = 0;
        } else {
            owedNs -= awayNs;
            busyUntilNs = nowNs + BUSY_NS;
        }
        if (owedNs > 0) {
            return 0;
        }
        int wantedBytes =
                nowNs - busyUntilNs < 0
                        ? Math.clamp((long) (awayNs * bytesPerNs), BUSY_SLICE_BYTES, SLICE_BYTES)
                        : SLICE_BYTES;
        sliceBytes = Math.clamp((long) (SLICE_NS_MAX * bytesPerNs), SLOW_SLICE_BYTES, wantedBytes);
        return sliceBytes;
    }

    /// The slice was taken.
    public void end(long nowNs) {
        owedNs = nowNs - beganNs;
        bytesPerNs = (double) sliceBytes / Math.max(1, owedNs);
        leftNs = nowNs;
    }
}
