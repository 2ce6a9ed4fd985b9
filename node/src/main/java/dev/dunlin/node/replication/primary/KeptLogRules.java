// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.replication.primary;

import java.util.ArrayDeque;

/// Decides from which offset a node keeps its log for one follower, connected or not (ADR 65).
///
/// Every node of a shard keeps the log after the time that the follower has last confirmed. It gives that up when it exceeds
/// `repl-spill-limit`, when the disk has no room for it, or after [#AGE_MS_MAX], and keeps nothing until the follower confirms another time.
///
/// A follower that has all writes before a time has read a mark of that time. So it has also read every offset up to which all marks
/// are older.
///
/// Pure. Thread: the node's loop.
final class KeptLogRules {
    static final long AGE_MS_MAX = 24 * 3_600_000L;

    /// The log grows by so much between two samples, so `repl-spill-limit` bounds their number.
    static final long SAMPLE_BYTES = 64 << 10;

    /// The log at one tick.
    ///
    /// @param markedMs no mark since the last tick is later. On a replica, marks have the primary's clock
    /// @param firstOffset from where it can be kept
    /// @param backlogBytes how much of it is in memory anyway
    /// @param diskWorks false if the disk has failed, is too slow, or has only its reserve left
    record Log(
            long unixMs,
            long markedMs,
            long firstOffset,
            long endOffset,
            long backlogBytes,
            long spillBytes,
            boolean diskWorks) {}

    sealed interface Decision {}

    record Keep(long offset) implements Decision {}

    /// Nothing is kept. Each other cause than [#NOT_NEEDED] is returned once.
    enum Release implements Decision {
        NOT_NEEDED,
        AGE,
        SPILL_LIMIT,
        DISK
    }

    /// No mark between the previous sample and this offset is later than this time.
    private record Sample(long unixMs, long offset) {}

    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private long confirmedMs;
    private boolean keeping;
    private long offset;
    private long unsampledMs;

    /// @param untilMs the follower has all writes before this Unix time; 0 if there is no follower
    Decision next(long untilMs, Log log) {
        if (untilMs != confirmedMs && !keeping) {
            keeping = true;
            offset = log.firstOffset();
        }
        confirmedMs = untilMs;
        if (untilMs == 0 || !keeping) {
            return release(Release.NOT_NEEDED);
        }
        sample(log);
        while (!samples.isEmpty() && samples.getFirst().unixMs() < untilMs) {
            offset = samples.removeFirst().offset();
        }
        long keptBytes = log.endOffset() - offset;
        if (log.unixMs() - untilMs > AGE_MS_MAX) {
            return release(Release.AGE);
        }
        if (keptBytes > Math.max(log.backlogBytes(), log.spillBytes())) {
            return release(Release.SPILL_LIMIT);
        }
        return keptBytes > log.backlogBytes() && !log.diskWorks()
                ? release(Release.DISK)
                : new Keep(offset);
    }

    private void sample(Log log) {
        unsampledMs = Math.max(unsampledMs, Math.max(log.unixMs(), log.markedMs()));
        long last = samples.isEmpty() ? offset : samples.getLast().offset();
        if (log.endOffset() - last >= SAMPLE_BYTES) {
            samples.add(new Sample(unsampledMs, log.endOffset()));
            unsampledMs = 0;
        }
    }

    /// The kept bytes are gone. Nothing is kept until the follower confirms another time.
    Release release(Release cause) {
        keeping = false;
        samples.clear();
        unsampledMs = 0;
        return cause;
    }
}
