// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import java.time.Duration;

/// Decides when an archive needs a new base. All times are Unix times in milliseconds.
///
/// Pure. Thread: the follower's.
final class BaseSchedule {
    private static final long FIRST_PAUSE_MS = Duration.ofSeconds(15).toMillis();

    private final long periodMs;

    /// A store that keeps losing objects must not keep the primaries busy with snapshots.
    private long pauseMs;

    private long madeMs;

    BaseSchedule(Duration period) {
        periodMs = period.toMillis();
    }

    boolean isDue(ArchiveIndex index, long nowMs) {
        return index.bases().isEmpty()
                || nowMs - index.bases().getLast().fromMs() >= periodMs
                || (index.isBroken() && Math.abs(nowMs - madeMs) >= pauseMs);
    }

    /// @param before the index without the new base
    void onMade(ArchiveIndex before, long nowMs) {
        madeMs = nowMs;
        pauseMs = before.isBroken() ? Math.min(periodMs, Math.max(FIRST_PAUSE_MS, 2 * pauseMs)) : 0;
    }
}
