// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import dev.dunlin.base.advice.Advice;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The result of a comparison.
///
/// @param keys how many keys of the source were read, once for each copy
/// @param stopped whether it has ended early, at its limit of differences
/// @param counts how many keys have each outcome but [Outcome#EQUAL]
/// @param findings the first keys of each such outcome
public record Report(
        long keys,
        boolean stopped,
        Map<Outcome, Long> counts,
        List<Finding> findings,
        List<Gap> gaps,
        List<Advice> warnings) {
    /// A key that is not known to be equal.
    ///
    /// @param database that of the source
    /// @param keyStart the first [#KEY_BYTES_MAX] bytes of the key, a char for each
    /// @param type that on the source, or else that on the copy
    /// @param reason why it is undecided; else empty
    public record Finding(
            Outcome outcome,
            int database,
            String keyStart,
            int keyBytes,
            String type,
            Set<Aspect> aspects,
            String reason,
            String sourceNode,
            String copyNode) {
        public static final int KEY_BYTES_MAX = 1024;
    }

    /// Slots that were not compared completely.
    public record Gap(String slots, String reason) {}

    public long count(Outcome outcome) {
        return counts.getOrDefault(outcome, 0L);
    }

    /// {@return any outcome but [Outcome#TOLERATED]}
    public Outcome verdict() {
        if (count(Outcome.DIFFERENT) > 0) {
            return Outcome.DIFFERENT;
        }
        return count(Outcome.UNDECIDED) > 0 || !gaps.isEmpty() ? Outcome.UNDECIDED : Outcome.EQUAL;
    }
}
