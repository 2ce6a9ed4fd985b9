// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.eviction;

/// How much CPU time defragmenting may take, depending on how much memory is wasted: the
/// `active-defrag-*` settings.
///
/// @param ignoreBytes waste up to this size is ignored
/// @param lowerPercent the waste, as a percentage of the used memory, at which defragmenting begins
/// @param upperPercent the waste at which it takes the maximum CPU time
/// @param minPercent CPU time at `lowerPercent`
/// @param maxPercent CPU time at `upperPercent`
public record DefragEffort(
        long ignoreBytes, int lowerPercent, int upperPercent, int minPercent, int maxPercent) {
    /// {@return the percentage of CPU time to use, 0 for none}
    ///
    /// @param usedBytes in live blocks
    /// @param residentBytes taken from the system
    public int percent(long usedBytes, long residentBytes) {
        long wasted = residentBytes - usedBytes;
        if (wasted <= ignoreBytes) {
            return 0;
        }
        double percent = 100.0 * wasted / Math.max(1, usedBytes);
        if (percent < lowerPercent) {
            return 0;
        }
        int range = upperPercent - lowerPercent;
        double share = range <= 0 ? 1 : Math.min(1, (percent - lowerPercent) / range);
        return (int) Math.max(1, minPercent + share * (maxPercent - minPercent));
    }
}
