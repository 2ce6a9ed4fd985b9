// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.compare;

import dev.dunlin.backup.load.model.LaterWrite;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;

/// Decides whether the undo of one key would lose a write that is not part of the mistake. Pure.
final class LaterWriteRules {
    /// A replay of the log need not arrive at the same result in these.
    private static final Set<Aspect> NOT_REPLAYED =
            EnumSet.of(
                    Aspect.DELIVERY_COUNTS, Aspect.CONSUMERS, Aspect.TOP_K_COUNTS, Aspect.VECTORS);

    private LaterWriteRules() {}

    /// The log shows the writes that have left the value as it was, and the value shows those that the log does not have yet. A key
    /// that has its old value again loses nothing, so an undo can be repeated.
    ///
    /// @param before what the undo writes
    /// @param undone what the undone writes have left
    /// @param now what the target has
    static boolean losesWrite(
            Reading before, Reading undone, Reading now, LaterWrite logged, long horizonMs) {
        if (logged == LaterWrite.BETWEEN) {
            return true;
        }
        return !DifferenceRules.between(before, now, 0, horizonMs).isEmpty()
                && (logged == LaterWrite.AFTER
                        || !NOT_REPLAYED.containsAll(
                                DifferenceRules.between(undone, now, 0, horizonMs)));
    }

    /// {@return a number that is the same for two readings of an unchanged key, within one process}
    static int digest(Reading reading) {
        return reading instanceof Reading.Value value
                ? Objects.hash(
                        value.type(),
                        value.sums(),
                        value.expiry().exact() ? value.expiry().timeMs() : 0)
                : reading.hashCode();
    }
}
