// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.archive;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// Decides how long a log must stand still before a waiting archiver takes over.
///
/// An early takeover is safe. But the displaced archiver loses the writes that it has spooled, which may leave a gap.
///
/// Pure. Thread: one at a time.
final class TakeoverRules {
    /// Another archiver would write several segments in this time.
    static final Duration QUIET_TIME = Duration.ofMillis(2500);

    /// Longer than the pause between two attempts of the writer.
    private static final Duration AFTER_OUTAGE = Duration.ofSeconds(15);

    private static final Duration QUIET_TIME_MAX = Duration.ofSeconds(40);

    /// After so many signs of a working writer, a raised time is halved.
    private static final int CALM_POLLS = 24;

    private Duration quiet = QUIET_TIME;
    private boolean outage;
    private int calmPolls;

    /// Two archivers on a slow store must not displace each other for ever.
    void onDisplaced() {
        quiet = Collections.min(List.of(quiet.multipliedBy(2), QUIET_TIME_MAX));
        calmPolls = 0;
    }

    /// The store has failed, so the writer may be alive and about to retry.
    void onOutage() {
        outage = true;
    }

    /// {@return whether the wait begins again} Of several slow answers only the first counts, as all may be slow.
    ///
    /// @param grown whether the log has a new segment
    /// @param took how long the store needed to say that
    boolean onPoll(boolean grown, Duration took) {
        boolean slow = took.compareTo(QUIET_TIME) > 0;
        boolean again = grown || (slow && !outage);
        outage = slow || (outage && !grown);
        if (grown && ++calmPolls == CALM_POLLS) {
            calmPolls = 0;
            quiet = Collections.max(List.of(quiet.dividedBy(2), QUIET_TIME));
        }
        return again;
    }

    /// @param empty whether the log has no segment
    /// @param still how long it has not grown
    boolean mayTakeOver(boolean empty, Duration still) {
        return (empty && quiet.equals(QUIET_TIME))
                || (still.compareTo(quiet) >= 0 && (!outage || still.compareTo(AFTER_OUTAGE) >= 0));
    }
}
