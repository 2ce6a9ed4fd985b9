// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.eviction;

/// How far the resident memory of the data may exceed `maxmemory`: by an eighth, the margin.
///
/// Eviction and defragmentation normally get a share of time, which fast writers can outrun. Inside the margin, their work follows the growth of memory
/// instead.
///
/// ```
/// 1/4 of the margin   data that is not evicted yet
/// 1/2 of the margin   fragmentation before a round must begin
/// 1/4 of the margin   growth during that round
/// ```
///
/// @param maxMemoryBytes 0 for no limit
public record ResidentRules(long maxMemoryBytes) {
    private static final int MARGIN_PART = 8;

    /// Each size class may keep two slabs that are nearly empty.
    private static final long MARGIN_BYTES_MIN = 32L << 20;

    /// How much freed memory may stay resident for a moment, to be used again. It counts as fragmentation.
    public static final long KEPT_BYTES_MAX = MARGIN_BYTES_MIN / 4;

    public long marginBytes() {
        return Math.max(MARGIN_BYTES_MIN, maxMemoryBytes / MARGIN_PART);
    }

    /// {@return whether eviction must continue beyond its time limit}
    ///
    /// @param dataBytesBefore when eviction last stopped. An older excess, as after a lower `maxmemory`, is left to the background.
    public boolean evictionLags(long dataBytes, long dataBytesBefore) {
        return maxMemoryBytes > 0
                && dataBytes - maxMemoryBytes > marginBytes() / 4
                && dataBytes > dataBytesBefore;
    }

    /// {@return whether defragmentation must keep up with further growth}
    public boolean defragLags(long usedBytes, long residentBytes) {
        return excessBytes(usedBytes, residentBytes) > marginBytes() / 2;
    }

    public boolean isExceeded(long usedBytes, long residentBytes) {
        return excessBytes(usedBytes, residentBytes) > marginBytes();
    }

    /// {@return the growth after which another round begins} Without it, waste that no round can free would cause one round after another.
    public long growthBetweenRoundsBytes() {
        return marginBytes() / 16;
    }

    /// {@return how much memory may grow for each step, in a round that moves blocks in so many steps}
    public long growthPerStepBytes(long steps) {
        return Math.max(1, marginBytes() * 3 / 16 / Math.max(1, steps));
    }

    private long excessBytes(long usedBytes, long residentBytes) {
        return maxMemoryBytes == 0 ? 0 : residentBytes - Math.max(usedBytes, maxMemoryBytes);
    }
}
