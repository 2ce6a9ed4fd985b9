// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.clusterbus.engine;

/// Judges over time whether one replica keeps up with its primary (ADR 127).
///
/// The replica owes only what the primary itself has stored, so a disk that pauses for both is not held against it. After a large write it
/// gets more time, because it confirms nothing while it applies that.
///
/// Pure. Thread: that of its [CommitTracker].
final class ReplicaPace {
    /// A replica that makes progress may be this many times later than one that makes none.
    private static final int SLOW_FACTOR = 10;

    /// A wait without progress is a *stall* from this length on, or from half a lag time.
    private static final long STALL_MS = 250;

    /// A replica is unsteady when its stalls add up to so many lag times.
    private static final int STALLS_LAGS_MAX = 3;

    /// Stalls may take one part in so many of the time for ever.
    private static final int TOLERATED_PART = 10;

    /// The least speed at which a replica receives, applies and syncs a large write.
    private static final long BYTES_PER_MS = 10_000;

    /// A replica may need so many times as long for a command as its primary.
    private static final int BUSY_FACTOR = 4;

    private static final int GRACE_LAGS_MAX = 16;

    /// The wait before a return doubles with each drop, up to 64 lag times.
    private static final int DOUBLINGS_MAX = 6;

    /// Drops are forgotten after so many lag times in the set.
    private static final int FORGIVEN_LAGS = 256;

    /// An offset that the replica has yet to reach, and since when.
    private long dueOffset;

    private long dueSinceMs;
    private long progressMs;
    private long measuredMs;
    private long nearUntilMs;

    /// The extra time for long commands, until the replica has reached `busyOffset`.
    private long busyMs;

    private long busyOffset;

    /// The sum of the recent stalls, and how much of the present one is in it.
    private long stallsMs;

    private long countedMs;

    /// When it last stalled or was dropped.
    private long troubleMs;

    private int drops;
    private long droppedMs;
    private boolean owes;
    private boolean overdue;

    ReplicaPace(long logOffset, long nowMs) {
        dueOffset = logOffset;
        dueSinceMs = nowMs;
        measuredMs = nowMs;
    }

    void progressed(long nowMs) {
        progressMs = nowMs;
    }

    /// The primary has needed `ms` for the log up to `logOffset`, and has not read acknowledgements meanwhile.
    void primaryWasBusy(long ms, long logOffset) {
        busyMs += BUSY_FACTOR * ms;
        busyOffset = logOffset;
    }

    /// The primary's own disk has held up commits for `ms`. The replica may be as slow as that.
    void primaryStalled(long ms) {
        stallsMs = Math.max(0, stallsMs - ms);
    }

    /// Call this about ten times a second.
    ///
    /// @param storedOffset up to where the primary has stored its log
    void measure(long acknowledged, long storedOffset, long logOffset, long lagMs, long nowMs) {
        stallsMs = Math.max(0, stallsMs - (nowMs / TOLERATED_PART - measuredMs / TOLERATED_PART));
        measuredMs = nowMs;
        busyMs = acknowledged >= busyOffset ? 0 : busyMs;
        if (acknowledged >= dueOffset) {
            if (nowMs - dueSinceMs < lagMs) {
                nearUntilMs = nowMs + lagMs;
            }
            dueOffset = storedOffset;
            dueSinceMs = nowMs;
        }
        owes = acknowledged < dueOffset;
        long bytes = acknowledged == CommitTracker.NOTHING ? 0 : logOffset - acknowledged;
        long graceMs = Math.min(GRACE_LAGS_MAX * lagMs, busyMs + bytes / BYTES_PER_MS);
        long silentMs = owes ? nowMs - Math.max(dueSinceMs, progressMs) - graceMs : 0;
        overdue =
                silentMs >= lagMs || (owes && nowMs - dueSinceMs - graceMs >= SLOW_FACTOR * lagMs);
        count(acknowledged == CommitTracker.NOTHING ? 0 : Math.min(silentMs, lagMs), lagMs, nowMs);
    }

    private void count(long silentMs, long lagMs, long nowMs) {
        if (silentMs < Math.min(STALL_MS, lagMs / 2)) {
            countedMs = 0;
            return;
        }
        stallsMs += Math.max(0, silentMs - countedMs);
        stallsMs = Math.min(stallsMs, (STALLS_LAGS_MAX + 1) * lagMs);
        countedMs = silentMs;
        troubleMs = nowMs;
    }

    /// {@return whether it lacks something that the primary has stored}
    boolean owes() {
        return owes;
    }

    /// {@return whether the present wait is too long}
    boolean isOverdue() {
        return overdue;
    }

    /// {@return whether it has stalled too often}
    boolean isUnsteady(long lagMs) {
        return stallsMs >= STALLS_LAGS_MAX * lagMs;
    }

    /// {@return whether it has kept up lately}
    boolean isNear(long nowMs) {
        return nowMs < nearUntilMs;
    }

    /// Commits no longer wait for it, because it was too slow.
    void dropped(long lagMs, long nowMs) {
        drops = nowMs - droppedMs > FORGIVEN_LAGS * lagMs ? 1 : drops + 1;
        droppedMs = nowMs;
        troubleMs = nowMs;
    }

    /// Commits wait for it again.
    void returned() {
        stallsMs = 0;
    }

    /// {@return whether it has gone without a stall for long enough since it was dropped}
    boolean mayReturn(long lagMs, long nowMs) {
        return drops == 0 || nowMs - troubleMs >= lagMs << Math.min(drops - 1, DOUBLINGS_MAX);
    }
}
